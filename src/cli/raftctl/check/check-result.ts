import { bytesText } from "../../../utils/bytes-text.ts";
import type { ClusterView, NodeAnswer } from "../status/cluster-view.ts";
import type { MemberView } from "../status/member-view.ts";
import { fit } from "../status/member-table.ts";
import { table } from "../shell/terminal.ts";
import { assignedOf } from "./check-calls.ts";
import type { ComparisonOutcome } from "./compare-members.ts";
import {
  type ComparisonView,
  comparisonView,
  countOf,
  damageSummary,
  type DamageView,
} from "../status/integrity-view.ts";
import type { ScrubOutcome } from "./scrub-member.ts";

/** The result of `raftctl check`, as `--json` prints it. */
export interface CheckResult {
  readonly cluster: string;
  /** The worst result of all members. Damage and differences outrank an incomplete check. */
  readonly result: "Clean" | "Repaired" | "Incomplete" | "Different" | "Damaged";
  readonly members: readonly MemberResult[];
  /**
   * The result of comparing the members' state hashes. Null if no comparison finished;
   * `comparisonProblem` then says why.
   */
  readonly comparison: ComparisonView | null;
  readonly comparisonProblem: string;
}

interface MemberResult {
  readonly nodeID: string | null;
  readonly podName: string;
  readonly scrub: "Clean" | "Repaired" | "Damaged" | "NotChecked";
  readonly bytesRead: number | null;
  readonly repairedValues: number;
  readonly damage: DamageView | null;
  /**
   * The hash of the member's state that was compared with the other members' hashes, or null if the
   * member gave no hash.
   */
  readonly hash: string | null;
  /**
   * True if the member stopped serving clients because its state differs from that of the majority.
   */
  readonly diverged: boolean;
  /** What is wrong, or why the member was not checked. Empty if there is nothing to say. */
  readonly problem: string;
}

export interface CheckFacts {
  /** The cluster's members at the end of `raftctl check`. `answers` has their status responses. */
  readonly view: ClusterView;
  readonly answers: readonly NodeAnswer[];
  /**
   * The outcome of each scrub (a member's full check of its stored data) by endpoint name, with the
   * node id that the member had at that time.
   */
  readonly scrubs: ReadonlyMap<string, { readonly nodeId: string | null } & ScrubOutcome>;
  readonly compared: ComparisonOutcome;
}

export function resultOf(facts: CheckFacts): CheckResult {
  const { view, compared } = facts;
  const comparison = compared.kind === "finished" ? comparisonView(compared.comparison) : null;
  const members = view.members.map((member) => memberResult(member, comparison, facts));
  return {
    cluster: view.name,
    result: worstOf(members, comparison),
    members,
    comparison,
    comparisonProblem: compared.kind === "finished" ? "" : compared.why,
  };
}

function memberResult(
  member: MemberView,
  comparison: ComparisonView | null,
  { scrubs, answers }: CheckFacts,
): MemberResult {
  const { pod, nodeId, integrity } = member;
  const recorded = scrubs.get(pod);
  // Ignore the result of the scrub (the check of stored data) if the pod's member has been replaced
  // since that scrub.
  const scrub = recorded?.nodeId === nodeId || nodeId === null ? recorded : undefined;
  const passed = scrub?.kind === "passed" ? scrub : null;
  const damage = integrity?.damage ?? null;
  const hashed = comparison?.members.find(({ nodeID }) => nodeID === (nodeId ?? scrub?.nodeId));
  const answer = answers.find(({ endpoint }) => endpoint.name === pod);
  const diverged = assignedOf(answer)?.divergence !== undefined;
  const problems = [
    ...(damage === null ? [] : [damageSummary(damage)]),
    ...(diverged ? ["it has diverged from the majority"] : []),
    ...(damage === null && passed === null ? [whyUnchecked(scrub, answer)] : []),
  ];
  if (problems.length === 0 && comparison !== null && !hashed?.hash) {
    problems.push(`it gave no hash: ${hashed?.problem ?? "it was not a member at that time"}`);
  }
  return {
    nodeID: nodeId ?? scrub?.nodeId ?? null,
    podName: pod,
    scrub: damage === null ? undamagedResult(passed) : "Damaged",
    bytesRead: passed?.bytesRead ?? null,
    repairedValues: passed?.repairedValues ?? 0,
    damage,
    hash: hashed?.hash ?? null,
    diverged,
    problem: problems.join("; "),
  };
}

function undamagedResult(
  passed: { readonly repairedValues: number } | null,
): MemberResult["scrub"] {
  if (passed === null) {
    return "NotChecked";
  }
  return passed.repairedValues > 0 ? "Repaired" : "Clean";
}

function whyUnchecked(scrub: ScrubOutcome | undefined, answer: NodeAnswer | undefined): string {
  if (scrub !== undefined) {
    return scrub.kind === "unchecked" ? scrub.why : "its damage was repaired only after its scrub";
  }
  return answer === undefined
    ? "it was not found at any of the admin endpoints"
    : "it joined during the check";
}

function worstOf(
  members: readonly MemberResult[],
  comparison: ComparisonView | null,
): CheckResult["result"] {
  if (members.some(({ scrub }) => scrub === "Damaged")) {
    return "Damaged";
  }
  if (comparison?.outcome === "Different" || members.some(({ diverged }) => diverged)) {
    return "Different";
  }
  const isComplete =
    comparison?.outcome === "Equal" &&
    members.length > 0 &&
    members.every(({ scrub, hash }) => scrub !== "NotChecked" && hash !== null);
  if (!isComplete) {
    return "Incomplete";
  }
  return members.some(({ scrub }) => scrub === "Repaired") ? "Repaired" : "Clean";
}

/** Formats the result of a check as a table of the members and a sentence with the verdict. */
export function resultLines(result: CheckResult): readonly string[] {
  const { cluster, members, comparisonProblem } = result;
  const rows = members.map((member) =>
    [
      member.nodeID ?? "-",
      member.podName,
      member.scrub,
      member.bytesRead === null ? "-" : bytesText(member.bytesRead),
      String(member.repairedValues),
      member.hash?.slice(0, 12) ?? "-",
      member.problem,
    ].map((cell) => fit(cell, null)),
  );
  return [
    ...table([["NODE", "POD", "SCRUB", "READ", "REPAIRED", "HASH", "PROBLEM"], ...rows]),
    ...(comparisonProblem === "" ? [] : [`The members were not compared: ${comparisonProblem}`]),
    `${cluster}: ${verdictOf(result)}`,
  ];
}

function verdictOf({ result, members }: CheckResult): string {
  const repaired = members.reduce((sum, { repairedValues }) => sum + repairedValues, 0);
  return {
    Clean: "all data is intact, and all members have the same state",
    Repaired: `all data is intact after the repair of ${countOf(repaired, "damaged value")}, and all members have the same state; a disk that damages data again should be replaced`,
    Incomplete:
      "the check is incomplete; it found no remaining damage or difference, but could not check everything",
    Different: "the members have different states",
    Damaged: "there is damage that is not repaired",
  }[result];
}
