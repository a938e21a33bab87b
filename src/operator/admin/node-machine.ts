import type { raft } from "../../gen/proto.js";

/** What a node knows about its custom state machine. `machine.proto` describes the fields. */
export interface NodeMachine {
  /** Both versions are null if the state machine has no versions. */
  readonly rulesVersion: number | null;
  readonly knownRulesVersion: number | null;
  /** These are missing unless something holds the switch to the known version back. */
  readonly allowedRulesVersion?: number;
  readonly awaitsRollout?: true;
  readonly codeHash: string;
  readonly isEmbedded: boolean;
  /** These are missing if the node does not report both. */
  readonly timeZone?: string;
  readonly locale?: string;
  /** It is null unless the state machine keeps its state in rows. */
  readonly timers: {
    readonly pending: number;
    readonly failed: number;
    readonly kept?: number;
  } | null;
  /** These are missing if there are none. */
  readonly indexes?: readonly MachineIndex[];
  readonly calls?: readonly MachineCall[];
  readonly clockSkewMs: number;
  readonly writeDifferences: readonly {
    readonly nodeID: string;
    readonly index: number;
    readonly isFirst: boolean;
  }[];
}

export interface MachineIndex {
  readonly name: string;
  readonly state: string;
  readonly rows: number;
  /** These are empty if the member was only asked for its metrics. */
  readonly declaration: string;
  readonly problem: string;
}

export interface MachineCall {
  readonly kind: string;
  readonly name: string;
  /** The number of calls with each outcome. */
  readonly outcomes: Readonly<Record<string, number>>;
  readonly seconds: number;
}

/** Continues the sentence of `describeWriteDifference` after a colon. */
export const WRITES_ADVICE =
  'the state machine is not deterministic, so clients may get different answers; see "Writes that differ" in docs/operating/damage.md';

export function machineFrom({ machine }: raft.v1.StatusResponse): {
  readonly machine?: NodeMachine;
} {
  if (machine === null || machine === undefined) {
    return {};
  }
  const { timers, timeZone, locale, allowedRulesVersion, awaitsRollout } = machine;
  const indexes = (machine.indexes ?? []).map((index) => ({
    name: index.name ?? "",
    state: index.state ?? "",
    rows: index.rows ?? 0,
    declaration: index.declaration ?? "",
    problem: index.problem ?? "",
  }));
  const calls = (machine.calls ?? []).map(({ kind, name, outcomes, seconds }) => ({
    kind: kind ?? "",
    name: name ?? "",
    outcomes: Object.fromEntries(
      (outcomes ?? []).map((one) => [one.outcome ?? "", one.count ?? 0]),
    ),
    seconds: seconds ?? 0,
  }));
  return {
    machine: {
      rulesVersion: machine.rulesVersion || null,
      knownRulesVersion: machine.knownRulesVersion || null,
      ...(allowedRulesVersion ? { allowedRulesVersion } : {}),
      ...(awaitsRollout === true && { awaitsRollout }),
      codeHash: machine.codeHash ?? "",
      isEmbedded: machine.isEmbedded ?? false,
      ...(timeZone && locale && { timeZone, locale }),
      timers: timers
        ? { pending: timers.pending ?? 0, failed: timers.failed ?? 0, kept: timers.kept ?? 0 }
        : null,
      ...(indexes.length > 0 && { indexes }),
      ...(calls.length > 0 && { calls }),
      clockSkewMs: machine.clockSkewMs ?? 0,
      writeDifferences: (machine.writeDifferences ?? []).map(({ nodeId, index, isFirst }) => ({
        nodeID: String(nodeId ?? 0),
        index: index ?? 0,
        isFirst: isFirst ?? false,
      })),
    },
  };
}

/**
 * Says which of the current members have written different rows, and since which log entry. Returns
 * null if none of them reports a difference from another one.
 */
export function describeWriteDifference(
  members: readonly {
    readonly nodeID: string | null;
    readonly name: string;
    readonly machine: NodeMachine | undefined;
  }[],
): string | null {
  const pairs = members.flatMap((member) =>
    (member.machine?.writeDifferences ?? []).flatMap((difference) => {
      const other = members.find(({ nodeID }) => nodeID === difference.nodeID);
      return other === undefined ? [] : { ...difference, names: [member.name, other.name] };
    }),
  );
  const [earliest] = pairs.toSorted(
    (left, right) => left.index - right.index || Number(right.isFirst) - Number(left.isFirst),
  );
  if (earliest === undefined) {
    return null;
  }
  // Members that differ from the same other members have the same writes.
  const groups = new Map<string, readonly string[]>();
  for (const { name } of members) {
    const others = pairs.flatMap(({ names }) => (names.includes(name) ? names : []));
    const key = [...new Set(others.filter((other) => other !== name))].toSorted().join();
    if (key !== "") {
      groups.set(key, [...(groups.get(key) ?? []), name]);
    }
  }
  const sides = [...groups.values()]
    .toSorted((left, right) => right.length - left.length)
    .map((names) => names.join(", "));
  const since = `log entry ${earliest.index}${earliest.isFirst ? "" : " or an earlier one"}`;
  return `the members have written different rows since ${since} (${sides.join(" against ")})`;
}
