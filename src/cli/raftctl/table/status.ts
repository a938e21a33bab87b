import {
  ADMIN,
  type CommandRow,
  forTask,
  JSON_OUTPUT,
  KUBERNETES,
  LOCAL,
  OPTIONAL_CLUSTER,
} from "./row.ts";

export const STATUS_COMMANDS: readonly CommandRow[] = forTask("Look at a cluster", [
  {
    name: "status",
    ...OPTIONAL_CLUSTER,
    options: ["watch", "interval", ...ADMIN],
    explains: {
      interval: "the time between two updates with --watch (default 1s; in Kubernetes 2s)",
      json: "print the result as JSON; with --watch, one object on each line",
    },
    summary: "show the members, the leader, and whether all are ready",
    details:
      "Each member has a row with its role, term, indexes and lag. A warning says how to upgrade members that are too old. The exit code is 0 if all members are ready, 1 if one is not ready, 69 if one does not answer, and 74 if one is damaged.",
    examples: {
      "Show the cluster demo": "raftctl status demo",
      "Follow a cluster in Kubernetes": "raftctl status prod --context east -n databases --watch",
    },
    run: async (context) => (await import("../status/status.ts")).status(context),
  },
  {
    name: "ui",
    ...OPTIONAL_CLUSTER,
    options: ["port", "no-open", ...JSON_OUTPUT, ...LOCAL, ...KUBERNETES],
    explains: { json: "print the address as JSON" },
    summary: "open a live dashboard in the browser",
    details:
      "The dashboard shows the members, recent changes, and the keys with their history, until Ctrl-C.",
    examples: { "Open the dashboard of the cluster demo": "raftctl ui demo" },
    run: async (context) => (await import("../live/ui.ts")).ui(context),
  },
  {
    name: "top",
    ...OPTIONAL_CLUSTER,
    options: ["tenant", "sort", "limit", "interval", ...ADMIN],
    explains: {
      limit: "the maximum number of rows in each table",
      interval: "the time over which the load is measured (default 2s)",
    },
    summary: "show which users and prefixes use space and cause load",
    details: "A terminal is kept up to date until Ctrl-C. Any other output gets the tables once.",
    examples: {
      "Show the five users and prefixes that store most": "raftctl top --sort stored --limit 5",
    },
    run: async (context) => (await import("../top/top.ts")).top(context),
  },
  {
    name: "member list",
    ...OPTIONAL_CLUSTER,
    options: ADMIN,
    summary: "show the members' ids, roles and peer addresses",
    details: "The list is the leader's committed configuration.",
    examples: { "List the members of the cluster demo": "raftctl member list demo" },
    synonyms: "get info ls show status",
    run: async (context) => (await import("../member/members.ts")).memberList(context),
  },
]);
