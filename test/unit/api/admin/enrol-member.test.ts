import { expect, it, vi } from "vitest";
import { changeMember, enrolMember } from "../../../../src/api/admin/enrol-member.ts";
import { createDescribingService } from "../../../../src/api/services/volumes-service.ts";
import { raft } from "../../../../src/gen/proto.js";
import { callUnary, FAKE_STATUS } from "../../../support/service-fakes.ts";

const NEW_MEMBER = { address: "new:1", storeId: "new", clusterId: "c1", wantsVote: true };

function leaderOf(voterCount: number) {
  const voters = Array.from({ length: voterCount }, (_, at) => 10 + at);
  const change = vi.fn<() => Promise<number>>(async () => 10);
  return {
    status: () => ({ ...FAKE_STATUS, confState: { ...FAKE_STATUS.confState, voters } }),
    addLearner: change,
    addPeer: change,
    removePeer: change,
    transferLeadership: change,
  };
}

it("admits a ninth voter and further learners, but no tenth voter", async () => {
  const promotion = { kind: "promote", clusterId: "c1", nodeId: 8 } as const;
  const full = leaderOf(9);

  await expect(enrolMember(full, NEW_MEMBER, Infinity)).rejects.toThrow("has 9 voters");
  expect(await changeMember(full, promotion, Infinity)).toMatchObject({ reason: "tooManyVoters" });
  expect(full.addPeer).not.toHaveBeenCalled();
  expect(await enrolMember(full, { ...NEW_MEMBER, wantsVote: false }, Infinity)).toBe(9);
  expect(await changeMember(leaderOf(8), promotion, Infinity)).toEqual({ reason: "", refusal: "" });
});

it("changes nothing for a caller that means another cluster", async () => {
  const leader = leaderOf(3);
  const other = { ...NEW_MEMBER, kind: "remove", clusterId: "old", nodeId: 8 } as const;

  await expect(enrolMember(leader, other, Infinity)).rejects.toThrow("is for cluster old");
  await expect(changeMember(leader, other, Infinity)).rejects.toThrow("is for cluster old");
  expect(leader.removePeer).not.toHaveBeenCalled();
});

it("does not describe a restored volume to a member of 0.7.0, which would count it as empty", async () => {
  const founder = { founders: ["a:1"], clusterId: null, isRestored: true, noteDial: () => {} };
  const identity = { kind: "unassigned", storeId: "s" } as const;
  const service = createDescribingService(founder, () => ({ identity, book: null }));

  await expect(
    callUnary(service, "Describe", raft.v1.DescribeVolumeRequest.encode({}).finish()),
  ).rejects.toThrow("has a restored backup");
});
