import { describe, expect, it } from "vitest";
import { type ChaosOptions, type ChaosResult, runChaos } from "../suites/chaos/chaos.ts";
import { fullOnly } from "../support/full-only.ts";
import { note } from "../support/note.ts";
import { sized } from "../support/test-size.ts";

const SECONDS = 15;

/** Few clients: this runs beside other tests. */
async function run(options: Pick<ChaosOptions, "members" | "rows">): Promise<ChaosResult> {
  const seed = sized({ short: 1, full: 1 + (Date.now() % 1_000_000) });
  const lines: string[] = [];
  const result = await runChaos(
    // A full disk takes longer than all of it, and has a test of its own.
    { ...options, seconds: SECONDS, tickMs: 100, clients: 4, seed, diskFull: false },
    { report: (line) => lines.push(line) },
  ).catch((error: unknown) => {
    throw new Error(`seed ${seed}:\n${lines.join("\n")}`, { cause: error });
  });
  const { counts, workload, checkedRequests, state } = result;
  note(
    `chaos, ${SECONDS} s, seed ${seed}: ${counts.kills} kills, ${counts.leaderKills} of the leader; ${workload.acknowledgedWrites} writes acknowledged, ${workload.unknownWrites} of unknown outcome, ${checkedRequests} requests linearizable, all members equal at index ${state.index}; faults: ${[...result.faults.keys()].join(", ")}`,
  );
  expect(counts.kills).toBeGreaterThan(0);
  expect(workload.acknowledgedWrites).toBeGreaterThan(0);
  expect(state.index).toBeGreaterThan(workload.acknowledgedWrites);
  return result;
}

describe(`under faults of every kind for ${SECONDS} s (npm run chaos -- --minutes 10: as long as you like)`, () => {
  it("five members answer as one register a key and come to one state", async () => {
    const { witnesses } = await run({ members: 5, rows: false });

    expect(witnesses?.watches.events).toBeGreaterThan(0);
    expect(witnesses?.locks.attempts).toBeGreaterThan(0);
  });

  fullOnly?.it(
    "three members with their own state machine carry out each command of a session once",
    async () => {
      await run({ members: 3, rows: true });
    },
  );
});
