import { HASH_SUFFIX, parseSnapshotName, REWOUND_SUFFIX } from "../snapshot-names.ts";
import { type ArchiveIndex, begunMs, type SnapshotEntry } from "./archive-index.ts";
import { filesAfter } from "./following-files.ts";
import { historiesOf, type History } from "./histories.ts";

/**
 * Returns the names of the files that no restore to `sinceMs` or later needs. A history (a set of
 * snapshots and change files that belong together) is kept from its newest snapshot that is at
 * least that old. It is not kept at all if it ended before such a snapshot of the archive.
 * Snapshots come first in the result, so that deleting in this order never leaves a snapshot
 * without the changes after it.
 */
export function outdatedNames(index: ArchiveIndex, sinceMs: number): readonly string[] {
  const old = index.snapshots.filter(({ timeMs }) => timeMs <= sinceMs);
  if (old.length === 0) {
    return [];
  }
  const keptMs = Math.max(...old.map(begunMs));
  const needed = new Set(
    historiesOf(index)
      .filter(({ untilMs }) => untilMs >= keptMs)
      .flatMap((history) => neededNames(history, sinceMs)),
  );
  // A marker file, which links a snapshot to archived changes, is written before its snapshot. A
  // recent marker without a snapshot is therefore kept.
  const isOrphan = (snapshot: string): boolean =>
    !needed.has(snapshot) && (parseSnapshotName(snapshot)?.timeMs ?? Infinity) < keptMs;
  return [
    ...old.filter(({ name }) => !needed.has(name)).flatMap(namesOf),
    ...index.files.filter(({ name }) => !needed.has(name)).map(({ name }) => name),
    ...index.markers.filter(({ snapshot }) => isOrphan(snapshot)).map(({ name }) => name),
  ];
}

function neededNames({ snapshots, files }: History, sinceMs: number): readonly string[] {
  const kept = snapshots.findLast(({ timeMs }) => timeMs <= sinceMs);
  const needed =
    kept === undefined
      ? [...snapshots, ...files]
      : [
          ...snapshots.filter((snapshot) => snapshot === kept || snapshot.timeMs > sinceMs),
          ...filesAfter(files, kept),
        ];
  return needed.map(({ name }) => name);
}

function namesOf({ name, hasHash, isRewound }: SnapshotEntry): readonly string[] {
  return [
    ...(hasHash ? [`${name}${HASH_SUFFIX}`] : []),
    name,
    ...(isRewound ? [`${name}${REWOUND_SUFFIX}`] : []),
  ];
}
