import { QueryClient } from "@tanstack/react-query";
import { expect, onTestFinished, test, vi } from "vitest";
import { listen } from "./stream";

class FakeSource extends EventTarget {
  static readonly OPEN = 1;
  static readonly CLOSED = 2;
  static all: FakeSource[] = [];
  readyState = 0;
  constructor() {
    super();
    FakeSource.all.push(this);
  }
  close() {
    this.readyState = FakeSource.CLOSED;
  }
}

/** Sends an event on the newest stream. */
function send(type: "open" | "changed" | "error", data?: string) {
  const source = FakeSource.all.at(-1)!;
  source.readyState = type === "error" ? FakeSource.CLOSED : FakeSource.OPEN;
  source.dispatchEvent(new MessageEvent(type, { data }));
}

function listening() {
  FakeSource.all = [];
  vi.useFakeTimers().stubGlobal("EventSource", FakeSource);
  onTestFinished(() => void vi.useRealTimers().unstubAllGlobals());
  const client = new QueryClient();
  const invalidate = vi.spyOn(client, "invalidateQueries");
  return { stop: listen(client), asked: () => invalidate.mock.calls.flatMap(([filter]) => filter?.queryKey) };
}

const everything = ["clusters", "fleet", "changes", "tasks"];

test("with an open stream only what events name is asked for", () => {
  const { asked } = listening();
  send("open");
  send("changed", '{"what":["tasks"]}');
  vi.advanceTimersByTime(60_000);
  expect(asked()).toEqual(["tasks"]);
});

test("a closed stream is opened again, and everything is asked for", () => {
  const { asked } = listening();
  send("error");
  vi.advanceTimersByTime(10_000);
  expect(FakeSource.all).toHaveLength(2);
  send("open");
  expect(asked()).toEqual(everything);
});

test("without a stream the page polls", () => {
  const { asked } = listening();
  vi.advanceTimersByTime(15_000);
  expect(asked()).toEqual(everything);
});

test("stopping leaves no timer", () => {
  const { stop } = listening();
  send("error");
  stop();
  expect(vi.getTimerCount()).toBe(0);
});
