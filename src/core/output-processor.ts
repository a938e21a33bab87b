import {
  type ConfChangeRequest,
  type ConfState,
  decodeConfChange,
  type Entry,
  type LogIndex,
  type Message,
  type Snapshot,
  type Term,
} from "../raft/index.ts";
import type { Command, CommandResult, StateMachine } from "../state-machine/types.ts";
import type { MemberBook, PersistOperations, StagedSnapshot, Storage } from "../storage/types.ts";
import type { Transport } from "../transport/types.ts";
import { assert, assertNever } from "../utils/assert.ts";
import type { Clock } from "../utils/clock.ts";
import type { CrashPointHook } from "../utils/crash-point.ts";
import { andThen, type Pending } from "../utils/pending.ts";
import type { KeyValueWrite } from "../model/key-value.ts";
import { applyCommands } from "./apply-commands.ts";
import type { ApplySlice } from "./apply-slice.ts";
import type { ApplyWatch } from "./apply-watch.ts";
import type { NodeMetrics } from "./node-metrics.ts";
import type { NodeCrashPoint } from "./crash-points.ts";
import { RaftError } from "./errors.ts";
import type { IncomingSnapshots } from "./snapshots/incoming-snapshots.ts";
import { INITIAL_SNAPSHOT_INDEX } from "./members/initial-cluster-state.ts";
import { updateMemberBook } from "./members/member-book.ts";
import type { OutgoingSnapshots } from "./snapshots/outgoing-snapshots.ts";
import type { PeerDirectory } from "./members/peer-directory.ts";
import type { AppliedEntry } from "./requests/proposals.ts";
import type { QueryGate } from "./requests/query-gate.ts";
import { isPersistEmpty, type OutboundMessage, type RaftOutput } from "./raft-output.ts";
import { LateCommits } from "./leadership/late-commits.ts";
import type { LogSync } from "./leadership/slow-disk-handover.ts";
import { SpareHeartbeats } from "./requests/spare-heartbeats.ts";
import type { StateMarks } from "./state-marks.ts";

/** Is notified of applied entries and installed snapshots, once they are on disk. */
export interface AppliedListener {
  /** `ticksEach` is the mean time that the state machine took for one of the commands. */
  applied(entries: readonly AppliedEntry[], ticksEach: number): void;
  installed(index: LogIndex): void;
}

export interface OutputProcessorDependencies {
  readonly storage: Storage;
  readonly stateMachine: StateMachine;
  readonly transport: Transport;
  readonly peers: PeerDirectory;
  /**
   * Provides the data of a received snapshot that the Raft algorithm has accepted. The data is on
   * disk but not installed yet.
   */
  readonly incoming: Pick<IncomingSnapshots, "take">;
  readonly outgoing: Pick<OutgoingSnapshots, "send">;
  /** Applies a configuration change in the Raft algorithm. */
  readonly configuration: { applyConfChange(change: ConfChangeRequest): ConfState };
  readonly hasUnconfirmedReads: () => boolean;
  readonly slice: ApplySlice;
  /** Returns the last committed entries of an output to the Raft algorithm, for a later turn. */
  readonly postpone: (entries: readonly Entry[]) => void;
  readonly listener: AppliedListener;
  /**
   * The log indexes at which a batch of committed entries must end, so that the state at exactly
   * that index can be read.
   */
  readonly marks?: Pick<StateMarks, "next" | "applied">;
  /** This is null for a state machine that may be read during a batch. */
  readonly queries?: Pick<QueryGate, "close" | "open"> | null;
  readonly whyUntrusted?: (() => Error | null) | undefined;
  readonly applyWatch?: ApplyWatch | undefined;
  readonly onLogSynced?: (sync: LogSync) => void;
  readonly clock: Clock;
  readonly metrics: NodeMetrics;
  readonly crashPoint: CrashPointHook<NodeCrashPoint>;
}

/**
 * Committed entries that are written as one batch, with the state machine's results for the
 * commands among them.
 */
interface AppliedBatch {
  readonly entries: readonly Entry[];
  /** The commands that the state machine was given. It may have stopped before the last one. */
  readonly commands: readonly Command[];
  /**
   * The state machine's result for each command of this batch of committed entries, in log order.
   */
  readonly results: readonly CommandResult[];
  readonly stateWrites: readonly KeyValueWrite[];
  /**
   * The time at which this batch's commands were passed to the state machine, for the metric of
   * apply durations.
   */
  readonly startMs: number;
}

interface AppliedConfiguration {
  readonly confState: ConfState;
  readonly memberBook: MemberBook;
}

/**
 * Carries out one output of the Raft algorithm (sending, persisting and applying) in the only safe
 * order. Every error is fatal to the node: it is unknown what was written, so nothing is retried.
 */
export class OutputProcessor {
  readonly #dependencies: OutputProcessorDependencies;
  /**
   * Commands up to this index are skipped, because the state machine had already applied them at
   * startup. A state machine with its own store can be ahead of the node.
   */
  readonly #machineSkipThrough: LogIndex;
  /** Entries up to this index are applied one at a time, as `ApplyWatch` explains. */
  readonly #singlyThrough: LogIndex;
  readonly #spare: SpareHeartbeats;
  readonly #lateCommits: LateCommits;
  readonly #countSent: (type: Message["type"]) => void;
  readonly #observePersist: (seconds: number) => void;
  readonly #observeApply: (seconds: number) => void;
  /** The term of the last HardState that is on disk. */
  #durableTerm: Term;

  constructor(dependencies: OutputProcessorDependencies) {
    this.#dependencies = dependencies;
    this.#durableTerm = dependencies.storage.initialState().hardState.term;
    this.#machineSkipThrough = dependencies.stateMachine.appliedIndex();
    this.#singlyThrough =
      dependencies.applyWatch === undefined ? 0 : dependencies.storage.lastIndex();
    this.#countSent = dependencies.metrics.messagesSentTotal.tallyBy("type");
    this.#observePersist = dependencies.metrics.persistDurationSeconds.observer();
    this.#observeApply = dependencies.metrics.applyDurationSeconds.observer();
    const { clock, hasUnconfirmedReads } = dependencies;
    const send = (message: Message): void => this.#sendNow(message);
    this.#spare = new SpareHeartbeats({ clock, send, hasUnconfirmedReads });
    this.#lateCommits = new LateCommits({ clock, send });
  }

  /**
   * Carries out one output of the Raft algorithm in five steps: send the messages that need not
   * wait, take a received snapshot, persist, send the other messages, and apply the committed
   * entries.
   *
   * @throws StorageError | InvariantError | RaftError STATE_MACHINE, all of them fatal.
   */
  process(output: RaftOutput): Pending {
    this.sendImmediateMessages(output);
    const staged = output.snapshot === null ? null : this.applySnapshot(output.snapshot);
    return andThen(this.persist(output, staged), () => {
      this.sendPersistedMessages(output);
      return this.applyCommittedEntries(output.committedEntries);
    });
  }

  /**
   * Step 1 of processing a Raft output: sends the messages that need not wait for the disk write.
   * The transport has a queue for each peer and never waits, so a dead peer delays nobody.
   */
  sendImmediateMessages(output: RaftOutput): void {
    if (!output.outboundMessages.some(isImmediate)) {
      return;
    }
    const isSettled =
      output.role === "leader" || (output.role === "follower" && output.kind !== "ready");
    assert(
      isSettled && output.term <= this.#durableTerm,
      "a message may overtake a write only in a durable term and a settled role, found a {} of term {} with {} durable",
      output.role,
      output.term,
      this.#durableTerm,
    );
    this.#dependencies.crashPoint("node-before-send-immediate");
    this.#sendAll(output, isImmediate);
  }

  /**
   * Step 2 of processing a Raft output: fetches the data of a received snapshot, which was written
   * to disk and verified while it arrived. It becomes the current state only in step 3, with the
   * atomic write in `persist`.
   */
  applySnapshot(snapshot: Snapshot): StagedSnapshot {
    const { incoming, crashPoint } = this.#dependencies;
    crashPoint("node-before-install");
    return incoming.take(snapshot);
  }

  /**
   * Step 3 of processing a Raft output: writes its entries, HardState and snapshot in one atomic
   * batch, which is durable afterwards if the output requires it.
   *
   * If only the commit index changes, and the output's committed entries reach that index, nothing
   * is written here. The batch that applies those entries raises the stored commit index to the
   * applied one anyway. That saves a write, and the stored commit index is never behind the applied
   * one.
   */
  persist(output: RaftOutput, staged: StagedSnapshot | null): Pending {
    const { persistOps } = output;
    const operations = staged === null ? persistOps : { ...persistOps, snapshot: staged };
    return isPersistEmpty(operations) || isCoveredByApply(output) ? null : this.#write(operations);
  }

  async #write(operations: PersistOperations): Promise<void> {
    const { storage, stateMachine, peers, listener, metrics, clock, crashPoint } =
      this.#dependencies;
    const { snapshot: staged } = operations;
    crashPoint("node-before-persist");
    const startMs = clock.now();
    metrics.diskTime.begin(startMs);
    await storage.writeBatch(operations);
    const endMs = clock.now();
    metrics.diskTime.end(endMs);
    this.#observePersist((endMs - startMs) / 1000);
    const last = operations.entries.at(-1);
    if (last !== undefined) {
      this.#dependencies.onLogSynced?.({ lastIndex: last.index, startMs, endMs });
    }
    crashPoint("node-after-persist");
    if (operations.mustSync) {
      this.#durableTerm = operations.hardState?.term ?? this.#durableTerm;
    }
    if (staged !== null) {
      stateMachine.installed(staged.metadata.index);
      peers.update(staged.memberBook);
      listener.installed(staged.metadata.index);
      this.#dependencies.marks?.applied(staged.metadata.index);
    }
  }

  /**
   * Step 4 of processing a Raft output: sends, in order, the messages that had to wait until the
   * output's entries and HardState were durable.
   */
  sendPersistedMessages(output: RaftOutput): void {
    if (!output.outboundMessages.some(isPersisted)) {
      return;
    }
    this.#dependencies.crashPoint("node-before-send-persisted");
    this.#sendAll(output, isPersisted);
  }

  /**
   * Step 5 of processing a Raft output: applies the committed entries and writes the results in one
   * batch. The state machine may stop before the last entry to bound the memory of a batch, and the
   * rest then follows in further batches. Without that bound, a node that ran out of memory once
   * would do so again at each start. After a crash between two batches, the applied index is that
   * of the first batch. Whatever does not fit into this turn's slice of time is postponed.
   */
  applyCommittedEntries(entries: readonly Entry[]): Pending {
    return entries.length === 0 ? null : this.#applyEntries(entries);
  }

  async #applyEntries(committed: readonly Entry[]): Promise<void> {
    const { clock, marks, queries, slice, postpone } = this.#dependencies;
    for (let rest = committed; rest[0] !== undefined;) {
      if (slice.isUsedUp) {
        slice.postponed();
        postpone(rest);
        return;
      }
      const reading = queries?.close() ?? null;
      if (reading !== null) {
        await reading;
      }
      const firstIndex = rest[0].index;
      const lastIndex = firstIndex <= this.#singlyThrough ? firstIndex : (marks?.next ?? Infinity);
      const offered = firstOf(rest, Math.min(lastIndex - firstIndex + 1, slice.entriesMax));
      const commands = offered.filter(
        (entry) => isCommand(entry) && entry.index > this.#machineSkipThrough,
      );
      const startMs = clock.now();
      const stateWrites: KeyValueWrite[] = [];
      slice.beginBatch();
      const results = await this.#applyCommands(commands, stateWrites, slice.isTimeUp);
      const next = commands[results.length];
      // The state machine may have stopped before the last command; `next` is the first command
      // that it has not applied. Write all entries before `next` in this batch, so that those that
      // are not commands (such as configuration changes) need no batch of their own.
      const entries = next === undefined ? offered : firstOf(offered, next.index - firstIndex);
      await this.#writeApplied({ entries, commands, results, stateWrites, startMs });
      slice.endBatch({ offered: offered.length, applied: entries.length });
      marks?.applied(firstIndex + entries.length - 1);
      queries?.open();
      rest = rest.slice(entries.length);
    }
  }

  /**
   * Replays the log into a state machine with its own store, up to the node's applied index. Must
   * be called once, before the first output of the Raft algorithm is processed.
   *
   * @throws RaftError STATE_MACHINE if the log no longer reaches back to the machine's index.
   */
  async replay(): Promise<void> {
    const { storage, stateMachine } = this.#dependencies;
    const appliedIndex = storage.appliedIndex();
    let next = stateMachine.appliedIndex() + 1;
    if (next === INITIAL_SNAPSHOT_INDEX && storage.firstIndex() === INITIAL_SNAPSHOT_INDEX + 1) {
      // A new cluster begins with an empty snapshot, which an empty state machine already matches.
      next += 1;
    }
    while (next <= appliedIndex) {
      const read = storage.entries(next, appliedIndex + 1, REPLAY_BYTES_MAX);
      if (read.kind !== "entries") {
        throw new RaftError(
          `the state machine has applied only up to index ${next - 1}, but the log begins at ${storage.firstIndex()}: restore the machine's own store or replace this member`,
          { code: "STATE_MACHINE", rejection: "log compacted" },
        );
      }
      const end = next + read.entries.length;
      let commands: readonly Command[] = read.entries.filter(isCommand);
      while (next < end) {
        const results = await this.#applyCommands(commands, []);
        commands = commands.slice(results.length);
        next = commands[0]?.index ?? end;
        stateMachine.applied(next - 1);
      }
    }
  }

  /**
   * Writes the commands' changes, the configuration and the applied index in one batch, then
   * answers the proposals.
   */
  async #writeApplied(batch: AppliedBatch): Promise<void> {
    const { storage, stateMachine, peers, listener, metrics, clock, crashPoint, slice } =
      this.#dependencies;
    const writeStartMs = clock.now();
    const ticksEach = slice.ticksOf(writeStartMs - batch.startMs) / (batch.results.length || 1);
    const last = batch.entries.at(-1);
    assert(last !== undefined, "a batch of committed entries holds at least one");
    const configuration = this.#applyConfiguration(batch.entries);
    crashPoint("node-before-apply");
    metrics.diskTime.begin(writeStartMs);
    await storage.apply({
      appliedIndex: last.index,
      appliedTerm: last.term,
      stateWrites: batch.stateWrites,
      confState: configuration?.confState ?? null,
      memberBook: configuration?.memberBook ?? null,
    });
    const endMs = clock.now();
    metrics.diskTime.end(endMs);
    this.#observeApply((endMs - batch.startMs) / 1000);
    crashPoint("node-after-apply");
    stateMachine.applied(last.index);
    if (configuration !== null) {
      peers.update(configuration.memberBook);
    }
    crashPoint("node-before-answer");
    listener.applied(listApplied(batch), ticksEach);
  }

  /**
   * Applies the configuration changes among the entries and returns the resulting configuration, or
   * null if there were no changes. Entries are told apart by their type, never by being empty: an
   * empty normal entry has no effect, but an empty ConfChangeV2 ends a joint configuration.
   */
  #applyConfiguration(entries: readonly Entry[]): AppliedConfiguration | null {
    const { storage } = this.#dependencies;
    let applied: AppliedConfiguration | null = null;
    for (const entry of entries) {
      switch (entry.type) {
        case "normal":
          break;
        case "confChange":
        case "confChangeV2": {
          const before: MemberBook = applied?.memberBook ?? storage.memberBook();
          applied =
            entry.type === "confChange"
              ? this.applyConfChange(entry, before)
              : this.applyConfChangeV2(entry, before);
          break;
        }
        default:
          assertNever(entry.type);
      }
    }
    return applied;
  }

  /** Applies a change of one member. The result is written with the rest of the batch. */
  applyConfChange(entry: Entry, before: MemberBook): AppliedConfiguration {
    return this.#bringIntoForce(entry, decodeConfChange("confChange", entry.data), before);
  }

  /**
   * Applies a ConfChangeV2, which changes several members. An empty one leaves a joint
   * configuration.
   */
  applyConfChangeV2(entry: Entry, before: MemberBook): AppliedConfiguration {
    return this.#bringIntoForce(entry, decodeConfChange("confChangeV2", entry.data), before);
  }

  #bringIntoForce(
    entry: Entry,
    change: ConfChangeRequest,
    before: MemberBook,
  ): AppliedConfiguration {
    this.#lateCommits.reset();
    const confState = this.#dependencies.configuration.applyConfChange(change);
    return {
      confState,
      memberBook: updateMemberBook(before, { index: entry.index, change, confState }),
    };
  }

  #applyCommands(
    commands: readonly Command[],
    stateWrites: KeyValueWrite[],
    isTimeUp?: () => boolean,
  ): Promise<readonly CommandResult[]> {
    const wasStored = (commands[0]?.index ?? 0) <= this.#singlyThrough;
    return applyCommands(commands, { stateWrites, wasStored, isTimeUp }, this.#dependencies);
  }

  #sendAll(output: RaftOutput, isDue: (message: OutboundMessage) => boolean): void {
    for (const outbound of output.outboundMessages) {
      const { message } = outbound;
      if (
        isDue(outbound) &&
        !this.#lateCommits.holdBack(message) &&
        !this.#spare.holdBack(message)
      ) {
        this.#sendNow(message);
      }
    }
    // The messages leave now, so that the peers work on them while this node writes or applies.
    this.#dependencies.transport.flush?.();
  }

  #sendNow(message: Message): void {
    const { transport, outgoing } = this.#dependencies;
    if (message.type === "snapshot") {
      outgoing.send(message);
      return;
    }
    this.#countSent(message.type);
    transport.send(message);
  }
}

const REPLAY_BYTES_MAX = 8 * 1024 * 1024;

/**
 * Returns true if a Raft output needs no write of its own before its committed entries are applied.
 * That is so if only a new commit index would be written, without fsync, and the entries reach that
 * index, because applying them stores the commit index too. If some are postponed, the algorithm
 * asks for that index to be stored again.
 */
function isCoveredByApply({ persistOps, snapshot, committedEntries }: RaftOutput): boolean {
  const { entries, hardState, commitIndex, mustSync } = persistOps;
  const lastApplied = committedEntries.at(-1)?.index ?? 0;
  return (
    !mustSync &&
    snapshot === null &&
    entries.length === 0 &&
    lastApplied > 0 &&
    Math.max(hardState?.commit ?? 0, commitIndex ?? 0) <= lastApplied
  );
}

function isImmediate({ requirePersistence }: OutboundMessage): boolean {
  return !requirePersistence;
}

function isPersisted({ requirePersistence }: OutboundMessage): boolean {
  return requirePersistence;
}

/** Returns the first `count` items, without a copy if those are all of them. */
function firstOf<Item>(items: readonly Item[], count: number): readonly Item[] {
  return count >= items.length ? items : items.slice(0, count);
}

function isCommand(entry: Entry): boolean {
  return entry.type === "normal" && entry.data.length > 0;
}

/**
 * Pairs each entry with its command's result. Entries and commands are both in log order, so one
 * pass is enough.
 */
function listApplied({ entries, commands, results }: AppliedBatch): readonly AppliedEntry[] {
  let at = 0;
  return entries.map((entry) => {
    if (commands[at]?.index !== entry.index) {
      return { entry, result: null };
    }
    const result = results[at] ?? null;
    at += 1;
    return { entry, result };
  });
}
