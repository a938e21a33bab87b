import { expect, it } from "vitest";
import { BATCH_BYTES, DeliveryGate, PARTY_BYTES } from "../../../../src/api/watch/delivery-gate.ts";
import { PATIENCE_MS } from "../../../../src/fairness/fair-budget.ts";
import { CLUSTER_PARTY, createParty, type Party } from "../../../../src/fairness/party.ts";
import { MIB } from "../../../../src/utils/byte-units.ts";
import { yieldToIo } from "../../../../src/utils/clock.ts";
import { ManualClock } from "../../../support/manual-clock.ts";
import { fakeFairness } from "../../../support/service-fakes.ts";

const BUSY = createParty("user", "busy");
const QUIET = createParty("user", "quiet");

function setup(bytesMax: number) {
  const clock = new ManualClock();
  const fairness = fakeFairness(clock);
  const batchEnds: (() => void)[] = [];
  const gate = new DeliveryGate(
    { bytesMax },
    { fairness, yieldToIo: () => new Promise((resolve) => batchEnds.push(resolve)) },
  );
  const built: string[] = [];
  const disconnected: string[] = [];
  const unread: Disposable[] = [];
  /** Lets `count` streams build one message each, which their clients do not read. */
  const send = (party: Party, bytes: number, count = 1): void => {
    const stream = async (): Promise<void> => {
      await gate.enter(party)?.isGranted;
      built.push(party.name);
      const endUnread = (): void => {
        disconnected.push(party.name);
        held[Symbol.dispose]();
      };
      const held = gate.leave({ bytes, call: { endUnread } });
      unread.push(held);
    };
    for (let at = 0; at < count; at += 1) {
      void stream();
    }
  };
  /** Runs `count` batches, and returns whose messages they have built. */
  const run = async (count = 1): Promise<string[]> => {
    await yieldToIo();
    for (let at = 1; at < count; at += 1) {
      batchEnds.shift()?.();
      await yieldToIo();
    }
    batchEnds.shift()?.();
    return built.splice(0);
  };
  return { gate, clock, fairness, send, run, disconnected, unread };
}

function connections(count: number): readonly Party[] {
  return Array.from({ length: count }, (_, at) => createParty("connection", `c${at}`));
}

it.each(["user", "connection"] as const)("gives permits by %s, not by stream", async (kind) => {
  const { send, run } = setup(MIB);
  send(createParty(kind, "busy"), 10, 900);
  send(createParty(kind, "quiet"), 10);

  // The first message was built at once, and the second was already waiting.
  expect((await run()).indexOf("quiet")).toBe(2);
});

it("lets small messages use as many bytes of a batch as large ones", async () => {
  const { send, run } = setup(1024 * MIB);
  send(BUSY, PARTY_BYTES, 900);
  send(QUIET, PARTY_BYTES / 100, 100);

  expect(await run()).toEqual(["busy", ...Array(100).fill("quiet")]);
  expect(await run()).toEqual(["busy"]);
});

it("limits the bytes of a batch, and begins the next with those who had no permit", async () => {
  const { send, run } = setup(1024 * MIB);
  for (const party of connections(3)) {
    send(party, BATCH_BYTES / 2, 5);
  }

  expect(await run()).toEqual(["c0", "c1"]);
  expect(await run()).toEqual(["c2", "c0"]);
});

it("delays only the user whose clients do not read, until they time out", async () => {
  const { send, run, clock, disconnected } = setup(25 * MIB);
  send(BUSY, MIB, 60);
  expect(await run(60)).toHaveLength(20);

  send(QUIET, 100);
  expect(await run()).toEqual(["quiet"]);
  clock.advance(29_000);
  expect(disconnected).toEqual([]);
  clock.advance(1000);
  expect(disconnected).toEqual(Array(20).fill("busy"));
  expect((await run(60)).length).toBeGreaterThan(15);
});

it.each([0, 100])("disconnects the largest holder for a user that holds %i bytes", async (held) => {
  const { send, run, clock, disconnected } = setup(MIB);
  send(QUIET, held);
  send(BUSY, 2 * MIB);
  await run();
  send(QUIET, 100);
  expect(await run(3)).toEqual([]);

  clock.advance(PATIENCE_MS);
  expect(disconnected).toEqual(["busy"]);
  expect(await run()).toEqual(["quiet"]);
});

it("does not disconnect the cluster for a user's sake", async () => {
  const { send, run, clock, disconnected } = setup(MIB);
  send(CLUSTER_PARTY, 2 * MIB);
  send(QUIET, 100);
  await run(3);
  clock.advance(10 * PATIENCE_MS);

  expect(disconnected).toEqual([]);
});

it("wakes one connection for each message that is read, in order", async () => {
  const { send, run, unread, fairness } = setup(1000);
  const all = connections(50);
  for (const party of all) {
    send(party, 1000);
  }
  for (const { name } of all) {
    expect(await run()).toEqual([name]);
    unread.shift()![Symbol.dispose]();
  }

  expect(fairness.events).toHaveLength(49);
});

it("gives no permit to a stream that has stopped waiting", async () => {
  const { gate, send, run, unread } = setup(1000);
  send(BUSY, 1000);
  await run();
  const wait = gate.enter(BUSY)!;
  send(BUSY, 10);
  wait.withdraw();
  unread.shift()![Symbol.dispose]();

  expect(await wait.isGranted).toBe(false);
  expect(await run()).toEqual(["busy"]);
});
