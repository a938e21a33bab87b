import { expect, it } from "vitest";
import type { SourceConnection } from "../../../src/backup/archive/change-source.ts";
import { HistoryHolder } from "../../../src/backup/archive/history-hold.ts";
import { HOLD_RENEWAL_MS } from "../../../src/model/history-holds.ts";

it("holds the history from the last uploaded file while later ones wait in the buffer", () => {
  let nowMs = 0;
  const held: (readonly number[])[] = [];
  const unused = (): never => expect.unreachable();
  const connection: SourceConnection = {
    hold: async (revisions) => {
      held.push(revisions);
      return null;
    },
    observe: unused,
    leaseIds: unused,
    hash: unused,
    watch: unused,
    [Symbol.dispose]: unused,
  };
  const holder = new HistoryHolder({ steadyMs: () => nowMs }, unused);
  for (const [last, firstBuffered] of [
    [10, null],
    [20, 11],
    [30, 11],
    [40, 31],
    [40, null],
  ] as const) {
    holder.renewIfDue(connection, { last, compared: last - 2 }, firstBuffered);
    nowMs += HOLD_RENEWAL_MS;
  }
  expect(held).toEqual([
    [8, 8, 10],
    [8, 18, 20],
    [8, 28, 30],
    [18, 38, 40],
    [38, 38, 40],
  ]);
});
