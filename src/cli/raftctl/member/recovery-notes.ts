/** What the two recovery commands say about revisions and backups. */
import { folderOfBackup } from "../backups/backup-folders.ts";
import type { RaftBackup } from "../../../operator/backup/raft-backup.ts";
import type { RaftCluster } from "../../../operator/crd/api-types.ts";

/** What a recovery does to the revision. A custom state machine has `none`. */
export type RevisionOutlook =
  | { readonly kind: "raised" }
  | { readonly kind: "kept"; readonly because: string }
  | { readonly kind: "closed" }
  | { readonly kind: "none" };

export const KEPT_ON_REQUEST: RevisionOutlook = {
  kind: "kept",
  because: "--keep-revision is given",
};

export function keptWarning(because: string): string {
  return `WARNING: The revision is not raised, because ${because}. The revisions of lost writes will be used again, so restart all clients that watch or cache keys after the recovery.`;
}

export function revisionNotes(outlook: RevisionOutlook): readonly string[] {
  switch (outlook.kind) {
    case "raised":
      return [
        "the revision will be raised and the history compacted, so that clients read everything again",
      ];
    case "kept":
      return [keptWarning(outlook.because)];
    case "closed":
      return ["a mirror has closed the cluster, so it stays closed and keeps its revision"];
    default:
      return [
        "the log index will be raised, so that the ids of lost commands are not handed out again; a state machine with keepsOwnStore keeps its index",
      ];
  }
}

export interface NewerBackup {
  /** Says how far the backup and the survivor reach. */
  readonly comparison: string;
  /** The options with which `restore` chooses this backup. Each one has a space before it. */
  readonly options: string;
}

/** Returns the newest backup of this cluster if it reaches further than the survivor, or null. */
export function newerBackup(
  { status }: RaftCluster,
  backups: readonly RaftBackup[],
  survivor: {
    readonly clusterId: string;
    readonly podName: string;
    readonly revision: number;
    readonly unit?: string;
  },
): NewerBackup | null {
  // The revisions in the backups of an earlier cluster of this name say nothing about this one.
  const isOwn = (folder = ""): boolean => folder.endsWith(`/${survivor.clusterId}/`);
  const periods = isOwn(status?.archive?.folder)
    ? [...(status?.archive?.periods ?? []), ...(status?.archive?.byRevisionOnly ?? [])]
    : [];
  const [newest] = [
    ...periods.map(({ untilRevision }) => ({
      name: "the continuous backup",
      options: "",
      revision: untilRevision,
    })),
    ...backups
      .filter((backup) => isOwn(folderOfBackup(backup)?.path))
      .map(({ metadata, status: saved }) => ({
        name: `the backup ${metadata.name}`,
        options: ` --from ${metadata.name}`,
        revision: saved?.revision ?? 0,
      })),
  ].toSorted((one, other) => other.revision - one.revision);
  const { unit = "revision" } = survivor;
  return newest !== undefined && newest.revision > survivor.revision
    ? {
        comparison: `${newest.name} reaches ${unit} ${newest.revision}, but ${survivor.podName} has only applied ${unit} ${survivor.revision}`,
        options: newest.options,
      }
    : null;
}
