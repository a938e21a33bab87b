import { describe, expect, it, onTestFinished } from "vitest";
import { yieldToIo } from "../../../../src/utils/clock.ts";
import { StoredKv } from "../../../support/stored-kv.ts";
import { put, remove } from "../../../support/kv-driver.ts";
import { txn, WatchDriver } from "./watch-driver.ts";

/** What watches of etcd have got wrong in some release, one test each. */
describe("faults that watches of etcd had", () => {
  it("an event is lost when a snapshot arrives at a member", async () => {
    const watch = await WatchDriver.create();
    const leader = await StoredKv.create();
    onTestFinished(async () => await leader.close());
    await Promise.all([watch.kv, leader].map(async (kv) => await kv.apply(put("a", "1"))));
    const client = watch.open();
    client.create({ key: "a", prevKv: true });
    client.create({ key: "a", startRevision: 4 });
    await client.take(2);

    await leader.apply(put("a", "2"), put("a", "3"), put("b", "1"), remove("a"));
    await watch.kv.install(leader);
    expect(await client.take(2)).toEqual([
      "0 r6 | a=2@3 was a=1@2 | a=3@4 was a=2@3 | delete a=@6 was a=3@4",
      "1 r6 | a=3@4 | delete a=@6",
    ]);
  });

  it("a watch that begins in the future is told what happens before", async () => {
    const watch = await WatchDriver.create();
    const leader = await StoredKv.create();
    onTestFinished(async () => await leader.close());
    const client = watch.open();
    client.create({ key: "a", startRevision: 5 });
    await client.next();
    await watch.kv.apply(put("a", "1"), put("a", "2"));
    await leader.apply(put("a", "1"), put("a", "2"), put("a", "3"));
    // Neither do changes count that a snapshot brings.
    await watch.kv.install(leader);
    await watch.kv.apply(put("a", "4"));

    expect(await client.next()).toBe("0 r5 | a=4@5");
  });

  it("a slow client gets an event twice", async () => {
    const watch = await WatchDriver.create({ historyBytesMax: 1, messagesBytesMax: 100 });
    const client = watch.open();
    client.create({ key: "a", rangeEnd: "b" });
    await client.next();
    const told: string[] = [];
    for (let number = 0; number < 30; number += 1) {
      await watch.kv.apply(put(`a${number}`), put("b"), put("a", String(number)));
      await yieldToIo();
      told.push(...((await client.receive())?.events ?? []).map(({ kv }) => `${kv?.modRevision}`));
    }
    while (told.length < 60) {
      told.push(...((await client.receive())?.events ?? []).map(({ kv }) => `${kv?.modRevision}`));
    }

    const expected = Array.from({ length: 30 }, (_, at) => [2 + 3 * at, 4 + 3 * at]).flat();
    expect(told).toEqual(expected.map(String));
  });

  it("progress is told before the events that it covers", async () => {
    const watch = await WatchDriver.create();
    await watch.kv.apply(
      ...Array.from({ length: 5 }, (_, at) => put("a", "x".repeat(50_000 + at))),
    );
    const client = watch.open();
    client.create({ key: "a", startRevision: 1, progressNotify: true });
    client.create({ key: "b", progressNotify: true });
    client.requestProgress();
    await client.take(2);
    watch.clock.advance(10_000);

    const told = await client.take(4);
    expect(told.map((response) => response.replace(/ \|.*/, ""))).toEqual([
      "1 r6",
      "0 r3",
      "0 r5",
      "0 r6",
    ]);
    expect(await client.next()).toBe("-1 r6");
  });

  it("a request for progress is forgotten while a watch catches up", async () => {
    const watch = await WatchDriver.create();
    await watch.kv.apply(put("a", "1"));
    const client = watch.open();
    client.create({ key: "a", startRevision: 1 });
    client.requestProgress();

    expect(await client.take(3)).toEqual(["0 r1 created", "0 r2 | a=1@2", "-1 r2"]);
  });

  it("a client that resumes from the header of the created response misses the past", async () => {
    const watch = await WatchDriver.create();
    await watch.kv.apply(put("a", "1"), put("a", "2"), put("a", "3"));
    const confirm = async (startRevision: number): Promise<string | null> => {
      const client = watch.open();
      client.create({ key: "a", startRevision });
      return await client.next();
    };

    expect(await confirm(1)).toBe("0 r1 created");
    expect(await confirm(3)).toBe("0 r2 created");
    expect(await confirm(4)).toBe("0 r3 created");
    for (const withoutPast of [0, 5, 100]) {
      expect(await confirm(withoutPast)).toBe("0 r4 created");
    }
  });

  it("the deletion at the compacted revision is lost", async () => {
    const watch = await WatchDriver.create();
    await watch.kv.apply(put("a", "1"), put("b", "1"), remove("a"), put("b", "2"));
    await watch.kv.done({ type: "compact", revision: 4 });
    await watch.kv.sweep();
    const client = watch.open();
    client.create({ key: "a", rangeEnd: "c", startRevision: 4 });

    expect(await client.take(2)).toEqual(["0 r3 created", "0 r5 | delete a=@4 | b=2@5"]);
  });

  it("whether the compacted revision has previous records depends on what is in memory", async () => {
    const watch = await WatchDriver.create();
    const [other, client] = [watch.open(), watch.open()];
    other.create({ key: "a", prevKv: true });
    await other.next();
    await watch.kv.apply(put("a", "1"), put("a", "2"), put("a", "3"));
    await yieldToIo();
    expect((await other.next())?.split(" | ").at(-1)).toBe("a=3@4 was a=2@3");
    await watch.kv.done({ type: "compact", revision: 3 });
    client.create({ key: "a", prevKv: true, startRevision: 3 });

    expect(await client.take(2)).toEqual(["0 r2 created", "0 r4 | a=2@3 | a=3@4 was a=2@3"]);
  });

  it("a watch on keys that have not changed ends when its client resumes after a compaction", async () => {
    const watch = await WatchDriver.create();
    await watch.kv.apply(put("quiet", "1"), put("a", "1"), put("gone", "1"), remove("gone"));
    await watch.kv.apply(put("a", "2"), put("a", "3"));
    await watch.kv.done({ type: "compact", revision: 6 });
    await watch.kv.sweep();
    const client = watch.open();
    client.create({ key: "quiet", startRevision: 3 });
    client.create({ key: "quiet", startRevision: 2 });
    client.create({ key: "a", startRevision: 4 });
    client.create({ key: "gone", startRevision: 5 });
    client.create({ key: "q", rangeEnd: "r", startRevision: 3 });
    client.create({ key: "g", rangeEnd: "r", startRevision: 5 });
    client.create({ key: "g", rangeEnd: "r", startRevision: 6 });
    expect(await client.take(11)).toEqual([
      "0 r6 created",
      "1 r1 created",
      "1 r0 canceled compacted 6",
      "2 r3 created",
      "2 r0 canceled compacted 6",
      "3 r4 created",
      "3 r0 canceled compacted 6",
      "4 r6 created",
      "5 r4 created",
      "5 r0 canceled compacted 6",
      "6 r6 created",
    ]);

    await watch.kv.apply(put("quiet", "2"));

    expect((await client.take(3)).toSorted()).toEqual(
      [0, 4, 6].map((id) => `${id} r8 | quiet=2@8`),
    );
  });

  it("a client that fell behind a compaction is not told that it missed events", async () => {
    const watch = await WatchDriver.create({ historyBytesMax: 1 });
    const client = watch.open();
    client.create({ key: "a" });
    await client.next();
    await watch.kv.apply(put("a", "1"), put("a", "2"));
    await yieldToIo();
    // So many that the first ones are no longer in memory.
    await watch.kv.apply(...Array.from({ length: 600 }, () => put("b")));
    await yieldToIo();
    await watch.kv.done({ type: "compact", revision: 500 });
    await watch.kv.sweep();

    expect(await client.next()).toBe("0 r0 canceled compacted 500");
  });

  it("events of one transaction come in several responses", async () => {
    const watch = await WatchDriver.create({ messagesBytesMax: 1000 });
    const client = watch.open();
    client.create({ key: "a", rangeEnd: "z" });
    await client.next();
    const keys = ["a", "b", "c", "d"];
    await watch.kv.apply(txn(...keys.map((key) => put(key, "x".repeat(900)))));

    expect(await client.next()).toBe(
      `0 r2 | ${keys.map((key) => `${key}=900 bytes@2`).join(" | ")}`,
    );
  });
});
