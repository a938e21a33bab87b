import {
  type CommandRow,
  forTask,
  JSON_LINES,
  JSON_OUTPUT,
  LOCAL,
  NO_ARGUMENT,
  OPTIONAL_CLUSTER,
} from "./row.ts";

const CHANGE = ["timeout", ...JSON_OUTPUT, ...LOCAL] as const;
const namespace = "the cluster's namespace (default: default)";

export const LOCAL_COMMANDS: readonly CommandRow[] = forTask("Run a cluster on this machine", [
  {
    name: "local up",
    ...OPTIONAL_CLUSTER,
    usage: "[NAME | -f FILE]",
    options: [
      "detach",
      "replicas",
      "file",
      "state-machine",
      "accept-changed-indexes",
      "yes",
      ...CHANGE,
    ],
    explains: {
      replicas: "the number of members, from 1 to 9 (default: 3 for a new cluster)",
      file: "the manifest with a RaftCluster and its RaftUsers, or - for standard input",
      yes: "confirm that the keys of tenants that the manifest leaves out may be deleted",
      timeout: "how long --detach waits until the cluster is ready",
      json: "print the name and the endpoints as JSON once the cluster is ready",
      namespace,
    },
    timeoutSeconds: 120,
    summary: "start a new cluster, or one that was stopped",
    details:
      "The default NAME is demo. Without --detach, the cluster runs until Ctrl-C, which keeps its data. Each member is a process, which is restarted if it dies. The client ports begin at 2379, or at $RAFTCTL_CLIENT_PORT, where 0 picks free ports.",
    examples: {
      "Start three members in the background": "raftctl local up --detach",
      "Start a second cluster, with one member": "raftctl local up small --replicas 1 --detach",
      "Run a manifest, as on Kubernetes": "raftctl local up -f raftcluster.yaml",
    },
    synonyms:
      "add apply begin boot create deploy init launch make new open recover resume run start undelete unpause",
    run: async (context) => (await import("../local/local-up.ts")).localUp(context),
  },
  {
    name: "local get",
    ...OPTIONAL_CLUSTER,
    options: [...JSON_OUTPUT, ...LOCAL],
    explains: { namespace },
    summary: "list the local clusters and their endpoints",
    details: "The JSON also has the process id and the client address of each member.",
    examples: {
      "List all clusters, including stopped ones": "raftctl local get",
      "Find the process of a member, to try out its failure": "raftctl local get demo --json",
    },
    synonyms: "describe info inspect list ls ps show status view",
    run: async (context) => (await import("../local/local-get.ts")).localGet(context),
  },
  {
    name: "local env",
    ...OPTIONAL_CLUSTER,
    options: ["user", ...JSON_OUTPUT, ...LOCAL],
    explains: {
      user: "the RaftUser, or the name in spec.auth.certificates, whose credentials are printed",
      namespace,
    },
    summary: "print the environment variables for etcdctl",
    examples: {
      "Let etcdctl in this shell use the cluster": 'eval "$(raftctl local env)"',
      "Act as the RaftUser blue": 'eval "$(raftctl local env --user blue)"',
    },
    run: async (context) => (await import("../local/local-env.ts")).localEnv(context),
  },
  {
    name: "local logs",
    ...OPTIONAL_CLUSTER,
    options: ["member", "follow", "tail", ...JSON_OUTPUT, ...LOCAL],
    explains: { json: JSON_LINES, namespace },
    summary: "print the logs of the members",
    details:
      "The lines of all members are sorted by time, together with the events of a cluster that runs in the background. This also works for a stopped cluster.",
    examples: {
      "Print the last 20 lines, and then the new ones": "raftctl local logs --tail 20 --follow",
      "Print the log of one member": "raftctl local logs demo --member demo-1",
    },
    synonyms: "events log tail",
    run: async (context) => (await import("../local/local-logs.ts")).localLogs(context),
  },
  {
    name: "local scale",
    ...OPTIONAL_CLUSTER,
    usage: "[NAME] --replicas N",
    options: ["replicas", "no-wait", ...CHANGE],
    explains: { timeout: "how long to wait until the cluster has its new size", namespace },
    timeoutSeconds: 120,
    summary: "change the number of members",
    details: "Clients keep working meanwhile. In Kubernetes, use kubectl scale instead.",
    examples: { "Grow the cluster to five members": "raftctl local scale --replicas 5" },
    synonyms: "grow replicas resize shrink",
    run: async (context) => (await import("../local/local-scale.ts")).localScale(context),
  },
  {
    name: "local stop",
    ...OPTIONAL_CLUSTER,
    options: CHANGE,
    explains: { timeout: "how long to wait until all members have stopped", namespace },
    timeoutSeconds: 120,
    summary: "stop a cluster and keep its data",
    details:
      "All members stop. To take down a single member, pause its process with kill -STOP, and resume it with kill -CONT. local get shows the process ids in its JSON.",
    examples: { "Stop the cluster demo": "raftctl local stop demo" },
    synonyms: "close down end exit halt kill pause quit shutdown suspend terminate",
    run: async (context) => (await import("../local/local-stop.ts")).localStop(context),
  },
  {
    name: "local delete",
    usage: "NAME",
    arguments: { min: 1, kinds: ["cluster"] },
    options: ["data", "yes", "no-wait", ...CHANGE],
    explains: {
      yes: "do not ask for confirmation of --data",
      timeout: "how long to wait until the cluster is deleted",
      namespace,
    },
    timeoutSeconds: 120,
    summary: "delete a cluster, with or without its data",
    details:
      "Without --data, the volumes are kept for a later cluster of the same name, unless the manifest says whenDeleted: Delete.",
    examples: {
      "Delete the cluster demo, but keep its data": "raftctl local delete demo",
      "Delete everything, without a question": "raftctl local delete demo --data --yes",
    },
    synonyms: "clean del destroy drop erase purge remove reset rm uninstall",
    run: async (context) => (await import("../local/local-delete.ts")).localDelete(context),
  },
  {
    name: "demo",
    ...NO_ARGUMENT,
    options: JSON_OUTPUT,
    summary: "see a cluster scale and survive the loss of its leader",
    details:
      "The demo starts a temporary cluster of three members, scales it to five and back, and kills its leader, while clients write. It then checks that no acknowledged write was lost.",
    examples: { "Run the demo, which takes about half a minute": "raftctl demo" },
    run: async (context) => (await import("../demo/demo.ts")).demo(context),
  },
]);
