import { useState } from "react";
import { useNavigate } from "react-router";
import { type Answer, type ClusterName, type Fleet, isApiError, type Preview, type Problem, useClusters, useCreateCluster, usePreview } from "@/api";
import { useDone, useRefusal } from "@/components";
import { useSaid, useTexts } from "@/i18n";
import { clusterAddress } from "@/shell/addresses";
import { committed } from "../leaving/leaves";
import { useDraft } from "../leaving/useDraft";
import { firstForm, withVersion } from "./first";
import { longestIdentity, type Mistake, mistakeInName, mistakeInNamespace, type NewClusterForm, specOf } from "./form";
import { pressing } from "./problems";
import { useDebounced } from "./useDebounced";

/** How long nothing is typed before the server is asked, in milliseconds. */
const pause = 250;

/** NewCluster is the form with what the server says to it. */
export interface NewCluster {
  form: NewClusterForm;
  change: (change: Partial<NewClusterForm>) => void;
  /** full is the cluster's namespace/name. */
  full: string;
  preview: Preview | undefined;
  previewError: Error | null;
  /** problems are those of the form as it stands; older ones are gone. */
  problems: Problem[];
  nameError: string | undefined;
  namespaceError: string | undefined;
  /** reason is why the cluster cannot be created yet. */
  reason: string | undefined;
  /** tight is true where there is not enough capacity now; anyway creates the cluster all the same. */
  tight: boolean;
  anyway: boolean;
  setAnyway: (anyway: boolean) => void;
  /** deleted is the cluster of this name that was deleted, whose directory is still there. */
  deleted: ClusterName | undefined;
  /** entered is true once something would be lost. */
  entered: boolean;
  create: () => void;
  busy: boolean;
  error: Error | null;
}

/** useNewCluster holds the form and asks the server for the file, what it needs and whether it fits, as one types. */
export function useNewCluster(fleet: Fleet, namespace: string | undefined): NewCluster {
  const [first] = useDraft("first", () => firstForm(fleet, namespace));
  const [filled, setForm] = useDraft("form", () => first);
  const form = withVersion(filled, fleet);
  const [anyway, setAnyway] = useState(false);
  const draft = { namespace: form.namespace, name: form.name, spec: specOf(form) };
  const settled = useDebounced(draft, pause);
  const preview = usePreview(settled);
  const names = useNameErrors(form);
  const create = useCreating(form);
  const refused = isApiError(preview.error, 422) ? (preview.error.body.problems ?? []) : [];
  const said = useSaid();
  const named = names.name === undefined && names.namespace === undefined;
  const problems = create.busy ? [] : pressing(preview.data?.problems ?? refused, named).map((p) => ({ ...p, message: said(p, "message").text }));
  const checking = preview.isPlaceholderData || JSON.stringify(settled) !== JSON.stringify(draft);
  const tight = preview.data?.fit?.ok === false;
  const reason = useReason({ fleet, can: form.name === "" ? fleet.can.create : preview.data?.can, problems, names, checking, tight: tight && !anyway });
  return {
    form,
    change: (change) => setForm((now) => ({ ...now, ...change })),
    full: `${form.namespace}/${form.name}`,
    preview: preview.data,
    previewError: refused.length > 0 ? null : preview.error,
    problems,
    nameError: create.busy ? undefined : names.nameError,
    namespaceError: create.busy ? undefined : names.namespaceError,
    reason: create.busy ? undefined : reason,
    tight,
    anyway,
    setAnyway,
    deleted: names.name === "deleted" ? { namespace: form.namespace, name: form.name } : undefined,
    entered: !create.busy && filled !== first,
    create: () => {
      if (reason === undefined) {
        create.run();
      }
    },
    busy: create.busy,
    error: create.error,
  };
}

interface Names {
  /** name and namespace are what is wrong with them; nameError and namespaceError what is said of it by now. */
  name: Mistake | undefined;
  namespace: Mistake | undefined;
  nameError: string | undefined;
  namespaceError: string | undefined;
}

/** That something is missing is said beside the button, not at the field that nobody has come to yet. */
function useNameErrors(form: NewClusterForm): Names {
  const t = useTexts("newCluster");
  const taken = new Map((useClusters().data?.clusters ?? []).map((c) => [`${c.namespace}/${c.name}`, c.phase]));
  const name = mistakeInName(form.namespace, form.name, taken);
  const namespace = mistakeInNamespace(form.namespace);
  const most = longestIdentity;
  const cluster = `${form.namespace}/${form.name}`;
  const ofName: Record<Mistake, string> = { missing: t("nameMissing"), label: t("nameLabel"), long: t("nameLong", { most }), taken: t("nameTaken", { cluster }), deleted: t("nameDeleted", { cluster }), own: t("nameOwn") };
  const ofNamespace: Record<Mistake, string> = {
    missing: t("namespaceMissing"),
    label: t("namespaceLabel"),
    long: t("namespaceLong", { most }),
    taken: t("namespaceTaken"),
    deleted: t("namespaceTaken"),
    own: t("namespaceOwn"),
  };
  const told = (mistake: Mistake | undefined, words: Record<Mistake, string>) => (mistake === undefined || mistake === "missing" ? undefined : words[mistake]);
  return { name, namespace, nameError: told(name, ofName), namespaceError: told(namespace, ofNamespace) };
}

interface Situation {
  fleet: Fleet;
  can: Answer | undefined;
  problems: Problem[];
  names: Names;
  checking: boolean;
  tight: boolean;
}

function useReason({ fleet, can, problems, names, checking, tight }: Situation): string | undefined {
  const t = useTexts("newCluster");
  const refusal = useRefusal();
  const waits: [boolean, string][] = [
    [fleet.networks.length === 0, t("waitsForNetwork")],
    [names.namespace !== undefined, names.namespaceError ?? t("namespaceMissing")],
    [names.name !== undefined, names.nameError ?? t("waitsForName")],
    [checking, t("looking")],
    [problems.length > 0, t("waitsForProblems")],
    [tight, t("noRoom")],
  ];
  return refusal(can ?? fleet.can.create) ?? waits.find(([waiting]) => waiting)?.[1];
}

/** Creates once, and then shows the cluster on its way. */
function useCreating(form: NewClusterForm) {
  const t = useTexts("newCluster");
  const done = useDone();
  const navigate = useNavigate();
  const mutation = useCreateCluster();
  const run = () =>
    mutation.mutate(
      { namespace: form.namespace, name: form.name, spec: specOf(form) },
      {
        onSuccess: (made) => {
          done(t("done", { commit: made.commit.slice(0, 7) }), t("doneNext"));
          void navigate(clusterAddress(form), committed);
        },
      },
    );
  return { run, busy: mutation.busy, error: mutation.error };
}
