import type { Message, NodeId } from "../../../src/raft/index.ts";
import type {
  PeerAddress,
  PeerContact,
  PeerMessage,
  SnapshotTransfer,
  Transport,
  TransportReceiver,
} from "../../../src/transport/types.ts";
import { FORMAT_VERSIONS } from "../../../src/model/format-versions.ts";
import type { SimNetwork } from "./network.ts";
import type { Life } from "./node.ts";

/** One life's end of the simulated network. */
export class SimTransport implements Transport {
  readonly peer: PeerAddress;
  readonly clusterId: string;
  readonly life: Life;
  /** Only an operator's cluster can be replaced. */
  readonly contactOf?: (nodeId: NodeId) => PeerContact;
  readonly #network: SimNetwork;
  /** Which life of each peer has introduced itself. */
  readonly #introduced = new Map<NodeId, Life>();
  /** The peers that were reported as gone, and whether each will say if it has restarted. */
  readonly #lost = new Map<NodeId, { readonly tellsRun: boolean }>();
  #receiver: TransportReceiver | null = null;
  #peers: ReadonlyMap<NodeId, PeerAddress> = new Map();

  constructor(
    options: {
      readonly peer: PeerAddress;
      readonly clusterId: string;
      readonly looksForPeers: boolean;
    },
    dependencies: { readonly life: Life; readonly network: SimNetwork },
  ) {
    this.peer = options.peer;
    this.clusterId = options.clusterId;
    this.life = dependencies.life;
    this.#network = dependencies.network;
    if (options.looksForPeers) {
      this.contactOf = (nodeId) => {
        const peer = this.#peers.get(nodeId);
        const isMember = peer !== undefined && this.#network.areConnected(this, peer);
        if (!isMember && this.isRefused) {
          this.life.hearOfSuccessor();
        }
        return isMember ? "member" : "none";
      };
    }
  }

  /** A peer that it can reach is a member of the cluster that has replaced its own. */
  get isRefused(): boolean {
    return [...this.#peers.values()].some((peer) => this.#network.isSuccessor(this, peer));
  }

  /** Null before `start` and after `close`. */
  get receiver(): TransportReceiver | null {
    return this.life.isDead ? null : this.#receiver;
  }

  start(receiver: TransportReceiver): Promise<void> {
    this.#receiver = receiver;
    this.#network.attach(this);
    return Promise.resolve();
  }

  send(message: PeerMessage): void {
    if (this.receiver !== null) {
      this.#network.send(this, message, this.#peers.get(message.to));
    }
  }

  sendSnapshot(snapshot: SnapshotTransfer): void {
    this.#network.sendSnapshot(this, snapshot, this.#peers.get(snapshot.message.to));
  }

  setPeers(peers: readonly PeerAddress[]): void {
    this.#peers = new Map(peers.map((peer) => [peer.nodeId, peer]));
  }

  formatVersionOf(nodeId: NodeId): number | null {
    const peer = this.#peers.get(nodeId);
    const isHeard = peer !== undefined && this.#network.areConnected(this, peer);
    return isHeard ? FORMAT_VERSIONS.max : null;
  }

  /** The newest version of the rules that the peer knows; null if it is not connected. */
  rulesVersionOf(nodeId: NodeId): number | null {
    const peer = this.#peers.get(nodeId);
    return peer === undefined || !this.#network.areConnected(this, peer)
      ? null
      : (this.#network.find(this, peer)?.life.version ?? null);
  }

  /** Reports a peer as gone. Its next message then arrives on a new stream. */
  lose(nodeId: NodeId, peer: { readonly tellsRun: boolean }): void {
    this.#lost.set(nodeId, peer);
    this.receiver?.gone?.(nodeId);
  }

  /** Called by the network: the sender's identity fits. */
  deliver(message: Message, sender: { readonly peer: PeerAddress; readonly life: Life }): void {
    const isSameLife = this.#introduced.get(message.from) === sender.life;
    if (!isSameLife) {
      this.#introduced.set(message.from, sender.life);
      this.receiver?.discovered(sender.peer);
    }
    const lost = this.#lost.get(message.from);
    // A late message from a process that has ended opens no stream.
    if ((!isSameLife || lost !== undefined) && !sender.life.isDead) {
      this.#lost.delete(message.from);
      const isSameRun = isSameLife && lost?.tellsRun === true;
      this.receiver?.connected?.(message.from, { isSameRun });
    }
    this.receiver?.receive(message);
  }

  close(): Promise<void> {
    this.#receiver = null;
    this.#network.detach(this);
    return Promise.resolve();
  }
}
