import { Random } from "../../../support/random.ts";
import { seedsFromCommit } from "../../simulator/commit-seeds.ts";

/** Events name members by ordinal, and Kubernetes nodes by a member whose volume is there. */
export type TroubleEvent =
  | { readonly kind: "deletePods" | "killPods"; readonly ordinals: readonly number[] }
  | { readonly kind: "cordon" | "drain" | "replace"; readonly ordinal: number }
  /** The taint `out-of-service` makes Kubernetes give up the pods of the disconnected node. */
  | { readonly kind: "cut"; readonly ordinal: number; readonly isOutOfService: boolean }
  | { readonly kind: "deleteClaim"; readonly ordinal: number; readonly withPod: boolean }
  | { readonly kind: "quota"; readonly resource: "pods" | "persistentvolumeclaims" }
  | { readonly kind: "scale"; readonly replicas: number }
  /** The other members are cut off from the operator, and the request names none of them. */
  | { readonly kind: "askForRecovery"; readonly ordinal: number }
  /** With `untilHeld`, the next event waits until the operator has taken the template back. */
  | { readonly kind: "badTemplate"; readonly untilHeld: boolean }
  | { readonly kind: "deleteSecrets" }
  | { readonly kind: "stopDns" | "stopOperator" | "stopApiServer" | "changeTemplate" };

/** The events of a round begin in this order, each followed by its pause, and then overlap. */
export type Round = readonly (TroubleEvent & { readonly pauseMs?: number })[];

export interface Setting {
  readonly replicas: number;
  readonly hasWebhook: boolean;
}

/** Any three consecutive seeds include both sizes and the webhook. */
export function settingOf(seed: number): Setting {
  return { replicas: seed % 2 === 0 ? 3 : 5, hasWebhook: seed % 3 === 0 };
}

export function planRounds(seed: number, count: number): readonly Round[] {
  const random = new Random(seed);
  let { replicas } = settingOf(seed);
  return Array.from({ length: count }, () => {
    const round: Round[number][] = [];
    for (const length = random.between(2, 3); round.length < length;) {
      const event = drawEvent(random, replicas);
      if (mayFollow(round, event) && keepsMajority([...round, event], replicas)) {
        round.push({ ...event, pauseMs: random.pick([0, 0, 1000, 3000, 6000]) });
      }
    }
    replicas = sizeAfter(round, replicas);
    return round;
  });
}

function drawEvent(random: Random, replicas: number): TroubleEvent {
  const all = Array.from({ length: replicas }, (_, ordinal) => ordinal);
  const ordinal = random.pick(all);
  const ordinals = random.take(all, random.pick([1, 2, replicas])).toSorted((a, b) => a - b);
  // Most faults show when a member starts, so restarts are the most frequent events.
  return random.weighted<TroubleEvent>([
    [8, { kind: "deletePods", ordinals }],
    [4, { kind: "killPods", ordinals }],
    [3, { kind: "cordon", ordinal }],
    [4, { kind: "drain", ordinal }],
    [3, { kind: "cut", ordinal, isOutOfService: random.chance(50) }],
    [3, { kind: "stopDns" }],
    [3, { kind: "stopOperator" }],
    [3, { kind: "deleteSecrets" }],
    [3, { kind: "askForRecovery", ordinal }],
    [2, { kind: "stopApiServer" }],
    [2, { kind: "scale", replicas: replicas === 3 ? 5 : 3 }],
    [2, { kind: "changeTemplate" }],
    [3, { kind: "badTemplate", untilHeld: random.chance(50) }],
    [2, { kind: "replace", ordinal }],
    [2, { kind: "deleteClaim", ordinal, withPod: random.chance(50) }],
    [2, { kind: "quota", resource: random.pick(["pods", "persistentvolumeclaims"] as const) }],
  ]);
}

function mayFollow(round: Round, { kind }: TroubleEvent): boolean {
  const needsApiServer = kind !== "killPods" && kind !== "stopDns";
  return !has(round, kind) && !(needsApiServer && has(round, "stopApiServer"));
}

/**
 * Whether a majority of the voters has intact volumes at every moment. A round begins with a
 * healthy cluster, and a replacement leaves it with one voter fewer for a while.
 */
function keepsMajority(round: Round, replicas: number): boolean {
  const voters = Math.min(replicas, sizeAfter(round, replicas)) - Number(has(round, "replace"));
  return voters - Number(has(round, "deleteClaim")) > voters / 2;
}

function sizeAfter(round: Round, replicas: number): number {
  return round.find((event) => event.kind === "scale")?.replicas ?? replicas;
}

export function has(round: Round, kind: TroubleEvent["kind"]): boolean {
  return round.some((event) => event.kind === kind);
}

/** Returns text such as `drain(ordinal=1 pauseMs=0), stopDns(pauseMs=3000)`. */
export function describeRound(round: Round): string {
  return round
    .map(({ kind, ...fields }) => {
      const values = Object.entries(fields).map(([name, value]) => `${name}=${String(value)}`);
      return `${kind}(${values.join(" ")})`;
    })
    .join(", ");
}

const SEEDS_DEFAULT = 3;

/** Reads the variables that README.md describes. */
export function chosenRuns(environment: NodeJS.ProcessEnv): {
  readonly seeds: readonly number[];
  readonly rounds: number;
} {
  const {
    RAFT_TROUBLE_SEEDS: seeds,
    RAFT_TROUBLE_COMMIT: commit,
    RAFT_TROUBLE_ROUNDS: rounds = "7",
  } = environment;
  if (seeds !== undefined && !/^\d{1,7}(,\d{1,7})*$/.test(seeds)) {
    throw new Error(
      `RAFT_TROUBLE_SEEDS is ${JSON.stringify(seeds)}: it must list integers of up to seven digits, as in 1,2,3`,
    );
  }
  if (!/^[1-9]\d{0,2}$/.test(rounds)) {
    throw new Error(
      `RAFT_TROUBLE_ROUNDS is ${JSON.stringify(rounds)}: it must be an integer from 1 to 999`,
    );
  }
  const first = commit === undefined ? 1 : seedsFromCommit(commit, "trouble", SEEDS_DEFAULT).first;
  return {
    seeds:
      seeds?.split(",").map(Number) ?? Array.from({ length: SEEDS_DEFAULT }, (_, at) => first + at),
    rounds: Number(rounds),
  };
}
