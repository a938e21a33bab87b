import { execFileSync } from "node:child_process";
import { mkdir, mkdtemp, readdir, readFile, rename, rm, utimes, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { Encrypter, generateIdentity, identityToRecipient } from "age-encryption";
import { assert, beforeEach, describe, expect, it, onTestFinished } from "vitest";
import { snapshotFile } from "../../../../../src/api/maintenance/snapshot-file.ts";
import { ownersIn } from "../../../../../src/backup/adapters/snapshot-owners.ts";
import { changeFileEntry } from "../../../../../src/backup/archive/archive-index.ts";
import { joinPieces } from "../../../../../src/backup/backup-destination.ts";
import { FolderDestination } from "../../../../../src/backup/folder-destination.ts";
import { pruneFolder } from "../../../../../src/backup/retention.ts";
import { snapshotName } from "../../../../../src/backup/snapshot-names.ts";
import { restoredFromIn } from "../../../../../src/operator/crd/restored-from.ts";
import { createWorld, ROOMY, write } from "../../../../simulation/archive/scenes.ts";
import { FOLDER, Writer } from "../../../../simulation/archive/writer.ts";
import { KvDriver, put } from "../../../../support/kv-driver.ts";
import { RaftctlProcess } from "../../../../support/raftctl-process.ts";
import { runRaftctl } from "../in-fake-kubernetes.ts";
import { createTempFolder } from "../../../../support/temp-folder.ts";

const { signal } = new AbortController();
const at = (hour: number): number => Date.parse(`2026-03-10T0${hour}:00:00Z`);

let root: string;
let folder: string;

beforeEach(async () => {
  root = await createTempFolder("saved-folder-");
  folder = join(root, "b/");
  await mkdir(join(folder, "changes"), { recursive: true });
  return () => rm(root, { recursive: true });
});

/** Saves a snapshot with its hash. Snapshots with the same value are states of one history. */
async function save(hour: number, revision: number, value = "v", clusterId = "c"): Promise<string> {
  const kv = new KvDriver();
  while (kv.machine.revision() < revision) {
    await kv.done(put(`k${kv.machine.revision()}`, value));
  }
  const { chunks } = kv.machine.openSnapshot({ chunkBytesMax: 1 << 16, signal });
  const header = { program: "1", formatVersion: 6, clusterId, revision };
  const bytes = await joinPieces(snapshotFile(header, chunks));
  const name = snapshotName(at(hour), revision);
  await writeFile(join(folder, name), bytes);
  const answer = await kv.machine.hashInTurns(revision, { signal });
  assert(answer.type !== "rejected");
  await writeFile(join(folder, `${name}.hash`), `${answer.hash}\n`);
  return name;
}

function shell(script: string): void {
  execFileSync("sh", ["-ec", script], { cwd: folder });
}

async function restore(...args: readonly string[]): Promise<readonly [number, string]> {
  const volume = await mkdtemp(join(root, "volume-"));
  const keeps = args.some((arg) => arg.startsWith("--raise")) ? [] : ["--keep-revision"];
  return await runRaftctl("snapshot", "restore", folder, `--data-dir=${volume}`, ...keeps, ...args);
}

/** Checks that a restore of the newest state is refused, and runs the command that it suggests. */
async function restoreDespite(doubt: string): Promise<readonly [number, string]> {
  const [code, text] = await restore();
  expect([code, text]).toEqual(failed(78, doubt));
  return await runRaftctl(...(text.split("run: raftctl ")[1] ?? "").split(" "));
}

const restored = (revision: number): unknown => [
  0,
  expect.stringContaining(`holds revision ${revision}:`),
];
const failed = (code: number, text: string): unknown => [code, expect.stringContaining(text)];

/** Checks that restore, verify and backups agree on the newest state. Returns what they print. */
async function expectNewest(revision: number, ...args: readonly string[]): Promise<string[]> {
  const results = [
    await restore(...args),
    await runRaftctl("snapshot", "verify", folder, ...args),
    await runRaftctl("backups", folder, "--json", ...args),
  ];
  expect(results).toEqual([
    restored(revision),
    [0, expect.stringMatching(`hash at revision ${revision}$`)],
    [0, expect.stringMatching(`"newest":\\{[^}]*"untilRevision":${revision}\\}`)],
  ]);
  return results.map(([, text]) => text);
}

async function keepOnly(name: string, clusterId = "c"): Promise<string | null> {
  const destination = new FolderDestination(folder);
  const ownerOf = ownersIn({ destination, key: "" }, clusterId);
  const request = { key: name, keep: 1, keepDays: Infinity, nowMs: at(9), ownerOf };
  return (await pruneFolder(destination, request)).refusal;
}

/** Fills the folder with an archive of two timelines, and returns their last revisions. */
async function archiveTwoTimelines(): Promise<Record<"first" | "second", number>> {
  const world = createWorld(1);
  const writer = new Writer(world, ROOMY);
  onTestFinished(() => writer.kill());
  await write(world, 8);
  const { stepCount, clusterId } = world.cluster;
  await write(world, 8);
  await world.time.advance(8000);
  const first = world.cluster.revision;
  world.cluster.endedMs = world.time.now();
  world.cluster = await world.cluster.copyAt(stepCount, clusterId);
  await world.time.advance(20_000);
  for (const [key, bytes] of world.bucket) {
    await writeFile(join(folder, key.slice(FOLDER.length)), bytes);
  }
  return { first, second: world.cluster.revision };
}

describe("the newest backup of a folder", () => {
  it("has the highest revision if a later snapshot is from a member that lagged", async () => {
    await save(1, 3);
    await save(2, 6);
    const lagging = await save(3, 4);
    for (const text of await expectNewest(6)) {
      expect(text.split("is an earlier state of the history")).toHaveLength(2);
    }

    await keepOnly(lagging);

    expect((await readdir(folder)).filter((name) => name.endsWith(".snapshot"))).toHaveLength(2);
    await expectNewest(6);
  });

  it("is the latest in time if the higher revision is from another history", async () => {
    await save(2, 6, "abandoned");
    await save(3, 4);
    await expectNewest(4);
  });

  it("is in doubt while another cluster has a later snapshot in a subfolder", async () => {
    const foreign = await save(2, 6, "v", "other");
    shell(`mkdir -p other-clusters/other; mv ${foreign}* other-clusters/other`);
    await save(1, 3);
    expect(await restoreDespite("other-clusters/ has a later snapshot")).toEqual(restored(3));

    await save(3, 4);
    await expectNewest(4);
  });

  it("is a snapshot if changes/ was removed under a running archiver", async () => {
    await save(1, 3);
    const writeChanges = async (number: number): Promise<void> => {
      const place = { timeline: 1, run: "w", number, parent: null };
      const { name } = changeFileEntry({
        first: 8,
        last: 9,
        sinceMs: at(2),
        untilMs: at(2),
        place,
      });
      await writeFile(join(folder, name), "");
    };
    await writeChanges(5);
    const removed = "the archive reached revision 9 (2026-03-10T02:00:00Z), but";
    expect(await restoreDespite(removed)).toEqual(restored(3));
    for (const command of [["backups"], ["snapshot", "verify"]]) {
      expect(await runRaftctl(...command, folder)).toEqual([0, expect.stringContaining(removed)]);
    }
    expect((await restore("--to-revision=9"))[0]).toBe(78);

    // A timeline that has just begun may mean that the snapshot is from an abandoned history.
    await writeChanges(0);
    expect(await restore()).toEqual(failed(78, "has no snapshot yet"));
  });
});

it("does not take a snapshot for the newest state if later change files are lost", async () => {
  const name = await save(1, 3);
  shell(`touch changes/${name}.w.base changes/20260310T020000Z.w.1.uploaded`);
  const warning = /warning: files of the archive .* the change file of 2026-03-10T02:00:00Z/;

  expect(await restoreDespite("change files of a later time are missing")).toEqual(restored(3));
  expect(await runRaftctl("backups", folder)).toEqual([0, expect.stringMatching(warning)]);

  await save(3, 4);
  expect(await restore()).toEqual(restored(4));
});

it("restores the timeline that --timeline names", async () => {
  const { first, second } = await archiveTwoTimelines();
  expect(first).toBeGreaterThan(second);

  expect(await restore()).toEqual(restored(second));
  expect(await restore("--timeline", "2")).toEqual(restored(second));
  expect(await restore("--timeline", "1")).toEqual(restored(first));
  expect(await restore("--timeline=1", `--to-revision=${second}`)).toEqual([
    0,
    expect.stringMatching(`from timeline 1;[^]*holds revision ${second}:`),
  ]);
  expect((await restore("--timeline=2", `--to-revision=${first}`))[0]).toBe(78);
  expect(await restore("--timeline=3")).toEqual(failed(78, "the folder has the timelines 2, 1"));
  const file = join(folder, await save(1, 2));
  expect(await runRaftctl("snapshot", "restore", file, "--timeline=1")).toEqual(
    failed(64, "--timeline is for a folder"),
  );
});

describe("--raise-revision-above", () => {
  const revisionIn = ([, text]: readonly [number, string]): number =>
    Number(/continues at revision (\d+)/.exec(text)?.[1]);

  it("continues a billion above the given revision", async () => {
    await save(1, 3);
    expect(revisionIn(await restore("--raise-revision-above=260000000000000"))).toBe(26e13 + 1e9);
    expect(await restore("--raise-revision-above=0", "--bump-revision=1")).toEqual(
      failed(64, "give only one"),
    );
  });

  it("is also read from a Job's environment, where it overrides --bump-revision", async () => {
    const file = join(folder, await save(1, 3));
    const raftctl = await RaftctlProcess.create("");
    const args = ["snapshot", "restore", file, `--data-dir=${join(root, "job")}`];
    const environment = { RAFTCTL_RAISE_REVISION_ABOVE: String(26e13) };
    const { stdout } = await raftctl.start([...args, "--bump-revision=1"], environment).finished;
    expect(stdout).toContain(`continues at revision ${26e13 + 1e9},`);
  });

  it("gives each restore its own revisions, but lets a Job repeat one on its volume", async () => {
    await save(1, 3);
    const same = ["snapshot", "restore", folder, `--data-dir=${join(root, "same")}`];
    const first = revisionIn(await runRaftctl(...same));

    expect(revisionIn(await restore("--raise-revision-above=0"))).toBeGreaterThan(first);
    expect(revisionIn(await runRaftctl(...same, "--raise-revision-above=0"))).toBe(first);
    expect(await runRaftctl(...same, `--raise-revision-above=${first}`)).toEqual(
      failed(78, "is not empty"),
    );
  });
});

describe("compressed files in a folder", () => {
  it.each([
    "gzip -r .",
    "for f in *-5.snapshot; do python3 -m zipfile -c $f.zip $f; rm $f; done",
    "for f in *-5.snapshot; do python3 -m zipfile -c $f.zip $f; rm $f; gzip $f.zip; done",
    "for f in *-5.snapshot; do gzip <$f | head -c 20 >$f.gz; done",
  ])("are used after: %s", async (script) => {
    await save(1, 3);
    await save(2, 5);
    shell(script);
    await expectNewest(5);
  });

  it("are restored by a printed command that names the given key", async () => {
    await save(1, 5);
    const key = join(root, "backup.key");
    await writeFile(key, await generateIdentity());

    const [, text] = await runRaftctl("backups", folder, "--encryption-key", key);

    expect(text).toContain(`--to-time 2026-03-10T01:00:01Z --encryption-key ${key}`);
  });

  it("may be a whole archive", async () => {
    const { first } = await archiveTwoTimelines();
    const listed = await runRaftctl("backups", folder);
    shell("gzip -r .");

    expect(await runRaftctl("backups", folder)).toEqual(listed);
    expect(await restore("--timeline=1")).toEqual(restored(first));
  });

  it("need their key, and are not replaced by an older backup", async () => {
    await save(1, 3);
    const path = join(folder, await save(2, 5));
    const identity = await generateIdentity();
    await writeFile(join(root, "key"), identity);
    const encrypter = new Encrypter();
    encrypter.addRecipient(await identityToRecipient(identity));
    await writeFile(path, await encrypter.encrypt(await readFile(path)));
    shell("gzip *-5.snapshot");

    expect(await restore()).toEqual(failed(78, "-5.snapshot.gz is encrypted"));
    await expectNewest(5, `--encryption-key=${join(root, "key")}`);
  });

  it("are reported if they are damaged or in another format", async () => {
    await save(1, 3);
    const name = await save(2, 5);
    shell(`gzip <${name} | head -c 60 >${name}.gz; rm ${name}`);
    expect(await restore()).toEqual(failed(78, `${name}.gz is damaged`));

    shell(`mv ${name}.gz ${name}.zst`);
    expect(await restore()).toEqual(failed(78, `${name}.zst is needed, but only gzip and zip`));
    const [, text] = await runRaftctl("backups", folder);
    expect(text).toContain("the file of 2026-03-10T02:00:00Z is compressed in another format");
    expect(text).toContain("--to-time 2026-03-10T01:00:01Z");
  });

  it("are neither counted nor deleted by --keep, and keep their hashes", async () => {
    const [first, second] = [await save(1, 2), await save(2, 3), await save(3, 4)];
    const last = await save(4, 5);
    shell(`gzip ${first}; gzip -k ${second}`);

    await keepOnly(last);

    expect((await readdir(folder)).sort()).toEqual([
      ...[first, second].flatMap((name) => [`${name}.gz`, `${name}.hash`]),
      last,
      `${last}.hash`,
      "changes",
    ]);
  });
});

it.each([
  ["rm -r ../b", "does not exist: check the path"],
  ["true", "is empty"],
  ["touch demo.snapshot.gz", "give the file instead of its folder"],
  ["mkdir id; touch id/20260310T030000Z-1.snapshot", "/b/id/"],
])("says why there is no snapshot after: %s", async (script, text) => {
  shell(script);

  expect(await restore()).toEqual(failed(78, text));
  expect(await runRaftctl("snapshot", "verify", folder)).toEqual(failed(78, text));
  expect(await runRaftctl("backups", folder)).toEqual(failed(1, text));
});

it.each([[[]], [["--to-revision=2"]], [["--raise-revision-above=0"]]])(
  "a restore with %j tells the operator which cluster the backup is from",
  async (args) => {
    const file = join(folder, await save(1, 3));
    const volume = `--data-dir=${join(root, "volume")}`;

    const [, output] = await runRaftctl("snapshot", "restore", file, volume, ...args);

    expect(restoredFromIn(output), output).toBe("c");
  },
);

describe("--keep", () => {
  const snapshots = async (): Promise<string[]> =>
    (await readdir(folder)).filter((name) => name.endsWith(".snapshot")).sort();

  it("deletes only the snapshots of the cluster that is saved", async () => {
    const others = [await save(1, 2, "v", "other"), await save(2, 3, "v", "other")];
    await save(3, 4);
    const last = await save(4, 5);

    expect(await keepOnly(last)).toContain("another cluster saved 2 snapshots");
    expect(await snapshots()).toEqual([...others, last]);
  });

  it("deletes an unreadable snapshot only if a claim or the folder's name covers it", async () => {
    const names = [await save(1, 2), await save(2, 3), await save(3, 4), await save(4, 5)];
    const [before, first, , last = ""] = names;
    for (const [hour, name] of names.entries()) {
      shell(`echo x >${name}; touch -d @${at(hour + 1) / 1000} ${name}`);
      shell(`touch -d @${at(hour + 1) / 1000 + 2} ${name}.hash`);
    }
    expect(await keepOnly(last)).toContain("3 snapshots up to");

    shell(`touch -d @${at(2) / 1000 + 1} 1-c.cluster`);
    await keepOnly(last, "other");
    expect(await snapshots()).toContain(first);
    expect(await keepOnly(last)).toContain(`${before} cannot be read`);
    expect(await snapshots()).toEqual([before, last]);

    expect(await keepOnly(last, "b")).toBeNull();
    expect(await snapshots()).toEqual([last]);
  });

  it.each(["kept-forever", "kept-forever/.", "kept-forever//", "link", "link/"])(
    "is refused for the kept snapshots in %s, and so is an archive",
    async (path) => {
      shell("mkdir kept-forever; ln -s kept-forever link");
      expect(await runRaftctl("snapshot", "save", `${folder}${path}`, "--keep=1")).toEqual(
        failed(64, "deletes no others"),
      );
      expect(await runRaftctl("archive", `${folder}${path}`)).toEqual(failed(64, "kept forever"));
    },
  );
});

describe("a snapshot from a wrong clock", () => {
  const YEAR_MS = 365 * 86_400_000;

  /** The values differ, so comparing keys cannot tell the order, as after a compaction. */
  async function saveAt(
    revision: number,
    namedMs: number,
    storedMs: number,
    clusterId = "c",
  ): Promise<void> {
    const saved = join(folder, await save(1, revision, `v${revision}`, clusterId));
    const path = join(folder, snapshotName(namedMs, revision));
    await rename(saved, path);
    await rename(`${saved}.hash`, `${path}.hash`);
    await utimes(path, new Date(storedMs), new Date(storedMs));
  }

  it.each([
    ["only its name is", 0],
    ["its modification time is also", YEAR_MS],
  ])("is not taken for the newest if %s in the future", async (_, aheadMs) => {
    const nowMs = Date.now();
    await saveAt(3, nowMs + YEAR_MS, nowMs - 20_000 + aheadMs);
    await expectNewest(3);
    await saveAt(5, nowMs - 10_000, nowMs - 10_000);
    await expectNewest(5);
  });

  it.each([
    ["", -20_000],
    [" and a copy of the folder", 0],
  ])("is not taken for the newest after a restore%s", async (_, storedMs) => {
    const nowMs = Date.now();
    await saveAt(3, nowMs + YEAR_MS, nowMs + storedMs);
    for (const text of await expectNewest(3)) {
      expect(text).toContain("is in the future");
    }
    await saveAt(5, nowMs - 10_000, nowMs - 10_000, "restored");
    for (const text of await expectNewest(5)) {
      expect(text).toContain("comes from a wrong clock");
    }
  });

  it("is not taken for the newest in a copy if a rollback has abandoned it", async () => {
    const nowMs = Date.now();
    await saveAt(5, nowMs + YEAR_MS, nowMs);
    await saveAt(3, at(2), nowMs, "restored");
    await writeFile(join(folder, `${snapshotName(at(2), 3)}.rewound`), "5\n");
    await expectNewest(3);
  });

  it("is only restored on request if another cluster's snapshot was stored later", async () => {
    await saveAt(3, at(3), at(3));
    await saveAt(5, at(4) - YEAR_MS, at(4), "other");

    expect(await restoreDespite("of cluster other was stored later")).toEqual(restored(3));
  });

  it("is only restored on request if a rollback may be later than its future time", async () => {
    const nowMs = Date.now();
    await saveAt(5, nowMs + 2 * YEAR_MS, nowMs + 2 * YEAR_MS);
    await saveAt(5, nowMs + YEAR_MS, nowMs + YEAR_MS, "restored");
    await writeFile(join(folder, `${snapshotName(nowMs + YEAR_MS, 5)}.rewound`), "6\n");

    // The revision does not tell the two apart, so the suggestion names the file.
    expect(await restoreDespite("another backup may be newer")).toEqual([
      0,
      expect.not.stringContaining("found revision"),
    ]);
  });

  it("is taken for the newest although its name is a year behind", async () => {
    await saveAt(3, at(2), at(2));
    await saveAt(5, at(3) - YEAR_MS, at(3));
    await expectNewest(5);
  });
});
