import { describe, expect, it } from "vitest";
import {
  type HealthAccess,
  clientChecks,
  PAGE_CHECKS,
  probeChecks,
  runChecks,
  whyUnhealthy,
} from "../../../../src/api/gateway/health.ts";
import { RPC_CODE, RpcError } from "../../../../src/grpc/rpc-error.ts";
import type { MemberVolume } from "../../../../src/transport/types.ts";
import { failingAccess, fakeAccess } from "../../../support/fake-access.ts";
import { ManualClock } from "../../../support/manual-clock.ts";
import { FAKE_STATUS } from "../../../support/service-fakes.ts";

const EVERYTHING = { excludedAlarms: [], isSerializable: false };

function shortVolume(nodeId: number): MemberVolume {
  return {
    nodeId,
    volumeBytes: 100,
    freeBytes: 9,
    marginBytes: 10,
    isShort: true,
    isSettling: false,
    lastIndex: 7,
  };
}

function node(
  facts: {
    readonly leader?: number | null;
    readonly learners?: readonly number[];
    readonly readError?: Error;
    readonly spaceShortage?: string;
    readonly isDiverged?: boolean;
    readonly startError?: Error;
    /** Members whose volumes are short of space, as the others were told. */
    readonly short?: readonly number[];
  } = {},
): HealthAccess {
  const { leader = 1, learners = [], readError, startError } = facts;
  const confState = {
    voters: [1],
    learners: [...learners],
    votersOutgoing: [],
    learnersNext: [],
    autoLeave: false,
  };
  const members = [1, 2].map((nodeId) => ({ nodeId, address: "", storeId: "" }));
  const memberBook = { members, highestNodeId: 9, configurationIndex: 1 };
  const access = fakeAccess({
    node: {
      read: () => (readError === undefined ? Promise.resolve(1) : Promise.reject(readError)),
      status: () => ({ ...FAKE_STATUS, leader, nodeId: 2, memberBook }),
    },
    transport: {
      volumeReports: () => [{ from: 1, volumes: (facts.short ?? []).map(shortVolume) }],
    },
  });
  return {
    ...failingAccess(access, () => startError ?? null),
    control: {
      status: () => ({
        node: startError === undefined ? { nodeId: 2, confState } : null,
        spaceShortage: facts.spaceShortage ?? null,
        divergence:
          facts.isDiverged === true ? { leader: 1, term: 2, index: 3, committed: 4 } : null,
      }),
    },
    clock: new ManualClock(),
    requestTimeoutMs: 1000,
  };
}

const noQuorum = new RpcError(RPC_CODE.UNAVAILABLE, "etcdserver: no leader");
const starting = new RpcError(RPC_CODE.UNAVAILABLE, "this node is starting");

describe("/health", () => {
  it("is as etcd's for a node that serves", async () => {
    expect(await whyUnhealthy(EVERYTHING, node())).toBeNull();
  });

  it("names an alarm, unless the request excludes it", async () => {
    const full = node({ spaceShortage: "4 MiB left" });
    expect(await whyUnhealthy(EVERYTHING, full)).toBe("ALARM NOSPACE");
    expect(await whyUnhealthy({ ...EVERYTHING, excludedAlarms: ["NOSPACE"] }, full)).toBeNull();
    expect(await whyUnhealthy(EVERYTHING, node({ isDiverged: true }))).toBe("ALARM CORRUPT");
  });

  it("names the alarm of any member, because its full volume stops the writes of all", async () => {
    expect(await whyUnhealthy(EVERYTHING, node({ short: [1] }))).toBe("ALARM NOSPACE");
    // Removed since then.
    expect(await whyUnhealthy(EVERYTHING, node({ short: [7] }))).toBeNull();
  });

  it("tells that the cluster cannot be read, unless only this member is asked", async () => {
    const local = { ...EVERYTHING, isSerializable: true };
    const leaderless = node({ leader: null, readError: noQuorum });
    expect(await whyUnhealthy(EVERYTHING, leaderless)).toBe("RAFT NO LEADER");
    expect(await whyUnhealthy(local, leaderless)).toBeNull();
    expect(await whyUnhealthy(EVERYTHING, node({ readError: noQuorum }))).toBe(
      "RANGE ERROR:etcdserver: no leader",
    );
    expect(await whyUnhealthy(local, node({ startError: starting }))).toBe(
      "RANGE ERROR:this node is starting",
    );
  });
});

describe("/readyz and /livez", () => {
  it("name what fails", async () => {
    const { "/readyz": readyz = [], "/livez": livez = [] } = PAGE_CHECKS;
    const learner = node({ learners: [2], readError: noQuorum });

    expect(await runChecks(livez, clientChecks(learner))).toEqual({
      isHealthy: true,
      text: "[+]serializable_read ok\n",
    });
    expect(await runChecks(readyz, clientChecks(learner))).toEqual({
      isHealthy: false,
      text: [
        "[+]data_corruption ok",
        "[+]serializable_read ok",
        "[-]linearizable_read failed: etcdserver: no leader",
        "[-]non_learner failed: not supported for learner",
        "",
      ].join("\n"),
    });
    expect(await runChecks(livez, clientChecks(node({ startError: starting })))).toMatchObject({
      isHealthy: false,
    });
  });

  it("tell probes that a node without a cluster is alive, and why it is not ready", async () => {
    const { "/readyz": readyz = [], "/livez": livez = [] } = PAGE_CHECKS;
    const reason = "this node has no identity yet";
    const checks = probeChecks(node({ startError: starting }), () => ({ ready: false, reason }));

    expect((await runChecks(livez, checks)).isHealthy).toBe(true);
    expect(await runChecks(readyz, checks)).toEqual({
      isHealthy: false,
      text: [
        "[+]data_corruption ok",
        "[+]serializable_read ok",
        `[-]linearizable_read failed: ${reason}`,
        "[+]non_learner ok",
        "",
      ].join("\n"),
    });
  });
});
