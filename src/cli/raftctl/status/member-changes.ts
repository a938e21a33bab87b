import { assertNever } from "../../../utils/assert.ts";
import { behind, isHealthy } from "./cluster-view.ts";
import type { ClusterView, MemberView } from "./cluster-view.ts";

export interface MemberChange {
  readonly pod: string;
  /** "contact": it stopped or started answering. "leadership": it began or stopped leading. */
  readonly kind: "contact" | "leadership" | "membership" | "readiness";
  /** Continues a sentence after the pod's name. */
  readonly text: string;
}

export interface ChangedView {
  /** Nodes that do not answer are shown with what was last known of them. */
  readonly view: ClusterView;
  /** Sorted by pod; empty at the first look. */
  readonly changes: readonly MemberChange[];
}

/** How long a change counts as recent. */
const RECENT_MS = 8000;

/**
 * Finds out what has changed between two looks at the cluster. It keeps the last look and one
 * change for each pod.
 */
export class MemberChanges {
  #before: ReadonlyMap<string, MemberView> | null = null;
  #recent: ReadonlyMap<string, { readonly text: string; readonly atMs: number }> = new Map();

  observe(seen: ClusterView, nowMs: number): ChangedView {
    const before = this.#before;
    const commit = seen.members.find(({ role }) => role === "Leader")?.commit ?? null;
    const members = seen.members.map((member) =>
      withLag(complete(before?.get(member.pod), member), {
        before: before?.get(member.pod),
        commit,
      }),
    );
    const view = { ...seen, members };
    const now = new Map(members.map((member) => [member.pod, member]));
    this.#before = now;
    if (before === null) {
      return { view, changes: [] };
    }
    const changes = members.flatMap((member) => {
      const change = changeOf(before.get(member.pod) ?? null, member);
      return change === null ? [] : [{ pod: member.pod, ...change }];
    });
    const gone = [...before.keys()]
      .filter((pod) => !now.has(pod))
      .map((pod) => ({ pod, kind: "membership", text: "is gone" }) as const);
    this.#recent = new Map([
      ...[...this.#recent].filter(([pod, { atMs }]) => now.has(pod) && nowMs - atMs < RECENT_MS),
      ...changes.map(({ pod, text }) => [pod, { text, atMs: nowMs }] as const),
    ]);
    return { view, changes: [...changes, ...gone] };
  }

  /** The newest change of each pod, if it is recent. */
  notes(nowMs: number): ReadonlyMap<string, string> {
    return new Map(
      [...this.#recent]
        .filter(([, { atMs }]) => nowMs - atMs < RECENT_MS)
        .map(([pod, { text }]) => [pod, text]),
    );
  }
}

/**
 * A node that does not answer cannot tell its id. Without a leader either, the last known id is
 * used.
 */
function complete(before: MemberView | undefined, now: MemberView): MemberView {
  if (before === undefined || now.role !== "-" || before.nodeId === null) {
    return now;
  }
  return {
    ...now,
    nodeId: before.nodeId,
    // It is unknown whether it still leads.
    role: before.role === "Leader" ? "Voter" : before.role,
  };
}

/** A leader that was elected after a member went away does not know what that member has. */
function withLag(
  now: MemberView,
  { before, commit }: { readonly before: MemberView | undefined; readonly commit: number | null },
): MemberView {
  if (before === undefined || now.term !== null || now.nodeId !== before.nodeId) {
    return now;
  }
  const applied = now.applied ?? before.applied;
  const lag = commit === null || applied === null ? null : behind(commit, applied);
  return { ...now, applied, lag: now.lag ?? lag };
}

function changeOf(before: MemberView | null, now: MemberView): Omit<MemberChange, "pod"> | null {
  if (before === null) {
    const what = now.nodeId === null ? "appeared" : `appeared as node ${now.nodeId}`;
    return { kind: "membership", text: what };
  }
  if (now.nodeId !== null && before.nodeId !== now.nodeId) {
    const role = now.role === "Learner" ? ", a learner" : "";
    const was = before.nodeId === null ? "" : `, was node ${before.nodeId}`;
    return { kind: "membership", text: `is node ${now.nodeId}${role}${was}` };
  }
  const leads = now.role === "Leader";
  if (leads && (before.role !== "Leader" || before.term !== now.term)) {
    return { kind: "leadership", text: now.term === null ? "leads" : `leads in term ${now.term}` };
  }
  // Only a node that was not asked is ready without a term.
  if (before.term !== null && now.term === null && !now.ready) {
    return {
      kind: "contact",
      text: `went away${before.role === "Leader" ? ", was the leader" : ""}`,
    };
  }
  if (before.term === null && now.term !== null && !before.ready && before.nodeId !== null) {
    return { kind: "contact", text: "is back" };
  }
  if (before.role === "Leader" && !leads) {
    return { kind: "leadership", text: "no longer leads" };
  }
  if (before.role !== now.role && !leads) {
    return { kind: "membership", text: roleSentence(now) };
  }
  return isHealthy(before) === isHealthy(now)
    ? null
    : { kind: "readiness", text: isHealthy(now) ? "is ready" : notReady(now) };
}

function roleSentence({ role, problem }: MemberView): string {
  switch (role) {
    case "Voter":
      return "became a voter";
    case "Learner":
      return "is a learner";
    case "Removed":
      return "left the cluster";
    case "Joining":
      return "joins";
    case "Leader":
      return "leads";
    case "Unassigned":
    case "-":
      return problem;
    default:
      return assertNever(role);
  }
}

function notReady({ problem }: MemberView): string {
  return problem === "" ? "is not ready" : problem;
}
