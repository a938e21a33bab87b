import { describe, expect, it } from "vitest";
import { whyNotEnter } from "../../../../src/api/keyspaces/closed-calls.ts";
import { pauseAtFreshFence } from "../../../../src/api/keyspaces/fence-pause.ts";
import { etcdserverpb as pb } from "../../../../src/gen/proto.js";
import { type ClosedState, NEVER_CLOSED } from "../../../../src/model/keyspaces.ts";
import { AuthState } from "../../../../src/state-machine/kv/auth/auth-state.ts";
import { encodeKvCommand } from "../../../../src/state-machine/kv/commands/command.ts";
import {
  createKvServiceHarness,
  type KvServiceHarness,
} from "../../../support/kv-service-harness.ts";
import { ManualClock } from "../../../support/manual-clock.ts";
import { callUnary } from "../../../support/service-fakes.ts";

const key = Buffer.from("a");
const FENCE = encodeKvCommand({
  type: "closeSpace",
  space: "",
  attempt: 0,
  state: "fenced",
  copiesUsers: false,
  plan: "",
});

function closedAs(state: ClosedState): AuthState {
  return AuthState.EMPTY.withGate("", { ...NEVER_CLOSED, state });
}

describe("calls to a closed keyspace", () => {
  it.each([
    ["Range", pb.RangeRequest.encode({ key })],
    ["Range", pb.RangeRequest.encode({ key, rangeEnd: Buffer.from("b") })],
    ["Txn", pb.TxnRequest.encode({ success: [{ requestRange: { key } }] })],
    ["Put", pb.PutRequest.encode({ key, lease: 5 })],
    ["LeaseRevoke", pb.LeaseRevokeRequest.encode({ ID: 5 })],
    ["LeaseTimeToLive", pb.LeaseTimeToLiveRequest.encode({ ID: 5 })],
    ["LeaseLeases", pb.LeaseLeasesRequest.encode({})],
  ])("refuses %s if the member learns of the fence while it catches up", async (name, request) => {
    const harness: KvServiceHarness = await createKvServiceHarness({
      keyBytesMax: 1e6,
      rangeBytesMax: 1e6,
      catchUp: () => harness.node.propose(FENCE, { deadlineMs: Infinity }),
    });
    const service = name.startsWith("Lease") ? harness.leases : harness.service;
    await expect(callUnary(service, name, request.finish())).rejects.toThrow("for learner");
  });

  it("admits the admin token only while the data is complete", () => {
    const call = {
      caller: null,
      header: (name: string) => (name === "authorization" ? "Bearer x" : null),
    };
    expect(whyNotEnter(call, closedAs("fenced"), "stream")).toBeNull();
    expect(whyNotEnter(call, closedAs("target"), "unary")).not.toBeNull();
  });

  it("lets a mirror read a whole target, but not watch it", () => {
    const call = { caller: null, header: () => "target" };
    expect(whyNotEnter(call, closedAs("target"), "unary")).toBeNull();
    expect(whyNotEnter(call, closedAs("target"), "stream")).not.toBeNull();
  });

  it("delays refusals only while a promotion can be under way", () => {
    const clock = new ManualClock();
    const isDelayed = (auth: AuthState): boolean => {
      void pauseAtFreshFence(whyNotEnter({ caller: null }, auth, "unary")!, auth.closed, clock);
      return clock.timerCount > 0;
    };
    const fenced = closedAs("fenced");
    expect(isDelayed(closedAs("target"))).toBe(false);
    expect(isDelayed(fenced)).toBe(true);
    clock.advance(5000);
    expect(isDelayed(fenced)).toBe(false);
  });
});
