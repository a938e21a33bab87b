import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { SortedRows } from "../../../src/snapshot-files/sorted-rows.ts";
import type { KeyValue, KeyValueWrite } from "../../../src/model/key-value.ts";
import { OrderedRows } from "../../../src/model/ordered-rows.ts";

const keyOf = (number: number): Buffer => Buffer.of((number * 37) % 256, number % 7);
const hex = (bytes: Uint8Array | null): string | null =>
  bytes && Buffer.from(bytes).toString("hex");
const shown = (rows: readonly KeyValue[]): string =>
  rows.map(({ key, value }) => `${hex(key)}=${hex(value)}`).join();

it.each([0, 1, 5000])("reads %i writes in many runs as rows in memory do", async (count) => {
  const parent = mkdtempSync(join(tmpdir(), "sorted-rows-"));
  onTestFinished(() => rmSync(parent, { recursive: true }));
  using rows = new SortedRows({ parent, signal: new AbortController().signal, runBytes: 50_000 });
  const writes = Array.from({ length: count }, (_, at): KeyValueWrite => {
    const key = keyOf(at);
    return at % 5 === 4
      ? { op: "delete", key }
      : { op: "put", key, value: Buffer.alloc(at % 300, at) };
  });
  for (const write of writes) {
    await rows.write([write]);
  }
  const [view, model] = [await rows.finish(), OrderedRows.EMPTY.written(writes)];

  for (let at = 0; at < 200; at += 1) {
    const start = at === 0 ? Buffer.of() : keyOf(at);
    const range = { start, end: at % 3 === 0 ? null : keyOf(at * 11), reverse: at % 2 === 1 };
    const limit = at % 4 < 2 ? 10_000 : 7;
    expect(hex(view.get(start))).toBe(hex(model.get(start)));
    expect(shown(view.scan({ ...range, limit }))).toBe(shown(model.scan({ ...range, limit })));
  }
  expect(readdirSync(parent)).toEqual([]);
});
