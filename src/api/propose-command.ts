import { RaftError } from "../core/errors.ts";
import type { RequestOptions } from "../core/requests/node-requests.ts";
import type { etcdserverpb } from "../gen/proto.js";
import { RPC_CODE } from "../grpc/rpc-error.ts";
import { whyNotPropose } from "../state-machine/kv/commands/admission.ts";
import {
  decodeKvResult,
  encodeCalled,
  encodeKvCommand,
} from "../state-machine/kv/commands/command.ts";
import type { KvCommand, KvResult } from "../state-machine/kv/commands/operations.ts";
import type { Clock } from "../utils/clock.ts";
import { withClosedReasons } from "./keyspaces/closed-calls.ts";
import { stepDeadline } from "./limits/step-limit.ts";
import type { ServedNode } from "./served-node.ts";
import type { AuditedWrite, CallTrace } from "../model/call-trace.ts";
import { ANONYMOUS, type Caller } from "../model/caller.ts";
import type { ResponseHeaders } from "./response-header.ts";
import { rejectionError, toRaftStatus } from "./status.ts";
import { proposeWithinLimit, type StorageDependencies } from "./tenants/storage-limit.ts";

/**
 * The most attempts to propose one command. Each election can overwrite a proposal at most once, so
 * more failures in a row mean that no leader is stable.
 */
const ATTEMPTS_MAX = 5;
/** The status codes of failed proposals that may still be applied. */
const UNKNOWN_OUTCOMES: ReadonlySet<number> = new Set([RPC_CODE.UNKNOWN, RPC_CODE.INTERNAL]);

/** The result of an applied command, with the header for its response. */
export interface ProposedCommand {
  readonly header: etcdserverpb.ResponseHeader.$Shape;
  readonly result: KvResult;
}

export interface ProposalCall
  extends Pick<RequestOptions, "failsFast" | "onLateResult" | "premise"> {
  readonly deadlineMs: number;
  /** The caller whose permissions every member checks, or null while authentication is off. */
  readonly caller: Caller | null;
  /** The client's address. A member that is short of disk space or time serves clients by it. */
  readonly peer: string;
  readonly trace?: CallTrace | undefined;
}

/**
 * Proposes a command of the key-value state machine for one client.
 *
 * If a new leader has overwritten the log entry, the command is proposed again, because it
 * certainly had no effect and etcd's clients do not retry writes themselves. The command may then
 * take effect after later proposals, so use this only for callers that wait for each response.
 *
 * @throws RpcError if the state machine refuses the command; what `node.propose` throws.
 */
export async function proposeCommand(
  command: KvCommand,
  { deadlineMs, caller, peer, trace, failsFast, onLateResult, premise }: ProposalCall,
  dependencies: {
    readonly node: Pick<ServedNode, "propose" | "position">;
    readonly headers: ResponseHeaders;
    /** With the machine, a refusal for a closed tenant also says why that tenant is closed. */
    readonly machine?: Pick<StorageDependencies["machine"], "auth">;
  },
): Promise<ProposedCommand> {
  const { node, headers } = dependencies;
  const data = encodeCalled(caller ?? ANONYMOUS, encodeKvCommand(command));
  const audited = trace?.proposing(data);
  trace?.enter("consensus");
  let outcome: Awaited<ReturnType<ServedNode["propose"]>> | null = null;
  for (let attempt = 1; outcome === null; attempt += 1) {
    try {
      // The client's abort signal is deliberately not passed to Raft, so cancelling the gRPC call
      // does not withdraw the proposal.
      outcome = await node.propose(data, {
        deadlineMs,
        client: peer,
        failsFast,
        onLateResult,
        premise,
      });
    } catch (error) {
      if (attempt >= ATTEMPTS_MAX || !hasLostItsPlace(error)) {
        auditFailure(audited, error);
        throw error;
      }
    }
  }
  trace?.enter("other");
  if (outcome.result.kind === "rejected") {
    const error = rejectionError(outcome.result.code, outcome.result.message);
    const auth = dependencies.machine?.auth.state;
    throw auth === undefined ? error : withClosedReasons(error, command, auth);
  }
  audited?.(outcome.result.result);
  const result = decodeKvResult(outcome.result.result);
  const header = headers.create(node, { revision: result.revision, term: outcome.term });
  return { header, result };
}

/**
 * Proposes a client's write if it fits the storage limit of the client's tenant. It is deliberately
 * not an async function, because that would use extra memory for each pending put.
 */
export function proposeWrite(
  command: KvCommand,
  call: ProposalCall,
  dependencies: Parameters<typeof proposeCommand>[2] & StorageDependencies,
): Promise<ProposedCommand> {
  const { caller } = call;
  return caller === null
    ? proposeCommand(command, call, dependencies)
    : proposeWithinLimit(
        { command, caller, propose: () => proposeCommand(command, call, dependencies) },
        dependencies,
      );
}

/** Returns one step of a long call, such as a wait for a lock, with the server's timeout. */
export function stepOf(
  call: ProposalCall,
  { requestTimeoutMs }: { readonly requestTimeoutMs: number },
  clock: Pick<Clock, "now">,
): ProposalCall {
  const { caller, peer, trace } = call;
  return { deadlineMs: stepDeadline(call, { clock, requestTimeoutMs }), caller, peer, trace };
}

/** Records an audited write whose proposal has failed, unless it certainly had no effect. */
export function auditFailure(audited: AuditedWrite | null | undefined, error: unknown): void {
  if (audited && UNKNOWN_OUTCOMES.has(toRaftStatus(error).code)) {
    audited(null);
  }
}

function hasLostItsPlace(error: unknown): boolean {
  return (
    error instanceof RaftError &&
    error.detail.code === "PROPOSAL_DROPPED" &&
    error.detail.reason === "overwritten"
  );
}

/**
 * Validates a command early, for code that uses the command before proposing it. The node validates
 * each proposal itself.
 *
 * @throws RpcError for errors in the command that do not depend on the store's contents.
 */
export function checkProposable(command: KvCommand): void {
  const refusal = whyNotPropose(command);
  if (refusal !== null) {
    throw rejectionError(refusal.code, refusal.message);
  }
}
