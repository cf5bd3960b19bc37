import { Autocomplete } from "@base-ui/react/autocomplete";
import { Dialog } from "@base-ui/react/dialog";
import { useState } from "react";
import { useNavigate } from "react-router";
import { Icon, Mark } from "@/components";
import { useTexts } from "@/i18n";
import dialog from "@/components/Dialog/Dialog.module.css";
import css from "./Palette.module.css";
import { type Entry, type Group, useEntries } from "./useEntries";

/** Finds a cluster, a page or an action by a few letters. */
export function Palette({ open, onOpenChange, onKeys }: { open: boolean; onOpenChange: (open: boolean) => void; onKeys: () => void }) {
  const t = useTexts("shell");
  return (
    <Dialog.Root open={open} onOpenChange={(now) => onOpenChange(now)}>
      <Dialog.Portal>
        <Dialog.Backdrop className={dialog.backdrop} />
        <Dialog.Popup className={css.palette} aria-label={t("find")}>
          <Finder onDone={() => onOpenChange(false)} onKeys={onKeys} />
        </Dialog.Popup>
      </Dialog.Portal>
    </Dialog.Root>
  );
}

function Finder({ onDone, onKeys }: { onDone: () => void; onKeys: () => void }) {
  const t = useTexts("shell");
  const [typed, setTyped] = useState("");
  const groups = useEntries(typed, onKeys);
  // Entries are made anew at each render, so the list knows them by their keys.
  const items = groups.flatMap((g) => g.entries.map((e) => e.key));
  return (
    <Autocomplete.Root inline open filter={null} autoHighlight="always" keepHighlight items={items} value={typed} onValueChange={(now, { reason }) => reason !== "item-press" && setTyped(now)}>
      <div className={css.input}>
        <Icon name="search" />
        <Autocomplete.Input aria-label={t("find")} placeholder={t("find")} />
        <kbd>{t("esc")}</kbd>
      </div>
      <Autocomplete.List className={css.list} aria-label={t("found")}>
        {groups.map((g) => (
          <Entries key={g.key} group={g} onDone={onDone} />
        ))}
      </Autocomplete.List>
      <Autocomplete.Empty className={css.none}>{t("foundNothing")}</Autocomplete.Empty>
    </Autocomplete.Root>
  );
}

function Entries({ group, onDone }: { group: Group; onDone: () => void }) {
  const navigate = useNavigate();
  const take = (entry: Entry) => {
    onDone();
    if (entry.to) void navigate(entry.to);
    else entry.run?.();
  };
  return (
    <Autocomplete.Group>
      <Autocomplete.GroupLabel className={css.title}>{group.title}</Autocomplete.GroupLabel>
      {group.entries.map((e) => (
        <Autocomplete.Item key={e.key} value={e.key} className={css.option} onClick={() => take(e)}>
          {e.mark ? <Mark kind={e.mark} /> : e.icon && <Icon name={e.icon} />}
          <span>{e.label}</span>
          {e.detail && <small>{e.detail}</small>}
        </Autocomplete.Item>
      ))}
    </Autocomplete.Group>
  );
}
