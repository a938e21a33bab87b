import type { raft } from "../gen/proto.js";
import { RPC_CODE } from "../grpc/rpc-error.ts";
import { type CallError, isCallError } from "../grpc/unary-client.ts";
import { Backoff, type BackoffOptions } from "../utils/backoff.ts";
import { createDeferred } from "../utils/deferred.ts";
import { onSharedAbort } from "../utils/on-abort.ts";
import { errorText } from "../utils/thrown.ts";
import type { ClientEnvironment } from "./environment.ts";
import { MemberConnection } from "./member-connection.ts";

/** A request triggers a refresh of the member list if the list is older than this. */
const LIST_AGE_MAX_MS = 5000;
/**
 * While requests fail at one member after another, the client stays with each for longer. A search
 * for another member connects to all of them, and without a leader every request fails at once. If
 * each failure began a search, the handshakes could take the CPU time that an election needs.
 */
const STAY: BackoffOptions = { baseMs: 20, maxMs: 4000 };
/** After this long with one member, the next failures count as a new outage. */
const SETTLED_MS = 10_000;
/**
 * If the first member to respond knows no leader, a search waits this long for one that does. A
 * frozen member would otherwise hold up all requests until long after the election.
 */
const OTHER_ANSWERS_MS = 500;

/** No member can be reached at the moment, so nothing was sent. */
export class NoMemberError extends Error {
  override readonly name = "NoMemberError";
}

/** A member that has responded, and the member list that it returned. */
interface Found {
  readonly connection: MemberConnection;
  /** It is null if the member has refused the credentials. */
  readonly list: raft.v1.MembersResponse | null;
}

/**
 * Finds the members of the cluster and keeps a connection to one of them, the leader if possible.
 * Any other member forwards to the leader, so the list may be outdated.
 */
export class Members {
  readonly environment: ClientEnvironment;
  readonly #given: readonly string[];
  readonly #closed: AbortSignal;
  readonly #stay: Backoff;
  #foundMs = -Infinity;
  #stayUntilMs = -Infinity;
  #learned: readonly string[] = [];
  #clusterId = "";
  #term = 0;
  #listedMs = -Infinity;
  #current: MemberConnection | null = null;
  /** The address of the member that failed most recently. The next attempt to connect skips it. */
  #left: string | null = null;
  #connecting: Promise<MemberConnection> | null = null;
  #isRefreshing = false;

  constructor(
    options: { readonly endpoints: readonly string[] },
    dependencies: {
      readonly environment: ClientEnvironment;
      readonly closed: AbortSignal;
    },
  ) {
    this.#given = options.endpoints;
    this.environment = dependencies.environment;
    this.#closed = dependencies.closed;
    this.#stay = new Backoff(STAY, dependencies.environment);
  }

  /** The id of the cluster that the client last connected to. It is empty before that. */
  get clusterId(): string {
    return this.#clusterId;
  }

  /**
   * All known addresses: first those that the cluster has reported, then those passed to `connect`.
   */
  get endpoints(): readonly string[] {
    return [...new Set([...this.#learned, ...this.#given])];
  }

  /**
   * Returns a connection that is ready, and connects to a member if necessary.
   *
   * @throws NoMemberError if no member can be reached.
   */
  async connection(): Promise<MemberConnection> {
    const current = this.#current;
    if (current?.isReady === true) {
      if (this.environment.clock.now() - this.#listedMs > LIST_AGE_MAX_MS) {
        void this.#refresh(current);
      }
      return current;
    }
    this.#connecting ??= this.#connect().finally(() => {
      this.#connecting = null;
    });
    return await this.#connecting;
  }

  /**
   * Notes the Raft term of a response. If it is newer than the term of the member list, the leader
   * may have changed, so the list is refreshed.
   */
  sawTerm(term: number): void {
    if (term > this.#term && this.#current !== null) {
      void this.#refresh(this.#current);
    }
  }

  /**
   * Drops a connection on which a request failed, so that the next request tries another member.
   * If the member only says that it is unavailable, as all do without a leader, the connection is
   * kept until it is time for another search.
   */
  leave(connection: MemberConnection, failure: CallError): void {
    const isTooSoon =
      failure.code === RPC_CODE.UNAVAILABLE &&
      connection.isReady &&
      this.environment.clock.now() < this.#stayUntilMs;
    if (connection === this.#current && !isTooSoon) {
      this.#left = connection.address;
      this.#use(null);
    }
  }

  close(): void {
    this.#use(null);
  }

  async #connect(): Promise<MemberConnection> {
    const { endpoints } = this;
    const others = endpoints.filter((address) => address !== this.#left);
    this.#left = null;
    const found = await this.#findAmong(others.length === 0 ? endpoints : others);
    this.#use(found.connection);
    this.#learn(found.list);
    this.#planStay();
    void this.#followLeader(found);
    return found.connection;
  }

  #planStay(): void {
    const nowMs = this.environment.clock.now();
    if (nowMs - this.#foundMs >= SETTLED_MS) {
      this.#stay.reset();
    } else {
      this.#stayUntilMs = nowMs + this.#stay.nextMs();
    }
    this.#foundMs = nowMs;
  }

  /**
   * Asks all addresses in parallel. Picks the first member that knows a leader or, if none does
   * in time, the first member that responded.
   */
  async #findAmong(addresses: readonly string[]): Promise<Found> {
    const connections = addresses.map((address) => this.#open(address));
    const answers = connections.map((connection) => this.#ask(connection));
    let found: Found | null = null;
    try {
      const first = await Promise.any(answers);
      const overdue = createDeferred<Found>();
      using _timer = this.environment.clock.after(OTHER_ANSWERS_MS, () => overdue.resolve(first));
      const leading = answers.map(async (answer) => {
        const one = await answer;
        if (one.list?.leaderId === 0) {
          throw new Error(`${one.connection.address} knows no leader`);
        }
        return one;
      });
      found = await Promise.race([Promise.any(leading).catch(() => first), overdue.promise]);
      return found;
    } catch (error) {
      // A member that refuses the credentials is used all the same, so that the request fails with
      // that refusal at once, instead of with a timeout.
      const refusing = connections.find(
        (_one, at) => error instanceof AggregateError && isUnauthenticated(error.errors[at]),
      );
      if (refusing !== undefined) {
        found = { connection: refusing, list: null };
        return found;
      }
      throw new NoMemberError(`cannot connect to ${addresses.join(", ")}: ${reasonOf(error)}`, {
        cause: error,
      });
    } finally {
      for (const connection of connections) {
        if (connection !== found?.connection) {
          connection[Symbol.dispose]();
        }
      }
    }
  }

  #open(address: string): MemberConnection {
    return new MemberConnection(address, this.environment);
  }

  /**
   * Fetches the member list over a connection. An address that was learned from the cluster may
   * resolve differently on the client's network, even to another cluster, so its cluster id is
   * verified.
   */
  async #ask(connection: MemberConnection): Promise<Found> {
    const list = await this.#list(connection);
    const isGiven = this.#given.includes(connection.address);
    if (!isGiven && list.clusterId !== this.#clusterId) {
      throw new Error(`${connection.address} belongs to cluster ${list.clusterId}`);
    }
    return { connection, list };
  }

  /**
   * Calls the Members RPC with an abort signal of its own. Calls to an unresponsive member can pile
   * up, and Node.js would warn if more than ten of them listened to the client's signal.
   */
  async #list(connection: MemberConnection): Promise<raft.v1.MembersResponse> {
    this.#closed.throwIfAborted();
    const ended = new AbortController();
    using _listening = onSharedAbort(this.#closed, () => ended.abort(this.#closed.reason));
    return await connection.members(ended.signal);
  }

  #learn(list: Found["list"]): void {
    this.#listedMs = this.environment.clock.now();
    if (list !== null) {
      this.#clusterId = list.clusterId;
      this.#term = list.term;
      this.#learned = list.members.flatMap(({ clientAddress }) =>
        clientAddress ? [clientAddress] : [],
      );
    }
  }

  /**
   * Refreshes the member list in the background. Errors are ignored, because the next request will
   * run into the same problem.
   */
  async #refresh(connection: MemberConnection): Promise<void> {
    if (this.#isRefreshing) {
      return;
    }
    this.#isRefreshing = true;
    try {
      const list = await this.#list(connection);
      this.#learn(list);
      await this.#followLeader({ connection, list });
    } catch {
      this.#listedMs = this.environment.clock.now();
    } finally {
      this.#isRefreshing = false;
    }
  }

  /**
   * Moves the client from the member that it is connected to over to the leader named in that
   * member's list, if the client can reach the leader.
   */
  async #followLeader({ connection, list }: Found): Promise<void> {
    const leader = list?.members.find(({ nodeId }) => nodeId === list.leaderId)?.clientAddress;
    if (!leader || leader === connection.address) {
      return;
    }
    const next = this.#open(leader);
    const isFound = await this.#ask(next).then(
      () => true,
      () => false,
    );
    if (isFound && this.#current === connection) {
      this.#use(next);
    } else {
      next[Symbol.dispose]();
    }
  }

  #use(connection: MemberConnection | null): void {
    this.#current?.[Symbol.dispose]();
    this.#current = connection;
    if (this.#closed.aborted) {
      connection?.[Symbol.dispose]();
    }
  }
}

function isUnauthenticated(error: unknown): boolean {
  return isCallError(error) && error.code === RPC_CODE.UNAUTHENTICATED;
}

/**
 * Returns the text of a connection failure. `Promise.any` collects one error for each member, and
 * the first is enough for a message.
 */
function reasonOf(error: unknown): string {
  const first: unknown = error instanceof AggregateError ? error.errors[0] : error;
  if (!isCallError(first)) {
    return errorText(first);
  }
  return first.code === RPC_CODE.UNIMPLEMENTED
    ? "this is not the client port of a raftcluster member, or its release is before 0.7.0"
    : first.details;
}
