import type { MessageType } from "../../../src/raft/index.ts";
import type { Profile } from "./profiles.ts";

/** What the issue asks to be covered, and what else tells whether a run was worth its time. */
export const COUNTERS = [
  "leaderChanges",
  "crashes",
  "lossyCrashes",
  "crashesNoticed",
  "falseAlarms",
  "snapshotInstalls",
  "configurationChanges",
  "jointChanges",
  "lostVolumes",
  "operatorCrashes",
  "operatorSeeds",
  "volumesGrown",
  "volumesReplaced",
  "extraMembersKept",
  "keptOutPodsPlaced",
  "lostQuorums",
  "recoveries",
  "restores",
  "restoresInPlace",
  "accessChangesCarried",
  "backups",
  "membersAdded",
  "membersRemoved",
  "membersReplaced",
  "transfers",
  "clientAnswers",
  "clientUnknown",
  "clientRefused",
  "compactions",
  "kvCompactions",
  "ownCompactions",
  "pastReads",
  "leaseRenewals",
  "leasesEnded",
  "writesPermitted",
  "writesForbidden",
  "revisionsWatched",
  "upgrades",
  "setBacks",
  "diverged",
  "statesGivenUp",
  "repetitions",
  "rulesSwitches",
  "timersFired",
  "timersWithdrawn",
  "keysRepeated",
  "liveResults",
  "valuesDamaged",
  "valuesRepaired",
  "damagedReads",
  "stuckReplaced",
  "comparisons",
  "grayFailures",
  "batchesCutShort",
] as const;

export type Counter = (typeof COUNTERS)[number];

/** Types that travel between nodes; a snapshot's goes with its state. */
export const TRAVELLING_TYPES: readonly MessageType[] = [
  "propose",
  "append",
  "appendResponse",
  "requestVote",
  "requestVoteResponse",
  "requestPreVote",
  "requestPreVoteResponse",
  "snapshot",
  "heartbeat",
  "heartbeatResponse",
  "timeoutNow",
  "readIndex",
  "readIndexResponse",
];

export interface CoverageCounts {
  readonly counters: Readonly<Record<string, number>>;
  readonly delivered: Readonly<Record<string, number>>;
  readonly faults: Readonly<Record<string, number>>;
}

type Requirements = readonly (readonly [Counter, number])[];

/** Least counts for 1,000 seeds that draw everything. */
const REQUIRED: Requirements = [
  ["leaderChanges", 5000],
  ["lossyCrashes", 2000],
  ["crashesNoticed", 500],
  ["falseAlarms", 200],
  ["snapshotInstalls", 500],
  ["configurationChanges", 1000],
  ["jointChanges", 200],
  ["lostVolumes", 100],
  ["operatorCrashes", 500],
  ["volumesGrown", 100],
  ["kvCompactions", 100],
  ["ownCompactions", 60],
  ["pastReads", 1000],
  ["writesPermitted", 200],
  ["writesForbidden", 200],
  ["grayFailures", 40],
];
const REQUIRED_DELIVERIES = 100;
/** Of a profile that leaves the rest out: what it is there for. */
const REQUIRED_OF_PROFILE: Readonly<Partial<Record<Profile, Requirements>>> = {
  restored: [
    ["leaderChanges", 1000],
    ["setBacks", 500],
    ["diverged", 100],
  ],
  rows: [
    ["leaderChanges", 2000],
    ["snapshotInstalls", 200],
    ["setBacks", 100],
    ["repetitions", 3000],
    ["batchesCutShort", 300],
    ["rulesSwitches", 200],
  ],
  definition: [
    ["leaderChanges", 1500],
    ["snapshotInstalls", 200],
    ["configurationChanges", 500],
    ["rulesSwitches", 30],
    ["timersFired", 4000],
    ["timersWithdrawn", 1000],
    ["keysRepeated", 2000],
    ["liveResults", 10_000],
  ],
  zones: [["extraMembersKept", 10]],
  damage: [
    ["valuesRepaired", 3000],
    ["damagedReads", 200],
    ["comparisons", 2000],
    ["snapshotInstalls", 100],
  ],
};

/** Counts of one run, or of many added up. */
export class Coverage {
  readonly #counters = new Map<string, number>();
  readonly #delivered = new Map<string, number>();
  readonly #faults = new Map<string, number>();

  add(counter: Counter, count = 1): void {
    this.#counters.set(counter, (this.#counters.get(counter) ?? 0) + count);
  }

  get(counter: Counter): number {
    return this.#counters.get(counter) ?? 0;
  }

  delivered(type: MessageType): void {
    this.#delivered.set(type, (this.#delivered.get(type) ?? 0) + 1);
  }

  fault(kind: string): void {
    this.#faults.set(kind, (this.#faults.get(kind) ?? 0) + 1);
  }

  addAll(counts: CoverageCounts): void {
    addInto(this.#counters, counts.counters);
    addInto(this.#delivered, counts.delivered);
    addInto(this.#faults, counts.faults);
  }

  get counts(): CoverageCounts {
    return {
      counters: Object.fromEntries(this.#counters),
      delivered: Object.fromEntries(this.#delivered),
      faults: Object.fromEntries(this.#faults),
    };
  }

  /**
   * One line for each count that `seeds` seeds should have brought and did not. Without a profile
   * they are those that draw everything.
   */
  findMissing(seeds: number, profile: Profile | null): readonly string[] {
    const missing: string[] = [];
    const required = profile === null ? REQUIRED : (REQUIRED_OF_PROFILE[profile] ?? []);
    for (const [counter, per1000] of required) {
      const needed = Math.floor((per1000 * seeds) / 1000);
      if (this.get(counter) < needed) {
        missing.push(`${counter}: ${this.get(counter)} of at least ${needed}`);
      }
    }
    if (profile !== null) {
      return missing;
    }
    const needed = Math.floor((REQUIRED_DELIVERIES * seeds) / 1000);
    for (const type of TRAVELLING_TYPES) {
      const delivered = this.#delivered.get(type) ?? 0;
      if (delivered < needed) {
        missing.push(`${type} messages delivered: ${delivered} of at least ${needed}`);
      }
    }
    return missing;
  }

  /** As people read it. */
  describe(): readonly string[] {
    const line = (name: string, counts: ReadonlyMap<string, number>): string =>
      `${name}: ${[...counts].map(([key, count]) => `${key} ${count}`).join(", ")}`;
    return [
      line("coverage", new Map(COUNTERS.map((counter) => [counter, this.get(counter)]))),
      line("delivered", this.#delivered),
      line("faults", this.#faults),
    ];
  }
}

function addInto(target: Map<string, number>, counts: Readonly<Record<string, number>>): void {
  for (const [name, count] of Object.entries(counts)) {
    target.set(name, (target.get(name) ?? 0) + count);
  }
}
