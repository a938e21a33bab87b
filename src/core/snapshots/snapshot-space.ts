import type { LogIndex, StepResult } from "../../raft/index.ts";
import type { StateStage } from "../../state-machine/types.ts";
import { FULL_VOLUME_EVENTS, noSpaceForSnapshot } from "../../storage/space/full-volume.ts";
import type { Storage } from "../../storage/types.ts";
import type { Clock } from "../../utils/clock.ts";
import type { CrashPointHook } from "../../utils/crash-point.ts";
import type { Logger } from "../../utils/logger.ts";
import { pause } from "../../utils/pause.ts";
import type { NodeCrashPoint } from "../crash-points.ts";
import { RaftError } from "../errors.ts";

/**
 * While a member receives a snapshot and still has its old state, this much of its volume must stay
 * free, as a multiple of the volume's margin (its reserve of free space). It is above 1 because
 * with less than one margin free, all members would refuse writes during the transfer.
 */
const SECOND_COPY_MARGINS = 5 / 4;
/**
 * While a member receives a snapshot and has no old state that it could delete, this much of its
 * volume must stay free, as a multiple of the volume's margin (its reserve of free space). RocksDB
 * needs some free space to merge files, and so do clients' deletions.
 */
const ONLY_COPY_MARGINS = 3 / 4;

const WAIT_MS = 200;
const WAITS_MAX = 50;

export interface SnapshotSpaceDependencies {
  readonly storage: Pick<Storage, "space" | "appliedIndex" | "giveUpState" | "isStateMissing">;
  readonly core: { giveUpState(): StepResult };
  /** Runs a task in the run loop, at a moment when nothing else is being written. */
  readonly loopTasks: (task: () => Promise<void>) => Promise<void>;
  readonly crashPoint: CrashPointHook<NodeCrashPoint>;
  readonly clock: Pick<Clock, "after">;
  readonly logger: Logger;
}

/** The snapshot that needs the space. */
export interface SpaceRequest {
  readonly index: LogIndex;
  /** Reads the rest of the snapshot, and rejects unless all of it has arrived. */
  readonly skipRest: () => Promise<void>;
}

/**
 * Finds space on the volume for a snapshot that a peer sends. If the volume cannot hold two copies
 * of the state, this member deletes its own copy, which is outdated and about to be replaced.
 * Otherwise the member could never catch up.
 *
 * A transfer that runs out of space is read to its end without being stored, and then fails. The
 * sender retries by itself, and by then the space has been freed.
 */
export class SnapshotSpace {
  readonly #mayGiveUpState: boolean;
  readonly #dependencies: SnapshotSpaceDependencies;

  constructor(
    options: { readonly mayGiveUpState: boolean },
    dependencies: SnapshotSpaceDependencies,
  ) {
    this.#mayGiveUpState = options.mayGiveUpState;
    this.#dependencies = dependencies;
  }

  /**
   * Runs `stage`, a callback that writes a received snapshot to disk, and checks the volume's free
   * space before each of its writes. If space runs out, this member deletes its outdated state if
   * it may, so that the sender's next attempt can succeed.
   *
   * @throws RaftError STORAGE if the volume has no space; the errors of `stage` and `skipRest`.
   */
  async use<T>(
    stage: (guard: (state: StateStage) => StateStage) => Promise<T>,
    { index, skipRest }: SpaceRequest,
  ): Promise<T> {
    const freeBytesBefore = this.#dependencies.storage.space?.()?.freeBytes ?? 0;
    try {
      await this.#check();
      return await stage((state) => ({
        write: async (writes) => {
          await this.#check();
          await state.write(writes);
        },
      }));
    } catch (error) {
      if (error instanceof NoSpaceError && this.#isKept) {
        // The sender may have damage that it has not found yet, and this member the last good copy.
        // Only a complete transfer shows that the state can be replaced.
        await skipRest();
        if (!this.#hasGainedSpace(freeBytesBefore)) {
          await this.#giveUpState(index);
        }
      }
      throw error;
    }
  }

  /**
   * True while this member still has its applied state and is allowed to delete it to make space
   * for an incoming snapshot.
   */
  get #isKept(): boolean {
    const { storage } = this.#dependencies;
    return (
      this.#mayGiveUpState &&
      storage.giveUpState !== undefined &&
      storage.isStateMissing?.() === false
    );
  }

  /** If the volume was enlarged during a transfer, the next one may fit beside the state. */
  #hasGainedSpace(freeBytesBefore: number): boolean {
    const space = this.#dependencies.storage.space?.();
    return space !== undefined && space.freeBytes > freeBytesBefore + space.marginBytes;
  }

  /**
   * Throws if the volume has too little free space to continue writing a received snapshot. If this
   * member has no old state that it could delete, it first waits a while, because more space may
   * appear: the estimate of free space counts new writes twice until the volume is measured again,
   * and the files of a deleted state are removed in the background.
   */
  async #check(): Promise<void> {
    const { storage, clock } = this.#dependencies;
    for (let waits = 0; ; waits += 1) {
      const space = storage.space?.();
      const margins = this.#isKept ? SECOND_COPY_MARGINS : ONLY_COPY_MARGINS;
      if (space === undefined || space.freeBytes >= space.marginBytes * margins) {
        return;
      }
      if (this.#isKept || waits === WAITS_MAX) {
        throw new NoSpaceError(noSpaceForSnapshot(space, this.#advice()), { code: "STORAGE" });
      }
      await pause(WAIT_MS, null, clock);
    }
  }

  #advice(): string {
    const { storage } = this.#dependencies;
    if (this.#isKept) {
      return "this member gives up its outdated state to make space, if that is still necessary";
    }
    return storage.isStateMissing?.() === true
      ? "wait until the space of the old state is free, or enlarge the volume"
      : "enlarge the volume";
  }

  async #giveUpState(index: LogIndex): Promise<void> {
    const { storage, core, loopTasks, crashPoint, logger } = this.#dependencies;
    await loopTasks(async () => {
      // Check again that the applied state may be deleted to make space for a snapshot. While this
      // task waited for the run loop, the node may have become a candidate, or another task may
      // have deleted the state already. During the transfer, another leader may also have brought
      // the state beyond the snapshot, which then says nothing about the copies of newer values.
      const isOutdated = storage.appliedIndex() < index;
      if (!this.#isKept || !isOutdated || core.giveUpState().kind === "ignored") {
        return;
      }
      crashPoint("node-before-give-up");
      await storage.giveUpState?.();
      crashPoint("node-after-give-up");
      logger.warn(FULL_VOLUME_EVENTS.stateGivenUp);
    });
  }
}

class NoSpaceError extends RaftError {}
