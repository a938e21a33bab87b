import type { NodeScrub } from "../admin/node-integrity.ts";
import type { OperationPhase } from "../crd/api-types.ts";
import type { PodObservation } from "../facts/host.ts";
import { actIn, type MembershipDecision, waitIn } from "./decision.ts";
import { type MembershipView, namesOf, type ViewMember } from "./membership-view.ts";

/** A result stays valid for this long after its request, plus the time of the slowest scrub. */
const RESULT_VALID_MS = 600_000;
/** The minimum time between two rounds, so that a scrub which fails at once causes no busy loop. */
const SCRUB_AGAIN_MS = 60_000;
/** Progress is reported in steps, because each new message costs a write of the status. */
const PERCENT_STEP = 10;

/**
 * The scrubs (full checks of the stored data) that some voters must pass before another member is
 * removed. Only a member of the configuration can repair the damage that a scrub finds.
 */
export interface RequiredScrubs {
  readonly voters: readonly ViewMember[];
  readonly phase: OperationPhase | null;
  /** The end of each message, such as "before demo-2 is removed". */
  readonly before: string;
  /** Returns when a scrub of this pod was requested, or null if that scrub does not count. */
  readonly requestedAtMs: (scrub: NodeScrub, pod: PodObservation) => number | null;
  /** Returns the step for voters that have no scrub that counts. */
  readonly start: (idle: readonly ViewMember[]) => MembershipDecision;
  /** Returns the step that makes all voters scrub again. */
  readonly repeat: (why: string) => MembershipDecision;
}

interface CountedScrub extends NodeScrub {
  readonly ageMs: number;
}

interface VoterScrubs {
  readonly voter: ViewMember;
  readonly running: CountedScrub | null;
  readonly last: CountedScrub | null;
}

/** Returns the next step towards the scrubs, or null once all voters have recently passed one. */
export function awaitScrubs(
  view: MembershipView,
  required: RequiredScrubs,
): MembershipDecision | null {
  const { phase, before } = required;
  const all = required.voters.map((voter) => scrubsOf(view, voter, required));
  // Each duration is measured on one clock, so the members' clocks may differ from the operator's.
  const durationsMs = all.flatMap(({ running, last }) => [
    running?.ageMs ?? 0,
    last === null ? 0 : (last.finishedAtSeconds - last.startedAtSeconds) * 1000,
  ]);
  const ageMaxMs = Math.max(0, ...durationsMs) + RESULT_VALID_MS;
  const isOutdated = ({ last }: VoterScrubs): boolean => last !== null && last.ageMs > ageMaxMs;
  const open = all.filter((one) => one.last?.passed !== true || isOutdated(one));
  const ended = open.filter(({ running }) => running === null);
  if (ended.some(isOutdated)) {
    return required.repeat("their results are too old");
  }
  const idle = ended.filter(({ last }) => last === null);
  if (idle.length > 0) {
    return required.start(votersOf(idle));
  }
  const pending = open.filter(({ running }) => running !== null);
  if (pending.length > 0) {
    const scrub = `the scrub of ${namesOf(votersOf(pending))}`;
    return waitIn(phase, `waiting for ${scrub} ${before} (${leastPercentOf(pending)}% done)`);
  }
  if (ended.length === 0) {
    return null;
  }
  const why = `the scrub of ${namesOf(votersOf(ended))} did not pass`;
  return ended.every(({ last }) => last !== null && last.ageMs >= SCRUB_AGAIN_MS)
    ? required.repeat(why)
    : waitIn(phase, `${why}, and is repeated ${before}`);
}

/** Asks all of these voters at once to scrub their data. */
export function startScrubs(
  view: MembershipView,
  { voters, phase, before }: Pick<RequiredScrubs, "voters" | "phase" | "before">,
  requestId: string,
): MembershipDecision {
  const scrubs = voters
    .flatMap((voter) => view.podOf(voter) ?? [])
    .map((pod) => ({
      node: { podName: pod.name, adminAddress: pod.adminAddress },
      id: requestId + suffixOf(pod),
    }));
  const message = `starting the scrub of ${namesOf(voters)} ${before}`;
  return actIn(phase, { kind: "startScrub", scrubs }, message);
}

/** Returns the ids that `startScrubs` got for this scrub since the pod's process has started. */
export function requestIdsOf({ ids }: NodeScrub, pod: PodObservation): readonly string[] {
  const suffix = suffixOf(pod);
  return ids.filter((id) => id.endsWith(suffix)).map((id) => id.slice(0, -suffix.length));
}

/**
 * The id of a scrub names the process that was asked. A member keeps its last result across a
 * restart, but a crash or a move of its volume may have damaged its data since.
 */
function suffixOf({ runsSince, uid }: PodObservation): string {
  return `@${runsSince ?? uid}`;
}

function scrubsOf(view: MembershipView, voter: ViewMember, required: RequiredScrubs): VoterScrubs {
  const pod = view.podOf(voter);
  const { runningScrub = null, lastScrub = null } = view.nodeOf(voter)?.integrity ?? {};
  const counted = (scrub: NodeScrub | null): CountedScrub | null => {
    const atMs = scrub === null || pod === null ? null : required.requestedAtMs(scrub, pod);
    return scrub === null || atMs === null ? null : { ...scrub, ageMs: view.nowMs - atMs };
  };
  return { voter, running: counted(runningScrub), last: counted(lastScrub) };
}

function votersOf(scrubs: readonly VoterScrubs[]): readonly ViewMember[] {
  return scrubs.map(({ voter }) => voter);
}

function leastPercentOf(scrubs: readonly VoterScrubs[]): number {
  const percents = scrubs.flatMap(({ running }) =>
    running === null ? [] : (100 * running.bytesRead) / Math.max(1, running.bytesExpected),
  );
  return PERCENT_STEP * Math.floor(Math.min(...percents) / PERCENT_STEP);
}
