import { mkdir, rm, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { listClusterFolders } from "../../../../../src/backup/cluster-folders.ts";
import { FolderDestination } from "../../../../../src/backup/folder-destination.ts";
import { snapshotName } from "../../../../../src/backup/snapshot-names.ts";
import { createTempFolder } from "../../../../support/temp-folder.ts";
import { runRaftctl } from "../in-fake-kubernetes.ts";

const DAY_MS = 86_400_000;

async function folderWith(names: readonly string[]): Promise<string> {
  const folder = await createTempFolder("raftctl-folders-");
  onTestFinished(() => rm(folder, { recursive: true }));
  for (const name of names) {
    await mkdir(dirname(join(folder, name)), { recursive: true });
    await writeFile(join(folder, name), "");
  }
  return folder;
}

it("shows the newest state of each folder that has backups", async () => {
  const folder = await folderWith([
    "archived/20260310T030000Z-40.snapshot",
    "archived/changes/0000000000000041-0000000000000077-20260310T040000.900Z-a_1_0_5.changes",
    "rewound/20260308T030000Z-900.snapshot",
    "rewound/20260309T030000Z-850.snapshot",
    "kept/kept-forever/20260302T030000Z-7.snapshot",
    "packed/20260301T030000Z-5.snapshot.gz",
    "other/notes.txt",
    "no id/20260311T030000Z-1.snapshot",
  ]);

  expect(await runRaftctl("snapshot", "folders", folder)).toEqual([
    0,
    `FOLDER     NEWEST BACKUP          REVISION
archived   2026-03-10T04:00:00Z   77
rewound    2026-03-09T03:00:00Z   850
kept       2026-03-02T03:00:00Z   7
packed     2026-03-01T03:00:00Z   5`,
  ]);
});

it("tells a folder that does not exist yet from one that cannot be listed", async () => {
  const folder = await folderWith(["file"]);

  expect(await runRaftctl("snapshot", "folders", `${folder}/new/`, "--json")).toEqual([
    0,
    '{"folders":[],"omitted":0}',
  ]);
  expect((await runRaftctl("snapshot", "folders", `${folder}/file/`, "--json"))[0]).toBe(78);
});

it("fits a termination message, and never leaves out the highest revision", async () => {
  const names = Array.from({ length: 50 }, (_, at) => {
    const revision = at === 0 ? 2 ** 48 : 2 ** 47;
    return `${String(at).padStart(64, "0")}/${snapshotName(at * DAY_MS, revision)}`;
  });

  const [, text] = await runRaftctl("snapshot", "folders", await folderWith(names), "--json");

  const { folders, omitted } = JSON.parse(text);
  expect(text.length).toBeLessThan(4096);
  expect([folders[0].time, folders.at(-1).revision, omitted]).toEqual([
    "1970-02-19T00:00:00Z",
    2 ** 48,
    30,
  ]);
});

it("does not take a folder for the newest because a clock was ahead", async () => {
  const destination = new FolderDestination("");
  destination.listing = async function* () {
    yield { key: `ahead/${snapshotName(900 * DAY_MS, 5)}`, storedMs: DAY_MS, isCold: false };
    yield { key: `right/${snapshotName(2 * DAY_MS, 9)}`, storedMs: 2 * DAY_MS, isCold: false };
  };

  expect(await listClusterFolders({ destination, key: "" })).toMatchObject([
    { clusterID: "right" },
    { clusterID: "ahead" },
  ]);
});
