import { describe, expect, it } from "vitest";
import { raft } from "../../../../src/gen/proto.js";
import { EMPTY_CONF_STATE } from "../../../../src/raft/index.ts";
import { createAdminService } from "../../../../src/api/services/admin-service.ts";
import type { ProcessControl, ProcessStatus } from "../../../../src/api/process-control.ts";
import type { ServedNode } from "../../../../src/api/served-node.ts";
import { needsIdentity } from "../../../../src/api/identity-request.ts";
import { RPC_CODE } from "../../../../src/grpc/rpc-error.ts";
import { UNBOUNDED_HISTORY } from "../../../../src/state-machine/kv/history-window.ts";
import { EMPTY_MEMBER_BOOK } from "../../../../src/storage/types.ts";
import { fakeAccess } from "../../../support/fake-access.ts";
import { FAKE_STATUS, callUnary, WITHOUT_TLS } from "../../../support/service-fakes.ts";

const { BootstrapRequest, JoinRequest, RecoverRequest, StatusRequest, StatusResponse } = raft.v1;

function setup(
  options: { status?: Partial<ProcessStatus>; advertisePeerAddress?: string | null } = {},
) {
  const calls: object[] = [];
  const control: ProcessControl = {
    status: () => ({
      state: "running",
      identity: { kind: "assigned", storeId: "s7", clusterId: "c1", nodeId: 7 },
      node: FAKE_STATUS,
      readiness: { ready: true },
      diskBytes: 4096,
      divergence: null,
      spaceShortage: null,
      quotaBytes: null,
      spareBytes: null,
      scaleCommand: null,
      historyBounds: UNBOUNDED_HISTORY,
      restartReason: null,
      givenUpClusterIds: [],
      tls: WITHOUT_TLS,
      lastTerm: 3,
      revision: 5,
      auth: null,
      ...options.status,
    }),
    configure: async (settings) => {
      const given = Object.entries(settings).filter(([, value]) => value !== null);
      calls.push(...given.map(([name, value]) => ({ [name]: value })));
    },
    bootstrap: async (request) => void calls.push({ bootstrap: request }),
    join: async (request) => void calls.push({ join: request }),
    recover: async (request) => void calls.push({ recover: request }),
    giveUpRecovery: async (request) => void calls.push({ giveUpRecovery: request }),
    restart: () => void calls.push({ restart: true }),
  };
  const service = createAdminService(
    {
      version: "1.2.3",
      formatVersions: { min: 1, max: 2 },
      advertisePeerAddress: options.advertisePeerAddress ?? null,
    },
    { control, access: fakeAccess({ node: fakeMembership(calls) }) },
  );
  return { service, calls };
}

/** Notes what it was asked, and answers. */
function fakeMembership(calls: object[]): Partial<ServedNode> {
  const told =
    (name: string) =>
    async (request: object): Promise<number> => {
      const { signal: _, ...rest } = request as { signal?: unknown };
      calls.push({ [name]: rest });
      return 42;
    };
  return {
    addLearner: told("addLearner"),
    addPeer: told("addPeer"),
    removePeer: told("removePeer"),
    transferLeadership: told("transferLeadership"),
    compactLog: async () => ({ index: 11, term: 4 }),
    hashState: async () => ({ index: 11, hash: new Uint8Array([1, 2]) }),
    status: () => FAKE_STATUS,
  };
}

const status = async (service: ReturnType<typeof setup>["service"]) =>
  StatusResponse.decode(await callUnary(service, "Status", StatusRequest.encode({}).finish()));

describe("admin Status", () => {
  it("takes the size of the volume's claim, where the caller tells one that can be meant", async () => {
    const { service, calls } = setup();
    const ask = async (claimBytes: number): Promise<unknown> =>
      await callUnary(service, "Status", StatusRequest.encode({ claimBytes }).finish());

    await ask(0);
    await ask(2 ** 30);

    expect(calls).toEqual([{ claimBytes: 2 ** 30 }]);
    await expect(ask(1000)).rejects.toThrow(/claim_bytes must be 0 or an integer from 67108864/);
  });

  it("takes the places of members, where the caller tells any", async () => {
    const { service, calls } = setup();
    const tell = async (...peerPlaces: object[]): Promise<unknown> =>
      await callUnary(service, "Status", StatusRequest.encode({ peerPlaces }).finish());
    const places = [
      { address: "demo-0.demo-peers.a.svc:2380", foundAt: "10.0.0.7:2380" },
      { address: "demo-1.demo-peers.a.svc:2380", foundAt: "[fd00::7]:2380" },
    ];

    await tell();
    await tell(...places);

    expect(calls).toEqual([{ peerPlaces: places }]);
    const [place] = places;
    for (const foundAt of ["", "demo-0:2380", "10.0.0.7", "10.0.0.7:0", "1".repeat(1000)]) {
      await expect(tell({ ...place, foundAt })).rejects.toThrow(/must be an IP address and a port/);
    }
    await expect(tell({ ...place, address: "" })).rejects.toThrow(/peer_address must be host:port/);
    await expect(tell(...Array(65).fill(place))).rejects.toThrow(/must be at most 64, found 65/);
    expect(calls).toHaveLength(1);
  });

  it("takes the command that changes the number of members, where the caller tells one", async () => {
    const { service, calls } = setup();
    const tell = async (scaleCommand: string): Promise<unknown> =>
      await callUnary(service, "Status", StatusRequest.encode({ scaleCommand }).finish());

    await tell("");
    await tell("kubectl scale raft demo --replicas=N");

    expect(calls).toEqual([{ scaleCommand: "kubectl scale raft demo --replicas=N" }]);
    for (const command of ["two\nlines", "x".repeat(1001)]) {
      await expect(tell(command)).rejects.toThrow(/must be one line of at most 1000 characters/);
    }
    expect(calls).toHaveLength(1);
  });

  it("takes how much history to keep, where the caller tells it", async () => {
    const { service, calls } = setup();
    const tell = async (historyBounds: object | null): Promise<unknown> =>
      await callUnary(service, "Status", StatusRequest.encode({ historyBounds }).finish());

    await tell(null);
    await tell({});
    await tell({ maxAgeSeconds: 3600, maxRevisions: 5000 });

    expect(calls).toEqual([
      { history: { bounds: { maxAgeSeconds: 0, maxRevisions: 0 }, areDefault: false } },
      { history: { bounds: { maxAgeSeconds: 3600, maxRevisions: 5000 }, areDefault: false } },
    ]);
    await expect(tell({ maxAgeSeconds: 59 })).rejects.toThrow(
      "history_bounds.max_age_seconds must be 0 or an integer from 60 to 315360000, found 59",
    );
    await expect(tell({ maxRevisions: 999 })).rejects.toThrow(/max_revisions must be 0 or .* 1000/);
    expect(calls).toHaveLength(2);
  });

  it("takes what connections must use, where the caller tells it", async () => {
    const { service, calls } = setup();
    const tell = async (tlsPolicy: object | null): Promise<unknown> =>
      await callUnary(service, "Status", StatusRequest.encode({ tlsPolicy }).finish());

    await tell(null);
    await tell({ client: 3, clientCertificates: 2, peers: 3 });

    expect(calls).toEqual([
      { tlsPolicy: { client: "Require", clientCertificates: "Optional", peers: "Require" } },
    ]);
    await expect(tell({ client: 2, clientCertificates: 1 })).rejects.toThrow(
      "tls_policy.peers must be one of 1, 2, 3, found 0",
    );
    expect(calls).toHaveLength(1);
  });

  it("takes which clusters were replaced, where the caller tells it", async () => {
    const { service, calls } = setup();
    const tell = async (abandonedClusters: object | null): Promise<unknown> =>
      await callUnary(service, "Status", StatusRequest.encode({ abandonedClusters }).finish());

    await tell(null);
    await tell({});
    await tell({ clusterIds: ["c1", "c2"] });

    expect(calls).toEqual([{ abandonedClusterIds: [] }, { abandonedClusterIds: ["c1", "c2"] }]);
    await expect(tell({ clusterIds: ["two words"] })).rejects.toThrow(
      /^abandoned_clusters.cluster_ids must be 1 to 128 of the characters/,
    );
    await expect(tell({ clusterIds: Array(1001).fill("c1") })).rejects.toThrow(
      "abandoned_clusters.cluster_ids must be at most 1000, found 1001",
    );
    expect(calls).toHaveLength(2);
  });

  it("tells all of a running node", async () => {
    const response = await status(setup().service);

    expect(response).toMatchObject({
      state: raft.v1.NodeState.RUNNING,
      storeId: "s7",
      clusterId: "c1",
      nodeId: 7,
      role: raft.v1.Role.LEADER,
      leaderId: 7,
      term: 4,
      commitIndex: 12,
      appliedIndex: 11,
      lastIndex: 13,
      configurationIndex: 9,
      highestNodeId: 8,
      joint: false,
      changePending: true,
      version: "1.2.3",
      formatVersionMin: 1,
      formatVersionMax: 2,
      ready: true,
      diskBytes: 4096,
    });
    expect(
      response.members.map((member) => [
        member.nodeId,
        member.voter,
        member.learner,
        member.address,
      ]),
    ).toEqual([
      [7, true, false, "h:2380"],
      [8, false, true, ""],
    ]);
  });

  it("tells a member that is being sent the state from one that has a configuration", async () => {
    const response = await status(
      setup({
        status: {
          node: {
            ...FAKE_STATUS,
            confState: EMPTY_CONF_STATE,
            memberBook: EMPTY_MEMBER_BOOK,
            incomingSnapshot: { from: 2, index: 70, bytesReceived: 4096 },
          },
        },
      }).service,
    );

    expect(response).toMatchObject({
      configurationIndex: 0,
      members: [],
      incomingSnapshot: { fromNodeId: 2, index: 70, bytesReceived: 4096 },
    });
    expect((await status(setup().service)).incomingSnapshot).toBeFalsy();
  });

  it("tells an unassigned node's volume and why it is not ready", async () => {
    const response = await status(
      setup({
        status: {
          state: "unassigned",
          identity: { kind: "unassigned", storeId: "s1" },
          node: null,
          readiness: { ready: false, reason: "waits" },
        },
      }).service,
    );

    expect(response).toMatchObject({
      state: raft.v1.NodeState.UNASSIGNED,
      storeId: "s1",
      clusterId: "",
      nodeId: 0,
      ready: false,
      notReadyReason: "waits",
      members: [],
    });
  });
});

const GOOD = { clusterId: "c1", nodeId: 1, storeId: "s1", peerAddress: "pod-0.svc:2380" };

describe("admin Recover", () => {
  const request = { clusterId: "c2", abandonedClusterId: "c1", storeId: "s7" };
  const recover = async (change: object) => {
    const { service, calls } = setup();
    const message = RecoverRequest.encode({ ...request, ...change }).finish();
    const answer = await callUnary(service, "Recover", message).catch((error: unknown) => error);
    return { answer, calls };
  };

  it("passes on what it checked", async () => {
    expect((await recover({})).calls).toEqual([{ recover: request }]);
  });

  it.each([
    [{ clusterId: "c1" }, "cluster_id must be new"],
    [{ clusterId: "" }, "cluster_id must be 1 to 128"],
    [{ abandonedClusterId: "" }, "abandoned_cluster_id must be 1 to 128"],
    [{ storeId: "" }, "store_id is missing"],
  ])("refuses %j", async (change, message) => {
    const { answer, calls } = await recover(change);

    expect(answer).toMatchObject({ message: expect.stringContaining(message) });
    expect(calls).toEqual([]);
  });
});

describe("admin Bootstrap", () => {
  it("passes a good request on", async () => {
    const { service, calls } = setup();

    await callUnary(service, "Bootstrap", BootstrapRequest.encode(GOOD).finish());

    expect(calls).toEqual([{ bootstrap: { ...GOOD, authMode: null } }]);
  });

  it("falls back on the advertised address", async () => {
    const { service, calls } = setup({ advertisePeerAddress: "me:1" });

    await callUnary(
      service,
      "Bootstrap",
      BootstrapRequest.encode({ ...GOOD, peerAddress: "" }).finish(),
    );

    expect(calls).toEqual([{ bootstrap: { ...GOOD, peerAddress: "me:1", authMode: null } }]);
  });

  it.each([
    [{ clusterId: "" }, "cluster_id"],
    [{ clusterId: "a".repeat(129) }, "cluster_id"],
    [{ clusterId: "a b" }, "cluster_id"],
    [{ clusterId: "-a" }, "cluster_id"],
    [{ clusterId: "c\n" }, "cluster_id"],
    [{ nodeId: 0 }, "node_id"],
    [{ nodeId: 2 ** 53 }, "node_id"],
    [{ storeId: "" }, "store_id"],
    [{ authMode: 9 }, "auth_mode"],
    [{ peerAddress: "" }, "peer_address"],
    [{ peerAddress: "host" }, "peer_address"],
    [{ peerAddress: "host:0" }, "peer_address"],
    [{ peerAddress: `${"h".repeat(300)}:1` }, "peer_address"],
  ])("refuses %j naming %s", async (change, field) => {
    const { service, calls } = setup();

    const call = callUnary(
      service,
      "Bootstrap",
      BootstrapRequest.encode({ ...GOOD, ...change }).finish(),
    );

    await expect(call).rejects.toMatchObject({
      code: RPC_CODE.INVALID_ARGUMENT,
      message: expect.stringContaining(field),
    });
    expect(calls).toEqual([]);
  });

  it("refuses bytes that are no message", async () => {
    const call = callUnary(setup().service, "Bootstrap", new Uint8Array([0xff, 0xff, 0xff]));

    await expect(call).rejects.toMatchObject({ code: RPC_CODE.INVALID_ARGUMENT });
  });
});

describe("admin Join", () => {
  it("passes a good request on", async () => {
    const { service, calls } = setup();
    const { peerAddress: _, ...request } = GOOD;

    await callUnary(service, "Join", JoinRequest.encode(request).finish());

    expect(calls).toEqual([{ join: request }]);
  });
});

describe("an identity request", () => {
  const unassigned = { kind: "unassigned", storeId: "s1" } as const;
  const assigned = { kind: "assigned", storeId: "s1", clusterId: "c1", nodeId: 1 } as const;

  it("is needed by an unassigned volume", () => {
    expect(needsIdentity(unassigned, GOOD)).toBe(true);
  });

  it("is done on a volume that has the identity", () => {
    expect(needsIdentity(assigned, GOOD)).toBe(false);
  });

  it.each([{ clusterId: "c2" }, { nodeId: 2 }])(
    "is refused on a volume with another identity: %j",
    (change) => {
      expect(() => needsIdentity(assigned, { ...GOOD, ...change })).toThrow(
        expect.objectContaining({ code: RPC_CODE.ALREADY_EXISTS }),
      );
    },
  );

  it.each([unassigned, assigned])("is refused for another volume: %j", (identity) => {
    expect(() => needsIdentity(identity, { ...GOOD, storeId: "s2" })).toThrow(
      expect.objectContaining({ code: RPC_CODE.FAILED_PRECONDITION }),
    );
  });
});
