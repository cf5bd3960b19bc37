import { keepPreviousData, useMutation, useQuery, useQueryClient, useSuspenseQuery } from "@tanstack/react-query";
import { useRef } from "react";
import { clusterPath, isApiError, post, postForFile, remove, setToken } from "./client";
import * as q from "./queries";
import type * as T from "./types";

/** The session of the person; only below the shell, which has asked for it. */
export const useSession = (): T.Session => useSuspenseQuery(q.sessionQuery).data;

export const useRealms = () => useQuery(q.realmsQuery);
export const useFleet = () => useQuery(q.fleetQuery);
export const useClusters = () => useQuery(q.clustersQuery);
export const useCluster = (namespace: string, name: string) => useQuery(q.clusterQuery(namespace, name));
export const useVolumes = (namespace: string, name: string) => useQuery(q.volumesQuery(namespace, name));
export const useChanges = (limit = 50) => useQuery(q.changesQuery(limit));
export const useChange = (commit: string | undefined) => useQuery({ ...q.changeQuery(commit ?? ""), enabled: Boolean(commit) });
/** The newest changes of a cluster; a larger limit keeps the shorter list on the page until the longer one is there. */
export const useClusterChanges = (namespace: string, name: string, limit = 50) =>
  useQuery({ ...q.clusterChangesQuery(namespace, name, limit), placeholderData: keepPreviousData });
export const useRepository = () => useQuery(q.repositoryQuery);
export const useCapacity = () => useQuery(q.capacityQuery);
export const useTasks = () => useQuery(q.tasksQuery);
export const useAudit = (limit = 100) => useQuery({ ...q.auditQuery(limit), placeholderData: keepPreviousData });

/** The preview of a new cluster; undefined asks for none. The last one stays while the next is on its way, so that nothing flickers as one types. */
export const usePreview = (draft: { namespace: string; name: string; spec: T.SpecDraft } | undefined) =>
  useQuery({
    ...q.previewQuery(draft ?? { namespace: "", name: "", spec: {} }),
    enabled: draft !== undefined,
    placeholderData: keepPreviousData,
    retry: false,
  });

/** The plan of a change on a commit; no fields ask for none. While it is being made, the last one is there and isPlaceholderData is true. */
export const usePlan = (namespace: string, name: string, commit: string, fields: T.Field[]) =>
  useQuery({ ...q.planQuery(namespace, name, commit, fields), enabled: fields.length > 0, placeholderData: keepPreviousData, retry: false });

export interface Credentials {
  user: string;
  password: string;
  factor?: T.FactorKind;
  code?: string;
}

export function useSignIn() {
  const client = useQueryClient();
  return useMutation({
    mutationFn: (body: Credentials) => post<T.Session>("/api/session", { factor: "", code: "", ...body }),
    onSuccess: (session) => {
      client.clear(); // what another person may have seen before
      setToken(session.csrf);
      client.setQueryData(q.keys.session, session);
    },
  });
}

export function useSignOut() {
  const client = useQueryClient();
  return useMutation({
    mutationFn: () => remove("/api/session"),
    onSettled: () => {
      client.clear();
      setToken("");
    },
  });
}

/** What a commit may change. Forms ask for plans and previews themselves. */
const changed: readonly T.Topic[] = ["clusters", "fleet", "changes"];

/**
 * A mutation that makes a commit, once: until it has failed, or reset says that another is wanted, further presses count for nothing. busy is true from the first
 * press on, also after the commit, while the next page is on its way. What the commit may have changed is asked for again, and nobody waits for that.
 */
function useCommit<Body>(send: (body: Body) => Promise<T.Committed>) {
  const client = useQueryClient();
  const sent = useRef(false);
  const mutation = useMutation({
    mutationFn: send,
    onSuccess: () => {
      for (const topic of changed) void client.invalidateQueries({ queryKey: [topic] });
    },
    onError: (error) => {
      sent.current = false;
      if (isApiError(error, 409)) void client.invalidateQueries({ queryKey: ["clusters"] }); // somebody was faster
    },
  });
  const mutate: typeof mutation.mutate = (...args) => {
    if (sent.current) return;
    sent.current = true;
    mutation.mutate(...args);
  };
  const reset = () => {
    sent.current = false;
    mutation.reset();
  };
  return { ...mutation, mutate, reset, busy: mutation.isPending || mutation.isSuccess };
}

export const useCreateCluster = () =>
  useCommit((body: { namespace: string; name: string; spec: T.SpecDraft }) => post<T.Committed>("/api/clusters", body));

/** base is the commit that the person looked at, so that what somebody else changed meanwhile is told as a conflict. */
export const useChangeCluster = (namespace: string, name: string) =>
  useCommit((body: T.ChangeRequest) => post<T.Committed>(`${clusterPath(namespace, name)}/change`, body));

export const useDeleteCluster = (namespace: string, name: string) =>
  useCommit((body: { confirm: string }) => post<T.Committed>(`${clusterPath(namespace, name)}/delete`, body));

export const useRemoveCluster = (namespace: string, name: string) =>
  useCommit((body: { confirm: string }) => post<T.Committed>(`${clusterPath(namespace, name)}/remove`, body));

export const useUndo = (namespace: string, name: string) =>
  useCommit((body: { commit: string }) => post<T.Committed>(`${clusterPath(namespace, name)}/undo`, body));

/** Fetches the kubeconfig and gives it to the browser to save. The page keeps nothing of it. */
export function useKubeconfig(namespace: string, name: string) {
  return useMutation({
    gcTime: 0,
    mutationFn: async () => {
      const file = await postForFile(`${clusterPath(namespace, name)}/kubeconfig`);
      save(file.name, file.content);
      return file.name;
    },
  });
}

function save(name: string, content: Blob): void {
  const address = URL.createObjectURL(content);
  const link = document.createElement("a");
  link.href = address;
  link.download = name;
  link.click();
  URL.revokeObjectURL(address);
}
