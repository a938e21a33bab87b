import { expect, it } from "vitest";
import { expectedRows } from "../../../../src/api/kv/expected-rows.ts";
import { KvDriver, put } from "../../../support/kv-driver.ts";

it("charges a put with ignore_value for the value that it writes again", async () => {
  const kv = new KvDriver();
  await kv.apply(put("large", "x".repeat(40 * 1024)));
  const rowsOf = (key: string, ignoreValue: boolean): number =>
    expectedRows(put(key, "", { ignoreValue }), kv.machine);

  expect([rowsOf("large", false), rowsOf("large", true), rowsOf("missing", true)]).toEqual([
    5, 255, 5,
  ]);
});

it("charges a deletion for keys that the counts in memory do not show", async () => {
  const kv = new KvDriver();
  await kv.apply(...Array.from({ length: 300 }, (_, at) => put(`a/${at}`, "")));
  const rowsOf = (key: string, end: string): number =>
    expectedRows(
      { type: "deleteRange", key: Buffer.from(key), rangeEnd: Buffer.from(end), prevKv: false },
      kv.machine,
    );

  expect([rowsOf("a/", "a0"), rowsOf("b", "a")]).toEqual([1500, 5]);
});
