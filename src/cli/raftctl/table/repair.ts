import { KUBECTL_OPTIONS } from "../shell/options.ts";
import {
  ADMIN,
  type CommandRow,
  forTask,
  JSON_LINES,
  JSON_OUTPUT,
  NO_ARGUMENT,
  OPTIONAL_CLUSTER,
  REQUEST,
} from "./row.ts";

const FAILED_TIMERS = { usage: "TIMER | --all", arguments: { min: 0, kinds: ["text"] } } as const;

export const REPAIR_COMMANDS: readonly CommandRow[] = forTask("Check and repair", [
  {
    name: "check",
    ...OPTIONAL_CLUSTER,
    options: ADMIN,
    explains: { timeout: "how long to wait for a member that makes no progress" },
    timeoutSeconds: 120,
    summary: "verify the data of every member, and compare the members",
    details:
      "Clients keep working meanwhile. The exit code is 74 for damage or a difference, and 69 if the check is incomplete.",
    examples: { "Check the cluster demo": "raftctl check demo" },
    run: async (context) => (await import("../check/check.ts")).check(context),
  },
  {
    name: "recover",
    ...OPTIONAL_CLUSTER,
    usage: "[NAME] [--from POD] [--down PODS]",
    options: ["from", "down", "accept-data-loss", "keep-revision", "yes", ...REQUEST],
    explains: {
      from: "the surviving pod whose data the cluster keeps",
      "accept-data-loss": "recover even if another survivor or a backup has newer data",
      timeout: "how long to wait until the cluster is available again",
    },
    timeoutSeconds: 600,
    summary: "rebuild a cluster that has lost its quorum for good",
    details:
      "A new cluster begins with the data of one surviving member, so writes that this member lacks are lost. The revision is raised, so that clients read everything again. Members that do not respond may still accept writes, so the command refuses, with exit code 69, until --down names them. Without --from, it only lists the survivors.",
    examples: {
      "See which survivor has the newest data": "raftctl recover demo",
      "Begin again with the data of demo-1": "raftctl recover demo --from demo-1",
      "Do that although the other two members do not respond":
        "raftctl recover demo --from demo-1 --down demo-0,demo-2",
    },
    run: async (context) => (await import("../member/recover.ts")).recover(context),
  },
  {
    name: "member replace",
    usage: "POD",
    arguments: { min: 1, kinds: ["text"] },
    options: ["dry-run", "accept-data-loss", "cancel", "yes", ...REQUEST],
    explains: {
      "dry-run": "make all checks and show the plan, but change nothing",
      cancel: "withdraw the request, unless the member has already been removed",
      timeout: "how long to wait until the new member is ready",
    },
    timeoutSeconds: 3600,
    summary: "replace a member with a new one on an empty volume",
    details:
      "The other members verify their data, the member is removed, and only then is its volume deleted. The command refuses, with exit code 1, if the other members could not keep the quorum or the volume may hold the only copy of some data. After a timeout (exit code 69) or Ctrl-C, the operator continues.",
    examples: {
      "See whether demo-1 can be replaced": "raftctl member replace demo-1 --dry-run",
      "Replace it": "raftctl member replace demo-1",
    },
    run: async (context) => (await import("../member/member-replace.ts")).memberReplace(context),
  },
  {
    name: "member recover",
    ...NO_ARGUMENT,
    usage: "--data-dir DIR",
    options: ["data-dir", "keep-revision", "yes", ...JSON_OUTPUT],
    explains: { "data-dir": "the volume of the stopped member" },
    summary: "turn a stopped member's volume into a new cluster",
    details:
      "Use this after a permanent loss of quorum if you start the members yourself, without the operator or local up. The new cluster has one member.",
    examples: { "Recover a volume": "raftctl member recover --data-dir /var/lib/raft" },
    run: async (context) => (await import("../member/member-recover.ts")).memberRecover(context),
  },
  {
    name: "member read",
    usage: "[MEMBER]",
    arguments: { min: 0, kinds: ["text"] },
    options: ADMIN,
    explains: { json: JSON_LINES },
    summary: "print all keys of a member that has diverged",
    details: "Such a member is withdrawn from service, so clients cannot read from it.",
    examples: {
      "Save the keys of demo-2": "raftctl member read demo-2 --cluster demo --json >demo-2.json",
    },
    run: async (context) => (await import("../member/member-read.ts")).memberRead(context),
  },
  {
    name: "failed-command",
    ...OPTIONAL_CLUSTER,
    options: REQUEST,
    summary: "print the command that crashes or hangs the members",
    details:
      "Use this if your own state machine stops every member at the same log index. The command is read from the members' log output, so no member has to run. The exit code is 1 if no member reports such a command.",
    examples: { "Save the command for a unit test": "raftctl failed-command demo >command.json" },
    run: async (context) => (await import("../member/failed-command.ts")).failedCommand(context),
  },
  {
    name: "timers list",
    ...NO_ARGUMENT,
    options: ADMIN,
    summary: "list the failed timers of your own state machine",
    details:
      "A timer that throws an error is kept, with its input and the refusal, until it is retried or discarded. The table shortens long texts, and --json does not.",
    examples: { "See why timers have failed": "raftctl timers list" },
    run: async (context) => (await import("../member/timers.ts")).listTimers(context),
  },
  {
    name: "timers retry",
    ...FAILED_TIMERS,
    options: ["all", ...ADMIN],
    explains: { all: "retry all failed timers, in the order in which they were due" },
    summary: "run failed timers again",
    details:
      "Correct the module first. The exit code is 1 if a timer fails again, in which case it is still kept.",
    examples: { "Retry one timer": "raftctl timers retry expiry/report" },
    run: async (context) => (await import("../member/timers.ts")).retryTimers(context),
  },
  {
    name: "timers discard",
    ...FAILED_TIMERS,
    options: ["all", "yes", ...ADMIN],
    explains: { all: "discard all failed timers" },
    summary: "delete failed timers without running them",
    details: "Their work is then never done.",
    examples: { "Discard all of them": "raftctl timers discard --all --yes" },
    run: async (context) => (await import("../member/timers.ts")).discardTimers(context),
  },
  {
    name: "force-delete",
    ...OPTIONAL_CLUSTER,
    options: [...JSON_OUTPUT, "cluster", "namespace", ...KUBECTL_OPTIONS],
    explains: { namespace: "the namespace in Kubernetes (default: that of the context)" },
    summary: "finish a deletion in Kubernetes when no operator is left",
    details:
      "The command removes the finalizer of a RaftCluster that is already being deleted. Without NAME, it does that for all RaftClusters, RaftUsers and RaftMirrors of the namespace.",
    examples: { "Let a namespace finish its deletion": "raftctl force-delete -n databases" },
    run: async (context) => (await import("../member/force-delete.ts")).forceDelete(context),
  },
]);
