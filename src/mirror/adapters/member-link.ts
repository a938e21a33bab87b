import { TENANT_HEADER } from "../../api/auth/named-tenant.ts";
import { codeOf, OUTAGE_CODES } from "../../etcd-client/call-failure.ts";
import { EtcdError, type EtcdFailure } from "../../etcd-client/etcd-error.ts";
import { RPC_CODE } from "../../grpc/rpc-error.ts";
import { type ClientMethod, isCallError } from "../../grpc/unary-client.ts";
import { MirrorProblem, type ProblemReason } from "../problems.ts";
import { HELD_HISTORY_HEADER } from "../../model/history-holds.ts";
import { CLOSED_KEYSPACE_HEADER } from "../../model/keyspaces.ts";
import { OLD_REVISION } from "../../state-machine/kv/auth/auth-texts.ts";
import { MIB } from "../../utils/byte-units.ts";
import { valueAt } from "../../utils/json.ts";
import { onAbort } from "../../utils/on-abort.ts";
import { KvClient, type KvClientOptions, startingAt } from "../../etcd-client/kv-client.ts";
import type { PinnedConnection } from "../../etcd-client/pinned-connection.ts";
import { pause } from "../../utils/pause.ts";

/** The largest response that a mirror accepts. It is above etcd's largest advised value. */
const RESPONSE_BYTES_MAX = 16 * MIB;
const CONNECT_MAX_MS = 2000;
/** Pings are sent at half this interval, and etcd ends a connection that pings every 5 seconds. */
const SILENCE_MAX_MS = 12_000;
/** A read is repeated often enough to outlast an election, so that a long copy can continue. */
const READ_PAUSES_MS = [0, 250, 1000, 2000];

/** One side of a mirror. It lasts as long as the process, and remembers which member responds. */
export interface Side {
  readonly name: "Source" | "Target";
  /** The tenant's name, or the empty string for the whole cluster. */
  readonly tenant: string;
  /**
   * Looks up the endpoints and credentials, which may have changed since the last connection.
   *
   * @throws MirrorProblem
   */
  readonly options: () => Promise<KvClientOptions>;
  /** Returns the sentence for a failure. Its advice names the options for this side. */
  readonly describe: (failure: EtcdFailure) => string;
  firstEndpoint: number;
  /** True for a command, which gives up if it cannot connect, and so waits its whole timeout. */
  readonly isPatient?: boolean;
}

/** A connection to one member. Calls of `keys` act as the side's tenant, if it has one. */
export interface Member {
  readonly root: PinnedConnection;
  readonly keys: PinnedConnection;
}

/** Calls one member of a cluster, moves to the next after a failure, and names each problem. */
export class MemberLink {
  readonly side: Side;
  readonly signal: AbortSignal;
  #member: Promise<Member> | null = null;
  #open: Member | null = null;
  #clusterId: unknown = null;

  /** The link's connection is closed when the signal is aborted. */
  constructor(side: Side, signal: AbortSignal) {
    this.side = side;
    this.signal = signal;
    onAbort(signal, () => this.#open?.root[Symbol.dispose]());
  }

  /** Makes a call that may safely be repeated. @throws MirrorProblem */
  async read<Request, Response>(
    as: keyof Member,
    method: ClientMethod<Request, Response>,
    request: Request,
  ): Promise<Response> {
    return await this.repeat((member) => member[as].call(method, request));
  }

  /** Runs calls on one member, and starts over on another after an outage. */
  async repeat<Response>(calls: (member: Member) => Promise<Response>): Promise<Response> {
    // A side that has never responded is probably misconfigured, which should be said at once.
    for (const pauseMs of this.#clusterId === null ? [] : READ_PAUSES_MS) {
      try {
        return await this.#attempt(calls);
      } catch (error) {
        if (!this.#isTemporary(error)) {
          throw error;
        }
      }
      await pause(pauseMs, this.signal);
    }
    return await this.#attempt(calls);
  }

  /**
   * Makes a call that takes effect at most once.
   *
   * @throws MirrorProblem, whose cause is the gRPC error if there is one.
   */
  async once<Response>(call: (member: Member) => Promise<Response>): Promise<Response> {
    const wasConnected = this.#open !== null;
    try {
      return await this.#attempt(call);
    } catch (error) {
      if (!wasConnected || codeOf(error) !== RPC_CODE.UNAUTHENTICATED) {
        throw error;
      }
      // The refused call had no effect. The connection's token may have been rotated or have
      // expired, and a new connection reads the credentials again.
      return await this.#attempt(call);
    }
  }

  async #attempt<Response>(calls: (member: Member) => Promise<Response>): Promise<Response> {
    this.signal.throwIfAborted();
    this.#member ??= this.#connect();
    const connecting = this.#member;
    try {
      const response = await calls(await connecting);
      this.#checkCluster(response);
      return response;
    } catch (error) {
      this.signal.throwIfAborted();
      const problem = error instanceof EtcdError ? this.#problemOf(error.failure) : error;
      if (this.#member === connecting && (this.#open === null || this.#isTemporary(problem))) {
        this.#open?.root[Symbol.dispose]();
        [this.#member, this.#open] = [null, null];
        this.side.firstEndpoint += 1;
      }
      throw problem;
    }
  }

  async #connect(): Promise<Member> {
    const { side, signal } = this;
    const options = await side.options();
    const { security = null } = options;
    const connection = await new KvClient({
      ...options,
      security: security && {
        ...security,
        renew: async () => (await side.options()).security ?? security,
      },
      endpoints: startingAt(side.firstEndpoint, options.endpoints),
      ...(side.isPatient === true && this.#clusterId === null
        ? {}
        : { connectMaxMs: CONNECT_MAX_MS }),
      silenceMaxMs: SILENCE_MAX_MS,
      answerBytesMax: RESPONSE_BYTES_MAX,
      signal,
    }).open();
    if (signal.aborted) {
      connection[Symbol.dispose]();
      throw signal.reason;
    }
    side.firstEndpoint = options.endpoints.indexOf(connection.endpoint);
    const root =
      side.name === "Source"
        ? connection.with(CLOSED_KEYSPACE_HEADER, "fenced").with(HELD_HISTORY_HEADER, "1")
        : connection.with(CLOSED_KEYSPACE_HEADER, "target");
    this.#open = { root, keys: side.tenant === "" ? root : root.with(TENANT_HEADER, side.tenant) };
    return this.#open;
  }

  /** gRPC reconnects silently, and after a redirection an address leads to another cluster. */
  #checkCluster(response: unknown): void {
    const clusterId = valueAt(response, "clusterId") ?? valueAt(response, "header", "clusterId");
    if (typeof clusterId !== "number" || clusterId === 0) {
      return;
    }
    this.#clusterId ??= clusterId;
    if (clusterId !== this.#clusterId) {
      throw new MirrorProblem(
        this.side.name === "Source" ? "SourceChanged" : "TargetRefused",
        `${this.#open?.root.endpoint} belongs to another cluster than the endpoint that was used before`,
      );
    }
  }

  #isTemporary(error: unknown): boolean {
    if (!(error instanceof MirrorProblem)) {
      return false;
    }
    const { cause, reason } = error;
    const needsLogin =
      isCallError(cause) &&
      (cause.code === RPC_CODE.UNAUTHENTICATED || cause.details === OLD_REVISION.message);
    return needsLogin || reason === `${this.side.name}Unreachable`;
  }

  #problemOf(failure: EtcdFailure): MirrorProblem {
    const { name, describe } = this.side;
    if (failure.kind !== "call") {
      return new MirrorProblem(`${name}Unreachable`, describe(failure));
    }
    const { error: cause, problem } = failure;
    const message =
      cause.code === RPC_CODE.UNIMPLEMENTED
        ? `the server lacks a method that mirrors need: ${cause.details}; it runs a release before 0.7.0, or a custom state machine, which cannot be mirrored`
        : describe(failure);
    const isClosed = name === "Source" && problem.kind === "closed";
    return new MirrorProblem(isClosed ? "SourceClosed" : reasonOf(name, cause), message, { cause });
  }
}

function reasonOf(
  side: Side["name"],
  { code, details }: { readonly code: number; readonly details: string },
): ProblemReason {
  // An etcd learner refuses nearly all calls, so it counts as a member that is down.
  if (OUTAGE_CODES.has(code) || /too many requests|not supported for learner/.test(details)) {
    return `${side}Unreachable`;
  }
  if (code === RPC_CODE.UNIMPLEMENTED) {
    return `${side}Unsupported`;
  }
  if (side === "Target") {
    return code === RPC_CODE.RESOURCE_EXHAUSTED ? "TargetTooSmall" : "TargetRefused";
  }
  return code === RPC_CODE.OUT_OF_RANGE ? "SourceCompacted" : "SourceRefused";
}
