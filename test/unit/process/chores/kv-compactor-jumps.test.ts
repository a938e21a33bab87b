import { describe, expect, it, onTestFinished } from "vitest";
import { RESTORE_PLAN } from "../../../../src/model/closure.ts";
import { FORMAT_VERSION_KEYSPACES } from "../../../../src/model/format-versions.ts";
import { RESTORE_HOLD_MINUTES } from "../../../../src/model/restore-gate.ts";
import { NO_CONTENTS } from "../../../../src/model/keyspaces.ts";
import { KvCompactor } from "../../../../src/process/chores/kv-compactor.ts";
import type { HistoryBounds } from "../../../../src/state-machine/kv/history-window.ts";
import { yieldToIo } from "../../../../src/utils/clock.ts";
import { SILENT_LOGGER } from "../../../../src/utils/logger.ts";
import { copied, declareTenant, NextEntries } from "../../../support/keyspace-commands.ts";
import { KvDriver, put } from "../../../support/kv-driver.ts";
import { copyAndOpen } from "../../../support/revision-jumps.ts";
import { ManualClock } from "../../../support/manual-clock.ts";

const MINUTE: HistoryBounds = { maxAgeSeconds: 60, maxRevisions: 0 };
const THOUSAND: HistoryBounds = { maxAgeSeconds: 0, maxRevisions: 1000 };

/** Starts a leader's compactor. The result lets seconds pass, and gives the compacted revision. */
function lead(kv: KvDriver, bounds: HistoryBounds): (seconds: number) => Promise<number> {
  const { machine } = kv;
  const clock = new ManualClock();
  const compactor = new KvCompactor({
    node: {
      isLeader: () => true,
      propose: async (data) => {
        const { results } = await kv.applyBytes([data]);
        while (!machine.compaction().isSwept) {
          await kv.done({ type: "sweep" });
        }
        return { index: kv.index, term: 1, result: results[0]! };
      },
    },
    machine,
    formatVersion: () => FORMAT_VERSION_KEYSPACES,
    bounds: () => bounds,
    clock,
    logger: SILENT_LOGGER,
  });
  onTestFinished(() => compactor[Symbol.dispose]());
  return async (seconds) => {
    for (let tenth = 0; tenth < 10 * seconds; tenth += 1) {
      clock.advance(100);
      await yieldToIo();
    }
    return machine.compaction().revision;
  };
}

/** Returns the revisions that it has written. */
async function write(kv: KvDriver, count: number): Promise<readonly number[]> {
  const first = kv.machine.revision() + 1;
  const revisions = Array.from({ length: count }, (_, at) => first + at);
  await kv.apply(...revisions.map(() => put("a", "v")));
  return revisions;
}

describe("compaction of a history with jumps", () => {
  it.each([false, true])("counts only written revisions (restarts: %s)", async (restarts) => {
    let kv = new KvDriver();
    let pass = lead(kv, THOUSAND);
    const written: number[] = [];
    for (let round = 0; round < 24; round += 1) {
      written.push(...(await write(kv, round % 4 === 0 ? 400 : 30)));
      await copyAndOpen(kv, { revision: kv.machine.revision() + (round % 2 === 0 ? 1e9 : 7) });
      if (restarts) {
        kv = new KvDriver({}, { before: kv });
        pass = lead(kv, THOUSAND);
      }
      const compacted = await pass(4);

      const kept = written.filter((revision) => revision > compacted).length;
      expect(kept).toBeGreaterThanOrEqual(Math.min(written.length, 1000));
      expect(kept).toBeLessThan(1300);
    }
  });

  it("crosses a jump in one step", async () => {
    const kv = new KvDriver();
    await write(kv, 10);
    await copyAndOpen(kv, { revision: 1e9 });
    await write(kv, 10);

    expect(await lead(kv, MINUTE)(62)).toBe(1e9 + 10);
  });
});

describe("compaction while a keyspace is closed", () => {
  /** Closes the store at revision 11, and copies up to `through` one revision at a time. */
  async function closed(plan: string, through: number): Promise<KvDriver> {
    const kv = new KvDriver();
    await write(kv, 10);
    await kv.done({
      type: "closeSpace",
      space: "",
      attempt: 0,
      state: "target",
      copiesUsers: false,
      plan,
    });
    const record = { createRevision: 0, version: 0, lease: 0, value: Buffer.of(1) };
    const changes = Array.from({ length: through - 11 }, (_, at) => ({
      revision: 12 + at,
      key: Buffer.of(1),
      record,
    }));
    const entry = { space: "", attempt: 1, step: 0, note: "" };
    await kv.done({ ...NO_CONTENTS, ...entry, type: "copyToSpace", changes, through });
    return kv;
  }

  it("keeps the state from before a restore for a limited time", async () => {
    const pass = lead(await closed(RESTORE_PLAN, 50), MINUTE);

    expect(await pass(60 * RESTORE_HOLD_MINUTES - 1)).toBe(11);
    expect(await pass(3)).toBe(50);
  });

  /** Returns a store whose mirror has made 1100 changes since its last complete copy. */
  async function mirrored(space: string): Promise<KvDriver> {
    const kv = new KvDriver();
    const next = new NextEntries(kv, space);
    const lastComplete = { revision: 11, position: 5 };
    const changes = Array.from({ length: 1100 }, (_, at) => copied(12 + at, "k", ""));
    await kv.done(declareTenant("t/", 1));
    await write(kv, 10);
    await kv.done(next.close({ plan: "{}" }));
    await kv.done(next.copy({ changes, note: JSON.stringify({ position: 5, lastComplete }) }));
    return kv;
  }

  it("keeps the last complete copy of a standby, whatever the limits are", async () => {
    expect(await lead(await mirrored(""), MINUTE)(60 * RESTORE_HOLD_MINUTES + 5)).toBe(11);
    expect(await lead(await mirrored(""), THOUSAND)(4)).toBe(11);
  });

  it("keeps the last complete copy of a tenant for a limited time", async () => {
    const pass = lead(await mirrored("t/"), MINUTE);

    expect(await pass(60 * RESTORE_HOLD_MINUTES - 1)).toBe(11);
    expect(await pass(3)).toBe(1111);
  });

  it("does not wait for a mirror's first copy, nor beyond the number of revisions", async () => {
    expect(await lead(await closed("{}", 50), MINUTE)(62)).toBe(50);
    expect(await lead(await closed(RESTORE_PLAN, 1100), THOUSAND)(4)).toBe(100);
  });
});
