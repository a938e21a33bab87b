import { describe, expect, it } from "vitest";
import {
  archiveIndexOf,
  type ChangeFileEntry,
  type Place,
} from "../../../src/backup/archive/archive-index.ts";
import { encodeChangeFile } from "../../../src/backup/archive/change-file.ts";
import { historiesFor } from "../../../src/backup/archive/choose-history.ts";
import { historiesOf, type History } from "../../../src/backup/archive/histories.ts";
import { OpenFile } from "../../../src/backup/archive/open-file.ts";
import { outdatedFiles } from "../../../src/backup/archive/outdated.ts";
import {
  planRestore,
  type RestoreTarget,
  snapshotsBefore,
} from "../../../src/backup/archive/restore-plan.ts";
import { BackupError } from "../../../src/backup/backup-error.ts";
import { baseMarkerName, compactTime, snapshotName } from "../../../src/backup/snapshot-names.ts";
import type { KeyValue } from "../../../src/model/key-value.ts";
import { MapDestination } from "../../simulation/archive/world.ts";

const START_MS = Date.parse("2026-03-10T14:00:00Z");
const FACTS = { clusterId: "c", formatVersion: 1, hasDiverged: false, fingerprint: null };
const NEWEST = { kind: "newest" } as const;

/** What an archiver has seen: the second, the revision, and the name of the only user. */
type Seen = readonly [second: number, revision: number, user: string];

const msOf = (second: number): number => START_MS + Math.round(second * 1000);
const atTime = (second: number): RestoreTarget => ({ kind: "time", timeMs: msOf(second) });
const atRevision = (revision: number): RestoreTarget => ({ kind: "revision", revision });
const usersOf = (user: string): readonly KeyValue[] => [
  { key: Buffer.from(user), value: Buffer.of() },
];

/** A folder with the change files of run `a`, which begins at revision 10. Snapshots are empty. */
class Archive extends MapDestination {
  /** The names of the files whose encryption key is missing. */
  readonly locked = new Set<string>();
  #file = new OpenFile(
    { timeline: 1, run: "a", number: 0, parent: null },
    { revision: 10, timeMs: START_MS },
  );

  constructor() {
    super(new Map());
  }

  override read(key: string): AsyncGenerator<Uint8Array, void, void> {
    if (this.locked.has(key)) {
      throw new BackupError("NO_KEY", `${key} is encrypted`);
    }
    return super.read(key);
  }

  snapshot(second: number, revision: number, run: string | null = "a"): void {
    const name = snapshotName(msOf(second), revision);
    this.objects.set(name, Buffer.of());
    if (run !== null) {
      this.objects.set(baseMarkerName(name, run), Buffer.of());
    }
  }

  file(...seen: readonly Seen[]): ChangeFileEntry {
    const marks = seen.map(([second, revision, user]) => ({
      timeMs: msOf(second),
      revision,
      users: usersOf(user),
    }));
    for (const mark of marks) {
      while (this.#file.last < mark.revision) {
        this.#file.addRevision(this.#file.last + 1, Buffer.of());
      }
      this.#file.addMark(mark);
    }
    const { entry, bytes } = this.#file.encode(marks.at(-1)!, FACTS);
    this.objects.set(entry.name, bytes);
    this.#file = this.#file.next();
    return entry;
  }

  /** The next files belong to another run, which continues `after`. */
  fork(run: string, after: ChangeFileEntry): void {
    const place: Place = { timeline: 1, run, number: 0, parent: after.place };
    this.#file = new OpenFile(place, { revision: after.last, timeMs: after.untilMs });
  }

  /** Adds a file as release 0.3.0 wrote it. */
  oldFile(first: number, ...seen: readonly Seen[]): void {
    const marks = seen.map(([second, revision, user]) => ({
      timeMs: msOf(second),
      revision,
      users: usersOf(user),
    }));
    const { revision: last, timeMs } = marks.at(-1)!;
    const revisions = [first, last].map((one) => String(one).padStart(16, "0")).join("-");
    const head = { ...FACTS, first, last, marks, leases: [], history: null };
    const name = `changes/${revisions}-${compactTime(timeMs)}.000Z-w.changes`;
    this.objects.set(name, encodeChangeFile(head, []));
  }

  historiesFor(target: RestoreTarget): readonly [History, ...History[]] {
    return historiesFor(historiesOf(archiveIndexOf([...this.objects.keys()])), target);
  }

  /** `user` is null if the users are those of the snapshot. */
  async plan(
    target: RestoreTarget,
  ): Promise<{ revision: number; user: string | null; notes: readonly string[] }> {
    const [history] = this.historiesFor(target);
    const base = { ...snapshotsBefore(history, target)[0]!, clusterId: "c" };
    const request = { history, base, target, signal: new AbortController().signal };
    const { revision, users, notes } = await planRestore({ destination: this, key: "" }, request);
    return { revision, user: users && Buffer.from(users[0]!.key).toString(), notes };
  }
}

/** Its snapshot and its first file have revision 10, and it was observed up to second 2. */
function begun(): Archive {
  const archive = new Archive();
  archive.snapshot(0, 10);
  archive.file([0, 10, "ann"], [1, 10, "ann"], [2, 10, "ann"]);
  return archive;
}

describe("a restore to a time", () => {
  it("is refused from the first moment of an outage", async () => {
    const archive = begun();
    archive.file([60, 20, "ann"]);

    expect(await archive.plan(atTime(2))).toMatchObject({ revision: 10 });
    await expect(archive.plan(atTime(3))).rejects.toThrow("did not observe the cluster");
  });

  it("is refused early in an outage that the names of release 0.3.0 do not show", async () => {
    const archive = new Archive();
    archive.snapshot(0, 10, null);
    archive.oldFile(11, [1, 10, "ann"], [2, 10, "ann"]);
    archive.oldFile(11, [3, 11, "ann"], [5, 12, "ann"], [30, 20, "ann"]);

    expect(await archive.plan(atTime(4))).toEqual({ revision: 11, user: "ann", notes: [] });
    await expect(archive.plan(atTime(6))).rejects.toThrow("did not observe the cluster");
  });

  it("bridges a break of three seconds", async () => {
    const archive = begun();
    archive.file([5, 20, "ann"]);

    expect(await archive.plan(atTime(4))).toEqual({ revision: 10, user: "ann", notes: [] });
  });

  it("finds a time that the clock first skipped and then reached again", async () => {
    const archive = begun();
    archive.file([3600, 11, "ann"]);
    archive.file([10, 12, "bob"], [11, 13, "bob"], [12, 14, "bob"]);
    archive.file([4000, 15, "bob"]);

    expect(await archive.plan(atTime(11))).toEqual({ revision: 13, user: "bob", notes: [] });
  });
});

describe("the users of a restore", () => {
  it("are those after an outage, with a note, if the revision was written during it", async () => {
    const archive = begun();
    archive.file([60, 20, "bob"], [61, 30, "bob"]);

    expect(await archive.plan(atRevision(15))).toEqual({
      revision: 15,
      user: "bob",
      notes: [
        "revision 15 was written while the archiver was away, so the users are those of 2026-03-10T14:01:00Z, and leases without keys are those of 2026-03-10T14:00:02Z",
      ],
    });
    expect((await archive.plan(atRevision(20))).notes).toEqual([]);
    expect((await archive.plan(atRevision(25))).notes).toEqual([]);
  });

  it.each([NEWEST, atRevision(10), atTime(1)])(
    "include a change in the second of the snapshot ($kind)",
    async (target) => {
      const archive = new Archive();
      archive.snapshot(0.2, 10);
      archive.file([0.1, 10, "ann"]);
      archive.file([0.8, 10, "bob"]);

      expect(await archive.plan(target)).toMatchObject({ user: "bob" });
    },
  );

  it("are those of the snapshot if all marks are older", async () => {
    const archive = begun();
    archive.snapshot(30, 10);

    expect(await archive.plan(NEWEST)).toMatchObject({ user: null });
  });

  it.each([NEWEST, atRevision(10)])(
    "include a change after the clock was set back ($kind)",
    async (target) => {
      const archive = begun();
      archive.file([-60, 10, "bob"]);

      expect(await archive.plan(target)).toMatchObject({ user: "bob" });
    },
  );

  it("are not deleted as outdated after the clock was set back", () => {
    const archive = begun();
    archive.file([-60, 10, "bob"]);

    expect(outdatedFiles(archiveIndexOf([...archive.objects.keys()]), msOf(5)).files).toEqual([]);
  });
});

describe("a missing file without changes of keys", () => {
  it.each(["in a run", "before a child run"])("is noticed %s", async (where) => {
    const archive = begun();
    const quiet = archive.file([3, 10, "bob"], [4, 10, "ann"]);
    if (where === "before a child run") {
      archive.fork("b", quiet);
    }
    archive.file([5, 10, "ann"], [6, 11, "ann"]);
    archive.objects.delete(quiet.name);

    await expect(archive.plan(atTime(3))).rejects.toThrow("is missing");
    expect((await archive.plan(NEWEST)).notes).toEqual([
      expect.stringMatching(/is missing.*leases without keys/),
    ]);
    expect((await archive.plan(atTime(2))).notes).toEqual([]);
  });

  it("does not matter if it is older than the snapshot", async () => {
    const archive = begun();
    archive.objects.delete(archive.file([3, 10, "ann"]).name);
    archive.file([4, 10, "ann"], [5, 10, "ann"], [6, 11, "ann"]);
    archive.snapshot(4, 10);

    expect(await archive.plan(NEWEST)).toEqual({ revision: 11, user: "ann", notes: [] });
  });
});

describe("the newest state", () => {
  it.each([
    { endSecond: 4, runs: ["b"] },
    { endSecond: 61, runs: ["b", "a"] },
  ])("may come from a fork only if that lasted as long ($runs)", ({ endSecond, runs }) => {
    const archive = begun();
    const shared = archive.file([3, 11, "ann"]);
    archive.file([endSecond, 13, "ann"]);
    archive.fork("b", shared);
    archive.file([60, 12, "ann"]);
    archive.file([61.5, 13, "ann"]);

    expect(archive.historiesFor(NEWEST).map(({ files }) => files.at(-1)?.place.run)).toEqual(runs);
  });

  it("is refused if only an abandoned fork has all changes up to its revision", async () => {
    const archive = begun();
    const shared = archive.file([3, 11, "ann"]);
    archive.file([4, 13, "ann"]);
    archive.fork("b", shared);
    archive.objects.delete(archive.file([60, 12, "ann"]).name);
    archive.file([61, 13, "ann"]);

    await expect(archive.plan(NEWEST)).rejects.toThrow("revisions 12 to 12 are missing");
  });
});

describe("a file whose encryption key is missing", () => {
  it("is not needed after the target", async () => {
    const archive = begun();
    archive.file([3, 12, "ann"]);
    archive.locked.add(archive.file([4, 14, "bob"]).name);

    expect(await archive.plan(atRevision(12))).toEqual({
      revision: 12,
      user: "ann",
      notes: [expect.stringContaining("is encrypted")],
    });
    expect(await archive.plan(atRevision(11))).toEqual({ revision: 11, user: "ann", notes: [] });
    expect(await archive.plan(atTime(3))).toEqual({ revision: 12, user: "ann", notes: [] });
    await expect(archive.plan(atRevision(13))).rejects.toMatchObject({ code: "NO_KEY" });
    await expect(archive.plan(atTime(3.5))).rejects.toMatchObject({ code: "NO_KEY" });
  });

  it("is not needed before the snapshot", async () => {
    const archive = begun();
    archive.locked.add(archive.file([3, 12, "ann"]).name);
    archive.snapshot(4, 12);
    archive.file([5, 13, "ann"]);

    expect(await archive.plan(NEWEST)).toEqual({ revision: 13, user: "ann", notes: [] });
  });

  it("is needed for the newest state, even if no key has changed", async () => {
    const archive = begun();
    archive.locked.add(archive.file([3, 10, "bob"]).name);

    await expect(archive.plan(NEWEST)).rejects.toMatchObject({ code: "NO_KEY" });
  });
});
