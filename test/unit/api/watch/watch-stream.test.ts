import { Buffer } from "node:buffer";
import { expect, it } from "vitest";
import { PASS_THROUGH } from "../../../../src/api/tenants/key-translation.ts";
import { DeliveryGate } from "../../../../src/api/watch/delivery-gate.ts";
import type { EventBatch, EventPosition } from "../../../../src/api/watch/event-batch.ts";
import { WatchEncoder } from "../../../../src/api/watch/watch-encoder.ts";
import { WatchEvent } from "../../../../src/api/watch/watch-event.ts";
import type { WatchHub } from "../../../../src/api/watch/watch-hub.ts";
import { WatchMemory } from "../../../../src/api/watch/watch-memory.ts";
import { WatchStream } from "../../../../src/api/watch/watch-stream.ts";
import { etcdserverpb } from "../../../../src/gen/proto.js";
import { yieldToIo } from "../../../../src/utils/clock.ts";
import { ManualClock } from "../../../support/manual-clock.ts";
import { fakeContext, fakeClientMemory, fakeFairness } from "../../../support/service-fakes.ts";
import { pullWritten } from "../../../support/watch-client.ts";

const { WatchRequest, WatchResponse } = etcdserverpb;
const REVISION = 5;

function batchOf(key: string, next: EventPosition): EventBatch {
  const kv = { key: Buffer.from(key), modRevision: REVISION };
  return {
    kind: "events",
    events: [WatchResponse.encode({ events: [{ kv }] }).finish()],
    sources: [new WatchEvent({ revision: REVISION, sub: 0, kind: "put", key })],
    next,
    isFragment: next.revision === REVISION,
  };
}

/** Its reads have these answers, one after another. Each watch has events at `REVISION`. */
function hubWith(answers: ReturnType<WatchHub["read"]>[]): WatchHub {
  const fairness = fakeFairness(new ManualClock());
  const hub: Partial<WatchHub> = {
    gate: new DeliveryGate({ bytesMax: 1024 * 1024 }, { fairness, yieldToIo }),
    revision: REVISION - 1,
    compactedRevision: 0,
    memory: new WatchMemory(fakeClientMemory(fairness.clock, 1024 * 1024)),
    firstToRead: (_range, startRevision) => startRevision,
    add: (watch) => {
      watch.last = REVISION;
      watch.notify();
    },
    delete: () => undefined,
    read: (watch) => {
      const answer = answers.shift()!;
      if (answer.kind === "events") {
        watch.next = answer.next;
        watch.isInFragments = answer.isFragment;
      }
      return answer;
    },
  };
  return hub as WatchHub;
}

async function* createWatches(
  ...keys: readonly string[]
): AsyncIterable<etcdserverpb.WatchRequest> {
  for (const key of keys) {
    yield new WatchRequest({ createRequest: { key: Buffer.from(key) } });
  }
}

it("drops the part of a revision whose rest was compacted, so that no other watch gets it", async () => {
  const responses = pullWritten((write) =>
    new WatchStream({
      translation: PASS_THROUGH,
      meter: null,
      hub: hubWith([
        batchOf("a", { revision: REVISION, sub: 1 }),
        { kind: "compacted", firstRevision: REVISION + 1 },
        batchOf("b", { revision: REVISION + 1, sub: 0 }),
      ]),
      write,
      requests: createWatches("a", "b"),
      context: fakeContext({}),
      encoder: new WatchEncoder((revision) => ({ revision })),
      rights: {
        historyFrom: 0,
        readsHeld: false,
        observe: () => ({ [Symbol.dispose]: () => undefined }),
        whyNotWatch: () => null,
      },
    }).run(),
  );

  const told: string[] = [];
  for await (const bytes of responses) {
    const { watchId, created, canceled, events } = WatchResponse.decode(bytes);
    const keys = events.map(({ kv }) => Buffer.from(kv!.key!).toString());
    told.push(`${watchId} ${created ? "created" : canceled ? "canceled" : keys.join()}`);
    if (events.length > 0) {
      break;
    }
  }

  expect(told).toEqual(["0 created", "1 created", "0 canceled", "1 b"]);
});
