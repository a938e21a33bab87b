import { assert, assertNever } from "../utils/assert.ts";
import { Inflights } from "./inflights.ts";
import type { MessageOf } from "./message.ts";
import type { Entry, LogIndex, NodeId } from "./types.ts";

/**
 * How a member has failed to keep up with its leader for several election timeouts: it has not
 * responded (`silent`), it has stored none of the entries that it lacks (`stalled`), or it stores
 * entries but still lacks some that were committed that long ago (`behind`).
 */
export type Shortfall = "silent" | "stalled" | "behind";

/** What a leader knows of one member. */
export interface ProgressStatus {
  readonly id: NodeId;
  readonly state: "probe" | "replicate" | "snapshot";
  /** The highest log index that the leader knows this member to have stored durably. */
  readonly match: LogIndex;
  /** The index of the next log entry that the leader will send to this member. */
  readonly next: LogIndex;
  /** Entries that the member lacks: the leader's last index minus `match`. */
  readonly lag: number;
  readonly isLearner: boolean;
  readonly isPaused: boolean;
  /**
   * True if the member has responded since the last quorum check, which is at most two election
   * timeouts ago.
   */
  readonly recentActive: boolean;
  /**
   * The index of the snapshot that is being sent to the member; null unless the state is
   * `snapshot`.
   */
  readonly pendingSnapshot: LogIndex | null;
  readonly inflightMessages: number;
  readonly isInflightFull: boolean;
  /**
   * Why the member does not keep up with the leader, or absent if it does. This takes a history to
   * judge, so the algorithm never sets it, and the node that drives the algorithm does.
   */
  readonly shortfall?: Shortfall;
}

/** The newest append message to a peer. It can be extended until it is sent. */
export interface OpenAppend {
  readonly outboxNumber: number;
  readonly entries: Entry[];
  bytes: number;
  readonly message: MessageOf<"append"> & {
    commit: LogIndex;
    isQuiet: boolean | undefined;
  };
}

/**
 * What a leader knows of one peer. Transitions:
 *
 *   probe      -> replicate   it acknowledged an append
 *   replicate  -> probe       it rejected one, or was reported unreachable
 *   any        -> snapshot    the entry that it needs next is compacted
 *   snapshot   -> probe       reported finished (next: after it) or failed (next: after match)
 *   snapshot   -> replicate   it acknowledged an index from which the log can go on
 */
export type ProgressState =
  /**
   * The leader does not know yet where the peer's log diverges from its own, so it sends only one
   * append in each round trip. `isPaused` is true while that append is unacknowledged.
   */
  | { readonly name: "probe"; isPaused: boolean }
  /**
   * Appends are sent without waiting for acknowledgements. `isPaused` is true when the limit on
   * unacknowledged appends is reached.
   */
  | { readonly name: "replicate"; isPaused: boolean }
  /** A snapshot is being sent to the peer, and it gets no appends meanwhile. */
  | { readonly name: "snapshot"; readonly pendingIndex: LogIndex };

export interface ProgressOptions {
  readonly match: LogIndex;
  readonly next: LogIndex;
  readonly isLearner: boolean;
  readonly recentActive: boolean;
  readonly maxInflightMessages: number;
  readonly maxInflightBytes: number;
}

/**
 * A leader's record of how far its log is replicated to one peer. Invariant: `match < next`, and
 * every entry below `next` was sent or is known to be on the peer.
 */
export class Progress {
  match: LogIndex;
  next: LogIndex;
  isLearner: boolean;
  /** True if the peer has responded since the last quorum check. */
  recentActive: boolean;
  state: ProgressState = { name: "probe", isPaused: false };
  /**
   * The highest sequence number of a linearizable read that the peer has confirmed with a heartbeat
   * response.
   */
  ackedRead = 0;
  /**
   * True if the peer was part of the quorum whose heartbeat responses confirmed the latest
   * linearizable reads. If it is false, a heartbeat that only serves to confirm reads may be
   * delayed for this peer, since other peers will probably respond first.
   */
  isQuick = true;
  /**
   * True if an append has asked this peer for its position since the last regular heartbeat. Once
   * is enough to notice a lost message, and would otherwise be repeated for every linearizable
   * read, and for every heartbeat that the peer responds to late.
   */
  isAsked = false;
  /**
   * The lowest index at which the peer has requested a snapshot, as in raft-rs; 0 if it has
   * requested none.
   */
  requestedSnapshot: LogIndex = 0;
  /**
   * The newest append message to this peer, as long as it is unsent and more entries can be added
   * to it. It is reset to null when the replication state changes, because the list of
   * unacknowledged appends is then cleared and no longer contains the message.
   */
  openAppend: OpenAppend | null = null;
  readonly inflights: Inflights;
  /**
   * The highest commit index that the leader has sent to this peer. It is lowered when the peer may
   * lack the entries up to it, because the peer cannot have adopted it then.
   */
  #sentCommit: LogIndex = 0;

  constructor(options: ProgressOptions) {
    this.match = options.match;
    this.next = options.next;
    this.isLearner = options.isLearner;
    this.recentActive = options.recentActive;
    this.inflights = new Inflights({
      countMax: options.maxInflightMessages,
      bytesMax: options.maxInflightBytes,
    });
  }

  becomeProbe(): void {
    const pending = this.state.name === "snapshot" ? this.state.pendingIndex : 0;
    this.next = Math.max(this.match + 1, pending + 1);
    this.#enter({ name: "probe", isPaused: false });
    this.#sentCommit = Math.min(this.#sentCommit, this.next - 1);
  }

  becomeReplicate(): void {
    this.next = this.match + 1;
    this.#enter({ name: "replicate", isPaused: false });
  }

  becomeSnapshot(index: LogIndex): void {
    this.next = index + 1;
    this.requestedSnapshot = 0;
    this.#enter({ name: "snapshot", pendingIndex: index });
    this.#sentCommit = index;
  }

  /**
   * Handles a failed snapshot transfer: the leader probes again from the last index that the peer
   * is known to have.
   */
  abortSnapshot(): void {
    this.#enter({ name: "probe", isPaused: false });
    this.becomeProbe();
  }

  isPaused(): boolean {
    return this.state.name === "snapshot" || this.state.isPaused;
  }

  pause(): void {
    if (this.state.name !== "snapshot") {
      this.state.isPaused = true;
    }
  }

  resume(): void {
    if (this.state.name !== "snapshot") {
      this.state.isPaused = false;
    }
  }

  /**
   * Records that an append message with `count` entries, possibly none, was created for the peer.
   */
  sentEntries(count: number, bytes: number): void {
    const state = this.state;
    switch (state.name) {
      case "replicate":
        if (count > 0) {
          this.next += count;
          this.inflights.add(this.next - 1, bytes);
        }
        // If the limit on unacknowledged appends is now reached, send this peer nothing more until
        // it responds to an append or to a heartbeat.
        state.isPaused = this.inflights.isFull();
        return;
      case "probe":
        if (count > 0) {
          state.isPaused = true;
        }
        return;
      case "snapshot":
        assert(false, "nothing is appended to a peer that waits for a snapshot");
        return;
      default:
        assertNever(state);
    }
  }

  /** Records that entries were added to the newest append message, which has not been sent yet. */
  extendedEntries(count: number, bytes: number): void {
    this.next += count;
    this.inflights.extendNewest(this.next - 1, bytes);
    if (this.inflights.isFull()) {
      this.pause();
    }
  }

  sentCommit(commit: LogIndex): void {
    this.#sentCommit = commit;
  }

  /**
   * Returns true if sending `commit` could raise the peer's commit index, because the peer was sent
   * entries that it does not know to be committed.
   */
  canBumpCommit(commit: LogIndex): boolean {
    return commit > this.#sentCommit && this.#sentCommit < this.next - 1;
  }

  /**
   * Records that the peer has all entries up to `index`. Returns false if that was known already.
   */
  acknowledge(index: LogIndex): boolean {
    if (index <= this.match) {
      return false;
    }
    this.match = index;
    this.next = Math.max(this.next, index + 1);
    this.resume();
    return true;
  }

  /**
   * Returns true if the leader should act on an acknowledgement that only repeats the peer's known
   * match index. That is so if the acknowledgement is the response to a probe, or to a snapshot
   * that the peer requested.
   */
  hasAnswered(): boolean {
    const { state } = this;
    return (
      state.name === "probe" || (state.name === "snapshot" && this.match >= state.pendingIndex)
    );
  }

  /**
   * Records that the peer rejected an append that followed index `rejected`, and that the logs may
   * agree at `hint`. Returns false if the rejection is stale, because it belongs to an older
   * message.
   */
  reject(rejected: LogIndex, hint: LogIndex): boolean {
    if (this.state.name === "replicate") {
      if (rejected <= this.match) {
        return false;
      }
      this.next = this.match + 1;
    } else {
      if (this.next - 1 !== rejected) {
        return false;
      }
      this.next = Math.max(Math.min(rejected, hint + 1), this.match + 1);
      this.resume();
    }
    this.#sentCommit = Math.min(this.#sentCommit, this.next - 1);
    return true;
  }

  #enter(state: ProgressState): void {
    this.state = state;
    this.inflights.reset();
    this.openAppend = null;
  }
}
