import { expect, it } from "vitest";
import { failureOf } from "../../../../src/api/gateway/definition-errors.ts";
import { refusalError, toRaftStatus } from "../../../../src/api/status.ts";
import { type ProposalDropReason, RaftError } from "../../../../src/core/errors.ts";
import { RPC_CODE, RpcError } from "../../../../src/grpc/rpc-error.ts";

const dropped = (reason: ProposalDropReason): RpcError =>
  toRaftStatus(new RaftError("dropped", { code: "PROPOSAL_DROPPED", reason }));
const REFUSAL = { kind: "rejected", code: "FAILED_PRECONDITION", message: "no" } as const;

it.each([
  [dropped("noLeader"), 503, "notDone"],
  [dropped("queueFull"), 503, "notDone"],
  [dropped("noSpace"), 429, "notDone"],
  [dropped("tooLarge"), 400, "notDone"],
  [toRaftStatus(new RaftError("elsewhere", { code: "NOT_LEADER", leader: 2 })), 503, "notDone"],
  [new RpcError(RPC_CODE.FAILED_PRECONDITION, "a member lacks a format"), 503, "notDone"],
  [refusalError(REFUSAL), 422, "notDone"],
  [refusalError({ ...REFUSAL, session: "result-not-kept" }), 410, "done"],
  [new RpcError(RPC_CODE.UNKNOWN, "no answer"), 504, "unknown"],
  [new RpcError(RPC_CODE.DEADLINE_EXCEEDED, "late"), 504, "unknown"],
  [new RpcError(RPC_CODE.UNAVAILABLE, "without the trailer"), 504, "unknown"],
  [toRaftStatus(new Error("a bug of the member")), 504, "unknown"],
])("reports the failure of a command with its true outcome (%#)", (error, status, outcome) => {
  expect(failureOf(error, "command")).toMatchObject({ status, body: { outcome } });
  expect(failureOf(error, "query").body.outcome).not.toBe("unknown");
});
