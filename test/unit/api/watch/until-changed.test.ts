import { describe, expect, it } from "vitest";
import { untilChanged } from "../../../../src/api/watch/until-changed.ts";
import { keyOnly } from "../../../../src/api/watch/watch-index.ts";
import { CLUSTER_PARTY } from "../../../../src/fairness/party.ts";
import { yieldToIo } from "../../../../src/utils/clock.ts";
import { put } from "../../../support/kv-driver.ts";
import { WatchDriver } from "./watch-driver.ts";

const WRITES = 10_000;

async function setup() {
  const { kv, hubs, clock } = await WatchDriver.create();
  const hub = hubs.of(kv.machine);
  await kv.apply(...Array.from({ length: WRITES }, (_, at) => put(`other-${at}`)));
  const counts = { reads: 0 };
  const counted = {
    add: hub.add.bind(hub),
    delete: hub.delete.bind(hub),
    memory: hub.memory,
    read: (...query: Parameters<typeof hub.read>) => {
      counts.reads += 1;
      return hub.read(...query);
    },
  };
  const { signal } = new AbortController();
  const waitSince = async (revision: number): Promise<void> =>
    await untilChanged(
      [keyOnly("a")],
      { revision, signal },
      { hub: counted, party: CLUSTER_PARTY, clock, check: () => undefined },
    );
  return { kv, counts, waitSince };
}

describe("who waits for a key", () => {
  it("is woken by its changes only, also by those since it has looked", async () => {
    const { kv, waitSince } = await setup();
    const looked = kv.machine.revision() - 1000;
    let isWoken = false;
    const waiting = waitSince(looked).then(() => {
      isWoken = true;
    });
    await kv.apply(put("b"));
    await yieldToIo();
    await yieldToIo();
    expect(isWoken).toBe(false);
    await kv.apply(put("a"));
    await waiting;

    await waitSince(looked);
  });

  it("looks again where very much has happened since, as searching that would take long", async () => {
    const { counts, waitSince } = await setup();
    await waitSince(1);

    expect(counts.reads).toBeLessThan(20);
  });
});
