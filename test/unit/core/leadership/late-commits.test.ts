import { beforeEach, describe, expect, it } from "vitest";
import { LateCommits } from "../../../../src/core/leadership/late-commits.ts";
import { RequestIds } from "../../../../src/core/requests/request-id.ts";
import { EMPTY_BYTES, type Message, type MessageOf } from "../../../../src/raft/index.ts";
import { ManualClock } from "../../../support/manual-clock.ts";

const ENVELOPE = { from: 1, to: 2, term: 1 } as const;

function commitOf(index: number): MessageOf<"append"> {
  return {
    ...ENVELOPE,
    type: "append",
    logTerm: 1,
    index,
    entries: [],
    commit: index,
    isQuiet: true,
  };
}

function appendOf(index: number, proposer = 1): MessageOf<"append"> {
  const context = new RequestIds({ nodeId: proposer, startNonce: 7 }).encode(index);
  const entries = [{ type: "normal", term: 1, index, data: EMPTY_BYTES, context } as const];
  return { ...commitOf(index - 1), entries, isQuiet: undefined };
}

function readAt(index: number): Message {
  return { ...ENVELOPE, type: "readIndexResponse", index, context: EMPTY_BYTES };
}

describe("a message that only carries the commit index", () => {
  let clock: ManualClock;
  let sent: Message[];
  let late: LateCommits;
  const held = (...messages: Message[]): Message[] => messages.filter((one) => late.holdBack(one));

  beforeEach(() => {
    clock = new ManualClock();
    sent = [];
    late = new LateCommits({ clock, send: (message) => sent.push(message) });
    held(appendOf(1), commitOf(1));
  });

  it("leaves at once after an isolated write", () => {
    clock.advance(5);

    expect(held(appendOf(2), commitOf(2))).toEqual([]);
  });

  it("is replaced by the next entries of a burst, and leaves 5 ms after the last ones", () => {
    expect(held(appendOf(2), commitOf(2))).toEqual([commitOf(2)]);
    clock.advance(3);
    expect(held(appendOf(3), commitOf(3))).toEqual([commitOf(3)]);
    clock.advance(4);
    expect(sent).toEqual([]);

    clock.advance(1);
    expect(sent).toEqual([commitOf(3)]);
  });

  it("is not postponed further by later commits", () => {
    held(appendOf(2), appendOf(3), commitOf(2));
    clock.advance(4);
    held(commitOf(3));
    clock.advance(1);

    expect(sent).toEqual([commitOf(3)]);
  });

  it("leaves at once if the follower has proposed the entry", () => {
    expect(held(appendOf(2, 2), commitOf(2), appendOf(3, 3), commitOf(3))).toEqual([commitOf(3)]);
  });

  it("leaves at once if a read at the follower needs it", () => {
    held(appendOf(2), commitOf(2), readAt(2));
    expect(sent).toEqual([commitOf(2)]);

    expect(held(appendOf(3), readAt(3), commitOf(3))).toEqual([]);
  });

  it("leaves before a membership change closes the connection", () => {
    held(appendOf(2), commitOf(2));
    late.reset();

    expect(sent).toEqual([commitOf(2)]);
  });
});
