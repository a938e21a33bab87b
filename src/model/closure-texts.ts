import { CLOSED_REASONS, type ClosedReason } from "./closure.ts";

/** The gRPC trailer that says why a tenant has refused a call: "REASON,REASON PREFIX". */
export const CLOSED_REASONS_TRAILER = "raft-closed-reasons";

export const CAUSES: Readonly<Record<ClosedReason, string>> = {
  foreign:
    "this tenant may have the keys of another tenant with this name, from a former namespace or a restore",
  fenced: "a mirror has fenced this tenant for a move",
  copying: "this tenant is receiving a copy",
  incomplete: "this tenant may have only a part of a restore or copy",
  suspended: "the cluster's owner has suspended this tenant",
};

/**
 * Names each reason for which a tenant is closed, and the command that ends it. `tenant` is its
 * name or key prefix, as a word for the shell.
 */
export function explainClosure(
  reasons: readonly ClosedReason[],
  tenant: string,
  invocation = "raftctl",
): readonly string[] {
  const reopen = `${invocation} reopen --tenant ${tenant}`;
  const remedies: Readonly<Record<ClosedReason, string>> = {
    foreign: `run "${reopen}" if they belong to this team or you have replaced them, or else add --discard to delete them`,
    fenced: `use the new copy, or stop the mirror and run "${reopen}"`,
    copying: `finish it with "${invocation} promote --tenant ${tenant}", or give it up with "${reopen} --discard"`,
    incomplete: `finish it with "${invocation} tenant restore ${tenant} FILE"`,
    suspended: "remove suspend from its entry in spec.auth.tenants",
  };
  return reasons.map((reason) => `${CAUSES[reason]}: ${remedies[reason]}`);
}

/**
 * Reads the reasons in a tenant's status. Members before 0.7.0 send only `closedAs`, and the
 * operator must still see whether a tenant is suspended while their cluster waits for its upgrade.
 */
export function reportedReasons(status: {
  readonly closedReasons?: readonly string[] | null;
  readonly closedAs?: string | null;
}): readonly ClosedReason[] {
  const { closedReasons, closedAs } = status;
  const words = closedReasons?.length
    ? closedReasons
    : [closedAs === "target" ? "copying" : closedAs];
  return CLOSED_REASONS.filter((reason) => words.includes(reason));
}

export function toReasonsTrailer(reasons: readonly ClosedReason[], prefix: string): string {
  return `${reasons.join(",")} ${prefix}`;
}

export function fromReasonsTrailer(text: string): {
  readonly reasons: readonly ClosedReason[];
  readonly prefix: string;
} {
  const [words = "", ...prefix] = text.split(" ");
  const reasons = reportedReasons({ closedReasons: words.split(",") });
  return { reasons, prefix: prefix.join(" ") };
}
