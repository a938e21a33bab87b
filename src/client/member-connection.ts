import { CLIENT } from "../gen/methods.ts";
import type { raft } from "../gen/proto.js";
import type { ClientEnvironment, MemberCall, MemberChannel, MemberStream } from "./environment.ts";

/**
 * The timeout for asking a member for the member list. It is needed because a machine that is gone
 * never accepts the connection, and a stopped process never responds.
 */
const ANSWER_MAX_MS = 5000;

/** A channel to one member. */
export class MemberConnection implements Disposable {
  readonly address: string;
  readonly #clock: ClientEnvironment["clock"];
  readonly #channel: MemberChannel;
  #requests = 0;
  #isLeft = false;

  constructor(address: string, environment: Pick<ClientEnvironment, "clock" | "open">) {
    this.address = address;
    this.#clock = environment.clock;
    this.#channel = environment.open(address);
  }

  /** False if a request would have to connect first, and might then fail for that reason. */
  get isReady(): boolean {
    return !this.#isLeft && this.#channel.isReady;
  }

  /**
   * Sends one request to this member.
   *
   * @throws CallError if the call fails; the signal's reason if it is aborted.
   */
  async request<Request, Response>(call: MemberCall<Request, Response>): Promise<Response> {
    this.#requests += 1;
    try {
      return await this.#channel.call(call);
    } finally {
      this.#requests -= 1;
      this.#closeIfLeft();
    }
  }

  /**
   * Receives a stream from this member until it ends. It has no deadline, so the connection should
   * be ready: only an established connection notices that its member has stopped.
   */
  async listen<Request, Response>(call: MemberStream<Request, Response>): Promise<void> {
    await this.#channel.listen(call);
  }

  /**
   * Asks this member for the list of members, and connects first if necessary.
   *
   * @throws CallError that says why this member cannot be used.
   */
  async members(signal: AbortSignal): Promise<raft.v1.MembersResponse> {
    const deadlineMs = this.#clock.now() + ANSWER_MAX_MS;
    return await this.#channel.call({ method: CLIENT.Members, request: {}, deadlineMs, signal });
  }

  /** Closes the channel as soon as the requests in flight have received their responses. */
  [Symbol.dispose](): void {
    this.#isLeft = true;
    this.#closeIfLeft();
  }

  #closeIfLeft(): void {
    if (this.#isLeft && this.#requests === 0) {
      this.#channel.close();
    }
  }
}
