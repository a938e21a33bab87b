import type { LogIndex, Term } from "../raft/types.ts";
import type { Logger } from "../utils/logger.ts";
import type { KeyValueView, KeyValueWrite, RowRead, RowsRequest } from "../model/key-value.ts";
import type { QueryOrigin, RowInspection } from "./row-inspection.ts";
import type { Stamp } from "./stamp.ts";

export type { Stamp };

/**
 * One committed command, in log order. State machines never see empty entries or configuration
 * changes.
 */
export interface Command {
  readonly index: LogIndex;
  readonly term: Term;
  readonly data: Uint8Array;
  /**
   * The stamp is missing before cluster format version 17, for a machine with its own store, and if
   * the command was passed directly to `RaftNode.propose`.
   */
  readonly stamp?: Stamp | undefined;
}

/**
 * The result of a command. It must be the same on every member, so it must not depend on time,
 * randomness or I/O other than the batch.
 */
export type CommandResult =
  | { readonly kind: "applied"; readonly result: Uint8Array }
  /** The state machine refused the command (deterministically), and nothing was written for it. */
  | {
      readonly kind: "rejected";
      readonly code: CommandRejection;
      readonly message: string;
      /**
       * Set only if the client session layer, which deduplicates retries, refused the command
       * before it reached the state machine.
       */
      readonly session?: SessionRefusal;
    };

/**
 * `session-ended`: the session is not known, and the command did nothing. `result-not-kept`: the
 * command took effect before, but its result was too large to be kept.
 */
export type SessionRefusal = "session-ended" | "result-not-kept";

export interface ProposalRefusal {
  readonly code: CommandRejection;
  readonly message: string;
}

export type CommandRejection =
  | "INVALID_ARGUMENT"
  | "OUT_OF_RANGE"
  | "FAILED_PRECONDITION"
  | "NOT_FOUND"
  | "UNIMPLEMENTED"
  | "RESOURCE_EXHAUSTED"
  /**
   * These two codes were added with users, in cluster format version 11. Client sessions store the
   * results of commands for retries, and a stored result may have one of these codes only on
   * members that know that format version.
   */
  | "PERMISSION_DENIED"
  | "UNAUTHENTICATED";

/**
 * Collects the writes of one apply batch. The machine's own view does not show them before the
 * batch is written.
 */
export interface StateBatch {
  write(write: KeyValueWrite): void;
  /**
   * Returns true once the node has applied commands for about one tick. A machine should ask after
   * each command and then stop early, because the node sends no heartbeats until `apply` ends.
   */
  readonly isTimeUp?: (() => boolean) | undefined;
}

/** The node's store, as a state machine sees it. */
export interface StateStore {
  /** A consistent view of what was applied so far. The caller must close it. */
  view(): KeyValueView & { readonly appliedIndex: LogIndex };
  /**
   * Reads the rows with the given keys in one call, and returns them in the same order. It sees the
   * same rows as a view and is faster for many rows, but may be used only while commands are being
   * applied, when nothing is written. A store without this method is read only through views.
   */
  readonly readRows?: (request: RowsRequest) => readonly RowRead[];
  /**
   * Returns the index of the last batch whose write has finished. It fails like `view` if the store
   * has given up its rows, but is much cheaper than the first view after a write.
   */
  readonly appliedIndex?: (() => LogIndex) | undefined;
}

/**
 * Receives the rows of a snapshot into a staging area, which nothing reads until it is installed.
 */
export interface StateStage {
  /** The format version that the snapshot's cluster uses; missing if it is not known. */
  readonly formatVersion?: number | undefined;
  write(writes: readonly KeyValueWrite[]): Promise<void>;
}

export interface SnapshotOptions {
  readonly chunkBytesMax: number;
  readonly signal: AbortSignal;
  /**
   * Who receives the snapshot's chunks. A receiver times out if no chunk arrives for a long time,
   * so the state machine may send it chunks that are not full. A peer only passes the chunks to
   * `applySnapshot`, in a cluster that uses `formatVersion`, so chunks for a peer may also depend
   * on how this member stores its state.
   *
   * If this is not set, the chunks are hashed to compare the members' states, so all members must
   * produce the same chunks at the same index.
   */
  readonly reader?:
    | { readonly kind: "client" }
    | { readonly kind: "peer"; readonly formatVersion: number };
}

/** The versions from `min` to `max`, both included. */
export interface VersionRange {
  readonly min: number;
  readonly max: number;
}

/**
 * For a state machine whose commands can get a new meaning while members run both versions of its
 * code. The leader switches to a version once every member, including learners, has reported that
 * same version.
 */
export interface RulesVersions {
  /** The newest version of the state machine's code that this member can run. */
  readonly known: number;
  /**
   * The versions of each release in this member's code, with the newest first. The cluster switches
   * only to the `max` of a release. By default, the code runs every version up to `known`.
   */
  readonly ranges?: readonly VersionRange[];
  /**
   * Is called before the member starts, and throws a StateMachineError NEWER_FORMAT if its code
   * cannot continue from the stored state.
   */
  check?(): void;
  /**
   * The version of the state machine's code that all members use. It is part of the replicated
   * state.
   */
  used(): number;
  /**
   * Returns the command that switches the cluster to `version` of the state machine's code. A
   * member that does not know this version must not apply it, and throws a StateMachineError
   * NEWER_FORMAT. `stamp.hasChecks` is that of the entry that will carry the command.
   */
  switchTo(version: number, stamp?: Pick<Stamp, "hasChecks">): Uint8Array;
}

/**
 * The interface of every replicated application. There is a single writer: `apply`, `applied` and
 * `installed` never overlap. Reads (`query`, `createSnapshot`) may come at any time between two
 * batches. `applySnapshot` runs concurrently with all of them, for as long as a snapshot takes to
 * arrive.
 */
export interface StateMachine {
  /**
   * True for a machine that does not keep its state in the StateStore. Proposals of client sessions
   * are then refused, because the record that a command was applied must be in the same batch as
   * its effects.
   */
  readonly keepsOwnStore?: boolean;
  /**
   * True if `query` gives right results even during a batch, because it reads only views of the
   * store. Reads then need not wait for batches.
   */
  readonly readsFromViews?: boolean;
  /**
   * Lets the cluster agree on which version of the state machine's code interprets commands. Omit
   * it if the meaning of a command never changes.
   */
  readonly rulesVersions?: RulesVersions;
  /** Only the built-in state machine that keeps rows of JSON sets this. */
  readonly rowInspection?: RowInspection;
  /**
   * Applies the commands in order and adds their writes to `batch`. After this resolves, these
   * writes and the applied index become visible together, in one atomic step. Results must be in
   * the order of the commands.
   *
   * A machine may stop early if the batch needs too much memory or `batch.isTimeUp`, but it must
   * apply at least one command. It then returns only the results of the applied commands and must
   * not have done anything for the others. The caller writes the batch, calls `applied` with an
   * index below that of the first remaining command, and later calls `apply` from that command on
   * with a new batch. Members may stop at different commands, so this must not affect results or
   * rows. A machine may also always apply all commands.
   *
   * An exception means a bug or a broken store and stops the node; a refused command is a
   * `rejected` result.
   */
  apply(commands: readonly Command[], batch: StateBatch): Promise<readonly CommandResult[]>;
  /**
   * Called once the batch of the last `apply` is written, so that caches may include its contents.
   * All commands up to `index` are in that batch or in earlier ones.
   */
  applied(index: LogIndex): void;
  /**
   * The highest index whose effects are durable. Entries after it will be replayed, so log
   * compaction never passes it. For a machine that keeps its rows in the StateStore it is the
   * store's applied index.
   */
  appliedIndex(): LogIndex;
  /**
   * Returns null if `data` may be proposed, else the reason. It is called before a proposal is
   * appended. So bytes that every member would refuse, or that would stop every member (a newer
   * format), never become an entry. Without this method all bytes are accepted.
   */
  checkProposal?(data: Uint8Array): ProposalRefusal | null;
  /**
   * True for a command that mainly deletes, so that it soon frees more space than it needs. On a
   * nearly full volume only such commands are accepted; without this method, none.
   */
  freesSpace?(data: Uint8Array): boolean;
  /**
   * True for a command that reclaims the space of deleted data, such as a compaction. On a nearly
   * full volume, it may use reserved space that deletions may not. It is called only for commands
   * that free space. Without this method, no command counts as compacting.
   */
  compacts?(data: Uint8Array): boolean;
  /**
   * Returns the format version of this software that every member must support before `data` may be
   * appended. The node first switches the cluster to that version, or refuses the proposal. Without
   * this method, and for your own state machines, the version is 1.
   */
  formatVersionOf?(data: Uint8Array): number;
  /**
   * Answers a read from the applied state, without using the log. It begins between two batches.
   * With `keepsOwnStore`, the next batch waits for it for up to 100 ms, so a query that may take
   * longer must first take a snapshot of its store.
   */
  query(
    request: Uint8Array,
    options: QueryOrigin & { readonly signal: AbortSignal },
  ): Promise<Uint8Array>;
  /**
   * Returns the whole state in chunks of at most `chunkBytesMax`, frozen at the applied index of
   * this call. Chunks must be created while they are read, so that the whole state is never in
   * memory; they are read only once. Whatever the snapshot holds open must be released after the
   * last chunk, after an error, or on `return`, even before the first read. So it must not be a
   * plain generator that opens the state before its first step.
   */
  createSnapshot(options: SnapshotOptions): AsyncIterable<Uint8Array>;
  /**
   * Verifies a received snapshot and writes it to the staging area `stage`, without touching the
   * current state, which is read and changed meanwhile. The staged state becomes current with
   * `installed`, or is dropped when a later call replaces it. Only one call runs at a time. Rejects
   * if the chunks are invalid or incomplete.
   */
  applySnapshot(chunks: AsyncIterable<Uint8Array>, stage: StateStage): Promise<void>;
  /**
   * Called when the snapshot that the last `applySnapshot` received has become the current state.
   * Caches must be dropped and reloaded.
   */
  installed(index: LogIndex): void;
  close(): Promise<void>;
}

type IndexMethods = "applied" | "appliedIndex" | "installed" | "close";

/**
 * A state machine without the methods that only concern its caches and its applied index. It must
 * keep its rows in the StateStore, so the node can fill in what is missing.
 */
export type StateMachineCore = Omit<StateMachine, IndexMethods> &
  Partial<Pick<StateMachine, IndexMethods>>;

/**
 * The function that a module for `raft-node --state-machine=MODULE` exports as
 * `createStateMachine`. There it may return a StateMachineCore.
 */
export type CreateStateMachine<Machine extends StateMachineCore = StateMachine> = (
  options: Readonly<Record<string, string>>,
  dependencies: {
    readonly store: StateStore;
    /** The node's logger, to which the state machine may write its own messages. */
    readonly logger?: Logger;
  },
) => Machine | Promise<Machine>;
