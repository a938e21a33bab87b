import type { Socket } from "node:net";
import { ChannelCredentials, InterceptingCall, type Interceptor } from "@grpc/grpc-js";

/** A connection that receives less than this is not busy, but has only pings and short messages. */
const BUSY_BYTES_PER_MS = 10;
/** Silence is counted in this many checks, so that a pause of this process counts only once. */
const SILENCE_CHECKS = 10;
/** A longer delay would make a timer fire at once. */
const TIMER_MAX_MS = 2 ** 31 - 1;

/**
 * Times the calls of one channel by the bytes that arrive on its socket. The deadlines and the
 * keepalive timeout of grpc-js ignore those bytes. On a thin link, they would end a transfer that
 * makes progress, because a response or the reply to a ping waits behind a whole window of data.
 */
export class ConnectionTraffic {
  readonly #silenceMaxMs: number;
  #socket: Socket | null = null;
  #earlierBytes = 0;
  #callCount = 0;
  #checking: NodeJS.Timeout | undefined;

  /** The connection is closed if nothing arrives for `silenceMaxMs` while calls are open. */
  constructor(options: { readonly silenceMaxMs: number }) {
    this.#silenceMaxMs = options.silenceMaxMs;
  }

  /** Returns credentials that connect like the given ones, and that no other channel shares. */
  observe(credentials: ChannelCredentials): ChannelCredentials {
    return new ObservedCredentials(credentials, (socket) => {
      [this.#earlierBytes, this.#socket] = [this.#receivedBytes, socket];
    });
  }

  /** Counts the channel's open calls. Without one, gRPC sends no pings, and silence is normal. */
  readonly interceptor: Interceptor = (options, nextCall) =>
    new InterceptingCall(nextCall(options), {
      start: (metadata, _listener, start) => {
        this.#countCalls(1);
        start(metadata, {
          onReceiveStatus: (status, next) => {
            this.#countCalls(-1);
            next(status);
          },
        });
      },
    });

  /**
   * Calls `stalled` once `timeoutMs` has passed in which the connection was not busy receiving,
   * unless the result is disposed of before. The socket does not show how far an upload has come,
   * so the time that `requestBytes` need on the thinnest link is added once.
   */
  whenStalled(
    { timeoutMs, requestBytes = 0 }: { readonly timeoutMs: number; readonly requestBytes?: number },
    stalled: () => void,
  ): Disposable {
    let timer: NodeJS.Timeout | undefined;
    let checking: NodeJS.Immediate | undefined;
    const wait = (delayMs: number): void => {
      const busyBytes = this.#receivedBytes + BUSY_BYTES_PER_MS * Math.max(0, timeoutMs);
      const check = (): void => (this.#receivedBytes > busyBytes ? wait(timeoutMs) : stalled());
      // After a pause of this process, the socket is read once before it is judged.
      const checkSoon = (): void => void (checking = setImmediate(check));
      timer = setTimeout(checkSoon, Math.min(Math.max(0, delayMs), TIMER_MAX_MS));
    };
    wait(timeoutMs + requestBytes / BUSY_BYTES_PER_MS);
    return {
      [Symbol.dispose]: () => {
        clearTimeout(timer);
        clearImmediate(checking);
      },
    };
  }

  get #receivedBytes(): number {
    return this.#earlierBytes + (this.#socket?.bytesRead ?? 0);
  }

  #countCalls(change: 1 | -1): void {
    this.#callCount += change;
    if (this.#callCount === 0) {
      clearInterval(this.#checking);
      this.#checking = undefined;
    } else {
      this.#checking ??= this.#checkSilence();
    }
  }

  #checkSilence(): NodeJS.Timeout {
    let [bytes, silentChecks] = [this.#receivedBytes, 0];
    return setInterval(() => {
      silentChecks = this.#receivedBytes === bytes ? silentChecks + 1 : 0;
      bytes = this.#receivedBytes;
      if (silentChecks === SILENCE_CHECKS) {
        silentChecks = 0;
        this.#socket?.destroy();
      }
    }, this.#silenceMaxMs / SILENCE_CHECKS).unref();
  }
}

type ConnectorFactory = ChannelCredentials["_createSecureConnector"];

/** Reports the socket of each new connection, which grpc-js shows only to the credentials. */
class ObservedCredentials extends ChannelCredentials {
  readonly #inner: ChannelCredentials;
  readonly #connected: (socket: Socket) => void;

  constructor(inner: ChannelCredentials, connected: (socket: Socket) => void) {
    super();
    this.#inner = inner;
    this.#connected = connected;
  }

  override _isSecure(): boolean {
    return this.#inner._isSecure();
  }

  override _equals(other: ChannelCredentials): boolean {
    return other === this;
  }

  override _createSecureConnector(
    ...target: Parameters<ConnectorFactory>
  ): ReturnType<ConnectorFactory> {
    const connector = this.#inner._createSecureConnector(...target);
    return {
      connect: async (socket) => {
        const result = await connector.connect(socket);
        this.#connected(result.socket);
        return result;
      },
      waitForReady: () => connector.waitForReady(),
      getCallCredentials: () => connector.getCallCredentials(),
      destroy: () => connector.destroy(),
    };
  }
}
