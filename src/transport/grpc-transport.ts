import { isIP } from "node:net";
import type { NodeId } from "../raft/index.ts";
import type { Clock } from "../utils/clock.ts";
import { withoutIpv6Prefix } from "../utils/host-port.ts";
import type { Logger } from "../utils/logger.ts";
import { endChunks } from "./chunks.ts";
import { checkHello, type Hello, type HelloPolicy, type VersionRange } from "./hello.ts";
import { receiveMessages } from "./message-receiver.ts";
import type { PeerDialer } from "./peer-dialer.ts";
import { PeerLink } from "./peer-link.ts";
import { type PeerCallContext, PeerRequests } from "./peer-requests.ts";
import { Backoff } from "../utils/backoff.ts";
import { startSilenceChecks } from "./silence-checks.ts";
import { SnapshotReceiver } from "./snapshot-receiver.ts";
import { SnapshotSender } from "./snapshot-sender.ts";
import { decodeMessagesHello, decodeSnapshotHello } from "./stream-codec.ts";
import { type IncomingStream, StreamRegistry } from "./stream-registry.ts";
import { ABANDONED_TRAILER, EPOCH_TRAILER, REMOVED_TRAILER } from "./http2-dialer.ts";
import { malformed, TransportError } from "./transport-error.ts";
import type { PeerMetrics, TransportMetrics } from "./transport-metrics.ts";
import {
  type IdentifyPeer,
  type AdmittedStream,
  type ClientRules,
  type Introduction,
  type PeerAddress,
  type PeerContact,
  type PeerMessage,
  type PeerPlace,
  SNAPSHOTS_OUTGOING_MAX,
  type SnapshotTransfer,
  type Transport,
  type TransportReceiver,
  type VolumeReport,
} from "./types.ts";

/**
 * The most streams that peers may have open for one gRPC method. It is far more than a cluster has
 * members.
 */
const INCOMING_STREAMS_MAX = 64;
/** The version of the user's state machine code that is assumed for a peer that reports none. */
const RULES_VERSION_FIRST = 1;
const BACKOFF_BASE_MS = 50;
const BACKOFF_MAX_MS = 2000;
/**
 * The shortest silence after which a peer may count as gone. A shorter silence may only mean that
 * its machine is busy.
 */
const SILENCE_MS_MIN = 1000;
const SNAPSHOT_SILENCE_MS_DEFAULT = 30_000;

export interface GrpcTransportOptions {
  readonly clusterId: string;
  /**
   * This node's own identity. Its address is where peers reach it, or empty if that is not known.
   */
  readonly self: PeerAddress;
  readonly versions: VersionRange;
  /** The newest version of the user's state machine code that this node knows. Default 1. */
  readonly rulesVersion?: number;
  readonly tickMs: number;
  readonly electionTimeoutMs: number;
  /**
   * The most messages that may wait for one peer. The limit applies separately to messages with log
   * entries and to control messages.
   */
  readonly queueMessagesMax: number;
  readonly queueBytesMax: number;
  /**
   * Each stream that this node opens to a peer carries an epoch, an increasing number by which the
   * peer tells newer streams from older ones. This option is the epoch to count from. It is the
   * wall clock in microseconds, so it is practically always above the epochs used before a restart.
   * It also tells the peers whether this node has restarted.
   */
  readonly epochStart: number;
  /**
   * A snapshot transfer is given up if it makes no progress for this long. The default is 30
   * seconds.
   */
  readonly snapshotSilenceMaxMs?: number;
}

export interface GrpcTransportDependencies {
  readonly dialer: PeerDialer;
  readonly identify?: IdentifyPeer;
  /**
   * Called whenever the transport's list of peers has been replaced, for example after a membership
   * change.
   */
  readonly peersChanged?: () => void;
  /**
   * Returns this node's name and client address, which its peers pass on to clients. By default
   * they are unknown.
   */
  readonly introduction?: () => Introduction;
  /**
   * Returns true if a disaster recovery has replaced the given cluster by a new one. By default no
   * cluster counts as replaced.
   */
  readonly isAbandoned?: (clusterId: string) => boolean;
  /**
   * Called when a member of another cluster reports that a disaster recovery has replaced this
   * node's cluster.
   */
  readonly abandoned?: () => void;
  /**
   * Called for each incoming stream whose handshake proves that it is from a member of this
   * cluster. The stream is read only when the promise has resolved, and ends if it rejects.
   */
  readonly admitted?: (stream: AdmittedStream) => Promise<void>;
  readonly clientRules?: () => ClientRules;
  /** Called at the end of `close`, for an owner whose port serves nothing but this transport. */
  readonly closed?: (() => void) | undefined;
  readonly clock: Clock;
  /** Returns a random number in [0, 1). */
  readonly random: () => number;
  readonly logger: Logger;
  readonly metrics: TransportMetrics;
}

interface Timings {
  readonly silenceMaxMs: number;
  readonly intervalMs: number;
}

/**
 * The transport between processes, over the gRPC service `raft.v1.Transport`. Outgoing messages use
 * one stream to each peer, which this side opens. Incoming messages arrive on one stream from each
 * peer, which the server passes to `serveMessages`. Snapshots have streams of their own. Every
 * stream begins with a handshake message (`Hello`), and is refused if the identities in it do not
 * match.
 */
export class GrpcTransport implements Transport {
  readonly #options: GrpcTransportOptions;
  readonly #dependencies: GrpcTransportDependencies;
  readonly #timings: Timings;
  readonly #links = new Map<NodeId, PeerLink>();
  readonly #metrics = new Map<NodeId, PeerMetrics>();
  /**
   * Maps each peer's address in the cluster's member list to the IP address and port at which the
   * peer was last reported to be. Connecting there bypasses DNS, which may be outdated.
   */
  #places: ReadonlyMap<string, string> = new Map();
  /**
   * The last known IP address of each peer. It is kept while the peer is disconnected, and also for
   * peers to which no link is open yet.
   */
  readonly #lastHosts = new Map<NodeId, string>();
  readonly #messageStreams = new StreamRegistry({ streamsMax: INCOMING_STREAMS_MAX });
  readonly #snapshotStreams = new StreamRegistry({ streamsMax: INCOMING_STREAMS_MAX });
  /**
   * The last name and client address that each peer has reported. They are kept while the peer is
   * disconnected.
   */
  readonly #introductions = new Map<NodeId, Introduction>();
  /** The run id in each peer's latest stream of messages. */
  readonly #runIds = new Map<NodeId, number | undefined>();
  readonly #snapshotSender: SnapshotSender;
  readonly #snapshotReceiver: SnapshotReceiver;
  readonly #watch: Disposable;
  #receiver: TransportReceiver | null = null;
  #isClosed = false;
  #epoch: number;

  constructor(options: GrpcTransportOptions, dependencies: GrpcTransportDependencies) {
    const { clock, dialer, logger } = dependencies;
    this.#options = options;
    this.#dependencies = dependencies;
    this.#epoch = options.epochStart;
    const silenceMaxMs = Math.max(SILENCE_MS_MIN, 2 * options.electionTimeoutMs);
    this.#timings = { silenceMaxMs, intervalMs: silenceMaxMs / 4 };
    const hellos = {
      createHello: (peer: PeerAddress) => this.#createHello(peer),
      sawEpoch: (epoch: number) => this.#raiseEpoch(epoch),
    };
    const snapshotSilenceMaxMs = options.snapshotSilenceMaxMs ?? SNAPSHOT_SILENCE_MS_DEFAULT;
    this.#snapshotSender = new SnapshotSender(
      { transfersMax: SNAPSHOTS_OUTGOING_MAX, silenceMaxMs: snapshotSilenceMaxMs },
      { dialer, clock, logger, metrics: (nodeId) => this.#metricsOf(nodeId), ...hellos },
    );
    this.#snapshotReceiver = new SnapshotReceiver(
      { nodeId: options.self.nodeId, answerIntervalMs: this.#timings.intervalMs },
      { clock },
    );
    this.#watch = startSilenceChecks(clock, this.#timings.intervalMs, (wasPaused) => {
      if (!wasPaused) {
        this.#watchStreams(snapshotSilenceMaxMs);
      }
    });
  }

  async start(receiver: TransportReceiver): Promise<void> {
    this.#receiver = receiver;
  }

  send(message: PeerMessage): void {
    if (this.#receiver === null) {
      return;
    }
    const link = this.#links.get(message.to);
    if (link === undefined) {
      this.#receiver.unreachable(message.to);
      if (message.type === "propose") {
        this.#receiver.unsent?.(message);
      }
    } else {
      link.send(message);
    }
  }

  flush(): void {
    for (const link of this.#links.values()) {
      link.flush();
    }
  }

  sendSnapshot(snapshot: SnapshotTransfer): void {
    const { to } = snapshot.message;
    if (this.#receiver === null) {
      endChunks(snapshot.chunks).catch((error: unknown) => this.#logChunksError(error));
      return;
    }
    this.#snapshotSender.send(snapshot, this.#links.get(to)?.reached).then(
      (outcome) => this.#receiver?.snapshotSent(to, outcome),
      (error: unknown) => {
        this.#logChunksError(error);
        this.#receiver?.snapshotSent(to, "failed");
      },
    );
  }

  setPeers(peers: readonly PeerAddress[]): void {
    if (this.#isClosed) {
      return;
    }
    const wanted = new Map(
      peers
        .filter(({ nodeId }) => nodeId !== this.#options.self.nodeId)
        .map((peer) => [peer.nodeId, peer]),
    );
    for (const [nodeId, link] of this.#links) {
      const peer = wanted.get(nodeId);
      if (peer?.address !== link.peer.address || peer.storeId !== link.peer.storeId) {
        link.close();
        this.#links.delete(nodeId);
        this.#snapshotSender.cancel(nodeId);
        if (peer === undefined) {
          this.#metrics.delete(nodeId);
          this.#dependencies.metrics.forget(nodeId);
        }
      }
    }
    for (const [nodeId, peer] of wanted) {
      if (!this.#links.has(nodeId)) {
        this.#links.set(nodeId, this.#createLink(peer));
      }
    }
    const isRemoved = (nodeId: NodeId): boolean => this.#isRemoved(nodeId);
    for (const known of [this.#introductions, this.#lastHosts, this.#runIds]) {
      for (const nodeId of [...known.keys()].filter(isRemoved)) {
        known.delete(nodeId);
      }
    }
    this.#messageStreams.forgetRemoved(isRemoved);
    this.#snapshotStreams.forgetRemoved(isRemoved);
    this.#dependencies.peersChanged?.();
  }

  /**
   * Sets the IP addresses at which peers are currently found, replacing all that were reported
   * before. Peers that are not listed are reached by their address in the cluster's member list.
   */
  setPeerPlaces(places: readonly PeerPlace[]): void {
    const before = this.#places;
    this.#places = new Map(places.map(({ address, foundAt }) => [address, foundAt]));
    for (const link of this.#links.values()) {
      const { address } = link.peer;
      if (this.#places.get(address) !== before.get(address)) {
        link.retryNow();
      }
    }
  }

  /** The addresses of all peers, including a leader that this node's member list still lacks. */
  get peerAddresses(): readonly string[] {
    return [...this.#links.values()].map(({ peer }) => peer.address);
  }

  get attemptMs(): number {
    return this.#timings.silenceMaxMs;
  }

  contactOf(nodeId: NodeId): PeerContact {
    return this.#links.get(nodeId)?.contact ?? "none";
  }

  anyPeerServes(): boolean {
    return [...this.#links.values()].some((link) => link.peerServes);
  }

  get identify(): IdentifyPeer | undefined {
    return this.#dependencies.identify;
  }

  redial(nodeId: NodeId): void {
    this.#links.get(nodeId)?.redial();
  }

  get outdatedStreams(): number {
    return [...this.#links.values()].filter((link) => link.isOutdated).length;
  }

  formatVersionOf(nodeId: NodeId): number | null {
    return this.#messageStreams.find(nodeId)?.formatVersion ?? null;
  }

  /**
   * Returns the newest version of the user's state machine code that a peer supports, or null if it
   * is not connected.
   */
  rulesVersionOf(nodeId: NodeId): number | null {
    const stream = this.#messageStreams.find(nodeId);
    return stream === undefined ? null : (stream.rulesVersion ?? RULES_VERSION_FIRST);
  }

  /**
   * Returns the name and client address of this node, and of every peer that has reported them
   * since this node started.
   */
  introductions(): ReadonlyMap<NodeId, Introduction> {
    const own = this.#dependencies.introduction?.();
    return own === undefined
      ? this.#introductions
      : new Map([...this.#introductions, [this.#options.self.nodeId, own]]);
  }

  /** Returns the `host:port` at which a peer is reached now, or null if the node is not a peer. */
  reachedAddressOf(nodeId: NodeId): string | null {
    return this.#links.get(nodeId)?.reached.address ?? null;
  }

  volumeReports(): readonly VolumeReport[] {
    return this.#messageStreams.volumeReports();
  }

  /**
   * Serves one call of the gRPC method `Messages`, the stream on which a peer sends Raft messages.
   *
   * @throws TransportError with the reason why the stream ends.
   */
  async *serveMessages(
    requests: AsyncIterable<Uint8Array>,
    context: PeerCallContext,
  ): AsyncIterable<Uint8Array> {
    const source = new PeerRequests(requests, { clock: this.#dependencies.clock, context });
    const hello = await this.#readHello(source, decodeMessagesHello);
    const stream = this.#admit(this.#messageStreams, { hello, source, context });
    try {
      await this.#reportAdmitted(hello, context);
      // A peer has opened a stream to this node, and it also listens on the IP address that it
      // called from. Remember that address, so that this node can connect back even if it has just
      // restarted and DNS is down.
      const host = hostOf(context.peer ?? "");
      if (host !== null) {
        this.#lastHosts.set(hello.from.nodeId, host);
      }
      if (hello.from.address !== "") {
        this.#receiver?.discovered(hello.from);
      }
      this.#noteIntroduction(hello);
      this.#reportConnected(hello);
      this.#links.get(hello.from.nodeId)?.retryNow();
      yield* receiveMessages(
        {
          nodeId: this.#options.self.nodeId,
          hello,
          answerIntervalMs: this.#timings.intervalMs / 2,
        },
        {
          requests: source,
          context,
          clock: this.#dependencies.clock,
          metrics: this.#metricsOf(hello.from.nodeId),
          receive: (message) => this.#receiver?.receive(message),
          serves: () => this.#receiver?.serves?.() === true,
          onVolumesReported: (volumes) => {
            stream.tightVolumes = volumes;
          },
        },
      );
    } finally {
      this.#messageStreams.release(stream);
      this.#reportIfGone(hello.from.nodeId);
    }
  }

  /**
   * Serves one call of the gRPC method `SendSnapshot`.
   *
   * @throws TransportError with the reason why the snapshot is refused.
   */
  async *serveSnapshot(
    requests: AsyncIterable<Uint8Array>,
    context: PeerCallContext,
  ): AsyncIterable<Uint8Array> {
    const source = new PeerRequests(requests, { clock: this.#dependencies.clock, context });
    const hello = await this.#readHello(source, decodeSnapshotHello);
    const receiver = this.#running();
    const stream = this.#admit(this.#snapshotStreams, { hello, source, context });
    try {
      await this.#reportAdmitted(hello, context);
      yield* this.#snapshotReceiver.receive(hello, {
        requests: source,
        receiver,
        signal: context.signal,
      });
    } finally {
      this.#snapshotStreams.release(stream);
    }
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    this.#receiver = null;
    this.#watch[Symbol.dispose]();
    for (const link of this.#links.values()) {
      link.close();
    }
    this.#links.clear();
    this.#snapshotSender.close();
    const error = new TransportError("this node is stopping", { code: "NOT_RUNNING" });
    this.#messageStreams.failAll(error);
    this.#snapshotStreams.failAll(error);
    await this.#snapshotReceiver.close(error);
    this.#dependencies.closed?.();
  }

  #createLink(peer: PeerAddress): PeerLink {
    const { dialer, clock, random, logger } = this.#dependencies;
    const { queueMessagesMax, queueBytesMax, tickMs } = this.#options;
    return new PeerLink(
      {
        peer,
        queueMessagesMax,
        queueBytesMax,
        silenceMaxMs: this.#timings.silenceMaxMs,
        pingIntervalMs: this.#timings.intervalMs,
        tickMs,
      },
      {
        dialer,
        backoff: new Backoff({ baseMs: BACKOFF_BASE_MS, maxMs: BACKOFF_MAX_MS }, { random }),
        clock,
        metrics: this.#metricsOf(peer.nodeId),
        logger,
        createHello: (to) => this.#createHello(to),
        foundAt: ({ address }) => this.#places.get(address) ?? null,
        lastHosts: this.#lastHosts,
        tightVolumes: () => this.#receiver?.tightVolumes?.() ?? [],
        sawEpoch: (epoch) => this.#raiseEpoch(epoch),
        unreachable: (nodeId) => this.#receiver?.unreachable(nodeId),
        cutOff: (nodeId) => this.#reportIfGone(nodeId),
        unsent: (proposal) => this.#receiver?.unsent?.(proposal),
        refused: (nodeId, reason, details) => {
          this.#receiver?.refused?.(nodeId, reason, details);
          if (details.isAbandoned) {
            this.#dependencies.abandoned?.();
          }
        },
      },
    );
  }

  #createHello(peer: PeerAddress): Hello {
    this.#epoch += 1;
    const { clusterId, self } = this.#options;
    const introduction = this.#dependencies.introduction?.();
    const clientRules = this.#dependencies.clientRules?.();
    return {
      clusterId,
      from: self,
      toNodeId: peer.nodeId,
      toStoreId: peer.storeId,
      versions: this.#versions(),
      epoch: this.#epoch,
      runId: this.#options.epochStart,
      rulesVersion: this.#options.rulesVersion ?? RULES_VERSION_FIRST,
      ...(introduction === undefined ? {} : { introduction }),
      ...(clientRules === undefined ? {} : { clientRules }),
    };
  }

  /**
   * Returns the range of data format versions that this node announces in a stream's handshake. The
   * minimum is raised to the version that the cluster uses, because every peer must support that
   * one.
   */
  #versions(): VersionRange {
    const { min, max } = this.#options.versions;
    return { min: Math.max(min, this.#receiver?.formatVersion?.() ?? min), max };
  }

  #noteIntroduction({ from, introduction }: Hello): void {
    if (introduction !== undefined) {
      this.#introductions.set(from.nodeId, introduction);
    }
  }

  #reportConnected({ from: { nodeId }, runId }: Hello): void {
    const isSameRun = runId !== undefined && runId === this.#runIds.get(nodeId);
    this.#runIds.set(nodeId, runId);
    this.#receiver?.connected?.(nodeId, { isSameRun });
  }

  #reportIfGone(nodeId: NodeId): void {
    const isCutOff = this.#links.get(nodeId)?.isCutOff === true;
    if (isCutOff && this.#messageStreams.find(nodeId) === undefined) {
      this.#receiver?.gone?.(nodeId);
    }
  }

  #raiseEpoch(seen: number): void {
    this.#epoch = Math.max(this.#epoch, seen);
  }

  #running(): TransportReceiver {
    if (this.#receiver === null) {
      throw new TransportError(
        this.#isClosed ? "this node is stopping" : "this node has not started yet",
        { code: "NOT_RUNNING" },
      );
    }
    return this.#receiver;
  }

  async #readHello(source: PeerRequests, decode: (bytes: Uint8Array) => Hello): Promise<Hello> {
    this.#running();
    const timer = this.#dependencies.clock.after(this.#timings.silenceMaxMs, () => {
      const silenceMs = this.#timings.silenceMaxMs;
      source.fail(
        new TransportError(`no hello came within ${silenceMs} ms`, { code: "SILENT", silenceMs }),
      );
    });
    try {
      const bytes = await source.next();
      if (bytes === null) {
        throw malformed("stream", "must begin with a hello, it ended before");
      }
      return decode(bytes);
    } finally {
      timer[Symbol.dispose]();
    }
  }

  #admit(
    registry: StreamRegistry,
    parts: {
      readonly hello: Hello;
      readonly source: PeerRequests;
      readonly context: PeerCallContext;
    },
  ): IncomingStream {
    const { hello, source, context } = parts;
    this.#running();
    const stream: IncomingStream = {
      from: hello.from.nodeId,
      epoch: hello.epoch,
      formatVersion: hello.versions.max,
      ...(hello.rulesVersion === undefined ? {} : { rulesVersion: hello.rulesVersion }),
      requests: source,
    };
    try {
      checkHello(hello, this.#policy());
      registry.admit(stream);
    } catch (error) {
      if (error instanceof TransportError) {
        this.#dependencies.logger.warn("peer refused", {
          peer: hello.from.nodeId,
          address: hello.from.address,
          reason: error.message,
        });
        if (error.detail.code === "STALE_STREAM") {
          context.setTrailer(EPOCH_TRAILER, String(error.detail.epoch));
        } else if (error.detail.code === "REMOVED") {
          context.setTrailer(REMOVED_TRAILER, "true");
        } else if (this.#isFromAbandoned(hello)) {
          context.setTrailer(ABANDONED_TRAILER, "true");
        }
      }
      throw error;
    }
    return stream;
  }

  async #reportAdmitted(
    { clientRules }: Hello,
    { identity = null }: PeerCallContext,
  ): Promise<void> {
    // A member that uses TLS always shows its certificate.
    await this.#dependencies.admitted?.({ isEncrypted: identity !== null, clientRules });
  }

  #isFromAbandoned({ clusterId }: Hello): boolean {
    return (
      clusterId !== this.#options.clusterId && this.#dependencies.isAbandoned?.(clusterId) === true
    );
  }

  #policy(): HelloPolicy {
    const { clusterId, self } = this.#options;
    return {
      clusterId,
      nodeId: self.nodeId,
      storeId: self.storeId,
      versions: this.#versions(),
      peer: (nodeId) => this.#links.get(nodeId)?.peer,
      isRemoved: (nodeId) => this.#isRemoved(nodeId),
    };
  }

  #isRemoved(nodeId: NodeId): boolean {
    return this.#receiver?.isRemoved?.(nodeId) ?? false;
  }

  #metricsOf(nodeId: NodeId): PeerMetrics {
    const known = this.#metrics.get(nodeId);
    if (known !== undefined) {
      return known;
    }
    const metrics = this.#dependencies.metrics.ofPeer(nodeId);
    this.#metrics.set(nodeId, metrics);
    return metrics;
  }

  /**
   * Ends the incoming streams of half-open connections. Each peer sends keepalives at a fixed
   * interval, so silence means that it is gone.
   */
  #watchStreams(snapshotSilenceMaxMs: number): void {
    const nowMs = this.#dependencies.clock.now();
    const silenceMaxMs = this.#timings.silenceMaxMs + this.#timings.intervalMs;
    this.#messageStreams.failSilent({ nowMs, silenceMaxMs });
    this.#snapshotStreams.failSilent({ nowMs, silenceMaxMs: snapshotSilenceMaxMs });
  }

  #logChunksError(error: unknown): void {
    this.#dependencies.logger.warn("the chunks of a snapshot could not be closed", { error });
  }
}

/**
 * Returns the IP address from a connection's remote `address:port`, or null if the text has none
 * because the connection is gone.
 */
function hostOf(peer: string): string | null {
  const host = withoutIpv6Prefix(peer.slice(0, Math.max(0, peer.lastIndexOf(":"))));
  return isIP(host) === 0 ? null : host;
}
