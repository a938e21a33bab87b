import { RaftError } from "../../core/errors.ts";
import { RpcError } from "../../grpc/rpc-error.ts";
import { whyNotPropose } from "../../state-machine/kv/commands/admission.ts";
import type { KvStateMachine } from "../../state-machine/kv/kv-state-machine.ts";
import { type KvTxnCommand, LARGE_TXN } from "../../state-machine/kv/commands/operations.ts";
import { TXN_LIMITS } from "../../state-machine/kv/commands/txn-limits.ts";
import { txnTooLarge } from "../../state-machine/kv/writing/txn-steps.ts";
import { type ProposalSteps, proposeBehindDeletions } from "./large-deletions.ts";
import { type ProposedCommand, checkProposable } from "../propose-command.ts";
import { rejectionError } from "../status.ts";

export interface TxnSteps extends ProposalSteps {
  readonly machine: ProposalSteps["machine"] & Pick<KvStateMachine, "largerForm">;
}

/**
 * Proposes a writing transaction, using the first variant of the log command whose size limits it
 * fits. Most transactions fit the ordinary variant, which members on older releases understand. The
 * variant for large transactions makes a downgrade to an older release impossible, so it is
 * proposed only if it is likely to succeed. Proposing again is safe, because a refused transaction
 * has changed nothing.
 */
export async function proposeTxn(command: KvTxnCommand, steps: TxnSteps): Promise<ProposedCommand> {
  const refusal = whyNotPropose(command);
  if (refusal !== null) {
    const large = { ...command, ...LARGE_TXN };
    checkProposable(large);
    const error = rejectionError(refusal.code, refusal.message);
    return await proposeLarge(large, { ...steps, refusal: error });
  }
  try {
    return await proposeBehindDeletions(command, steps);
  } catch (error) {
    if (!isForSize(error)) {
      throw error;
    }
    const form = await steps.machine.largerForm(command, steps.call);
    if (form === null) {
      throw error;
    }
    return form.isLarge === true
      ? await proposeLarge(form, { ...steps, refusal: error })
      : await proposeBehindDeletions(form, steps);
  }
}

/**
 * Proposes a transaction with the variant of the log command that has higher size limits. If some
 * member does not support that variant yet, throws `steps.refusal`, the error that says why the
 * transaction is too large for the ordinary variant.
 */
async function proposeLarge(
  command: KvTxnCommand,
  steps: ProposalSteps & { readonly refusal: unknown },
): Promise<ProposedCommand> {
  try {
    return await proposeBehindDeletions(command, steps);
  } catch (error) {
    throw isUnknownToMembers(error) ? steps.refusal : error;
  }
}

function isForSize(error: unknown): boolean {
  return error instanceof RpcError && error.message === txnTooLarge(TXN_LIMITS);
}

function isUnknownToMembers(error: unknown): boolean {
  return (
    error instanceof RaftError &&
    error.detail.code === "STATE_MACHINE" &&
    error.detail.rejection === "FAILED_PRECONDITION"
  );
}
