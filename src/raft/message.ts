import type { Entry, LogIndex, NodeId, Snapshot, Term } from "./types.ts";

/**
 * The fields that all Raft messages have: sender, recipient and term. The messages themselves
 * follow the protobuf schema of the raft-rs library (eraftpb), except that each message type has
 * only the fields that it uses, and is identified by a name instead of a number. The transport
 * converts between the names and the numbers.
 */
interface Envelope {
  readonly from: NodeId;
  readonly to: NodeId;
  /**
   * The sender's term. It is 0 on local messages (such as the one that starts an election), which
   * never leave the node. The algorithm also leaves it 0 on the proposals and ReadIndex requests
   * that a follower forwards to its leader; for proposals, the node fills in the current term
   * before it sends them.
   */
  readonly term: Term;
}

export type Message =
  | (Envelope & { readonly type: "hup" })
  | (Envelope & { readonly type: "beat" })
  | (Envelope & { readonly type: "propose"; readonly entries: readonly Entry[] })
  | (Envelope & {
      readonly type: "append";
      /** Term and index of the entry before `entries`. */
      readonly logTerm: Term;
      readonly index: LogIndex;
      readonly entries: readonly Entry[];
      readonly commit: LogIndex;
      /**
       * True if the follower need not acknowledge this append, because it has no entries and only
       * carries the commit index.
       */
      readonly isQuiet?: boolean | undefined;
    })
  | (Envelope & {
      readonly type: "appendResponse";
      readonly index: LogIndex;
      /**
       * If the follower rejects the append, this is the term of its entry at the index where it
       * suggests that the leader retry (`rejectHint`).
       */
      readonly logTerm: Term;
      readonly reject: boolean;
      readonly rejectHint: LogIndex;
      /** raft-rs: the follower asks for a snapshot at or above this index; 0 if it does not. */
      readonly requestSnapshot: LogIndex;
    })
  | (Envelope & {
      readonly type: "requestVote" | "requestPreVote";
      readonly logTerm: Term;
      readonly index: LogIndex;
      /**
       * raft-rs: the candidate's commit index, from which a voter that is behind can learn; 0 if
       * not sent.
       */
      readonly commit: LogIndex;
      readonly commitTerm: Term;
      /**
       * "transfer" if the leader told the candidate to start this election: then voters do not
       * refuse it because they still hear from a leader.
       */
      readonly campaign: "election" | "transfer";
      readonly priority: number;
    })
  | (Envelope & {
      readonly type: "requestVoteResponse" | "requestPreVoteResponse";
      readonly reject: boolean;
      readonly commit: LogIndex;
      readonly commitTerm: Term;
    })
  | (Envelope & { readonly type: "snapshot"; readonly snapshot: Snapshot })
  | (Envelope & {
      readonly type: "heartbeat";
      readonly commit: LogIndex;
      readonly context: Uint8Array;
      /**
       * True if this heartbeat only confirms waiting reads, which other peers will probably confirm
       * first. The flag is not transmitted. It tells the sending node that it may delay the message
       * for a moment.
       */
      readonly isSpare?: boolean | undefined;
    })
  | (Envelope & { readonly type: "heartbeatResponse"; readonly context: Uint8Array })
  | (Envelope & { readonly type: "unreachable" })
  | (Envelope & { readonly type: "snapStatus"; readonly reject: boolean })
  | (Envelope & { readonly type: "checkQuorum" })
  | (Envelope & { readonly type: "transferLeader" })
  | (Envelope & { readonly type: "timeoutNow" })
  | (Envelope & { readonly type: "readIndex"; readonly context: Uint8Array })
  | (Envelope & {
      readonly type: "readIndexResponse";
      readonly index: LogIndex;
      readonly context: Uint8Array;
    })
  | (Envelope & { readonly type: "forgetLeader" });

export type MessageType = Message["type"];
export type MessageOf<T extends MessageType> = Extract<Message, { readonly type: T }>;
