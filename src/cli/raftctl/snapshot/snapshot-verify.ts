import { tmpdir } from "node:os";
import { readObject } from "../../../backup/adapters/snapshot-object.ts";
import { type ArchiveFolder, type SnapshotEntry } from "../../../backup/archive/archive-index.ts";
import { listTimedArchive } from "../../../backup/archive/list-archive.ts";
import { historiesOf, type History, reachesOf } from "../../../backup/archive/histories.ts";
import type { TimelineText } from "../../../backup/archive/timeline.ts";
import { readHash } from "../../../backup/snapshot-hash.ts";
import type { SavedMachine } from "../../../model/saved-machine.ts";
import { restoredHash } from "../../../snapshot-files/scratch-store.ts";
import type { Snapshot } from "../../../snapshot-files/snapshot.ts";
import { EXIT_CODE, type ExitCode } from "../../exit-codes.ts";
import {
  newestFirst,
  openHistory,
  openIndexedState,
  withoutRemovedArchive,
} from "./archived-state.ts";
import { checkContinuity } from "./archive-continuity.ts";
import { positionText } from "./custom-backups.ts";
import { CliError } from "../shell/cli-error.ts";
import type { CommandContext } from "../shell/context.ts";
import { progressNotes } from "../shell/progress-notes.ts";
import { findSavedFolder, whyNoSnapshot } from "./saved-folder.ts";
import { asCliError } from "./snapshot-status.ts";

/**
 * Runs `raftctl snapshot verify`. It does a test restore of the newest snapshot that was saved with
 * the cluster's hash of all keys, and of the backed-up changes that lead to it, and compares each
 * result with that hash. It also reads all files that a restore of the newest state needs, and
 * checks that no change file is lost.
 */
export async function snapshotVerify(context: CommandContext): Promise<ExitCode> {
  const { command, terminal, clock } = context;
  const [path = ""] = command.arguments;
  const parent = command.values.get("data-dir") ?? tmpdir();
  const begunMs = clock.now();
  const folder = await findSavedFolder(context, path);
  try {
    const found = await verify(context, { folder, parent });
    const seconds = Math.round((clock.now() - begunMs) / 1000);
    const replayed =
      found.replayedFrom === null ? "" : `, and so do the changes after ${found.replayedFrom}`;
    terminal.out(
      command.flags.has("json")
        ? JSON.stringify({ ...found, seconds })
        : `${found.path} restores to the cluster's hash at ${positionText(found)}${replayed}`,
    );
    return EXIT_CODE.ok;
  } catch (error) {
    throw asCliError(error, parent);
  }
}

interface Verified {
  readonly path: string;
  readonly revision: number;
  readonly stateMachine?: SavedMachine;
  readonly hash: number;
  readonly replayedFrom: string | null;
  readonly gaps: TimelineText["gaps"];
}

async function verify(
  context: CommandContext,
  { folder, parent }: { readonly folder: ArchiveFolder; readonly parent: string },
): Promise<Verified> {
  const { terminal, signal } = context;
  const { destination } = folder;
  // Print each message only once. The verification below searches the backup folder for its newest
  // state twice, and both searches may produce the same warnings.
  const noted = new Set<string>();
  const request = {
    signal,
    note: (sentence: string): void => {
      if (!noted.has(sentence)) {
        noted.add(sentence);
        terminal.note(sentence);
      }
    },
    progress: progressNotes(context),
  };
  const index = await listTimedArchive(folder);
  if (index.snapshots.length === 0) {
    throw new CliError(await whyNoSnapshot(folder), EXIT_CODE.configuration);
  }
  const listed = withoutRemovedArchive(historiesOf(index), request.note);
  const histories = await newestFirst(folder, listed, request);
  const { newest, history } = newestWithHash(histories) ?? {};
  if (newest === undefined || history === undefined) {
    throw new CliError(
      `${destination.locationOf(folder.key)} has no snapshot with a hash: save one to this folder first`,
      EXIT_CODE.configuration,
    );
  }
  const { revision } = newest;
  const key = `${folder.key}${newest.name}`;
  const path = destination.locationOf(key);
  const hash = await readHash(destination, key);
  const compare = async (snapshot: Snapshot, what: string): Promise<void> => {
    const found = await restoredHash({ snapshot, parent, signal });
    if (found !== hash) {
      const command = snapshot.custom === undefined ? "etcdctl endpoint hashkv" : "raftctl check";
      throw new CliError(
        `${what} restores to the hash ${found}, but the cluster had ${hash} at ${positionText({ ...snapshot, revision })}: save a new backup, and compare the members with ${command}`,
        EXIT_CODE.failure,
      );
    }
  };
  const saved = await readObject({ destination, key }, signal);
  await compare(saved, path);
  const gaps = await checkContinuity(folder, index, request.note);
  if (histories[0] !== history || history.timeline !== null) {
    // The folder may have a newer state than the snapshot that was just verified, so also read
    // every file that a restore of the newest state needs. The cluster's hash for that state is
    // unknown, but each file has a digest that is checked.
    await openIndexedState(folder, index, { ...request, target: { kind: "newest" } });
  }
  // As a second test, the verified snapshot's state is rebuilt from an earlier snapshot plus the
  // backed-up changes. Choose the timeline (an unbroken chain of such changes) for that, preferably
  // the snapshot's own. A new snapshot belongs to no timeline until the continuous backup has
  // noticed it. In that case try the newest timeline; comparing the result with the snapshot's hash
  // shows whether it was the right one.
  const archived = [history, ...histories].find(({ timeline }) => timeline !== null);
  const earlier = archived === undefined ? null : leadingTo(newest, archived);
  const { stateMachine } = saved;
  const result = {
    path,
    revision,
    hash,
    replayedFrom: null,
    gaps,
    ...(stateMachine && { stateMachine }),
  };
  if (earlier === null) {
    if (archived !== undefined && index.snapshots.some((one) => one.revision < revision)) {
      request.note(
        `the replay of changes was skipped, because the archive has no unbroken changes from an earlier snapshot up to revision ${revision}`,
      );
    }
    return result;
  }
  const target = { kind: "revision", revision } as const;
  const { snapshot, base } = await openHistory(folder, earlier, { ...request, target });
  if (archived === history) {
    await compare(snapshot, `${base} with its changes`);
  } else if ((await restoredHash({ snapshot, parent, signal })) !== hash) {
    terminal.note(
      `timeline ${earlier.timeline} has other data at revision ${revision}, so this snapshot is from another history, and no restore continues it with those changes`,
    );
    return result;
  }
  return { ...result, replayedFrom: base };
}

/**
 * Picks the snapshot to verify: the newest one that was saved with the cluster's hash of all keys.
 * Returns it with its history (the chain of backup files that it belongs to), or null if no
 * snapshot has a hash. `histories` are sorted newest first, but the snapshot need not be in the
 * first: a continuous backup may have the latest changes while a standalone snapshot is newer than
 * all of its snapshots.
 */
function newestWithHash(
  histories: readonly History[],
): { readonly newest: SnapshotEntry; readonly history: History } | null {
  const [first, ...others] = histories.flatMap((history) => {
    const newest = history.snapshots.findLast(({ hasHash }) => hasHash);
    return newest === undefined ? [] : [{ newest, history }];
  });
  if (first === undefined || first.history.timeline === null) {
    return first ?? null;
  }
  const { timeMs, revision } = first.newest;
  const later = others.find(
    ({ newest, history }) =>
      history.timeline === null && newest.timeMs >= timeMs && newest.revision > revision,
  );
  return later ?? first;
}

/**
 * Prepares a test that rebuilds a snapshot's revision from an earlier snapshot plus the backed-up
 * changes. Returns a copy of `history` (a chain of snapshots and change files) that keeps only the
 * snapshots before that revision, which forces a restore to replay changes. Returns null if the
 * revision cannot be reached that way.
 */
function leadingTo({ revision }: SnapshotEntry, history: History): History | null {
  const snapshots = history.snapshots.filter((one) => one.revision < revision);
  const earlier = { ...history, snapshots };
  return (reachesOf(earlier).at(-1)?.untilRevision ?? 0) >= revision ? earlier : null;
}
