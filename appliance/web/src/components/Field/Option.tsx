import { Icon } from "../Icon/Icon";
import popup from "../popup/popup.module.css";
import { useField } from "./Field";
import css from "./Select.module.css";

export interface Option<V extends string = string> {
  value: V;
  label: string;
  /** Small and grey behind the label: what the choice means. */
  detail?: string;
  /** Why it cannot be chosen. */
  reason?: string;
}

export interface SelectProps<V extends string> {
  value: V | null;
  onChange: (value: V) => void;
  options: readonly Option<V>[];
  /** Only where no Field is around it. */
  label?: string;
  /** Shown while nothing is chosen. */
  placeholder?: string;
  className?: string;
}

/** By what screen readers call a choice: its own label, or its field's, and the value. */
export function useNamed(label: string | undefined) {
  const field = useField();
  return {
    "aria-label": label,
    "aria-labelledby": label || !field.labelId ? undefined : `${field.labelId} ${field.id}`,
    "aria-describedby": field.describedBy,
    "aria-invalid": field.invalid || undefined,
  };
}

/** What is chosen, and that one can choose. */
export function Shown({ option, placeholder }: { option: Option | undefined; placeholder?: string }) {
  return (
    <>
      <span className={css.value}>
        {option ? (
          <>
            {option.label} {option.detail && <small>{option.detail}</small>}
          </>
        ) : (
          <span className={css.none}>{placeholder}</span>
        )}
      </span>
      <Icon name="down" />
    </>
  );
}

/** The words of a choice in a list: what it is, and small what it means or why it cannot be chosen. */
export function OptionText({ option }: { option: Option }) {
  const small = option.reason ?? option.detail;
  return (
    <span className={popup.words}>
      {option.label}
      {small && " "}
      {small && <small>{small}</small>}
    </span>
  );
}
