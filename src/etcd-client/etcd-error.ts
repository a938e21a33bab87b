import type { CallError } from "../grpc/unary-client.ts";
import { assertNever } from "../utils/assert.ts";
import type { ConnectionProblem } from "./connection-problem.ts";

/** A call that has ended with a gRPC error. */
export interface FailedCall {
  readonly kind: "call";
  readonly method: string;
  readonly endpoint: string;
  readonly error: CallError;
  /**
   * A call that was "refused" would fail again, and an "unavailable" one may succeed later. The
   * outcome is "unknown" if a write may or may not have taken effect.
   */
  readonly outcome: "refused" | "unavailable" | "unknown";
  readonly problem:
    | { readonly kind: "customMachine" | "cannotServe" | "needsLogin" | "other" }
    /** A mirror or a restore has closed the keys. `state` is "target" or "fenced". */
    | { readonly kind: "closed"; readonly state: string }
    | { readonly kind: "timeout"; readonly seconds: number };
}

/** The facts of a failure. The command line chooses the sentence and the exit code for them. */
export type EtcdFailure =
  | FailedCall
  /** Nothing listens at any endpoint. `hint` is that of the client's options. */
  | {
      readonly kind: "unreachable";
      readonly endpoints: readonly string[];
      readonly hint: string | undefined;
    }
  /** A server listens at the endpoint, but no connection comes about. */
  | { readonly kind: "handshake"; readonly endpoint: string; readonly problem: ConnectionProblem }
  /** A member refuses a watch if, for example, the user may not read its keys. */
  | {
      readonly kind: "watchBroken" | "watchRefused";
      readonly endpoint: string;
      readonly details: string;
    }
  /** A member could not confirm that its snapshot would have all committed writes. */
  | { readonly kind: "notCaughtUp"; readonly call: FailedCall }
  /** All calls succeeded, but the snapshot that the member sent is incomplete or damaged. */
  | { readonly kind: "unusableSnapshot"; readonly endpoint: string; readonly details: string }
  | {
      readonly kind: "closedTenant";
      readonly tenant: string;
      readonly error?: CallError | undefined;
    }
  /** A long read has failed everywhere. `failure` is null for a member that was not reached. */
  | {
      readonly kind: "everyMember";
      readonly members: readonly { endpoint: string; failure: EtcdFailure | null }[];
    };

/** An expected failure of the etcd client. Its message is not meant for users. */
export class EtcdError extends Error {
  override readonly name = "EtcdError";
  readonly failure: EtcdFailure;

  constructor(failure: EtcdFailure, options?: ErrorOptions) {
    super(`the etcd client has failed: ${failure.kind}`, options);
    this.failure = failure;
  }
}

/** Returns true if the cluster is away for now, so that the same request may succeed later. */
export function isUnavailable(failure: EtcdFailure): boolean {
  switch (failure.kind) {
    case "call":
      return failure.outcome === "unavailable";
    case "notCaughtUp":
      return isUnavailable(failure.call);
    case "everyMember":
      return failure.members.some((one) => one.failure === null || isUnavailable(one.failure));
    case "unreachable":
    case "handshake":
    case "watchBroken":
      return true;
    case "watchRefused":
    case "unusableSnapshot":
    case "closedTenant":
      return false;
    default:
      return assertNever(failure);
  }
}
