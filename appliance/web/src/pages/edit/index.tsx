import { type ClusterAnswer, type ClusterClaimSpec, type Fleet, useFleet } from "@/api";
import { Failed, Reason, Skeleton } from "@/components";
import { useTexts } from "@/i18n";
import { ChangePage, WithCluster } from "../change-plan/ChangePage";
import { useDraft } from "../leaving/useDraft";
import { ControlPlaneFields, StorageFields } from "../new-cluster/AdvancedFields";
import { PoolFields } from "../new-cluster/PoolFields";
import { fieldsOf, isThere, machinesOf, subjectOf, taken } from "./machines";

/** Changing the VMs of a cluster: their sizes, the worker pools, the storage and the Proxmox VE nodes. */
export function Component() {
  const t = useTexts("changePlan");
  return (
    <WithCluster title={(cluster) => t("editTitle", { cluster })} crumb={t("editCrumb")}>
      {(answer) => <WithFleet answer={answer} />}
    </WithCluster>
  );
}

const none: ClusterClaimSpec = { class: "", version: "", network: "", endpoint: "", controlPlane: { replicas: 1 } };

function WithFleet({ answer }: { answer: ClusterAnswer }) {
  const { data, error, refetch } = useFleet();
  if (data !== undefined) return <EditPage answer={answer} fleet={data} />;
  return error === null ? <Skeleton padded lines={8} /> : <Failed error={error} retry={() => void refetch()} />;
}

function EditPage({ answer, fleet }: { answer: ClusterAnswer; fleet: Fleet }) {
  const t = useTexts("changePlan");
  const { cluster } = answer;
  const full = `${cluster.namespace}/${cluster.name}`;
  // What the person looks at stays as it was when the page opened; whatever somebody else changes since is told when it is committed.
  const [was, setWas] = useDraft("was", () => machinesOf(cluster.spec ?? none, fleet));
  const [form, setForm] = useDraft("form", () => was);
  const fields = fieldsOf(was, form);
  const model = { form, change: (change: Partial<typeof form>) => setForm((now) => ({ ...now, ...change })), problems: [], isFixed: isThere };
  return (
    <ChangePage
      answer={answer}
      title={t("editTitle", { cluster: full })}
      crumb={t("editCrumb")}
      fields={fields}
      subject={subjectOf(full, was, fields)}
      button={t("edit")}
      planNone={t("planNoneEdit")}
      reason={cluster.spec === undefined ? t("unreadable") : fields.length === 0 ? t("nothingYet") : undefined}
      onKeep={(conflict, keep) => {
        setWas((now) => taken(now, conflict.field, conflict.theirs));
        if (keep === "theirs") setForm((now) => taken(now, conflict.field, conflict.theirs));
      }}
      form={
        <>
          <ControlPlaneFields fleet={fleet} model={model} />
          <PoolFields fleet={fleet} model={model} />
          <StorageFields fleet={fleet} model={model} />
          <Reason>{t("editReplaces")}</Reason>
        </>
      }
    />
  );
}
