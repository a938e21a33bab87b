import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import {
  deletedPrefix,
  ForgottenDeletions,
  GROUPS_MAX,
} from "../../../../src/state-machine/kv/rows/forgotten-deletions.ts";
import { NO_COMPACTION } from "../../../../src/state-machine/kv/rows/compaction.ts";
import { MemoryStateStore } from "../../../../src/state-machine/memory-state-store.ts";
import { keyBounds } from "../../../../src/state-machine/kv/rows/key-bounds.ts";
import { KvDriver, put, remove } from "../../../support/kv-driver.ts";

const ONCE = { mayStoreOnce: () => true };

function unchanged(
  kv: KvDriver,
  [key, rangeEnd]: readonly [string, string],
  from: number,
): boolean {
  const bounds = keyBounds({ key: Buffer.from(key), rangeEnd: Buffer.from(rangeEnd) });
  return kv.machine.unchangedThrough(bounds, from) !== null;
}

async function compact(kv: KvDriver): Promise<void> {
  await kv.done({ type: "compact", revision: kv.machine.revision() });
  while (!kv.machine.compaction().isSwept) {
    await kv.done({ type: "sweep" });
  }
}

describe("deletions that were swept", () => {
  it("are remembered over a restart, by a row that no snapshot has", async () => {
    const kv = new KvDriver(ONCE);
    await kv.apply(put("quiet/a"), put("pods/a"), remove("pods/a"), put("other"));
    await compact(kv);
    const restarted = new KvDriver(ONCE, { before: kv });

    for (const member of [kv, restarted]) {
      expect(unchanged(member, ["quiet/", "quiet0"], 3)).toBe(true);
      expect(unchanged(member, ["pods/", "pods0"], 4)).toBe(false);
      expect(unchanged(member, ["pods/", "pods0"], 5)).toBe(true);
      expect(unchanged(member, ["quiet/", "quiet0"], 2)).toBe(false);
    }
  });

  // It is the old revision's state again, while clients have seen what came after it.
  it("are unknown where a compaction came with the state, or an older release swept", async () => {
    const older = new KvDriver();
    await older.apply(put("quiet"), put("a"), remove("a"));
    await compact(older);
    const kv = new KvDriver(ONCE, { before: older });
    expect(unchanged(kv, ["quiet", ""], 4)).toBe(false);
    await kv.apply(put("b"), put("c"));
    await compact(kv);
    expect(unchanged(kv, ["q", "r"], 4)).toBe(false);
    expect(unchanged(kv, ["q", "r"], 5)).toBe(true);

    // Like a release that does not know the row, it leaves it as it was.
    const between = new KvDriver({ ...ONCE }, { before: kv });
    await between.apply(put("d"), remove("d"));
    const view = kv.store.inner.view();
    const key = Buffer.from([4, ...Array<number>(12).fill(0)]);
    const row = view.get(key);
    view.close();
    await compact(between);
    expect(row).not.toBeNull();
    between.store.inner.commit({ writes: [{ op: "put", key, value: row! }] }, between.index);
    const after = new KvDriver(ONCE, { before: between });
    expect(unchanged(after, ["d", "e"], 8)).toBe(false);
    expect(unchanged(after, ["q", "r"], 8)).toBe(false);
  });

  it("do not end the watch of a single key that exists", async () => {
    const kv = new KvDriver(ONCE);
    await kv.apply(put("ab"), put("a"), remove("a"), put("c"));
    await compact(kv);

    expect(unchanged(kv, ["ab", ""], 3)).toBe(true);
    expect(unchanged(kv, ["ab", "ac"], 3)).toBe(false);
  });

  it("need few bytes for very many keys, and keep what is apart from them apart", async () => {
    const view = new MemoryStateStore().view();
    let forgotten = ForgottenDeletions.load(view, NO_COMPACTION);
    forgotten = forgotten.with(new Map([["/registry/configmaps/x", 2]]));
    for (let sweep = 0; sweep < 20; sweep += 1) {
      const names = Array.from(
        { length: 1000 },
        (_, at) => `/registry/pods/ns-${at % 50}/${sweep}-${at}`,
      );
      forgotten = forgotten.with(new Map(names.map((name) => [name, 10 + sweep])));
    }
    const { value } = forgotten.toRow({ revision: 100, next: { revision: 101, sub: 0 } });

    expect(value.length).toBeLessThan(GROUPS_MAX * 40);
    expect(forgotten.mayHave({ start: "/registry/pods/", end: "/registry/pods0" }, 29)).toBe(true);
    expect(forgotten.mayHave({ start: "/registry/pods/", end: "/registry/pods0" }, 30)).toBe(false);
    expect(forgotten.mayHave({ start: "/registry/c", end: "/registry/d" }, 3)).toBe(false);
    expect(forgotten.mayHave({ start: "/registry/d", end: "/registry/p" }, 1)).toBe(false);
  });

  it("are never missed, whatever the keys are", () => {
    const keys = fc.uint8Array({ minLength: 1, maxLength: 4 }).map((bytes) => Buffer.from(bytes));
    fc.assert(
      fc.property(fc.array(keys, { minLength: 300, maxLength: 900 }), (deleted) => {
        const view = new MemoryStateStore().view();
        let forgotten = ForgottenDeletions.load(view, NO_COMPACTION);
        const last = new Map<string, number>();
        for (let at = 0; at < deleted.length; at += 100) {
          const part = deleted.slice(at, at + 100).map((key) => [deletedPrefix(key), at] as const);
          part.forEach(([key, revision]) => last.set(key, revision));
          forgotten = forgotten.with(new Map(part));
        }
        for (const [key, revision] of last) {
          expect(forgotten.mayHave({ start: key, end: `${key}\0` }, revision)).toBe(true);
        }
        expect(forgotten.mayHave({ start: "", end: null }, deleted.length)).toBe(false);
      }),
      { numRuns: 20 },
    );
  });
});
