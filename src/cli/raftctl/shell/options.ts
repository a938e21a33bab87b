/** The name of any option of raftctl, without the leading dashes. */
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
  | "sort"
  | "tenant"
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
  | "continue"
  | "skip-client-wait"
  | "cancel"
  | "yes"
  | "from"
  | "from-prefix"
  | "from-secret"
  | "from-cacert"
  | "from-cert"
  | "from-key"
  | "from-login"
  | "copy-rate-mib"
  | "id"
  | "dry-run"
  | "clients-stopped"
  | "source-is-gone"
  | "discard"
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
    help: "the folder of one member's volume, instead of a local cluster; for verify, tenant and mirror, a scratch folder",
  },
  "to-revision": {
    type: "string",
    placeholder: "N",
    help: "use the state at this revision, which must be in the history of the file or folder",
  },
  "to-time": {
    type: "string",
    placeholder: "TIME",
    help: "with FOLDER/, use the state at this second (point-in-time recovery), such as 2026-03-10T14:31:59Z",
  },
  timeline: {
    type: "string",
    placeholder: "NAME",
    help: "with FOLDER/, use this timeline instead of the newest; the backups command lists them",
  },
  "from-tenant": {
    type: "string",
    placeholder: "TENANT",
    help: "the tenant to read from a mirror's source or a cluster's backup (default for tenant restore: the tenant being restored)",
  },
  "bump-revision": {
    type: "string",
    placeholder: "N",
    help: "raise the restored revision by N, so that clients that saw newer revisions reload",
  },
  "skip-hash-check": {
    type: "boolean",
    help: "accept a file without a digest, such as a copy of etcd's member/snap/db",
  },
  detach: {
    type: "boolean",
    help: "run the cluster in the background, and return once it is ready",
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
    help: "the user to log in as (default: the admin token for a local cluster or one in Kubernetes; $ETCDCTL_USER for any other cluster, with --endpoint, or after local env --user)",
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
    help: "the file with the admin token for --admin-endpoint",
  },
  prefix: { type: "boolean", help: "select all keys that begin with KEY" },
  "keys-only": { type: "boolean", help: "print only the keys" },
  "print-value-only": { type: "boolean", help: "print only the values" },
  raw: { type: "boolean", help: "print the bytes of the value unchanged, without a line end" },
  limit: {
    type: "string",
    placeholder: "N",
    help: "the maximum number of keys with --prefix, or of rows in each table of top",
  },
  sort: {
    type: "string",
    placeholder: "COLUMN",
    help: "sort the tables of top by stored, keys, calls, work, delayed, refused, watches or connections",
  },
  tenant: {
    type: "string",
    placeholder: "NAME",
    help: "the name or key prefix of one tenant, instead of the whole cluster",
  },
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
    help: "after saving, delete all but the N newest snapshots in FOLDER/",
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
    help: "the size limit of the buffer in --buffer-dir, in MiB (default 2048)",
  },
  listen: {
    type: "string",
    placeholder: "[HOST]:PORT",
    help: "serve /status, /metrics and /healthz at this address",
  },
  timeout: {
    type: "string",
    placeholder: "SECONDS",
    help: "how long to wait for a response (default 10; tenant delete 60), for completion (local up, stop, scale and delete 120; recover 600; rotate 900) or for progress (promote 20; check 120); it does not limit the transfer of a snapshot",
  },
  "no-wait": {
    type: "boolean",
    help: "return at once, without waiting until the change is complete",
  },
  from: {
    type: "string",
    placeholder: "SOURCE",
    help: "for recover, the pod whose data the cluster keeps; for mirror, the source's endpoints",
  },
  "from-prefix": {
    type: "string",
    placeholder: "PREFIX",
    help: "mirror only the source's keys with this prefix, which they keep",
  },
  "from-secret": {
    type: "string",
    placeholder: "DIR",
    help: "a folder with the source's ca.crt, tls.crt, tls.key, username, password or token",
  },
  "from-cacert": {
    type: "string",
    placeholder: "FILE",
    help: "the CA that has signed the source's certificates",
  },
  "from-cert": {
    type: "string",
    placeholder: "FILE",
    help: "the client certificate for the source",
  },
  "from-key": {
    type: "string",
    placeholder: "FILE",
    help: "the key of the client certificate for the source",
  },
  "from-login": {
    type: "string",
    placeholder: "NAME:PASSWORD",
    help: "the user and password with which to log in to the source",
  },
  "copy-rate-mib": {
    type: "string",
    placeholder: "N",
    help: "read at most N MiB a second from the source while copying or comparing",
  },
  id: {
    type: "string",
    placeholder: "ID",
    help: "lets a restarted mirror with the same ID fence the source again after the promotion",
  },
  "dry-run": {
    type: "boolean",
    help: "make all checks, but neither fence the source nor open the target",
  },
  "clients-stopped": {
    type: "boolean",
    help: "do not fence the source, because you have stopped its clients",
  },
  "source-is-gone": {
    type: "boolean",
    help: "open the target without the source, and lose the writes that were not copied",
  },
  discard: {
    type: "boolean",
    help: "delete all keys of the cluster or tenant before reopening it",
  },
  cancel: {
    type: "boolean",
    help: "undo an unfinished promotion or tenant restore, or end a rotation without revoking the old credentials",
  },
  yes: { type: "boolean", help: "do not ask for confirmation" },
  continue: {
    type: "boolean",
    help: "confirm that the clients have the new credentials, and revoke the old ones",
  },
  "skip-client-wait": {
    type: "boolean",
    help: "revoke the old credentials without waiting for clients, which fail until they have the new ones",
  },
  replicas: { type: "string", placeholder: "N", help: "the number of members, from 1 to 9" },
  watch: { type: "boolean", short: "w", help: "keep the output up to date until Ctrl-C" },
  interval: {
    type: "string",
    placeholder: "SECONDS",
    help: "time between two updates with --watch (default 1; in Kubernetes 2), or time that top measures for (default 2)",
  },
  port: {
    type: "string",
    placeholder: "N",
    help: "the port of the dashboard on this machine (default: any free one)",
  },
  "no-open": { type: "boolean", help: "only print the address, and open no browser" },
  kubernetes: {
    type: "boolean",
    help: "use a cluster in Kubernetes, with the settings of kubectl (default for kubectl raft)",
  },
  kubeconfig: {
    type: "string",
    placeholder: "FILE",
    help: "the kubeconfig to use (default $KUBECONFIG, else ~/.kube/config)",
  },
  context: { type: "string", placeholder: "NAME", help: "the kubeconfig's context to use" },
  user: {
    type: "string",
    placeholder: "NAME",
    help: "the kubeconfig's user to use; for local env, the RaftUser whose credentials are printed",
  },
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

/** The options that select a Kubernetes cluster and user. They mean the same as in kubectl. */
export const KUBECTL_OPTIONS = ["kubeconfig", "context", "user", "as", "server"] as const;
