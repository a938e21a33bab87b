import { beforeEach, describe, expect, it } from "vitest";
import { SpareHeartbeats } from "../../../../src/core/requests/spare-heartbeats.ts";
import type { Message, MessageOf, NodeId } from "../../../../src/raft/index.ts";
import { ManualClock } from "../../../support/manual-clock.ts";

function heartbeat(to: NodeId, read: number, isSpare = true): MessageOf<"heartbeat"> {
  const message = { type: "heartbeat", from: 1, to, term: 1, commit: 0 } as const;
  return { ...message, context: Uint8Array.of(read), ...(isSpare ? { isSpare: true } : {}) };
}

describe("spare heartbeats", () => {
  let clock: ManualClock;
  let sent: Message[];
  let isUnconfirmed: boolean;
  let spare: SpareHeartbeats;

  beforeEach(() => {
    clock = new ManualClock();
    sent = [];
    isUnconfirmed = true;
    spare = new SpareHeartbeats({
      clock,
      send: (message) => sent.push(message),
      hasUnconfirmedReads: () => isUnconfirmed,
    });
  });

  it("leave 5 ms later, the newest to each peer, however many come", () => {
    expect(spare.holdBack(heartbeat(2, 1))).toBe(true);
    clock.advance(3);
    expect(spare.holdBack(heartbeat(2, 2))).toBe(true);
    expect(spare.holdBack(heartbeat(3, 2))).toBe(true);
    clock.advance(1.9);
    expect(sent).toEqual([]);

    clock.advance(0.1);
    expect(sent).toEqual([heartbeat(2, 2), heartbeat(3, 2)]);
    clock.advance(100);
    expect(sent).toHaveLength(2);
  });

  it("are dropped if the other peers have confirmed all reads", () => {
    spare.holdBack(heartbeat(2, 1));
    isUnconfirmed = false;

    clock.advance(100);

    expect(sent).toEqual([]);
  });

  it("are left out where another heartbeat has gone to the peer meanwhile", () => {
    spare.holdBack(heartbeat(2, 1));

    expect(spare.holdBack(heartbeat(2, 1, false))).toBe(false);

    clock.advance(100);
    expect(sent).toEqual([]);
  });
});
