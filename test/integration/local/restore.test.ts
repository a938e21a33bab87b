import { mkdir, readdir, readFile, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, it } from "vitest";
import { eventually } from "../../support/eventually.ts";
import { RaftctlProcess } from "../../support/raftctl-process.ts";
import { MirrorSide } from "../mirror/mirror-stage.ts";
import { SecretClient } from "../../support/secret-client.ts";
import { etcdClusterId } from "../../../src/api/response-header.ts";
import { SPACES } from "../../../src/gen/methods.ts";
import { RAISE_MIN } from "../../../src/model/raised-revision.ts";
import { clientEndpoints } from "../../../src/cli/raftctl/clusters/local-clusters.ts";

const CLUSTER = `  replicas: 1
  resources: { limits: { memory: 256Mi } }
  tls: { client: { mode: Require } }
`;
const REQUIRE = "  auth: { mode: Require }\n";
const user = (name: string, authentication: string): string =>
  `---\napiVersion: raft.crabmq.io/v1alpha1\nkind: RaftUser\nmetadata: {name: ${name}}\nspec: {clusterName: it, authentication: {${authentication}}}\n`;
const PASSWORD = "type: Password";
const UP = ["local", "up", "--detach", "--timeout=600"];

/** A pod that is still starting would have to be named with `--down`. */
async function untilAllRespond(raftctl: RaftctlProcess): Promise<void> {
  await eventually(async () => {
    const { stdout } = await raftctl.run("recover", "it");
    expect(stdout).toContain("it-0");
    expect(stdout).not.toContain("does not respond");
  });
}

it("restores a local cluster in place, and brings no revoked access back", async () => {
  const raftctl = await RaftctlProcess.create(CLUSTER);
  const apply = async (...users: readonly string[]): Promise<void> => {
    await raftctl.specify(CLUSTER + REQUIRE + users.join(""));
    await raftctl.succeed(...UP, "--yes", "-f", raftctl.manifest);
  };
  const loginOf = async (name: string): Promise<string> => {
    const env = await raftctl.succeed("local", "env", "--user", name, "--json");
    return `--login=default/${name}:${(JSON.parse(env) as { password: string }).password}`;
  };
  const read = async (login: string): Promise<string> => {
    const { stdout, stderr } = await raftctl.run("kv", "get", "key", login);
    return stdout + stderr;
  };
  await apply(user("kept", PASSWORD), user("gone", PASSWORD));
  const [revoked, gone] = [await loginOf("kept"), await loginOf("gone")];
  await raftctl.succeed("kv", "put", "key", "saved", revoked);
  await raftctl.succeed("kv", "put", "key", "of gone", gone);
  const file = join(raftctl.root, "it.snapshot");
  await raftctl.succeed("snapshot", "save", file);
  await apply(user("kept", `${PASSWORD}, generation: 2`), user("new", PASSWORD));
  const [present, added] = [await loginOf("kept"), await loginOf("new")];
  await raftctl.succeed("kv", "put", "key", "a mistake", present);
  const before = await raftctl.ready();
  const volumes = (): Promise<string[]> => readdir(join(before.folder, "volumes"));

  const backups = join(raftctl.root, "backups/");
  await raftctl.succeed("snapshot", "save", backups);
  const damaged = join(raftctl.root, "damaged.snapshot");
  await writeFile(damaged, (await readFile(file)).subarray(0, -9));
  expect((await raftctl.run("restore", "it", "--from", damaged, "--yes")).code).not.toBe(0);
  expect(await raftctl.run("restore", "it", "--from", file)).toMatchObject({ code: 64 });
  const tenantFile = join(raftctl.root, "tenant.snapshot");
  await raftctl.succeed("tenant", "save", "default/kept", tenantFile);
  const ofTenant = await raftctl.run("restore", "it", "--from", tenantFile, "--yes");
  expect(ofTenant).toMatchObject({ code: 78, stderr: expect.stringContaining("tenant restore") });
  const prefix = ["kv", "restore", "key", "--prune", "--yes"];
  const outside = await raftctl.run(...prefix, tenantFile);
  expect(outside).toMatchObject({
    code: 78,
    stderr: expect.stringContaining("outside that tenant"),
  });
  expect((await raftctl.run(...prefix, tenantFile, added)).stderr).toContain("as another tenant");
  expect((await raftctl.run(...prefix, file, added)).stderr).toContain(
    "a whole cluster with tenants",
  );
  await raftctl.succeed(...prefix, tenantFile, present);
  // This is what a command leaves behind if it is killed while it reads the backup.
  await mkdir(join(before.folder, "restore-killed"));
  await writeFile(join(before.folder, "restore-killed/owner.json"), '{"pid":1,"startTime":"no"}');
  const plan = await raftctl.succeed("restore", "it", "--from", file, "--dry-run");
  expect(plan).toMatch(/^ +these users were deleted after the backup.*: default\/gone$/m);
  expect(plan).toMatch(/^Saved: +at an unknown time, but its file was last written at 20.*B$/m);
  expect(plan).toMatch(/^Empty tenants: +tenants\/default\/new\/: /m);
  expect(plan).toMatch(/^Comes from: +this cluster/m);
  expect(plan).toMatch(/^Pods: +keep their names/m);
  expect(await read(present)).toBe("a mistake\n");
  expect(await volumes()).toEqual(["0"]);

  const result = await raftctl.succeed("restore", "it", "--from", file, "--yes", "--json");

  expect(await read(present)).toBe("saved\n");
  expect(await read(revoked)).toContain("authentication failed");
  expect(await read(gone)).toContain("authentication failed");
  await raftctl.succeed("kv", "put", "key", "works", added);
  expect(await raftctl.succeed("kv", "get", "tenants/default/gone/key")).toBe("of gone\n");
  const after = await raftctl.ready();
  expect(after.endpoint).toBe(before.endpoint);
  expect(JSON.parse(result)).toMatchObject({
    restored: true,
    clusterID: after.resource.status?.clusterID,
    replacedClusterID: before.resource.status?.clusterID,
    revision: expect.toSatisfy((revision: number) => revision > 1_000_000_000),
  });
  const token = (await readFile(join(after.folder, "admin-token"), "utf8")).trim();
  using root = new SecretClient(clientEndpoints(after)[0] ?? "", {
    token,
    "ca.crt": await readFile(join(after.folder, "tls/ca.crt"), "utf8"),
  });
  expect((await root.call(SPACES.Describe, {})).earlierClusterIds).toEqual([
    etcdClusterId(before.resource.status?.clusterID ?? ""),
  ]);
  expect(await volumes()).toEqual(["0", expect.stringMatching(/^kept-0-/)]);
  expect((await readdir(before.folder)).filter((name) => name.startsWith("restore-"))).toEqual([]);

  const old = ["snapshot", "save", file, "--abandoned"];
  expect((await raftctl.run(...old, "unknown")).stderr).toContain(
    `choose from ${before.resource.status?.clusterID}`,
  );
  const unreadable = join(before.folder, "volumes/kept-9-damaged/data");
  await mkdir(unreadable, { recursive: true });
  await writeFile(join(unreadable, "CURRENT"), "damaged");
  old.push(before.resource.status?.clusterID ?? "");
  expect(await raftctl.run(...old)).toMatchObject({
    code: 78,
    stderr: expect.stringMatching(/kept-9-damaged.* was not read[^]* --accept-data-loss\n$/),
  });
  await raftctl.succeed(...old, "--accept-data-loss");
  // The cluster has replaced the one whose backups these are, so it takes their folder over.
  expect(await raftctl.succeed("snapshot", "save", backups)).not.toContain("other-clusters");
  await raftctl.succeed("restore", "it", "--from", file, "--yes");
  expect(await read(present)).toBe("a mistake\n");
});

it("restores a cluster whose only volume is lost, although its operator dies", async () => {
  const raftctl = await RaftctlProcess.create(CLUSTER);
  await raftctl.succeed(...UP, "-f", raftctl.manifest);
  await raftctl.succeed("kv", "put", "key", "saved");
  const file = join(raftctl.root, "it.snapshot");
  await raftctl.succeed("snapshot", "save", file);
  const { folder } = await raftctl.ready();
  await raftctl.succeed("local", "stop", "it");
  await rm(join(folder, "volumes", "0"), { recursive: true });
  const crash = { RAFT_CRASH_AT: "operator-after-move-restored-volume" };
  const doomed = raftctl.up(crash, ["it"]);
  await untilAllRespond(raftctl);

  const first = await raftctl.run("restore", "it", "--from", file, "--keep-revision", "--yes");
  expect(first.stderr).toContain("is not running");
  await doomed.finished;
  await raftctl.succeed(...UP, "it");

  expect(await raftctl.succeed("kv", "get", "key")).toBe("saved\n");
  expect((await raftctl.ready()).resource.status?.restore).toMatchObject({
    phase: "Complete",
    report: { revision: 2, backupRevision: 2 },
  });
  expect(await raftctl.succeed("restore", "it", "--continue", "--yes")).toContain("it is restored");
});

it("gives no revision twice, even if no member remembers the last restore", async () => {
  const raftctl = await RaftctlProcess.create(CLUSTER);
  await raftctl.succeed(...UP, "-f", raftctl.manifest);
  const file = join(raftctl.root, "it.snapshot");
  await raftctl.succeed("snapshot", "save", file);
  const restore = async (): Promise<number> => {
    const result = await raftctl.succeed("restore", "it", "--from", file, "--yes", "--json");
    return (JSON.parse(result) as { revision: number }).revision;
  };
  await restore();
  const second = await restore();
  const { folder } = await raftctl.ready();
  await raftctl.succeed("local", "stop", "it");
  await rm(join(folder, "volumes", "0"), { recursive: true });
  raftctl.up({}, ["it"]);
  await eventually(async () =>
    expect((await raftctl.cluster())?.runBy).toEqual(expect.any(Number)),
  );

  const plan = await raftctl.succeed("restore", "it", "--from", file, "--dry-run");

  expect(Number(/continues at (\d+)/.exec(plan)?.[1])).toBeGreaterThan(second + RAISE_MIN);
  expect(plan).toMatch(/^Comes from: +this cluster, before a restore/m);
  expect(plan).toContain("which is Off and lets anonymous clients in");
});

it("keeps the present passwords and fences, unless the owner asks for the backup's users", async () => {
  const raftctl = await RaftctlProcess.create(`  replicas: 1\n${REQUIRE}${user("blue", PASSWORD)}`);
  await raftctl.succeed(...UP, "-f", raftctl.manifest);
  const { endpoint, folder } = await raftctl.ready();
  const token = (await readFile(join(folder, "admin-token"), "utf8")).trim();
  const call = async (
    path: string,
    body: object,
    authorization = `Bearer ${token}`,
  ): Promise<boolean> => {
    const request = {
      method: "POST",
      body: JSON.stringify(body),
      headers: { authorization, connection: "close" },
    };
    return (await fetch(`http://${endpoint}/v3/auth/${path}`, request)).ok;
  };
  const logsIn = (password: string): Promise<boolean> =>
    call("authenticate", { name: "ops", password }, "");
  expect(await call("user/add", { name: "ops", password: "leaked" })).toBe(true);
  const file = join(raftctl.root, "it.snapshot");
  await raftctl.succeed("snapshot", "save", file);
  expect(await call("user/changepw", { name: "ops", password: "fresh" })).toBe(true);
  const standby = await MirrorSide.start(true);
  await standby.shared.add({ name: "moved" });
  await writeFile(join(raftctl.root, "token"), token);
  const source = ["--from", endpoint, "--from-secret", raftctl.root, "--from-tenant=default/blue"];
  await (await standby.mirror(...source, "--tenant=moved")).shows({ reason: "Following" });
  await standby.promote("--tenant=moved");

  const plan = await raftctl.succeed("restore", "it", "--from", file, "--yes");

  expect(plan).toMatch(
    /keep their present passwords and rights: ops$[^]*fenced, and stay closed: tenants\/default\/blue\/$/m,
  );
  expect([await logsIn("leaked"), await logsIn("fresh")]).toEqual([false, true]);
  await raftctl.succeed("restore", "it", "--from", file, "--yes", "--users-from-backup");
  expect([await logsIn("leaked"), await logsIn("fresh")]).toEqual([true, false]);
  expect(await raftctl.succeed("tenant", "list")).toContain("closed (fenced)");
  const texts = await Promise.all(
    ["state.json", "logs/it-0.log"].map((name) => readFile(join(folder, name), "utf8")),
  );
  expect(texts.join("")).not.toMatch(/\$2[aby]\$/);
  expect(await readdir(join(folder, "volumes/0/data"))).not.toContain("carried-access");
});

it("keeps the keys of a deleted tenant from the next tenant with its name", async () => {
  const raftctl = await RaftctlProcess.create(CLUSTER);
  const apply = async (users: string): Promise<void> => {
    await raftctl.specify(`  replicas: 1\n${REQUIRE}${user("other", PASSWORD)}${users}`);
    await raftctl.succeed(...UP, "--yes", "-f", raftctl.manifest);
  };
  await apply(user("blue", PASSWORD));
  await raftctl.succeed("kv", "put", "tenants/default/blue/key", "first");
  const [file, own] = [join(raftctl.root, "it.snapshot"), join(raftctl.root, "own.snapshot")];
  await raftctl.succeed("snapshot", "save", file);
  await apply("");
  await raftctl.succeed("tenant", "delete", "default/blue", "--yes");
  await apply(user("blue", PASSWORD));
  const env = await raftctl.succeed("local", "env", "--user", "blue", "--json");
  const login = `--login=default/blue:${(JSON.parse(env) as { password: string }).password}`;
  await raftctl.succeed("kv", "put", "key", "second", login);
  await raftctl.succeed("tenant", "save", "default/blue", own);

  const plan = await raftctl.succeed("restore", "it", "--from", file, "--yes");

  expect(plan).toMatch(/keys of other tenants.*: tenants\/default\/blue\/$/m);
  expect(await raftctl.run("kv", "get", "key", login)).toMatchObject({
    stdout: "",
    stderr: expect.stringContaining("reopen --tenant tenants/default/blue/"),
  });
  const unconfirmed = await raftctl.run("tenant", "restore", "default/blue", file);
  expect(unconfirmed.stderr).toContain("another tenant with the name default/blue");
  await raftctl.succeed("tenant", "restore", "default/blue", own, "--yes");
  expect(await raftctl.succeed("tenant", "list")).toContain("closed (foreign)");
  await raftctl.succeed("reopen", "--tenant=default/blue", "--yes");
  expect(await raftctl.succeed("kv", "get", "key", login)).toBe("second\n");
});

it.each([
  ["recover", ["--from", "it-0"], "only copy\n"],
  ["restore", ["--from", "FILE"], "saved\n"],
])(
  "lets %s bring back a cluster that was deleted during the switch",
  async (command, from, value) => {
    const raftctl = await RaftctlProcess.create(CLUSTER);
    const doomed = raftctl.up({ RAFT_CRASH_AT: "operator-before-move-restored-volume" });
    await raftctl.ready();
    const file = join(raftctl.root, "it.snapshot");
    await raftctl.succeed("kv", "put", "key", "saved");
    await raftctl.succeed("snapshot", "save", file);
    await raftctl.succeed("kv", "put", "key", "only copy");
    await raftctl.run("restore", "it", "--from", file, "--yes");
    await doomed.finished;
    await raftctl.succeed("local", "delete", "it", "--yes");
    await raftctl.run(...UP, "-f", raftctl.manifest);
    await eventually(async () =>
      expect(JSON.stringify((await raftctl.cluster())?.resource.status?.conditions)).toContain(
        "is listed as abandoned",
      ),
    );
    await untilAllRespond(raftctl);

    await raftctl.succeed(
      command,
      "it",
      ...from.map((word) => word.replace("FILE", file)),
      "--yes",
      "--timeout=600",
    );

    await raftctl.ready();
    expect(await raftctl.succeed("kv", "get", "key")).toBe(value);
  },
);
