import {
  type ArchiveIndex,
  type ChangeFileEntry,
  indexBeside,
  parseChangeFile,
  type Place,
  sortedFiles,
  type UnplacedFileEntry,
  withPlaces,
} from "./archive-index.ts";
import { withCheckedTimes } from "./checked-times.ts";
import {
  FolderContents,
  type ListedFile,
  type ListedFolder,
  singleFiles,
} from "./folder-contents.ts";
import { containedIn, Landmarks, SpanFolder } from "./spans.ts";

/** Lists an archive's folder, and checks the times in its names. @throws BackupError */
export async function listTimedArchive(folder: ListedFolder): Promise<ArchiveIndex> {
  return withCheckedTimes(await listArchive(folder), Date.now());
}

/**
 * Lists an archive's folder and builds its index from the names alone. Files with unknown names are
 * ignored. Use `listTimedArchive` wherever times matter.
 *
 * @throws BackupError
 */
export async function listArchive(folder: ListedFolder): Promise<ArchiveIndex> {
  return await indexOf(await FolderContents.of(folder));
}

interface Selection {
  /** Only the change files whose names follow this are listed. */
  readonly after?: string;
  /** Entries of an earlier index that stand in for the change files up to `after`. */
  readonly known?: readonly ChangeFileEntry[];
  /** Files that must not become part of a span. */
  readonly single?: readonly Place[];
  /** Is asked once about each file. A file that it rejects is treated as if it did not exist. */
  readonly includes?: (file: ListedFile) => boolean;
}

/** Builds the index of a folder, and folds a long archive into spans. @throws BackupError */
export async function indexOf(
  contents: FolderContents,
  { after = "", known = [], single = [], includes = () => true }: Selection = {},
): Promise<ArchiveIndex> {
  const beside = indexBeside([...contents.others.values()].filter(includes));
  const spans = new SpanFolder(
    new Landmarks({ ...beside, files: [...beside.receipts, ...single] }),
  );
  const unplaced: UnplacedFileEntry[] = [];
  const asListed = [...known];
  const isKnown = containedIn(known.filter(({ name }) => name > after));
  await contents.visitChangeFiles(after, (listed) => {
    const file = includes(listed) ? parseChangeFile(listed) : null;
    if (file !== null && !("place" in file)) {
      unplaced.push(file);
    } else if (file !== null && !contents.isLong) {
      asListed.push(file);
    } else if (file !== null && !isKnown(file)) {
      spans.add(file);
    }
  });
  const entries = [...asListed, ...spans.finish()];
  // Where one run branches off another is only known now. The few spans with such a point are
  // listed again.
  const landmarks = new Landmarks({
    snapshots: [...beside.snapshots, ...startsOf(unplaced)],
    files: [...beside.receipts, ...entries.flatMap(forkOf)],
  });
  const files: (ChangeFileEntry | UnplacedFileEntry)[] = unplaced;
  for (const entry of entries) {
    if (entry.span === undefined || !landmarks.isIn(entry)) {
      files.push(entry);
      continue;
    }
    const parts = new SpanFolder(landmarks);
    for await (const file of singleFiles(contents.folder, [entry])) {
      parts.add(file);
    }
    parts.finish().forEach((part) => files.push(part));
  }
  return { ...beside, files: withPlaces(sortedFiles(files)) };
}

/** Returns the file that a run continues, and the next one, which the run does not share. */
function forkOf({
  place: { parent },
}: ChangeFileEntry): readonly { run: string; number: number }[] {
  return parent === null ? [] : [parent, { run: parent.run, number: parent.number + 1 }];
}

/** Returns where each archiver of release 0.3.0 began, since it may continue a later release. */
function startsOf(
  files: readonly UnplacedFileEntry[],
): readonly { revision: number; timeMs: number }[] {
  const firsts = new Map(files.toReversed().map((file) => [file.writer, file]));
  return [...firsts.values()].map(({ first, untilMs }) => ({
    revision: first - 1,
    timeMs: untilMs,
  }));
}
