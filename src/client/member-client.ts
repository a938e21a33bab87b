import { CLIENT } from "../gen/methods.ts";
import { CallLimits } from "./call-limits.ts";
import { checkTimeout, toBytes } from "./check-input.ts";
import { LastingSession, type ProposeAttempt } from "./lasting-session.ts";
import { type ClientEnvironment, type Credentials, createEnvironment } from "./environment.ts";
import { InFlight } from "./in-flight.ts";
import { LiveResults } from "./live-results.ts";
import { Members } from "./members.ts";
import { send } from "./requests.ts";
import type { ClientSession, RequestLimits, WatchingClient } from "./types.ts";

/** The options of `connect`, with all defaults. */
export interface MemberClientOptions extends Credentials {
  readonly endpoints: readonly string[];
  readonly timeoutMs: number;
  readonly inFlightMax: number;
  readonly pendingBytesMax: number;
}

/**
 * The implementation of `RaftClient`. It sends each request to a reachable member of the cluster.
 */
export class MemberClient implements WatchingClient {
  readonly #timeoutMs: number;
  readonly #clock: ClientEnvironment["clock"];
  readonly #closing = new AbortController();
  readonly #inFlight: InFlight;
  readonly #members: Members;
  readonly #live: LiveResults;

  constructor(
    options: MemberClientOptions,
    environment: ClientEnvironment = createEnvironment(options),
  ) {
    this.#timeoutMs = options.timeoutMs;
    this.#clock = environment.clock;
    this.#members = new Members(options, { environment, closed: this.#closing.signal });
    this.#live = new LiveResults({ members: this.#members, closed: this.#closing.signal });
    this.#inFlight = new InFlight({
      requestsMax: options.inFlightMax,
      pendingBytesMax: options.pendingBytesMax,
    });
  }

  get endpoints(): readonly string[] {
    return this.#members.endpoints;
  }

  async propose(command: Uint8Array | string, limits: RequestLimits = {}): Promise<Buffer> {
    return await this.#propose(command, limits, (data, running) =>
      send(
        { method: CLIENT.Propose, request: { data }, kind: "command" },
        { limits: running, members: this.#members },
      ),
    );
  }

  /** Proposes a command that the state machine applies only once, so that it can be retried. */
  async proposeKeyed(command: Uint8Array, limits: RequestLimits): Promise<Buffer> {
    return await this.#propose(command, limits, (data, running) =>
      send(
        { method: CLIENT.Propose, request: { data }, kind: "keyedCommand" },
        { limits: running, members: this.#members },
      ),
    );
  }

  async query(
    request: Uint8Array | string,
    options: RequestLimits & { readonly serializable?: boolean | undefined } = {},
  ): Promise<Buffer> {
    const data = toBytes("request", request);
    const { serializable = false } = options;
    return await this.#run(data, options, async (limits) => {
      const { result } = await send(
        { method: CLIENT.Query, request: { data, serializable }, kind: "query" },
        { limits, members: this.#members },
      );
      return asBuffer(result);
    });
  }

  async *watch(
    request: Uint8Array | string,
    { timeoutMs = this.#timeoutMs, signal }: RequestLimits = {},
  ): AsyncGenerator<Buffer, void, void> {
    checkTimeout(timeoutMs);
    for await (const result of this.#live.follow(toBytes("request", request), {
      timeoutMs,
      signal,
    })) {
      yield asBuffer(result);
    }
  }

  /** Returns the names of a definition's commands and queries. */
  async listCalls(
    options: RequestLimits,
  ): Promise<{ readonly commands: readonly string[]; readonly queries: readonly string[] }> {
    const call = { method: CLIENT.ListCalls, request: {}, kind: "query" } as const;
    return await this.#run(new Uint8Array(0), options, (limits) =>
      send(call, { limits, members: this.#members }),
    );
  }

  session(): ClientSession {
    return new LastingSession({
      members: this.#members,
      propose: (command, limits, attempt) => this.#propose(command, limits, attempt),
    });
  }

  close(): void {
    this.#closing.abort();
    this.#members.close();
  }

  [Symbol.dispose](): void {
    this.close();
  }

  async #propose(
    command: Uint8Array | string,
    limits: RequestLimits,
    attempt: ProposeAttempt,
  ): Promise<Buffer> {
    const data = toBytes("command", command);
    const { term, result } = await this.#run(data, limits, (running) => attempt(data, running));
    this.#members.sawTerm(term);
    return asBuffer(result);
  }

  async #run<T>(
    data: Uint8Array,
    { timeoutMs = this.#timeoutMs, signal }: RequestLimits,
    request: (limits: CallLimits) => Promise<T>,
  ): Promise<T> {
    checkTimeout(timeoutMs);
    using limits = new CallLimits(
      { timeoutMs, signal },
      { clock: this.#clock, closed: this.#closing.signal },
    );
    return await this.#inFlight.run(data.length, limits, () => request(limits));
  }
}

function asBuffer(bytes: Uint8Array): Buffer {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}
