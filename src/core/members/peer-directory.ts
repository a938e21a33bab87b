import type { NodeId } from "../../raft/index.ts";
import type { MemberBook } from "../../storage/types.ts";
import type { PeerAddress, Transport } from "../../transport/types.ts";
import type { Logger } from "../../utils/logger.ts";
import type { NodeMetrics } from "../node-metrics.ts";

/**
 * The most peers that are remembered only because they connected to this node, without being in the
 * committed member list. No cluster needs more.
 */
const DISCOVERED_MAX = 16;

export interface PeerDirectoryDependencies {
  readonly transport: Transport;
  readonly logger: Logger;
  readonly metrics: NodeMetrics;
}

/**
 * Tells the transport which peers to connect to, based on the committed member book (the list of
 * members' addresses and volumes). It also remembers a peer that has introduced itself on a
 * verified stream, until a member book lists that peer. A new member needs this to respond to the
 * node that sends it its first member book.
 */
export class PeerDirectory {
  readonly #nodeId: NodeId;
  readonly #dependencies: PeerDirectoryDependencies;
  readonly #discovered = new Map<NodeId, PeerAddress>();
  #book: readonly PeerAddress[] = [];
  /**
   * The members that have no address in the committed member list. This node cannot connect to them
   * until they connect to it and announce their address.
   */
  #unaddressed: ReadonlySet<NodeId> = new Set();
  #refusal: string | null = null;
  #isRemoved = false;

  constructor(options: { readonly nodeId: NodeId }, dependencies: PeerDirectoryDependencies) {
    this.#nodeId = options.nodeId;
    this.#dependencies = dependencies;
  }

  /**
   * Updates the transport's peers from the member list of the last applied configuration change.
   */
  update(book: MemberBook): void {
    const others = book.members.filter(({ nodeId }) => nodeId !== this.#nodeId);
    this.#book = others.filter(({ address }) => address !== "");
    this.#observeUnaddressed(others.filter(({ address }) => address === ""));
    for (const { nodeId } of this.#book) {
      this.#discovered.delete(nodeId);
    }
    this.#publish();
  }

  /**
   * Remembers a peer that has connected and announced its address. Returns false if the committed
   * member list already has the peer, or if too many such peers are remembered.
   */
  discover(peer: PeerAddress): boolean {
    const isKnown =
      peer.nodeId === this.#nodeId || this.#book.some(({ nodeId }) => nodeId === peer.nodeId);
    if (
      isKnown ||
      (this.#discovered.size >= DISCOVERED_MAX && !this.#discovered.has(peer.nodeId))
    ) {
      return false;
    }
    this.#discovered.set(peer.nodeId, peer);
    this.#publish();
    return true;
  }

  /** Records that a peer has refused this node's stream because of this node's identity. */
  refused(nodeId: NodeId, reason: string, details?: { readonly isRemoved: boolean }): void {
    this.#isRemoved ||= details?.isRemoved === true;
    this.#refusal = `node ${nodeId} refuses this node: ${reason}`;
  }

  /**
   * The most recent reason why a peer refused this node's stream. It matters to a node that finds
   * no leader, because a node that was removed while offline has no other way to learn of its
   * removal.
   */
  get refusal(): string | null {
    return this.#refusal;
  }

  /**
   * True if a peer has reported that this node was removed from the cluster. The last configuration
   * that this node applied may still list it, because nobody sends it newer entries.
   */
  get isRemoved(): boolean {
    return this.#isRemoved;
  }

  #observeUnaddressed(members: readonly PeerAddress[]): void {
    for (const { nodeId } of members) {
      if (!this.#unaddressed.has(nodeId)) {
        this.#dependencies.logger.warn(
          "a member has no address and is not dialled until it introduces itself: add it again, with AddLearnerNode, under the same id and volume with an address",
          { peer: nodeId },
        );
      }
    }
    this.#unaddressed = new Set(members.map(({ nodeId }) => nodeId));
  }

  #publish(): void {
    const { transport, metrics } = this.#dependencies;
    transport.setPeers([...this.#book, ...this.#discovered.values()]);
    const unreachable = [...this.#unaddressed].filter((nodeId) => !this.#discovered.has(nodeId));
    metrics.membersWithoutAddress.set(unreachable.length);
  }
}
