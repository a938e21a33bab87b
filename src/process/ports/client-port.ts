import type { GrpcFront } from "../../grpc/grpc-front.ts";
import type { Clock } from "../../utils/clock.ts";
import type { HostPort } from "../../utils/host-port.ts";
import type { Logger } from "../../utils/logger.ts";
import { waitAtMost } from "../../utils/pause.ts";
import { claimPort, probePort } from "./occupied-port.ts";

export interface ClientPortOptions {
  readonly address: HostPort;
  /** How long open calls may continue after the port is closed. */
  readonly drainMaxMs: number;
}

export interface ClientPortDependencies {
  /** Creates a new gRPC server each time the port opens. Aborting `stopping` ends its streams. */
  readonly createFront: (parts: {
    readonly address: HostPort;
    readonly stopping: AbortSignal;
  }) => GrpcFront;
  readonly clock: Clock;
  readonly logger: Logger;
}

interface OpenFront {
  readonly front: GrpcFront;
  readonly stopping: AbortController;
}

/**
 * The port for clients. It is open only while this node can serve them: a client with several
 * endpoints tries the next one if it cannot connect, but not if its calls fail.
 */
export class ClientPort {
  readonly #options: ClientPortOptions;
  readonly #dependencies: ClientPortDependencies;
  #address: HostPort;
  #open: OpenFront | null = null;
  /** The gRPC servers that no longer listen but still have open calls. */
  readonly #closing = new Set<GrpcFront>();
  #held: Disposable | null = null;
  #isOver = false;

  constructor(options: ClientPortOptions, dependencies: ClientPortDependencies) {
    this.#options = options;
    this.#dependencies = dependencies;
    this.#address = options.address;
  }

  /**
   * Chooses the port number and reserves it, without listening.
   *
   * @throws ListenError if the port is in use.
   */
  async reserve(): Promise<HostPort> {
    this.#address = await probePort({ purpose: "client gRPC", address: this.#options.address });
    this.#hold();
    return this.#address;
  }

  /**
   * Starts listening on the client port, unless it is already open or was closed permanently.
   * @throws ListenError if another program has taken the port since it was reserved.
   */
  async open(): Promise<void> {
    if (this.#open !== null || this.#isOver) {
      return;
    }
    const stopping = new AbortController();
    const address = this.#address;
    const front = this.#dependencies.createFront({ address, stopping: stopping.signal });
    this.#open = { front, stopping };
    await front.start();
    this.#release();
  }

  /**
   * Accepts no more connections and tells clients to use another node. Resolves when their calls
   * have ended or had enough time, and all connections are closed.
   */
  async close(): Promise<void> {
    const open = this.#open;
    if (open === null) {
      return;
    }
    const { front } = open;
    this.#open = null;
    this.#closing.add(front);
    const drained = drain(open);
    this.#hold();
    await waitAtMost(this.#options.drainMaxMs, drained, this.#dependencies.clock);
    front.close();
    this.#closing.delete(front);
  }

  /** See `GrpcFront.moveClientsOn`. */
  moveClientsOn(isRefusing: boolean): void {
    this.#open?.front.moveClientsOn(isRefusing);
  }

  /** Closes the port permanently. Resolves when all open calls are answered. */
  async drain(): Promise<void> {
    this.#end();
    if (this.#open !== null) {
      await drain(this.#open);
    }
  }

  /** Closes the port permanently, and drops every connection at once. */
  cut(): void {
    this.#end();
    this.#open?.stopping.abort();
    this.#open?.front.close();
    for (const front of this.#closing) {
      front.close();
    }
  }

  #end(): void {
    this.#isOver = true;
    this.#release();
  }

  #hold(): void {
    if (!this.#isOver) {
      this.#held = claimPort(this.#address.port, this.#dependencies);
    }
  }

  #release(): void {
    this.#held?.[Symbol.dispose]();
    this.#held = null;
  }
}

async function drain({ front, stopping }: OpenFront): Promise<void> {
  stopping.abort();
  await front.drain();
}
