/**
 * A standby has its primary's gates, and refuses other changes to them while it is closed. So the
 * member that is asked to open it first writes the owner's suspensions as further copy entries.
 */
import { closureOf, storedClosure, withReason } from "../../model/closure.ts";
import {
  type CopyProgress,
  type CopyToKeyspace,
  NO_CONTENTS,
  type OpenKeyspace,
  WHOLE_KEYSPACE,
} from "../../model/keyspaces.ts";
import { gateKey } from "../../state-machine/kv/auth/auth-rows.ts";
import type { AuthState } from "../../state-machine/kv/auth/auth-state.ts";
import { encodeGate } from "../../state-machine/kv/rows/keyspace-rows.ts";

/** Even with the longest plans, this many gates stay well below the size limit of an entry. */
const GATES_AT_ONCE = 32;

/**
 * Each added entry appends this to the note, which stays valid JSON. A mirror then never takes such
 * an entry for its own, and a repeated request can tell that nothing else was written meanwhile.
 */
const MARK = "\t";

export interface StandbyFacts {
  readonly auth: AuthState;
  readonly progress: CopyProgress;
  readonly revision: number;
  /** The key prefixes of the tenants that the cluster's owner suspends. */
  readonly suspended: readonly string[];
}

/**
 * Returns the entries that carry out a request to open a keyspace. Each applies only directly after
 * the one before, so a mirror cannot undo a suspension between them.
 */
export function entriesToOpen(
  open: OpenKeyspace,
  facts: StandbyFacts,
): { readonly suspensions: readonly CopyToKeyspace[]; readonly open: OpenKeyspace } {
  const { auth, progress } = facts;
  const { state, copiesUsers, attempt } = auth.gateOf(WHOLE_KEYSPACE);
  const added = progress.note.length - progress.note.trimEnd().length;
  const isCurrent =
    open.attempt === attempt && open.step <= progress.step && open.step >= progress.step - added;
  if (open.space !== WHOLE_KEYSPACE || state !== "target" || !copiesUsers || !isCurrent) {
    return { suspensions: [], open };
  }
  const rows = suspendedGates(facts);
  const suspensions = Array.from(
    { length: Math.ceil(rows.length / GATES_AT_ONCE) },
    (_, at): CopyToKeyspace => ({
      ...NO_CONTENTS,
      type: "copyToSpace",
      space: WHOLE_KEYSPACE,
      attempt,
      step: progress.step + at,
      note: `${progress.note}${MARK.repeat(at + 1)}`,
      users: rows.slice(at * GATES_AT_ONCE, (at + 1) * GATES_AT_ONCE),
    }),
  );
  return { suspensions, open: { ...open, step: progress.step + suspensions.length } };
}

/** Returns the rows that `SuspendTenant` would write in an open cluster. */
function suspendedGates({ auth, revision, suspended }: StandbyFacts): CopyToKeyspace["users"] {
  return suspended.flatMap((prefix) => {
    const gate = auth.gateOf(prefix);
    const closure = closureOf(gate);
    if (!auth.tenants.has(prefix) || closure.reasons.includes("suspended")) {
      return [];
    }
    const value = encodeGate({
      ...gate,
      ...storedClosure(withReason(closure, "suspended", true)),
      attempt: gate.attempt + 1,
      closedAt: gate.state === "open" ? revision : gate.closedAt,
    });
    return [{ key: gateKey(prefix), value }];
  });
}
