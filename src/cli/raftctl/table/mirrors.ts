import { CLIENT, type CommandRow, forTask, JSON_LINES, NO_ARGUMENT } from "./row.ts";

export const MIRROR_COMMANDS: readonly CommandRow[] = forTask("Migrate and fail over", [
  {
    name: "mirror",
    usage: "[MIRROR] --from ENDPOINTS",
    arguments: { min: 0, kinds: ["text"] },
    options: [
      "from",
      "from-prefix",
      "from-tenant",
      "from-secret",
      "from-cacert",
      "from-cert",
      "from-key",
      "from-login",
      "tenant",
      "copy-rate-mib",
      "data-dir",
      "id",
      "promoted",
      "listen",
      ...CLIENT,
    ],
    explains: {
      from: "the client addresses of the source, separated by commas",
      "from-tenant": "copy only this tenant of the source",
      tenant: "copy into this tenant, instead of the whole cluster",
      json: JSON_LINES,
    },
    summary: "copy a running etcd or cluster, and follow its changes",
    details:
      "The target is the cluster that the options choose, or one of its tenants. It must be empty, and it is closed to clients until you run promote. MIRROR names the mirror.",
    examples: {
      "Copy an etcd into the cluster demo":
        "raftctl mirror --from https://10.0.0.1:2379 --from-cacert ca.crt --cluster demo",
    },
    run: async (context) => (await import("../mirror/mirror.ts")).mirror(context),
  },
  {
    name: "promote",
    usage: "[MIRROR]",
    arguments: { min: 0, kinds: ["text"] },
    options: [
      "dry-run",
      "clients-stopped",
      "source-is-gone",
      "accept-data-loss",
      "accept-stricter-target",
      "accept-weaker-target",
      "cancel",
      "tenant",
      "yes",
      ...CLIENT,
    ],
    explains: {
      "accept-data-loss":
        "with --source-is-gone, fail over even if the mirror still reaches the source",
      cancel: "undo an unfinished promotion",
      tenant: "the tenant that is the mirror's target, instead of the whole cluster",
      timeout: "how long to wait for progress",
    },
    timeoutSeconds: 20,
    summary: "switch from a mirror's source to its target",
    details:
      "The command verifies the copy, fences the source against writes, and opens the target. In Kubernetes, MIRROR is the name of a RaftMirror. The exit code is 1 if the promotion is refused, and 69 if the mirror is not running; --source-is-gone works without it.",
    examples: {
      "Check that the cluster demo can take over": "raftctl promote --cluster demo --dry-run",
      "Let it take over": "raftctl promote --cluster demo",
    },
    run: async (context) => (await import("../mirror/promote.ts")).promote(context),
  },
  {
    name: "reopen",
    ...NO_ARGUMENT,
    options: ["discard", "keep-revision", "accept-data-loss", "tenant", "yes", ...CLIENT],
    explains: {
      "keep-revision":
        "keep the revision and the leases; this is safe only if no client has used another copy",
      "accept-data-loss": "open the unfinished copy of a mirror, or a half-restored tenant",
    },
    summary: "open a cluster or tenant that was left closed",
    details:
      "The mirror must be stopped first. If a tenant is closed for several reasons, each run ends the first one that tenant list shows.",
    examples: { "Let clients use the cluster demo again": "raftctl reopen --cluster demo" },
    run: async (context) => (await import("../mirror/reopen.ts")).reopen(context),
  },
]);
