import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { defineStateMachine } from "../../../src/state-machine/definition/define.ts";
import { ApplicationError } from "../../../src/state-machine/definition/wire.ts";
import { sized } from "../../support/test-size.ts";
import { RowsDriver } from "../../unit/state-machine/rows/rows-driver.ts";

const T0 = 1_900_000_000_000;
/** These expect text, as an application would, but nothing stops a client from sending any JSON. */
const THROWN: Readonly<Record<string, (input: string) => unknown>> = {
  bare: (input) => input,
  error: (input) => new Error(input),
  range: (input) => new RangeError(input),
  assigned: (input) => Object.assign(new Error("no"), { message: input }),
  coded: (input) => new ApplicationError("OWN", input),
};

const texts = fc.oneof(
  fc.constantFrom("Maximum call stack size exceeded", "[TAKEN] a", "session 1 is not known: "),
  fc.constantFrom("Array buffer allocation failed", "u\ud800", "u\ud801", "__proto__", "toJSON"),
  fc.string({ unit: "binary" }),
  fc.constant("€".repeat(4000)),
);
const inputs = fc.oneof(texts, fc.jsonValue(), fc.constant({ toString: 1, valueOf: 1, toJSON: 1 }));
const values = fc.anything({
  key: texts,
  maxKeys: 3,
  withBigInt: true,
  withDate: true,
  withMap: true,
  withSet: true,
  withTypedArray: true,
  withNullPrototype: true,
  withSparseArray: true,
});
const steps = fc.record({
  command: fc.constantFrom("store", "store", "keep", "keep", ...Object.keys(THROWN)),
  key: texts,
  input: inputs,
  value: values,
  idempotencyKey: fc.option(fc.constantFrom("a", "b", "c"), { freq: 1, nil: undefined }),
  endsBatch: fc.boolean(),
});

/** What the manual says that a row is read back as. It keeps all that must have been refused. */
function readBack(value: unknown): unknown {
  if (value === undefined || Object.is(value, -0)) {
    return value === undefined ? null : 0;
  }
  if (value instanceof Date && !Number.isNaN(value.getTime())) {
    return value.toISOString();
  }
  if (Array.isArray(value)) {
    return Array.from(value, readBack);
  }
  const isPlain =
    typeof value === "object" &&
    value !== null &&
    [Object.prototype, null].includes(Object.getPrototypeOf(value));
  return isPlain
    ? Object.fromEntries(
        Object.entries(value).flatMap(([name, inner]) =>
          inner === undefined ? [] : [[name, readBack(inner)]],
        ),
      )
    : value;
}

describe("a definition that is given arbitrary inputs, error texts and values", () => {
  it("stops no member, agrees on all, and reads back what it has acknowledged", async () => {
    const seen = { stored: 0, refused: 0 };
    await fc.assert(
      fc.asyncProperty(fc.array(steps, { maxLength: 12 }), async (all) => {
        type Input = { at: number; key: string; input: string };
        const throwers = Object.entries(THROWN).map(([name, make]) => [
          name,
          ({ input }: Input) => {
            throw make(input);
          },
        ]);
        const definition = defineStateMachine({
          commands: {
            ...(Object.fromEntries(throwers) as object),
            store: ({ at, key }: Input, { rows }) => rows.put(key, all[at]?.value),
            keep: ({ key, input }: Input, { rows }) => rows.put(key, input),
          },
          queries: { get: (key: string, { rows }) => [rows.get(key)] },
        });
        const [apart, batched] = [new RowsDriver(definition), new RowsDriver(definition)];
        const calls = all.map(({ command, key, input, idempotencyKey }, at) => ({
          command,
          input: { at, key, input },
          idempotencyKey,
        }));
        const expected = new Map<string, unknown>();
        const [results, together] = [[], []] as [unknown[], unknown[]];
        for (const [at, { command, key, input, value, endsBatch }] of all.entries()) {
          const [result] = await apart.checkedAt(T0).apply(calls[at]);
          results.push(result);
          seen[result === null ? "stored" : "refused"] += 1;
          if (result === null) {
            expected.set(key, readBack(command === "store" ? value : input));
          } else if (command !== "coded") {
            expect(result).not.toMatch(/^\w+: (?:\[[A-Z]+\] |session \d)/);
          }
          if (endsBatch || at === all.length - 1) {
            const batch = calls.slice(together.length, at + 1);
            together.push(...(await batched.checkedAt(T0).apply(...batch)));
          }
        }

        const everything = { start: new Uint8Array(0), end: null, limit: Infinity };
        expect(together).toEqual(results);
        expect(batched.store.view().scan(everything)).toEqual(apart.store.view().scan(everything));
        for (const [key, value] of expected) {
          expect(await batched.query({ query: "get", input: key })).toEqual([value]);
        }
      }),
      { seed: 18, numRuns: sized({ short: 150, full: 3000 }) },
    );
    expect(Math.min(seen.stored, seen.refused)).toBeGreaterThan(50);
  });
});
