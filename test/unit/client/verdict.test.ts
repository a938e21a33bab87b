import { Metadata } from "@grpc/grpc-js";
import { describe, expect, it } from "vitest";
import { refusalError, rejectionError, toRaftStatus, trialError } from "../../../src/api/status.ts";
import { judge, NO_PROGRESS, type RequestKind } from "../../../src/client/verdict.ts";
import { RaftError, type RaftErrorDetail } from "../../../src/core/errors.ts";
import { RPC_CODE } from "../../../src/grpc/rpc-error.ts";
import type { SessionRequest } from "../../../src/state-machine/sessions/session-envelope.ts";
import { SessionDraft, SessionTable } from "../../../src/state-machine/sessions/session-table.ts";
import { StorageError } from "../../../src/storage/types.ts";

type Judged = Parameters<typeof judge>[0] & { readonly details: string };

/** What a client receives when a member fails with this error. */
function received(error: unknown): Judged {
  const { code, message, trailers } = toRaftStatus(error);
  const metadata = new Metadata();
  for (const [name, value] of Object.entries(trailers)) {
    metadata.set(name, value);
  }
  return { code, details: message, metadata };
}

/** What grpc-js reports when a connection breaks. */
const BROKEN: Judged = {
  code: RPC_CODE.UNAVAILABLE,
  details: "Connection dropped",
  metadata: new Metadata(),
};

const UNCERTAIN = { isUncertain: true, faults: 0 };
const KINDS: readonly RequestKind[] = ["query", "command", "sessionCommand"];

function raftError(detail: RaftErrorDetail): RaftError {
  return new RaftError("x", detail);
}

const RESULT_NOT_KEPT = received(
  refusalError({
    kind: "rejected",
    code: "FAILED_PRECONDITION",
    message: "sequence 2 of session 7 was done, at index 9, and is not done again",
    session: "result-not-kept",
  }),
);

/** The refusal of a session that keeps at most one result. */
function refusedBySession(requests: readonly SessionRequest[]): Judged {
  const limits = { sessionsMax: 1, sessionResultsMax: 1, resultsMax: 1 };
  const draft = new SessionDraft(new SessionTable(limits));
  draft.open(1);
  for (const [at, request] of requests.entries()) {
    const decision = draft.request(request, at + 2);
    if (decision.kind === "refuse" && decision.result.kind === "rejected") {
      return received(refusalError(decision.result));
    }
  }
  throw new Error("none was refused");
}

describe("after a failed attempt, a client", () => {
  it.each([
    raftError({ code: "PROPOSAL_DROPPED", reason: "noLeader" }),
    raftError({ code: "PROPOSAL_DROPPED", reason: "overwritten" }),
    raftError({ code: "PROPOSAL_DROPPED", reason: "expired" }),
    raftError({ code: "PROPOSAL_DROPPED", reason: "queueFull" }),
    raftError({ code: "NOT_LEADER", leader: null }),
    raftError({ code: "NOT_LEADER", leader: 3 }),
    raftError({ code: "STOPPED" }),
  ])("repeats any request that was certainly not done: %j", (error) => {
    for (const kind of KINDS) {
      for (const before of [NO_PROGRESS, UNCERTAIN]) {
        expect(judge(received(error), { kind, before })).toEqual({
          kind: "repeat",
          progress: before,
        });
      }
    }
  });

  it.each([
    received(raftError({ code: "OUTCOME_UNKNOWN", index: 4 })),
    received(raftError({ code: "STORAGE" })),
    received(raftError({ code: "TRANSPORT" })),
    received(new StorageError("x", { code: "WRITE_FAILED" })),
    BROKEN,
    { ...BROKEN, code: RPC_CODE.DEADLINE_EXCEEDED },
    { ...BROKEN, code: RPC_CODE.CANCELLED },
  ])("repeats what may have been done only where that is harmless: $code $details", (error) => {
    const judged = KINDS.map((kind) => judge(error, { kind, before: NO_PROGRESS }));

    expect(judged).toEqual([
      { kind: "repeat", progress: NO_PROGRESS },
      { kind: "fail", outcome: "unknown" },
      { kind: "repeat", progress: UNCERTAIN },
    ]);
  });

  it("gives up when several members in a row fail with a bug", () => {
    const bug = received(new TypeError("x"));
    const before = { isUncertain: false, faults: 1 };

    expect(judge(bug, { kind: "query", before })).toMatchObject({ kind: "repeat" });
    expect(judge(bug, { kind: "query", before: { ...before, faults: 2 } })).toEqual({
      kind: "fail",
      outcome: "notDone",
    });
    expect(judge(bug, { kind: "sessionCommand", before: { ...before, faults: 2 } })).toEqual({
      kind: "fail",
      outcome: "unknown",
    });
  });

  it.each([
    "INVALID_ARGUMENT",
    "OUT_OF_RANGE",
    "FAILED_PRECONDITION",
    "NOT_FOUND",
    "UNIMPLEMENTED",
  ] as const)("takes %s for the state machine's decision, also after a lost answer", (code) => {
    const error = received(rejectionError(code, "no"));

    for (const before of [NO_PROGRESS, UNCERTAIN]) {
      expect(judge(error, { kind: "sessionCommand", before })).toEqual({
        kind: "fail",
        outcome: "notDone",
      });
    }
  });

  it("does not take a full disk for an answer about an earlier attempt", () => {
    const error = received(raftError({ code: "PROPOSAL_DROPPED", reason: "noSpace" }));

    expect(judge(error, { kind: "sessionCommand", before: NO_PROGRESS })).toEqual({
      kind: "fail",
      outcome: "notDone",
    });
    expect(judge(error, { kind: "sessionCommand", before: UNCERTAIN })).toEqual({
      kind: "repeat",
      progress: UNCERTAIN,
    });
  });

  const ended = refusedBySession([{ clientId: 7, sequence: 1, acknowledged: 0 }]);

  it("opens another session for a command only if no attempt can have had an effect", () => {
    expect(judge(ended, { kind: "sessionCommand", before: NO_PROGRESS })).toEqual({
      kind: "sessionEnded",
    });
    expect(judge(ended, { kind: "sessionCommand", before: UNCERTAIN })).toEqual({
      kind: "fail",
      outcome: "unknown",
    });
  });

  it("knows that a command without a result took effect", () => {
    expect(judge(RESULT_NOT_KEPT, { kind: "sessionCommand", before: UNCERTAIN })).toEqual({
      kind: "fail",
      outcome: "done",
    });
  });

  it("does not take a state machine's refusal for one of the session", () => {
    const { details: message } = ended;
    const error = refusalError({ kind: "rejected", code: "FAILED_PRECONDITION", message });

    expect(judge(received(error), { kind: "sessionCommand", before: NO_PROGRESS })).toEqual({
      kind: "fail",
      outcome: "notDone",
    });
  });
});

describe("a refusal by the state machine after an attempt with an unknown outcome", () => {
  it.each([
    ["sessionCommand", "RESOURCE_EXHAUSTED", "notDone"],
    ["keyedCommand", "RESOURCE_EXHAUSTED", "notDone"],
    ["sessionCommand", "UNIMPLEMENTED", "notDone"],
    ["keyedCommand", "UNIMPLEMENTED", "unknown"],
  ] as const)("ends a %s with the code %s as %s", (kind, code, outcome) => {
    const error = received(refusalError({ kind: "rejected", code, message: "no" }));

    expect(judge(error, { kind, before: UNCERTAIN })).toEqual({ kind: "fail", outcome });
  });
});

describe("the refusal of a trial run", () => {
  const refusal = received(trialError({ code: "RESOURCE_EXHAUSTED", message: "it is late" }));

  it.each(["command", "sessionCommand", "keyedCommand"] as const)(
    "ends a %s, and keeps an unknown outcome",
    (kind) => {
      expect(judge(refusal, { kind, before: NO_PROGRESS })).toEqual({
        kind: "fail",
        outcome: "notDone",
      });
      expect(judge(refusal, { kind, before: UNCERTAIN })).toEqual({
        kind: "fail",
        outcome: "unknown",
      });
    },
  );
});
