import { describe, expect, it } from "vitest";
import { EMPTY_BYTES, type Message } from "../../../src/raft/index.ts";
import { appendResponse } from "./support/messages.ts";
import { createLeader, type TestNode } from "./support/test-node.ts";

const RESPONSE: Message = {
  type: "heartbeatResponse",
  from: 3,
  to: 1,
  term: 1,
  context: EMPTY_BYTES,
};
const BACKLOG = 250;

/** Returns a leader with three committed entries, of which member 3 has acknowledged none. */
function probing(): TestNode {
  const leader = createLeader({ voters: [1, 2, 3] });
  leader.raw.propose(EMPTY_BYTES, new Uint8Array(1));
  leader.raw.propose(EMPTY_BYTES, new Uint8Array(1));
  leader.settle();
  leader.raw.step(appendResponse({ from: 2, term: 1, index: 3 }));
  leader.settle();
  return leader;
}

/** Returns the indexes of the entries in each append that member 3 is sent now. */
function sentIndexes(leader: TestNode): readonly (readonly number[])[] {
  return leader
    .settle()
    .flatMap((message) => (message.type === "append" && message.to === 3 ? [message] : []))
    .map(({ entries }) => entries.map(({ index }) => index));
}

describe("a leader that probes a member", () => {
  it("sends the entries once if the member responds to a backlog of heartbeats", () => {
    const leader = probing();

    for (let count = 0; count < BACKLOG; count++) {
      leader.raw.step(RESPONSE);
    }

    expect(sentIndexes(leader)).toEqual([[1, 2, 3]]);
  });

  it.each([
    ["reads", (leader: TestNode) => leader.raw.readIndex(new Uint8Array(1))],
    ["proposals", (leader: TestNode) => leader.raw.propose(EMPTY_BYTES, new Uint8Array(1))],
  ])("does not repeat the probe for %s between two heartbeats", (_, request) => {
    const leader = probing();

    const sent = Array.from({ length: BACKLOG }).flatMap(() => {
      leader.raw.step(RESPONSE);
      request(leader);
      return sentIndexes(leader);
    });

    expect(sent).toEqual([[1, 2, 3]]);
  });

  it("repeats a lost probe after its next heartbeat", () => {
    const leader = probing();
    leader.raw.step(RESPONSE);
    leader.settle();

    leader.raw.tick();
    leader.settle();
    leader.raw.step(RESPONSE);

    expect(sentIndexes(leader)).toEqual([[1, 2, 3]]);
  });

  it("does not wait for a heartbeat once the member has acknowledged the probe", () => {
    const leader = probing();
    leader.raw.step(RESPONSE);
    leader.settle();
    leader.raw.propose(EMPTY_BYTES, new Uint8Array(1));
    leader.settle();

    leader.raw.step(appendResponse({ from: 3, term: 1, index: 3 }));

    expect(sentIndexes(leader)).toEqual([[4]]);
  });
});
