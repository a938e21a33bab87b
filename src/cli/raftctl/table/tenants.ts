import {
  ADMIN,
  BUCKETS,
  CLIENT,
  type CommandRow,
  EARLIER,
  ENCRYPTION,
  forTask,
  OPTIONAL_CLUSTER,
  REQUEST,
  TRANSFER_TIMEOUT,
} from "./row.ts";

const CREDENTIAL = ["admin-token", "members-ca", "users-ca", "all"] as const;

export const TENANT_COMMANDS: readonly CommandRow[] = forTask("Manage tenants and credentials", [
  {
    name: "tenant list",
    ...OPTIONAL_CLUSTER,
    options: ADMIN,
    summary: "show the tenants with their sizes and limits",
    details: "The list includes the retained data of deleted tenants.",
    examples: { "List the tenants of the cluster shared": "raftctl tenant list shared" },
    synonyms: "get ls show",
    run: async (context) => (await import("../tenant/tenant-list.ts")).tenantList(context),
  },
  {
    name: "tenant save",
    usage: "TENANT FILE",
    arguments: { min: 2, kinds: ["text", "path"] },
    options: ["data-dir", ...ENCRYPTION, ...BUCKETS, ...CLIENT],
    explains: {
      "data-dir":
        "the folder for temporary files (default: that of FILE if it is local and not encrypted, else the system's temporary folder)",
      timeout: TRANSFER_TIMEOUT,
    },
    summary: "back up the keys of one tenant",
    details:
      "TENANT is the name of its user, or its key prefix. FILE can also be s3://BUCKET/KEY, az://ACCOUNT/CONTAINER/KEY or gs://BUCKET/KEY.",
    examples: { "Save a tenant to a file": "raftctl tenant save team-a/vc1 vc1.snapshot" },
    synonyms: "backup dump snapshot",
    run: async (context) => (await import("../tenant/tenant-save.ts")).tenantSave(context),
  },
  {
    name: "tenant restore",
    usage: "TENANT [FILE]",
    arguments: { min: 1, kinds: ["text", "path"] },
    options: [
      "from-tenant",
      ...EARLIER,
      "keep-revision",
      "cancel",
      "skip-hash-check",
      "data-dir",
      "yes",
      "encryption-key",
      ...BUCKETS,
      ...CLIENT,
    ],
    explains: {
      "from-tenant": "the tenant to read from a cluster's backup (default: TENANT)",
      "keep-revision":
        "for a migration, keep the leases, and raise the revision no further than the backup's",
      cancel: "undo an unfinished restore; give no FILE then",
      timeout: TRANSFER_TIMEOUT,
    },
    summary: "replace the keys of one tenant with those of a backup",
    details: "FILE is a snapshot of raftctl or etcd, or a FOLDER/ of backups.",
    examples: {
      "Restore a tenant from its own snapshot": "raftctl tenant restore team-a/vc1 vc1.snapshot",
      "Set a tenant back to a certain time":
        "raftctl tenant restore team-a/vc1 backups/ --to-time 2026-03-10T14:31:59Z",
    },
    synonyms: "fill import load",
    run: async (context) => (await import("../tenant/tenant-restore.ts")).tenantRestore(context),
  },
  {
    name: "tenant export",
    usage: "TENANT ETCD-FILE",
    arguments: { min: 2, kinds: ["text", "path"] },
    options: [...ENCRYPTION, ...BUCKETS, ...CLIENT],
    explains: { timeout: TRANSFER_TIMEOUT },
    summary: "save the keys of one tenant in etcd's format",
    details: "etcdutl can restore the file.",
    examples: { "Take a tenant to etcd": "raftctl tenant export team-a/vc1 etcd.snapshot" },
    run: async (context) => (await import("../tenant/tenant-export.ts")).tenantExport(context),
  },
  {
    name: "tenant delete",
    usage: "TENANT",
    arguments: { min: 1, kinds: ["text"] },
    options: ["yes", ...ADMIN],
    timeoutSeconds: 60,
    summary: "delete the retained data of a deleted tenant",
    details: "This deletes its keys and leases for good. The tenant's user must be deleted first.",
    examples: { "Delete a former tenant's keys": "raftctl tenant delete team-a/vc1" },
    synonyms: "del drop purge remove rm",
    run: async (context) => (await import("../tenant/tenant-delete.ts")).tenantDelete(context),
  },
  {
    name: "user add",
    usage: "USER",
    arguments: { min: 1, kinds: ["text"] },
    options: ["admin-token-file", ...CLIENT],
    explains: { "admin-token-file": "the file with the admin token for --endpoint" },
    summary: "add a user, such as the first one without the operator",
    details:
      "The password is read from standard input. The user named root gets the role root, and can then manage users and roles with etcdctl. With the operator, declare a RaftUser instead.",
    examples: {
      "Add root to a new cluster":
        "raftctl user add root --endpoint 10.0.0.1:2379 --admin-token-file token <password.txt",
    },
    synonyms: "create new",
    run: async (context) => (await import("../tenant/user-add.ts")).userAdd(context),
  },
  {
    name: "user remove",
    usage: "USER",
    arguments: { min: 1, kinds: ["text"] },
    options: ["yes", ...ADMIN],
    summary: "remove a managed user that has no RaftUser",
    details: "A restored backup can bring back such a user. Its data is kept.",
    examples: { "Remove a user": "raftctl user remove team-a/vc1" },
    synonyms: "del delete drop rm",
    run: async (context) => (await import("../tenant/user-remove.ts")).userRemove(context),
  },
  {
    name: "rotate",
    usage: "[CREDENTIAL...]",
    arguments: { min: 0, kinds: [CREDENTIAL, CREDENTIAL, CREDENTIAL] },
    options: ["continue", "skip-client-wait", "cancel", "yes", ...REQUEST],
    explains: {
      cancel: "end the rotation without revoking the old credentials",
      timeout: "how long to wait until the rotation ends or needs your confirmation",
    },
    timeoutSeconds: 900,
    summary: "replace the admin token or a CA without an outage",
    details:
      "CREDENTIAL is admin-token, members-ca, users-ca or all. Without an argument, the command shows the progress.",
    examples: {
      "Begin to replace the admin token": "raftctl rotate admin-token",
      "Revoke the old token, once all clients have the new one": "raftctl rotate --continue",
    },
    run: async (context) => (await import("../rotate/rotate.ts")).rotate(context),
  },
]);
