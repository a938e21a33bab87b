/** The headings under which a command's help lists the options that many commands share. */
export const OPTION_TOPICS = {
  bucket: "Buckets",
  cluster: "Choosing the cluster",
  login: "TLS and login",
  kubernetes: "Kubernetes",
} as const;

export interface IntegerRange {
  readonly min: number;
  readonly max: number;
  /** The value if the option is left out. */
  readonly otherwise: number;
}

export interface OptionSpec {
  readonly short?: string;
  /** How the help names the option's value. An option without a placeholder takes no value. */
  readonly placeholder?: string;
  /** The only values that are allowed, which the shell's completion offers. */
  readonly choices?: readonly string[];
  /** Missing unless the value is a whole number with the same range in every command. */
  readonly range?: IntegerRange;
  /** Set if the option can be repeated, and also takes several values separated by commas. */
  readonly isList?: true;
  /** Missing for an option that the help lists first, among the command's own. */
  readonly topic?: keyof typeof OPTION_TOPICS;
  /** Missing if the meaning depends on the command, whose row in the table must then explain it. */
  readonly help?: string;
}

/** The part of a row for a whole number whose default the help shows. */
function wholeNumber(help: string, range: IntegerRange) {
  return { placeholder: "N", help: `${help} (default ${range.otherwise})`, range };
}

const ROWS = {
  file: { short: "f", placeholder: "FILE" },
  "data-dir": {
    placeholder: "DIR",
    help: "the folder for temporary files (default: the system's temporary folder)",
  },
  "to-revision": {
    placeholder: "N",
    range: { min: 1, max: Number.MAX_SAFE_INTEGER, otherwise: 0 },
    help: "use the state at this revision, which must be in the history of the file or folder",
  },
  "to-time": {
    placeholder: "TIME",
    help: "with FOLDER/, use the state at this second (point-in-time recovery), such as 2026-03-10T14:31:59Z",
  },
  timeline: {
    placeholder: "TIMELINE",
    help: "with FOLDER/, use this timeline instead of the newest; the backups command lists them",
  },
  "from-tenant": { placeholder: "TENANT" },
  "bump-revision": {
    placeholder: "N",
    // This covers many years of writes, and is still far below the highest possible revision.
    range: { min: 1, max: 10 ** 12, otherwise: 0 },
    help: "raise the revision by exactly N, instead of above all that clients can have seen",
  },
  "raise-revision-above": {
    placeholder: "N",
    help: "continue far above revision N too, if you know that clients have seen it (default $RAFTCTL_RAISE_REVISION_ABOVE)",
  },
  "in-place": {
    placeholder: "JSON",
    help: "with --data-dir, prepare the volume for the command restore; only the operator needs this",
  },
  down: {
    placeholder: "PODS",
    help: "confirm that these unreachable pods are down and stay so; several separated by commas",
  },
  "skip-hash-check": {
    help: "accept a file without a digest, such as a copy of etcd's member/snap/db",
  },
  detach: { short: "d", help: "run the cluster in the background, and return once it is ready" },
  "state-machine": {
    placeholder: "MODULE",
    help: "a JavaScript module with your own state machine, instead of keys and values",
  },
  dir: {
    placeholder: "DIR",
    topic: "cluster",
    help: "the folder of all local clusters (default $RAFTCTL_DIR, else ~/.raftctl)",
  },
  namespace: {
    short: "n",
    placeholder: "NAMESPACE",
    topic: "cluster",
    help: "the cluster's namespace (default: default; in Kubernetes, that of the context)",
  },
  cluster: {
    placeholder: "NAME",
    topic: "cluster",
    help: "the cluster's name, if there are several (default: the one that is running)",
  },
  endpoint: {
    placeholder: "HOST:PORT",
    isList: true,
    topic: "cluster",
    help: "the client address of a member, instead of a local cluster; several separated by commas",
  },
  endpoints: {
    placeholder: "HOST:PORT",
    isList: true,
    topic: "cluster",
    help: "the same as --endpoint, as in etcdctl (default $ETCDCTL_ENDPOINTS if there is no local cluster)",
  },
  cacert: {
    placeholder: "FILE",
    topic: "login",
    help: "use TLS, and trust the CAs in this file (default $ETCDCTL_CACERT, or for a local cluster its own)",
  },
  cert: {
    placeholder: "FILE",
    topic: "login",
    help: "use TLS, and act as the user of this client certificate (default $ETCDCTL_CERT)",
  },
  key: { placeholder: "FILE", topic: "login", help: "the key of --cert (default $ETCDCTL_KEY)" },
  "insecure-skip-tls-verify": {
    topic: "login",
    help: "use TLS, and accept any certificate of the server",
  },
  login: {
    placeholder: "USER[:PASSWORD]",
    topic: "login",
    help: "the user to log in as, like etcdctl's --user (default: the admin token if raftctl can look it up, else $ETCDCTL_USER)",
  },
  password: {
    placeholder: "PASSWORD",
    topic: "login",
    help: "the password of --login (default $ETCDCTL_PASSWORD, which other users of the machine cannot see)",
  },
  "admin-endpoint": {
    placeholder: "HOST:PORT",
    topic: "cluster",
    help: "the admin address of a member, instead of a local cluster; several separated by commas",
  },
  "admin-token-file": {
    placeholder: "FILE",
    topic: "cluster",
    help: "the file with the admin token for --admin-endpoint",
  },
  prefix: { help: "select all keys that begin with KEY" },
  "keys-only": { help: "print only the keys" },
  "print-value-only": { help: "print only the values" },
  raw: { help: "print the bytes unchanged, without a line end" },
  limit: { placeholder: "N" },
  sort: {
    placeholder: "COLUMN",
    choices: ["stored", "keys", "calls", "work", "delayed", "refused", "watches", "connections"],
    help: "sort the tables by stored, keys, calls, work, delayed, refused, watches or connections",
  },
  tenant: {
    placeholder: "TENANT",
    help: "the name or key prefix of one tenant, instead of the whole cluster",
  },
  release: { placeholder: "NAME", help: "end the hold with this name" },
  "idempotency-key": {
    placeholder: "KEY",
    help: "let the command take effect only once, however often it is sent with this key",
  },
  all: {},
  kind: {
    placeholder: "KIND",
    choices: ["command", "query"],
    help: "call the command or the query, if the definition has both with this name",
  },
  serializable: { help: "read the member's own state, which may be outdated" },
  "encryption-key": {
    placeholder: "PATH",
    help: "the age identity file, or folder of keys, of encrypted backups (default $RAFT_ENCRYPTION_KEY)",
  },
  recipient: {
    placeholder: "AGE1...",
    isList: true,
    help: "encrypt new files to this age public key, too; several separated by commas",
  },
  "s3-endpoint": {
    placeholder: "URL",
    topic: "bucket",
    help: "the server of s3://BUCKET/KEY (default $AWS_ENDPOINT_URL, else AWS)",
  },
  "s3-virtual-host": {
    topic: "bucket",
    help: "with --s3-endpoint, connect to BUCKET.HOST instead of HOST/BUCKET",
  },
  "s3-sse": {
    placeholder: "KIND",
    choices: ["AES256", "aws:kms", "aws:kms:dsse"],
    topic: "bucket",
    help: "have the S3 server encrypt new objects: AES256, aws:kms or aws:kms:dsse",
  },
  "s3-kms-key-id": {
    placeholder: "KEY",
    topic: "bucket",
    help: "the ID, ARN or alias of the KMS key for new objects (implies --s3-sse aws:kms)",
  },
  "azure-endpoint": {
    placeholder: "URL",
    topic: "bucket",
    help: "the server of az://ACCOUNT/CONTAINER/KEY (default https://ACCOUNT.blob.core.windows.net)",
  },
  "gcs-endpoint": {
    placeholder: "URL",
    topic: "bucket",
    help: "the server of gs://BUCKET/KEY (default https://storage.googleapis.com)",
  },
  "token-hosts": {
    placeholder: "HOST,...",
    isList: true,
    topic: "bucket",
    help: "hosts that may receive Azure's or Google's tokens, beside the provider's own",
  },
  keep: {
    placeholder: "N",
    range: { min: 1, max: 1e6, otherwise: Infinity },
    help: "after saving, delete all but the N newest snapshots in FOLDER/",
  },
  "keep-days": {
    placeholder: "N",
    range: { min: 1, max: 1e6, otherwise: Infinity },
    help: "delete backups in FOLDER/ that are older than N days, but never the newest",
  },
  "keep-forever": {
    help: "save into FOLDER/kept-forever/, where retention deletes nothing",
  },
  standby: { help: "also save the target of a mirror into FOLDER/, unless its copy is incomplete" },
  "snapshot-hours": wholeNumber("save a snapshot once the newest one in FOLDER/ is N hours old", {
    min: 1,
    max: 1e6,
    otherwise: 24,
  }),
  "buffer-dir": {
    placeholder: "DIR",
    help: "where changes wait while FOLDER/ cannot be reached (default: a temporary folder)",
  },
  "buffer-mib": wholeNumber("the size limit of the buffer in --buffer-dir, in MiB", {
    min: 1,
    max: 1e6,
    otherwise: 2048,
  }),
  listen: {
    placeholder: "[HOST]:PORT",
    help: "serve /status, /metrics and /healthz at this address",
  },
  timeout: { placeholder: "DURATION", help: "how long to wait for a response, such as 30s or 2m" },
  "no-wait": { help: "return at once, without waiting until the change is complete" },
  from: { placeholder: "SOURCE" },
  "from-prefix": {
    placeholder: "PREFIX",
    help: "copy only the source's keys with this prefix, which they keep",
  },
  "from-secret": {
    placeholder: "DIR",
    help: "a folder with the source's ca.crt, tls.crt, tls.key, username, password or token",
  },
  "from-cacert": { placeholder: "FILE", help: "the CA that has signed the source's certificates" },
  "from-cert": { placeholder: "FILE", help: "the client certificate for the source" },
  "from-key": { placeholder: "FILE", help: "the key of the client certificate for the source" },
  "from-login": {
    placeholder: "USER:PASSWORD",
    help: "the user and password with which to log in to the source",
  },
  "copy-rate-mib": {
    placeholder: "N",
    range: { min: 1, max: 1e6, otherwise: Infinity },
    help: "read at most N MiB a second from the source while copying or comparing",
  },
  id: {
    placeholder: "ID",
    help: "lets a restarted mirror with the same ID fence the source again after the promotion",
  },
  promoted: { help: "only keep the source fenced after an earlier promotion, and never copy" },
  "dry-run": { help: "make all checks, but neither fence the source nor open the target" },
  "clients-stopped": { help: "do not fence the source, because you have stopped its clients" },
  "source-is-gone": {
    help: "open the target without the source, and lose the writes that were not copied",
  },
  discard: { help: "delete all keys of the cluster or tenant before reopening it" },
  "keep-revision": {
    help: "keep the revision and the leases; the history stays readable, but clients that watch or cache keys must be restarted",
  },
  "users-from-backup": {
    help: "take the roles and the users without a RaftUser from the backup, including their old passwords",
  },
  abandoned: {
    placeholder: "ID",
    help: "save the cluster with this id, which a restore or a recovery has replaced, from its old volumes",
  },
  "take-over": {
    help: "save into FOLDER/ although it has another cluster's backups; restores then use this one",
  },
  "include-leased": {
    help: "also restore keys with a lease; a lock or an election among them can get two holders",
  },
  "ignore-clients": {
    help: "restore a tenant that this login cannot close, although its clients are running",
  },
  "accept-changed-indexes": {
    help: "roll out a module that changes an index in place, because no command reads that index",
  },
  prune: { help: "also delete the keys under PREFIX that the backup lacks" },
  "accept-data-loss": {
    help: "delete the volume even if it may hold the only copy of some data",
  },
  "accept-stricter-target": {
    help: "promote even if the target requires a login, TLS or certificates and the source does not",
  },
  "accept-weaker-target": {
    help: "promote even if the source requires a login and the target serves anonymous clients",
  },
  cancel: {},
  yes: { short: "y", help: "do not ask for confirmation" },
  continue: { help: "confirm that the clients have the new credentials, and revoke the old ones" },
  "skip-client-wait": {
    help: "revoke the old credentials without waiting for clients, which fail until they have the new ones",
  },
  replicas: { placeholder: "N", help: "the number of members, from 1 to 9" },
  data: { help: "also delete the cluster's folder, with its volumes, logs and credentials" },
  member: { placeholder: "MEMBER", help: "print only the log of this member, such as demo-1" },
  follow: { short: "f", help: "keep printing new lines until Ctrl-C" },
  tail: {
    placeholder: "N",
    range: { min: 0, max: 1e9, otherwise: Infinity },
    help: "begin with the last N lines (default: all)",
  },
  rev: {
    placeholder: "N",
    range: { min: 1, max: 10 ** 15 - 1, otherwise: 0 },
    help: "begin with the changes of this revision (default: the next one)",
  },
  watch: { short: "w", help: "keep the output up to date until Ctrl-C" },
  interval: { placeholder: "DURATION" },
  port: {
    placeholder: "N",
    range: { min: 1, max: 65_535, otherwise: 0 },
    help: "the port of the dashboard on this machine (default: any free one)",
  },
  "no-open": { help: "only print the address, and open no browser" },
  kubernetes: {
    topic: "kubernetes",
    help: "use a cluster in Kubernetes, with the settings of kubectl (default for kubectl raft)",
  },
  kubeconfig: {
    placeholder: "FILE",
    topic: "kubernetes",
    help: "the kubeconfig to use (default $KUBECONFIG, else ~/.kube/config)",
  },
  kuberc: {
    placeholder: "FILE",
    topic: "kubernetes",
    help: "the policy for credential plugins (default $KUBERC, else ~/.kube/kuberc)",
  },
  context: { placeholder: "CONTEXT", topic: "kubernetes", help: "the kubeconfig's context to use" },
  user: { placeholder: "USER", topic: "kubernetes", help: "the kubeconfig's user to use" },
  as: { placeholder: "USER", topic: "kubernetes", help: "the Kubernetes user to impersonate" },
  server: {
    short: "s",
    placeholder: "URL",
    topic: "kubernetes",
    help: "the address of the Kubernetes API server",
  },
  json: { help: "print the result as JSON" },
  output: {
    short: "o",
    placeholder: "json",
    choices: ["json"],
    help: "the same as --json, as in kubectl",
  },
} as const satisfies Readonly<Record<string, OptionSpec>>;

/** The name of any option of raftctl, without the leading dashes. */
export type OptionName = keyof typeof ROWS;

export const OPTIONS: Readonly<Record<OptionName, OptionSpec>> = ROWS;

/** The options whose row has their range. */
export type RangedOption = {
  [Name in OptionName]: (typeof ROWS)[Name] extends { readonly range: IntegerRange } ? Name : never;
}[OptionName];

export function rangeOf(name: RangedOption): IntegerRange {
  return ROWS[name].range;
}

/** Returns the option that is typed like this, such as `--namespace` or `-n`. */
export function findOption(typed: string, among: readonly OptionName[]): OptionName | undefined {
  return among.find((name) => spellingsOf(name).includes(typed));
}

/** Returns the ways to type an option, the short one first. */
export function spellingsOf(name: OptionName): readonly string[] {
  const { short } = OPTIONS[name];
  return [...(short === undefined ? [] : [`-${short}`]), `--${name}`];
}

export function takesValue(name: OptionName): boolean {
  return OPTIONS[name].placeholder !== undefined;
}

/** The options that select a Kubernetes cluster and user. They mean the same as in kubectl. */
export const KUBECTL_OPTIONS = ["kubeconfig", "kuberc", "context", "user", "as", "server"] as const;

/** The options with a value that say how a bucket is reached. */
export const BUCKET_SERVERS = [
  "s3-endpoint",
  "azure-endpoint",
  "gcs-endpoint",
  "token-hosts",
] as const;
/** All options that a command needs to read from a bucket. */
export const BUCKET_ACCESS: readonly OptionName[] = [...BUCKET_SERVERS, "s3-virtual-host"];
