import { useVirtualizer } from "@tanstack/react-virtual";
import type { RefObject } from "react";

/** Up to this many rows everything is drawn. */
const most = 200;

/** Which rows of a table are drawn, and the height in pixels of those above and below. Rows need data-row, and measure as their ref. */
export function useWindow(body: RefObject<HTMLElement | null>, count: number) {
  const long = count > most;
  const getScrollElement = () => body.current?.closest<HTMLElement>("[data-scroll]") ?? null;
  const scrollMargin = long ? offset(body.current, getScrollElement()) : 0;
  const initialOffset = () => getScrollElement()?.scrollTop ?? 0;
  const rows = useVirtualizer({ enabled: long, count, getScrollElement, scrollMargin, initialOffset, estimateSize: () => 31, overscan: 15, indexAttribute: "data-row" });
  const scrollTo = (row: number) => rows.scrollToIndex(row, { align: "center" });
  const items = rows.getVirtualItems();
  const [first, last] = [items[0], items.at(-1)];
  if (!first || !last) return { from: 0, to: long ? 60 : count, above: 0, below: 0, scrollTo };
  const below = rows.getTotalSize() + scrollMargin - last.end;
  return { from: first.index, to: last.index + 1, above: first.start - scrollMargin, below, scrollTo, measure: rows.measureElement };
}

function offset(body: HTMLElement | null, scroller: HTMLElement | null): number {
  return body && scroller ? Math.round(body.getBoundingClientRect().top - scroller.getBoundingClientRect().top + scroller.scrollTop) : 0;
}
