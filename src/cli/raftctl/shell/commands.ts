/** The table of raftctl's commands: name, options and help text. */
export const COMMAND_NAMES = [
  "local up",
  "local stop",
  "local get",
  "local env",
  "local scale",
  "local delete",
  "kv put",
  "kv get",
  "kv del",
  "kv compact",
  "propose",
  "query",
  "snapshot save",
  "snapshot status",
  "snapshot restore",
  "snapshot export",
  "snapshot verify",
  "archive",
  "backups",
  "tenant save",
  "tenant restore",
  "tenant export",
  "user remove",
  "member list",
  "member read",
  "member recover",
  "recover",
  "status",
  "check",
  "ui",
  "force-delete",
  "demo",
] as const;

/** Commands by their names in etcdctl. */
export const ALIASES: Readonly<Record<string, CommandName>> = {
  put: "kv put",
  get: "kv get",
  del: "kv del",
};

export type CommandName = (typeof COMMAND_NAMES)[number];

export type OptionName =
  | "file"
  | "data-dir"
  | "bump-revision"
  | "to-revision"
  | "to-time"
  | "timeline"
  | "from-tenant"
  | "skip-hash-check"
  | "detach"
  | "state-machine"
  | "dir"
  | "namespace"
  | "cluster"
  | "endpoint"
  | "endpoints"
  | "cacert"
  | "cert"
  | "key"
  | "insecure-skip-tls-verify"
  | "login"
  | "password"
  | "admin-endpoint"
  | "admin-token-file"
  | "prefix"
  | "keys-only"
  | "print-value-only"
  | "raw"
  | "limit"
  | "serializable"
  | "encryption-key"
  | "recipient"
  | "s3-endpoint"
  | "s3-virtual-host"
  | "s3-sse"
  | "s3-kms-key-id"
  | "keep"
  | "keep-days"
  | "snapshot-hours"
  | "buffer-dir"
  | "buffer-mib"
  | "listen"
  | "timeout"
  | "no-wait"
  | "yes"
  | "from"
  | "replicas"
  | "watch"
  | "interval"
  | "port"
  | "no-open"
  | "kubernetes"
  | "kubeconfig"
  | "context"
  | "user"
  | "as"
  | "server"
  | "json";

export interface OptionSpec {
  readonly type: "string" | "boolean";
  readonly short?: string;
  readonly placeholder?: string;
  readonly help: string;
}

export const OPTIONS: Readonly<Record<OptionName, OptionSpec>> = {
  file: {
    type: "string",
    short: "f",
    placeholder: "FILE",
    help: "the file to read, or - for standard input",
  },
  "data-dir": {
    type: "string",
    placeholder: "DIR",
    help: "the folder of one node's volume, instead of a local cluster; for verify and tenant, a scratch folder",
  },
  "to-revision": {
    type: "string",
    placeholder: "N",
    help: "the state at this revision, as far back as the history in the file or the folder",
  },
  "to-time": {
    type: "string",
    placeholder: "TIME",
    help: "from FOLDER/, the state at this second, such as 2026-03-10T14:31:59Z",
  },
  timeline: {
    type: "string",
    placeholder: "NAME",
    help: "from FOLDER/, use this timeline of those that backups shows, instead of the newest",
  },
  "from-tenant": {
    type: "string",
    placeholder: "TENANT",
    help: "take the keys of this tenant from a cluster's backup (default: the same one)",
  },
  "bump-revision": {
    type: "string",
    placeholder: "N",
    help: "start N revisions later, so that clients that saw newer revisions reload",
  },
  "skip-hash-check": {
    type: "boolean",
    help: "the file was copied from an etcd's member/snap/db, so it has no digest",
  },
  detach: {
    type: "boolean",
    help: "run it in the background, and return once it is ready",
  },
  "state-machine": {
    type: "string",
    placeholder: "MODULE",
    help: "a JavaScript module with your own state machine, instead of keys and values",
  },
  dir: {
    type: "string",
    placeholder: "DIR",
    help: "the folder of all local clusters (default $RAFTCTL_DIR, else ~/.raftctl)",
  },
  namespace: {
    type: "string",
    short: "n",
    placeholder: "NAME",
    help: "the cluster's namespace (default: default; in Kubernetes, that of the context)",
  },
  cluster: {
    type: "string",
    placeholder: "NAME",
    help: "the cluster's name, if there are several (default: the one that is running)",
  },
  endpoint: {
    type: "string",
    placeholder: "HOST:PORT",
    help: "the client address of a member, instead of a local cluster; several separated by commas",
  },
  endpoints: {
    type: "string",
    placeholder: "HOST:PORT",
    help: "the same as --endpoint, as in etcdctl (default $ETCDCTL_ENDPOINTS if there is no local cluster)",
  },
  cacert: {
    type: "string",
    placeholder: "FILE",
    help: "use TLS, and trust the CAs in this file (default $ETCDCTL_CACERT, or for a local cluster its own)",
  },
  cert: {
    type: "string",
    placeholder: "FILE",
    help: "use TLS with this client certificate (default $ETCDCTL_CERT)",
  },
  key: { type: "string", placeholder: "FILE", help: "the key of --cert (default $ETCDCTL_KEY)" },
  "insecure-skip-tls-verify": {
    type: "boolean",
    help: "use TLS, and accept any certificate of the server",
  },
  login: {
    type: "string",
    placeholder: "NAME[:PASSWORD]",
    help: "the user to log in as (default $ETCDCTL_USER, or for a local cluster or one in Kubernetes its owner)",
  },
  password: {
    type: "string",
    placeholder: "PASSWORD",
    help: "the password of --login (default $ETCDCTL_PASSWORD, which other users of the machine cannot see)",
  },
  "admin-endpoint": {
    type: "string",
    placeholder: "HOST:PORT",
    help: "the admin address of a member, instead of a local cluster; several separated by commas",
  },
  "admin-token-file": {
    type: "string",
    placeholder: "FILE",
    help: "the file with the token for --admin-endpoint",
  },
  prefix: { type: "boolean", help: "all keys that begin with KEY" },
  "keys-only": { type: "boolean", help: "print only the keys" },
  "print-value-only": { type: "boolean", help: "print only the values" },
  raw: { type: "boolean", help: "print the bytes of the value unchanged, without a line end" },
  limit: { type: "string", placeholder: "N", help: "the maximum number of keys with --prefix" },
  serializable: {
    type: "boolean",
    help: "read the member's own state, which may be outdated",
  },
  "encryption-key": {
    type: "string",
    placeholder: "PATH",
    help: "encrypt and decrypt backups with this age identity file, or folder of keys (default $RAFT_ENCRYPTION_KEY)",
  },
  recipient: {
    type: "string",
    placeholder: "AGE1...",
    help: "encrypt new files to this age public key, too; several separated by commas",
  },
  "s3-endpoint": {
    type: "string",
    placeholder: "URL",
    help: "the server of s3://BUCKET/KEY (default $AWS_ENDPOINT_URL, else AWS)",
  },
  "s3-virtual-host": {
    type: "boolean",
    help: "with --s3-endpoint, connect to BUCKET.HOST instead of HOST/BUCKET",
  },
  "s3-sse": {
    type: "string",
    placeholder: "KIND",
    help: "have the S3 server encrypt new objects: AES256, aws:kms or aws:kms:dsse",
  },
  "s3-kms-key-id": {
    type: "string",
    placeholder: "KEY",
    help: "the ID, ARN or alias of the KMS key for new objects (implies --s3-sse aws:kms)",
  },
  keep: {
    type: "string",
    placeholder: "N",
    help: "then delete all but the N newest snapshots in FOLDER/",
  },
  "keep-days": {
    type: "string",
    placeholder: "N",
    help: "delete backups in FOLDER/ that are older than N days, but never the newest",
  },
  "snapshot-hours": {
    type: "string",
    placeholder: "N",
    help: "save a snapshot once the newest one in FOLDER/ is N hours old (default 24)",
  },
  "buffer-dir": {
    type: "string",
    placeholder: "DIR",
    help: "where changes wait while FOLDER/ cannot be reached (default: a temporary folder)",
  },
  "buffer-mib": {
    type: "string",
    placeholder: "N",
    help: "the size of that buffer (default 2048)",
  },
  listen: {
    type: "string",
    placeholder: "[HOST]:PORT",
    help: "serve /status, /metrics and /healthz there",
  },
  timeout: {
    type: "string",
    placeholder: "SECONDS",
    help: "time limit for the whole command (default 10; local up, stop, scale and delete 120; recover 600); for check, how long to wait for a member without progress (default 120)",
  },
  "no-wait": { type: "boolean", help: "return at once, without waiting until it is done" },
  from: { type: "string", placeholder: "POD", help: "the survivor, whose data the cluster keeps" },
  yes: { type: "boolean", help: "do it without asking" },
  replicas: { type: "string", placeholder: "N", help: "the number of members, from 1 to 9" },
  watch: { type: "boolean", short: "w", help: "keep the output up to date until Ctrl-C" },
  interval: {
    type: "string",
    placeholder: "SECONDS",
    help: "time between two updates with --watch (default 1; in Kubernetes 2)",
  },
  port: {
    type: "string",
    placeholder: "N",
    help: "the port of the page on this machine (default: any free one)",
  },
  "no-open": { type: "boolean", help: "only print the address, and open no browser" },
  kubernetes: {
    type: "boolean",
    help: "a cluster in Kubernetes, with the settings of kubectl (default for kubectl raft)",
  },
  kubeconfig: {
    type: "string",
    placeholder: "FILE",
    help: "the kubeconfig to use (default $KUBECONFIG, else ~/.kube/config)",
  },
  context: { type: "string", placeholder: "NAME", help: "the kubeconfig's context to use" },
  user: { type: "string", placeholder: "NAME", help: "the kubeconfig's user to use" },
  as: { type: "string", placeholder: "USER", help: "the Kubernetes user to impersonate" },
  server: {
    type: "string",
    short: "s",
    placeholder: "URL",
    help: "the address of the Kubernetes API server",
  },
  json: {
    type: "boolean",
    help: "print JSON for programs: one document, or with --watch one on each line",
  },
};

export interface CommandSpec {
  /** The arguments, as the help text shows them after the command. */
  readonly usage: string;
  readonly arguments: { readonly min: number; readonly max: number };
  readonly options: readonly OptionName[];
  readonly summary: string;
}

/** They mean the same as for kubectl, and select a cluster in Kubernetes. */
export const KUBECTL_OPTIONS = ["kubeconfig", "context", "user", "as", "server"] as const;

const LOCAL = ["dir", "namespace"] as const;
/** For commands that send requests to the members of a cluster. */
const REQUEST = ["cluster", ...LOCAL, "timeout", "json"] as const;
const TLS = ["cacert", "cert", "key", "insecure-skip-tls-verify"] as const;
const KUBERNETES = ["kubernetes", ...KUBECTL_OPTIONS] as const;
const LOGIN = ["login", "password"] as const;
const CLIENT = ["endpoint", "endpoints", ...TLS, ...LOGIN, ...REQUEST, ...KUBERNETES] as const;
const ADMIN = ["admin-endpoint", "admin-token-file", ...TLS, ...REQUEST, ...KUBERNETES] as const;

const S3 = ["s3-endpoint", "s3-virtual-host", "s3-sse", "s3-kms-key-id"] as const;
const ENCRYPTION = ["encryption-key", "recipient"] as const;
const EARLIER = ["to-revision", "to-time", "timeline"] as const;

type Arguments = Pick<CommandSpec, "usage" | "arguments">;

const NO_ARGUMENT: Arguments = { usage: "", arguments: { min: 0, max: 0 } };
const OPTIONAL_NAME: Arguments = { usage: "[NAME]", arguments: { min: 0, max: 1 } };
const ONE_KEY: Arguments = { usage: "KEY", arguments: { min: 1, max: 1 } };
const ONE_FOLDER: Arguments = { usage: "FOLDER/", arguments: { min: 1, max: 1 } };
const ONE_FILE: Arguments = { usage: "FILE", arguments: { min: 1, max: 1 } };

export const COMMANDS: Readonly<Record<CommandName, CommandSpec>> = {
  "local up": {
    usage: "[NAME | -f FILE]",
    arguments: { min: 0, max: 1 },
    options: ["file", "cluster", "detach", "state-machine", ...LOCAL, "timeout"],
    summary:
      "run a cluster on this machine: a new one with three members, a stopped one, or one from a manifest",
  },
  "local stop": {
    ...OPTIONAL_NAME,
    options: [...LOCAL, "timeout"],
    summary: "stop a local cluster and keep its data",
  },
  "local get": {
    ...OPTIONAL_NAME,
    options: [...LOCAL, "json"],
    summary: "show local clusters",
  },
  "local env": {
    ...OPTIONAL_NAME,
    options: [...LOCAL, "json"],
    summary:
      'print how clients connect to a local cluster, for a shell: eval "$(raftctl local env)"',
  },
  "local scale": {
    usage: "[NAME] --replicas N",
    arguments: { min: 0, max: 1 },
    options: ["replicas", ...LOCAL, "no-wait", "timeout"],
    summary: "change the number of members of a local cluster",
  },
  "local delete": {
    usage: "NAME",
    arguments: { min: 1, max: 1 },
    options: [...LOCAL, "no-wait", "timeout"],
    summary: "delete a local cluster, and its data if the manifest says whenDeleted: Delete",
  },
  "kv put": {
    usage: "KEY [VALUE]",
    arguments: { min: 1, max: 2 },
    options: CLIENT,
    summary: "store a value, read from standard input if VALUE is missing",
  },
  "kv get": {
    ...ONE_KEY,
    options: ["prefix", "keys-only", "print-value-only", "raw", "limit", "serializable", ...CLIENT],
    summary: "print a value; exit code 1 if the key does not exist",
  },
  "kv del": {
    ...ONE_KEY,
    options: ["prefix", ...CLIENT],
    summary: "delete a key and print how many were deleted",
  },
  "kv compact": {
    usage: "[REVISION]",
    arguments: { min: 0, max: 1 },
    options: CLIENT,
    summary: "remove values that were overwritten or deleted up to REVISION (default: the latest)",
  },
  propose: {
    usage: "[COMMAND | -f FILE]",
    arguments: { min: 0, max: 1 },
    options: ["file", "raw", ...CLIENT],
    summary:
      "send a command to your own state machine and print its result; the command is read from standard input if it is missing",
  },
  query: {
    usage: "[REQUEST | -f FILE]",
    arguments: { min: 0, max: 1 },
    options: ["file", "raw", "serializable", ...CLIENT],
    summary: "read your own state machine; without REQUEST, the request is empty",
  },
  "snapshot save": {
    ...ONE_FILE,
    options: ["serializable", "keep", "keep-days", ...ENCRYPTION, ...S3, ...CLIENT],
    summary:
      "save all keys and their history to a file, to s3://BUCKET/KEY, to - (standard output), or under a new name to FOLDER/",
  },
  "snapshot status": {
    ...ONE_FILE,
    options: ["skip-hash-check", "encryption-key", ...S3, "json"],
    summary: "check a snapshot, and show its size and revision",
  },
  "snapshot restore": {
    usage: "FILE [NAME]",
    arguments: { min: 1, max: 2 },
    options: [
      "data-dir",
      ...EARLIER,
      "bump-revision",
      "skip-hash-check",
      "encryption-key",
      ...S3,
      ...LOCAL,
    ],
    summary:
      "create a local cluster, or the volume of a node, from a snapshot of raftctl or of etcd, or from a FOLDER/ of backups",
  },
  "snapshot export": {
    usage: "FILE ETCD-FILE",
    arguments: { min: 2, max: 2 },
    options: [...EARLIER, "skip-hash-check", ...ENCRYPTION, ...S3],
    summary: "convert a snapshot to one of etcd, for etcdutl snapshot restore",
  },
  "snapshot verify": {
    ...ONE_FOLDER,
    options: ["data-dir", "encryption-key", ...S3, "json"],
    summary:
      "restore the newest backup on trial, in --data-dir or a temporary folder, and compare it with the cluster's hash",
  },
  archive: {
    ...ONE_FOLDER,
    options: [
      "keep-days",
      "snapshot-hours",
      "buffer-dir",
      "buffer-mib",
      "listen",
      ...ENCRYPTION,
      ...S3,
      ...CLIENT,
    ],
    summary: "write every change to FOLDER/ or s3://BUCKET/FOLDER/ within seconds, until Ctrl-C",
  },
  backups: {
    usage: "[NAME | FOLDER/]",
    arguments: { min: 0, max: 1 },
    options: ["encryption-key", ...S3, "namespace", "json", ...KUBERNETES],
    summary: "show which times can be restored, from a folder or for a cluster in Kubernetes",
  },
  "tenant save": {
    usage: "TENANT FILE",
    arguments: { min: 2, max: 2 },
    options: ["data-dir", ...ENCRYPTION, ...S3, ...CLIENT],
    summary: "save the keys of one tenant as a snapshot, to a file or to s3://BUCKET/KEY",
  },
  "tenant restore": {
    usage: "TENANT FILE",
    arguments: { min: 2, max: 2 },
    options: [
      "from-tenant",
      ...EARLIER,
      "skip-hash-check",
      "data-dir",
      "yes",
      "encryption-key",
      ...S3,
      ...CLIENT,
    ],
    summary:
      "replace the keys of one tenant by those of a snapshot of raftctl or of etcd, or of a FOLDER/ of backups",
  },
  "tenant export": {
    usage: "TENANT ETCD-FILE",
    arguments: { min: 2, max: 2 },
    options: [...ENCRYPTION, ...S3, ...CLIENT],
    summary: "save the keys of one tenant as a snapshot of etcd, for etcdutl snapshot restore",
  },
  "user remove": {
    usage: "USER",
    arguments: { min: 1, max: 1 },
    options: ["yes", ...ADMIN],
    summary:
      "remove a managed user that has no RaftUser, for example after a restore, and keep its data",
  },
  "member list": {
    ...NO_ARGUMENT,
    options: ADMIN,
    summary: "show the members in the leader's committed configuration",
  },
  "member read": {
    usage: "[MEMBER]",
    arguments: { min: 0, max: 1 },
    options: ADMIN,
    summary: "print all keys of a diverged member, which is withdrawn from service",
  },
  "member recover": {
    usage: "--data-dir DIR",
    arguments: { min: 0, max: 0 },
    options: ["data-dir", "yes"],
    summary:
      "after a permanent loss of quorum: make the volume of one stopped node a new cluster of one",
  },
  recover: {
    usage: "[NAME] [--from POD]",
    arguments: { min: 0, max: 1 },
    options: ["from", "yes", ...LOCAL, "timeout", ...KUBERNETES],
    summary:
      "after a permanent loss of quorum: begin a new cluster with the data of one surviving member",
  },
  status: {
    ...OPTIONAL_NAME,
    options: ["watch", "interval", ...ADMIN],
    summary:
      "show the role, term, indexes, lag and last scrub of each member; exit code 0 only if all are ready and none is damaged",
  },
  check: {
    ...OPTIONAL_NAME,
    options: ADMIN,
    summary:
      "scrub the data of every member and compare the members; exit code 74 for damage or a difference, 69 if incomplete",
  },
  ui: {
    ...OPTIONAL_NAME,
    options: ["port", "no-open", "cluster", ...LOCAL, ...KUBERNETES],
    summary: "open a live page with the members, recent changes, and the keys and their history",
  },
  "force-delete": {
    ...OPTIONAL_NAME,
    options: ["namespace", ...KUBECTL_OPTIONS],
    summary: "finish the deletion of clusters in Kubernetes that no operator finishes",
  },
  demo: {
    ...NO_ARGUMENT,
    options: ["json"],
    summary: "run three nodes under writes, scale them to five and back, and kill the leader",
  },
};
