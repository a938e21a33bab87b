import { once } from "node:events";
import { connect, createServer, type AddressInfo, type Server, type Socket } from "node:net";
import { DelayLine, type Wire } from "./delay-line.ts";
import { resetSocket } from "./reset-socket.ts";

/** From the side that connected to the proxy to the side that the proxy connected to, or back. */
export type ProxyDirection = "forward" | "backward";

/** A link between distant places. Without `bytesPerSecond`, its bandwidth has no limit. */
export interface Distance {
  readonly roundTripMs: number;
  /** All connections share this bandwidth, in each direction separately. */
  readonly bytesPerSecond?: number;
}

interface DirectionState extends Wire {
  /** Bytes disappear: they are read, but never passed on. */
  isBlackHole: boolean;
  /** Called for each piece; it may change it. */
  tamper: ((bytes: Buffer) => Buffer) | null;
  bytes: number;
}

interface Connection {
  readonly downstream: Socket;
  readonly upstream: Socket;
  readonly lines: Readonly<Record<ProxyDirection, DelayLine>>;
}

const HEALTHY = {
  isBlackHole: false,
  isPaused: false,
  delayMs: 0,
  bytesPerSecond: Infinity,
  busyUntilMs: 0,
  tamper: null,
} as const;

/** Where the proxy connects to; looked up for each connection. */
export type ProxyTarget = () => { readonly host: string; readonly port: number };

/**
 * A connection between a client and a server that a test can cut, turn into a black hole, delay,
 * pause or damage, in each direction separately. A process behind it is reached by the proxy's
 * port, which stays the same when the process restarts.
 */
export class TcpProxy {
  readonly #server: Server;
  readonly #target: ProxyTarget;
  readonly #connections = new Set<Connection>();
  readonly #states: Readonly<Record<ProxyDirection, DirectionState>> = {
    forward: { ...HEALTHY, bytes: 0 },
    backward: { ...HEALTHY, bytes: 0 },
  };
  #isRefusing = false;
  #port = 0;
  #accepted = 0;

  private constructor(target: ProxyTarget) {
    this.#target = target;
    this.#server = createServer({ noDelay: true, pauseOnConnect: true }, (socket) =>
      this.#accept(socket),
    );
  }

  /** Listens on a free loopback port, or on the one that is given. */
  static async start(
    target: ProxyTarget,
    options: { readonly port?: number; readonly host?: string } = {},
  ): Promise<TcpProxy> {
    const proxy = new TcpProxy(target);
    proxy.#server.listen(options.port ?? 0, options.host ?? "127.0.0.1");
    await once(proxy.#server, "listening");
    proxy.#port = (proxy.#server.address() as AddressInfo).port;
    return proxy;
  }

  /** Starts a link to a loopback port in another region, as in `{ roundTripMs: 80 }`. */
  static async distant(port: number, distance: Distance): Promise<TcpProxy> {
    const proxy = await TcpProxy.start(() => ({ host: "127.0.0.1", port }));
    proxy.setDistance(distance);
    return proxy;
  }

  get port(): number {
    return this.#port;
  }

  get address(): string {
    return `127.0.0.1:${this.#port}`;
  }

  /**
   * Connections that clients hold open now. In a black hole, the connections to the server may
   * outlive them.
   */
  get connections(): number {
    return [...this.#connections].filter(({ downstream }) => !downstream.destroyed).length;
  }

  /** Connections accepted since the start. */
  get accepted(): number {
    return this.#accepted;
  }

  /** Bytes that have passed, or vanished, so far. */
  bytes(direction: ProxyDirection): number {
    return this.#states[direction].bytes;
  }

  /** Resets every connection and refuses new ones until `heal`. */
  cut(): void {
    this.#isRefusing = true;
    this.reset();
  }

  /** Resets every connection that is open now. */
  reset(): void {
    for (const { downstream, upstream } of this.#connections) {
      resetSocket(downstream);
      resetSocket(upstream);
    }
  }

  /**
   * Nothing arrives any more, but connections stay open and new ones are accepted. Default both
   * directions.
   */
  blackHole(direction?: ProxyDirection): void {
    this.#change(direction, (state) => {
      state.isBlackHole = true;
    });
  }

  /** Nothing is read any more, so that the sender is blocked. */
  pause(direction?: ProxyDirection): void {
    this.#change(direction, (state) => {
      state.isPaused = true;
    });
    this.#applyPauses();
  }

  delay(delayMs: number, direction?: ProxyDirection): void {
    this.#change(direction, (state) => {
      state.delayMs = delayMs;
    });
  }

  /** Sets the round trip and the bandwidth, until `heal`. */
  setDistance({ roundTripMs, bytesPerSecond = Infinity }: Distance): void {
    this.#change(undefined, (state) => {
      state.delayMs = roundTripMs / 2;
      state.bytesPerSecond = bytesPerSecond;
    });
  }

  /** Passes every piece through the function; the pieces are as TCP cuts them. */
  tamper(tamper: (bytes: Buffer) => Buffer, direction?: ProxyDirection): void {
    this.#change(direction, (state) => {
      state.tamper = tamper;
    });
  }

  /**
   * Everything passes again. Connections that lost bytes in a black hole are reset, because their
   * remaining bytes would not make sense.
   */
  heal(): void {
    const hadBlackHole = Object.values(this.#states).some(({ isBlackHole }) => isBlackHole);
    this.#isRefusing = false;
    this.#change(undefined, (state) => Object.assign(state, HEALTHY));
    if (hadBlackHole) {
      this.reset();
    }
    this.#applyPauses();
  }

  async close(): Promise<void> {
    this.#isRefusing = true;
    for (const { downstream, upstream } of this.#connections) {
      downstream.destroy();
      upstream.destroy();
    }
    await new Promise<void>((resolve) => {
      this.#server.close(() => resolve());
    });
  }

  #change(direction: ProxyDirection | undefined, change: (state: DirectionState) => void): void {
    for (const name of direction === undefined ? (["forward", "backward"] as const) : [direction]) {
      change(this.#states[name]);
    }
  }

  #accept(downstream: Socket): void {
    if (this.#isRefusing) {
      resetSocket(downstream);
      return;
    }
    this.#accepted += 1;
    const { host, port } = this.#target();
    const upstream = connect({ host, port, noDelay: true });
    const lines = {
      forward: this.#join(downstream, upstream, "forward"),
      backward: this.#join(upstream, downstream, "backward"),
    };
    const connection = { downstream, upstream, lines };
    this.#connections.add(connection);
    for (const [socket, other, line] of [
      [downstream, upstream, lines.forward],
      [upstream, downstream, lines.backward],
    ] as const) {
      socket.on("error", () => socket.destroy());
      socket.on("close", () => {
        // The other end sees it as its own connection's end, after the bytes that are on their way.
        if (!this.#isHoled()) {
          line.afterAll(() => other.destroy());
        }
        // An end that a black hole has cut off from the other is still to be closed.
        if (other.destroyed) {
          this.#connections.delete(connection);
        }
      });
    }
    this.#applyPauses();
  }

  /** In a black hole not even the end of a connection is passed on. */
  #isHoled(): boolean {
    return Object.values(this.#states).some(({ isBlackHole }) => isBlackHole);
  }

  #join(from: Socket, to: Socket, direction: ProxyDirection): DelayLine {
    const state = this.#states[direction];
    const line = new DelayLine({ from, to }, state);
    from.on("data", (bytes: Buffer) => {
      state.bytes += bytes.length;
      if (!state.isBlackHole) {
        line.send(state.tamper?.(bytes) ?? bytes);
      }
    });
    from.on("end", () => {
      if (!state.isBlackHole) {
        line.afterAll(() => to.end());
      }
    });
    return line;
  }

  #applyPauses(): void {
    for (const { lines } of this.#connections) {
      lines.forward.regulate();
      lines.backward.regulate();
    }
  }
}
