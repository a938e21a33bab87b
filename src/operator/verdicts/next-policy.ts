import type { ClientCertificates, PeerMode, TlsPolicy } from "../../tls/policy.ts";

/** What one member says of itself. */
export type MemberTls =
  | { readonly podName: string; readonly kind: "silent" }
  /** Its program is of a release without TLS. */
  | { readonly podName: string; readonly kind: "unsupported" }
  | {
      readonly podName: string;
      readonly kind: "supported";
      readonly policy: TlsPolicy;
      /** Why it cannot use TLS yet, a part of a sentence; null if it can. */
      readonly problem: string | null;
      /** Whether it knows the CAs that clients' certificates are signed by. */
      readonly knowsClientAuthorities: boolean;
    };

export interface NextPolicy {
  /** What members are told from now on. */
  readonly policy: TlsPolicy;
  /** Why the wanted policy is not in force everywhere yet, a sentence; null once it is. */
  readonly waitingFor: string | null;
}

const STRICTNESS: readonly ClientCertificates[] = ["None", "Optional", "Require"];

/**
 * Leads a running cluster to the wanted policy without an outage. A demand that some member could
 * not meet waits; everything else comes into force at once.
 */
export function nextPolicy(
  current: TlsPolicy,
  wanted: TlsPolicy,
  members: readonly MemberTls[],
): NextPolicy {
  const unable = firstProblem(members);
  const peers = nextPeerMode(current.peers, wanted.peers, { unable, members });
  const isClientReady = wanted.client !== "Require" || unable === null;
  const ignorant = members.find((one) => one.kind === "supported" && !one.knowsClientAuthorities);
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
 * In the middle, "Prefer", every member accepts plaintext and TLS. So each step may begin as soon
 * as all members are at the one before.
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
        (one) => one.kind === "supported" && one.policy.peers === "Prefer",
      );
      return isEverywhere ? wanted : "Prefer";
    }
    default:
      return mode satisfies never;
  }
}

function firstProblem(members: readonly MemberTls[]): string | null {
  for (const member of members) {
    const { podName, kind } = member;
    if (kind === "silent") {
      return `${podName} does not answer`;
    }
    if (kind === "unsupported") {
      return `the image of ${podName} does not support TLS: use a newer one`;
    }
    if (member.problem !== null) {
      return `${podName} cannot use TLS yet: ${member.problem}`;
    }
  }
  return null;
}

/** The first member where the policy is not in force. */
function laggard(policy: TlsPolicy, members: readonly MemberTls[]): string | null {
  const found = members.find(
    (one) =>
      one.kind !== "supported" ||
      one.policy.client !== policy.client ||
      one.policy.clientCertificates !== policy.clientCertificates ||
      one.policy.peers !== policy.peers,
  );
  if (found === undefined) {
    return null;
  }
  return found.kind === "supported"
    ? `${found.podName} has not switched to the new TLS mode yet`
    : firstProblem([found]);
}
