import type { NodeId } from "../../raft/index.ts";
import type { MemberBook } from "../../storage/types.ts";
import type { PeerAddress, Transport } from "../../transport/types.ts";
import type { Logger } from "../../utils/logger.ts";
import type { NodeMetrics } from "../node-metrics.ts";

/**
 * Limit for peers that are known only because they introduced themselves. No cluster needs more.
 */
const DISCOVERED_MAX = 16;

export interface PeerDirectoryDependencies {
  readonly transport: Transport;
  readonly logger: Logger;
  readonly metrics: NodeMetrics;
}

/**
 * Tells the transport which peers to connect to. The committed member book decides. A peer that has
 * introduced itself on a checked stream is kept only until a book names it: a new member needs it
 * to answer the node that sends it the book.
 */
export class PeerDirectory {
  readonly #nodeId: NodeId;
  readonly #dependencies: PeerDirectoryDependencies;
  readonly #discovered = new Map<NodeId, PeerAddress>();
  #book: readonly PeerAddress[] = [];
  /**
   * Members without an address in the book. Nobody can connect to them before they introduce
   * themselves.
   */
  #unaddressed: ReadonlySet<NodeId> = new Set();
  #refusal: string | null = null;
  #isRemoved = false;

  constructor(options: { readonly nodeId: NodeId }, dependencies: PeerDirectoryDependencies) {
    this.#nodeId = options.nodeId;
    this.#dependencies = dependencies;
  }

  /** Uses the book of the last applied configuration change. */
  update(book: MemberBook): void {
    const others = book.members.filter(({ nodeId }) => nodeId !== this.#nodeId);
    this.#book = others.filter(({ address }) => address !== "");
    this.#observeUnaddressed(others.filter(({ address }) => address === ""));
    for (const { nodeId } of this.#book) {
      this.#discovered.delete(nodeId);
    }
    this.#publish();
  }

  /** Returns false if the book already names the peer, or if too many are known. */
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

  /** A peer has refused this node's stream because of this node's identity. */
  refused(nodeId: NodeId, reason: string, details?: { readonly isRemoved: boolean }): void {
    this.#isRemoved ||= details?.isRemoved === true;
    this.#refusal = `node ${nodeId} refuses this node: ${reason}`;
  }

  /**
   * The last refusal. It matters to a node that finds no leader: one that was removed while it was
   * offline has no other way to learn that.
   */
  get refusal(): string | null {
    return this.#refusal;
  }

  /**
   * A peer says that this node was removed. The last configuration that this node has applied may
   * still name it, because nobody sends it newer entries.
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
