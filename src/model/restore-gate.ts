import { closureOf, isClosedFor, storedClosure, withReason } from "./closure.ts";
import type { Gate } from "./keyspaces.ts";

/** How long automatic compaction keeps the history that is needed to cancel a restore. */
export const RESTORE_HOLD_MINUTES = 30;

export function isBeingRestored(gate: Gate): boolean {
  return isClosedFor(gate, "incomplete");
}

/**
 * Describes a restore of a backup to a revision. Gates have no history, so the backup may only have
 * the gate that a tenant had at a later time.
 */
export interface Rewind {
  readonly revision: number;
  /** Returns an attempt that the tenant's gate had reached by `revision`, or 0 if none is known. */
  readonly knownAttempt: (tenant: string) => number;
  /** The cluster is known to have hidden no history after `revision` and up to this revision. */
  readonly unhiddenUntil: number;
}

/**
 * Returns the gate that a tenant gets when its keys are those of `rewind.revision`. The tenant is
 * closed if a copy into it was unfinished then, or if that cannot be ruled out. In the second case,
 * `closedAt` is later than the revision.
 */
export function rewoundGate(tenant: string, gate: Gate, rewind: Rewind): Gate {
  const { revision, knownAttempt, unhiddenUntil } = rewind;
  const { state, closedAt, historyFrom } = gate;
  // A gate remembers only its last closing. Every restore ends by hiding the tenant's history.
  const hasEarlierClosing = gate.attempt - knownAttempt(tenant) > (state === "open" ? 2 : 1);
  const mayBeInEarlier = hasEarlierClosing && unhiddenUntil < Math.min(closedAt, historyFrom);
  const mayBeUnfinished = revision < historyFrom && (closedAt < revision || mayBeInEarlier);
  const rewound = { ...gate, historyFrom: Math.min(historyFrom, revision) };
  const incomplete = (holds: boolean): Gate => ({
    ...rewound,
    ...storedClosure(withReason(closureOf(gate), "incomplete", holds)),
  });
  if (mayBeUnfinished) {
    return state === "target" ? rewound : incomplete(true);
  }
  return isBeingRestored(gate) && revision < closedAt ? incomplete(false) : rewound;
}
