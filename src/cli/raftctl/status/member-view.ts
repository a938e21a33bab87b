import type { NodeMachine } from "../../../operator/admin/node-machine.ts";
import { assertNever } from "../../../utils/assert.ts";
import type { IntegrityView } from "./integrity-view.ts";

export type MemberRole =
  "Leader" | "Voter" | "Learner" | "Joining" | "Removed" | "Unassigned" | "-";

/**
 * One row of the table of `raftctl status`: a member, or a node outside the configuration. Unknown
 * values are null.
 */
export interface MemberView {
  /** The pod's name, or the address if the name is unknown. */
  readonly pod: string;
  readonly address: string | null;
  readonly nodeId: string | null;
  readonly role: MemberRole;
  readonly term: number | null;
  readonly commit: number | null;
  readonly applied: number | null;
  /** Committed entries that this member lacks, according to the leader. */
  readonly lag: number | null;
  readonly ready: boolean;
  /** Why the member is not ready, refuses writes or has damaged data. Empty if all is well. */
  readonly problem: string;
  /**
   * Why the member refuses writes for lack of disk space. Null if it does not, or if that is
   * unknown.
   */
  readonly spaceShortage: string | null;
  /** How full the member's volume is, or null if that is unknown. */
  readonly volume: VolumeUse | null;
  /**
   * The results of the member's checks for data corruption. It is absent if the member has not
   * reported them.
   */
  readonly integrity?: IntegrityView;
  /** What the member reports about its custom state machine. Absent if it reports none. */
  readonly machine?: NodeMachine;
  /** True if the user has not given this member's address, so that nothing is known about it. */
  readonly isUnasked?: true;
}

export interface VolumeUse {
  readonly usedBytes: number;
  /** The disk usage of the member's volume at which the member begins to refuse writes. */
  readonly limitBytes: number;
}

/** What one member reports about itself, whether through its admin port or its metrics. */
export interface MemberReport
  extends Pick<
    MemberView,
    "term" | "commit" | "applied" | "ready" | "problem" | "spaceShortage" | "volume"
  > {
  /** True if the member believes that it leads. */
  readonly leads: boolean;
  /** The last log index that the member is known to have, or null if that is unknown. */
  readonly has: number | null;
  readonly integrity: IntegrityView | null;
  readonly machine: NodeMachine | null;
}

/** A member as the leader or the operator lists it, and what has come of asking it. */
export interface AskedMember {
  readonly listed: MemberView;
  readonly answer:
    | { readonly kind: "reported"; readonly report: MemberReport }
    | { readonly kind: "silent"; readonly problem: string }
    | { readonly kind: "unasked" };
}

/** The values of a row that only the member itself can report. */
export const UNREPORTED = {
  term: null,
  commit: null,
  applied: null,
  spaceShortage: null,
  volume: null,
} as const;

/** Builds the rows of `raftctl status` from the members' reports. */
export function membersOf(members: readonly AskedMember[]): readonly MemberView[] {
  const leader = newestLeader(
    members.flatMap(({ listed: { nodeId }, answer }) =>
      answer.kind === "reported" && answer.report.leads ? [{ ...answer.report, nodeId }] : [],
    ),
  );
  const isAsked = members.some(({ answer }) => answer.kind !== "unasked");
  return members.map(({ listed, answer }): MemberView => {
    // The operator may still name a leader that no member's report confirms.
    const known: MemberView =
      isAsked && listed.role === "Leader" ? { ...listed, role: "Voter", term: null } : listed;
    switch (answer.kind) {
      case "unasked":
        return known;
      case "silent":
        return { ...known, term: null, ready: false, problem: answer.problem };
      case "reported": {
        const { leads: _leads, has, integrity, machine, ...report } = answer.report;
        return {
          ...known,
          ...report,
          ...(integrity && { integrity }),
          ...(machine && { machine }),
          role: leader?.nodeId === listed.nodeId ? "Leader" : known.role,
          lag: leader === null || has === null ? null : Math.max(0, (leader.commit ?? 0) - has),
          ready: listed.ready && report.ready,
        };
      }
      default:
        return assertNever(answer);
    }
  });
}

/** Only the member itself can report its commit index. */
export function hasAnswered({ commit }: MemberView): boolean {
  return commit !== null;
}

/** Returns the voters, the number of ready ones, and a text such as "2 of 3 voters ready". */
export function votersOf(members: readonly MemberView[]): {
  readonly voters: readonly MemberView[];
  readonly ready: number;
  readonly unasked: number;
  readonly count: string;
} {
  const voters = members.filter(({ role }) => role === "Leader" || role === "Voter");
  const ready = voters.filter((voter) => voter.ready).length;
  const count = `${ready} of ${voters.length} voter${voters.length === 1 ? "" : "s"} ready`;
  const unasked = voters.filter((voter) => voter.isUnasked).length;
  return {
    voters,
    ready,
    unasked,
    count: unasked === 0 ? count : `${count}, ${unasked} not asked`,
  };
}

/** If several members believe that they lead, the one with the highest term counts. */
export function newestLeader<Claim extends { readonly term: number | null }>(
  claims: readonly Claim[],
): Claim | null {
  return claims.toSorted((left, right) => (right.term ?? 0) - (left.term ?? 0))[0] ?? null;
}
