import type { MessageOf, NodeId } from "../raft/index.ts";
import { assertNever } from "../utils/assert.ts";
import type { Clock } from "../utils/clock.ts";
import { formatHostPort, parseHostPort } from "../utils/host-port.ts";
import type { Logger } from "../utils/logger.ts";
import type { Hello } from "./hello.ts";
import { sizeMessage } from "./message-codec.ts";
import { isElsewhere } from "./other-cluster.ts";
import { OutgoingQueue } from "./outgoing-queue.ts";
import type { PeerCall, PeerDialer } from "./peer-dialer.ts";
import type { Backoff } from "../utils/backoff.ts";
import { startSilenceChecks } from "./silence-checks.ts";
import { decodeReceived, encodeFrame, encodeMessagesHello } from "./stream-codec.ts";
import { TransportError } from "./transport-error.ts";
import type { PeerMetrics } from "./transport-metrics.ts";
import type { MemberVolume, PeerAddress, PeerContact, PeerMessage } from "./types.ts";

/**
 * The most bytes of Raft messages in one frame (a batch that is sent as one gRPC message). Further
 * entries wait for the next frame, so that heartbeats and votes can overtake them. A larger message
 * gets a frame of its own.
 */
const FRAME_BYTES = 256 * 1024;
/**
 * The most bytes that may be written to the connection and not yet accepted by it. This is limited
 * because a heartbeat has to wait behind those bytes.
 */
const IN_FLIGHT_BYTES_MAX = 512 * 1024;
const IN_FLIGHT_FRAMES_MAX = 4;
/**
 * To measure the round trip to a peer, the send times of this many of the latest frames (batches of
 * Raft messages) are kept. The peer acknowledges only some frames, and the sender cannot know in
 * advance which. An acknowledgement of an older frame is not measured.
 */
const TIMED_FRAMES = 1024;
/**
 * The interval at which a stream is checked for outdated credentials. It must not grow with the
 * election timeout, because a rotation may accept both credentials for only a second or two.
 */
const RENEWAL_CHECK_MS = 500;
/**
 * How long a new stream may take to open after the previous one has ended, before the peer counts
 * as cut off. A connection to an address that is gone neither opens nor fails.
 */
const REOPEN_TICKS = 2;
/** The most IP addresses of one peer whose failures are remembered. */
const FAILED_HOSTS_MAX = 16;
/** The gRPC status code with which a peer refuses a handshake that it will never accept. */
const GRPC_FAILED_PRECONDITION = 9;
const GRPC_UNIMPLEMENTED = 12;

const SETTLED: Promise<void> = Promise.resolve();

export interface PeerLinkOptions {
  readonly peer: PeerAddress;
  readonly queueMessagesMax: number;
  readonly queueBytesMax: number;
  /** If the peer is silent for this long, it counts as gone and the connection is closed. */
  readonly silenceMaxMs: number;
  /** The interval between keepalive frames on an idle stream. */
  readonly pingIntervalMs: number;
  /** The Raft tick, which is also the least time between reports that the peer is unreachable. */
  readonly tickMs: number;
}

export interface PeerLinkDependencies {
  readonly dialer: PeerDialer;
  readonly backoff: Backoff;
  readonly clock: Clock;
  readonly metrics: PeerMetrics;
  readonly logger: Logger;
  /**
   * Creates the handshake message for the next stream to the peer. Each stream gets a higher epoch
   * number, which tells it from older streams.
   */
  readonly createHello: (peer: PeerAddress) => Hello;
  /**
   * Returns the peer's current IP address and port, as last passed to the transport's
   * `setPeerPlaces` to bypass DNS. Returns null if only its address in the cluster's member list is
   * known.
   */
  readonly foundAt: (peer: PeerAddress) => string | null;
  /**
   * The IP address at which each peer was last found. With these, members that know each other can
   * reconnect while DNS is down.
   */
  readonly lastHosts: Map<NodeId, string>;
  /**
   * Returns the reports on members' nearly full volumes, which are sent with each batch of Raft
   * messages.
   */
  readonly tightVolumes: () => readonly MemberVolume[];
  /**
   * Called when the peer reports the newest stream epoch (a number that grows with each stream)
   * that it has seen from this node. The next stream must use a higher one.
   */
  readonly sawEpoch: (epoch: number) => void;
  readonly unreachable: (nodeId: NodeId) => void;
  /** Called whenever a connection has failed or is overdue, so that `isCutOff` is true. */
  readonly cutOff: (nodeId: NodeId) => void;
  /**
   * Returns a proposal to the node if it was never written to a connection, so that it can safely
   * be sent again.
   */
  readonly unsent: (proposal: MessageOf<"propose">) => void;
  /**
   * Called when the peer has refused the stream because of the identity of either node. `reason` is
   * the peer's message. `isRemoved` is true if this node was removed from the cluster, and
   * `isAbandoned` if a disaster recovery has replaced the cluster by a new one.
   */
  readonly refused: (
    nodeId: NodeId,
    reason: string,
    details: { readonly isRemoved: boolean; readonly isAbandoned: boolean },
  ) => void;
}

/**
 * The state of the connection to a peer:
 *
 *     waiting --timer, retryNow--> opening --accepted--> open
 *        ^                            |                   |
 *        +------ended, silent---------+-------------------+
 *     (closed is reached from everywhere)
 *
 * Messages queue while opening and open; while waiting they are dropped. Messages given to one
 * connection are never given to another.
 */
type LinkState =
  | { readonly name: "waiting"; readonly timer: Disposable }
  | {
      readonly name: "opening";
      readonly call: PeerCall;
      readonly address: string;
      readonly lastHost: string | null;
    }
  | {
      readonly name: "open";
      readonly call: PeerCall;
      readonly address: string;
      readonly sinceMs: number;
      /** True once the stream was ended to make way for one with new credentials. */
      readonly isEnding?: true;
    }
  | { readonly name: "closed" };

/**
 * Keeps the outgoing stream of Raft messages to one peer: it queues messages, packs them into
 * batches (frames), reconnects and sends keepalives.
 */
export class PeerLink {
  readonly #options: PeerLinkOptions;
  readonly #dependencies: PeerLinkDependencies;
  readonly #queue: OutgoingQueue;
  readonly #watch: Disposable;
  readonly #renewal: Disposable;
  #state: LinkState = { name: "closed" };
  #isFlushScheduled = false;
  #frameNumber = 0;
  /**
   * The send times of the latest frames (batches of Raft messages), indexed by frame number modulo
   * TIMED_FRAMES.
   */
  readonly #sentAtMs = new Float64Array(TIMED_FRAMES);
  #framesInFlight = 0;
  #bytesInFlight = 0;
  #heardAtMs = 0;
  #peerServes = false;
  #isSentSinceWatch = false;
  #reportedAtMs = Number.NEGATIVE_INFINITY;
  #reportTimer: Disposable | null = null;
  /** The address at which the last connection attempt failed. */
  #failedAddress: string | null = null;
  /**
   * Node.js tries a name's next address only if it cannot connect, but a peer's former address may
   * belong to another server by now. These IP addresses have failed after the connection was made.
   */
  #failedHosts: readonly string[] = [];
  /** True if the last connection attempt failed because the peer is in another cluster. */
  #isElsewhere = false;
  #isCutOff = false;
  #reopenTimer: Disposable | null = null;
  /**
   * The text of the last connection failure that was logged as a warning. If the same failure
   * repeats, it is logged only at debug level.
   */
  #loggedFailure: string | null = null;

  constructor(options: PeerLinkOptions, dependencies: PeerLinkDependencies) {
    this.#options = options;
    this.#dependencies = dependencies;
    this.#queue = new OutgoingQueue({
      itemsMax: options.queueMessagesMax,
      bytesMax: options.queueBytesMax,
    });
    this.#renewal = dependencies.clock.every(RENEWAL_CHECK_MS, () => this.#endIfOutdated());
    this.#watch = startSilenceChecks(dependencies.clock, options.pingIntervalMs, (wasPaused) =>
      this.#watchPeer(wasPaused),
    );
    this.#open();
  }

  /** True until a stream that began with credentials that are being replaced has ended. */
  get isOutdated(): boolean {
    const state = this.#state;
    return (
      (state.name === "open" || state.name === "opening") && state.call.isOutdated?.() === true
    );
  }

  get peer(): PeerAddress {
    return this.#options.peer;
  }

  /**
   * The peer's identity, with the address at which this node currently reaches it. While a
   * connection is open, the address has that connection's IP address instead of a host name.
   */
  get reached(): PeerAddress {
    const state = this.#state;
    if (state.name !== "open") {
      return { ...this.peer, address: this.#nextAddress() };
    }
    const { address, call } = state;
    const endpoint = parseHostPort(address);
    return endpoint === null || call.remoteHost === null
      ? { ...this.peer, address }
      : { ...this.peer, address: formatHostPort({ ...endpoint, host: call.remoteHost }) };
  }

  /** True from when a connection has failed, or a lost one is overdue, until a stream opens. */
  get isCutOff(): boolean {
    return this.#isCutOff;
  }

  get contact(): PeerContact {
    return this.#state.name === "open" ? "member" : this.#isElsewhere ? "elsewhere" : "none";
  }

  /** True if the peer has said that it can serve, and its next response is not overdue. */
  get peerServes(): boolean {
    const silenceMs = this.#dependencies.clock.now() - this.#heardAtMs;
    return (
      this.#state.name === "open" &&
      this.#peerServes &&
      silenceMs <= 2.5 * this.#options.pingIntervalMs
    );
  }

  send(message: PeerMessage): void {
    switch (this.#state.name) {
      case "open":
      case "opening": {
        if (this.#queue.push(message, sizeMessage(message))) {
          this.#scheduleFlush();
        } else {
          this.#dropOne(message);
        }
        return;
      }
      case "waiting":
        this.#dropOne(message);
        return;
      case "closed":
        return;
      default:
        assertNever(this.#state);
    }
  }

  /** Sends the queued messages now, instead of in the microtask that is scheduled for it. */
  flush(): void {
    if (this.#isFlushScheduled) {
      this.#isFlushScheduled = false;
      this.#flush();
    }
  }

  /**
   * Resets the backoff and reconnects, because the peer is reachable again or has a new IP address.
   * A connection that is being opened to another address is given up, because it may lead nowhere.
   */
  retryNow(): void {
    this.#dependencies.backoff.reset();
    this.#failedAddress = null;
    const state = this.#state;
    if (state.name === "waiting") {
      state.timer[Symbol.dispose]();
      this.#open();
    } else if (
      state.name === "opening" &&
      (state.address !== this.#nextAddress() || state.lastHost !== this.#lastHost)
    ) {
      state.call.cancel();
      this.#open();
    }
  }

  /** Closes the current connection, which may have died unnoticed, and opens a new one. */
  redial(): void {
    if (this.#state.name === "opening" || this.#state.name === "open") {
      this.#state.call.cancel();
      this.#lose(
        new TransportError("this node closed the connection to open a new one", {
          code: "SUPERSEDED",
        }),
      );
    }
    this.retryNow();
  }

  close(): void {
    const state = this.#state;
    this.#state = { name: "closed" };
    this.#watch[Symbol.dispose]();
    this.#renewal[Symbol.dispose]();
    this.#reportTimer?.[Symbol.dispose]();
    this.#reopenTimer?.[Symbol.dispose]();
    this.#giveBack(this.#queue.clear().proposals);
    if (state.name === "waiting") {
      state.timer[Symbol.dispose]();
    } else if (state.name !== "closed") {
      state.call.cancel();
    }
  }

  get #lastHost(): string | null {
    return this.#dependencies.lastHosts.get(this.peer.nodeId) ?? null;
  }

  /**
   * Returns the address for the next connection attempt. That is the IP address at which the peer
   * was last reported to be, if there is one, or else its address in the cluster's member list.
   * While attempts keep failing, it alternates between the two.
   */
  #nextAddress(): string {
    const foundAt = this.#dependencies.foundAt(this.peer);
    return foundAt === null || foundAt === this.#failedAddress ? this.peer.address : foundAt;
  }

  #open(): void {
    const { dialer, clock, createHello } = this.#dependencies;
    this.#frameNumber = 0;
    this.#framesInFlight = 0;
    this.#bytesInFlight = 0;
    this.#heardAtMs = clock.now();
    const address = this.#nextAddress();
    const lastHost = this.#lastHost;
    const call = dialer.open(
      { address, method: "Messages", lastHost, failedHosts: this.#failedHosts },
      {
        answered: (bytes) => {
          if (this.#isCurrent(call)) {
            this.#receiveAnswer(call, bytes);
          }
        },
        ended: (error) => {
          if (this.#isCurrent(call)) {
            this.#ended(error);
          }
        },
      },
    );
    this.#state = { name: "opening", call, address, lastHost };
    call.write([encodeMessagesHello(createHello(this.#options.peer))], () => undefined);
  }

  #ended(error: TransportError | null): void {
    if (error === null && this.#state.name === "open" && this.#state.isEnding === true) {
      // The peer has read every frame, and later messages are still queued, so nothing is lost.
      this.#dependencies.metrics.disconnected();
      this.#open();
    } else {
      this.#lose(error);
    }
  }

  #isCurrent(call: PeerCall): boolean {
    const state = this.#state;
    return (state.name === "opening" || state.name === "open") && state.call === call;
  }

  #receiveAnswer(call: PeerCall, bytes: Uint8Array): void {
    const { clock, logger, metrics, lastHosts } = this.#dependencies;
    let frameNumber: number;
    try {
      ({ received: frameNumber, serves: this.#peerServes } = decodeReceived(bytes));
    } catch (error) {
      if (!(error instanceof TransportError)) {
        throw error;
      }
      call.cancel();
      this.#lose(error);
      return;
    }
    this.#heardAtMs = clock.now();
    const laterFrames = this.#frameNumber - frameNumber;
    const sentAtMs = this.#sentAtMs[frameNumber % TIMED_FRAMES];
    // The first response has number 0 and acknowledges the handshake, not a frame of messages, so
    // no round trip is measured for it.
    if (
      frameNumber > 0 &&
      laterFrames >= 0 &&
      laterFrames < TIMED_FRAMES &&
      sentAtMs !== undefined
    ) {
      metrics.roundTrip((this.#heardAtMs - sentAtMs) / 1000);
    }
    if (this.#state.name === "opening") {
      const { address } = this.#state;
      this.#state = { name: "open", call, address, sinceMs: this.#heardAtMs };
      this.#loggedFailure = null;
      this.#isCutOff = false;
      this.#reopenTimer?.[Symbol.dispose]();
      metrics.connected();
      const host = call.remoteHost;
      if (host !== null) {
        lastHosts.set(this.peer.nodeId, host);
      }
      logger.info("peer connected", { peer: this.peer.nodeId, address, host });
      this.#flush();
    }
  }

  /**
   * Handles the end of the stream, and schedules a reconnect. It is unknown whether the messages in
   * transit have arrived, and they are not sent again.
   */
  #lose(error: TransportError | null): void {
    const { backoff, clock, metrics, sawEpoch, refused, lastHosts } = this.#dependencies;
    const state = this.#state;
    if (state.name === "open") {
      metrics.disconnected();
      if (clock.now() - state.sinceMs >= this.#options.silenceMaxMs) {
        backoff.reset();
      }
    } else if (state.name === "opening") {
      this.#failedAddress = state.address;
      this.#noteFailedHost(state.call.remoteHost);
    }
    this.#logFailure(error);
    this.#isElsewhere = error?.detail.code === "CALL_FAILED" && isElsewhere(error.detail.reason);
    if (error?.detail.code === "CALL_FAILED") {
      const { epoch, grpcCode, reason, isRemoved = false, isAbandoned = false } = error.detail;
      if (epoch !== null) {
        sawEpoch(epoch);
      } else if (grpcCode === GRPC_FAILED_PRECONDITION || grpcCode === GRPC_UNIMPLEMENTED) {
        // The server at this address has refused the stream's handshake with a permanent error. So
        // the peer's last known IP address may belong to another node now, and it is forgotten.
        lastHosts.delete(this.peer.nodeId);
        refused(this.peer.nodeId, reason, { isRemoved, isAbandoned });
      }
    }
    // One immediate attempt tells a dead peer from a reset connection. A stream that ended right
    // after it had opened gets none, so that this cannot become a busy loop.
    const { tickMs } = this.#options;
    const wasSteady = state.name === "open" && clock.now() - state.sinceMs >= tickMs;
    const delayMs = wasSteady ? 0 : backoff.nextMs();
    this.#state = { name: "waiting", timer: clock.after(delayMs, () => this.#open()) };
    const dropped = this.#queue.clear();
    this.#drop(dropped.count);
    this.#giveBack(dropped.proposals);
    if (state.name === "open") {
      this.#reopenTimer = clock.after(REOPEN_TICKS * tickMs, () => this.#cutOff());
    } else if (error?.detail.code !== "SUPERSEDED") {
      this.#cutOff();
    }
  }

  #cutOff(): void {
    this.#isCutOff = true;
    this.#reopenTimer?.[Symbol.dispose]();
    this.#dependencies.cutOff(this.peer.nodeId);
  }

  #noteFailedHost(host: string | null): void {
    if (host !== null) {
      const others = this.#failedHosts.filter((one) => one !== host);
      this.#failedHosts = [...others, host].slice(-FAILED_HOSTS_MAX);
    }
  }

  #logFailure(error: TransportError | null): void {
    const sentence = error?.message ?? "the peer ended the stream";
    const fields = { peer: this.peer.nodeId, address: this.peer.address, reason: sentence };
    if (sentence === this.#loggedFailure) {
      this.#dependencies.logger.debug("peer not reached", fields);
    } else {
      this.#loggedFailure = sentence;
      this.#dependencies.logger.warn("peer not reached", fields);
    }
  }

  #dropOne(message: PeerMessage): void {
    this.#drop(1);
    if (message.type === "propose") {
      this.#giveBack([message]);
    }
  }

  #giveBack(proposals: readonly MessageOf<"propose">[]): void {
    for (const proposal of proposals) {
      this.#dependencies.unsent(proposal);
    }
  }

  /**
   * Counts lost messages, if any, and reports the peer as unreachable. If the last report was less
   * than a tick ago, the report is delayed until a tick has passed.
   */
  #drop(count: number): void {
    const { clock, metrics } = this.#dependencies;
    if (count > 0) {
      metrics.dropped(count);
    }
    metrics.queued(this.#queue.size);
    const waitMs = this.#reportedAtMs + this.#options.tickMs - clock.now();
    if (waitMs <= 0) {
      this.#report();
    } else {
      this.#reportTimer ??= clock.after(waitMs, () => this.#report());
    }
  }

  #report(): void {
    this.#reportTimer?.[Symbol.dispose]();
    this.#reportTimer = null;
    this.#reportedAtMs = this.#dependencies.clock.now();
    this.#dependencies.unreachable(this.peer.nodeId);
  }

  /**
   * Schedules sending in a microtask, so that all messages that are queued until then are sent as
   * one batch.
   */
  #scheduleFlush(): void {
    if (!this.#isFlushScheduled && this.#state.name === "open") {
      this.#isFlushScheduled = true;
      // `queueMicrotask` would cost more, because Node.js creates an AsyncResource for each call.
      void SETTLED.then(this.#flushScheduled);
    }
  }

  readonly #flushScheduled = (): void => this.flush();

  #flush(): void {
    while (
      this.#state.name === "open" &&
      this.#state.isEnding !== true &&
      this.#queue.size > 0 &&
      this.#framesInFlight < IN_FLIGHT_FRAMES_MAX &&
      this.#bytesInFlight < IN_FLIGHT_BYTES_MAX
    ) {
      this.#sendFrame(this.#state.call, this.#queue.take(FRAME_BYTES));
    }
    this.#dependencies.metrics.queued(this.#queue.size);
  }

  #sendFrame(call: PeerCall, messages: ReturnType<OutgoingQueue["take"]>): void {
    this.#frameNumber += 1;
    const tightVolumes = this.#dependencies.tightVolumes();
    const bytes = encodeFrame({ number: this.#frameNumber, messages, tightVolumes });
    this.#framesInFlight += 1;
    this.#bytesInFlight += bytes.length;
    this.#isSentSinceWatch = true;
    this.#sentAtMs[this.#frameNumber % TIMED_FRAMES] = this.#dependencies.clock.now();
    this.#dependencies.metrics.framesSent(bytes.length);
    call.write([bytes], () => {
      if (this.#isCurrent(call)) {
        this.#framesInFlight -= 1;
        this.#bytesInFlight -= bytes.length;
        this.#flush();
      }
    });
  }

  /**
   * Sends a keepalive frame if the stream was idle in this interval, and closes the connection if
   * the peer has been silent for too long. Without keepalives, which the peer responds to, a broken
   * connection would look the same as an idle one.
   */
  #watchPeer(wasPaused: boolean): void {
    const { clock } = this.#dependencies;
    const state = this.#state;
    if (state.name !== "opening" && state.name !== "open") {
      return;
    }
    const now = clock.now();
    if (wasPaused) {
      this.#heardAtMs = now;
    }
    const silenceMs = now - this.#heardAtMs;
    if (silenceMs >= this.#options.silenceMaxMs) {
      state.call.cancel();
      this.#lose(
        new TransportError(
          `nothing was heard from ${this.peer.address} for ${Math.round(silenceMs)} ms`,
          { code: "SILENT", silenceMs },
        ),
      );
      return;
    }
    const isIdle = !this.#isSentSinceWatch && this.#framesInFlight === 0;
    if (state.name === "open" && state.isEnding !== true && isIdle) {
      this.#sendFrame(state.call, []);
    }
    this.#isSentSinceWatch = false;
  }

  #endIfOutdated(): void {
    const state = this.#state;
    if (state.name === "open" && state.isEnding !== true && state.call.isOutdated?.() === true) {
      // The peer would cut this stream at the end of the rotation, and forwarded writes would fail.
      this.#state = { ...state, isEnding: true };
      state.call.end();
    }
  }
}
