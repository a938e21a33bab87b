import { heldRevision, type HoldPolicy } from "../../model/history-holds.ts";
import { HistoryWindow } from "../../state-machine/kv/history-window.ts";
import type { KvStateMachine } from "../../state-machine/kv/kv-state-machine.ts";
import type { CompactionProgress } from "../../state-machine/kv/rows/compaction.ts";
import type { StorageSpace } from "../../storage/types.ts";
import type { Logger } from "../../utils/logger.ts";
import type { SharedHolds } from "./shared-holds.ts";

/** Compaction never waits while a volume has less free space than this many safety margins. */
const MARGINS_MIN = 2;
/** A wait is logged once it has lasted this long, because healthy readers cause short ones. */
const LOG_AFTER_MS = 30_000;

type Volume = Pick<StorageSpace, "freeBytes" | "marginBytes">;

export interface ReaderWaitDependencies {
  readonly holds: Pick<SharedHolds, "inForce" | "isCurrent" | "exchange">;
  readonly policy: () => HoldPolicy;
  readonly machine: Pick<KvStateMachine, "auth" | "storedBytes" | "bytesFreedBy">;
  /** Returns this member's volume, or undefined if it has no limit. */
  readonly volume: () => Volume | undefined;
  /** Returns the volumes of other members, which report them only when they are nearly full. */
  readonly otherVolumes: () => readonly Volume[];
  readonly logger: Pick<Logger, "info" | "warn">;
}

export interface HistoryLook {
  readonly atMs: number;
  readonly revision: number;
  /** The oldest revision whose rows are all still stored. */
  readonly swept: number;
  /** The revision up to which the history would be removed if there were no readers. */
  readonly due: number;
}

interface Wait {
  readonly sinceMs: number;
  /** The bytes that the volume could take when the wait began. */
  readonly roomBytes: number;
  reader: string;
  revision: number;
  isLogged: boolean;
}

/**
 * Decides how long the history is kept for the readers that hold it. An automatic compaction waits
 * as a whole, and of a client's compaction only the sweeps do. A wait may use
 * half of the room that a volume or a tenant has left, so that the other half is there for the
 * writes that arrive until the space is free again.
 */
export class ReaderWait {
  readonly #dependencies: ReaderWaitDependencies;
  readonly #lag = new HistoryWindow();
  #wait: Wait | null = null;
  #heldRevisions = 0;
  #limit = 0;
  #lastGivenUp = "";

  constructor(dependencies: ReaderWaitDependencies) {
    this.#dependencies = dependencies;
  }

  /** The number of revisions that are only kept for readers. */
  get heldRevisions(): number {
    return this.#heldRevisions;
  }

  /** Returns the work that must be done before `limit` can be relied on, or null if none is. */
  preparation(): (() => Promise<void>) | null {
    const { holds, policy } = this.#dependencies;
    return holds.isCurrent || policy().maxLagSeconds === 0 ? null : holds.exchange;
  }

  /** A volume of any member that has too little room for a wait, or undefined. */
  get lowVolume(): Volume | undefined {
    const { volume, otherVolumes } = this.#dependencies;
    return [volume(), ...otherVolumes()].find(
      (one) => one !== undefined && one.freeBytes < MARGINS_MIN * one.marginBytes,
    );
  }

  /** Returns the revision that the sweeps must not pass. It lags behind if a reader holds one. */
  sweepLimit({ revision, sweptRevision }: CompactionProgress): number {
    return this.#oldest(sweptRevision).revision >= revision ? Infinity : this.#limit;
  }

  /** Returns the revision up to which history may be removed. Call it about every second. */
  limit(look: HistoryLook): number {
    this.#limit = this.#decide(look);
    return this.#limit;
  }

  #oldest(swept: number): Pick<Wait, "reader" | "revision"> {
    return this.#dependencies.holds
      .inForce()
      .map((hold) => ({ reader: hold.name, revision: heldRevision(hold, swept) ?? Infinity }))
      .reduce((a, b) => (b.revision < a.revision ? b : a), { reader: "", revision: Infinity });
  }

  #decide(look: HistoryLook): number {
    const { policy, logger } = this.#dependencies;
    const { atMs, swept, due } = look;
    const { maxLagSeconds } = policy();
    const overdue = this.#lag.look(look, { maxAgeSeconds: maxLagSeconds, maxRevisions: 0 });
    const oldest = this.#oldest(swept);
    this.#heldRevisions = 0;
    if (oldest.revision >= due) {
      if (this.#wait?.isLogged === true) {
        logger.info("compaction no longer waits for a reader", { reader: this.#wait.reader });
      }
      this.#wait = null;
      return due;
    }
    const wait = (this.#wait ??= {
      ...oldest,
      sinceMs: atMs,
      roomBytes: this.#roomBytes(),
      isLogged: false,
    });
    Object.assign(wait, oldest);
    const shortage = this.#whyNoRoom(wait, due);
    if (shortage !== null || overdue > oldest.revision) {
      this.#giveUp(wait, shortage ?? `it is more than ${maxLagSeconds} seconds behind`);
    } else if (!wait.isLogged && atMs - wait.sinceMs >= LOG_AFTER_MS) {
      wait.isLogged = true;
      logger.info("compaction waits for a reader", oldest);
    }
    const limit = shortage === null ? Math.min(due, Math.max(oldest.revision, overdue)) : due;
    this.#heldRevisions = due - limit;
    return limit;
  }

  #giveUp(wait: Wait, reason: string): void {
    const { reader, revision } = wait;
    wait.isLogged = false;
    if (this.#lastGivenUp !== `${reader} ${revision}`) {
      this.#lastGivenUp = `${reader} ${revision}`;
      const fields = { reader, revision, reason };
      this.#dependencies.logger.warn("compaction stops waiting for a reader", fields);
    }
  }

  #roomBytes(): number {
    const volume = this.#dependencies.volume();
    return volume === undefined ? Infinity : volume.freeBytes - volume.marginBytes;
  }

  #whyNoRoom({ roomBytes }: Wait, due: number): string | null {
    const { machine } = this.#dependencies;
    if (this.lowVolume !== undefined || this.#roomBytes() < roomBytes / 2) {
      return "a volume is getting full";
    }
    const { state } = machine.auth;
    for (const name of state.users.keys()) {
      const prefix = state.tenantOf(name)?.prefix;
      const { storageBytes } = state.limitsOf(name);
      if (prefix !== undefined && storageBytes > 0) {
        const heldBytes = machine.bytesFreedBy(prefix, due);
        if (heldBytes > 0 && heldBytes >= storageBytes - (machine.storedBytes(prefix) ?? 0)) {
          return `the tenant ${name} is getting close to its storage limit`;
        }
      }
    }
    return null;
  }
}
