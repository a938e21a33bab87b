import { createServer, type Server as NetServer, type Socket } from "node:net";
import { assert } from "../utils/assert.ts";
import type { Clock } from "../utils/clock.ts";
import { DeadlineTimers } from "../utils/deadline.ts";
import type { HostPort } from "../utils/host-port.ts";
import { listen } from "../utils/listen.ts";
import type { Logger } from "../utils/logger.ts";
import type { CallMetrics } from "./call-metrics.ts";
import { CallServer, type IncomingRequest } from "./call-server.ts";
import type { CallCharge, ClientMemory, ConnectionCharge } from "./client-memory.ts";
import { CLIENT_PRICES } from "./client-prices.ts";
import {
  type CallerConnection,
  ConnectionShares,
  type ConnectionSharesDependencies,
  unsharedConnection,
} from "./connection-shares.ts";
import { Dismissals } from "./dismissals.ts";
import type { ReceiveWindows } from "./http2/frame-receiver.ts";
import { Http2Connection } from "./http2/http2-connection.ts";
import { SlabPool } from "./http2/slab-pool.ts";
import { awaitFirstBytes, type FirstProtocol } from "./http/first-bytes.ts";
import { Http1Server } from "./http/http1-server.ts";
import { Http2Exchange } from "./http/http2-exchange.ts";
import type { HttpExchange, HttpService } from "./http/http-exchange.ts";
import { REQUESTS_BYTES_MAX } from "./limits.ts";
import { LocalCall } from "./local-call.ts";
import { limitConnections } from "../utils/connection-limit.ts";
import type { OpenFilesWatch } from "../utils/open-files.ts";
import type { Entrance } from "../tls/entrance.ts";
import type { Identity } from "../tls/policy.ts";
import { expelRetired, type RetiredTokens } from "./retired-credentials.ts";
import { type Revocations, RevokedConnections } from "./revoked-connections.ts";
import type { RpcService } from "./rpc.ts";
import { RPC_CODE, RpcError } from "./rpc-error.ts";
import { UnprovenConnections } from "./unproven-connections.ts";
import { UnreadLimit } from "./unread-limit.ts";

/**
 * How much larger than the configured request size limit a message may be, so that a request that
 * is slightly too large still reaches the service, which refuses it with etcd's error.
 */
const MESSAGE_OVERHEAD_BYTES = 512 * 1024;
/** How long the release of a connection waits for its calls. A live query never ends by itself. */
const RELEASE_MS = 3_600_000;
/** How many request timeouts that release still waits after the end of such a call. */
const READING_TIMEOUTS = 4;
const KEEPALIVE_MS = 60_000;
/**
 * Keepalive checks are rounded up to a multiple of this time. Each distinct deadline wakes the
 * process and makes the port's timers slower, and thousands of connections would each have one.
 */
const KEEPALIVE_STEP_MS = 250;
const KEEPALIVE_TIMEOUT_MS = 20_000;
/**
 * A client is disconnected if it has not sent HTTP/2's preface and SETTINGS, or the headers of an
 * HTTP/1.1 request, within this time.
 */
const HANDSHAKE_TIMEOUT_MS = 10_000;
/**
 * A connection's limit for calls that the client has cancelled but that still run is this many
 * times its limit for open streams. Such calls pile up while the cluster has no quorum, because a
 * write then continues for seconds after its short deadline while the client already retries. Their
 * memory is limited together with that of all other proposals and reads.
 */
const UNFINISHED_PER_STREAM = 10;
/**
 * The unread response bytes and cancelled calls of an HTTP/1.1 connection. Both are always zero,
 * because it serves one request at a time.
 */
const UNLOADED = { answersQueuedBytes: 0, unfinishedCount: 0 };
/** How long the open calls of a connection may continue after its client was told to leave. */
const DISMISSAL_MS = 1000;
/** How long the last answers may take to be sent when the process stops. */
const FLUSH_TIMEOUT_MS = 500;
const CANNOT_SERVE = "this member cannot serve: connect to another one";

export interface GrpcFrontOptions {
  /** The port's name in logs, metrics and errors: "client" or "admin". */
  readonly port: string;
  readonly address: HostPort;
  readonly requestBytesMax: number;
  /**
   * The memory limit for all unary requests together; streams get as much again. The default is 64
   * MiB. The limit is raised if two requests of the maximum size would not fit.
   */
  readonly requestsBytesMax?: number;
  readonly requestTimeoutMs: number;
  readonly connectionsMax: number;
  readonly connectionStreamsMax: number;
  /** The HTTP/2 flow control windows. The default is DEFAULT_RECEIVE_WINDOWS. */
  readonly windows?: ReceiveWindows;
}

export interface GrpcFrontDependencies {
  readonly services: readonly RpcService[];
  /** The health and reflection services. A graceful stop does not wait for their calls. */
  readonly extensions: readonly RpcService[];
  /**
   * Serves HTTP/1.1 requests, and HTTP/2 requests that are not gRPC. If missing, both are refused.
   */
  readonly http?: HttpService;
  /** Accepts TLS connections, and may refuse plaintext. If missing, only plaintext is accepted. */
  readonly entrance?: Entrance;
  /** Shares connections and memory among users. It is missing on a port without users. */
  readonly sharing?: ConnectionSharesDependencies;
  /** Pays for all that is open on the port. It is missing on the ports for the cluster itself. */
  readonly clients?: ClientMemory;
  /** Says which client certificates are revoked. It is missing on a port without users. */
  readonly revocations?: Revocations;
  readonly retiredTokens?: RetiredTokens;
  readonly openFiles?: OpenFilesWatch | undefined;
  readonly clock: Clock;
  /** Aborted when the process stops. */
  readonly stopping: AbortSignal;
  readonly metrics: CallMetrics;
  readonly logger: Logger;
}

interface Connection {
  readonly http2: Http2Connection;
  /**
   * The connection's timer. It first enforces the handshake timeout, and afterwards schedules the
   * keepalive checks.
   */
  timer: Disposable;
}

/** An accepted connection, whatever protocol it turns out to use. */
interface Client {
  readonly connection: CallerConnection & { secured?(): void };
  readonly charge: ConnectionCharge | undefined;
  /** Set once the connection is known to use HTTP/2. */
  http2: Http2Connection | null;
}

interface Acceptance {
  readonly client: Client;
  /**
   * Called when the client has authenticated, and so has shown that it may use this listening port.
   */
  readonly onAdmitted: (() => void) | undefined;
  /** Who the client's TLS certificate says it is, or null for a plaintext connection. */
  readonly identity: Identity | null;
}

/** A connection whose protocol is not known yet, or that is still in its TLS handshake. */
interface UnservedConnection {
  onDrain: () => void;
  end(): void;
}

/**
 * The gRPC server of one port. It serves RpcServices on our own HTTP/2 implementation in `http2/`,
 * and passes other requests to an HttpService if the port has one. It limits the number of
 * connections, whatever protocol they use.
 */
export class GrpcFront {
  readonly #options: GrpcFrontOptions;
  readonly #dependencies: GrpcFrontDependencies;
  readonly #listener: NetServer;
  readonly #calls: CallServer;
  readonly #connections = new Set<Connection>();
  readonly #unserved = new Map<Socket, UnservedConnection>();
  /**
   * Limits the connections that have not presented a valid authentication token yet. Null if some
   * service on this port needs no token.
   */
  readonly #unproven: UnprovenConnections | null;
  readonly #http1: Http1Server | null;
  readonly #http1Connections = new WeakMap<
    Socket,
    Pick<IncomingRequest, "connection" | "identity">
  >();
  readonly #shares: ConnectionShares | null;
  readonly #revoked: RevokedConnections | null;
  readonly #tlsClients = new WeakMap<Socket, Client>();
  readonly #expelling: Disposable;
  readonly #dismissals: Dismissals;
  readonly #unread: UnreadLimit;
  readonly #timers: DeadlineTimers;
  readonly #slabs = new SlabPool();
  #isDraining = false;
  /**
   * This callback and the next one are set during a graceful stop. This one is called when the last
   * call has been answered, and the next one when the last connection has closed.
   */
  #notifyAnswered: (() => void) | null = null;
  #notifyClosed: (() => void) | null = null;

  constructor(options: GrpcFrontOptions, dependencies: GrpcFrontDependencies) {
    this.#options = options;
    this.#dependencies = dependencies;
    this.#timers = new DeadlineTimers({ stepMs: 20 }, dependencies);
    this.#unread = new UnreadLimit({ timers: this.#timers, logger: dependencies.logger });
    this.#dismissals = new Dismissals(dependencies);
    const { sharing, entrance, revocations } = dependencies;
    const { connectionsMax } = options;
    const tlsConnectionsMax = entrance?.connectionsMax ?? connectionsMax;
    this.#shares =
      sharing === undefined
        ? null
        : new ConnectionShares({ connectionsMax, tlsConnectionsMax }, sharing);
    this.#revoked =
      revocations === undefined ? null : new RevokedConnections(revocations, dependencies);
    this.#calls = new CallServer(
      {
        port: options.port,
        messageBytesMax: options.requestBytesMax + MESSAGE_OVERHEAD_BYTES,
        requestsBytesMax: options.requestsBytesMax ?? REQUESTS_BYTES_MAX,
        requestTimeoutMs: options.requestTimeoutMs,
        unfinishedMax: UNFINISHED_PER_STREAM * options.connectionStreamsMax,
      },
      {
        ...dependencies,
        timers: this.#timers,
        unread: this.#unread,
        fairness: sharing?.fairness,
        onUnavailable: (connection) => this.#dismissals.callFailed(connection),
        onIdle: () => this.#settleDrain(),
        ...(dependencies.http === undefined
          ? {}
          : {
              onOther: (stream, { headers, ...load }) => {
                const memory = this.#calls.requestMemory;
                const exchange = new Http2Exchange({ stream, headers, memory });
                void this.#serveHttp(exchange, load).finally(() => stream.release());
              },
            }),
      },
    );
    this.#calls.add(dependencies.services, { isCounted: true });
    this.#calls.add(dependencies.extensions, { isCounted: false });
    this.#expelling = expelRetired({
      ...dependencies,
      streams: this.#calls.streams,
      dismiss: (socket, sentence) => this.#retire(socket, sentence),
      release: (socket, sentence) =>
        this.#release(socket, sentence, dependencies.clock.now() + RELEASE_MS),
    });
    this.#http1 =
      dependencies.http === undefined
        ? null
        : new Http1Server(
            {
              headersTimeoutMs: HANDSHAKE_TIMEOUT_MS,
              requestsMax: options.connectionStreamsMax,
            },
            {
              clock: dependencies.clock,
              memory: this.#calls.requestMemory,
              serve: (exchange, socket) => {
                const accepted = this.#http1Connections.get(socket);
                assert(
                  accepted !== undefined,
                  "an HTTP/1.1 request came on a socket that was not accepted",
                );
                void this.#serveHttp(exchange, { ...UNLOADED, ...accepted });
              },
              isDismissing: () => this.#dismissals.isActive,
              onClosed: () => this.#settleDrain(),
            },
          );
    const services = [...dependencies.services, ...dependencies.extensions];
    this.#unproven = services.some(({ admit }) => admit === undefined)
      ? null
      : new UnprovenConnections(options, { onClosed: () => this.#countRefused() });
    this.#listener = createServer({ noDelay: true }, (socket) => this.#admit(socket));
    limitConnections(this.#listener, options, dependencies);
    this.#listener.on("drop", () => this.#countRefused());
  }

  /** Starts to listen, and returns the address that was bound. @throws ListenError */
  async start(): Promise<HostPort> {
    return await listen(this.#listener, {
      purpose: `${this.#options.port} gRPC`,
      address: this.#options.address,
    });
  }

  /**
   * Accepts no more connections or calls. Resolves when every call is answered and the answers are
   * sent.
   */
  async drain(): Promise<void> {
    this.#isDraining = true;
    this.#listener.close();
    const answered = new Promise<void>((resolve) => {
      this.#notifyAnswered = resolve;
    });
    // Drain all connections, starting with those whose protocol is not known yet or that are still
    // in their TLS handshake. HTTP/2 clients get a GOAWAY, which tells them to use another node,
    // and each connection closes after its last call.
    for (const { onDrain } of this.#unserved.values()) {
      onDrain();
    }
    for (const { http2 } of this.#connections) {
      http2.drain();
    }
    this.#http1?.drain();
    this.#settleDrain();
    await answered;
    // All calls are answered now, but some responses may still be unsent. So wait until all
    // connections have closed, because a closed connection has sent everything. The wait has a time
    // limit, because a health watch never ends and keeps its connection open.
    await new Promise<void>((resolve) => {
      this.#notifyClosed = resolve;
      this.#timers.add(this.#dependencies.clock.now() + FLUSH_TIMEOUT_MS, resolve);
      this.#settleDrain();
    });
  }

  /**
   * While `isRefusing`, asks clients to reconnect, without ending their calls and without closing
   * the port. It must be called a few times a second.
   */
  moveClientsOn(isRefusing: boolean): void {
    this.#dismissals.follow(isRefusing);
  }

  /** Closes every connection at once. Idempotent. */
  close(): void {
    this.#listener.close();
    for (const socket of this.#unserved.keys()) {
      socket.destroy();
    }
    for (const { http2 } of this.#connections) {
      http2.destroy();
    }
    this.#http1?.close();
    this.#shares?.[Symbol.dispose]();
    this.#revoked?.[Symbol.dispose]();
    this.#expelling[Symbol.dispose]();
    this.#timers.clear();
  }

  #admit(socket: Socket): void {
    const charge = this.#dependencies.clients?.openConnection();
    if (charge === null) {
      this.#turnAway(socket);
      return;
    }
    this.#accept(socket, {
      client: this.#clientOf(socket, charge),
      onAdmitted: this.#unproven?.add(socket),
      identity: null,
    });
  }

  #turnAway(socket: Socket): void {
    this.#countRefused();
    socket.destroy();
  }

  #clientOf(socket: Socket, charge: ConnectionCharge | undefined): Client {
    if (charge !== undefined) {
      socket.on("close", charge.release);
    }
    if (this.#shares === null) {
      return { connection: unsharedConnection(), charge, http2: null };
    }
    const connection = this.#shares.open((sentence) => {
      this.#countRefused();
      this.#dismiss(socket, client, sentence);
    });
    const client: Client = { connection, charge, http2: null };
    if (charge?.isLate === true) {
      // Refused newcomers would otherwise keep all spare connections, which backups need too.
      connection.onStreamRefused = (sentence) => this.#dismiss(socket, client, sentence);
    }
    socket.once("close", () => connection.closed());
    return client;
  }

  /** Sends a GOAWAY if the client uses HTTP/2, and soon closes the connection with its streams. */
  #dismiss(socket: Socket, client: Client, sentence: string): void {
    client.http2?.drain(sentence);
    this.#timers.after(DISMISSAL_MS, () => socket.destroy());
  }

  /** Dismisses a client that may be legitimate, so its running requests get their full time. */
  #retire(socket: Socket, sentence: string): void {
    const client = this.#tlsClients.get(socket);
    client?.http2?.drain(sentence);
    this.#http1?.dismiss(socket);
    this.#timers.after(this.#options.requestTimeoutMs, () => {
      for (const call of this.#calls.streamsOf(client?.connection)) {
        // etcd's clients resume a watch after UNAVAILABLE, and give it up after other codes.
        call.giveUp(new RpcError(RPC_CODE.UNAVAILABLE, sentence));
      }
      this.#timers.after(DISMISSAL_MS, () => socket.destroy());
    });
  }

  /**
   * Retires a connection once calls such as a snapshot have finished on it, or at `latestMs`. Even
   * the GOAWAY must wait, because grpc-js fails the running calls at its next ping.
   */
  #release(socket: Socket, sentence: string, latestMs: number): void {
    const streams = this.#calls.streamsOf(this.#tlsClients.get(socket)?.connection);
    const running = streams.find((call) => !this.#calls.isBidi(call));
    if (running === undefined) {
      this.#retire(socket, sentence);
      return;
    }
    let isLate = false;
    const limit = this.#timers.add(latestMs, () => {
      isLate = true;
      this.#retire(socket, sentence);
    });
    running.onEnd(() => {
      if (!isLate) {
        limit[Symbol.dispose]();
        // A slow client still has to read what it has buffered, which grpc-js would discard.
        const readingMs = READING_TIMEOUTS * this.#options.requestTimeoutMs;
        this.#timers.after(readingMs, () => this.#release(socket, sentence, latestMs));
      }
    });
  }

  #closeWhenRevoked(socket: Socket, client: Client, identity: Identity): void {
    const dismiss = (sentence: string): void => this.#dismiss(socket, client, sentence);
    this.#revoked?.add(client.connection, { identity, dismiss });
    socket.once("close", () => this.#revoked?.remove(client.connection));
  }

  #settleDrain(): void {
    if (this.#calls.isIdle) {
      this.#notifyAnswered?.();
    }
    const othersCount = this.#unserved.size + (this.#http1?.connectionCount ?? 0);
    if (this.#connections.size + othersCount === 0) {
      this.#notifyClosed?.();
    }
  }

  /**
   * Finds out a new connection's protocol, and passes it to the matching server. A connection that
   * has an `identity` (from its client certificate) has already completed its TLS handshake.
   */
  #accept(socket: Socket, acceptance: Acceptance): void {
    const { client, identity } = acceptance;
    const entrance = identity === null ? this.#dependencies.entrance : undefined;
    const deadlineMs = this.#dependencies.clock.now() + HANDSHAKE_TIMEOUT_MS;
    if (this.#isDraining || (entrance === undefined && this.#http1 === null)) {
      this.#serveHttp2(socket, { ...acceptance, deadlineMs });
      return;
    }
    const wait = this.#awaitServer(socket, deadlineMs);
    const firstBytes = awaitFirstBytes(socket, (protocol) => {
      if (protocol === "tls" && entrance !== undefined) {
        wait.onDrain = (): void => void socket.destroy();
        if (client.charge?.secure() === false) {
          this.#turnAway(socket);
          return;
        }
        entrance.admitTls(socket, (secured, proved) => {
          wait.end();
          client.connection.secured?.();
          this.#tlsClients.set(secured, client);
          this.#closeWhenRevoked(secured, client, proved);
          this.#accept(secured, { ...acceptance, identity: proved });
        });
        return;
      }
      wait.end();
      if (entrance === undefined || entrance.admitPlaintext(socket)) {
        this.#serve(socket, protocol, { ...acceptance, deadlineMs });
      }
    });
    wait.onDrain = (): void => {
      firstBytes.stop();
      wait.end();
      this.#serveHttp2(socket, { ...acceptance, deadlineMs });
    };
  }

  /** Tracks a connection until a server takes it over, and closes it if that takes too long. */
  #awaitServer(socket: Socket, deadlineMs: number): UnservedConnection {
    const timer = this.#timers.add(deadlineMs, () => this.#turnAway(socket));
    const closed = (): void => {
      wait.end();
      this.#settleDrain();
    };
    const wait: UnservedConnection = {
      onDrain: () => undefined,
      end: () => {
        timer[Symbol.dispose]();
        socket.off("close", closed);
        this.#unserved.delete(socket);
      },
    };
    // An error event without a listener would crash the process. This listener handles socket
    // errors until the HTTP/1.1 or HTTP/2 server takes over the connection and adds its own.
    socket.on("error", () => socket.destroy());
    socket.once("close", closed);
    this.#unserved.set(socket, wait);
    return wait;
  }

  #serve(
    socket: Socket,
    protocol: FirstProtocol,
    acceptance: Acceptance & { readonly deadlineMs: number },
  ): void {
    if (protocol === "http1" && this.#http1 !== null) {
      const { client, identity } = acceptance;
      this.#http1Connections.set(socket, {
        connection: client.connection,
        ...(identity === null ? {} : { identity }),
      });
      this.#http1.accept(socket);
    } else {
      this.#serveHttp2(socket, acceptance);
    }
  }

  /** Passes a request that is not gRPC to the port's HTTP service. */
  async #serveHttp(exchange: HttpExchange, load: Omit<IncomingRequest, "headers">): Promise<void> {
    const { http, logger } = this.#dependencies;
    const { charge, refusal } = this.#chargeHttp();
    const release = (): void => charge?.release();
    exchange.onClosed(release);
    try {
      await http?.(exchange, {
        refusal,
        identity: load.identity ?? null,
        messageBytesMax: this.#calls.messageBytesMax,
        requestMemory: this.#calls.requestMemory,
        messageAllowance: this.#calls.messageAllowance,
        open: (options) => {
          release();
          const call = new LocalCall({ ...options, reader: exchange });
          this.#revoked?.noteCall(load.connection, call.headers);
          this.#calls.receive(call, { headers: call.headers, isFromHttp: true, ...load });
          return call;
        },
      });
      const [path = ""] = exchange.target.split("?");
      const limit = this.#unread.watch(exchange, path, "idle");
      exchange.onClosed(() => limit[Symbol.dispose]());
    } catch (error) {
      const { method, peerName } = exchange;
      logger.error("HTTP request failed", { method, peer: peerName, error });
      exchange.destroyConnection();
    }
  }

  /** Pays for an HTTP request until it has become a call. */
  #chargeHttp(): { readonly charge: CallCharge | null; readonly refusal: RpcError | null } {
    try {
      const bytes = CLIENT_PRICES.httpRequest + CLIENT_PRICES.call;
      return { charge: this.#calls.requestMemory.admit("call", bytes), refusal: null };
    } catch (error) {
      if (!(error instanceof RpcError)) {
        throw error;
      }
      return { charge: null, refusal: error };
    }
  }

  #serveHttp2(
    socket: Socket,
    { client, deadlineMs, onAdmitted, identity }: Acceptance & { readonly deadlineMs: number },
  ): void {
    const { clock, logger } = this.#dependencies;
    const http2 = new Http2Connection(
      {
        streamsMax: this.#options.connectionStreamsMax,
        ...(this.#options.windows === undefined ? {} : { windows: this.#options.windows }),
        peerName: `${socket.remoteAddress}:${socket.remotePort}`,
      },
      {
        socket,
        clock,
        timers: this.#timers,
        slabs: this.#slabs,
        hold: client.charge?.hold,
        logger,
        mayContinue: client.connection.mayContinue,
        onRequest: (stream, headers) => {
          this.#revoked?.noteCall(client.connection, headers);
          this.#calls.receive(stream, {
            headers,
            connection: client.connection,
            ...(identity === null ? {} : { identity }),
            ...(onAdmitted === undefined ? {} : { onAdmitted }),
            answersQueuedBytes: http2.queuedBytes,
            unfinishedCount: http2.unfinishedCount,
          });
        },
      },
    );
    client.http2 = http2;
    const timer = this.#timers.add(deadlineMs, () => {
      if (http2.isEstablished) {
        this.#awaitSign(connection);
      } else {
        this.#countRefused();
        http2.destroy();
      }
    });
    const connection: Connection = { http2, timer };
    this.#connections.add(connection);
    this.#dismissals.add(client.connection, () => http2.drain(CANNOT_SERVE));
    socket.once("close", () => {
      this.#dismissals.remove(client.connection);
      connection.timer[Symbol.dispose]();
      this.#connections.delete(connection);
      this.#settleDrain();
    });
    if (this.#isDraining) {
      http2.drain();
    }
  }

  #countRefused(): void {
    this.#dependencies.metrics.connectionsRefused.inc({ port: this.#options.port });
  }

  /** Detects clients that are gone without closing the connection: they answer no ping. */
  #awaitSign(connection: Connection): void {
    const { clock } = this.#dependencies;
    const { http2 } = connection;
    const countBefore = http2.chunkCount;
    const dueMs = Math.ceil((clock.now() + KEEPALIVE_MS) / KEEPALIVE_STEP_MS) * KEEPALIVE_STEP_MS;
    connection.timer = this.#timers.add(dueMs, () => {
      if (http2.chunkCount !== countBefore) {
        this.#awaitSign(connection);
        return;
      }
      http2.ping();
      connection.timer = this.#timers.add(clock.now() + KEEPALIVE_TIMEOUT_MS, () => {
        if (http2.chunkCount === countBefore) {
          http2.destroy();
        } else {
          this.#awaitSign(connection);
        }
      });
    });
  }
}
