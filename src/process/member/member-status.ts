import { assert } from "../../utils/assert.ts";
import type { NodeProcess } from "../node-process.ts";
import type { MemberEndedCode, MemberEndedError } from "./member-ended-error.ts";

/** What one member knows about itself and its cluster. It can be printed as JSON. */
export interface MemberStatus {
  readonly clusterId: string;
  readonly nodeId: number;
  /** The leader's node id, or null if this member knows no leader. */
  readonly leader: number | null;
  readonly isReady: boolean;
  /** Why the member is not ready, or null if it is. */
  readonly problem: string | null;
  /** The code with which `ended` has rejected, or null if it has not. */
  readonly endedWith: MemberEndedCode | null;
  /** The members in the last configuration that this member has applied. */
  readonly members: readonly {
    readonly nodeId: number;
    readonly address: string;
    readonly isVoter: boolean;
  }[];
  /** The version of the state machine that is in force, or 0 if the machine has no versions. */
  readonly rulesVersion: number;
  /** The newest version of the state machine that this member knows. */
  readonly knownRulesVersion: number;
  /** The members whose writes differ from this member's, with a log index at which they do. */
  readonly writeDifferences: readonly { readonly nodeId: number; readonly index: number }[];
  /** The number of timers that have failed, and are kept for a retry. */
  readonly failedTimers: number;
}

/** @internal The declarations leave this out, because its types are those of the whole process. */
export function statusOf(
  process: Pick<NodeProcess, "assigned" | "readiness">,
  end: MemberEndedError | null,
): MemberStatus {
  const { assigned } = process;
  assert(assigned !== null, "a member exists only once it has a node");
  const { clusterId, nodeId, leader, memberBook, confState } = assigned.node.status();
  const machine = assigned.machine.shown.observer?.status();
  const readiness = process.readiness();
  const problem = end?.message ?? (readiness.ready ? null : readiness.reason);
  return {
    clusterId,
    nodeId,
    leader,
    isReady: problem === null,
    problem,
    endedWith: end?.code ?? null,
    members: memberBook.members.map((member) => ({
      nodeId: member.nodeId,
      address: member.address,
      isVoter: confState.voters.includes(member.nodeId),
    })),
    rulesVersion: machine?.rulesVersion ?? 0,
    knownRulesVersion: machine?.knownRulesVersion ?? 0,
    writeDifferences: (machine?.writeDifferences ?? []).map((one) => ({
      nodeId: one.nodeId,
      index: one.index,
    })),
    failedTimers: machine?.timers?.kept ?? 0,
  };
}
