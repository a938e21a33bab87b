import { expect, it } from "vitest";
import { ExportedHistory } from "../../../../src/snapshot-files/etcd/exported-history.ts";
import { writeInGroups } from "../../../../src/snapshot-files/row-stages.ts";
import { SortedRows } from "../../../../src/snapshot-files/sorted-rows.ts";
import { LargeDeletions } from "../../../../src/state-machine/kv/rows/large-deletions.ts";
import {
  ImportedHistory,
  type PastEvent,
} from "../../../../src/state-machine/kv/snapshots/imported-history.ts";
import { spyOnFs } from "../../../support/spy-on-fs.ts";
import { createTestFolder } from "../../../support/test-folder.ts";

function event(revision: number, sub: number, key: string, value: string | null): PastEvent {
  const head = { modRevision: revision, createRevision: 2, version: 1, lease: 0 };
  const record = value === null ? null : { ...head, value: Buffer.from(value) };
  return { revision, sub, key: Buffer.from(key), record };
}

const shown = ({ revision, sub, key, record }: PastEvent): string =>
  `${revision}/${sub} ${Buffer.from(key).toString()}=${record && Buffer.from(record.value).toString()}`;

/** Stores the events as a backup does, and exports them again. */
async function exported(
  events: readonly PastEvent[],
  compactedRevision: number,
): Promise<readonly string[]> {
  const parent = await createTestFolder("exported-history-");
  const options = { parent, signal: new AbortController().signal, runBytes: 500_000 };
  const imported = new ImportedHistory({ compactedRevision, leases: new Map() });
  using history = new ExportedHistory(options);
  {
    using rows = new SortedRows(options);
    await writeInGroups(
      rows,
      events.toReversed().flatMap((one) => imported.rowsOf(one)),
    );
    const view = await rows.view();
    await history.read({ view, deletions: LargeDeletions.load(view) }, compactedRevision);
  }
  return Array.from(history.events(), shown);
}

const EVENTS = [
  event(2, 0, "c", "1"),
  event(2, 1, "b", "1"),
  event(2, 2, "a", "1"),
  event(3, 0, "b", null),
  event(4, 0, "a\0", ""),
  event(4, 1, "a", "2"),
  event(5, 0, "c", null),
  event(5, 1, "b", "2"),
];

it("keeps the order of the changes within a revision", async () => {
  expect(await exported(EVENTS, -1)).toEqual(EVENTS.map(shown));
});

it("numbers the compacted records that can still be read in the order of their keys", async () => {
  expect(await exported(EVENTS, 3)).toEqual(["2/0 a=1", "2/1 c=1", ...EVENTS.slice(4).map(shown)]);
});

it.each([-1, 3000, 6001])("does not read a block for each record (compacted at %i)", async (at) => {
  const events = Array.from({ length: 6000 }, (_, number) =>
    event(number + 2, 0, `key/${(number * 7919) % 4000}`, String(number).repeat(100)),
  );
  // Each key is overwritten 4,000 revisions later, if the history is that long.
  const kept = events.filter(({ revision }) => revision + 4000 > at);
  const reads = spyOnFs("readSync");

  expect(await exported(events, at)).toEqual(kept.map(shown));
  expect(reads.mock.calls.length).toBeGreaterThan(0);
  expect(reads.mock.calls.length).toBeLessThan(events.length / 10);
});
