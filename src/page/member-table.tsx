import { Fragment } from "preact";
import type { JSX } from "preact";
import type { LiveMember, VolumeUse } from "../cli/raftctl/live/live-state.ts";
import { bytesText } from "../utils/bytes-text.ts";
import { countText, momentText } from "./format.ts";
import { Sentence } from "./sentence.tsx";
import { Sign, type SignKind } from "./sign.tsx";

/**
 * A volume is highlighted once this share of it is used, because compacting or enlarging it takes
 * time.
 */
const NEARLY_FULL = 0.8;

export function MemberTable({
  members,
  nowMs,
}: {
  readonly members: readonly LiveMember[];
  readonly nowMs: number;
}): JSX.Element {
  return (
    <table class="members">
      <thead>
        <tr>
          <th scope="col">Member</th>
          <th scope="col">Role</th>
          <th scope="col">State</th>
          <th scope="col" class="number">
            Lag
          </th>
          <th scope="col">Volume</th>
          <th scope="col" class="number wide">
            Term
          </th>
          <th scope="col" class="number wide">
            Committed
          </th>
          <th scope="col" class="number wide">
            Applied
          </th>
          <th scope="col" class="number wide">
            Scrubbed
          </th>
        </tr>
      </thead>
      <tbody>
        {members.map((member) => (
          <Fragment key={member.pod}>
            <MemberRow member={member} nowMs={nowMs} />
            {member.problem !== "" && (
              <tr class="problem">
                <td colSpan={9}>
                  <Sentence text={member.problem} />
                </td>
              </tr>
            )}
          </Fragment>
        ))}
      </tbody>
    </table>
  );
}

function MemberRow({
  member,
  nowMs,
}: {
  readonly member: LiveMember;
  readonly nowMs: number;
}): JSX.Element {
  const { pod, nodeId, role, lag, volume, term, commit, applied, problem, awaySinceMs } = member;
  const { kind, text } = stateOf(member);
  const lastScrub = member.integrity?.lastScrub;
  return (
    <tr class={problem === "" ? "" : "with-problem"}>
      <th scope="row">
        {pod}
        {nodeId !== null && <span class="aside wide"> node {nodeId}</span>}
      </th>
      <td class={role === "Leader" ? "leader" : ""}>{role === "-" ? "unknown" : role}</td>
      <td>
        <span class="signed">
          <Sign kind={kind} />
          <span>
            {text}
            {awaySinceMs !== null && (
              <span class="aside since"> since {momentText(awaySinceMs, nowMs)}</span>
            )}
          </span>
        </span>
      </td>
      <td class="number">{numberOrDash(lag)}</td>
      <td>{volume === null ? "–" : <Volume volume={volume} />}</td>
      <td class="number wide">{term ?? "–"}</td>
      <td class="number wide">{numberOrDash(commit)}</td>
      <td class="number wide">{commit === null ? "–" : numberOrDash(applied)}</td>
      <td class="number wide">
        {lastScrub ? momentText(Date.parse(lastScrub.finishedAt), nowMs) : "–"}
      </td>
    </tr>
  );
}

function stateOf({ ready, problem, term, role }: LiveMember): {
  readonly kind: SignKind;
  readonly text: string;
} {
  if (ready) {
    return problem === "" ? { kind: "good", text: "Ready" } : { kind: "bad", text: "Problem" };
  }
  if (role === "Learner" || role === "Joining" || role === "Unassigned") {
    return { kind: "waiting", text: "Joining" };
  }
  return { kind: "bad", text: term === null ? "Away" : "Not ready" };
}

function Volume({ volume }: { readonly volume: VolumeUse }): JSX.Element {
  const { usedBytes, limitBytes } = volume;
  const share = limitBytes === 0 ? 1 : Math.min(1, usedBytes / limitBytes);
  return (
    <span class="volume">
      <svg class={share >= NEARLY_FULL ? "bar full" : "bar"} aria-hidden="true">
        <rect width="100%" height="100%" rx="2" />
        <rect class="used" width={`${Math.max(2, 100 * share)}%`} height="100%" rx="2" />
      </svg>
      <span>
        {bytesText(usedBytes)} <span class="aside">of {bytesText(limitBytes)}</span>
      </span>
    </span>
  );
}

function numberOrDash(value: number | null): string {
  return value === null ? "–" : countText(value);
}
