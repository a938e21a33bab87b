import { assertNever } from "../../../utils/assert.ts";
import { behind, isHealthy } from "./cluster-view.ts";
import type { ClusterView } from "./cluster-view.ts";
import type { MemberView } from "./member-view.ts";

export interface MemberChange {
  readonly pod: string;
  /**
   * What changed. "contact" means that the member stopped or started responding, and "leadership"
   * that it became or stopped being the leader.
   */
  readonly kind: "contact" | "leadership" | "membership" | "readiness";
  /** The rest of a sentence that begins with the pod's name, such as "is back". */
  readonly text: string;
}

export interface ChangedView {
  /**
   * The cluster's current state. Nodes that do not answer are shown with what was last known of
   * them.
   */
  readonly view: ClusterView;
  /** The changes since the previous poll, sorted by pod. Empty for the first poll. */
  readonly changes: readonly MemberChange[];
}

/** How long a change of a member, such as a new role, is shown as recent. */
const RECENT_MS = 8000;

/**
 * Detects what has changed between two polls of the cluster. It remembers the previous poll, and
 * the latest change of each pod.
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

  /** Returns a short text for each pod whose member has changed recently, such as "is back". */
  notes(nowMs: number): ReadonlyMap<string, string> {
    return new Map(
      [...this.#recent]
        .filter(([, { atMs }]) => nowMs - atMs < RECENT_MS)
        .map(([pod, { text }]) => [pod, text]),
    );
  }
}

/**
 * Fills in the id and role of a node that did not respond, from the previous poll. This is needed
 * when no other node's configuration identifies it.
 */
function complete(before: MemberView | undefined, now: MemberView): MemberView {
  if (before === undefined || now.role !== "-" || before.nodeId === null) {
    return now;
  }
  return {
    ...now,
    nodeId: before.nodeId,
    // A node that led at the previous poll and does not respond now is shown as a voter, because it
    // is unknown whether it still leads.
    role: before.role === "Leader" ? "Voter" : before.role,
  };
}

/**
 * Computes the lag of a member that does not respond from its last known applied index. A leader
 * that was elected after the member went down cannot report that lag.
 */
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
  // Report that a member went away if it reported a Raft term at the previous poll but none now.
  // The exception is a member that is listed as ready: its term is missing only because it was not
  // asked.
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
