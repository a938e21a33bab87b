import { describe, expect, it } from "vitest";
import {
  withConfirmation,
  withNewRequest,
  withoutRequest,
} from "../../../../../src/cli/raftctl/restore/own-request.ts";
import { planLines } from "../../../../../src/cli/raftctl/restore/restore-plan.ts";
import type { RaftCluster, RestoreStatus } from "../../../../../src/operator/crd/api-types.ts";
import { RESTORE, restoreRequestOf } from "../../../../../src/operator/crd/restore.ts";
import { FakeWorld, makeSpec } from "../../../operator/reconcile/fake-world.ts";

const [MINE, OTHER] = [
  { id: "mine", clusterID: "old" },
  { id: "other", clusterID: "old" },
];
const REPORT = {
  backupRevision: 2,
  revision: 9,
  disabledUsers: [],
  missingTenants: [],
  warnings: [],
};
const PREPARED: RestoreStatus = {
  id: "other",
  phase: "Prepared",
  since: "",
  message: "",
  clusterID: "new",
  replacedClusterID: "old",
  ordinal: 3,
  firstOrdinal: 0,
  size: 3,
  report: REPORT,
};

function clusterWith(request: object | null, restore?: RestoreStatus): RaftCluster {
  const cluster = new FakeWorld(makeSpec({})).current();
  const annotations = request === null ? {} : { [RESTORE]: JSON.stringify(request) };
  const abandoned = { clusterIDs: ["earlier"], volumes: [] };
  return {
    ...cluster,
    metadata: { ...cluster.metadata, annotations },
    status: { clusterID: "old", abandoned, ...(restore && { restore }) },
  };
}

describe("the request of a command", () => {
  it("cannot be confirmed by another command if it is a dry run", () => {
    const dry = { ...OTHER, dryRun: true };
    const cluster = clusterWith(dry, PREPARED);

    expect(restoreRequestOf(cluster)).toMatchObject(dry);
    expect(() => withConfirmation(cluster, { ...dry, confirm: "new" })).toThrow("a dry run");
  });

  it("replaces only a request that has ended, or that is for another cluster", () => {
    expect(() => withNewRequest(clusterWith(OTHER), MINE)).toThrow("another restore");
    expect(() => withNewRequest(clusterWith(null, PREPARED), MINE)).toThrow("another restore");
    expect(withNewRequest(clusterWith(OTHER, { ...PREPARED, phase: "Failed" }), MINE)).toContain(
      "mine",
    );
    expect(withNewRequest(clusterWith({ ...OTHER, clusterID: "gone" }), MINE)).toContain("mine");
  });

  it("is not confirmed once somebody has cancelled or replaced it", () => {
    const own = { ...PREPARED, id: "mine" };

    expect(() => withConfirmation(clusterWith(OTHER, PREPARED), MINE)).toThrow("somebody else");
    expect(() => withConfirmation(clusterWith(null, own), MINE)).toThrow("somebody else");
    expect(withConfirmation(clusterWith(null, { ...own, phase: "Stopping" }), MINE)).toContain(
      "mine",
    );
  });

  it("is the only one that the command withdraws", () => {
    const confirmed = clusterWith({ ...MINE, confirm: "new" });

    expect(withoutRequest(clusterWith(OTHER), { id: "mine", keepsConfirmed: false })).toContain(
      "other",
    );
    expect(withoutRequest(confirmed, { id: "mine", keepsConfirmed: true })).toContain("confirm");
    expect(withoutRequest(confirmed, { id: "mine", keepsConfirmed: false })).toBeNull();
  });
});

describe("the plan", () => {
  const planOf = (changes: Partial<RestoreStatus>): string =>
    planLines(clusterWith(null), { ...PREPARED, ...changes }, { backup: "b", isLocal: false }).join(
      "\n",
    );

  it("shows the backup's time and size, and tells an earlier cluster from a stranger", () => {
    const report = { ...REPORT, savedAt: "2026-03-10T03:00:00Z", bytes: 3 * 1024 * 1024 };

    expect(planOf({ report })).toMatch(
      /^Saved: +at 2026-03-10T03:00:00Z; its snapshot has 3(\.0)? MiB$/m,
    );
    expect(planOf({ report: { ...REPORT, origin: "cluster earlier" } })).toMatch(
      /^Comes from: +this cluster, before/m,
    );
    expect(planOf({ report: { ...REPORT, origin: "cluster x" } })).toContain(
      "NOT the present cluster",
    );
  });

  it("says what may be outdated, what was not checked, and what an older image cannot carry", () => {
    expect(planOf({ access: { state: "Carried", podName: "demo-1", isCurrent: false } })).toContain(
      "demo-1 has no leader and may have missed changes",
    );
    expect(planOf({ access: { state: "NotRead" } })).toContain(
      "NOT checked: no old member responds",
    );
    expect(planOf({ access: { state: "NotSupported" } })).toMatch(
      /before 0\.6\.0[^]*passwords[^]*moved away/,
    );
    expect(planOf({})).toContain("the operator or its CRDs are older");
  });
});
