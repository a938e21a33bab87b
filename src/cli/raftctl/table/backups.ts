import { BUCKET_ACCESS } from "../shell/options.ts";
import {
  BUCKETS,
  CLIENT,
  type CommandRow,
  EARLIER,
  ENCRYPTION,
  forTask,
  JSON_LINES,
  JSON_OUTPUT,
  KUBERNETES,
  LOCAL,
  OPTIONAL_CLUSTER,
  REQUEST,
  TRANSFER_TIMEOUT,
  UNFINISHED_COPY,
} from "./row.ts";

const ONE_FILE = { usage: "FILE", arguments: { min: 1, kinds: ["path"] } } as const;
const ONE_FOLDER = { ...ONE_FILE, usage: "FOLDER/" } as const;

export const BACKUP_COMMANDS: readonly CommandRow[] = forTask("Back up and restore", [
  {
    name: "snapshot save",
    ...ONE_FILE,
    options: [
      "serializable",
      "keep",
      "keep-days",
      "keep-forever",
      "standby",
      "take-over",
      "abandoned",
      "accept-data-loss",
      ...ENCRYPTION,
      ...BUCKETS,
      ...CLIENT,
    ],
    explains: {
      "accept-data-loss": "with --abandoned, save even if some old volumes cannot be read",
      timeout: TRANSFER_TIMEOUT,
    },
    summary: "back up all keys and their history, or all rows",
    details:
      "FILE can be a file, s3://BUCKET/KEY, az://ACCOUNT/CONTAINER/KEY, gs://BUCKET/KEY, or - for standard output. If it ends with a slash, it is a FOLDER/ in which the snapshot gets a new name.",
    examples: {
      "Save a snapshot to a file": "raftctl snapshot save demo.snapshot",
      "Add a snapshot to a folder, and keep the newest seven":
        "raftctl snapshot save backups/ --keep 7",
    },
    synonyms: "backup create download dump make put store take write",
    run: async (context) => (await import("../snapshot/snapshot-save.ts")).snapshotSave(context),
  },
  {
    name: "snapshot keep",
    ...ONE_FILE,
    options: [...BUCKETS, ...JSON_OUTPUT],
    summary: "protect a snapshot from retention",
    details:
      "FILE is a snapshot in a backup folder. It is copied into the subfolder kept-forever/, which needs no encryption key.",
    examples: { "Keep a snapshot": "raftctl snapshot keep backups/20260310T030000Z-42.snapshot" },
    run: async (context) =>
      (await import("../snapshot/snapshot-keep.ts")).snapshotKeep(context, true),
  },
  {
    name: "snapshot release",
    ...ONE_FILE,
    options: [...BUCKETS, ...JSON_OUTPUT],
    summary: "let retention delete a kept snapshot again",
    details:
      "The snapshot moves from the subfolder kept-forever/ back into its backup folder. FILE may name it in either place.",
    examples: {
      "Release a snapshot": "raftctl snapshot release backups/20260310T030000Z-42.snapshot",
    },
    run: async (context) =>
      (await import("../snapshot/snapshot-keep.ts")).snapshotKeep(context, false),
  },
  {
    name: "snapshot folders",
    ...ONE_FOLDER,
    options: [...BUCKETS, ...JSON_OUTPUT],
    summary: "list the backup folders of the clusters that had one name",
    details:
      "FOLDER/ is PREFIX/NAMESPACE/NAME/ in a cluster's backup destination, with one subfolder for each cluster id. At most 20 are shown, with the newest first. No encryption key is needed.",
    examples: {
      "Find the folder of a lost cluster": "raftctl snapshot folders backups/default/demo/",
    },
    run: async (context) =>
      (await import("../snapshot/snapshot-folders.ts")).snapshotFolders(context),
  },
  {
    name: "snapshot status",
    ...ONE_FILE,
    options: ["skip-hash-check", "encryption-key", ...BUCKETS, ...JSON_OUTPUT],
    summary: "check a snapshot, and show its size and revision",
    examples: { "Check that a file is complete": "raftctl snapshot status demo.snapshot" },
    synonyms: "check describe get info inspect ls list show",
    run: async (context) =>
      (await import("../snapshot/snapshot-status.ts")).snapshotStatus(context),
  },
  {
    name: "snapshot restore",
    usage: "FILE [NAME]",
    arguments: { min: 1, kinds: ["path", "cluster"] },
    options: [
      ...EARLIER,
      "keep-revision",
      "raise-revision-above",
      "bump-revision",
      "users-from-backup",
      "in-place",
      "state-machine",
      "data-dir",
      "accept-data-loss",
      "skip-hash-check",
      "encryption-key",
      ...BUCKETS,
      ...JSON_OUTPUT,
      ...LOCAL,
    ],
    explains: {
      "data-dir":
        "restore into this folder as the volume of one member, instead of a local cluster",
      "state-machine":
        "the module that the restored cluster runs, which is checked against the backup first",
      "accept-data-loss": UNFINISHED_COPY,
      namespace: "the new cluster's namespace (default: default)",
      "users-from-backup":
        "for a cluster without an operator, keep the old credentials of the managed users instead of locking them",
    },
    summary: "create a new local cluster from a backup",
    details:
      "FILE is a snapshot of raftctl or etcd, or a FOLDER/ of backups. NAME must not be in use, and the default is demo. Start the new cluster with local up. It continues far above the revisions that clients have seen, and their leases end. In Kubernetes, use spec.bootstrap.restore instead.",
    examples: {
      "Restore a snapshot as the cluster back": "raftctl snapshot restore demo.snapshot back",
      "Restore the state at a certain time":
        "raftctl snapshot restore backups/ back --to-time 2026-03-10T14:31:59Z",
    },
    synonyms: "apply import load recover",
    run: async (context) =>
      (await import("../snapshot/snapshot-restore.ts")).snapshotRestore(context),
  },
  {
    name: "restore",
    ...OPTIONAL_CLUSTER,
    usage: "[NAME] [--from BACKUP]",
    options: [
      "from",
      ...EARLIER,
      "keep-revision",
      "users-from-backup",
      "dry-run",
      "yes",
      "down",
      "continue",
      "cancel",
      "skip-hash-check",
      "encryption-key",
      ...BUCKET_ACCESS,
      ...REQUEST,
    ],
    explains: {
      from: "a file or FOLDER/ of backups; in Kubernetes, a RaftBackup or a path in the backup destination (default there: the newest backup)",
      "to-time":
        "restore the state at this second of a continuous backup, such as 2026-03-10T14:31:59Z",
      "keep-revision":
        "continue at the backup's revision and keep its history; clients that watch or cache keys must then be restarted",
      "dry-run": "test the backup on a new volume and show the plan, but change nothing",
      continue: "follow and confirm the restore that is in progress",
      cancel: "end the restore that is in progress, unless the old cluster has been abandoned",
      timeout: "how long to wait for the preparation, and then for the new cluster",
    },
    timeoutSeconds: 3600,
    summary: "replace the data of a cluster by a backup",
    details:
      "The backup is first restored to a new volume while the cluster serves. The command then shows what would be lost, and asks for confirmation. The cluster keeps its name, address and certificates, and the old volumes are kept.",
    examples: {
      "Restore a snapshot into the local cluster demo": "raftctl restore demo --from demo.snapshot",
      "Take a cluster in Kubernetes back to a certain time":
        "raftctl restore prod --to-time 2026-03-10T14:31:59Z --context east",
    },
    run: async (context) => (await import("../restore/restore.ts")).restoreCluster(context),
  },
  {
    name: "snapshot verify",
    ...ONE_FOLDER,
    options: ["data-dir", "encryption-key", ...BUCKETS, ...JSON_OUTPUT],
    summary: "test the newest backup in a folder with a trial restore",
    details:
      "The backup is restored in a temporary folder, and compared with the hash that the cluster had.",
    examples: { "Test the newest backup": "raftctl snapshot verify backups/" },
    synonyms: "test trial validate",
    run: async (context) =>
      (await import("../snapshot/snapshot-verify.ts")).snapshotVerify(context),
  },
  {
    name: "trial-restore",
    ...OPTIONAL_CLUSTER,
    options: ["timeout", ...JSON_OUTPUT, "cluster", "namespace", ...KUBERNETES],
    explains: {
      cluster: "the name of a cluster in Kubernetes, like the argument NAME",
      timeout: "how long to wait for the result",
    },
    timeoutSeconds: 3600,
    summary: "test the newest backup of a cluster in Kubernetes",
    details:
      "The operator runs snapshot verify in a Job, with the settings of spec.backup. The exit code is 1 if the trial fails.",
    examples: { "Test a cluster's newest backup now": "raftctl trial-restore prod --context east" },
    run: async (context) => (await import("../backups/trial-restore.ts")).trialRestore(context),
  },
  {
    name: "snapshot export",
    usage: "FILE ETCD-FILE",
    arguments: { min: 2, kinds: ["path", "path"] },
    options: [
      ...EARLIER,
      "accept-data-loss",
      "skip-hash-check",
      ...ENCRYPTION,
      ...BUCKETS,
      ...JSON_OUTPUT,
    ],
    explains: { "accept-data-loss": UNFINISHED_COPY },
    summary: "convert a snapshot to etcd's format",
    details: "etcdutl can restore the new file, which is encrypted only with --recipient.",
    examples: { "Convert a snapshot": "raftctl snapshot export demo.snapshot etcd.snapshot" },
    synonyms: "convert",
    run: async (context) =>
      (await import("../snapshot/snapshot-export.ts")).snapshotExport(context),
  },
  {
    name: "archive",
    ...ONE_FOLDER,
    options: [
      "keep-days",
      "snapshot-hours",
      "buffer-dir",
      "buffer-mib",
      "listen",
      ...ENCRYPTION,
      ...BUCKETS,
      ...CLIENT,
    ],
    explains: { timeout: TRANSFER_TIMEOUT, json: JSON_LINES },
    summary: "run a continuous backup, for point-in-time recovery",
    details:
      "Every change is written to FOLDER/ within seconds, until Ctrl-C. The folder can be in a bucket, as in s3://BUCKET/FOLDER/, az://ACCOUNT/CONTAINER/FOLDER/ or gs://BUCKET/FOLDER/.",
    examples: { "Keep every change for a week": "raftctl archive backups/ --keep-days 7" },
    run: async (context) => (await import("../archive/archive.ts")).archive(context),
  },
  {
    name: "backups",
    usage: "[FOLDER/ | NAME]",
    arguments: { min: 0, kinds: ["path"] },
    options: ["encryption-key", ...BUCKETS, ...JSON_OUTPUT, "cluster", "namespace", ...KUBERNETES],
    explains: { cluster: "the name of a cluster in Kubernetes, like the argument NAME" },
    summary: "show which times can be restored",
    details:
      "The backups are those in a folder, or those of the cluster NAME in Kubernetes. The exit code is 1 if nothing can be restored.",
    examples: {
      "Look into a folder": "raftctl backups backups/",
      "Show the backups of a cluster in Kubernetes": "raftctl backups prod --context east",
    },
    run: async (context) => (await import("../backups/backups.ts")).backups(context),
  },
]);
