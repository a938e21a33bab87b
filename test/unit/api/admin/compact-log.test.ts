import { describe, expect, it } from "vitest";
import { compactLogMethod } from "../../../../src/api/admin/compact-log.ts";
import { raft } from "../../../../src/gen/proto.js";
import { RPC_CODE } from "../../../../src/grpc/rpc-error.ts";
import { fakeAccess } from "../../../support/fake-access.ts";
import { rejection } from "../../../support/node-harness.ts";
import { callUnary, FAKE_STATUS } from "../../../support/service-fakes.ts";

const { v1 } = raft;

async function compactLog(configurationIndex = 0): Promise<raft.v1.SnapshotResponse> {
  const node = { compactLog: async () => ({ index: 11, term: 4 }), status: () => FAKE_STATUS };
  const methods = [compactLogMethod({ access: fakeAccess({ node }) })];
  const request = v1.SnapshotRequest.encode({ configurationIndex }).finish();
  return v1.SnapshotResponse.decode(
    await callUnary({ name: "raft.v1.Admin", methods }, "Snapshot", request),
  );
}

describe("a compaction of the log", () => {
  it("answers with the last removed entry", async () => {
    expect(await compactLog()).toMatchObject({ index: 11, term: 4 });
  });

  it("is refused on another configuration than the given one", async () => {
    expect(await compactLog(9)).toMatchObject({ index: 11 });
    expect(await rejection(compactLog(8))).toMatchObject({
      code: RPC_CODE.FAILED_PRECONDITION,
      message: expect.stringContaining("index 8, but the one in force has index 9"),
    });
  });
});
