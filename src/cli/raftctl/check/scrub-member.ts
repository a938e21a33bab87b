import { randomUUID } from "node:crypto";
import { CHECKS } from "../../../gen/methods.ts";
import type { AssignedNodeStatus } from "../../../operator/admin/admin-client.ts";
import type { NodeIntegrity, NodeScrub } from "../../../operator/admin/node-integrity.ts";
import { bytesText } from "../../../utils/bytes-text.ts";
import type { NodeAnswer } from "../status/cluster-view.ts";
import type { AdminEndpoint } from "../clusters/local-clusters.ts";
import {
  ask,
  assignedOf,
  type CheckRun,
  isNewerThan,
  Polling,
  type ReportProgress,
  startCheck,
} from "./check-calls.ts";
import { countOf } from "../status/integrity-view.ts";
import { percentOf } from "../status/last-checks.ts";

/**
 * The most scrubs (full checks of stored data) that are started on one member. The limit keeps a
 * member that restarts during every scrub from making the command run for ever.
 */
const STARTS_MAX = 4;

export type ScrubOutcome =
  /** The member has read all its data, and has repaired `repairedValues` values while doing so. */
  | { readonly kind: "passed"; readonly bytesRead: number; readonly repairedValues: number }
  /** Some damage could not be repaired. `status` describes it. */
  | { readonly kind: "damaged"; readonly status: AssignedNodeStatus }
  | { readonly kind: "unchecked"; readonly why: string };

/**
 * A scrub (a member's full check of its stored data) that has no result yet. `state` must change
 * whenever the member makes progress, because an unchanged state leads to a timeout.
 */
interface Waiting {
  readonly kind: "waiting";
  readonly phase: string;
  readonly detail?: string;
  readonly state: string;
}

/**
 * Runs a scrub, in which one member reads and verifies all its data, and polls the member until
 * there is a result, even across restarts. `first` is the member's status from before the check.
 */
export async function scrubMember(
  first: NodeAnswer,
  run: CheckRun,
  report: ReportProgress,
): Promise<ScrubOutcome> {
  const status = assignedOf(first);
  if (status === null) {
    return { kind: "unchecked", why: first.problem };
  }
  const scrub = new MemberScrub(first.endpoint, status, run);
  const polling = new Polling(run);
  for (let answer: NodeAnswer | undefined = first; ; [answer] = await ask([first.endpoint], run)) {
    const step = await scrub.advance(answer);
    if (step.kind !== "waiting") {
      return step;
    }
    report(step.phase, step.detail);
    if (!(await polling.next(step.state))) {
      const last = assignedOf(answer);
      const detail = step.detail === undefined ? "" : ` (${step.detail})`;
      return last?.integrity?.damage
        ? { kind: "damaged", status: last }
        : { kind: "unchecked", why: `${polling.gaveUp(step.phase)}${detail}` };
    }
  }
}

class MemberScrub {
  readonly #endpoint: AdminEndpoint;
  readonly #first: AssignedNodeStatus;
  readonly #run: CheckRun;
  /**
   * The request ids of this member's scrubs (full checks of stored data) whose results `raftctl
   * check` ignores, because they began before the command did, or because they did not pass and
   * must be repeated.
   */
  readonly #oldIds: Set<string>;
  #starts = 0;

  constructor(endpoint: AdminEndpoint, first: AssignedNodeStatus, run: CheckRun) {
    this.#endpoint = endpoint;
    this.#first = first;
    this.#run = run;
    const { runningScrub, lastScrub } = first.integrity ?? {};
    this.#oldIds = new Set([...(runningScrub?.ids ?? []), ...(lastScrub?.ids ?? [])]);
  }

  async advance(answer: NodeAnswer | undefined): Promise<ScrubOutcome | Waiting> {
    if (!answer?.status) {
      const phase = "waiting for the member to come back";
      return { kind: "waiting", phase, detail: answer?.problem ?? "", state: "away" };
    }
    const { status } = answer;
    if (status.state !== "Assigned" || status.storeId !== this.#first.storeId) {
      return { kind: "unchecked", why: "it lost its volume or was replaced during the check" };
    }
    const { integrity } = status;
    if (integrity === undefined) {
      return { kind: "unchecked", why: "its release is too old to check its data" };
    }
    const { damage, lastScrub, runningScrub } = integrity;
    if (damage?.kind === "Permanent") {
      return { kind: "damaged", status };
    }
    if (lastScrub !== null && isNewerThan(this.#oldIds, lastScrub)) {
      if (damage?.kind === "NoGoodCopy") {
        return { kind: "damaged", status };
      }
      if (damage !== null) {
        const detail = `${countOf(damage.values, "value")} left`;
        return { kind: "waiting", phase: "waiting for repairs", detail, state: detail };
      }
      if (lastScrub.passed) {
        return this.#passed(lastScrub, integrity);
      }
      // The last scrub (a full check of the member's stored data) found corruption, which has been
      // repaired since. Mark that scrub's result as outdated, so that a new scrub is started to
      // confirm the repair.
      lastScrub.ids.forEach((id) => this.#oldIds.add(id));
    }
    return runningScrub !== null && isNewerThan(this.#oldIds, runningScrub)
      ? reading(runningScrub, integrity)
      : await this.#start();
  }

  #passed({ bytesRead, damagedValues }: NodeScrub, now: NodeIntegrity): ScrubOutcome {
    const sinceStart = now.repairedValues - (this.#first.integrity?.repairedValues ?? 0);
    return { kind: "passed", bytesRead, repairedValues: Math.max(damagedValues, sinceStart) };
  }

  async #start(): Promise<ScrubOutcome | Waiting> {
    if (this.#starts === STARTS_MAX) {
      return { kind: "unchecked", why: `${STARTS_MAX} scrubs were interrupted or did not pass` };
    }
    const request = { method: CHECKS.StartScrub, id: randomUUID() };
    const problem = await startCheck(this.#endpoint, request, this.#run);
    if (problem !== null) {
      return {
        kind: "waiting",
        phase: "trying to start a scrub",
        detail: problem,
        state: "refused",
      };
    }
    this.#starts += 1;
    const phase = this.#starts === 1 ? "scrubbing" : "starting the scrub again";
    return { kind: "waiting", phase, state: `start ${this.#starts}` };
  }
}

function reading(scrub: NodeScrub, { repairedValues }: NodeIntegrity): Waiting {
  const { bytesRead, bytesExpected, damagedValues } = scrub;
  const found = damagedValues === 0 ? "" : `, ${countOf(damagedValues, "damaged value")} found`;
  return {
    kind: "waiting",
    phase: "scrubbing",
    detail: `${percentOf(scrub)}, ${bytesText(bytesRead)} of ${bytesText(bytesExpected)}${found}`,
    state: `${bytesRead} ${damagedValues} ${repairedValues}`,
  };
}
