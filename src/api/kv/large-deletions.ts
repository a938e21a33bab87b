import { isRefusal } from "../../grpc/rpc-error.ts";
import {
  BEING_REMOVED,
  COUNTED_TOO_LONG_AGO,
  DELETE_BYTES_MAX,
  DELETE_KEYS_MAX,
  TOO_MANY_DELETED,
} from "../../state-machine/kv/writing/deletion-rules.ts";
import type { KvStateMachine } from "../../state-machine/kv/kv-state-machine.ts";
import type {
  KvCommand,
  KvDeleteLargeRangeCommand,
  KvDeleteRangeCommand,
  KvSweepCommand,
} from "../../state-machine/kv/commands/operations.ts";
import { KV_RANGE_DEFAULTS } from "../../state-machine/kv/commands/query.ts";
import { LARGE_DELETION_KEYS_MAX } from "../../state-machine/kv/rows/large-deletions.ts";
import type { ProposedCommand } from "../propose-command.ts";
import { rejectionError } from "../status.ts";
import { isShared } from "../tenants/work-share.ts";

const TOO_MANY_TO_RETURN = `the range to delete holds more than ${DELETE_KEYS_MAX} keys or ${DELETE_BYTES_MAX} bytes, too many to be returned: delete it without prev_kv, or in smaller ranges`;

export interface ProposalSteps {
  readonly machine: Pick<
    KvStateMachine,
    "auth" | "countedKeys" | "rangeInTurns" | "revision" | "settledRevision"
  >;
  /** Proposes one command, within the deadline of the call. */
  readonly propose: (command: KvCommand) => Promise<ProposedCommand>;
  /**
   * The client's gRPC call. Its abort `signal` is created on first use, so only slow operations
   * should read it.
   */
  readonly call: { readonly signal: AbortSignal };
}

/**
 * Proposes a range deletion of any size. The ordinary `deleteRange` command is tried first, because
 * most deletions are small and need no count of their keys. If it is refused for having too many
 * keys, the deletion is proposed again as `deleteLargeRange`, which removes the keys from storage
 * in later steps.
 */
export async function proposeDeletion(
  command: KvDeleteRangeCommand,
  steps: ProposalSteps,
): Promise<ProposedCommand> {
  if (delaysNeighbours(command, steps)) {
    return await proposeLargeDeletion({ key: command.key, rangeEnd: command.rangeEnd }, steps);
  }
  try {
    return await steps.propose(command);
  } catch (error) {
    if (isRefusal(error, BEING_REMOVED) && command.prevKv) {
      await removeDeleted({ ...steps, refusal: error });
      return await proposeDeletion(command, steps);
    }
    if (isRefusal(error, TOO_MANY_DELETED) && command.prevKv) {
      throw rejectionError("RESOURCE_EXHAUSTED", TOO_MANY_TO_RETURN);
    }
    if (isRefusal(error, TOO_MANY_DELETED) || isRefusal(error, BEING_REMOVED)) {
      const { key, rangeEnd } = command;
      return await proposeLargeDeletion({ key, rangeEnd }, steps);
    }
    throw error;
  }
}

/** Returns true if a deletion should be spread over several entries although one might hold it. */
function delaysNeighbours(command: KvDeleteRangeCommand, { machine }: ProposalSteps): boolean {
  return (
    !command.prevKv &&
    command.rangeEnd.length > 0 &&
    isShared(machine.auth.state) &&
    machine.countedKeys(command) > LARGE_DELETION_KEYS_MAX
  );
}

/** Returns the next step of a large deletion, which is short if several users share the cluster. */
export function nextSweep(machine: Pick<KvStateMachine, "auth">): KvSweepCommand {
  return isShared(machine.auth.state) ? { type: "sweep", isShort: true } : { type: "sweep" };
}

/**
 * Proposes a command. If the command is refused because its range overlaps an earlier deletion of
 * many keys, which are still being removed from storage in steps, waits for the removal to finish
 * and proposes the command again.
 */
export async function proposeBehindDeletions(
  command: KvCommand,
  steps: ProposalSteps,
): Promise<ProposedCommand> {
  for (;;) {
    try {
      return await steps.propose(command);
    } catch (error) {
      if (!isRefusal(error, BEING_REMOVED)) {
        throw error;
      }
      await removeDeleted({ ...steps, refusal: error });
    }
  }
}

/**
 * Deletes a range that has too many keys for an ordinary deletion: counts the keys, and proposes a
 * `deleteLargeRange` command.
 */
export async function proposeLargeDeletion(
  deletion: Omit<KvDeleteLargeRangeCommand, "type" | "counted">,
  steps: ProposalSteps,
): Promise<ProposedCommand> {
  const { key, rangeEnd } = deletion;
  const { machine, call } = steps;
  const request = { ...KV_RANGE_DEFAULTS, key, rangeEnd, countOnly: true };
  for (;;) {
    const range = await machine.rangeInTurns(request, call);
    if (range.kind === "rejected") {
      throw rejectionError(range.code, range.message);
    }
    const counted = { revision: range.revision, keys: range.count };
    try {
      const command = { type: "deleteLargeRange", ...deletion, counted } as const;
      return await proposeBehindDeletions(command, steps);
    } catch (error) {
      if (!isRefusal(error, COUNTED_TOO_LONG_AGO)) {
        throw error;
      }
    }
  }
}

/**
 * Finishes removing the keys of an earlier large range deletion from storage, because they block a
 * client's write. It proposes `sweep` commands that each remove a batch. The leader would propose
 * them anyway, but proposing them here reveals when the removal is complete. If a sweep fails, for
 * example at the deadline, this throws `refusal`, the error with which the client's write was
 * refused.
 */
async function removeDeleted({
  machine,
  propose,
  call,
  refusal,
}: ProposalSteps & { readonly refusal: unknown }): Promise<void> {
  while (machine.settledRevision() < machine.revision()) {
    call.signal.throwIfAborted();
    try {
      await propose(nextSweep(machine));
    } catch {
      throw refusal;
    }
  }
}
