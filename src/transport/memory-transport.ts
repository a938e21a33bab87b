import type { Message, NodeId } from "../raft/index.ts";
import { BoundedQueue } from "../utils/bounded-queue.ts";
import { FORMAT_VERSIONS } from "../model/format-versions.ts";
import { endChunks } from "./chunks.ts";
import type {
  MemberVolume,
  PeerAddress,
  PeerIdentity,
  PeerMessage,
  SnapshotTransfer,
  Transport,
  TransportReceiver,
  VolumeReport,
} from "./types.ts";

export interface MemoryNetworkOptions {
  /**
   * Messages that may be in transit to one peer. Further ones are dropped and reported, as on a
   * real connection.
   */
  readonly queueMessagesMax: number;
}

export interface MemoryNetworkDependencies {
  /**
   * Schedules the delivery of messages on the in-memory network. It must call `deliver` later,
   * never synchronously: for example with `setImmediate`, or at a time that a simulation chooses.
   */
  readonly schedule: (deliver: () => void) => void;
}

interface Link {
  readonly ends: readonly [from: NodeId, to: NodeId];
  readonly queue: BoundedQueue<Message>;
  isScheduled: boolean;
  isIntroduced: boolean;
  /**
   * The sender's reports on members' volumes that are nearly full, as of the last delivery of
   * messages from this sender to this receiver.
   */
  tightVolumes: readonly MemberVolume[];
}

/** A snapshot in transit. */
interface MemoryTransfer {
  readonly ends: Link["ends"];
  readonly abort: AbortController;
}

/**
 * An in-process network for tests and simulation, from which every member gets its transport.
 * Messages between two members arrive in order and at most once, or not at all. Cutting a link
 * loses the messages in transit.
 */
export class MemoryNetwork {
  readonly #options: MemoryNetworkOptions;
  readonly #schedule: (deliver: () => void) => void;
  readonly #members = new Map<NodeId, MemoryTransport>();
  readonly #links = new Map<string, Link>();
  readonly #cut = new Set<string>();
  /**
   * The snapshot transfers in progress, by a key that is made of the sender's and the receiver's
   * node ids. Each such pair can have only one transfer at a time.
   */
  readonly #transfers = new Map<string, MemoryTransfer>();

  constructor(options: MemoryNetworkOptions, dependencies: MemoryNetworkDependencies) {
    this.#options = options;
    this.#schedule = dependencies.schedule;
  }

  /**
   * Creates a member's transport on this network. Other members can reach it while it is started.
   */
  createTransport(
    peer: PeerAddress,
    options: { readonly formatVersion?: number } = {},
  ): MemoryTransport {
    return new MemoryTransport(peer, this, options);
  }

  /**
   * Returns the newest data format version that `nodeId` supports, or null if `askedBy` cannot
   * reach it.
   */
  formatVersionOf(nodeId: NodeId, askedBy: NodeId): number | null {
    const isCut = this.#cut.has(linkName(nodeId, askedBy));
    return isCut ? null : (this.#members.get(nodeId)?.formatVersion ?? null);
  }

  /** Returns the started member with this address, or null if `askedBy` cannot reach one. */
  peerAt(address: string, askedBy: NodeId): PeerAddress | null {
    const found = [...this.#members.values()].find(({ peer }) => peer.address === address)?.peer;
    return found === undefined || this.#cut.has(linkName(found.nodeId, askedBy)) ? null : found;
  }

  volumeReports(to: NodeId): readonly VolumeReport[] {
    return [...this.#links.values()].flatMap(({ ends, tightVolumes: volumes }) =>
      ends[1] === to && volumes.length > 0 && this.#members.has(ends[0])
        ? [{ from: ends[0], volumes }]
        : [],
    );
  }

  /** Drops all traffic between two members, in both directions, until `heal` is called. */
  cut(left: NodeId, right: NodeId): void {
    for (const link of [linkName(left, right), linkName(right, left)]) {
      this.#cut.add(link);
      this.#links.delete(link);
      this.#transfers.get(link)?.abort.abort(new Error("the link was cut"));
    }
  }

  heal(): void {
    this.#cut.clear();
  }

  /**
   * Connects a transport to the network when it starts.
   *
   * @throws RangeError if another transport is started with this id.
   */
  attach(transport: MemoryTransport): void {
    const { nodeId } = transport.peer;
    if (this.#members.has(nodeId)) {
      throw new RangeError(`node ${nodeId} is on the network already`);
    }
    this.#members.set(nodeId, transport);
    // The member that attaches may be restarting. On a real network that breaks its connections, so
    // the messages in transit to or from its previous run are dropped here too.
    for (const [name, { ends }] of this.#links) {
      if (ends.includes(nodeId)) {
        this.#links.delete(name);
      }
    }
    this.#endTransfers(nodeId);
  }

  detach(transport: MemoryTransport): void {
    const { nodeId } = transport.peer;
    if (this.#members.get(nodeId) === transport) {
      this.#members.delete(nodeId);
      this.#endTransfers(nodeId);
    }
  }

  /**
   * Queues a message for delivery. Returns false if the message is certainly lost: no member has
   * the recipient's node id and volume id, the link is cut, or the queue is full.
   */
  carry(message: Message, to: PeerAddress): boolean {
    const name = linkName(message.from, message.to);
    if (!this.#isOpen(name, to)) {
      return false;
    }
    const link = this.#links.get(name) ?? this.#createLink(name, [message.from, message.to]);
    if (!link.queue.push(message, 1)) {
      return false;
    }
    if (!link.isScheduled) {
      link.isScheduled = true;
      this.#schedule(() => this.#deliver(name, link));
    }
    return true;
  }

  /**
   * Delivers a snapshot, and rejects if it did not arrive. In either case its chunks are read to
   * the end or closed.
   */
  async carrySnapshot(transfer: SnapshotTransfer, to: PeerAddress | undefined): Promise<void> {
    const { message, chunks } = transfer;
    const name = linkName(message.from, message.to);
    if (to === undefined || !this.#isOpen(name, to) || this.#transfers.has(name)) {
      await endChunks(chunks);
      throw new Error(`no snapshot can be sent to node ${message.to} now`);
    }
    const abort = new AbortController();
    this.#transfers.set(name, { ends: [message.from, message.to], abort });
    try {
      await new Promise<void>((resolve) => {
        this.#schedule(resolve);
      });
      abort.signal.throwIfAborted();
      await this.#members
        .get(message.to)
        ?.deliverSnapshot({ message, chunks: whileOpen(chunks, abort.signal) }, abort.signal);
      abort.signal.throwIfAborted();
    } finally {
      await endChunks(chunks);
      this.#transfers.delete(name);
    }
  }

  #isOpen(name: string, to: PeerAddress): boolean {
    return this.#members.get(to.nodeId)?.peer.storeId === to.storeId && !this.#cut.has(name);
  }

  #endTransfers(nodeId: NodeId): void {
    for (const { ends, abort } of this.#transfers.values()) {
      if (ends.includes(nodeId)) {
        abort.abort(new Error(`node ${nodeId} has left the network`));
      }
    }
  }

  #createLink(name: string, ends: Link["ends"]): Link {
    const itemsMax = this.#options.queueMessagesMax;
    const queue = new BoundedQueue<Message>({ itemsMax, bytesMax: itemsMax });
    const link = { ends, queue, isScheduled: false, isIntroduced: false, tightVolumes: [] };
    this.#links.set(name, link);
    return link;
  }

  #deliver(name: string, link: Link): void {
    link.isScheduled = false;
    if (this.#links.get(name) !== link) {
      return;
    }
    const [from, to] = link.ends;
    const receiver = this.#members.get(to);
    const sender = this.#members.get(from);
    if (!link.isIntroduced && sender !== undefined) {
      link.isIntroduced = true;
      receiver?.introduce(sender.peer);
    }
    link.tightVolumes = sender?.tightVolumes() ?? [];
    for (let message = link.queue.shift(); message !== undefined; message = link.queue.shift()) {
      receiver?.deliver(message);
    }
  }
}

/** One member's connection to a MemoryNetwork. */
export class MemoryTransport implements Transport {
  readonly peer: PeerAddress;
  /** The newest data format version that the member reports to support. */
  readonly formatVersion: number;
  readonly #network: MemoryNetwork;
  #receiver: TransportReceiver | null = null;
  #peers: ReadonlyMap<NodeId, PeerAddress> = new Map();

  constructor(
    peer: PeerAddress,
    network: MemoryNetwork,
    options: { readonly formatVersion?: number } = {},
  ) {
    this.peer = peer;
    this.formatVersion = options.formatVersion ?? FORMAT_VERSIONS.max;
    this.#network = network;
  }

  start(receiver: TransportReceiver): Promise<void> {
    this.#network.attach(this);
    this.#receiver = receiver;
    return Promise.resolve();
  }

  identify(address: string): Promise<PeerIdentity> {
    const peer = this.#network.peerAt(address, this.peer.nodeId);
    return peer === null
      ? Promise.reject(new Error(`no node is reached at ${address}`))
      : Promise.resolve(peer);
  }

  send(message: PeerMessage): void {
    if (this.#receiver === null) {
      return;
    }
    const peer = this.#peers.get(message.to);
    if (peer !== undefined && this.#network.carry(message, peer)) {
      return;
    }
    this.#receiver.unreachable(message.to);
    if (message.type === "propose") {
      this.#receiver.unsent?.(message);
    }
  }

  sendSnapshot(snapshot: SnapshotTransfer): void {
    const { to } = snapshot.message;
    if (this.#receiver === null) {
      endChunks(snapshot.chunks).catch(() => undefined);
      return;
    }
    this.#network.carrySnapshot(snapshot, this.#peers.get(to)).then(
      () => this.#receiver?.snapshotSent(to, "finished"),
      () => this.#receiver?.snapshotSent(to, "failed"),
    );
  }

  setPeers(peers: readonly PeerAddress[]): void {
    this.#peers = new Map(peers.map((peer) => [peer.nodeId, peer]));
  }

  formatVersionOf(nodeId: NodeId): number | null {
    return this.#network.formatVersionOf(nodeId, this.peer.nodeId);
  }

  volumeReports(): readonly VolumeReport[] {
    return this.#network.volumeReports(this.peer.nodeId);
  }

  /**
   * Returns this member's reports on nearly full volumes. The network calls it for each delivery.
   */
  tightVolumes(): readonly MemberVolume[] {
    return this.#receiver?.tightVolumes?.() ?? [];
  }

  /** Tells the node about a peer. The network calls it before that peer's first message. */
  introduce(peer: PeerAddress): void {
    this.#receiver?.discovered(peer);
  }

  /** Passes a message from the network to the node. Messages that arrive after `close` are lost. */
  deliver(message: Message): void {
    this.#receiver?.receive(message);
  }

  /** Passes a snapshot from the network to the node. */
  async deliverSnapshot(transfer: SnapshotTransfer, signal: AbortSignal): Promise<void> {
    if (this.#receiver === null) {
      throw new Error(`node ${this.peer.nodeId} is closed`);
    }
    await this.#receiver.receiveSnapshot(transfer, { signal });
  }

  close(): Promise<void> {
    this.#network.detach(this);
    this.#receiver = null;
    return Promise.resolve();
  }
}

async function* whileOpen(
  chunks: AsyncIterable<Uint8Array>,
  signal: AbortSignal,
): AsyncIterable<Uint8Array> {
  for await (const chunk of chunks) {
    signal.throwIfAborted();
    yield chunk;
  }
}

function linkName(from: NodeId, to: NodeId): string {
  return `${from}>${to}`;
}
