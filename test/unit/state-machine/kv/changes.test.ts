import { describe, expect, it, vi } from "vitest";
import {
  CHANGES_PAGE_MAX,
  type ChangeRecords,
  type KeyChange,
  type KvChange,
} from "../../../../src/state-machine/kv/reading/changes.ts";
import type { ChangePosition } from "../../../../src/state-machine/kv/rows/change-rows.ts";
import { decodeRecord } from "../../../../src/state-machine/kv/rows/stored-record.ts";
import type { KvStateMachineOptions } from "../../../../src/state-machine/kv/kv-options.ts";
import { KvStateMachine } from "../../../../src/state-machine/kv/kv-state-machine.ts";
import type {
  KvTxnCommand,
  KvTxnOperation,
} from "../../../../src/state-machine/kv/commands/operations.ts";
import { MemoryStateStage } from "../../../../src/state-machine/memory-state-store.ts";
import { KvDriver, put, remove } from "../../../support/kv-driver.ts";

/** So few that the end of a lease with five keys takes three steps. */
vi.mock("../../../../src/state-machine/kv/rows/large-deletions.ts", async (importOriginal) => ({
  ...(await importOriginal<object>()),
  LARGE_DELETION_KEYS_MAX: 2,
}));

function txn(...success: readonly KvTxnOperation[]): KvTxnCommand {
  return { type: "txn", compares: [], success, failure: [] };
}

function showRecord(record: Uint8Array | null): string {
  if (record === null) {
    return "-";
  }
  const { createRevision, modRevision, version, value } = decodeRecord(record);
  return `${Buffer.from(value).toString()}@${createRevision}/${modRevision}/${version}`;
}

/** `revision.sub kind key record previous`. */
function show({ revision, sub, kind, key }: KeyChange, records: ChangeRecords | null): string {
  const shown =
    records === null ? "undone" : `${showRecord(records.record)} ${showRecord(records.previous)}`;
  return `${revision}.${sub} ${kind} ${key} ${shown}`;
}

function revisions(
  from: number,
  through: number,
): { readonly from: ChangePosition; readonly end: ChangePosition } {
  return { from: { revision: from, sub: 0 }, end: { revision: through + 1, sub: 0 } };
}

/** Listens from the start on. */
class Listening {
  readonly kv: KvDriver;
  readonly news: { readonly revision: number; readonly changes: readonly KvChange[] | null }[] = [];

  constructor(options: KvStateMachineOptions = {}) {
    this.kv = new KvDriver(options);
    this.kv.machine.listen({ changed: (news) => this.news.push(news) });
  }

  heard(): readonly string[] {
    const changes = this.news.flatMap((news) => news.changes ?? []);
    const followed = this.kv.machine.readChanges((reader) => reader.follow(changes));
    return changes.map((change, at) => show(change, followed[at] ?? null));
  }

  stored(from = 0, through = this.kv.machine.revision()): readonly string[] {
    return this.kv.machine.readChanges((reader) =>
      reader
        .read(revisions(from, through))
        .changes.map((change) => show(change, reader.records(change))),
    );
  }
}

describe.each([
  { layout: "the first", options: {} },
  {
    layout: "each value once",
    options: { cacheBytesMax: 0, latestValueBytesMax: 0, mayStoreOnce: () => true },
  },
])("changes, layout: $layout", ({ options }) => {
  it("are told as they are stored, with what each one replaced", async () => {
    const listening = new Listening(options);
    const { kv } = listening;
    await kv.apply(put("a", "1"), put("a", "2"), put("b", "1"));
    await kv.apply(txn(put("c", "1"), remove("a", "c")));
    await kv.apply(put("a", "3"));

    expect(listening.heard()).toEqual([
      "2.0 put a 1@2/2/1 -",
      "3.0 put a 2@2/3/2 1@2/2/1",
      "4.0 put b 1@4/4/1 -",
      "5.0 put c 1@5/5/1 -",
      "5.1 delete a - 2@2/3/2",
      "5.2 delete b - 1@4/4/1",
      "6.0 put a 3@6/6/1 -",
    ]);
    expect(listening.stored()).toEqual(listening.heard());
    expect(listening.stored(3, 4)).toEqual(listening.heard().slice(1, 3));
  });

  it("leave out what a refused transaction did", async () => {
    const listening = new Listening(options);
    const { kv } = listening;
    await kv.apply(put("a", "1"));
    const [refused] = await kv.apply(txn(put("b", "1"), put("c", "", { ignoreValue: true })));
    await kv.apply(put("d", "1"));

    expect(refused?.kind).toBe("rejected");
    expect(listening.heard()).toEqual(["2.0 put a 1@2/2/1 -", "3.0 put d 1@3/3/1 -"]);
    expect(listening.stored()).toEqual(listening.heard());
  });

  it("know the record before a transaction that puts a key and deletes it again", async () => {
    const listening = new Listening(options);
    const { kv } = listening;
    await kv.apply(put("a", "1"));
    await kv.apply(txn(put("a", "2"), remove("a", "\0")));

    expect(listening.heard().slice(1)).toEqual([
      "3.0 put a 2@2/3/2 1@2/2/1",
      "3.1 delete a - 1@2/2/1",
    ]);
    expect(listening.stored(3)).toEqual(["3.0 put a undone", "3.1 delete a - 1@2/2/1"]);
  });

  it("are not collected before somebody listens, nor in a snapshot", async () => {
    const listening = new Listening(options);
    const { kv, news } = listening;
    kv.machine.listen(null);
    await kv.apply(put("a"));
    expect(news).toEqual([]);

    kv.machine.listen({ changed: (heard) => news.push(heard) });
    const sender = new KvDriver();
    await sender.apply(put("a"), put("b"), put("c"));
    const stage = new MemoryStateStage();
    const { signal } = new AbortController();
    await kv.machine.applySnapshot(
      sender.machine.createSnapshot({ chunkBytesMax: 1000, signal }),
      stage,
    );
    kv.store.inner.install(stage, sender.index);
    kv.machine.installed(sender.index);
    expect(news).toEqual([{ revision: 4, changes: null }]);
  });

  it("of a lease that ends are left out if the deletions take several steps", async () => {
    const listening = new Listening(options);
    const { kv, news } = listening;
    await kv.apply({ type: "leaseGrant", id: 7, ttl: 60 }, put("a", "1", { lease: 7 }));
    await kv.apply({ type: "leaseRevoke", id: 7 }, { type: "leaseGrant", id: 7, ttl: 60 });
    expect(listening.heard()).toEqual(["2.0 put a 1@2/2/1 -", "3.0 delete a - 1@2/2/1"]);

    await kv.apply(...["a", "b", "c", "d", "e"].map((key) => put(key, "2", { lease: 7 })));
    news.splice(0);
    await kv.apply({ type: "leaseRevoke", id: 7 });
    await kv.apply(put("c", "3"));
    await kv.done({ type: "sweep" });
    expect([kv.machine.revision(), kv.machine.settledRevision()]).toEqual([10, 8]);
    expect(kv.machine.unfinishedDeletions()).toEqual([{ revision: 9, start: "a", end: null }]);

    await kv.done({ type: "sweep" });
    expect(kv.machine.unfinishedDeletions()).toEqual([]);
    expect(news.map(({ changes }) => changes?.map(({ revision }) => revision))).toEqual([
      [],
      [10],
      [],
      [],
    ]);
    expect(listening.stored(9).map((change) => change.slice(0, 14))).toEqual([
      "9.0 delete a -",
      // Written first, because it was put again.
      "9.1 delete c -",
      "9.2 delete b -",
      "9.3 delete d -",
      "9.4 delete e -",
      "10.0 put c 3@1",
    ]);
  });

  it("are read in pages that end with a revision", async () => {
    const { kv } = new Listening(options);
    await kv.apply(put("a"));
    const keys = Array.from({ length: CHANGES_PAGE_MAX }, (_, at) => put(`k${at}`));
    await kv.apply(
      txn(...keys.slice(0, 100)),
      txn(...keys.slice(100, 200)),
      txn(...keys.slice(200)),
    );
    await kv.apply(put("b"), put("c"));

    kv.machine.readChanges((reader) => {
      const first = reader.read(revisions(0, 7));
      expect(first.changes).toHaveLength(1 + CHANGES_PAGE_MAX);
      expect(first.next).toEqual({ revision: 6, sub: 0 });
      const second = reader.read(revisions(6, 7));
      expect(second.changes).toHaveLength(2);
      expect(second.next).toEqual({ revision: 8, sub: 0 });
    });
  });

  it("of the compacted revision are remembered when a sweep removes them", async () => {
    const { kv } = new Listening(options);
    const readAll = (machine: KvStateMachine): readonly string[] =>
      machine.readChanges((reader) => {
        const { changes } = reader.read(revisions(reader.firstRevision, 5));
        return changes.map((change) => show(change, reader.records(change)));
      });
    await kv.apply(put("a", "1"), put("b", "1"), txn(remove("a"), put("c", "1")), put("b", "2"));
    await kv.done({ type: "compact", revision: 4 });
    const expected = ["4.0 delete a - -", "4.1 put c 1@4/4/1 -", "5.0 put b 2@3/5/2 1@3/3/1"];
    expect(readAll(kv.machine)).toEqual(expected);
    await kv.done({ type: "sweep" });
    expect(readAll(kv.machine)).toEqual(expected);

    // After a restart, watches are told that they cannot begin there.
    const restarted = new KvStateMachine({}, { store: kv.store });
    expect(readAll(restarted)).toEqual(expected.slice(2));
  });
});
