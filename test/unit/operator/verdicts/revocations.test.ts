import { expect, it } from "vitest";
import type { ClusterObservation } from "../../../../src/operator/facts/ask.ts";
import {
  hasUnprotectedNode,
  nextAuthChange,
} from "../../../../src/operator/reconcile/change-auth.ts";
import { authenticatedVerdict } from "../../../../src/operator/verdicts/auth-mode.ts";
import { INITIAL_POLICY } from "../../../../src/tls/policy.ts";
import type { RevokedName } from "../../../../src/tls/revoked-names.ts";
import { observe, startCluster } from "../reconcile/scaling-world.ts";

const REVOKED = [{ name: "app", beforeSeconds: 1000, untilSeconds: 2000 }];
const TLS = {
  policy: INITIAL_POLICY,
  certificate: "leaf",
  trusted: [],
  clientAuthorities: [],
  trustsIntermediates: true,
  problem: null,
};

/** Observes three members that report these lists. Null stands for a member of 0.7.0. */
async function reporting(
  ...lists: readonly (readonly RevokedName[] | null)[]
): Promise<ClusterObservation> {
  const world = await startCluster(3);
  const seen = await observe(world, world);
  const pods = seen.pods.map(({ pod, report }, at) => {
    const revokedNames = lists[at];
    const tls = { ...TLS, ...(revokedNames && { revokedNames }) };
    return report.kind === "answered"
      ? { pod, report: { ...report, status: { ...report.status, tls } } }
      : { pod, report };
  });
  return { ...seen, pods };
}

it("sends a recorded revocation to the members that lack it", async () => {
  const users = { problem: null, waitingFor: null, revoked: REVOKED };
  const certificateState = { problem: null, waitingFor: null, warning: null, users };
  const seen = { ...(await reporting([], REVOKED, [])), certificateState };

  expect(nextAuthChange(seen)).toMatchObject({
    revoked: REVOKED,
    pods: [{ name: "demo-0" }, { name: "demo-2" }],
  });
});

it("keeps a new member out until it has the revocations of the others", async () => {
  const withNewMember = async (list: readonly RevokedName[]): Promise<ClusterObservation> => {
    const seen = await reporting(REVOKED, REVOKED);
    const tls = { ...TLS, revokedNames: list };
    const status = {
      state: "Unassigned",
      storeId: "new",
      version: "0.8.0",
      formatVersionMax: 19,
      tls,
    } as const;
    const report = { kind: "answered", status } as const;
    return { ...seen, pods: seen.pods.map((one, at) => (at === 2 ? { ...one, report } : one)) };
  };

  expect(hasUnprotectedNode(await withNewMember([]))).toBe(true);
  expect(hasUnprotectedNode(await withNewMember(REVOKED))).toBe(false);
});

it("says that a member of 0.7.0 does not enforce a revocation, and sends it none", async () => {
  const seen = await reporting(REVOKED, null, REVOKED);

  expect(nextAuthChange(seen)).toBeNull();
  expect(authenticatedVerdict(seen)).toMatchObject({
    reason: "RevocationNotInForce",
    message: expect.stringContaining("the image of demo-1 is too old") as string,
  });
  expect(authenticatedVerdict(await reporting([], null, [])).reason).not.toBe(
    "RevocationNotInForce",
  );
});
