import { useQueryClient } from "@tanstack/react-query";
import { useEffect, useState } from "react";
import { useLocation } from "react-router";
import { keys, useSession } from "@/api";

/** The entries of the open form, and of forms that were left for the sign-in page; by user, page and name. */
const drafts = new Map<string, unknown>();

/** useDraft is useState for a form's entries: when the session ends, the same user finds them again after signing in. */
export function useDraft<T>(name: string, first: () => T) {
  const client = useQueryClient();
  const key = JSON.stringify([useSession().user, useLocation().pathname, name]);
  const [value, setValue] = useState(() => (drafts.has(key) ? (drafts.get(key) as T) : first()));
  useEffect(() => {
    drafts.set(key, value);
    return () => {
      const signedOut = client.getQueryData(keys.session) === undefined || location.pathname === "/sign-in";
      if (!signedOut) drafts.delete(key);
    };
  }, [client, key, value]);
  return [value, setValue] as const;
}
