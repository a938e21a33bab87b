import { CLOSED_TEXTS, type ClosedAs } from "../../../operator/crd/closed-cluster.ts";
import { hasAnswered, type MemberView, votersOf } from "./member-view.ts";

/** Whether clients can write, as `raftctl status` and the dashboard judge it. */
export type WriteState =
  | {
      readonly kind: "working";
      readonly why: string;
      /** True if at least one voting member is not ready. */
      readonly isReduced: boolean;
    }
  | {
      readonly kind: "noMajority";
      readonly why: string;
      /** The voters that do not answer. It is empty if the others would be a majority. */
      readonly missing: readonly string[];
    }
  | { readonly kind: "full"; readonly why: string }
  | { readonly kind: "closed"; readonly why: string; readonly closedAs: ClosedAs }
  | { readonly kind: "unknown"; readonly why: string };

/** Judges from the members' own answers whether clients can write. It does not try a write. */
export function writeStateOf(view: {
  readonly members: readonly MemberView[];
  readonly closedAs?: ClosedAs | undefined;
}): WriteState {
  const { members, closedAs } = view;
  const leader = members.find(({ role }) => role === "Leader");
  const { voters, ready, unasked, count } = votersOf(members);
  if (voters.length === 0 || !members.some(hasAnswered)) {
    // The way to the members may be at fault, and the operator's record may be old.
    const recorded = leader && `; the operator last recorded that ${leader.pod} leads`;
    const why = members.some(hasAnswered) ? "no voter is known" : "no member answers";
    return { kind: "unknown", why: `${why}${recorded ?? ""}` };
  }
  const majority = Math.floor(voters.length / 2) + 1;
  // A follower is ready only while it reaches a leader, even one that we cannot reach.
  const isLed = leader !== undefined || voters.some((voter) => voter.ready && hasAnswered(voter));
  if (!isLed && ready + unasked < majority) {
    const silent = voters.filter((voter) => !hasAnswered(voter)).map(({ pod }) => pod);
    return {
      kind: "noMajority",
      why: `there is no leader: ${count}, and electing one takes ${majority}`,
      missing: voters.length - silent.length < majority ? silent : [],
    };
  }
  if (closedAs !== undefined) {
    return { kind: "closed", why: `the cluster is ${CLOSED_TEXTS[closedAs]}`, closedAs };
  }
  const full = members.find(({ spaceShortage }) => spaceShortage !== null);
  if (full !== undefined) {
    return { kind: "full", why: `${full.pod}: ${full.spaceShortage}` };
  }
  if (leader === undefined) {
    return { kind: "unknown", why: `no leader answers; ${count}` };
  }
  const leads = `${leader.pod} leads; ${count}`;
  const spare = ready - majority;
  if (spare < 0) {
    // A voter that is not ready may still store entries, so writes do not necessarily fail.
    return { kind: "unknown", why: `${leads}, and a write takes ${majority}` };
  }
  const reserve =
    spare > 0 ? `${spare} may fail` : "if one more fails, writes stop until it is back";
  return { kind: "working", why: `${leads}; ${reserve}`, isReduced: ready < voters.length };
}
