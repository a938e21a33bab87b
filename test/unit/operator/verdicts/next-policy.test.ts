import { describe, expect, it } from "vitest";
import type { MemberTls } from "../../../../src/operator/verdicts/next-policy.ts";
import { nextPolicy } from "../../../../src/operator/verdicts/next-policy.ts";
import type { PeerMode, TlsPolicy } from "../../../../src/tls/policy.ts";

const OPEN: TlsPolicy = { client: "Allow", clientCertificates: "None", peers: "Off" };
const STRICT: TlsPolicy = { client: "Require", clientCertificates: "Require", peers: "Require" };

interface Member {
  readonly podName: string;
  policy: TlsPolicy;
  hasCertificate: boolean;
  knowsClientAuthorities: boolean;
}

function member(podName: string): Member {
  return { podName, policy: OPEN, hasCertificate: true, knowsClientAuthorities: true };
}

function report({ podName, policy, hasCertificate, knowsClientAuthorities }: Member): MemberTls {
  const problem = hasCertificate ? null : "it has no certificate yet";
  return { podName, kind: "answered", policy, problem, knowsClientAuthorities };
}

/** Whether a member in one mode reaches one in the other. */
function reaches(from: PeerMode, to: PeerMode): boolean {
  return from === "Off" ? to !== "Require" : true;
}

describe("the policy of a running cluster", () => {
  it.each([
    [OPEN, STRICT],
    [STRICT, OPEN],
  ])("changes from %j to %j without a moment in which members refuse each other", (from, to) => {
    const members = [member("a-0"), member("a-1"), member("a-2")];
    let told = from;
    for (const one of members) {
      one.policy = from;
    }
    for (let round = 0; round < 20; round += 1) {
      told = nextPolicy(told, to, members.map(report)).policy;
      // Only one member takes over what is told in each round.
      const late = members.find(({ policy }) => policy !== told && policy.peers !== told.peers);
      (late ?? members[round % 3]!).policy = told;
      const modes = members.map(({ policy }) => policy.peers);
      expect(modes.every((one) => modes.every((other) => reaches(one, other)))).toBe(true);
    }

    expect(told).toEqual(to);
    const { waitingFor } = nextPolicy(told, to, members.map(report));
    expect(waitingFor).toBeNull();
  });

  it("waits for certificates before it demands any, and names the member", () => {
    const members = [member("a-0"), { ...member("a-1"), hasCertificate: false }];

    const next = nextPolicy(OPEN, STRICT, members.map(report));

    expect(next).toEqual({
      policy: OPEN,
      waitingFor: "a-1 cannot use TLS yet: it has no certificate yet",
    });
  });

  it("waits until members know the authorities of clients, but not to demand less", () => {
    const members = [{ ...member("a-0"), knowsClientAuthorities: false }];
    const wanted: TlsPolicy = { ...OPEN, client: "Require", clientCertificates: "Require" };

    expect(nextPolicy(OPEN, wanted, members.map(report))).toEqual({
      policy: { ...wanted, clientCertificates: "None" },
      waitingFor: "a-0 has not loaded the client CAs yet",
    });
    expect(nextPolicy(wanted, wanted, members.map(report)).policy).toEqual(wanted);
  });
});
