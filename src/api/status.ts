import { type ProposalDropReason, RaftError, type RaftErrorDetail } from "../core/errors.ts";
import { StateMachineError } from "../state-machine/errors.ts";
import type {
  CommandRejection,
  CommandResult,
  ProposalRefusal,
  SessionRefusal,
} from "../state-machine/types.ts";
import { StorageError } from "../storage/types.ts";
import { assertNever } from "../utils/assert.ts";
import { BudgetError } from "../fairness/fair-budget.ts";
import { RPC_CODE, type RpcCode, RpcError, toInternalError } from "../grpc/rpc-error.ts";

/**
 * The style of error messages. etcd's clients compare a status text with their own list (rpctypes),
 * so `etcdserverpb` services use etcd's texts; `raft` services use full sentences.
 */
export type ErrorDialect = "etcd" | "raft";

/**
 * Trailing metadata that names the shared budget for which a call waited in vain. The status text
 * cannot name it, because etcd's clients compare that text.
 */
export const BUDGET_TRAILER = "raft-budget";

/**
 * Trailing metadata of "not leader" errors: the leader's node id. Left out if the leader is
 * unknown.
 */
export const LEADER_TRAILER = "raft-leader-id";

/** Trailing metadata of "not leader" errors: the address of the leader's peer port. */
export const LEADER_ADDRESS_TRAILER = "raft-leader-address";

/**
 * Trailing metadata that says that nothing was written or will be, and that a retry may succeed. It
 * is sent with UNAVAILABLE, and when too many proposals are pending. It is missing if the
 * connection breaks, or if a call of several steps has already written (`afterWrite`). So a client
 * that sees the trailer may safely send the write to another member.
 */
export const NOT_DONE_TRAILER = "raft-not-done";

/**
 * Trailing metadata that `raft.v1.Client` sends when a command is refused. It says whether the
 * state machine or the client's session (which deduplicates retries) refused the command, because
 * the code and the message alone could come from either.
 */
export const REFUSAL_TRAILER = "raft-refusal";

/**
 * Who refused a command: the state machine, or the client's session (which deduplicates retries). A
 * session's refusal is given as its specific reason. After `trial`, this attempt was not proposed,
 * which says nothing about earlier attempts.
 */
export type CommandRefusal = SessionRefusal | "state-machine" | "trial";

/**
 * etcd's error text for a missing leader. etcd's clients match it to recognize that a call that
 * requires a leader was refused.
 */
export const NO_LEADER_TEXT = "etcdserver: no leader";

/**
 * The error text for a write with an unknown outcome. It deliberately differs from etcd's "request
 * timed out". etcd's Go client recognizes errors by their text and maps that one to Unavailable,
 * which programs retry. A text that the client does not know keeps the code that this server sends.
 */
const OUTCOME_UNKNOWN_TEXT = "etcdserver: no answer in time, the request may still be carried out";
const EXPIRED_TEXT = "etcdserver: no answer in time, the request was not carried out";
/**
 * The error text of a member that knows a leader but cannot serve. etcd's Go client repeats a write
 * at its next endpoint only after this exact text.
 */
export const CANNOT_SERVE_TEXT = "there is no connection available";

const REJECTION_CODES: Readonly<Record<CommandRejection, RpcCode>> = {
  INVALID_ARGUMENT: RPC_CODE.INVALID_ARGUMENT,
  OUT_OF_RANGE: RPC_CODE.OUT_OF_RANGE,
  FAILED_PRECONDITION: RPC_CODE.FAILED_PRECONDITION,
  NOT_FOUND: RPC_CODE.NOT_FOUND,
  UNIMPLEMENTED: RPC_CODE.UNIMPLEMENTED,
  RESOURCE_EXHAUSTED: RPC_CODE.RESOURCE_EXHAUSTED,
  PERMISSION_DENIED: RPC_CODE.PERMISSION_DENIED,
  UNAUTHENTICATED: RPC_CODE.UNAUTHENTICATED,
};

/**
 * The error for a command that the state machine refused. The state machine has already worded the
 * message for the client, so it is passed on unchanged.
 */
export function rejectionError(rejection: CommandRejection, message: string): RpcError {
  return new RpcError(REJECTION_CODES[rejection], message);
}

/**
 * Returns the error for a refused command of `raft.v1.Client`, with a trailer that says whether the
 * state machine or the client's session (which deduplicates retries) refused it.
 */
export function refusalError(refused: Extract<CommandResult, { kind: "rejected" }>): RpcError {
  const { code, message, session } = refused;
  const refusal: CommandRefusal = session ?? "state-machine";
  return new RpcError(REJECTION_CODES[code], message, {
    trailers: { [REFUSAL_TRAILER]: refusal },
  });
}

/** Returns the error for a command that has run out of time, stack or memory in its trial run. */
export function trialError({ code, message }: ProposalRefusal): RpcError {
  const refusal: CommandRefusal = "trial";
  return new RpcError(REJECTION_CODES[code], message, { trailers: { [REFUSAL_TRAILER]: refusal } });
}

/**
 * Maps the errors of Raft, storage, the state machine and the memory budget for reads to a gRPC
 * status. An RpcError keeps the code that was chosen where it was thrown.
 *
 * The rule for writes: UNAVAILABLE, RESOURCE_EXHAUSTED and FAILED_PRECONDITION mean that nothing
 * was written or will be, so a client may retry. A write that may still commit gets UNKNOWN, which
 * no known client retries by itself. (etcd returns UNAVAILABLE there, and jetcd then repeated
 * transactions that had committed.)
 */
export function toRpcError(error: unknown, dialect: ErrorDialect): RpcError {
  const converted = convert(error, dialect);
  const { code, message, trailers, cause, mayHaveWritten } = converted;
  return code === RPC_CODE.UNAVAILABLE && !mayHaveWritten
    ? new RpcError(code, message, { cause, trailers: { ...trailers, [NOT_DONE_TRAILER]: "true" } })
    : converted;
}

/**
 * Returns the status for a call that has failed after one of its steps wrote something. It keeps
 * its code and text, so that clients still repeat the call elsewhere, and must therefore be used
 * only if that is harmless. It lacks the trailer which says that nothing was done.
 */
export function afterWrite(error: unknown, dialect: ErrorDialect): RpcError {
  const { code, message, trailers, cause } = convert(error, dialect);
  if (message === EXPIRED_TEXT) {
    return new RpcError(RPC_CODE.UNKNOWN, OUTCOME_UNKNOWN_TEXT, { cause });
  }
  const { [NOT_DONE_TRAILER]: _notDone, ...others } = trailers;
  return new RpcError(code, message, { cause, trailers: others, mayHaveWritten: true });
}

/**
 * Converts an error to a gRPC status for the `raft.v1` services, which keep our own error messages.
 */
export function toRaftStatus(error: unknown): RpcError {
  return toRpcError(error, "raft");
}

/**
 * Converts an error to a gRPC status for etcd's services, with etcd's error text if there is one.
 */
export function toEtcdStatus(error: unknown): RpcError {
  return toRpcError(error, "etcd");
}

function convert(error: unknown, dialect: ErrorDialect): RpcError {
  if (error instanceof RpcError) {
    return error;
  }
  if (error instanceof RaftError) {
    return fromRaftError(error, dialect);
  }
  if (error instanceof StorageError) {
    return fromStorageError(error, dialect);
  }
  if (error instanceof StateMachineError) {
    return fromStateMachineError(error);
  }
  if (error instanceof BudgetError) {
    const message = dialect === "etcd" ? "etcdserver: too many requests" : error.message;
    const trailers = { [BUDGET_TRAILER]: error.budget };
    return new RpcError(RPC_CODE.RESOURCE_EXHAUSTED, message, { trailers, cause: error });
  }
  return toInternalError(error);
}

interface StatusText {
  readonly code: RpcCode;
  /** etcd's text for this error. If it is null, the error's own message is used. */
  readonly etcdText: string | null;
  readonly trailers?: Readonly<Record<string, string>>;
}

function fromRaftError(error: RaftError, dialect: ErrorDialect): RpcError {
  const { code, etcdText, trailers } = raftStatus(error.detail, dialect);
  return new RpcError(code, dialect === "etcd" ? (etcdText ?? error.message) : error.message, {
    cause: error,
    ...(trailers === undefined ? {} : { trailers }),
  });
}

function raftStatus(detail: RaftErrorDetail, dialect: ErrorDialect): StatusText {
  switch (detail.code) {
    case "NOT_LEADER":
      return notLeaderStatus(detail.leader, dialect);
    case "PROPOSAL_DROPPED":
      return droppedStatus(detail.reason);
    case "OUTCOME_UNKNOWN":
      return { code: RPC_CODE.UNKNOWN, etcdText: OUTCOME_UNKNOWN_TEXT };
    case "STOPPED":
      return { code: RPC_CODE.UNAVAILABLE, etcdText: "etcdserver: server stopped" };
    case "STATE_MACHINE":
      return { code: rejectionCode(detail.rejection), etcdText: null };
    case "RAFT":
      return { code: RPC_CODE.FAILED_PRECONDITION, etcdText: null };
    // After a storage or transport error the outcome of a write is unknown, because its log entry
    // may have reached the disk or a peer before the failure.
    case "STORAGE":
    case "TRANSPORT":
      return { code: RPC_CODE.UNKNOWN, etcdText: null };
    default:
      return assertNever(detail);
  }
}

function rejectionCode(rejection: string): RpcCode {
  const known = Object.entries(REJECTION_CODES).find(([name]) => name === rejection);
  return known?.[1] ?? RPC_CODE.INTERNAL;
}

function notLeaderStatus(leader: number | null, dialect: ErrorDialect): StatusText {
  if (leader === null) {
    return { code: RPC_CODE.UNAVAILABLE, etcdText: NO_LEADER_TEXT };
  }
  return {
    // This node is not the leader, so the client should ask another member. etcd's clients try
    // their next endpoint only if the code is UNAVAILABLE.
    code: dialect === "etcd" ? RPC_CODE.UNAVAILABLE : RPC_CODE.FAILED_PRECONDITION,
    // This error means that the node is not the leader, but it avoids etcd's text "not leader".
    // etcd's Go client maps that text to FailedPrecondition, and would then not try another member.
    etcdText: "etcdserver: leader changed",
    trailers: { [LEADER_TRAILER]: String(leader) },
  };
}

function droppedStatus(reason: ProposalDropReason): StatusText {
  switch (reason) {
    case "noLeader":
      return { code: RPC_CODE.UNAVAILABLE, etcdText: NO_LEADER_TEXT };
    case "cannotServe":
      return { code: RPC_CODE.UNAVAILABLE, etcdText: CANNOT_SERVE_TEXT };
    case "queueFull":
      return {
        code: RPC_CODE.RESOURCE_EXHAUSTED,
        etcdText: "etcdserver: too many requests",
        // This trailer tells the client that nothing was written and that a retry may succeed. A
        // full proposal queue clears within moments, unlike a full disk, which has the same gRPC
        // code.
        trailers: { [NOT_DONE_TRAILER]: "true" },
      };
    case "noSpace":
      return {
        code: RPC_CODE.RESOURCE_EXHAUSTED,
        etcdText: "etcdserver: mvcc: database space exceeded",
      };
    case "tooLarge":
      return { code: RPC_CODE.INVALID_ARGUMENT, etcdText: "etcdserver: request is too large" };
    case "transferring":
    case "overwritten":
      return { code: RPC_CODE.UNAVAILABLE, etcdText: "etcdserver: leader changed" };
    case "expired":
      return { code: RPC_CODE.UNAVAILABLE, etcdText: EXPIRED_TEXT };
    case "cancelled":
      return { code: RPC_CODE.CANCELLED, etcdText: "etcdserver: request cancelled" };
    default:
      return assertNever(reason);
  }
}

function fromStorageError(error: StorageError, dialect: ErrorDialect): RpcError {
  switch (error.code) {
    case "CLOSED":
      return new RpcError(
        RPC_CODE.UNAVAILABLE,
        dialect === "etcd" ? "etcdserver: server stopped" : error.message,
        { cause: error },
      );
    case "VALUE_DAMAGED":
      // The place of the value is logged instead, because it shows how much others have written.
      return new RpcError(
        RPC_CODE.UNAVAILABLE,
        "a stored value is damaged: this member repairs it if another member has a good copy, so try again or use another member",
        { cause: error },
      );
    case "READER_ENDED":
      return new RpcError(RPC_CODE.UNAVAILABLE, error.message, { cause: error });
    case "IDENTITY_CONFLICT":
      return new RpcError(RPC_CODE.ALREADY_EXISTS, error.message, { cause: error });
    case "CORRUPTION":
    case "NEWER_FORMAT":
      return new RpcError(RPC_CODE.DATA_LOSS, error.message, { cause: error });
    case "DISK_FULL":
    case "NO_INODES":
    case "WRITE_FAILED":
      return new RpcError(RPC_CODE.UNKNOWN, error.message, { cause: error });
    case "READ_FAILED":
    case "LOCKED":
    case "OPEN_FAILED":
    case "UNSUPPORTED_PLATFORM":
      return new RpcError(RPC_CODE.INTERNAL, error.message, { cause: error });
    default:
      return assertNever(error.code);
  }
}

function fromStateMachineError(error: StateMachineError): RpcError {
  switch (error.detail.code) {
    case "REJECTED":
      return rejectionError(error.detail.rejection, error.message);
    case "UNDECODABLE":
      return new RpcError(RPC_CODE.INVALID_ARGUMENT, error.message, { cause: error });
    case "CLOSED":
      return new RpcError(RPC_CODE.UNAVAILABLE, error.message, { cause: error });
    case "CORRUPT_ROW":
    case "CORRUPT_SNAPSHOT":
    case "NEWER_FORMAT":
      return new RpcError(RPC_CODE.DATA_LOSS, error.message, { cause: error });
    default:
      return assertNever(error.detail);
  }
}
