import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { assertNever } from "../../../../src/utils/assert.ts";
import type { RowBounds, RowRules } from "../../../../src/state-machine/rows/types.ts";
import { RowsDriver } from "./rows-driver.ts";

type Step =
  | { readonly op: "put"; readonly key: string; readonly value: number }
  | { readonly op: "delete"; readonly key: string }
  /** Reads up to `most` rows, and deletes each one while it iterates if `isTaken`. */
  | {
      readonly op: "list";
      readonly bounds: RowBounds;
      readonly most: number;
      readonly isTaken: boolean;
    };

const RULES: RowRules = {
  apply(command, rows) {
    const step = command as Step;
    switch (step.op) {
      case "put":
        return rows.put(step.key, step.value);
      case "delete":
        return rows.delete(step.key);
      case "list": {
        const found: unknown[] = [];
        for (const [key, value] of rows.entries(step.bounds)) {
          if (found.length === step.most) {
            break;
          }
          found.push([key, value]);
          if (step.isTaken) {
            rows.delete(key);
          }
        }
        return found;
      }
      default:
        return assertNever(step);
    }
  },
  query: (_request, rows) => [...rows.entries()],
};

/** The same on a Map. */
function applyToMap(rows: Map<string, number>, step: Step): unknown {
  switch (step.op) {
    case "put":
      rows.set(step.key, step.value);
      return null;
    case "delete":
      rows.delete(step.key);
      return null;
    case "list": {
      const { prefix = "", start = "", end, reverse = false } = step.bounds;
      const keys = [...rows.keys()]
        .filter((key) => key.startsWith(prefix) && !isBefore(key, start))
        .filter((key) => end === undefined || isBefore(key, end))
        .sort((left, right) => (isBefore(left, right) ? -1 : 1));
      const found = (reverse ? keys.reverse() : keys).slice(0, step.most);
      const result = found.map((key) => [key, rows.get(key)]);
      if (step.isTaken) {
        found.forEach((key) => rows.delete(key));
      }
      return result;
    }
    default:
      return assertNever(step);
  }
}

function isBefore(left: string, right: string): boolean {
  return Buffer.compare(Buffer.from(left), Buffer.from(right)) < 0;
}

const key = fc.string({
  unit: fc.constantFrom("a", "b", "c", "\u{7f}", "é", "\uffff", "\u{10ffff}"),
  maxLength: 3,
});
const bounds: fc.Arbitrary<RowBounds> = fc.record(
  { prefix: key, start: key, end: key, reverse: fc.boolean() },
  { requiredKeys: [] },
);
const step: fc.Arbitrary<Step> = fc.oneof(
  { weight: 4, arbitrary: fc.record({ op: fc.constant("put"), key, value: fc.nat(9) }) },
  { weight: 1, arbitrary: fc.record({ op: fc.constant("delete"), key }) },
  {
    weight: 2,
    arbitrary: fc.record({
      op: fc.constant("list"),
      bounds,
      most: fc.integer({ min: 1, max: 30 }),
      isTaken: fc.boolean(),
    }),
  },
) as fc.Arbitrary<Step>;

describe("rows", () => {
  it("are an ordered map, however the commands are divided into batches", async () => {
    await fc.assert(
      fc.asyncProperty(
        fc.array(fc.array(step, { maxLength: 20 }), { minLength: 1, maxLength: 8 }),
        async (batches) => {
          const driver = new RowsDriver(RULES);
          const model = new Map<string, number>();
          for (const steps of batches) {
            const results = await driver.apply(...steps);

            expect(results).toEqual(steps.map((one) => applyToMap(model, one)));
          }
          expect(await driver.query()).toEqual(
            applyToMap(model, { op: "list", bounds: {}, most: Infinity, isTaken: false }),
          );
        },
      ),
      { numRuns: 100 },
    );
  });

  it("are as they were stored, not as the object became", async () => {
    const driver = new RowsDriver({
      apply: (_command, rows) => {
        const value = { list: [1] };
        rows.put("a", value);
        value.list.push(2);
        return rows.get("a");
      },
      query: () => null,
    });

    expect(await driver.apply(0)).toEqual([{ list: [1] }]);
  });
});
