import { type Client, connectivityState, type Metadata } from "@grpc/grpc-js";
import { AUTH, KV, MAINTENANCE } from "../gen/methods.ts";
import { etcdserverpb } from "../gen/proto.js";
import { ConnectionTraffic } from "../grpc/connection-traffic.ts";
import { RPC_CODE } from "../grpc/rpc-error.ts";
import {
  type ClientMethod,
  callUnary,
  isCallError,
  tokenMetadata,
  type ChannelSecurity,
  openChannel,
} from "../grpc/unary-client.ts";
import { AUTH_NOT_ENABLED, USER_EXISTS } from "../state-machine/kv/auth/auth-texts.ts";
import { callFailed, mayAskAnother, unless } from "./call-failure.ts";
import { connectionProblem } from "./connection-problem.ts";
import { EtcdError } from "./etcd-error.ts";
import { PinnedConnection } from "./pinned-connection.ts";
import { createDeferred } from "../utils/deferred.ts";
import { onAbort } from "../utils/on-abort.ts";

export interface KeyValueRow {
  readonly key: Uint8Array;
  readonly value: Uint8Array;
  readonly modRevision: number;
}

/** A user of the etcd API. */
export interface Login {
  readonly name: string;
  readonly password: string;
}

export interface KvClientOptions {
  /**
   * The endpoints are tried in order. If a member reports that it did not execute the request, the
   * next endpoint is tried.
   */
  readonly endpoints: readonly string[];
  readonly timeoutMs: number;
  /** Cancels the current call; the outcome of a write is unknown then. */
  readonly signal: AbortSignal;
  /**
   * The most time for connecting to one endpoint. Without it, each endpoint may use an equal share
   * of the time that is left of the request's timeout.
   */
  readonly connectMaxMs?: number;
  /** How long a member may be silent during a request before its machine is assumed to be gone. */
  readonly silenceMaxMs?: number;
  /** The size of the largest response that is accepted. */
  readonly answerBytesMax?: number;
  /** What the user can do if no endpoint can be reached. */
  readonly hint?: string;
  /**
   * The cluster's admin token, which the admin port requires. On the client port, the token permits
   * everything, and lets a snapshot download start even if other clients have reached the limit on
   * concurrent downloads.
   */
  readonly token?: string | undefined;
  /** The etcd user to log in as. If it is set, the admin token is not sent. */
  readonly login?: Login | null;
  /** The TLS settings. Without them, connections use plaintext. */
  readonly security?: ChannelSecurity | null;
}

/** The least time that each of several endpoints gets to accept a connection. */
const CONNECT_SHARE_MIN_MS = 500;
/**
 * The size of the value in the put that tests whether writes would succeed. It must not be tiny,
 * because a node whose volume is nearly full still accepts a few puts of less than 256 bytes.
 */
const ORDINARY_BYTES = 1024;
const ANSWER_BYTES_MAX = 256 * 1024 * 1024;
/**
 * The default time after which a silent member counts as gone. Keepalive pings are sent at half
 * this interval, since etcd accepts at most one every 5 seconds.
 */
const SILENCE_MAX_MS = 10_000;

/** The methods that change data. They are never retried if their response is lost. */
const WRITES: ReadonlySet<unknown> = new Set([
  KV.Put,
  KV.DeleteRange,
  KV.Txn,
  KV.Compact,
  AUTH.UserAdd,
]);

/**
 * A client for the parts of the etcd v3 key-value API that the commands need. A write is sent to
 * another member only if the previous one reports that nothing was done. If the response is lost,
 * the error says so, and the write is never repeated.
 */
export class KvClient {
  readonly #options: KvClientOptions;
  /** The credentials that are sent with each request. Null until the first request. */
  #metadata: Metadata | null = null;

  constructor(options: KvClientOptions) {
    this.#options = options;
  }

  /** Returns the store's revision after the write. @throws EtcdError */
  async put(key: Uint8Array, value: Uint8Array): Promise<number> {
    const answer = await this.#call(KV.Put, { key, value });
    return answer.header?.revision ?? 0;
  }

  /** @throws EtcdError if the cluster refuses the call, or no member answers it. */
  async get(request: {
    readonly key: Uint8Array;
    readonly prefix: boolean;
    readonly limit: number;
    readonly serializable: boolean;
    readonly keysOnly?: boolean;
  }): Promise<readonly KeyValueRow[]> {
    const { key, prefix, limit, serializable, keysOnly = false } = request;
    const range = prefix ? prefixRange(key) : { key };
    const answer = await this.#call(KV.Range, { ...range, limit, serializable, keysOnly });
    return answer.kvs.map(toRow);
  }

  /** Sends a Range request with any options of the etcd API. @throws EtcdError */
  async range(request: etcdserverpb.IRangeRequest): Promise<etcdserverpb.RangeResponse> {
    return await this.#call(KV.Range, request);
  }

  /**
   * Reads up to `limit` keys, from `key` up to the last key. The read is serializable, so
   * the member answers from its own state. @throws EtcdError
   */
  async getFrom(key: Uint8Array, limit: number): Promise<readonly KeyValueRow[]> {
    const rangeEnd = Uint8Array.of(0);
    const answer = await this.#call(KV.Range, { key, rangeEnd, limit, serializable: true });
    return answer.kvs.map(toRow);
  }

  /** Returns the number of deleted keys. @throws EtcdError */
  async delete(key: Uint8Array, options: { readonly prefix: boolean }): Promise<number> {
    const answer = await this.#call(KV.DeleteRange, options.prefix ? prefixRange(key) : { key });
    return answer.deleted;
  }

  /**
   * Tests whether a put of ordinary size would succeed, without changing data or revision. The put
   * is sent in a transaction that runs it only if `key` exists, so the caller must pass a key that
   * does not exist.
   * @throws EtcdError
   */
  async tryPut(key: Uint8Array): Promise<void> {
    const { CompareTarget, CompareResult } = etcdserverpb.Compare;
    await this.#call(KV.Txn, {
      compare: [
        { key, target: CompareTarget.CREATE, result: CompareResult.GREATER, createRevision: 0 },
      ],
      success: [{ requestPut: { key, value: new Uint8Array(ORDINARY_BYTES) } }],
    });
  }

  /**
   * Returns true if the cluster is a key-value store, and false if it runs a custom state machine.
   * @throws EtcdError
   */
  async hasKeys(): Promise<boolean> {
    const request = { key: Uint8Array.of(0), countOnly: true, serializable: true };
    return (await unless([RPC_CODE.UNIMPLEMENTED], this.#call(KV.Range, request))) !== null;
  }

  /** The store's current revision. @throws EtcdError */
  async revision(): Promise<number> {
    const answer = await this.#call(KV.Range, { key: Uint8Array.of(0), countOnly: true });
    return answer.header?.revision ?? 0;
  }

  /** @throws EtcdError if the cluster refuses the call, or no member answers it. */
  async compact(revision: number): Promise<void> {
    await this.#call(KV.Compact, { revision });
  }

  /**
   * Adds a user with roles. If the user exists with this password, it only gets the roles, so that
   * an interrupted attempt can be repeated.
   *
   * @throws EtcdError
   */
  async addUser(user: Login, roles: readonly string[]): Promise<void> {
    try {
      await this.#call(AUTH.UserAdd, user);
    } catch (error) {
      const failure = error instanceof EtcdError ? error.failure : null;
      const exists = failure?.kind === "call" && failure.error.details === USER_EXISTS.message;
      const codes = [RPC_CODE.INVALID_ARGUMENT, RPC_CODE.FAILED_PRECONDITION];
      if (!exists || (await unless(codes, this.#call(AUTH.Authenticate, user))) === null) {
        throw error;
      }
    }
    for (const role of roles) {
      await this.#call(AUTH.UserGrantRole, { user: user.name, role });
    }
  }

  /** The ids of the members whose volumes are short of space. @throws EtcdError */
  async shortMembers(): Promise<readonly number[]> {
    const { alarms } = await this.#call(MAINTENANCE.Alarm, {});
    return alarms
      .filter(({ alarm }) => alarm === etcdserverpb.AlarmType.NOSPACE)
      .map(({ memberID }) => memberID ?? 0);
  }

  /** Connects to the first member that accepts a connection, and logs in. @throws EtcdError */
  async open(): Promise<PinnedConnection> {
    const { endpoints, timeoutMs, silenceMaxMs = SILENCE_MAX_MS } = this.#options;
    const deadline = Date.now() + timeoutMs;
    const connection = await this.#pin(endpoints, { connectBy: deadline, deadline, silenceMaxMs });
    if (connection === null) {
      throw await this.unreachable();
    }
    return connection;
  }

  /**
   * Connects to `endpoint`, and logs in. Returns null if no connection is accepted before
   * `deadline`, or within this endpoint's share of the client's timeout, which is divided equally
   * among all endpoints.
   *
   * @throws EtcdError
   */
  async openAt(
    endpoint: string,
    { deadline, silenceMaxMs }: { readonly deadline: number; readonly silenceMaxMs: number },
  ): Promise<PinnedConnection | null> {
    const { endpoints, timeoutMs } = this.#options;
    const connectBy = Math.min(deadline, Date.now() + timeoutMs / endpoints.length);
    return await this.#pin([endpoint], { connectBy, deadline, silenceMaxMs });
  }

  /** Opens a connection of its own, for bulk data. Returns null if no endpoint accepts it. */
  async #pin(
    endpoints: readonly string[],
    limits: Readonly<Record<"connectBy" | "deadline" | "silenceMaxMs", number>>,
  ): Promise<PinnedConnection | null> {
    const { timeoutMs, signal } = this.#options;
    const { connectBy, deadline, silenceMaxMs } = limits;
    const traffic = new ConnectionTraffic({ silenceMaxMs });
    const connection = await this.#connect(endpoints, connectBy, { silenceMaxMs, traffic });
    if (connection === null) {
      return null;
    }
    const { client, endpoint } = connection;
    try {
      const metadata = (await this.#logIn(client, deadline)).clone();
      return new PinnedConnection({ client, traffic, endpoint, metadata, timeoutMs, signal });
    } catch (error) {
      client.close();
      throw isCallError(error)
        ? callFailed({ method: AUTH.Authenticate.name, writes: false, endpoint, error })
        : error;
    }
  }

  async #call<Request, Response>(
    method: ClientMethod<Request, Response>,
    request: Request,
  ): Promise<Response> {
    const deadline = Date.now() + this.#options.timeoutMs;
    const { signal } = this.#options;
    let rest = this.#options.endpoints;
    let failure: EtcdError | null = null;
    for (;;) {
      const connection = await this.#connect(rest, deadline);
      if (connection === null) {
        throw failure ?? (await this.unreachable());
      }
      const { client, endpoint } = connection;
      let step = { name: AUTH.Authenticate.name, writes: false };
      try {
        const metadata = await this.#logIn(client, deadline);
        step = { name: method.name, writes: WRITES.has(method) };
        return await callUnary(client, { method, request, deadline, signal, metadata });
      } catch (error) {
        if (!isCallError(error)) {
          throw error;
        }
        failure = callFailed({ method: step.name, writes: step.writes, endpoint, error });
        if (signal.aborted || !mayAskAnother(step, error)) {
          throw failure;
        }
        rest = rest.slice(rest.indexOf(endpoint) + 1);
      } finally {
        client.close();
      }
    }
  }

  /**
   * Returns the gRPC metadata with the credentials for requests. It logs in only once, since
   * commands are short. Like etcd's clients, it continues without a token if authentication is off.
   */
  async #logIn(client: Client, deadline: number): Promise<Metadata> {
    const { signal, token, login } = this.#options;
    if (this.#metadata === null) {
      const metadata = tokenMetadata(login ? undefined : token);
      if (login) {
        const call = { method: AUTH.Authenticate, request: login, deadline, signal };
        try {
          metadata.set("token", (await callUnary(client, call)).token);
        } catch (error) {
          if (!isCallError(error) || error.details !== AUTH_NOT_ENABLED.message) {
            throw error;
          }
        }
      }
      this.#metadata = metadata;
    }
    return this.#metadata;
  }

  /**
   * Connects to the first endpoint that accepts a connection. Returns null if none does. A member
   * that refuses may have crashed or be starting, so it is waited for only after the others.
   */
  async #connect(
    endpoints: readonly string[],
    deadline: number,
    channel: { readonly silenceMaxMs?: number; readonly traffic?: ConnectionTraffic } = {},
  ): Promise<{ readonly client: Client; readonly endpoint: string } | null> {
    const { silenceMaxMs = this.#options.silenceMaxMs ?? SILENCE_MAX_MS, traffic } = channel;
    const isShared = traffic === undefined;
    const {
      signal,
      connectMaxMs = Infinity,
      security = null,
      answerBytesMax = ANSWER_BYTES_MAX,
    } = this.#options;
    const queue = endpoints.map((endpoint) => ({ endpoint, isPatient: endpoints.length === 1 }));
    for (const [at, { endpoint, isPatient }] of queue.entries()) {
      signal.throwIfAborted();
      const left = queue.length - at;
      const share = Math.max(CONNECT_SHARE_MIN_MS, (deadline - Date.now()) / left);
      const connectMs = Math.min(connectMaxMs, share);
      const options = { isShared, traffic, answerBytesMax, security, silenceMaxMs };
      const client = openChannel(endpoint, options);
      const limits = { deadline: Date.now() + connectMs, signal, isPatient };
      const outcome = await connected(client, limits);
      if (outcome === "ready") {
        return { client, endpoint };
      }
      client.close();
      if (outcome === "refused") {
        queue.push({ endpoint, isPatient: true });
      }
    }
    return null;
  }

  /**
   * Returns the error for the case that no endpoint accepts a connection. If a server is reachable
   * but rejects the connection, its reason is reported, because that says more than the unreachable
   * endpoints do.
   */
  async unreachable(): Promise<EtcdError> {
    const { endpoints, hint, security = null } = this.#options;
    const problems = await Promise.all(
      endpoints.map(async (endpoint) => connectionProblem(endpoint, security)),
    );
    const at = problems.findIndex((problem) => problem?.isReachable === true);
    const [endpoint, problem] = [endpoints[at], problems[at]];
    return new EtcdError(
      endpoint !== undefined && problem
        ? { kind: "handshake", endpoint, problem }
        : { kind: "unreachable", endpoints, hint },
    );
  }
}

function toRow(row: etcdserverpb.RangeResponse["kvs"][number]): KeyValueRow {
  return {
    key: row.key ?? new Uint8Array(),
    value: row.value ?? new Uint8Array(),
    modRevision: row.modRevision ?? 0,
  };
}

/** Writes to one member over a persistent connection. */
export class KvConnection implements Disposable {
  readonly #endpoint: string;
  readonly #client: Client;

  constructor(options: { readonly endpoint: string }) {
    this.#endpoint = options.endpoint;
    this.#client = openChannel(options.endpoint, { isShared: false });
  }

  /** @throws EtcdError, whose outcome is "unknown" if the write may have taken effect. */
  async put(
    row: { readonly key: Uint8Array; readonly value: Uint8Array },
    limits: { readonly timeoutMs: number; readonly signal: AbortSignal },
  ): Promise<void> {
    const deadline = Date.now() + limits.timeoutMs;
    try {
      await callUnary(this.#client, {
        method: KV.Put,
        request: row,
        deadline,
        signal: limits.signal,
      });
    } catch (error) {
      if (!isCallError(error)) {
        throw error;
      }
      throw callFailed({ method: KV.Put.name, writes: true, endpoint: this.#endpoint, error });
    }
  }

  [Symbol.dispose](): void {
    this.#client.close();
  }
}

/** Returns the endpoints, rotated to begin at index `first`, which may exceed their number. */
export function startingAt(first: number, endpoints: readonly string[]): readonly string[] {
  const at = first % endpoints.length;
  return [...endpoints.slice(at), ...endpoints.slice(0, at)];
}

/** The range of all keys with this prefix; an empty prefix means every key. */
export function prefixRange(prefix: Uint8Array): {
  readonly key: Uint8Array;
  readonly rangeEnd: Uint8Array;
} {
  const end = [...prefix];
  while (end.length > 0 && end[end.length - 1] === 0xff) {
    end.pop();
  }
  const last = end.pop();
  // In the etcd API a single zero byte means "to the end", and also stands for the empty key.
  return last === undefined
    ? { key: prefix.length === 0 ? Uint8Array.of(0) : prefix, rangeEnd: Uint8Array.of(0) }
    : { key: prefix, rangeEnd: Uint8Array.from([...end, last + 1]) };
}

/** With `isPatient`, the wait goes on after a failed attempt, which the channel repeats. */
async function connected(
  client: Client,
  limits: { readonly deadline: number; readonly signal: AbortSignal; readonly isPatient: boolean },
): Promise<"ready" | "refused" | "overdue"> {
  const { deadline, signal, isPatient } = limits;
  const channel = client.getChannel();
  for (;;) {
    signal.throwIfAborted();
    const state = channel.getConnectivityState(true);
    if (state === connectivityState.READY) {
      return "ready";
    }
    if (state === connectivityState.TRANSIENT_FAILURE && !isPatient) {
      return "refused";
    }
    const changed = createDeferred<Error | undefined>();
    using _listening = onAbort(signal, () => changed.reject(signal.reason));
    channel.watchConnectivityState(state, deadline, changed.resolve);
    if ((await changed.promise) !== undefined) {
      return "overdue";
    }
  }
}
