import { hasCode } from "../backup-error.ts";
import { HASH_SUFFIX, REWOUND_SUFFIX } from "../snapshot-names.ts";
import { type ArchiveFolder, begunMs, type ChangeFileEntry } from "./archive-index.ts";
import { singleFiles } from "./folder-contents.ts";
import type { Outdated } from "./outdated.ts";

const DELETIONS_AT_ONCE = 16;
/** Deleting gives up after this many refusals, since a retention policy may refuse thousands. */
export const REFUSALS_MAX = 100;

/**
 * Deletes the outdated files of an archive, and yields their names a few at a time. Change files
 * come last, so that no snapshot, marker or receipt is left without the changes that it refers to.
 * A file that the destination refuses to delete, as under a legal hold, stops no others.
 *
 * @throws BackupError at once for a failure, and at the end for the first refusal.
 */
export async function* deleteOutdated(
  folder: ArchiveFolder,
  outdated: Outdated,
): AsyncGenerator<readonly string[], void, void> {
  const deleter = new Deleter(folder);
  /** The change files from this time on stay, because a snapshot that stays is marked for them. */
  let neededMs = Infinity;
  const markers = new Set(outdated.markers);
  for (const snapshot of outdated.snapshots.toSorted((a, b) => a.timeMs - b.timeMs)) {
    const { name, hasHash, isRewound } = snapshot;
    const own = [...markers].filter((marker) => marker.snapshot === name);
    own.forEach((marker) => markers.delete(marker));
    const beside = [hasHash && `${name}${HASH_SUFFIX}`, isRewound && `${name}${REWOUND_SUFFIX}`];
    const gone = await deleter.delete([name]);
    yield gone;
    if (gone.length > 0) {
      yield await deleter.delete(beside.filter((one) => one !== false));
    }
    // Without its markers, a snapshot that stays does not look as if it had lost its changes.
    const unmarked = await deleter.delete(own.map((marker) => marker.name));
    yield unmarked;
    if (gone.length === 0 && unmarked.length < own.length) {
      neededMs = Math.min(neededMs, begunMs(snapshot));
    }
  }
  // Each kind of file has its own limit of refusals, or a policy that protects the newer snapshots
  // would keep the oldest change files for ever.
  deleter.resetLimit();
  for (const name of [...[...markers].map((marker) => marker.name), ...outdated.others]) {
    yield await deleter.delete([name]);
  }
  deleter.resetLimit();
  yield* deleteFiles(
    deleter,
    outdated.files.filter(({ untilMs }) => untilMs < neededMs),
  );
  deleter.throwIfRefused();
}

async function* deleteFiles(
  deleter: Deleter,
  entries: readonly ChangeFileEntry[],
): AsyncGenerator<readonly string[], void, void> {
  let names: string[] = [];
  for (const entry of entries) {
    for await (const { name } of deleter.hasGivenUp ? [] : singleFiles(deleter.folder, [entry])) {
      if (names.push(name) === DELETIONS_AT_ONCE) {
        const gone = await deleter.delete(names);
        names = [];
        yield gone;
        // The rest of a span is probably protected too.
        if (gone.length === 0) {
          break;
        }
      }
    }
  }
  yield await deleter.delete(names);
}

class Deleter {
  readonly folder: ArchiveFolder;
  #firstRefusal: Error | null = null;
  #refusals = 0;

  constructor(folder: ArchiveFolder) {
    this.folder = folder;
  }

  get hasGivenUp(): boolean {
    return this.#refusals >= REFUSALS_MAX;
  }

  resetLimit(): void {
    this.#refusals = 0;
  }

  /** Deletes files in parallel, and returns the names of those that are gone. */
  async delete(names: readonly string[]): Promise<readonly string[]> {
    const tried = this.hasGivenUp ? [] : names;
    const results = await Promise.all(tried.map((name) => this.#deleteOne(name)));
    return tried.filter((_, at) => results[at]);
  }

  throwIfRefused(): void {
    if (this.#firstRefusal !== null) {
      throw this.#firstRefusal;
    }
  }

  async #deleteOne(name: string): Promise<boolean> {
    try {
      await this.folder.destination.delete(`${this.folder.key}${name}`);
      return true;
    } catch (error) {
      if (!hasCode(error, "DENIED")) {
        throw error;
      }
      this.#firstRefusal ??= error;
      this.#refusals += 1;
      return false;
    }
  }
}
