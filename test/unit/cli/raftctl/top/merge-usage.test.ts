import { expect, it } from "vitest";
import { mergeUsers, sortUsage } from "../../../../../src/cli/raftctl/top/merge-usage.ts";
import { drawTable } from "../../../../../src/cli/raftctl/top/draw-table.ts";
import { usageTables } from "../../../../../src/cli/raftctl/top/usage-tables.ts";
import { raft } from "../../../../../src/gen/proto.js";

function member(seconds: number, users: Readonly<Record<string, raft.v1.UsageFigures.$Shape>>) {
  return new raft.v1.MeasureActivityResponse({
    seconds,
    users: Object.entries(users).map(([name, figures]) => ({
      name,
      tenantPrefix: `${name}/`,
      figures,
      isCounted: "storedBytes" in figures,
    })),
  });
}

it("adds up the rates of all members, and takes the stored bytes from one that has counted", () => {
  const users = mergeUsers([
    member(2, { ann: { calls: 10, watches: 1 } }),
    member(4, { ann: { calls: 40, watches: 2, storedBytes: 7 } }),
    member(2, { ann: { storedBytes: 7 } }),
  ]);

  expect(users).toMatchObject([{ name: "ann", callsPerSecond: 15, watches: 3, storedBytes: 7 }]);
});

it.each([
  [5, null, "large"],
  [500, null, "busy"],
  [500, "storedBytes", "large"],
] as const)("with %i work a second and the order %s, puts %s first", (work, field, first) => {
  const users = mergeUsers([
    member(1, { busy: { work, storedBytes: 20 }, large: { storedBytes: 80 } }),
  ]);

  expect(sortUsage(users, field)[0]?.name).toBe(first);
});

it("fits a narrow terminal, and still shows the refused calls", () => {
  const users = mergeUsers([member(1, { ["n".repeat(60)]: { storedBytes: 5e8, refused: 77 } })]);
  const lines = usageTables(
    { users, prefixes: [], problems: [], countedSecondsAgo: 40 },
    5,
  ).flatMap((table) => drawTable(table, 79));

  expect(Math.max(...lines.map((line) => line.length))).toBeLessThanOrEqual(79);
  expect(lines.at(-1)).toBe("The stored data was counted 40 s ago.");
  expect(lines[1]).toMatch(/^n+… +477 MiB .* 77\b/);
});
