import { expect, it } from "vitest";
import { failureOf } from "../../../../src/api/gateway/definition-errors.ts";
import { REFUSAL_TRAILER, refusalError, toRaftStatus } from "../../../../src/api/status.ts";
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

const LIMIT = { ...REFUSAL, code: "RESOURCE_EXHAUSTED" } as const;
const exhausted = (message: string, trailers: Record<string, string> = {}): RpcError =>
  new RpcError(RPC_CODE.RESOURCE_EXHAUSTED, message, { trailers });

it.each([
  [exhausted("the command spin took too long", { [REFUSAL_TRAILER]: "trial" }), "command", true],
  [exhausted("in the command deep: no stack", { [REFUSAL_TRAILER]: "trial" }), "command", true],
  [refusalError(LIMIT), "command", true],
  [refusalError({ ...LIMIT, message: "a proposal of 9 bytes is too large" }), "command", true],
  [
    exhausted("the query all reads more than 9 bytes, which is this member's limit: x"),
    "query",
    true,
  ],
  [exhausted("the query all has nearly filled this member's heap: x"), "query", true],
  [
    exhausted("the query all took longer than 0.2 s, which is all that it gets"),
    "query",
    undefined,
  ],
  [exhausted("the requests of all clients take more than 9 bytes"), "request", undefined],
  [dropped("noSpace"), "command", undefined],
] as const)(
  "marks a limit as lasting only if a retry cannot pass (%#)",
  (error, stage, lasting) => {
    const { status, body } = failureOf(error, stage);

    expect([status, body.error, body.outcome]).toEqual([429, "limit", "notDone"]);
    expect(body.lasting).toBe(lasting);
  },
);
