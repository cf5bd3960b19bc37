import { lazy, Suspense, useRef } from "react";
import { cx } from "@/styles/classes";
import { later } from "../popup/later";
import { useField } from "./Field";
import { Input } from "./Input";
import { type SelectProps, Shown, useNamed } from "./Option";
import css from "./Select.module.css";

/** Above this many choices one types to find one. */
const many = 12;

// What opens a list is as large as all other parts together, so it comes when somebody turns to a choice, or a page stands.
const lists = later(() => import("./SelectList"));

// Few pages have so many choices that one types.
const Combobox = lazy(async () => ({ default: (await import("./Combobox")).Combobox }));

/** One of several choices. Above twelve it becomes a Combobox on its own. */
export function Select<V extends string>(props: SelectProps<V>) {
  const any = props as unknown as SelectProps<string>;
  if (props.options.length <= many) return <Few {...any} />;
  return (
    <Suspense fallback={<Input readOnly aria-label={props.label} value={props.options.find((o) => o.value === props.value)?.label ?? ""} />}>
      <Combobox {...any} />
    </Suspense>
  );
}

function Few(props: SelectProps<string>) {
  const [asked, held] = [useRef(false), useRef(false)];
  const list = lists.use();
  if (list) return <list.SelectList {...props} asked={asked.current} held={held.current} />;
  const ask = () => {
    asked.current = true;
    lists.warm();
  };
  const hold = (now: boolean) => {
    held.current = now;
    if (now) lists.warm();
  };
  return <Face {...props} onAsk={ask} onHold={hold} />;
}

interface FaceProps extends SelectProps<string> {
  onAsk: () => void;
  onHold: (held: boolean) => void;
}

/** The choice as it looks closed, until its list is there; what is done to it meanwhile is done to that. */
function Face({ value, options, label, placeholder, className, onAsk, onHold }: FaceProps) {
  const field = useField();
  return (
    <button
      type="button"
      role="combobox"
      aria-expanded={false}
      aria-haspopup="listbox"
      id={field.id}
      className={cx(css.select, className)}
      onMouseDown={onAsk} // the list may take this one's place before the button is let go
      onClick={onAsk}
      onPointerEnter={lists.warm}
      onFocus={() => onHold(true)}
      onBlur={() => onHold(false)}
      {...useNamed(label)}
    >
      <Shown option={options.find((o) => o.value === value)} placeholder={placeholder} />
    </button>
  );
}
