import { readdir, utimes, writeFile } from "node:fs/promises";
import { generateHybridIdentity } from "age-encryption";
import { expect, it, onTestFinished } from "vitest";
import { parseSnapshotName } from "../../../src/backup/snapshot-names.ts";
import { RaftCluster } from "../../support/raft-cluster.ts";
import { SnapshotShell } from "./snapshot-shell.ts";

const YEAR_MS = 365 * 86_400_000;

it("keeps the backups if this machine and its disk disagree with the member's clock", async () => {
  const shell = await SnapshotShell.withCluster();
  const snapshots = async (): Promise<string[]> =>
    (await readdir(shell.path("b"))).filter((name) => name.endsWith(".snapshot")).sort();
  const saveShifted = async (ms: number, options: string): Promise<unknown> => {
    const clock = `const Real = Date, now = () => Real.now() + ${ms};
      globalThis.Date = class extends Real {
        constructor(...args) { super(...(args.length > 0 ? args : [now()])); }
        static now = now;
      };`;
    await writeFile(shell.path("clock.cjs"), clock);
    const save = `raftctl snapshot save b/ --json ${options}`;
    return JSON.parse(await shell.ok(`raftctl put a 1 >&2; NODE_OPTIONS='-r ./clock.cjs' ${save}`));
  };
  const warnings = [expect.stringContaining("a clock is wrong")];

  expect(await saveShifted(-YEAR_MS, "")).toMatchObject({ warnings });
  const [first = ""] = await snapshots();
  expect(parseSnapshotName(first)?.timeMs).toBeGreaterThan(Date.now() - YEAR_MS / 2);

  // To a disk whose clock has jumped ahead too, the first snapshot looks a year old.
  const past = new Date(Date.now() - YEAR_MS);
  await utimes(shell.path(`b/${first}`), past, past);
  expect(await saveShifted(YEAR_MS, "--keep-days 7")).toMatchObject({ warnings, deleted: [] });

  const before = await snapshots();
  const { stdout, stderr } = await shell.run(
    "raftctl put a 2 >&2; raftctl snapshot save b/ --keep 1 --json",
  );
  expect(JSON.parse(stdout)).toMatchObject({ deletedCount: 2, deleted: before });
  expect(stderr).toContain(`deleted b/${first}, because it is not the newest`);

  await writeFile(shell.path("pq"), await generateHybridIdentity());
  const save = "raftctl snapshot save file --encryption-key pq --json";
  expect(await shell.ok(`${save} 2>&1`)).not.toContain("quantum");
  const mixed = await shell.run(`${save} --recipient ${await shell.newKey("classic")}`);
  for (const output of [mixed.stdout, mixed.stderr]) {
    expect(output).toContain("no post-quantum protection");
  }
  await shell.ok("raftctl snapshot status file --encryption-key classic");
});

it("prunes with only a public key, and spares the snapshots of another cluster", async () => {
  const [shell, other] = await Promise.all([
    SnapshotShell.withCluster(),
    RaftCluster.bootstrap({}),
  ]);
  onTestFinished(() => other.close());
  const save = `raftctl snapshot save b/ --keep 1 --json --recipient ${await shell.newKey("key")}`;
  await shell.ok(save);
  expect(JSON.parse(await shell.ok(`raftctl put a 1 >&2; ${save}`))).toMatchObject({
    deletedCount: 1,
  });

  const foreign = `${save} --endpoint ${other.node(1).addresses.client}`;
  const before = await shell.ok("ls b/*.*");
  const aside = await shell.run(foreign);
  expect(aside).toMatchObject({
    code: 1,
    stderr: expect.stringMatching(/has the backups of another cluster.* --take-over\n$/),
  });
  await shell.ok("raftctl snapshot verify b/other-clusters/*/ --encryption-key key");
  expect(await shell.ok("ls b/*.*")).toBe(before);

  const { code, stdout, stderr } = await shell.run(`${foreign} --take-over`);
  expect([code, JSON.parse(stdout)]).toMatchObject([0, { deletedCount: 0 }]);
  expect(stderr).toContain("may come from another cluster");
});

it("spares a kept snapshot until it is released, and finds it for a restore", async () => {
  const shell = await SnapshotShell.withCluster();
  await shell.newKey("key");
  const save = async (options: string): Promise<string> => {
    const line = `raftctl put a 1 >&2; raftctl snapshot save b/ --encryption-key key --json ${options}`;
    return (JSON.parse(await shell.ok(line)) as { path: string }).path;
  };
  const files = async (): Promise<string[]> =>
    (await shell.ok("find b -name '*.snapshot' | sort")).trim().split("\n");
  const first = await save("");
  const copy = first.replace("b/", "b/kept-forever/");
  await shell.ok(`raftctl snapshot keep ${first}`);
  const second = await save("--keep-forever");
  expect(await shell.ok("raftctl snapshot verify b/ --encryption-key key")).toContain(second);
  await shell.fails("raftctl snapshot save b/kept-forever/", 78, "no plaintext is added");
  await shell.fails("raftctl snapshot save b/kept-forever/ --keep 1", 64, "deletes no others");

  const third = await save("--keep 1");
  expect(await files()).toEqual([third, copy, second]);
  expect(JSON.parse(await shell.ok("raftctl backups b/ --json"))).toMatchObject({
    kept: [copy, second],
  });
  await shell.fails(`raftctl snapshot keep ${first.replace("Z-", "Z-9")}`, 78, "no snapshot");

  // A release must not give up the only intact copy.
  await shell.fails(`echo x >${first}; raftctl snapshot release ${copy}`, 78, "differs from");
  await shell.ok(`rm ${first}; raftctl snapshot release ${copy}; raftctl snapshot release ${copy}`);
  await shell.ok(`raftctl snapshot status ${first} --encryption-key key; test -e ${first}.hash`);
  expect(await files()).toEqual([first, third, second]);
  expect([await save("--keep 1"), second]).toEqual(await files());
});
