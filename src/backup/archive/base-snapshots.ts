import { hasCode } from "../backup-error.ts";
import { isUnreadable } from "../unreadable-file.ts";
import { readHash } from "../snapshot-hash.ts";
import { baseMarkerName, parseSnapshotName } from "../snapshot-names.ts";
import { SKEW_MAX_MS } from "../wrong-clocks.ts";
import { type ArchiveFolder, begunMs, type SnapshotEntry } from "./archive-index.ts";
import { type ChangeSource, SourceError, type WallClock } from "./change-source.ts";
import { writeOnce } from "./file-buffer.ts";
import type { ChangeRecorder, ProvedConnection } from "./change-recorder.ts";
import type { History } from "./histories.ts";
import type { KnownIndex, OwnHistory } from "./known-index.ts";

/**
 * The time in a snapshot's file name may be up to this much later than the moment whose state the
 * snapshot holds.
 */
const NAMED_LATER_MS = 2000;

interface Dependencies {
  readonly source: ChangeSource;
  readonly folder: ArchiveFolder;
  readonly known: KnownIndex;
  readonly clock: Pick<WallClock, "now">;
  readonly recorder: Pick<ChangeRecorder, "proved" | "acceptBase">;
}

/**
 * Decides on top of which snapshots a restore may apply an archiver's changes, and records each
 * such snapshot in a small marker file. The cluster id and the revision are not enough to decide
 * that, since a snapshot may have been saved before or after the members' volumes were rolled back.
 */
export class BaseSnapshots {
  readonly #dependencies: Dependencies;
  /**
   * The names of the marker files (which link a snapshot to archived changes) that must not be
   * written, because the snapshot's data differs from the archived data.
   */
  readonly #rejected = new Set<string>();

  constructor(dependencies: Dependencies) {
    this.#dependencies = dependencies;
  }

  /**
   * Saves a snapshot on top of which the changes now being archived can be restored, and returns
   * its location.
   * @throws SourceError, BackupError
   */
  async save(signal: AbortSignal): Promise<string> {
    const proved = this.#proved();
    // The member must still have the archived history when the snapshot's state is fixed, so this
    // is checked both before the snapshot starts and in the callback. The callback also writes the
    // marker file that links the snapshot to the archived changes. It runs before the snapshot is
    // written, so that a crash cannot leave a complete snapshot without that link.
    const { source, clock } = this.#dependencies;
    const begun = async (name: string): Promise<void> => {
      await this.#proved(proved.run).connection.observe([]);
      await this.#mark(name, proved);
    };
    return await source.saveSnapshot(signal, begun, () => clock.now());
  }

  /**
   * Returns the time of the newest snapshot of a history, or 0 if it has none. A time in the future
   * does not count, or no further snapshot would be saved or adopted until then.
   */
  newestMs({ snapshots }: History): number {
    return Math.max(0, ...snapshots.map(({ timeMs }) => (this.#isPast(timeMs) ? timeMs : 0)));
  }

  #isPast(timeMs: number): boolean {
    return timeMs <= this.#dependencies.clock.now() + SKEW_MAX_MS;
  }

  /**
   * Looks for new snapshots that another program has saved from the same history of the cluster's
   * data, and writes a marker file for each, so that restores may start from it.
   *
   * @throws SourceError, BackupError
   */
  async adopt(history: OwnHistory): Promise<void> {
    const [first] = history.files;
    const firstMs = first !== undefined && this.#isPast(first.untilMs) ? first.untilMs : 0;
    const newestMs = Math.max(firstMs, this.newestMs(history));
    const candidates = this.#dependencies.known.index.snapshots.filter(
      ({ name, hasHash, revision, timeMs }) =>
        hasHash &&
        timeMs > newestMs &&
        this.#isPast(timeMs) &&
        revision >= (first?.first ?? 0) - 1 &&
        !this.#rejected.has(baseMarkerName(name, history.run)),
    );
    for (const snapshot of candidates) {
      const proved = this.#proved(history.run);
      const belongs = await this.#belongs(snapshot, history, proved);
      if (belongs === true) {
        await this.#mark(snapshot.name, proved);
      } else if (belongs === false) {
        this.#rejected.add(baseMarkerName(snapshot.name, history.run));
      }
    }
  }

  /**
   * Returns whether the snapshot holds a state that the cluster had in the archived `history`, so
   * that the history's changes can be restored on top of it. Returns null if that cannot be decided
   * now.
   */
  async #belongs(
    snapshot: SnapshotEntry,
    history: OwnHistory,
    proved: ProvedConnection,
  ): Promise<boolean | null> {
    const { source, folder } = this.#dependencies;
    let saved: number;
    try {
      if ((await source.clusterOf(snapshot.name)) !== proved.clusterId) {
        return false;
      }
      saved = await readHash(folder.destination, `${folder.key}${snapshot.name}`);
    } catch (error) {
      if (hasCode(error, "DAMAGED", "MISSING")) {
        return false;
      }
      if (!isUnreadable(error)) {
        throw error;
      }
      // An archiver that only has the public encryption key cannot read the snapshot's hash. The
      // snapshot is then accepted if the archiver saw the cluster at the snapshot's revision when
      // it was saved, and is otherwise left undecided.
      return wasObserved(snapshot, history) || null;
    }
    const hash = await this.#proved(proved.run).connection.hash(snapshot.revision);
    return hash === null ? wasObserved(snapshot, history) || null : hash === saved;
  }

  async #mark(snapshot: string, proved: ProvedConnection): Promise<void> {
    const { folder, known, recorder } = this.#dependencies;
    const { run } = proved;
    recorder.acceptBase(proved, parseSnapshotName(snapshot)?.revision ?? Infinity);
    const name = baseMarkerName(snapshot, run);
    await writeOnce(folder.destination, `${folder.key}${name}`, Buffer.from(`${run}\n`));
    known.marked({ name, snapshot, run });
  }

  /**
   * Returns the connection over which changes are being recorded. Its member is known to have the
   * archived history.
   *
   * @throws SourceError if there is no such connection, or if changes no longer go to the sequence
   * of files named `run`.
   */
  #proved(run?: string): ProvedConnection {
    const { proved } = this.#dependencies.recorder;
    if (proved === null || (run !== undefined && proved.run !== run)) {
      throw new SourceError("the connection to the cluster was interrupted");
    }
    return proved;
  }
}

/**
 * True if the archiver polled the cluster without a break around the start of the snapshot, and the
 * cluster had the snapshot's revision at that time. This check is used instead of comparing
 * `HashKV` results once the revision is compacted.
 */
function wasObserved(snapshot: SnapshotEntry, { files }: History): boolean {
  const fromMs = begunMs(snapshot) - NAMED_LATER_MS;
  const around = files.filter(
    ({ sinceMs, untilMs }) => untilMs >= fromMs && sinceMs <= snapshot.timeMs,
  );
  const [first, last] = [around[0], around.at(-1)];
  return (
    first !== undefined &&
    last !== undefined &&
    first.sinceMs <= fromMs &&
    last.untilMs >= snapshot.timeMs &&
    around.every(({ sinceMs }, at) => sinceMs <= (around[at - 1]?.untilMs ?? Infinity)) &&
    first.first - 1 <= snapshot.revision &&
    snapshot.revision <= last.last
  );
}
