import type { ClientCertificates, PeerMode, TlsPolicy } from "../../tls/policy.ts";
import { assertNever } from "../../utils/assert.ts";

/** The TLS state that one member reports. */
export type MemberTls =
  | { readonly podName: string; readonly kind: "silent" }
  | {
      readonly podName: string;
      readonly kind: "answered";
      readonly policy: TlsPolicy;
      /** Why the member cannot use TLS yet, as a clause for a message, or null if it can. */
      readonly problem: string | null;
      /** Whether the member has loaded the CAs that sign the clients' certificates. */
      readonly knowsClientAuthorities: boolean;
    };

export interface NextPolicy {
  /** The TLS policy that is sent to the members from now on. */
  readonly policy: TlsPolicy;
  /**
   * A sentence that explains why the wanted TLS policy is not in force on all members yet, or null
   * once it is.
   */
  readonly waitingFor: string | null;
}

const STRICTNESS: readonly ClientCertificates[] = ["None", "Optional", "Require"];

/**
 * Returns the next TLS policy on the way from the current policy to the wanted one, so that a
 * running cluster changes without an outage. A requirement that some member could not meet yet is
 * postponed, and everything else takes effect at once.
 */
export function nextPolicy(
  current: TlsPolicy,
  wanted: TlsPolicy,
  members: readonly MemberTls[],
): NextPolicy {
  const unable = firstProblem(members);
  const peers = nextPeerMode(current.peers, wanted.peers, { unable, members });
  const isClientReady = wanted.client !== "Require" || unable === null;
  const ignorant = members.find((one) => one.kind === "answered" && !one.knowsClientAuthorities);
  const isStricter =
    STRICTNESS.indexOf(wanted.clientCertificates) > STRICTNESS.indexOf(current.clientCertificates);
  const areCertificatesReady = !isStricter || (unable === null && ignorant === undefined);
  const policy = {
    client: isClientReady ? wanted.client : current.client,
    clientCertificates: areCertificatesReady
      ? wanted.clientCertificates
      : current.clientCertificates,
    peers,
  };
  const isReached = isClientReady && areCertificatesReady && peers === wanted.peers;
  return {
    policy,
    waitingFor: isReached
      ? laggard(policy, members)
      : (unable ??
        (isStricter && ignorant !== undefined
          ? `${ignorant.podName} has not loaded the client CAs yet`
          : (laggard(policy, members) ?? "the members are switching to the next TLS mode"))),
  };
}

/**
 * Returns the next TLS mode between members. Every change passes through "Prefer", in which a
 * member accepts both plaintext and TLS, so each step may begin as soon as all members have reached
 * the previous one.
 */
function nextPeerMode(
  mode: PeerMode,
  wanted: PeerMode,
  { unable, members }: { readonly unable: string | null; readonly members: readonly MemberTls[] },
): PeerMode {
  if (mode === wanted) {
    return mode;
  }
  switch (mode) {
    case "Off":
      return unable === null ? "Prefer" : "Off";
    case "Require":
      return "Prefer";
    case "Prefer": {
      const isEverywhere = members.every(
        (one) => one.kind === "answered" && one.policy.peers === "Prefer",
      );
      return isEverywhere ? wanted : "Prefer";
    }
    default:
      return assertNever(mode);
  }
}

function firstProblem(members: readonly MemberTls[]): string | null {
  for (const member of members) {
    const { podName, kind } = member;
    if (kind === "silent") {
      return `${podName} does not answer`;
    }
    if (member.problem !== null) {
      return `${podName} cannot use TLS yet: ${member.problem}`;
    }
  }
  return null;
}

/**
 * Describes the first member that does not enforce the TLS policy yet, or returns null if all do.
 */
function laggard(policy: TlsPolicy, members: readonly MemberTls[]): string | null {
  const found = members.find(
    (one) =>
      one.kind !== "answered" ||
      one.policy.client !== policy.client ||
      one.policy.clientCertificates !== policy.clientCertificates ||
      one.policy.peers !== policy.peers,
  );
  if (found === undefined) {
    return null;
  }
  return found.kind === "answered"
    ? `${found.podName} has not switched to the new TLS mode yet`
    : firstProblem([found]);
}
