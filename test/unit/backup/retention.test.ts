import { utimes } from "node:fs/promises";
import { describe, expect, it, vi } from "vitest";
import { keysIn, onePiece } from "../../../src/backup/backup-destination.ts";
import { BackupError, type BackupErrorCode } from "../../../src/backup/backup-error.ts";
import { FolderDestination } from "../../../src/backup/folder-destination.ts";
import { pruneFolder, snapshotName } from "../../../src/backup/retention.ts";
import { baseMarkerName } from "../../../src/backup/snapshot-names.ts";
import { inKeptFolder } from "../../../src/utils/kept-backups.ts";
import { MapDestination } from "../../simulation/archive/world.ts";
import { createTestFolder } from "../../support/test-folder.ts";

const DAY_MS = 86_400_000;
const NOW_MS = Date.parse("2026-03-10T03:00:00Z");

/** A folder with one snapshot for each of these ages in days, and a user's own file. */
async function folderOf(agesDays: readonly number[]): Promise<FolderDestination> {
  const root = await createTestFolder("retention-");
  const destination = new FolderDestination(root);
  const names = agesDays.map((days) => snapshotName(NOW_MS - days * DAY_MS, 100 - days));
  for (const name of [...names, "mine.snapshot", "other/20200101T000000Z-1.snapshot"]) {
    await destination.write(
      `a/${name}`,
      (async function* () {
        yield await Promise.resolve(Buffer.from(name));
      })(),
    );
  }
  for (const [at, name] of names.entries()) {
    await setStored(destination, `a/${name}`, agesDays[at]!);
  }
  return destination;
}

async function setStored(destination: FolderDestination, key: string, days: number): Promise<void> {
  const time = new Date(NOW_MS - days * DAY_MS);
  await utimes(destination.locationOf(key), time, time);
}

async function agesIn(destination: FolderDestination): Promise<readonly number[]> {
  const found = (await keysIn(destination, "a/")).map((key) => /Z-(\d+)/.exec(key)?.[1]);
  return found.flatMap((revision) => (revision === undefined ? [] : [100 - Number(revision)]));
}

describe("pruneFolder", () => {
  it.each([
    [{ keep: 3, keepDays: Infinity }, [2, 1, 0]],
    [{ keep: Infinity, keepDays: 4 }, [4, 2, 1, 0]],
    [{ keep: 3, keepDays: 1 }, [1, 0]],
    [{ keep: 1, keepDays: 1 }, [0]],
    [{ keep: 9, keepDays: 99 }, [10, 5, 4, 2, 1, 0]],
  ])("leaves with %o the snapshots of %o days ago", async (limits, left) => {
    const destination = await folderOf([10, 5, 4, 2, 1, 0]);
    const key = `a/${snapshotName(NOW_MS, 100)}`;

    const { oldest } = await pruneFolder(destination, { key, ...limits, nowMs: NOW_MS });

    expect(await agesIn(destination)).toEqual([...left, 99]);
    expect(oldest).toContain(`Z-${100 - (left[0] ?? 0)}.snapshot`);
    expect(await keysIn(destination, "a/")).toContain("a/mine.snapshot");
  });

  describe("with snapshots that have no hash, so that they may be unchecked", () => {
    const key = `a/${snapshotName(NOW_MS, 100)}`;

    async function prune(limits: { readonly keep: number; readonly keepDays: number }) {
      const destination = await folderOf([5, 4, 3, 2, 1, 0]);
      await destination.write(
        `a/${snapshotName(NOW_MS - 2 * DAY_MS, 98)}.hash`,
        onePiece(Buffer.of()),
      );
      const read: number[] = [];
      const isIntact = (one: string): Promise<boolean> => {
        read.push(100 - Number(/Z-(\d+)/.exec(one)?.[1]));
        return Promise.resolve(![1, 5].includes(read.at(-1) ?? 0));
      };
      const pruned = await pruneFolder(destination, { key, ...limits, nowMs: NOW_MS, isIntact });
      return { ...pruned, read, left: [...new Set(await agesIn(destination))].slice(0, -1) };
    }

    it("keeps an older snapshot for each that is not intact, and says so", async () => {
      const { left, read, refusal } = await prune({ keep: 3, keepDays: Infinity });

      expect(left).toEqual([3, 2, 1, 0]);
      expect(read).toEqual([1, 3]);
      expect(refusal).toContain("Z-99.snapshot could not be checked, so an older snapshot is kept");
    });

    it.each([
      [{ keep: 1, keepDays: Infinity }, [0]],
      [{ keep: Infinity, keepDays: 3 }, [3, 2, 1, 0]],
      [{ keep: 9, keepDays: Infinity }, [5, 4, 3, 2, 1, 0]],
    ])("reads none with %o, where no deletion depends on them", async (limits, expected) => {
      expect(await prune(limits)).toMatchObject({ left: expected, read: [], refusal: null });
    });
  });

  describe("with snapshots that cannot be deleted", () => {
    const keyAt = (days: number): string => `a/${snapshotName(NOW_MS - days * DAY_MS, 100 - days)}`;
    const request = { key: keyAt(0), keep: 1, keepDays: 99, nowMs: NOW_MS };

    /** Returns a folder of snapshots with hashes, and a view in which some deletions fail. */
    async function failing(code: BackupErrorCode, isFailing: (key: string) => boolean) {
      const destination = await folderOf([4, 3, 2, 1, 0]);
      for (const days of [4, 3, 2, 1, 0]) {
        await destination.write(`${keyAt(days)}.hash`, onePiece(Buffer.of()));
      }
      const view = {
        listing: destination.listing.bind(destination),
        delete: (key: string) =>
          isFailing(key) ? Promise.reject(new BackupError(code, "no")) : destination.delete(key),
      };
      return { destination, view };
    }

    it("keeps one under a hold with its hash, and goes on", async () => {
      const { destination, view } = await failing("DENIED", (key) => key === keyAt(3));

      expect(await pruneFolder(view, request)).toEqual({ oldest: keyAt(3), refusal: "no" });
      expect(await agesIn(destination)).toEqual([3, 3, 0, 0, 99]);
    });

    it("stops at an outage, and deletes the hash that it has left the next time", async () => {
      const { destination, view } = await failing("UNAVAILABLE", (key) => key.endsWith(".hash"));

      expect(await pruneFolder(view, request)).toEqual({ oldest: keyAt(3), refusal: "no" });
      expect(await agesIn(destination)).toEqual([4, 3, 3, 2, 2, 1, 1, 0, 0, 99]);
      await pruneFolder(destination, request);
      expect(await agesIn(destination)).toEqual([0, 0, 99]);
    });

    it("leaves the hash of a kept snapshot that is being released", async () => {
      const destination = await folderOf([0]);
      for (const key of [`${keyAt(4)}.hash`, inKeptFolder(keyAt(4))]) {
        await destination.write(key, onePiece(Buffer.of()));
      }

      await pruneFolder(destination, request);

      expect(await keysIn(destination, keyAt(4))).toEqual([`${keyAt(4)}.hash`]);
    });

    it("gives up after 100 refusals", async () => {
      const names = Array.from(
        { length: 150 },
        (_, at) => `a/${snapshotName(NOW_MS - at * 1000, 1)}`,
      );
      const destination = new MapDestination(new Map(names.map((name) => [name, Buffer.of()])));
      const refuse = vi
        .spyOn(destination, "delete")
        .mockRejectedValue(new BackupError("DENIED", "no"));

      const { refusal } = await pruneFolder(destination, { ...request, key: names[0]! });

      expect(refusal).toContain("100 deletions failed");
      expect(refuse).toHaveBeenCalledTimes(100);
    });
  });

  it.each([
    { keep: 1, keepDays: Infinity },
    { keep: Infinity, keepDays: 1 },
  ])("spares the snapshots of an archive with %o, and says why", async (limits) => {
    const destination = await folderOf([10, 5, 4, 3, 2, 0]);
    const nameAt = (days: number): string => snapshotName(NOW_MS - days * DAY_MS, 100 - days);
    const revisions = "0000000000000091-0000000000000092";
    const archive = [
      // Release 0.3.0 wrote this file eight days ago, and it continues the oldest snapshot.
      `a/changes/${revisions}-20260302T030000.000Z-w.changes`,
      ...[4, 2].map((days) => `a/${baseMarkerName(nameAt(days), "wr1")}`),
    ];
    for (const name of archive) {
      await destination.write(name, onePiece(Buffer.of(1)));
    }
    const request = { key: `a/${nameAt(0)}`, ...limits, nowMs: NOW_MS };

    expect(await pruneFolder(destination, request)).toEqual({
      oldest: `a/${nameAt(10)}`,
      refusal: expect.stringContaining("3 snapshots belong to an archive") as string,
    });
    const left = await keysIn(destination, "a/");
    expect(left.filter((key) => key.startsWith("a/2"))).toEqual(
      [10, 4, 2, 0].map((days) => `a/${nameAt(days)}`),
    );
    expect(left).toEqual(expect.arrayContaining(archive));
  });

  /** Prunes the snapshots that are given by age and revision; the first is the new one. */
  async function revisionsLeft(
    snapshots: readonly (readonly [days: number, revision: number, suffix?: string])[],
    keep: number,
  ): Promise<readonly string[]> {
    const destination = await folderOf([]);
    const keys = snapshots.map(
      ([days, revision]) => `b/${snapshotName(NOW_MS - days * DAY_MS, revision)}`,
    );
    for (const [at, key] of keys.entries()) {
      for (const suffix of new Set(["", snapshots[at]?.[2] ?? ""])) {
        await destination.write(`${key}${suffix}`, onePiece(Buffer.of(1)));
      }
    }
    await pruneFolder(destination, { key: keys[0]!, keep, keepDays: 99, nowMs: NOW_MS });
    return (await keysIn(destination, "b/")).map((key) => key.replace(/.*Z-|\.snapshot/g, ""));
  }

  it("never deletes the new one, though the clock was set back", async () => {
    expect(
      await revisionsLeft(
        [
          [30, 9],
          [0, 8],
        ],
        1,
      ),
    ).toEqual(["9"]);
  });

  it("keeps the newest in time after a restore, whatever the abandoned revisions are", async () => {
    const snapshots = [
      [0, 4, ".rewound"],
      [1, 3, ".rewound"],
      [2, 2, ".rewound"],
      [3, 90],
    ] as const;
    expect(await revisionsLeft(snapshots, 2)).toEqual(["3", "3.rewound", "4", "4.rewound"]);
  });

  it("keeps the highest revision if the new snapshot is from a member that lags", async () => {
    expect(
      await revisionsLeft(
        [
          [0, 8],
          [1, 9],
          [2, 7],
        ],
        1,
      ),
    ).toEqual(["9", "8"]);
  });

  it("lets no snapshot from the future push out others after a rollback", async () => {
    const snapshots = [
      [0, 4, ".rewound"],
      [1, 3, ".rewound"],
      [-9, 2, ".rewound"],
      [3, 90],
    ] as const;
    const left = await revisionsLeft(snapshots, 2);
    expect(left).toContain("3");
    expect(left).not.toContain("90");
  });

  it("does not prefer an old snapshot whose time is in the future", async () => {
    expect(
      await revisionsLeft(
        [
          [0, 9],
          [1, 8],
          [-5, 2],
        ],
        2,
      ),
    ).toEqual(["8", "9"]);
  });
});

describe("pruneFolder with wrong clocks", () => {
  /** A snapshot's revision, and its age in days by its name and by the destination's clock. */
  type Aged = readonly [revision: number, named: number, stored: number];

  /** Prunes after the last snapshot was saved, at the time in its name. */
  async function prune(
    snapshots: readonly Aged[],
    limits: { readonly keep?: number; readonly keepDays?: number },
  ): Promise<{ readonly deleted: readonly string[]; readonly refusal: string | null }> {
    const destination = await folderOf([]);
    let [key, nowMs] = ["", 0];
    for (const [revision, named, stored] of snapshots) {
      nowMs = NOW_MS - named * DAY_MS;
      key = `b/${snapshotName(nowMs, revision)}`;
      await destination.write(key, onePiece(Buffer.of(1)));
      await setStored(destination, key, stored);
    }
    const deleted: string[] = [];
    const { refusal, oldest } = await pruneFolder(destination, {
      keep: Infinity,
      keepDays: Infinity,
      ...limits,
      key,
      nowMs,
      onDeleted: (old, why) => deleted.push(`${old.replace(/.*Z-|\.snapshot/g, "")}: ${why}`),
    });
    const left = await keysIn(destination, "b/");
    expect([left.length, left[0]]).toEqual([snapshots.length - deleted.length, oldest]);
    return { deleted, refusal };
  }

  const right = (revision: number, days: number): Aged => [revision, days, days];

  it("deletes only what is really old if this machine's clock is a year ahead", async () => {
    const snapshots = [right(1, 9), right(2, 2), right(3, 1), [4, -365, 0]] as const;
    expect(await prune(snapshots, { keepDays: 7 })).toEqual({
      deleted: ["1: it is older than 7 days"],
      refusal: expect.stringContaining("does not confirm that 2 snapshots are older") as string,
    });
  });

  it.each<readonly [string, readonly Aged[]]>([
    ["the destination's clock jumps ahead", [right(1, 2), right(2, 1), [3, 0, -365]]],
    ["this machine's clock is behind", [right(1, 2), right(2, 1), [3, 365, 0]]],
    ["both clocks are behind", [right(1, 2), right(2, 1), right(3, 365)]],
    ["an earlier machine's clock was behind", [[1, 365, 2], right(2, 1), right(3, 0)]],
    ["the destination's clock was behind", [[1, 2, 365], right(2, 1), right(3, 0)]],
  ])("deletes nothing by age if %s", async (_, snapshots) => {
    expect((await prune(snapshots, { keepDays: 7 })).deleted).toEqual([]);
  });

  it.each<readonly [string, Aged]>([
    ["its name", [5, -365, 9]],
    ["its name and its stored time", right(5, -365)],
  ])("deletes in its turn a snapshot that has %s in the future", async (_, future) => {
    // The cluster is idle, so all revisions are equal.
    const snapshots = [future, right(5, 8), right(5, 1), right(5, 0)];
    expect((await prune(snapshots, { keepDays: 7 })).deleted).toHaveLength(2);
    const busy = [future, right(6, 8), right(7, 1), right(8, 0)];
    expect((await prune(busy, { keep: 3 })).deleted).toEqual(["5: it is not among the newest 3"]);
  });

  it.each<readonly [string, Aged]>([
    ["name", [3, 365, 1]],
    ["stored time", [3, 1, 365]],
  ])("counts a snapshot as recent whose %s is a year behind", async (_, behind) => {
    const snapshots = [right(1, 3), right(2, 2), behind, right(4, 0)];
    const { deleted } = await prune(snapshots, { keep: 2 });
    expect(deleted.map((text) => text[0])).toEqual(["1", "2"]);
  });

  it("deletes a snapshot from the future in its turn in a folder that was copied", async () => {
    const snapshots = [[2, -360, 0.1], [3, 3, 0.1], [4, 2, 0.1], [5, 1, 0.1], right(6, 0)] as const;
    const { deleted } = await prune(snapshots, { keep: 2 });
    expect(deleted.map((text) => text[0])).toEqual(["2", "3", "4"]);
  });

  it("keeps the order of the names in a folder that was copied", async () => {
    const snapshots = [[1, 3, 0.1], [2, 2, 0.2], [3, 1, 0.3], right(4, 0)] as const;
    const { deleted } = await prune(snapshots, { keep: 2 });
    expect(deleted.map((text) => text[0])).toEqual(["1", "2"]);
  });
});
