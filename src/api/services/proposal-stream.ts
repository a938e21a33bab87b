import { RPC_CODE, RpcError } from "../../grpc/rpc-error.ts";
import { onSharedAbort } from "../../utils/on-abort.ts";
import { handOver, relay } from "../../utils/relay.ts";
import { afterWrite } from "../status.ts";

const STOPPING =
  "this node is stopping: proposals answered on this stream are done, no others were accepted";

export interface ProposalStreamOptions {
  /**
   * The most proposals that may be in flight or have an unread response. At this limit, no further
   * request is read.
   */
  readonly inFlightMax: number;
  /**
   * If true, responses are sent in the order of their requests instead of the order of completion.
   */
  readonly isInOrder?: boolean;
}

export interface ProposalStreamDependencies<Request, Response> {
  readonly requests: AsyncIterable<Request>;
  /**
   * Handles one request. It should resolve even if the proposal fails, because a rejection ends the
   * whole stream.
   */
  readonly propose: (request: Request) => Promise<Response>;
  readonly stopping: AbortSignal;
}

/**
 * Holds the response to one proposal of a gRPC stream until it is sent. The response is null until
 * the proposal has finished.
 */
interface AnswerSlot<Response> {
  answer: { readonly response: Response } | null;
}

/**
 * Runs the proposals of one stream concurrently, and sends their responses in the order of
 * completion or, with `isInOrder`, in the order of the requests.
 *
 * Backpressure works both ways. The stream stops reading from a client that does not read its
 * responses, and a client that sends faster than the node commits is held back by its send window.
 * When the process stops, proposals in flight still get responses, but no new ones are read.
 */
export class ProposalStream<Request, Response> {
  readonly #options: ProposalStreamOptions;
  readonly #dependencies: ProposalStreamDependencies<Request, Response>;
  readonly #answers: AnswerSlot<Response>[] = [];
  #inFlight = 0;
  /** The number of proposals in flight plus responses that the client has not read yet. */
  #untaken = 0;
  #requestsEnded = false;
  #failure: { readonly error: unknown } | null = null;
  #ending: RpcError | null = null;
  #isAbandoned = false;
  readonly #wakers: (() => void)[] = [];

  constructor(
    options: ProposalStreamOptions,
    dependencies: ProposalStreamDependencies<Request, Response>,
  ) {
    this.#options = options;
    this.#dependencies = dependencies;
  }

  /** Accepts no more requests, and ends the stream with `status` once all others are answered. */
  endWith(status: RpcError): void {
    this.#ending ??= status;
    this.#wake();
  }

  /** Ends the stream with `error`, without waiting for the proposals in flight. */
  fail(error: unknown): void {
    this.#failure ??= { error };
    this.#wake();
  }

  /** Starts reading requests and yields their responses. Call this only once. */
  answers(): AsyncIterable<Response> {
    return handOver(this.#parcels());
  }

  async *#parcels(): AsyncIterable<Response[]> {
    const { stopping } = this.#dependencies;
    using _listening = onSharedAbort(stopping, () => this.#wake());
    void this.#readRequests();
    try {
      for (;;) {
        const answer = this.#answers[0]?.answer ?? null;
        if (answer !== null) {
          this.#answers.shift();
          yield [answer.response];
          this.#untaken -= 1;
          this.#wake();
        } else if (this.#failure !== null) {
          const { error } = this.#failure;
          throw this.#inFlight > 0 && error instanceof RpcError ? afterWrite(error, "raft") : error;
        } else if (this.#inFlight === 0 && (this.#requestsEnded || this.#isClosed())) {
          break;
        } else {
          await this.#change();
        }
      }
      if (!this.#requestsEnded) {
        throw this.#ending ?? new RpcError(RPC_CODE.UNAVAILABLE, STOPPING);
      }
    } finally {
      this.#isAbandoned = true;
      this.#wake();
    }
  }

  async #readRequests(): Promise<void> {
    try {
      // The loop itself must not see a request, because it would keep the last one.
      const start = (request: Request): boolean => {
        const isOpen = !this.#isClosed();
        if (isOpen) {
          this.#start(request);
        }
        return isOpen;
      };
      for await (const isStarted of relay(() => this.#dependencies.requests, { map: start })) {
        if (!isStarted) {
          return;
        }
        while (this.#untaken >= this.#options.inFlightMax) {
          if (this.#isClosed()) {
            return;
          }
          await this.#change();
        }
      }
      this.#requestsEnded = true;
      this.#wake();
    } catch (error) {
      this.fail(error);
    }
  }

  #isClosed(): boolean {
    const isEnding = this.#ending !== null || this.#dependencies.stopping.aborted;
    return this.#isAbandoned || this.#failure !== null || isEnding;
  }

  #start(request: Request): void {
    this.#inFlight += 1;
    this.#untaken += 1;
    const slot: AnswerSlot<Response> = { answer: null };
    const isInOrder = this.#options.isInOrder === true;
    if (isInOrder) {
      this.#answers.push(slot);
    }
    this.#dependencies.propose(request).then(
      (response) => {
        slot.answer = { response };
        if (!isInOrder) {
          this.#answers.push(slot);
        }
        this.#inFlight -= 1;
        this.#wake();
      },
      (error: unknown) => {
        this.#inFlight -= 1;
        this.fail(error);
      },
    );
  }

  #wake(): void {
    for (let waker = this.#wakers.pop(); waker !== undefined; waker = this.#wakers.pop()) {
      waker();
    }
  }

  #change(): Promise<void> {
    return new Promise((resolve) => {
      this.#wakers.push(resolve);
    });
  }
}
