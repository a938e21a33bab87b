import {
  describeWriteDifference,
  type MachineIndex,
  type NodeMachine,
  WRITES_ADVICE,
} from "../../../operator/admin/node-machine.ts";
import { callsOfGauges, indexesOfGauges } from "./definition-gauges.ts";

const SKEW_MAX_MS = 2000;
const UNITS = [
  ["days", 86_400_000],
  ["hours", 3_600_000],
  ["minutes", 60_000],
] as const;
const HASH_DIGITS = 12;
const REGION_GAUGE = /^raft_rules_region_info\{time_zone="([^"]+)",locale="([^"]+)"\}$/;
const DIFFERENCE_GAUGE = /^raft_writes_differ_index\{peer="(\d+)",first="(\w+)"\}$/;
const HELD_BY = {
  limit: "maxRulesVersion holds the switch back",
  rollout: "the switch waits for the operator to complete the rollout",
} as const;

/** What the members together report about a custom state machine, as `--json` prints it. */
export interface MachineView {
  /** The version of the rules that is in force, or null if the state machine has no versions. */
  readonly rulesVersion: number | null;
  /** The members whose code knows a version that is not in force yet. */
  readonly newerRules: readonly { readonly podName: string; readonly version: number }[];
  /** What holds the switch to those versions back. It is missing if only other members do. */
  readonly heldBy?: "limit" | "rollout";
  /** It is null unless the state machine keeps its state in rows. */
  readonly timers: NodeMachine["timers"];
  readonly indexes: readonly MachineIndex[];
  /** Which members have written different rows, and since when. It is null if none have. */
  readonly writeDifference: string | null;
  /** Sentences about failed timers and indexes, different code or regions, and wrong clocks. */
  readonly warnings: readonly string[];
}

/** The fields of a `MemberView` that matter here. */
interface Member {
  readonly pod: string;
  readonly nodeId: string | null;
  readonly role: string;
  readonly applied: number | null;
  readonly machine?: NodeMachine;
}

type Reporting = Member & { readonly machine: NodeMachine };

/** Returns null if no member reports a custom state machine. */
export function machineView(view: { readonly members: readonly Member[] }): MachineView | null {
  const members = view.members.filter(({ role }) => role !== "Removed");
  const reporting = members.filter((member): member is Reporting => member.machine !== undefined);
  const [newest] = reporting.toSorted((left, right) => (right.applied ?? 0) - (left.applied ?? 0));
  if (newest === undefined) {
    return null;
  }
  const { rulesVersion, timers, indexes = [] } = newest.machine;
  const kept = timers?.kept ?? 0;
  const isLimited = ({ machine }: Reporting): boolean =>
    machine.allowedRulesVersion !== undefined &&
    (machine.knownRulesVersion ?? 0) > (rulesVersion ?? 0);
  const heldBy = reporting.some(({ machine }) => machine.awaitsRollout)
    ? "rollout"
    : reporting.some(isLimited) && "limit";
  return {
    rulesVersion,
    ...(heldBy && { heldBy }),
    newerRules: reporting.flatMap(({ pod, machine: { knownRulesVersion: version } }) =>
      version !== null && version > (rulesVersion ?? version) ? { podName: pod, version } : [],
    ),
    // Each member counts the failures since its own start.
    timers: timers && {
      pending: timers.pending,
      failed: Math.max(...reporting.map(({ machine }) => machine.timers?.failed ?? 0)),
      kept,
    },
    indexes,
    writeDifference: describeWriteDifference(
      members.map(({ nodeId, pod, machine }) => ({ nodeID: nodeId, name: pod, machine })),
    ),
    warnings: [
      ...indexes.flatMap(indexWarning),
      ...(kept === 0
        ? []
        : [
            `${kept === 1 ? "1 timer has failed, and waits" : `${kept} timers have failed, and wait`} to be retried or discarded: the command timers list shows why`,
          ]),
      ...codeWarnings(reporting),
      ...regionWarnings(reporting),
      ...reporting.flatMap(clockWarning),
    ],
  };
}

/** Returns the facts that `status` prints below its table and that the dashboard lists. */
export function machineFacts(
  machine: MachineView,
): readonly { readonly name: "rules" | "timers" | "indexes"; readonly text: string }[] {
  const { rulesVersion, newerRules, heldBy, timers, indexes } = machine;
  const newer = grouped(newerRules.map(({ podName, version }) => [version, podName])).map(
    ([version, pods]) =>
      `${pods.join(", ")} know${pods.length === 1 ? "s" : ""} version ${version}`,
  );
  const rules =
    rulesVersion === null
      ? "this state machine has no versions"
      : [
          `version ${rulesVersion} is in force`,
          ...newer,
          ...(heldBy ? [HELD_BY[heldBy]] : []),
        ].join("; ");
  const kept = timers?.kept ? `, ${timers.kept} kept for a retry` : "";
  const ready = indexes.filter(({ state }) => state === "ready").length;
  const others = indexes.flatMap(({ name, state, rows }) => {
    const building = `${name} is being built (${rows.toLocaleString("en-US")} rows read)`;
    return state === "ready" ? [] : state === "failed" ? `${name} has failed` : building;
  });
  const facts = [
    { name: "rules", text: rules },
    {
      name: "timers",
      text: timers ? `${timers.pending} pending, ${timers.failed} failed${kept}` : "",
    },
    { name: "indexes", text: indexes.length > 0 ? [`${ready} ready`, ...others].join("; ") : "" },
  ] as const;
  return facts.filter(({ text }) => text !== "");
}

/** Returns a sentence for each problem of the state machine, with the most serious first. */
export function machineProblems(machine: MachineView | null): readonly string[] {
  const { writeDifference = null, warnings = [] } = machine ?? {};
  return writeDifference === null
    ? warnings
    : [`${writeDifference}: ${WRITES_ADVICE}`, ...warnings];
}

/** Reads the same facts from a member's metrics. Returns null if it has none of them. */
export function machineOfGauges(gauges: ReadonlyMap<string, number>): NodeMachine | null {
  const hash = gauges.get("raft_rules_code_hash");
  const pending = gauges.get("raft_timers_pending");
  if (hash === undefined) {
    return null;
  }
  const region = [...gauges.keys()].find((name) => REGION_GAUGE.test(name));
  const [, timeZone, locale] = REGION_GAUGE.exec(region ?? "") ?? [];
  const [indexes, calls] = [indexesOfGauges(gauges), callsOfGauges(gauges)];
  const [failed = 0, kept = 0] = ["failed_total", "kept"].map((of) =>
    gauges.get(`raft_timers_${of}`),
  );
  const allowedRulesVersion = gauges.get("raft_rules_allowed_version");
  return {
    ...(allowedRulesVersion ? { allowedRulesVersion } : {}),
    ...(gauges.get("raft_rules_awaits_rollout") === 1 && { awaitsRollout: true }),
    ...(indexes.length > 0 && { indexes }),
    ...(calls.length > 0 && { calls }),
    ...(timeZone && locale && { timeZone, locale }),
    rulesVersion: gauges.get("raft_rules_version") || null,
    knownRulesVersion: gauges.get("raft_rules_known_version") || null,
    codeHash: hash.toString(16).padStart(HASH_DIGITS, "0"),
    isEmbedded: false,
    timers: pending === undefined ? null : { pending, failed, kept },
    clockSkewMs: Math.round(1000 * (gauges.get("raft_clock_skew_seconds") ?? 0)),
    writeDifferences: [...gauges].flatMap(([name, index]) => {
      const [, nodeID, first] = DIFFERENCE_GAUGE.exec(name) ?? [];
      return nodeID === undefined ? [] : { nodeID, index, isFirst: first === "true" };
    }),
  };
}

export function indexWarning({ name, state, problem }: MachineIndex): readonly string[] {
  const rows = problem || "the log of each member names the rows";
  return state === "failed"
    ? [
        `the index ${name} cannot be built (${rows}): change or delete these rows with a command, and the build starts again`,
      ]
    : [];
}

function codeWarnings(members: readonly Reporting[]): readonly string[] {
  // The hash of an embedded member covers other text than the hash of a module does.
  const comparable = grouped(
    members.map((one) => [`${one.machine.knownRulesVersion} ${one.machine.isEmbedded}`, one]),
  );
  return comparable.flatMap(([, alike]) => {
    const hashes = grouped(alike.map(({ pod, machine }) => [machine.codeHash, pod]));
    const version = alike[0]?.machine.knownRulesVersion ?? null;
    const which = hashes.map(([hash, pods]) => `${hash} on ${pods.join(", ")}`).join("; ");
    return hashes.length < 2
      ? []
      : `the members run different code${version === null ? "" : ` as version ${version} of the rules`} (${which}), so a command may have different effects on them: give all members the same code, and raise its version whenever a command changes`;
  });
}

function regionWarnings(members: readonly Reporting[]): readonly string[] {
  const settings = [
    ["timeZone", "time zones", "TZ"],
    ["locale", "locales", "LC_ALL"],
  ] as const;
  return settings.flatMap(([field, plural, variable]) => {
    const groups = grouped(members.map(({ pod, machine }) => [machine[field], pod])).filter(
      ([value]) => value !== undefined,
    );
    const which = groups.map(([value, pods]) => `${value} on ${pods.join(", ")}`).join("; ");
    return groups.length < 2
      ? []
      : `the members have different ${plural} (${which}), so a command that formats, parses or sorts may have different effects on them: give all members the same ${variable}`;
  });
}

function clockWarning({ pod, machine: { clockSkewMs } }: Reporting): readonly string[] {
  const [unit, unitMs] = UNITS.find(([, ms]) => Math.abs(clockSkewMs) >= 2 * ms) ?? [
    "seconds",
    1000,
  ];
  const amount = `${Number((Math.abs(clockSkewMs) / unitMs).toFixed(1))} ${unit}`;
  const side = clockSkewMs > 0 ? "ahead of" : "behind";
  return Math.abs(clockSkewMs) > SKEW_MAX_MS
    ? [
        `the clock of ${pod} is ${amount} ${side} the time that the members agree on: check the time synchronization of their machines`,
      ]
    : [];
}

function grouped<Key, Item>(
  items: readonly (readonly [Key, Item])[],
): readonly (readonly [Key, readonly Item[]])[] {
  const groups = new Map<Key, readonly Item[]>();
  for (const [key, item] of items) {
    groups.set(key, [...(groups.get(key) ?? []), item]);
  }
  return [...groups];
}
