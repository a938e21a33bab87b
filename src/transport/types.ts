import type { Message, MessageOf } from "../raft/message.ts";
import type { LogIndex, NodeId } from "../raft/types.ts";

/** All messages except snapshots, which are sent by `sendSnapshot`. */
export type PeerMessage = Exclude<Message, { readonly type: "snapshot" }>;

/**
 * The largest allowed chunk of a snapshot. A state machine may produce smaller ones: chunks of a
 * quarter of this size need less memory in transit.
 */
export const SNAPSHOT_CHUNK_BYTES_MAX: number = 1024 * 1024;

/**
 * The most concurrent snapshot transfers to all peers together. Each reads the whole state and
 * holds a view of it open. A transport rejects further transfers.
 */
export const SNAPSHOTS_OUTGOING_MAX = 2;

export interface PeerAddress {
  readonly nodeId: NodeId;
  /** The `host:port` at which the member listens for other members. */
  readonly address: string;
  readonly storeId: string;
}

/** What the node at an address says about itself. */
export interface PeerIdentity {
  readonly nodeId: NodeId;
  readonly storeId: string;
  /** It is absent if the transport connects only the nodes of one cluster. */
  readonly clusterId?: string;
}

/** Asks the node at an address who it is. Rejects soon if it does not answer or has no id yet. */
export type IdentifyPeer = (
  address: string,
  options: { readonly signal?: AbortSignal | undefined },
) => Promise<PeerIdentity>;

/**
 * How clients reach a member. Each member sends this to its peers, because a client may ask any
 * member for the list of all members.
 */
export interface Introduction {
  /** The member's name; empty if it was given none. */
  readonly name: string;
  /**
   * The `host:port` at which the member listens for clients, or empty if it is unknown. If the host
   * is omitted, it is the host of the member's peer address in the cluster's member list.
   */
  readonly clientAddress: string;
}

/** What a member requires of its clients. */
export interface ClientRules {
  /** The authentication mode of a custom state machine, or "" if the member keeps none. */
  readonly authMode: string;
  readonly requiresTls: boolean;
}

/** What an accepted stream says about the member that has opened it. */
export interface AdmittedStream {
  readonly isEncrypted: boolean;
  readonly clientRules?: ClientRules | undefined;
}

/**
 * The IP address at which a peer is found now. It bypasses DNS, which may return the peer's
 * previous address for a minute: records live 30 seconds in many Kubernetes clusters, and caches
 * keep them as long again.
 */
export interface PeerPlace {
  /** The peer's address as it is in the cluster's member list. */
  readonly address: string;
  /** The peer's current `host:port`, with an IP address as the host. */
  readonly foundAt: string;
}

/** The space on a member's volume. It is reported to the other members once little is free. */
export interface MemberVolume {
  readonly nodeId: NodeId;
  readonly volumeBytes: number;
  readonly freeBytes: number;
  /** The volume's reserve of free space, which writes of new values may not use. */
  readonly marginBytes: number;
  /**
   * True if the free space has fallen to the safety margin (`marginBytes`, the space kept free of
   * new data). It stays true until enough space has been freed again.
   */
  readonly isShort: boolean;
  /**
   * True while RocksDB is flushing or compacting files on this volume, which will free some space
   * soon.
   */
  readonly isSettling: boolean;
  /**
   * The last index of the member's log when it measured its free space, or 0 if that is unknown.
   * Entries after this index will still take some of the reported free space.
   */
  readonly lastIndex: LogIndex;
}

/**
 * Whether a peer is reached:
 * - `member`: it has accepted this node's stream, as a member of the same cluster.
 * - `elsewhere`: it responds, but belongs to another cluster, or its cluster is being replaced.
 * - `none`: it is not reached.
 */
export type PeerContact = "member" | "elsewhere" | "none";

/** What a transport reports to its node. Calls never wait, because the receiver only queues. */
export interface TransportReceiver {
  /** A message from a peer whose identity was checked. A `propose` is never delivered twice. */
  receive(message: Message): void;
  /**
   * Called when a peer with a checked identity has opened a stream, before its first message. The
   * address that it gave is used until the committed member list has the peer.
   */
  discovered(peer: PeerAddress): void;
  unreachable(nodeId: NodeId): void;
  /**
   * A peer's process seems to have ended: its stream has ended, and a new connection to it has
   * failed or has not opened within two ticks. A mistake can cost an election, but never data. If a
   * transport does not report this, a crashed leader is replaced after the election timeout.
   */
  gone?(nodeId: NodeId): void;
  /**
   * A peer has opened a stream. `isSameRun` is true only if the peer is known not to have restarted
   * since its previous stream. A transport that reports `gone` must report this too.
   */
  connected?(nodeId: NodeId, details: { readonly isSameRun: boolean }): void;
  /**
   * A proposal of this node was never written to a connection and never will be. So it can be sent
   * again without risk of a duplicate.
   */
  unsent?(proposal: MessageOf<"propose">): void;
  /**
   * Called when a peer has refused this node's stream because of the identity of either node, and
   * will refuse it again. `reason` is the peer's message. `isRemoved` is true if this node was
   * removed from the cluster.
   */
  refused?(nodeId: NodeId, reason: string, details?: { readonly isRemoved: boolean }): void;
  /**
   * True for a node that the committed configuration no longer contains. Ids are never reused, so
   * it will never return, and its streams are refused. Without this method no node is refused.
   */
  isRemoved?(nodeId: NodeId): boolean;
  /**
   * Returns the data format version that the cluster uses. A peer that does not support it is
   * refused. Without this method, version 1 is assumed.
   */
  formatVersion?(): number;
  /**
   * Returns the volumes with little free space, which are reported to peers with each batch of Raft
   * messages. Without this method, none are reported.
   */
  tightVolumes?(): readonly MemberVolume[];
  /** Returns true if this node has just served a linearizable read. Its peers are told that. */
  serves?(): boolean;
  snapshotSent(nodeId: NodeId, outcome: "finished" | "failed"): void;
  /**
   * A peer sends a snapshot. Resolves when its data is written to disk and verified and the message
   * is queued for the Raft algorithm; only then is the sender told that it has arrived. Rejects if
   * the chunks are invalid or cut short, if the signal aborts, or if a newer snapshot replaces it.
   * The received data is then discarded, and the node continues.
   */
  receiveSnapshot(
    snapshot: SnapshotTransfer,
    options: { readonly signal: AbortSignal },
  ): Promise<void>;
}

/**
 * A snapshot in transit. The message only describes the state. The state itself comes in chunks of
 * at most SNAPSHOT_CHUNK_BYTES_MAX, which can be read only once.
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
  /**
   * Starts the transport, which reports to `receiver` from then on. It is called once, before any
   * `send`.
   */
  start(receiver: TransportReceiver): Promise<void>;
  send(message: PeerMessage): void;
  /** Transmits the queued messages now, instead of when the current synchronous work ends. */
  flush?(): void;
  /**
   * Sends a snapshot on a stream of its own, so later messages to the same peer can overtake it.
   * Only one snapshot at a time can be sent to each peer. The outcome is always reported exactly
   * once, by a call of `TransportReceiver.snapshotSent`. The transport either reads the snapshot's
   * chunks to the end or closes their iterator, which releases the resources behind them.
   */
  sendSnapshot(snapshot: SnapshotTransfer): void;
  /** Replaces the list of peers by those in the cluster's committed member list. */
  setPeers(peers: readonly PeerAddress[]): void;
  /**
   * Returns whether this node currently reaches a peer. Before taking part in an election, a node
   * uses this to wait for the other members, which would tell it if a disaster recovery has
   * replaced its cluster (see `ElectionGuard`). If a transport lacks this method, its node does not
   * wait.
   */
  contactOf?(nodeId: NodeId): PeerContact;
  /** Returns true if a peer has just reported, in response to this node, that it `serves`. */
  anyPeerServes?(): boolean;
  /**
   * How long one attempt to connect to a peer may take before the transport gives it up. If a
   * transport lacks this property, callers assume that an attempt takes no time.
   */
  readonly attemptMs?: number;
  /** Without this method, `addPeer` needs the peer to be added by `addLearner` first. */
  readonly identify?: IdentifyPeer | undefined;
  /** Closes the connection to a peer and opens a new one at once. */
  redial?(nodeId: NodeId): void;
  /**
   * The newest data format version that a peer has reported on its current connection; null if it
   * is not connected. A peer may return with another version. If a transport lacks this method, no
   * version above 1 is ever used.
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
