import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { SortedRows } from "../../../src/snapshot-files/sorted-rows.ts";
import type { KeyValue, KeyValueWrite } from "../../../src/model/key-value.ts";
import { OrderedRows } from "../../../src/model/ordered-rows.ts";
import { spyOnFs } from "../../support/spy-on-fs.ts";

const RUN_BYTES = 100_000;
const scattered = (number: number): Buffer => Buffer.of((number * 37) % 256, number % 7);
const ascending = (number: number): Buffer => Buffer.of(number >>> 5, (number % 32) * 8);
const hex = (bytes: Uint8Array | null): string | null =>
  bytes && Buffer.from(bytes).toString("hex");
const shown = (rows: Iterable<KeyValue>): string =>
  Array.from(rows, ({ key, value }) => `${hex(key)}=${hex(value)}`).join();

async function sorterOf(
  writes: readonly KeyValueWrite[],
  signal = new AbortController().signal,
): Promise<{ readonly rows: SortedRows; readonly parent: string }> {
  const parent = mkdtempSync(join(tmpdir(), "sorted-rows-"));
  const rows = new SortedRows({ parent, signal, runBytes: RUN_BYTES });
  onTestFinished(() => {
    rows[Symbol.dispose]();
    rmSync(parent, { recursive: true });
  });
  for (let at = 0; at < writes.length; at += 100) {
    await rows.write(writes.slice(at, at + 100));
  }
  return { rows, parent };
}

function putsOf(count: number, keyOf: (at: number) => Buffer, bytes = 200): KeyValueWrite[] {
  return Array.from({ length: count }, (_, at) => ({
    op: "put",
    key: keyOf(at),
    value: Buffer.alloc(bytes, at),
  }));
}

describe.each([
  ["scattered keys", scattered],
  ["ascending keys", ascending],
  ["descending keys", (at: number) => ascending(5000 - at)],
  ["ascending keys that repeat", (at: number) => ascending(Math.floor(at / 3))],
  [
    "ascending keys and a late empty one",
    (at: number) => (at < 4998 ? ascending(at) : Buffer.of()),
  ],
])("with %s", (_, keyOf) => {
  it.each([0, 1, 5000])("reads %i writes as rows in memory do", async (count) => {
    const writes = Array.from({ length: count }, (_unused, at): KeyValueWrite => {
      // A few rows are larger than a block and than a run.
      const value = Buffer.alloc(at % 2000 === 1001 ? RUN_BYTES + at : at % 300, at);
      return at % 5 === 3 ? { op: "delete", key: keyOf(at) } : { op: "put", key: keyOf(at), value };
    });
    const { rows, parent } = await sorterOf(writes);
    const model = OrderedRows.EMPTY.written(writes);

    const all = shown(model.scan({ start: Buffer.of(), end: null, limit: 10_000 }));
    const sorted = rows.sorted();
    expect([shown(sorted), shown(sorted)]).toEqual([all, all]);
    const view = await rows.view();
    for (let at = 0; at < 60; at += 1) {
      const start = at === 0 ? Buffer.of() : scattered(at);
      const range = { start, end: at % 3 === 0 ? null : keyOf(at * 71), reverse: at % 2 === 1 };
      const limit = at % 10 < 2 ? 10_000 : 7;
      for (const key of [start, keyOf(at * 83)]) {
        expect(hex(view.get(key))).toBe(hex(model.get(key)));
      }
      expect(shown(view.scan({ ...range, limit }))).toBe(shown(model.scan({ ...range, limit })));
    }
    expect(readdirSync(parent)).toEqual([]);
  });
});

it("keeps the last write of a key that ends one run and begins the next", async () => {
  const writes = putsOf(3, () => Buffer.of(1), RUN_BYTES);
  const { rows } = await sorterOf(writes);

  expect(Array.from(rows.sorted(), ({ value }) => value[0])).toEqual([2]);
});

it("copies the rows, so that the caller may reuse its buffers", async () => {
  const { rows } = await sorterOf([]);
  const bytes = Buffer.of(1);
  await rows.write([{ op: "put", key: bytes, value: bytes }]);
  bytes.fill(2);

  expect(shown(rows.sorted())).toBe("01=01");
});

it("writes rows that arrive in order once, and reads nothing to sort them", async () => {
  const [reads, writes] = [spyOnFs("readSync"), spyOnFs("writeFileSync")];
  const { rows } = await sorterOf(putsOf(5000, ascending));
  await rows.view();

  const sizes = writes.mock.calls.map(([, bytes]) => (bytes as Buffer).length);
  expect(sizes.reduce((sum, size) => sum + size)).toBe(5000 * (8 + 2 + 200));
  expect(reads).not.toHaveBeenCalled();
});

it("stops merging when it is aborted", async () => {
  const abort = new AbortController();
  const writes = putsOf(200, (at) => ascending(200 - at), 40_000);
  const { rows } = await sorterOf(writes, abort.signal);
  const merging = rows.view();
  abort.abort(new Error("interrupted"));

  await expect(merging).rejects.toThrow("interrupted");
});
