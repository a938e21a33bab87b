import { describe, expect, it } from "vitest";
import { createClusterService } from "../../../../src/api/services/cluster-service.ts";
import { etcdserverpb } from "../../../../src/gen/proto.js";
import { RPC_CODE } from "../../../../src/grpc/rpc-error.ts";
import type { RpcService } from "../../../../src/grpc/rpc.ts";
import { UNBOUNDED_HISTORY } from "../../../../src/state-machine/kv/history-window.ts";
import { fakeAccess } from "../../../support/fake-access.ts";
import { callUnary, fakeContext, fakeNode, WITHOUT_TLS } from "../../../support/service-fakes.ts";

const { MemberListRequest, MemberListResponse } = etcdserverpb;

function setup(scaleCommand: string | null = null) {
  const node = fakeNode({});
  const introductions = new Map([[7, { name: "demo-0", clientAddress: ":2379" }]]);
  const service: RpcService = createClusterService({
    access: fakeAccess({ node, transport: { introductions: () => introductions } }),
    control: {
      status: () => ({
        state: "running",
        identity: { kind: "assigned", storeId: "s7", clusterId: "c1", nodeId: 7 },
        node: node.status(),
        readiness: { ready: true },
        diskBytes: 0,
        spaceShortage: null,
        quotaBytes: null,
        spareBytes: null,
        divergence: null,
        scaleCommand,
        historyBounds: UNBOUNDED_HISTORY,
        restartReason: null,
        givenUpClusterIds: [],
        tls: WITHOUT_TLS,
        lastTerm: 3,
        revision: 5,
        auth: null,
      }),
    },
  });
  const list = async (linearizable: boolean, headers: Readonly<Record<string, string>> = {}) => {
    const request = MemberListRequest.encode({ linearizable }).finish();
    return MemberListResponse.decode(
      await callUnary(service, "MemberList", request, fakeContext({ headers })),
    );
  };
  return { node, service, list };
}

const CHANGES = ["MemberAdd", "MemberRemove", "MemberUpdate", "MemberPromote"];

describe("the cluster service", () => {
  it("lists the members, from the state of the leader only where it is asked to", async () => {
    const { node, list } = setup();

    const response = await list(false);

    expect(node.reads).toBe(0);
    expect(response).toMatchObject({
      header: { memberId: 7, raftTerm: 4 },
      members: [
        { ID: 7, name: "demo-0", clientURLs: ["http://h:2379"], isLearner: false },
        { ID: 8, isLearner: true },
      ],
    });
    await list(true);
    expect(node.reads).toBe(1);
  });

  it("gives clients that use TLS addresses for TLS", async () => {
    const { members } = await setup().list(false, { ":scheme": "https" });

    expect(members[0]?.clientURLs).toEqual(["https://h:2379"]);
  });

  it.each(CHANGES)("refuses %s with the command of who looks after the cluster", async (name) => {
    const { service } = setup("kubectl scale raft demo --replicas=N");

    await expect(callUnary(service, name, new Uint8Array())).rejects.toMatchObject({
      code: RPC_CODE.FAILED_PRECONDITION,
      message: expect.stringMatching(
        /^Member\w+ is not accepted.* with kubectl scale raft demo --replicas=N$/,
      ),
    });
  });

  it.each(CHANGES)("says where %s belongs if nobody looks after the cluster", async (name) => {
    await expect(callUnary(setup().service, name, new Uint8Array())).rejects.toMatchObject({
      code: RPC_CODE.FAILED_PRECONDITION,
      message: expect.stringContaining("raft.v1.Admin at the admin port"),
    });
  });
});
