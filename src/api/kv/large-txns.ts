import { RpcError } from "../../grpc/rpc-error.ts";
import type { Caller } from "../../model/caller.ts";
import { whyNotPropose } from "../../state-machine/kv/commands/admission.ts";
import type { KvStateMachine } from "../../state-machine/kv/kv-state-machine.ts";
import {
  type KvCompare,
  type KvTxnCommand,
  LARGE_TXN,
} from "../../state-machine/kv/commands/operations.ts";
import { hasCompare } from "../../state-machine/kv/commands/txn-contents.ts";
import { TXN_LIMITS } from "../../state-machine/kv/commands/txn-limits.ts";
import {
  PREPARATION_WORK_MAX,
  type Preparation,
  PREPARED_TOO_LONG_AGO,
  UNPREPARED_WORK_MAX,
} from "../../state-machine/kv/writing/prepared-compares.ts";
import { mayReadMuch } from "../../state-machine/kv/writing/read-cost.ts";
import { txnTooLarge } from "../../state-machine/kv/writing/txn-steps.ts";
import { type ProposalSteps, proposeBehindDeletions } from "./large-deletions.ts";
import { type ProposedCommand, checkProposable } from "../propose-command.ts";
import { rejectionError } from "../status.ts";
import { isShared } from "../tenants/work-share.ts";

/** How often a transaction is prepared and proposed before it is proposed without preparation. */
const PREPARED_PROPOSALS_MAX = 5;
/**
 * A preparation is updated before it is proposed if more changes than this were applied while it
 * was made, because every member would have to read them.
 */
const CHANGES_WHILE_PREPARING_MAX = 500;
const UPDATES_MAX = 3;

const COMPARES_TOO_MUCH = `the compares of the transaction read more than ${PREPARED_PROPOSALS_MAX * PREPARATION_WORK_MAX} keys, where each 4 KiB of a compared value count as a key: compare fewer or smaller ranges`;

export interface TxnSteps extends ProposalSteps {
  readonly machine: ProposalSteps["machine"] &
    Pick<KvStateMachine, "largerForm" | "prepareCompares" | "changeCount" | "whyNotReadAtOnce">;
  readonly call: ProposalSteps["call"] & { readonly caller: Caller | null };
}

/**
 * Proposes a writing transaction, using the first variant of the log command whose size limits it
 * fits. The variants have different limits, so their order decides which transactions succeed.
 * Proposing again is safe, because a refused transaction has changed nothing.
 */
export async function proposeTxn(command: KvTxnCommand, steps: TxnSteps): Promise<ProposedCommand> {
  // The stricter limits on reads protect a user's neighbours, so the only user of a cluster keeps
  // the limits of the command format.
  const isUser = steps.call.caller?.kind === "user";
  if (isUser && isShared(steps.machine.auth.state) && mayReadMuch(command)) {
    const tooCostly = await steps.machine.whyNotReadAtOnce(command, steps.call);
    if (tooCostly !== null) {
      throw rejectionError(tooCostly.code, tooCostly.message);
    }
  }
  if (whyNotPropose(command) !== null) {
    const large = { ...command, ...LARGE_TXN };
    checkProposable(large);
    return await proposeVariant(large, steps);
  }
  try {
    return await proposeVariant(command, steps);
  } catch (error) {
    if (!isForSize(error)) {
      throw error;
    }
    const form = await steps.machine.largerForm(command, steps.call);
    if (form === null) {
      throw error;
    }
    return await proposeVariant(form, steps);
  }
}

/** It is not an async function, so that a transaction without range compares costs no more. */
function proposeVariant(command: KvTxnCommand, steps: TxnSteps): Promise<ProposedCommand> {
  return hasCompare(command, isOfRange)
    ? proposePrepared(command, steps)
    : proposeBehindDeletions(command, steps);
}

function isOfRange({ rangeEnd }: KvCompare): boolean {
  return rangeEnd.length > 0;
}

/**
 * Proposes a transaction with range compares. Large ranges are read here, with pauses, so that the
 * members need not read them while they apply the entry. The transaction is proposed unchanged if
 * its ranges are small, or if every preparation was outdated by the time it was applied.
 */
async function proposePrepared(command: KvTxnCommand, steps: TxnSteps): Promise<ProposedCommand> {
  let prepared = await prepare(command, steps);
  for (let proposals = 1; prepared.txn !== command; proposals += 1) {
    try {
      return await proposeBehindDeletions(prepared.txn, steps);
    } catch (error) {
      if (!(error instanceof RpcError && error.message === PREPARED_TOO_LONG_AGO.message)) {
        throw error;
      }
    }
    if (proposals === PREPARED_PROPOSALS_MAX) {
      if (prepared.isComplete) {
        break;
      }
      throw rejectionError("RESOURCE_EXHAUSTED", COMPARES_TOO_MUCH);
    }
    prepared = await prepare(prepared.txn, steps);
  }
  return await proposeBehindDeletions(command, steps);
}

/** Prepares a transaction or updates its preparation. One with small ranges is left alone. */
async function prepare(
  command: KvTxnCommand,
  { machine, call }: TxnSteps,
): Promise<Pick<Preparation, "txn" | "isComplete">> {
  let txn = command;
  for (let updates = 0; ; updates += 1) {
    const changesBefore = machine.changeCount();
    const prepared = await machine.prepareCompares(txn, call);
    if (txn.preparedAt === undefined && prepared.work <= UNPREPARED_WORK_MAX) {
      return { txn, isComplete: true };
    }
    const changes = machine.changeCount() - changesBefore;
    if (changes <= CHANGES_WHILE_PREPARING_MAX || updates === UPDATES_MAX) {
      return prepared;
    }
    txn = prepared.txn;
  }
}

function isForSize(error: unknown): boolean {
  return error instanceof RpcError && error.message === txnTooLarge(TXN_LIMITS);
}
