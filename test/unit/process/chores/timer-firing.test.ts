import { describe, expect, it, onTestFinished } from "vitest";
import { TimerFiring } from "../../../../src/process/chores/timer-firing.ts";
import type { RowInspection } from "../../../../src/state-machine/row-inspection.ts";
import { decodeRowEntry, encodeFiring } from "../../../../src/state-machine/rows/row-entry.ts";
import { decodeStamped } from "../../../../src/state-machine/sessions/session-envelope.ts";
import { SILENT_LOGGER } from "../../../../src/utils/logger.ts";
import { ManualClock } from "../../../support/manual-clock.ts";
import { settle } from "../../../support/node-harness.ts";

/**
 * Returns a function that lets timers fall due before the leader's next poll, and returns the sizes
 * of their rounds. Each timer is given as the ticks that applying it takes.
 */
function leader(): (timers: readonly number[]) => Promise<readonly number[]> {
  const clock = new ManualClock();
  const due: number[] = [];
  const rounds: number[] = [];
  const dueTimers: RowInspection["dueTimers"] = ({ limit }) => {
    const found = due.slice(0, limit).map(() => ({ atMs: 0, firing: Uint8Array.of(1) }));
    rounds.push(found.length);
    return found;
  };
  const firing = new TimerFiring({
    node: {
      isLeader: () => true,
      propose: async (_data, call) => {
        call?.onApplied?.(due.shift() ?? 0);
        return { index: 1, term: 1, result: { kind: "applied", result: new Uint8Array(0) } };
      },
    },
    application: {
      rows: { dueTimers } as RowInspection,
      nowMs: () => 1,
      needsBeginning: false,
      begin: async () => undefined,
      prepare: async (proposal) => proposal,
    },
    clock,
    logger: SILENT_LOGGER,
  });
  onTestFinished(() => firing[Symbol.dispose]());
  return async (timers) => {
    due.push(...timers);
    clock.advance(50);
    await settle();
    return rounds.splice(0).filter((size) => size > 0);
  };
}

function times(count: number, ticks: number): number[] {
  return Array.from({ length: count }, () => ticks);
}

describe("the rounds of timers", () => {
  it("double up to 128 while the timers are cheap", async () => {
    expect(await leader()(times(400, 0.001))).toEqual([1, 2, 4, 8, 16, 32, 64, 128, 128, 17]);
  });

  it("grow only to what can be applied within a tick", async () => {
    expect(await leader()(times(3, 0.6))).toEqual([1, 1, 1]);
    expect(await leader()(times(2, 5))).toEqual([1, 1]);
    expect(await leader()(times(20, 0.15))).toEqual([1, 2, 4, 6, 6, 1]);
  });

  it("shrink at once when the timers become slow", async () => {
    expect(await leader()([...times(7, 0), ...times(10, 1)])).toEqual([1, 2, 4, 8, 1, 1]);
  });

  it("keep their size under a steady flow, and begin with one timer after a pause", async () => {
    const fire = leader();
    await fire(times(100, 0));

    expect(await fire(times(50, 0))).toEqual([50]);
    await fire([]);
    expect(await fire(times(2, 1))).toEqual([1, 1]);
  });
});

describe("a timer that fails its trial run", () => {
  /** Lets the timers a, b and c fall due. The first trial runs of b are late. */
  function leaderWith({ lateTrials }: { readonly lateTrials: number }) {
    const clock = new ManualClock();
    const due = ["a", "b", "c"];
    const seen = { trials: 0, entries: [] as string[], canFail: true };
    const dueTimers: RowInspection["dueTimers"] = ({ limit }) =>
      due.slice(0, limit).map((name) => ({ atMs: 0, firing: encodeFiring(Buffer.from(name)) }));
    const firing = new TimerFiring({
      node: {
        isLeader: () => true,
        propose: async (data) => {
          const { kind } = decodeRowEntry(decodeStamped(data).proposal);
          if (kind === "fail" && !seen.canFail) {
            throw new Error("this needs format version 20");
          }
          seen.entries.push(`${kind} ${due.shift()}`);
          return { index: 1, term: 1, result: { kind: "applied", result: new Uint8Array(0) } };
        },
      },
      application: {
        rows: { dueTimers } as RowInspection,
        nowMs: () => 1,
        needsBeginning: false,
        begin: async () => undefined,
        prepare: async (proposal) =>
          String(proposal).endsWith("b") && (seen.trials += 1) <= lateTrials
            ? { code: "RESOURCE_EXHAUSTED", message: "it is late" }
            : proposal,
      },
      clock,
      logger: SILENT_LOGGER,
    });
    onTestFinished(() => firing[Symbol.dispose]());
    const pass = async (seconds: number): Promise<void> => {
      for (let second = 0; second < seconds; second += 1) {
        clock.advance(1050);
        await settle();
      }
    };
    return { seen, pass };
  }

  it.each([
    [2, "timer b"],
    [Infinity, "fail b"],
  ])("%d times leads to the entry '%s', in its order", async (lateTrials, entry) => {
    const { seen, pass } = leaderWith({ lateTrials });

    await pass(5);

    expect(seen).toMatchObject({ trials: 3, entries: ["timer a", entry, "timer c"] });
  });

  it("is neither run nor tried again while the cluster cannot use format version 20", async () => {
    const { seen, pass } = leaderWith({ lateTrials: Infinity });
    seen.canFail = false;
    await pass(10);
    expect(seen.entries).toEqual(["timer a"]);

    seen.canFail = true;
    await pass(1);

    expect(seen).toMatchObject({ trials: 3, entries: ["timer a", "fail b", "timer c"] });
  });
});
