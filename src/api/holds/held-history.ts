import { HELD_HISTORY_HEADER } from "../../model/history-holds.ts";
import type { AuthState } from "../../state-machine/kv/auth/auth-state.ts";
import { whyNotCall } from "../auth/callers.ts";
import { historyFromFor, type KeyspaceCall } from "../keyspaces/closed-calls.ts";

/** Returns true if a call may read compacted rows. Like a hold, that is only for administrators. */
export function readsHeld(call: KeyspaceCall, auth: AuthState): boolean {
  const { caller } = call;
  if (call.header?.(HELD_HISTORY_HEADER) !== "1") {
    return false;
  }
  if (caller?.kind !== "user") {
    return caller === null ? auth.mode === "Off" : caller.kind === "cluster";
  }
  // Root may act as a tenant, whose rights are not the ones that matter here.
  const { kind, name, revision } = caller;
  return whyNotCall("root", { kind, name, revision }, auth) === null;
}

/** A copy into the keyspace compacts the states in between, which its source has never had. */
export function readsHeldAt(revision: number, call: KeyspaceCall, auth: AuthState): boolean {
  return revision > 0 && readsHeld(call, auth) && revision >= historyFromFor(call, auth) - 1;
}
