import type { Message, MessageOf } from "../raft/message.ts";
import type { LogIndex, NodeId } from "../raft/types.ts";

/** All messages except snapshots, which are sent by `sendSnapshot`. */
export type PeerMessage = Exclude<Message, { readonly type: "snapshot" }>;

/**
 * The largest chunk of a snapshot. Several chunks of a quarter of this size need less memory in
 * transit.
 */
export const SNAPSHOT_CHUNK_BYTES_MAX: number = 1024 * 1024;

/**
 * Concurrent snapshot transfers to all peers together: each reads the whole state and holds a view
 * of it. A transport rejects further ones.
 */
export const SNAPSHOTS_OUTGOING_MAX = 2;

export interface PeerAddress {
  readonly nodeId: NodeId;
  /** `host:port` of the peer port. */
  readonly address: string;
  readonly storeId: string;
}

/**
 * How clients reach a member. It tells its peers, because clients ask any member for all of them.
 */
export interface Introduction {
  /** Empty if it was given none. */
  readonly name: string;
  /**
   * `host:port` of the client port. Without a host it is that of the peer address in the member
   * book. Empty if unknown.
   */
  readonly clientAddress: string;
}

/**
 * Where a peer is found now. A name in DNS may lead to the place before for a minute: records live
 * 30 seconds in many clusters, and caches keep them as long again.
 */
export interface PeerPlace {
  /** As in the member book. */
  readonly address: string;
  /** `host:port` with an IP address as host. */
  readonly foundAt: string;
}

/** The space on a member's volume. It is reported to the other members once little is free. */
export interface MemberVolume {
  readonly nodeId: NodeId;
  readonly volumeBytes: number;
  readonly freeBytes: number;
  /** Kept free of new values. */
  readonly marginBytes: number;
  /** The margin is reached, and not much has been freed since. */
  readonly isShort: boolean;
  /** Files are being merged: some more will be free soon. */
  readonly isSettling: boolean;
  /** The last entry of its log: later ones will take some of the free space. 0 if unknown. */
  readonly lastIndex: LogIndex;
}

/**
 * `member`: the peer has accepted this node's stream, as a member of the same cluster. `elsewhere`:
 * it answers, but its cluster is another one, or is being replaced. `none`: it is not reached.
 */
export type PeerContact = "member" | "elsewhere" | "none";

/** What a transport reports to its node. Calls never wait, because the receiver only queues. */
export interface TransportReceiver {
  /** A message from a peer whose identity was checked. A `propose` is never delivered twice. */
  receive(message: Message): void;
  /**
   * A peer with a checked identity has opened a stream; called before its first message. Its
   * address is used until a member book names it.
   */
  discovered(peer: PeerAddress): void;
  unreachable(nodeId: NodeId): void;
  /**
   * A proposal of this node was never written to a connection and never will be. So it can be sent
   * again without risk of a duplicate.
   */
  unsent?(proposal: MessageOf<"propose">): void;
  /**
   * A peer has refused this node's stream because of the identities of the two nodes, and will
   * refuse it again; `reason` is its message. `isRemoved`: because this node was removed from the
   * cluster.
   */
  refused?(nodeId: NodeId, reason: string, details?: { readonly isRemoved: boolean }): void;
  /**
   * True for a node that the committed configuration no longer contains. Ids are never reused, so
   * it will never return, and its streams are refused. Without this method no node is refused.
   */
  isRemoved?(nodeId: NodeId): boolean;
  /**
   * The format version that the cluster uses; a peer that does not support it is refused. Without
   * this method: 1.
   */
  formatVersion?(): number;
  /** The volumes with little free space that each frame to a peer reports. Without it: none. */
  tightVolumes?(): readonly MemberVolume[];
  snapshotSent(nodeId: NodeId, outcome: "finished" | "failed"): void;
  /**
   * A peer sends a snapshot. Resolves when the state is staged and verified and the message is
   * queued for the algorithm; only then is the sender told that it has arrived. Rejects if the
   * chunks are invalid or cut short, if the signal aborts, or if a newer snapshot replaces it. The
   * staged data is then discarded, and the node continues.
   */
  receiveSnapshot(
    snapshot: SnapshotTransfer,
    options: { readonly signal: AbortSignal },
  ): Promise<void>;
}

/**
 * The message describes the state; the state itself comes in chunks of at most
 * SNAPSHOT_CHUNK_BYTES_MAX, which can be read only once.
 */
export interface SnapshotTransfer {
  readonly message: MessageOf<"snapshot">;
  readonly chunks: AsyncIterable<Uint8Array>;
}

export interface VolumeReport {
  readonly from: NodeId;
  readonly volumes: readonly MemberVolume[];
}

/**
 * Carries protocol messages between members. `send` never waits for a peer and never throws. A
 * message is dropped and reported by `unreachable` if the peer's bounded queue is full or the peer
 * is not connected; the algorithm repeats what matters. It does not repeat proposals, so these are
 * returned by `unsent`.
 */
export interface Transport {
  /** Called once, before any `send`. */
  start(receiver: TransportReceiver): Promise<void>;
  send(message: PeerMessage): void;
  /** Lets leave at once what was sent lately, and would leave when the current work pauses. */
  flush?(): void;
  /**
   * Sends a snapshot on its own stream, where other messages to the same peer can overtake it. Only
   * one at a time to each peer. The outcome is always reported, once, by `snapshotSent`. The chunks
   * are read to their end or returned early, which releases what they hold open.
   */
  sendSnapshot(snapshot: SnapshotTransfer): void;
  /** Replaces the list of peers by that of the committed member book. */
  setPeers(peers: readonly PeerAddress[]): void;
  /**
   * Whether a peer is reached. If a transport lacks this method, its node does not look for the
   * other members before an election (`ElectionGuard`).
   */
  contactOf?(nodeId: NodeId): PeerContact;
  /** After this time, an attempt to reach a peer is given up. Default 0. */
  readonly attemptMs?: number;
  /** Connects to a peer anew, at once. */
  redial?(nodeId: NodeId): void;
  /**
   * The newest format version that a peer has reported on its current connection; null if it is not
   * connected. A peer may return with another version. If a transport lacks this method, no version
   * above 1 is ever used.
   */
  formatVersionOf?(nodeId: NodeId): number | null;
  /**
   * The volumes with little free space that each connected peer has last reported; peers that
   * reported none are left out. If a transport lacks this method, a member knows only its own
   * volume.
   */
  volumeReports?(): readonly VolumeReport[];
  close(): Promise<void>;
}
