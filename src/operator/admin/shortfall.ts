import { raft } from "../../gen/proto.js";

const { Pace } = raft.v1;

const SENTENCES = {
  silent: "the leader gets no response from it",
  stalled: "it responds to the leader, but its log does not advance",
  behind: "its log is too far behind the leader's",
} as const;

/** How a member fails to keep up with its leader. `Pace` in admin.proto explains the values. */
export type Shortfall = keyof typeof SENTENCES;

/**
 * Returns the shortfall that a leader reports for a member. Returns null if the member keeps up, or
 * if the responding node does not judge that.
 */
export function decodeShortfall(pace: raft.v1.Pace | null | undefined): Shortfall | null {
  switch (pace ?? Pace.PACE_UNSPECIFIED) {
    case Pace.PACE_UNSPECIFIED:
    case Pace.PACE_KEEPING_UP:
      return null;
    case Pace.PACE_SILENT:
      return "silent";
    case Pace.PACE_STALLED:
      return "stalled";
    // A value from a later release must not count as healthy either.
    case Pace.PACE_BEHIND:
    default:
      return "behind";
  }
}

/** Explains why the leader does not see this member keep up, or returns null if it does. */
export function whyNotKeepingUp(
  member: { readonly shortfall?: Shortfall; readonly receivingSnapshot: boolean } | undefined,
): string | null {
  if (member?.shortfall === undefined) {
    return null;
  }
  return member.receivingSnapshot ? "it is receiving a snapshot" : SENTENCES[member.shortfall];
}
