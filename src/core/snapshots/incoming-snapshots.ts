import type {
  LogIndex,
  MessageOf,
  NodeId,
  Snapshot,
  SnapshotMetadata,
  Term,
} from "../../raft/index.ts";
import type { StateMachine, StateStage } from "../../state-machine/types.ts";
import { StateMachineError } from "../../state-machine/errors.ts";
import type { MemberBook, StagedSnapshot, StagedState, Storage } from "../../storage/types.ts";
import { endChunks } from "../../transport/chunks.ts";
import { SNAPSHOT_CHUNK_BYTES_MAX, type SnapshotTransfer } from "../../transport/types.ts";
import { assert } from "../../utils/assert.ts";
import type { Clock } from "../../utils/clock.ts";
import type { CrashPointHook } from "../../utils/crash-point.ts";
import { FORMAT_VERSION_FIRST } from "../../model/format-versions.ts";
import type { Logger } from "../../utils/logger.ts";
import type { NodeMetrics } from "../node-metrics.ts";
import type { NodeCrashPoint } from "../crash-points.ts";
import { RaftError } from "../errors.ts";
import { SkippableChunks } from "./skippable-chunks.ts";
import { decodeSnapshotDescription } from "./snapshot-description.ts";
import type { SnapshotSpace } from "./snapshot-space.ts";
import { untilAborted } from "../requests/until-aborted.ts";

type SnapshotMessage = MessageOf<"snapshot">;

/** A complete and verified snapshot. Its holder must either discard or install it. */
interface Arrived {
  readonly message: SnapshotMessage;
  /**
   * The snapshot's data, written to disk but not installed yet; null if nothing was written,
   * because this node has already applied the snapshot's index.
   */
  readonly staged: { readonly snapshot: StagedSnapshot; readonly state: StagedState } | null;
}

/** A snapshot transfer that is being received, from its first chunk to its last. */
interface Receiving {
  readonly message: SnapshotMessage;
  readonly progress: { bytes: number };
  readonly abort: AbortController;
  /**
   * Resolves when the incoming snapshot transfer has ended and no longer holds resources. It never
   * rejects.
   */
  ended: Promise<void>;
}

/** A snapshot that a peer is sending now. */
export interface IncomingSnapshot {
  readonly from: NodeId;
  readonly index: LogIndex;
  readonly bytesReceived: number;
}

export interface IncomingSnapshotsDependencies {
  readonly storage: Pick<Storage, "appliedIndex" | "isStateMissing" | "stage">;
  readonly space: Pick<SnapshotSpace, "use">;
  readonly stateMachine: Pick<StateMachine, "applySnapshot">;
  readonly crashPoint: CrashPointHook<NodeCrashPoint>;
  /**
   * Called when a snapshot has arrived, to wake the run loop so that it passes the snapshot's
   * message to the algorithm.
   */
  readonly arrived: () => void;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly metrics: NodeMetrics;
}

/**
 * Snapshots that peers send. They are staged while the node keeps running:
 *
 *     receiving --all chunks verified--> arrived --message stepped--> offered --accepted--> taken
 *         |--cut, bad, replaced-->x         |--replaced-->x              '--ignored-->x
 *
 * Only one is received at a time; a newer one replaces it. x: the staged data is discarded, and
 * nothing else has changed. The node stops only after a failed write, as everywhere in the store,
 * or if its state machine lacks the code for the snapshot, because no later one would fit either.
 */
export class IncomingSnapshots {
  readonly #dependencies: IncomingSnapshotsDependencies;
  #receiving: Receiving | null = null;
  #arrived: Arrived | null = null;
  #offered: Arrived | null = null;
  #isClosed = false;
  #unreadable: StateMachineError | null = null;

  constructor(dependencies: IncomingSnapshotsDependencies) {
    this.#dependencies = dependencies;
  }

  /**
   * Receives a peer's snapshot. Resolves when it is written to disk and verified, and its message
   * is about to be passed to the Raft algorithm.
   *
   * @throws SnapshotDescriptionError; RaftError TRANSPORT if it is replaced or not newer than the
   * current one, STOPPED; errors of its chunks or of the state machine's check.
   */
  async receive(
    transfer: SnapshotTransfer,
    options: { readonly signal: AbortSignal },
  ): Promise<void> {
    const abort = new AbortController();
    const receiving: Receiving = {
      message: transfer.message,
      progress: { bytes: 0 },
      abort,
      ended: Promise.resolve(),
    };
    const before = this.#takePlace(receiving);
    const received = this.#receive(transfer, {
      before,
      progress: receiving.progress,
      signal: AbortSignal.any([options.signal, abort.signal]),
    });
    receiving.ended = received.then(
      () => undefined,
      () => undefined,
    );
    try {
      await received;
    } finally {
      if (this.#receiving === receiving) {
        this.#receiving = null;
      }
    }
  }

  /** The snapshot that is being received; null if there is none. */
  get current(): IncomingSnapshot | null {
    if (this.#receiving === null) {
      return null;
    }
    const { message, progress } = this.#receiving;
    return { from: message.from, index: indexOf(message), bytesReceived: progress.bytes };
  }

  /**
   * True if no snapshot is being received, and no received snapshot is waiting for the Raft
   * algorithm to accept or ignore it.
   */
  get isIdle(): boolean {
    return this.#receiving === null && this.#arrived === null && this.#offered === null;
  }

  /**
   * Returns the Raft message of a snapshot that has been fully received, to be passed to the Raft
   * algorithm, or null if there is none. Once the algorithm's next output has been processed, call
   * `settle`, which discards the snapshot if it was not accepted.
   *
   * @throws StateMachineError NEWER_FORMAT if the state machine could not read a snapshot.
   */
  offer(): SnapshotMessage | null {
    if (this.#unreadable !== null) {
      throw this.#unreadable;
    }
    assert(this.#offered === null, "one snapshot is offered at a time");
    this.#offered = this.#arrived;
    this.#arrived = null;
    return this.#offered?.message ?? null;
  }

  /**
   * Returns the received, not yet installed data of the snapshot that the Raft algorithm has
   * accepted.
   */
  take(snapshot: Snapshot): StagedSnapshot {
    const staged = this.#offered?.staged ?? null;
    this.#offered = null;
    assert(
      staged !== null && isSame(staged.snapshot.metadata, snapshot.metadata),
      "the snapshot at index {} was accepted without its state",
      snapshot.metadata.index,
    );
    return staged.snapshot;
  }

  /**
   * Discards the received snapshot that was last passed to the Raft algorithm, unless the algorithm
   * accepted it. It is called once the algorithm's next Ready has been processed.
   */
  settle(): void {
    const offered = this.#offered;
    this.#offered = null;
    if (offered !== null) {
      this.#discard(offered, "the algorithm did not need it");
    }
  }

  /**
   * Cancels the current snapshot transfer, and resolves when it has stopped writing. Data that was
   * received but not installed is deleted when the storage is next opened.
   */
  async close(): Promise<void> {
    this.#isClosed = true;
    this.#receiving?.abort.abort(
      new RaftError("the node is stopping and accepts no snapshot", { code: "STOPPED" }),
    );
    await this.#receiving?.ended;
  }

  /**
   * Makes `receiving` the one snapshot transfer that this node receives, and cancels the previous
   * one. Resolves when the previous transfer has released its resources.
   *
   * @throws RaftError TRANSPORT if a newer snapshot is being received, STOPPED if the node is
   * stopping.
   */
  #takePlace(receiving: Receiving): Promise<void> {
    if (this.#isClosed) {
      throw new RaftError("the node is stopping and accepts no snapshot", { code: "STOPPED" });
    }
    const before = this.#receiving;
    if (before !== null) {
      if (isOlder(receiving.message, before.message)) {
        throw new RaftError(
          `the snapshot at index ${indexOf(receiving.message)} of term ${receiving.message.term} is refused: a newer one, at index ${indexOf(before.message)} of term ${before.message.term}, is being received`,
          { code: "TRANSPORT" },
        );
      }
      before.abort.abort(
        new RaftError(
          `the snapshot at index ${indexOf(before.message)} is replaced by one at index ${indexOf(receiving.message)}`,
          { code: "TRANSPORT" },
        ),
      );
    }
    this.#receiving = receiving;
    return before?.ended ?? Promise.resolve();
  }

  async #receive(
    { message, chunks }: SnapshotTransfer,
    {
      before,
      progress,
      signal,
    }: {
      readonly before: Promise<void>;
      readonly progress: { bytes: number };
      readonly signal: AbortSignal;
    },
  ): Promise<void> {
    const { storage, arrived, clock, logger, metrics } = this.#dependencies;
    const startMs = clock.now();
    const facts = { from: message.from, index: indexOf(message) };
    logger.info("a snapshot is being received", facts);
    let outcome: "arrived" | "failed" = "failed";
    try {
      await before;
      signal.throwIfAborted();
      const memberBook = decodeSnapshotDescription(message.snapshot.data);
      // The Raft algorithm would ignore a snapshot whose index is already applied, so writing it to
      // disk is useless. Its sender learns this node's position from the algorithm's response.
      const isKnown =
        indexOf(message) <= storage.appliedIndex() && storage.isStateMissing?.() !== true;
      const state = isKnown
        ? null
        : await this.#stage(countChunks(untilAborted(chunks, signal), progress), {
            index: indexOf(message),
            memberBook,
          });
      const { metadata } = message.snapshot;
      this.#replaceArrived({
        message,
        staged:
          state === null
            ? null
            : { state, snapshot: { metadata, memberBook, generation: state.generation } },
      });
      outcome = "arrived";
      arrived();
    } catch (err) {
      logger.warn("a snapshot did not arrive", { ...facts, ...progress, err });
      if (err instanceof StateMachineError && err.code === "NEWER_FORMAT") {
        this.#unreadable = err;
        arrived();
      }
      throw err;
    } finally {
      this.#end(chunks);
      const seconds = (clock.now() - startMs) / 1000;
      metrics.snapshotsReceivedTotal.inc({ outcome });
      metrics.snapshotBytesReceivedTotal.inc(progress.bytes);
      if (outcome === "arrived") {
        logger.info("a snapshot has arrived", { ...facts, ...progress, seconds });
      }
    }
  }

  /**
   * Closes the stream of a snapshot's chunks in the background. This is not awaited, because a
   * stream that is waiting for its next chunk would not close before that chunk arrives.
   */
  #end(chunks: AsyncIterable<Uint8Array>): void {
    endChunks(chunks).catch((err: unknown) => {
      this.#dependencies.logger.debug("the chunks of a snapshot could not be closed", { err });
    });
  }

  /**
   * Writes a snapshot's chunks to disk as a staged state (a second copy of the state, not installed
   * yet).
   *
   * @throws the error of the chunks. Any staged data that remains is deleted when the storage is
   * next opened.
   */
  async #stage(
    chunks: AsyncIterable<Uint8Array>,
    { index, memberBook }: { readonly index: LogIndex; readonly memberBook: MemberBook },
  ): Promise<StagedState> {
    const { formatVersion = FORMAT_VERSION_FIRST } = memberBook;
    const { storage, space, stateMachine, crashPoint } = this.#dependencies;
    const reading = new SkippableChunks(chunks);
    const write = async (guard: (state: StateStage) => StateStage): Promise<StagedState> => {
      const state = await storage.stage({ formatVersion });
      crashPoint("node-before-stage");
      try {
        await stateMachine.applySnapshot(reading, { ...guard(state), formatVersion });
        crashPoint("node-after-stage");
        return state;
      } catch (error) {
        await this.#discardState(state);
        throw error;
      }
    };
    try {
      return await space.use(write, { index, skipRest: () => reading.skipRest() });
    } finally {
      this.#end(chunks);
    }
  }

  #replaceArrived(next: Arrived): void {
    const older = this.#arrived;
    this.#arrived = next;
    if (older !== null) {
      this.#discard(older, "a newer one has arrived");
    }
  }

  #discard({ message, staged }: Arrived, reason: string): void {
    this.#dependencies.logger.info("a snapshot is discarded", { index: indexOf(message), reason });
    if (staged !== null) {
      void this.#discardState(staged.state);
    }
  }

  /**
   * Deletes the data of a received snapshot that will not be installed, and only logs a failure.
   * That is enough, because a store that cannot write also fails the run loop's next write, and the
   * remaining data is deleted when the store is next opened.
   */
  async #discardState(state: StagedState): Promise<void> {
    try {
      await state.discard();
    } catch (err) {
      this.#dependencies.logger.error("the staged data of a snapshot cannot be deleted", { err });
    }
  }
}

async function* countChunks(
  chunks: AsyncIterable<Uint8Array>,
  progress: { bytes: number },
): AsyncIterable<Uint8Array> {
  for await (const chunk of chunks) {
    if (chunk.length > SNAPSHOT_CHUNK_BYTES_MAX) {
      throw new RaftError(
        `a chunk of a snapshot has ${chunk.length} bytes, allowed are ${SNAPSHOT_CHUNK_BYTES_MAX}`,
        { code: "TRANSPORT" },
      );
    }
    progress.bytes += chunk.length;
    yield chunk;
  }
}

function indexOf(message: SnapshotMessage): LogIndex {
  return message.snapshot.metadata.index;
}

/**
 * Compares two snapshots by term, then by index. An equal snapshot is not older, so a repeated
 * transfer replaces the one in progress.
 */
function isOlder(left: SnapshotMessage, right: SnapshotMessage): boolean {
  const order = (message: SnapshotMessage): readonly [Term, LogIndex] => [
    message.term,
    indexOf(message),
  ];
  const [leftTerm, leftIndex] = order(left);
  const [rightTerm, rightIndex] = order(right);
  return leftTerm < rightTerm || (leftTerm === rightTerm && leftIndex < rightIndex);
}

function isSame(left: SnapshotMetadata, right: SnapshotMetadata): boolean {
  return left.index === right.index && left.term === right.term;
}
