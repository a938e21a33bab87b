import { describe, expect, it } from "vitest";
import {
  type TombstoneRun,
  TombstoneRuns,
  LatestTombstoneRuns,
} from "../../../../src/storage/rocksdb/tombstone-runs.ts";
import { WriteJournal } from "../../../../src/storage/rocksdb/write-journal.ts";

function run(start: string, end: string, crossingMs = 1000): TombstoneRun {
  return {
    start,
    end,
    crossingMs,
    foundAtMs: performance.now(),
    keeps: "both",
    wasOverrun: true,
    anchored: null,
  };
}

function spans({ all }: TombstoneRuns): readonly string[] {
  return all.map(({ start, end }) => `${start}..${end}`);
}

function createLatest(): {
  readonly journal: WriteJournal;
  readonly latest: LatestTombstoneRuns;
  readonly write: (key: string, value: string | null) => void;
} {
  const journal = new WriteJournal(new SharedArrayBuffer(WriteJournal.BYTES), 0);
  const latest = new LatestTombstoneRuns({ journal });
  const write = (key: string, value: string | null): void => {
    latest.keepUp();
    journal.record([{ key: Buffer.from(key), value }]);
    journal.settle();
  };
  return { journal, latest, write };
}

describe("runs of tombstones", () => {
  it("keep the part with the tombstones while keys are put at both of its ends", () => {
    const runs = TombstoneRuns.NONE.with(run("a/1", "c/9")).afterPuts([
      "a/2",
      "c/8",
      "a/3",
      "c/7",
      "a/4",
    ]);

    expect(spans(runs)).toEqual(["a/1..a/2", "a/4\0..c/7"]);
  });

  it("are limited in number, and the slowest ones remain", () => {
    let runs = TombstoneRuns.NONE.with(run("a", "b"));
    for (let number = 100; number < 300; number += 1) {
      runs = runs.with(run(`c${number}a`, `c${number}b`, 1));
    }

    expect(runs.all).toHaveLength(64);
    expect(spans(runs)[0]).toBe("a..b");
  });

  it("are forgotten the sooner, the faster they were crossed", () => {
    const runs = TombstoneRuns.NONE.with(run("a", "b", 1)).with(run("c", "d", 100));

    expect(spans(runs.withoutOld(performance.now() + 60_000))).toEqual(["c..d"]);
  });
});

describe("the latest runs", () => {
  it("take account of the puts since the view in which a run was found", () => {
    const { journal, latest, write } = createLatest();
    const position = journal.settled;
    write("m", "v");
    latest.add(run("a", "z"), position);

    expect(spans(latest.current())).toEqual(["a..m", "m\0..z"]);
  });

  it("outlast many laps of the journal's ring", () => {
    const { journal, latest, write } = createLatest();
    latest.add(run("a", "y"), journal.settled);
    for (let count = 0; count < 300; count += 1) {
      write("z".repeat(10_001), "v");
    }
    write("m", "v");

    expect(spans(latest.current())).toEqual(["a..m", "m\0..y"]);
  });

  it("are extended when the row before them is deleted, unless a write interferes", () => {
    const { journal, latest, write } = createLatest();
    const anchor = (lastKey: () => string): void =>
      latest.anchor({ rows: { start: "", end: "z" }, position: journal.settled }, lastKey);
    latest.add(run("m", "y"), journal.settled);
    anchor(() => "k");
    expect(spans(latest.current())).toEqual(["k\0..y"]);

    write("k", null);
    anchor(() => {
      write("e", "v");
      return "c";
    });
    expect(spans(latest.current())).toEqual(["k\0..y"]);
    anchor(() => "e");
    expect(spans(latest.current())).toEqual(["e\0..y"]);
  });
});
