import { expect, it, vi } from "vitest";
import { FairBudget } from "../../../src/fairness/fair-budget.ts";
import { createParty } from "../../../src/fairness/party.ts";
import { ERROR_CODE, SETTING } from "../../../src/grpc/http2/protocol.ts";
import {
  disconnectIfUnread,
  giveWayIfPaused,
  UnreadLimit,
} from "../../../src/grpc/unread-limit.ts";
import { DeadlineTimers } from "../../../src/utils/deadline.ts";
import { SILENT_LOGGER } from "../../../src/utils/logger.ts";
import { ManualClock } from "../../support/manual-clock.ts";
import { fakeContext, fakeFairness } from "../../support/service-fakes.ts";
import { nextIteration, TestConnection } from "./http2/connection-harness.ts";

it("disconnects only a client that has read nothing for the whole timeout", () => {
  const clock = new ManualClock();
  const timers = new DeadlineTimers({ stepMs: 20 }, { clock });
  const limit = new UnreadLimit({ timers, logger: SILENT_LOGGER });
  const closed: string[] = [];
  const [slow, , done] = ["slow", "stuck", "done"].map((peerName) => {
    const reader = { peerName, progress: 0, destroyConnection: () => void closed.push(peerName) };
    return { reader, watch: limit.watch(reader, "/s/m", "idle") };
  });

  for (let second = 1; second <= 100; second += 1) {
    clock.advance(1000);
    slow!.reader.progress = Math.floor(second / 20);
    if (second === 12) {
      done!.watch[Symbol.dispose]();
    }
    expect(closed).toEqual(second < 30 ? [] : ["stuck"]);
  }
});

it("logs a connection once when many of its responses time out together", () => {
  const clock = new ManualClock();
  const warn = vi.fn();
  const limit = new UnreadLimit({ timers: clock, logger: { ...SILENT_LOGGER, warn } });
  const disconnect = (peerName: string): void =>
    limit.disconnect({ peerName, progress: 0, destroyConnection: vi.fn() }, "/s/m", "watchMessage");

  ["a", "b", "a"].forEach(disconnect);
  clock.advance(1);
  disconnect("a");

  expect(warn.mock.calls).toEqual(
    ["a", "b", "a"].map((peer) => [
      "connection closed: its client did not read its answers",
      { path: "/s/m", peer, timeoutMs: 30_000 },
    ]),
  );
});

it("lets a client on a thin link finish a held response, but not one that reads a trickle", () => {
  const clock = new ManualClock();
  const [thin, trickle] = [0, 1].map(() => ({ takenBytes: 0, endUnread: vi.fn() }));
  disconnectIfUnread(thin!, "heldResponse", clock);
  disconnectIfUnread(trickle!, "heldResponse", clock);

  for (let second = 1; second <= 90; second += 1) {
    thin!.takenBytes += 100_000;
    trickle!.takenBytes += 10_000;
    clock.advance(1000);
    expect(trickle!.endUnread).toHaveBeenCalledTimes(second < 30 ? 0 : 1);
  }
  expect(thin!.endUnread).not.toHaveBeenCalled();

  clock.advance(30_000);
  expect(thin!.endUnread).toHaveBeenCalledExactlyOnceWith("heldResponse");
});

it.each([
  { full: "its own window", window: 1000, isStuck: false, isClosed: false },
  { full: "the connection's window", window: 1e6, isStuck: false, isClosed: true },
  { full: "the socket", window: 1000, isStuck: true, isClosed: true },
])("ends a response that fills $full, and closes the connection: $isClosed", async (row) => {
  const settings = { [SETTING.INITIAL_WINDOW_SIZE]: row.window };
  const client = await TestConnection.open({ settings });
  const { clock, socket, requests } = client;
  await client.request(1);
  await client.request(3);
  socket.isStuck = row.isStuck;
  requests[0]!.answer(Buffer.alloc(100_000));
  const limit = new UnreadLimit({ timers: clock, logger: SILENT_LOGGER });
  limit.watch(requests[0]!.stream, "/s/m", "idle");
  await nextIteration();

  clock.advance(30_000);
  await nextIteration();
  expect(client.resets()).toEqual(row.isStuck ? [] : [`1: ${ERROR_CODE.INTERNAL_ERROR}`]);
  expect(client.connection.queuedBytes).toBe(0);
  clock.advance(5000);
  await nextIteration();

  expect(requests[0]!.events).toContain("left");
  expect([socket.destroyed, requests[1]!.stream.isOpen]).toEqual([row.isClosed, !row.isClosed]);
});

it("ends a paused call only for a call that needs its memory, and spares one that is read", () => {
  const clock = new ManualClock();
  const options = { name: "memory", unit: "bytes", capacity: 100 };
  const budget = new FairBudget(options, fakeFairness(clock));
  const [ann, bob] = [createParty("user", "ann"), createParty("user", "bob")];
  const calls = [ann, ann, bob].map((party) => {
    const call = { isPaused: true, takenBytes: 0, endUnread: vi.fn() };
    giveWayIfPaused(call, budget.reserve(party, 30), clock);
    return call;
  });
  const endedAfterTenSeconds = (): number[] => {
    for (let second = 0; second < 10; second += 1) {
      calls[1]!.takenBytes += 1000;
      clock.advance(1000);
    }
    return calls.map((call) => call.endUnread.mock.calls.length);
  };

  expect(endedAfterTenSeconds()).toEqual([0, 0, 0]);
  void budget.take(ann, 5, fakeContext({ deadlineMs: Infinity }));
  expect(endedAfterTenSeconds()).toEqual([1, 0, 0]);
});
