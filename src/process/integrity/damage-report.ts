import type { Damage } from "../../api/integrity/integrity-port.ts";
import { REPLACE_ADVICE, REPLACE_OR_RESTORE_ADVICE } from "../../storage/storage-errors.ts";
import { StorageError } from "../../storage/types.ts";
import type { Notes } from "./integrity-notes.ts";
import type { PendingValue } from "./value-repair.ts";

const KEYS_MAX = 100;
/**
 * Matches the advice to replace the member in the store's error messages. The store always gives
 * that advice, because it does not know whether there are other members.
 */
const REPLACEMENT_ADVICE = new RegExp(`${REPLACE_OR_RESTORE_ADVICE}|${REPLACE_ADVICE}`);
const ADVICE_FOR_ONLY_VOTER =
  "this is the only voting member, so do not delete its volume: restore the newest backup with raftctl restore, or restore the volume";

export interface DamageFacts {
  readonly permanent: Notes["permanent"];
  readonly pending: readonly Readonly<PendingValue>[];
  /** The damaged value that keeps the member from applying its log, or null if there is none. */
  readonly blocking: Readonly<PendingValue> | null;
  readonly isOnlyVoter: boolean;
  readonly stopped: boolean;
  /** Converts a time of the monotonic clock to seconds since 1970. */
  readonly unixSecondsOf: (atMs: number) => number;
}

/**
 * Returns the CORRUPTION error (damage that cannot be repaired) that is `error` or one of its
 * causes, or null if there is none.
 */
export function corruptionIn(error: unknown): StorageError | null {
  if (error instanceof StorageError) {
    return error.code === "CORRUPTION" ? error : null;
  }
  return error instanceof Error ? corruptionIn(error.cause) : null;
}

/**
 * Returns true if `error` only means that the Raft run loop was waiting for a damaged value when
 * the repairs were shut down.
 */
export function endedRepairWait(error: unknown): boolean {
  const cause = error instanceof Error ? error.cause : null;
  return cause instanceof StorageError && cause.code === "CLOSED";
}

/**
 * Replaces the advice to replace the member, in a message about damage, with the advice to restore
 * a backup. The only voter of a cluster cannot be replaced.
 */
export function forOnlyVoter(sentence: string): string {
  return sentence.replace(REPLACEMENT_ADVICE, ADVICE_FOR_ONLY_VOTER);
}

export function describeDamage(facts: DamageFacts): Damage | null {
  const { permanent, pending, stopped } = facts;
  const lost = pending.filter(({ isLost }) => isLost);
  const keys = [...lost, ...pending.filter(({ isLost }) => !isLost)]
    .flatMap(({ wanted }) => (wanted.kind === "version" ? [wanted] : []))
    .slice(0, KEYS_MAX);
  const common = { values: pending.length, keys, stopped };
  if (permanent !== null) {
    const description = facts.isOnlyVoter ? forOnlyVoter(permanent.sentence) : permanent.sentence;
    return { ...common, kind: "permanent", description, foundAtSeconds: permanent.foundAt };
  }
  const [first] = pending;
  if (first === undefined) {
    return null;
  }
  const foundAtSeconds = facts.unixSecondsOf(first.foundAtMs);
  if (lost.length > 0) {
    return {
      ...common,
      kind: "noGoodCopy",
      description: describeLoss(lost, facts),
      foundAtSeconds,
    };
  }
  const problem = first.problem === "" ? "" : ` At the last attempt, ${first.problem}.`;
  const description = `${damagedValues(pending.length)}. This member is fetching good copies from the other members.${problem}`;
  return { ...common, kind: "repairing", description, foundAtSeconds };
}

function describeLoss(lost: readonly Readonly<PendingValue>[], { blocking }: DamageFacts): string {
  const revision = lost.reduce(
    (highest, { wanted }) => Math.max(highest, wanted.kind === "version" ? wanted.modRevision : 0),
    0,
  );
  const backup = revision === 0 ? "the newest backup" : `a backup of revision ${revision} or later`;
  const removedBy = blocking?.removedBy ?? null;
  const restore =
    removedBy === null
      ? `Restore ${backup} with raftctl restore.`
      : `Node ${removedBy} no longer needs that value and has a newer state. Save that state with raftctl snapshot save --serializable at node ${removedBy}, and restore it with raftctl restore.`;
  const advice =
    blocking?.isLost === true
      ? `The next log entry needs such a value, so this member applies no more writes. ${restore}`
      : `All other keys can be used. To get the values back, restore ${backup}. To give them up, overwrite or delete their keys, and then compact. Until then, no new backup can be made.`;
  return `${damagedValues(lost.length)}, and no member has a good copy. ${advice}`;
}

function damagedValues(count: number): string {
  return count === 1 ? "1 stored value is damaged" : `${count} stored values are damaged`;
}
