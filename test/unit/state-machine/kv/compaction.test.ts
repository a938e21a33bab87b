import { describe, expect, it } from "vitest";
import { SWEEP_CHANGES_MAX } from "../../../../src/state-machine/kv/writing/sweep.ts";
import { KvDriver, put, remove } from "../../../support/kv-driver.ts";

const COMPACTED = "etcdserver: mvcc: required revision has been compacted";

describe("compaction", () => {
  it("hides what was before its revision at once, and nothing else", async () => {
    const kv = new KvDriver();
    await kv.apply(put("a", "1"), put("a", "2"), put("b", "1"), remove("a"), put("c", "1"));

    expect(await kv.done({ type: "compact", revision: 4 })).toEqual({
      type: "compaction",
      revision: 6,
    });

    expect(kv.range({ revision: 3 })).toMatchObject({ code: "OUT_OF_RANGE", message: COMPACTED });
    expect(kv.shown({ revision: 4 })).toEqual(["a=2@2/3/2", "b=1@4/4/1"]);
    expect(kv.shown({})).toEqual(["b=1@4/4/1", "c=1@6/6/1"]);
  });

  it("is refused where it was done, and for a revision to come, with etcd's texts", async () => {
    const kv = new KvDriver();
    await kv.apply(put("a"), put("a"));
    const results = await kv.apply(
      { type: "compact", revision: 4 },
      { type: "compact", revision: 0 },
      { type: "compact", revision: 2 },
      { type: "compact", revision: 2 },
      { type: "compact", revision: -1 },
    );

    expect(results.map((result) => (result.kind === "rejected" ? result.message : "done"))).toEqual(
      [
        "etcdserver: mvcc: required revision is a future revision",
        "done",
        "done",
        COMPACTED,
        COMPACTED,
      ],
    );
  });

  it("removes the rows that nobody can read in bounded sweeps, over restarts", async () => {
    const kv = new KvDriver();
    const overwrites = 2 * SWEEP_CHANGES_MAX + 10;
    await kv.apply(...Array.from({ length: overwrites }, (_, at) => put("a", String(at))));
    await kv.apply(put("b"), remove("b"));
    await kv.done({ type: "compact", revision: kv.machine.revision() });
    const sizes = [kv.rows().length];
    while (!kv.machine.compaction().isSwept) {
      await kv.done({ type: "sweep" });
      sizes.push(kv.rows().length);
      // As after a restart: the rows say where the next sweep begins.
      kv.machine.installed(kv.index);
    }

    // Two rows for each overwrite: the change and the record that it ended.
    expect(sizes[0]! - sizes[1]!).toBeGreaterThanOrEqual(2 * SWEEP_CHANGES_MAX - 1);
    expect(sizes[0]! - sizes[1]!).toBeLessThanOrEqual(2 * SWEEP_CHANGES_MAX);
    expect(sizes).toHaveLength(4);
    // The latest record, the revision and the compaction.
    expect(sizes.at(-1)).toBe(3);
    expect(kv.shown({ revision: kv.machine.revision() })).toHaveLength(1);
  });

  // In etcd it was read from the rows that were left, and decreased.
  it("keeps the latest revision if a crash interrupts it, though that one left no row", async () => {
    const kv = new KvDriver();
    const overwrites = SWEEP_CHANGES_MAX + 10;
    await kv.apply(...Array.from({ length: overwrites }, () => put("a")), remove("a"));
    const latest = kv.machine.revision();
    await kv.done({ type: "compact", revision: latest });
    const seen: number[] = [];
    do {
      kv.machine.installed(kv.index);
      seen.push(kv.machine.revision());
      await kv.done({ type: "sweep" });
    } while (!kv.machine.compaction().isSwept);
    kv.machine.installed(kv.index);

    expect([...seen, kv.machine.revision()]).toEqual([latest, latest, latest]);
    await kv.apply(put("b"));
    expect(kv.shown({})).toEqual([`b=@${latest + 1}/${latest + 1}/1`]);
  });

  it("leaves the rows of later revisions, which reads from the compacted one on need", async () => {
    const kv = new KvDriver();
    await kv.apply(put("a", "1"), put("a", "2"), put("a", "3"), remove("a"));
    await kv.done({ type: "compact", revision: 3 });
    await kv.done({ type: "sweep" });

    expect(kv.machine.compaction()).toEqual({ revision: 3, sweptRevision: 3, isSwept: true });
    expect([3, 4, 5].map((revision) => kv.shown({ revision }))).toEqual([
      ["a=2@2/3/2"],
      ["a=3@2/4/3"],
      [],
    ]);
  });
});
