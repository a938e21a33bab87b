import { readFile, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { expect, it } from "vitest";
import { clientEndpoints } from "../../../src/cli/raftctl/clusters/local-clusters.ts";
import { connect } from "../../../src/client/connect.ts";
import { eventually } from "../../support/eventually.ts";
import { SnapshotShell } from "./snapshot-shell.ts";

const UP = "raftctl local up --detach --timeout=600";
const FULL = fileURLToPath(new URL("../server/counter-machine.mjs", import.meta.url));
const OWN_STORE = fileURLToPath(new URL("own-store-machine.mjs", import.meta.url));

/** A list of the commands, each of which is answered with its log index as an id. */
function listModule(version: number): string {
  return `export const version = ${version};
export function apply(command, rows, { index }) {
  rows.put("list", [...(rows.get("list") ?? []), command]);
  return index;
}
export const query = (_request, rows) => rows.get("list");
`;
}

async function shellWithModules(): Promise<SnapshotShell> {
  const shell = await SnapshotShell.create({ elections: "restarting" });
  for (const version of [1, 2, 3]) {
    await writeFile(shell.path(`list-${version}.mjs`), listModule(version));
  }
  return shell;
}

it("saves, verifies and restores a row machine, and refuses what does not fit", async () => {
  const shell = await shellWithModules();
  await shell.newKey("key");
  await shell.ok(`${UP} -f raftcluster.yaml --state-machine=list-2.mjs`);
  const savedId = Number(await shell.ok("raftctl propose 1"));
  await shell.ok("raftctl snapshot save backups/ --encryption-key key; raftctl snapshot save file");
  await shell.ok("raftctl propose 2; raftctl local stop it");

  expect(await readFile(shell.path("file"), "latin1")).toMatch(/^raftcluster snapshot 2\n/);
  expect(JSON.parse(await shell.ok("raftctl snapshot status file --json"))).toMatchObject({
    revision: expect.toSatisfy((index: number) => index >= savedId),
    stateMachine: { kind: "rows", rulesVersion: 2, module: "list-2.mjs", requiresLogin: false },
  });
  const verify = "raftctl snapshot verify backups/ --encryption-key key";
  expect(await shell.ok(verify)).toContain("restores to the cluster's hash at log index");
  expect(await shell.ok("raftctl backups backups/ --encryption-key key")).toContain(
    "back --state-machine=MODULE",
  );
  const restore = "raftctl snapshot restore file back";
  await shell.fails(restore, 64, "name its module with --state-machine");
  await shell.fails(`${restore} --state-machine=list-1.mjs`, 78, "only the rules up to version 1");
  await shell.fails(`${restore} --state-machine=${FULL}`, 78, "counter-machine.mjs cannot read");
  await shell.fails(`${restore} --to-revision 2`, 78, "--to-revision is only for the key-value");
  const folder = "raftctl snapshot restore backups/ back --encryption-key key";
  await shell.fails(`${folder} --to-time 2026-01-01T00:00:00Z`, 78, "--to-time is only for");
  await shell.fails("raftctl snapshot export file etcd", 78, "has no keys or revisions");

  await shell.ok(`${folder} --state-machine=list-3.mjs; ${UP} back --replicas 2`);
  expect(Number(await shell.ok("raftctl propose 3 --cluster back"))).toBeGreaterThan(savedId + 1e9);
  expect(JSON.parse(await shell.ok("raftctl query --cluster back"))).toEqual([1, 3]);
  await shell.ok("raftctl local stop back");
});

it("requires a login after a restore if the original did, even without spec.auth", async () => {
  const shell = await shellWithModules();
  await shell.raftctl.specify("  replicas: 1\n  auth: { mode: Require }\n");
  await shell.ok(`${UP} -f raftcluster.yaml --state-machine=list-1.mjs`);
  await shell.ok(
    "raftctl propose 1; raftctl snapshot save file; raftctl local delete it --data --yes",
  );

  await shell.ok("raftctl snapshot restore file it --state-machine=list-1.mjs");
  await shell.raftctl.specify("  replicas: 1\n");
  await shell.ok(`${UP} -f raftcluster.yaml`);

  expect(JSON.parse(await shell.ok("raftctl query"))).toEqual([1]);
  const endpoints = clientEndpoints((await shell.raftctl.cluster())!);
  using anonymous = connect(endpoints, { timeoutMs: 60_000 });
  await expect(anonymous.propose("2")).rejects.toMatchObject({ code: "UNAUTHENTICATED" });
});

it("restores in place only what fits, and never hands out an id again", async () => {
  const shell = await shellWithModules();
  const released = fileURLToPath(new URL("released.snapshot", import.meta.url));
  await shell.ok(`${UP} newer --replicas 1 --state-machine=list-3.mjs`);
  await shell.ok("raftctl propose 0; raftctl snapshot save newer.file; raftctl local stop newer");
  await shell.raftctl.specify("  replicas: 1\n");
  await shell.ok(`${UP} -f raftcluster.yaml --state-machine=list-2.mjs`);
  await shell.ok("raftctl propose 1 --cluster it; raftctl snapshot save file --cluster it");
  const lostId = Number(await shell.ok("raftctl propose 2 --cluster it"));
  const list = async (): Promise<unknown> =>
    JSON.parse(await shell.ok("raftctl query --cluster it"));

  const restore = "raftctl restore it --yes --from";
  await shell.fails(`${restore} ${released}`, 1, "the backup is of the key-value store");
  await shell.fails(`${restore} newer.file`, 1, "only the rules up to version 2");
  await shell.fails(`${restore} file --keep-revision`, 64, "ids of lost commands");
  await shell.fails("raftctl kv restore a file --cluster it --yes", 1, "custom state machine");
  expect(await list()).toEqual([1, 2]);

  const plan = await shell.ok(`${restore} file`);
  expect(plan).toMatch(/^Lost: +all commands that this backup lacks.* log index \d+$/m);
  expect(plan).not.toMatch(/revision|keys/i);
  expect(await list()).toEqual([1]);
  const id = Number(await shell.ok("raftctl propose 3 --cluster it"));
  expect(id).toBeGreaterThan(lostId + 1_000_000_000);

  const old = (await shell.raftctl.ready()).resource.status?.restore?.replacedClusterID;
  await shell.ok(`raftctl snapshot save undo --abandoned ${old} --cluster it && ${restore} undo`);
  expect(await list()).toEqual([1, 2]);
});

it.each([
  ["a full-interface machine", FULL],
  ["a machine with its own store", OWN_STORE],
])("restores %s in place", async (_kind, module) => {
  const shell = await SnapshotShell.create();
  await shell.ok(`${UP} -f raftcluster.yaml --state-machine=${module}`);
  const add = "raftctl propose add --raw";
  await shell.ok(`${add}; raftctl snapshot save backups/; ${add}; ${add}`);
  await shell.ok("raftctl snapshot verify backups/");

  await shell.ok("raftctl restore it --from backups/ --yes");

  expect(Number(await shell.ok(add))).toBe(2);
  await shell.ok(`raftctl local stop it; ${UP} it`);
  expect(Number(await shell.ok(add))).toBe(3);
  await shell.ok("echo 1 >backups/*.hash");
  await shell.fails("raftctl snapshot verify backups/", 1, "but the cluster had 1 at log index");
});

it("raises the log index in a recovery from quorum loss", async () => {
  const shell = await shellWithModules();
  await shell.raftctl.specify("  replicas: 2\n");
  await shell.ok(`${UP} -f raftcluster.yaml --state-machine=list-1.mjs`);
  const before = Number(await shell.ok("raftctl propose 1"));
  await shell.ok("raftctl local stop it");
  const { folder } = (await shell.raftctl.cluster())!;
  await rm(join(folder, "volumes", "0"), { recursive: true });
  await shell.run("raftctl local up it --detach --timeout=1");
  await eventually(async () => {
    expect((await shell.run("raftctl recover it")).stderr).toMatch(
      /^begin a new .* --from it-1\b/m,
    );
  });

  const { code, stderr } = await shell.run("raftctl recover it --from it-1 --yes");

  expect(code, stderr).toBe(0);
  expect(stderr).not.toContain("WARNING");
  expect(Number(await shell.ok("raftctl propose 2"))).toBeGreaterThan(before + 1_000_000_000);
  expect(JSON.parse(await shell.ok("raftctl query"))).toEqual([1, 2]);
});
