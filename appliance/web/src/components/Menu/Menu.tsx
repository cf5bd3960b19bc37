import { cloneElement, type KeyboardEvent, lazy, Suspense, useState } from "react";
import type { MenuProps } from "./OpenMenu";

export type { MenuItem } from "./OpenMenu";

// What draws an open menu is loaded when a pointer or the focus comes to its button, which most people's never do.
const load = () => import("./OpenMenu");
const OpenMenu = lazy(async () => ({ default: (await load()).OpenMenu }));
const warm = () => void load();

/** A list of actions that opens from a button. */
export function Menu(props: MenuProps) {
  const [opened, setOpened] = useState(false);
  const open = () => setOpened(true);
  const closed = cloneElement(props.trigger, {
    "aria-haspopup": "menu",
    "aria-expanded": false,
    onPointerEnter: warm,
    onFocus: warm,
    onClick: open,
    onKeyDown: (event: KeyboardEvent) => (event.key === "ArrowDown" || event.key === "ArrowUp") && open(),
  });
  if (!opened) return closed;
  return (
    <Suspense fallback={closed}>
      <OpenMenu {...props} />
    </Suspense>
  );
}
