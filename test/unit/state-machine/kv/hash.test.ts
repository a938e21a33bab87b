import { describe, expect, it } from "vitest";
import type { KvHash } from "../../../../src/state-machine/kv/reading/hash.ts";
import { KvDriver, put, remove } from "../../../support/kv-driver.ts";

const SIGNAL = new AbortController().signal;

async function hashAt(kv: KvDriver, revision: number): Promise<KvHash> {
  const answer = await kv.machine.hashInTurns(revision, { signal: SIGNAL });
  if (answer.type === "rejected") {
    throw new Error(answer.message);
  }
  return answer;
}

const COMMANDS = [put("a", "1"), put("b", "1"), put("a", "2"), remove("b"), put("c", "1")];

describe("the hash of keys and values", () => {
  it("is that of the state at a revision, whatever came and went since", async () => {
    const [early, late] = [new KvDriver(), new KvDriver()];
    await early.apply(...COMMANDS.slice(0, 3));
    const latest = await hashAt(early, 0);
    await late.apply(...COMMANDS);

    expect(latest).toMatchObject({ revision: 4, hashRevision: 4, compactedRevision: -1 });
    expect(await hashAt(late, 4)).toEqual({ ...latest, revision: 6 });
    expect((await hashAt(late, 0)).hash).not.toBe(latest.hash);
    expect((await hashAt(late, 3)).hash).not.toBe(latest.hash);
  });

  it("is the same before, within and after the removal of compacted rows", async () => {
    const kv = new KvDriver();
    await kv.apply(...COMMANDS);
    const { hash } = await hashAt(kv, 5);

    await kv.done({ type: "compact", revision: 5 });
    // As in etcd, the hash at the compacted revision is that of the state before.
    expect(await hashAt(kv, 5)).toMatchObject({ hash, compactedRevision: -1 });
    expect(await hashAt(kv, 6)).toMatchObject({ compactedRevision: 5 });
    await kv.done({ type: "sweep" });
    expect(kv.machine.compaction().isSwept).toBe(true);
    expect((await hashAt(kv, 5)).hash).toBe(hash);
  });

  it("is that of an empty etcd where there are no keys, and never 0", async () => {
    const kv = new KvDriver();
    expect((await hashAt(kv, 0)).hash).toBe(1_084_519_789);
    await kv.apply(put("a"), remove("a"));

    expect((await hashAt(kv, 0)).hash).toBe(1_084_519_789);
  });

  it("tells records from one another that differ in anything", async () => {
    const hashes = await Promise.all(
      [
        [put("a", "1")],
        [put("a", "2")],
        [put("b", "1")],
        [put("a", "1"), put("a", "1")],
        [put("z"), remove("z"), put("a", "1")],
      ].map(async (commands) => {
        const kv = new KvDriver();
        await kv.apply(...commands);
        return (await hashAt(kv, 0)).hash;
      }),
    );

    expect(new Set(hashes).size).toBe(hashes.length);
  });

  it("is refused for a compacted revision and for one to come, with etcd's texts", async () => {
    const kv = new KvDriver();
    await kv.apply(...COMMANDS, { type: "compact", revision: 4 });

    await expect(hashAt(kv, 3)).rejects.toThrow(
      "etcdserver: mvcc: required revision has been compacted",
    );
    await expect(hashAt(kv, 7)).rejects.toThrow(
      "etcdserver: mvcc: required revision is a future revision",
    );
  });

  it("lets other work run between its pages, and ends with its caller", async () => {
    const kv = new KvDriver();
    await kv.apply(...Array.from({ length: 3000 }, (_, at) => put(`k${at}`)));
    const caller = new AbortController();
    let iterations = 0;
    const other = (async () => {
      for (; iterations < 2; iterations += 1) {
        await new Promise(setImmediate);
      }
      caller.abort(new Error("the caller left"));
    })();

    await expect(kv.machine.hashInTurns(0, { signal: caller.signal })).rejects.toThrow(
      "the caller left",
    );
    await other;
    expect(kv.store.openViews).toBe(0);
  });
});
