import { promiseHooks } from "node:v8";
import { describe, expect, it, vi } from "vitest";
import { defineStateMachine, defineTimer } from "../../../../src/define/index.ts";
import {
  MemoryStateBatch,
  MemoryStateStore,
} from "../../../../src/state-machine/memory-state-store.ts";
import type { TrialVerdict } from "../../../../src/state-machine/row-inspection.ts";
import { encodeFailure } from "../../../../src/state-machine/rows/row-entry.ts";
import { rowStateMachine } from "../../../../src/state-machine/rows/row-state-machine.ts";
import {
  encodeOpenSession,
  encodeSessionProposal,
  encodeStamped,
  stampOf,
} from "../../../../src/state-machine/sessions/session-envelope.ts";
import { hideSessionRows } from "../../../../src/state-machine/sessions/session-rows.ts";
import { SessionStateMachine } from "../../../../src/state-machine/sessions/session-state-machine.ts";
import { createTestCluster } from "../../../../src/testing/index.ts";
import { T0 } from "./checked-drivers.ts";
import { RowsDriver } from "./rows-driver.ts";

const clock = { now: () => 0 };
const bell = defineTimer("bell", () => undefined);
/** The commands read this, as they must not in a real application. */
const outside = { runs: 0, pauses: 0, spins: true };
const endless = defineTimer("endless", () => {
  while (outside.spins);
});

const definition = defineStateMachine({
  trialRuns: { timeoutMs: 50 },
  timers: [bell, endless],
  commands: {
    write(key: string, { rows, timers, log, now }) {
      outside.runs += 1;
      const before = rows.get("last");
      rows.put("last", key);
      timers.set(bell, key, { at: now });
      log("written");
      // A trial run that saw the write of an earlier one would never end.
      if (before === "hang") {
        for (;;);
      }
      return key;
    },
    spin(_input: void, { rows }) {
      rows.put("last", "spin");
      while (outside.spins);
    },
    scan(_input: void, { rows }) {
      for (;;) {
        try {
          rows.get("a");
        } catch {
          return "has caught the end of its time";
        }
      }
    },
    recurse(levels: number | null, { rows }) {
      const depth = (left: number): number => (left === 0 ? 0 : 1 + depth(left - 1));
      rows.get("a");
      return depth(levels ?? -1);
    },
    recurseThenSpin() {
      outside.runs += 1;
      const depth = (): number => 1 + depth();
      while (outside.runs > 1);
      return depth();
    },
    pause() {
      if (outside.pauses > 0) {
        outside.pauses -= 1;
        Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);
      }
    },
    setEndless: (_input: void, { timers, now }) => timers.set(endless, "a", { at: now }),
    refuse(message: string) {
      throw new RangeError(message);
    },
  },
  queries: { last: (_input: void, { rows }) => rows.get("last") },
});

async function started(): Promise<RowsDriver> {
  Object.assign(outside, { runs: 0, pauses: 0, spins: true });
  return await new RowsDriver(definition).checkedAt(T0).switchTo(1);
}

/** Repeats the rounds as a member does, until each call has a verdict. */
function verdictsOn(driver: RowsDriver, calls: readonly object[], timeoutMs = 50): TrialVerdict[] {
  const { trials } = driver.inspection;
  const commands = calls.map((call) => ({
    data: Buffer.from(JSON.stringify(call)),
    stamp: driver.stamp,
  }));
  const verdicts: TrialVerdict[] = [];
  while (verdicts.length < commands.length) {
    const left = commands.slice(verdicts.length);
    verdicts.push(...trials!.runSome(left, { timeoutMs, roundMs: 2, clock }));
  }
  return verdicts;
}

/** A busy machine may starve every attempt, after which a client would try again. */
function verdictOn(driver: RowsDriver, call: object, timeoutMs?: number): TrialVerdict | undefined {
  const [verdict] = verdictsOn(driver, [call], timeoutMs);
  return verdict?.kind === "starved" ? verdictOn(driver, call, timeoutMs) : verdict;
}

describe("a trial run", () => {
  it.each([
    ["spin", "time", "took longer than 50 ms"],
    ["scan", "time", "took longer than 50 ms"],
    ["recurse", "stack", "ran out of stack"],
  ])("refuses the command %s for its %s", async (command, resource, words) => {
    const timeoutMs = resource === "time" ? 50 : 0;

    expect(verdictOn(await started(), { command }, timeoutMs)).toEqual({
      kind: "refused",
      resource,
      call: "command",
      name: command,
      message: expect.stringContaining(`the command ${command} ${words} in its trial run`),
    });
  });

  it("ignores every other outcome, even an error that imitates an overflow", async () => {
    const calls = [
      { command: "refuse", input: "Maximum call stack size exceeded" },
      { command: "missing" },
      { nothing: true },
    ];

    expect(verdictsOn(await started(), calls, 0)).toEqual(calls.map(() => ({ kind: "passed" })));
  });

  it("refuses a recursion that only just fits into the stack", async () => {
    const driver = await started();
    const passes = (input: number): boolean =>
      verdictOn(driver, { command: "recurse", input }, 0)?.kind === "passed";
    let levels = 1000;
    while (passes(Math.floor(1.1 * levels))) {
      levels = Math.floor(1.1 * levels);
    }
    const input = Math.floor(1.25 * levels);

    expect(await driver.apply({ command: "recurse", input })).toEqual([input]);
  });

  it("leaves no trace, and does not see the writes of another trial run", async () => {
    const driver = await started();
    const changed = vi.fn();
    const watch = { hasLed: () => true, called: vi.fn() };
    driver.inspection.administration?.observe(watch);
    using live = driver.inspection.follow(Buffer.from('{"query": "last"}'), { changed });
    live.run();
    watch.called.mockClear();
    const stateOf = (): unknown => [
      driver.store.view().scan({ start: new Uint8Array(0), end: null, limit: Infinity }),
      driver.inspection.latestDigest(),
      driver.inspection.timers(),
      driver.inspection.timeMs(),
    ];
    const before = stateOf();
    driver.checkedAt(T0 + 1000);

    const calls = ["hang", "b"].map((input) => ({
      command: "write",
      input,
      idempotencyKey: input,
    }));
    expect(verdictsOn(driver, calls, 30_000)).toEqual([{ kind: "passed" }, { kind: "passed" }]);
    verdictOn(driver, { command: "spin" });

    expect(outside.runs).toBeGreaterThanOrEqual(2);
    expect(stateOf()).toEqual(before);
    expect(
      [driver.lines, driver.logged, changed.mock.calls, watch.called.mock.calls].flat(),
    ).toEqual([]);
  });

  it.each(["spin", "recurseThenSpin"])(
    "puts back what %s has replaced when it is interrupted",
    async (command) => {
      const driver = await started();
      const globals = (): unknown[] => [Date, Date.now, Math.random, RangeError];
      const before = globals();
      const { onInit } = promiseHooks;
      let hooks = 0;
      using _counting = vi.spyOn(promiseHooks, "onInit").mockImplementation((hook) => {
        const stop = onInit(hook);
        hooks += 1;
        return () => [stop(), (hooks -= 1)];
      });

      expect(verdictOn(driver, { command })).toMatchObject({ resource: "time" });

      expect(globals().map((one, at) => one === before[at])).toEqual([true, true, true, true]);
      expect(hooks).toBe(0);
      expect(Math.abs(Date.now() - performance.timeOrigin - performance.now())).toBeLessThan(
        60_000,
      );
      expect(new Date().getTime()).not.toBe(T0);
    },
  );

  it("is repeated after a pause of the process, and gives up without blaming the command", async () => {
    const driver = await started();

    outside.pauses = 2;
    expect(verdictOn(driver, { command: "pause" }, 200)).toEqual({ kind: "passed" });
    outside.pauses = Infinity;
    expect(verdictsOn(driver, [{ command: "pause" }], 100)).toEqual([{ kind: "starved" }]);
  });

  it("remembers nothing of a failure", async () => {
    const driver = await started();
    expect(verdictOn(driver, { command: "spin" })).toMatchObject({ resource: "time" });

    outside.spins = false;

    expect(verdictOn(driver, { command: "spin" }, 30_000)).toEqual({ kind: "passed" });
  });

  it("does not run a command whose idempotency key is known", async () => {
    const driver = await started();
    const call = { command: "write", input: "hang", idempotencyKey: "k" };
    await driver.apply(call);

    expect(verdictOn(driver, call, 30_000)).toEqual({ kind: "passed" });
    expect(outside.runs).toBe(1);
  });
});

describe("the failure of a timer that has not passed its trial runs", () => {
  async function withDueTimer() {
    const driver = await started();
    await driver.apply({ command: "setEndless" });
    const [due] = driver.inspection.dueTimers({ nowMs: T0, limit: 1 });
    const kept = () => driver.inspection.administration?.failedTimers("");
    return { driver, failure: encodeFailure(due!, "it is late"), kept };
  }

  it("keeps the timer once, without running it", async () => {
    const { driver, failure, kept } = await withDueTimer();

    await driver.guardedAt(T0, "root").applyBytes([failure, failure]);

    expect(kept()).toMatchObject([
      { name: "endless/a", dueMs: T0, code: "RESOURCE_EXHAUSTED", message: "it is late" },
    ]);
    expect(driver.inspection.timers()).toEqual({ pending: 0, failed: 1 });
  });

  it("spares a timer that has been set again meanwhile", async () => {
    const { driver, failure, kept } = await withDueTimer();
    await driver.guardedAt(T0 + 1).apply({ command: "setEndless" });

    await driver.guardedAt(T0 + 1, "root").applyBytes([failure]);

    expect([kept(), driver.inspection.timers().pending]).toEqual([[], 1]);
  });

  it.each([
    [20, "ann"],
    [19, "root"],
  ])("is refused with format version %d from %s", async (format, caller) => {
    const { driver, failure, kept } = await withDueTimer();
    driver.stamp = stampOf(format, T0, caller);

    expect(await driver.applyBytes([failure])).toEqual([expect.stringMatching(/^INVALID_ARG/)]);
    expect(kept()).toEqual([]);
  });
});

describe("the option trialRuns", () => {
  it.each([["yes"], [400], [{}], [{ timeoutMs: 0 }], [{ timeoutMs: 30_001 }], [null]])(
    "is refused as %j",
    (trialRuns) => {
      expect(() => rowStateMachine({ ...definition, trialRuns: trialRuns as never })).toThrow(
        "trialRuns must be true, false or { timeoutMs } with a number from 10 to 30000, found ",
      );
    },
  );

  it.each([
    [undefined, [null, 30_000, null]],
    [true, [null, null, null]],
    [{ timeoutMs: 70 }, [70, 70, 70]],
    [false, [undefined, undefined, undefined]],
  ])(
    "as %j limits a new cluster, an older one and its next version to %j",
    async (given, limits) => {
      const option = given === undefined ? {} : { trialRuns: given };
      const rules = { apply: () => 0, query: () => 0, version: 2, oldestVersion: 1, ...option };
      const fresh = await new RowsDriver(rules).guardedAt(T0).switchTo(1);
      const older = await new RowsDriver(rules).checkedAt(T0).switchTo(1);
      await older.guardedAt(T0).apply("a command of format 20");
      const found = [fresh, older].map(({ inspection }) => inspection.trials?.timeoutMs);

      await older.switchTo(2);

      expect([...found, older.inspection.trials?.timeoutMs]).toEqual(limits);
    },
  );

  it("does not fail a test because its machine is busy", async () => {
    const throttled = (): void =>
      void Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 150);
    const cluster = createTestCluster(
      defineStateMachine({ trialRuns: { timeoutMs: 100 }, commands: { throttled }, queries: {} }),
    );

    expect(await cluster.client.throttled()).toBeNull();
  });

  it("makes a test fail if a timer never ends", async () => {
    await started();
    const cluster = createTestCluster(definition);
    await cluster.client.setEndless();

    await expect(cluster.advance(1)).rejects.toThrow("the timer endless/a took longer than 50 ms");
  });

  it("makes a test fail instead of hang", async () => {
    await started();
    const cluster = createTestCluster(definition);

    await expect(cluster.client.spin()).rejects.toMatchObject({
      code: "RESOURCE_EXHAUSTED",
      outcome: "notDone",
    });
    expect(cluster.rows()).toEqual({});
  });
});

describe("a proposal in a session", () => {
  it("needs no trial run once the session has its result", async () => {
    const store = new MemoryStateStore();
    const inner = rowStateMachine(definition)({}, { store: hideSessionRows(store) });
    const machine = new SessionStateMachine({}, { store, inner });
    const data = Buffer.from('{"command": "write", "input": "a"}');
    const stamp = { timeMs: T0, caller: "ann" };
    const proposalOf = (clientId: number, sequence: number): Uint8Array =>
      encodeStamped(stamp, encodeSessionProposal({ clientId, sequence, acknowledged: 0 }, data));
    const batch = new MemoryStateBatch();
    const entries = [encodeOpenSession(), proposalOf(1, 1)];
    await machine.apply(
      entries.map((entry, at) => ({ index: at + 1, term: 1, data: entry })),
      batch,
    );
    store.commit(batch, 2);
    machine.applied(2);

    expect(machine.newCommandIn(proposalOf(1, 1))).toBeNull();
    expect(machine.newCommandIn(proposalOf(1, 2))).toEqual({ data, stamp });
    expect(machine.newCommandIn(proposalOf(7, 1))).toEqual({ data, stamp });
  });
});
