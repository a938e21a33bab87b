import { RaftError } from "../../core/errors.ts";
import { RpcError } from "../../grpc/rpc-error.ts";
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
} from "../../state-machine/kv/commands/operations.ts";
import { KV_RANGE_DEFAULTS } from "../../state-machine/kv/commands/query.ts";
import type { ProposedCommand } from "../propose-command.ts";
import { rejectionError } from "../status.ts";

const TOO_MANY_TO_RETURN = `the range to delete holds more than ${DELETE_KEYS_MAX} keys or ${DELETE_BYTES_MAX} bytes, too many to be returned: delete it without prev_kv, or in smaller ranges`;

export interface ProposalSteps {
  readonly machine: Pick<KvStateMachine, "rangeInTurns" | "revision" | "settledRevision">;
  /** Proposes one command, within the deadline of the call. */
  readonly propose: (command: KvCommand) => Promise<ProposedCommand>;
  /** Asked for its signal only where something takes long. */
  readonly call: { readonly signal: AbortSignal };
}

/**
 * Proposes a deletion, however many keys it has. Most have few and need no entry that older members
 * do not know, so a large one is proposed a second time.
 */
export async function proposeDeletion(
  command: KvDeleteRangeCommand,
  steps: ProposalSteps,
): Promise<ProposedCommand> {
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
      return await proposeLargeDeletion({ key, rangeEnd }, { ...steps, refusal: error });
    }
    throw error;
  }
}

/**
 * Proposes a command that may look at a range of which very many keys were deleted just now. Then
 * it waits until they are removed.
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

/** `refusal` is the answer as long as not every member knows this kind of deletion. */
export async function proposeLargeDeletion(
  deletion: Omit<KvDeleteLargeRangeCommand, "type" | "counted">,
  steps: ProposalSteps & { readonly refusal?: unknown },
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
      if (error instanceof RaftError && error.code === "STATE_MACHINE" && "refusal" in steps) {
        throw steps.refusal;
      }
      if (!isRefusal(error, COUNTED_TOO_LONG_AGO)) {
        throw error;
      }
    }
  }
}

/**
 * Proposes the removal that the leader would propose anyway, to know when it is complete. If that
 * fails, for example at the deadline, the client still gets `refusal`.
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
      await propose({ type: "sweep" });
    } catch {
      throw refusal;
    }
  }
}

function isRefusal(error: unknown, message: string): boolean {
  return error instanceof RpcError && error.message === message;
}
