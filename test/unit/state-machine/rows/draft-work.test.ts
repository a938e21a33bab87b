import { describe, expect, it, vi } from "vitest";
import { OrderedRows } from "../../../../src/model/ordered-rows.ts";
import { sized } from "../../../support/test-size.ts";
import { T0 } from "./checked-drivers.ts";
import { LOOPS, READS, WRITES } from "./row-loops.ts";
import { RowsDriver } from "./rows-driver.ts";

const COUNT = sized({ short: 30, full: 200 });

interface Run {
  /** These commands are stored before the counted batch begins. */
  readonly stored: readonly object[];
  readonly batch: readonly object[];
}

/**
 * Counts the scans of a batch and the rows that they return. The store of the test and the changes
 * of the draft are both `OrderedRows`, so this includes each step over a deletion.
 */
async function workOf({ stored, batch }: Run): Promise<{ work: number; last: unknown }> {
  const driver = await new RowsDriver(LOOPS).checkedAt(T0).switchTo(1);
  await driver.apply(...stored);
  const scan = vi.spyOn(OrderedRows.prototype, "scan");
  try {
    const last = (await driver.apply(...batch)).at(-1);
    return { work: scan.mock.results.reduce((sum, { value }) => sum + 1 + value.length, 0), last };
  } finally {
    scan.mockRestore();
  }
}

/** Four times the rows take four times as much linear work, and 16 times as much quadratic work. */
async function expectLinear(runOf: (count: number) => Run, last: unknown): Promise<void> {
  const [small, large] = [await workOf(runOf(COUNT)), await workOf(runOf(4 * COUNT))];

  expect(large.last).toEqual(last);
  expect(large.work / small.work).toBeLessThan(5.5);
}

const fill = (start: number, end: number): object => ({ command: "fill", input: [start, end] });
const remove = (start: number, end: number): object => ({ command: "remove", input: [start, end] });

describe("the work of a loop grows in proportion to its rows", () => {
  describe.each(Object.keys(READS))("if it reads with %s", (read) => {
    it.each(Object.keys(WRITES))("and writes with %s", async (write) => {
      for (const reverse of [false, true]) {
        const loop = (count: number): object => ({
          command: "loop",
          input: { read, write, count, reverse },
        });
        const found = expect.toSatisfy((rounds: number) => rounds > 2 * COUNT);

        await expectLinear((count) => ({ stored: [fill(0, count)], batch: [loop(count)] }), found);
        await expectLinear(
          (count) => ({ stored: [], batch: [fill(0, count), loop(count)] }),
          found,
        );
      }
    });

    it("and finds only rows that an earlier command of its batch has deleted", async () => {
      for (const reverse of [false, true]) {
        await expectLinear(
          (count) => ({
            stored: [fill(0, count)],
            batch: [
              remove(0, count),
              { command: "loop", input: { read, write: "delete", count, reverse } },
            ],
          }),
          0,
        );
      }
    });
  });
});

describe("the work of a batch grows in proportion to its commands", () => {
  const takes = (count: number, isRefused: boolean): readonly object[] =>
    Array.from({ length: count }, () => ({ command: "take", input: isRefused }));

  it("if each takes the first row", async () => {
    await expectLinear(
      (count) => ({ stored: [fill(0, count)], batch: takes(count, false) }),
      4 * COUNT - 1,
    );
  });

  it("if each takes the first row behind many deletions, and is then undone", async () => {
    await expectLinear(
      (count) => ({
        stored: [fill(0, count + 2)],
        batch: [remove(0, count), ...takes(count, true)],
      }),
      expect.stringContaining(`the next job is ${4 * COUNT + 1}`),
    );
  });
});
