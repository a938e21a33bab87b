import { mkdtemp, rm } from "node:fs/promises";
import { join } from "node:path";
import type { TimelineText } from "../../src/backup/archive/timeline.ts";
import { RaftNodeProcess } from "./raft-node-process.ts";
import { type RaftctlOptions, runRaftctl, startRaftctl } from "./raftctl-child.ts";

export interface Restore {
  /** A snapshot file, or a folder with a slash at its end. */
  readonly source: string;
  /** The default is the newest state. */
  readonly revision?: number;
  /** The folder in which the new volume is made. */
  readonly folder: string;
  /** The age identity file, if the backup is encrypted. */
  readonly encryptionKey?: string;
  /** The options of the new member. */
  readonly args?: readonly string[];
  /** The default is `--keep-revision`, which custom state machines and old releases refuse. */
  readonly options?: readonly string[];
  /** Other builds than this package's. */
  readonly programs?: { readonly raftctl: string; readonly node: string };
}

/**
 * Restores a backup as a user does, and gives `read` the only member of the new cluster. The member
 * and its volume are removed afterwards.
 *
 * @throws Error if the restore fails, or if the member does not become ready.
 */
export async function withRestoredNode<T>(
  { source, revision, folder: parent, programs, encryptionKey, options, args = [] }: Restore,
  read: (node: RaftNodeProcess) => Promise<T>,
): Promise<T> {
  const folder = await mkdtemp(join(parent, "restored-"));
  let node: RaftNodeProcess | null = null;
  try {
    const until = revision === undefined ? [] : [`--to-revision=${revision}`];
    const keep = options ?? ["--keep-revision"];
    await runRaftctl(
      ["snapshot", "restore", source, `--data-dir=${join(folder, "data")}`, ...until, ...keep],
      { folder, encryptionKey, ...(programs && { program: programs.raftctl }) },
    );
    node = await RaftNodeProcess.start({
      folder,
      args,
      ...(programs && { program: programs.node }),
    });
    await node.lead({ clusterId: "restored" });
    return await read(node);
  } finally {
    await node?.stop();
    await rm(folder, { recursive: true, force: true });
  }
}

/** The ranges of revisions that `raftctl backups` shows as restorable from a folder. */
export async function restorablePeriods(
  source: string,
  options: RaftctlOptions,
): Promise<TimelineText["periods"]> {
  const { code, stdout, stderr } = await startRaftctl(["backups", source, "--json"], options)
    .finished;
  // The exit code is 1 if nothing can be restored yet.
  if (stdout === "" || (code !== 0 && code !== 1)) {
    throw new Error(`raftctl backups ${source} exited with ${code}: ${stderr.trim()}`);
  }
  return (JSON.parse(stdout) as TimelineText).periods;
}
