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
