import type { MemberView } from "../status/member-view.ts";
import type { WriteState } from "./live-state.ts";

/** Judges from the members' status whether clients can write. It does not try a write. */
export function writeStateOf(members: readonly MemberView[]): WriteState {
  const leader = members.find(({ role }) => role === "Leader");
  const voters = members.filter(({ role }) => role === "Leader" || role === "Voter");
  if (voters.length === 0) {
    return { kind: "unknown", why: "no member answers" };
  }
  const majority = Math.floor(voters.length / 2) + 1;
  const ready = voters.filter((voter) => voter.ready).length;
  const count = `${ready} of ${voters.length} voter${voters.length === 1 ? "" : "s"} ready`;
  if (leader === undefined) {
    return {
      kind: "failing",
      why: `there is no leader: ${count}, and electing one takes ${majority}`,
    };
  }
  const full = members.find(({ spaceShortage }) => spaceShortage !== null);
  if (full !== undefined) {
    return { kind: "failing", why: `the volume of ${full.pod} is short: ${full.spaceShortage}` };
  }
  const spare = ready - majority;
  if (spare < 0) {
    // A voter that is not ready may still store entries, so writes do not necessarily fail.
    return { kind: "unknown", why: `${leader.pod} leads; ${count}, and a write takes ${majority}` };
  }
  const reserve =
    spare > 0
      ? `${count}; ${spare} may fail`
      : `${count}; if one more fails, writes stop until it is back`;
  return { kind: "working", leader: leader.pod, reserve, isReduced: ready < voters.length };
}
