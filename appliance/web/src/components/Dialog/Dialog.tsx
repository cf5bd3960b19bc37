import { lazy, Suspense } from "react";
import { useEver } from "../popup/ever";
import type { DialogProps } from "./OpenDialog";

// What draws a dialog is loaded with the first that opens.
const OpenDialog = lazy(async () => ({ default: (await import("./OpenDialog")).OpenDialog }));

/** A small question over the page. */
export function Dialog(props: DialogProps) {
  return <Suspense>{useEver(props.open) && <OpenDialog {...props} />}</Suspense>;
}
