import { execFileSync } from "node:child_process";
import { X509Certificate } from "node:crypto";
import { existsSync } from "node:fs";
import { cp, mkdir, readFile, rm, stat, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, it } from "vitest";
import { eventually } from "../../support/eventually.ts";
import { type Finished, RaftctlProcess } from "../../support/raftctl-process.ts";

const CLUSTER = `  replicas: 1
  tls: {client: {mode: Require}}
  auth: {mode: Require, defaultLimits: {storage: 1Gi}, maxLimits: {storage: 2Gi}}
`;
const user = (name: string, spec: string): string =>
  `---\napiVersion: raft.crabmq.io/v1alpha1\nkind: RaftUser\nmetadata: {name: ${name}}\nspec: {clusterName: it, clusterNamespace: default, ${spec}}\n`;
const CHOSEN = "it's a $ecret: really";

type Variables = Readonly<Record<string, string>>;

it("creates, keeps, changes and removes the users of a manifest", async () => {
  const raftctl = await RaftctlProcess.create(CLUSTER);
  const folder = join(raftctl.root, "default/it");
  const fileOf = (name: string, file = ""): string =>
    join(folder, "users", name, "credentials", file);
  const succeed = async (...args: readonly string[]): Promise<string> => {
    const { code, stdout, stderr } = await raftctl.run(...args);
    expect(code, stderr).toBe(0);
    return stdout;
  };
  const up = ["local", "up", "--detach", "--timeout", "600"];
  const apply = async (...users: readonly string[]): Promise<void> => {
    await raftctl.specify(CLUSTER + users.join(""));
    await succeed(...up, "--yes", "-f", raftctl.manifest);
  };
  const variablesOf = async (name: string, before: Variables = {}): Promise<Variables> => {
    const script = `${await succeed("local", "env", "--user", name)}env`;
    const text = execFileSync("sh", ["-c", script], {
      env: { PATH: process.env["PATH"], ...before },
      encoding: "utf8",
    });
    return Object.fromEntries(
      [...text.matchAll(/^((?:ETCD|RAFT)CTL_\w+)=(.*)$/gm)].map(([, key = "", value = ""]) => [
        key,
        value,
      ]),
    );
  };
  const kv = (variables: Variables, ...args: readonly string[]): Promise<Finished> =>
    raftctl.start(["kv", ...args], variables).finished;
  const read = async (variables: Variables): Promise<string> => {
    const { stdout, stderr } = await kv(variables, "get", "k");
    return stdout + stderr;
  };
  const tenants = async (): Promise<unknown> =>
    JSON.parse(await succeed("tenant", "list", "--json"));

  await mkdir(join(folder, "secrets/own"), { recursive: true });
  await writeFile(join(folder, "secrets/own/password"), `${CHOSEN}\n`);
  await apply(
    user("a", "authentication: {certificateDays: 7}, secret: {copies: {url: endpoint}}"),
    user("b", "authentication: {type: Password}"),
    user(
      "b, namespace: team",
      "authentication: {type: Password, passwordSecretName: own}, limits: {storage: 9Gi}",
    ),
    user("c", "retentionPolicy: {whenDeleted: Delete}"),
  );
  const b = await variablesOf("default/b");
  const a = await variablesOf("a", b);
  const guest = await variablesOf("team/b", a);
  const c = await variablesOf("c");
  expect([a["ETCDCTL_USER"], guest["ETCDCTL_CERT"], guest["ETCDCTL_PASSWORD"]]).toEqual([
    undefined,
    undefined,
    CHOSEN,
  ]);
  expect((await raftctl.run("local", "env", "--user", "b")).stderr).toContain("matches several");
  expect(await kv(a, "del", "k", "--cluster=it")).toMatchObject({ code: 64 });
  expect((await raftctl.run("user", "remove", "default/a")).stderr).toContain("created again");
  for (const [name, variables] of Object.entries({ a, b, guest, c })) {
    expect(await kv(variables, "put", "k", `of ${name}`)).toMatchObject({ code: 0 });
  }
  // raftctl could look up the admin token, which must not override a user's certificate.
  const { ETCDCTL_CACERT: ca = "", ETCDCTL_CERT: cert = "", ETCDCTL_KEY: key = "" } = a;
  const files = [`--cacert=${ca}`, `--cert=${cert}`, `--key=${key}`];
  const endpoint = `--endpoint=${a["ETCDCTL_ENDPOINTS"]}`;
  for (const got of [
    await kv({}, "get", "k", ...files),
    await kv({}, "get", "k", ...files, endpoint),
    await kv({ ETCDCTL_CACERT: ca, ETCDCTL_CERT: cert, ETCDCTL_KEY: key }, "get", "k", endpoint),
  ]) {
    expect(got.stdout, got.stderr).toContain("of a");
  }
  expect(await tenants()).toMatchObject({
    tenants: [1, 1, 1, 2].map((gib) => ({
      state: "live",
      limits: { storageBytes: gib * 2 ** 30 },
    })),
  });
  const certificate = await readFile(fileOf("default/a", "tls.crt"), "utf8");
  const { validFrom, validTo } = new X509Certificate(certificate);
  expect(Math.round((Date.parse(validTo) - Date.parse(validFrom)) / 86_400_000)).toBe(7);
  expect(await readFile(fileOf("default/a", "url"), "utf8")).toBe(a["ETCDCTL_ENDPOINTS"]);
  expect((await stat(fileOf("default/a"))).mode & 0o777).toBe(0o700);
  expect((await stat(fileOf("default/a", "tls.key"))).mode & 0o777).toBe(0o600);
  for (const file of ["state.json", "logs/raftctl.log"]) {
    expect(await readFile(join(folder, file), "utf8")).not.toContain(b["ETCDCTL_PASSWORD"]);
  }

  // A restart keeps the credentials, but revokes and replaces a password whose files are gone.
  await succeed("local", "stop");
  await rm(join(folder, "users/default/b"), { recursive: true });
  await succeed(...up, "it");
  expect(await readFile(fileOf("default/a", "tls.crt"), "utf8")).toBe(certificate);
  const renewed = await variablesOf("default/b");
  expect(renewed["ETCDCTL_PASSWORD"]).not.toBe(b["ETCDCTL_PASSWORD"]);
  expect(await read(renewed)).toBe("of b\n");
  expect(await read(b)).toContain("authentication failed");

  await raftctl.specify(CLUSTER + user("a", "access: Root"));
  const refused = await raftctl.run(...up, "-f", raftctl.manifest);
  expect(refused.stderr).toContain("spec.access cannot be changed, from Tenant to Root");
  expect(refused.stderr).toContain("RaftUser default/c, whose keys would be deleted");
  expect(existsSync(fileOf("default/c"))).toBe(true);

  // Two users are revoked, and the other two are removed.
  const old = join(raftctl.root, "old");
  await cp(fileOf("default/a"), old, { recursive: true, dereference: true });
  await apply(
    user("a", "authentication: {generation: 2}, limits: {watches: 5}"),
    user("b", "authentication: {type: Password, generation: 2}"),
  );
  const [newA, newB] = [await variablesOf("a"), await variablesOf("b")];
  expect(await read(newA)).toContain("of a");
  expect(await read(newB)).toContain("of b");
  expect(
    await read({ ...newA, ETCDCTL_CERT: join(old, "tls.crt"), ETCDCTL_KEY: join(old, "tls.key") }),
  ).toMatch(/revoked|auth token/);
  expect(await read({ ...newB, ETCDCTL_PASSWORD: renewed["ETCDCTL_PASSWORD"]! })).toContain(
    "password",
  );
  expect([fileOf("team/b"), fileOf("default/a", "url")].filter(existsSync)).toEqual([]);
  expect(await tenants()).toMatchObject({
    tenants: [
      { limits: { watches: 5 } },
      { user: "default/b" },
      { keyPrefix: "tenants/team/b/", state: "retained" },
    ],
  });
  expect((await raftctl.run("local", "env", "--user", "c")).stderr).toContain(
    'has no RaftUser "c"',
  );

  // The owner's rules reach a tenant that has no RaftUser, and a mistyped entry is reported.
  const entries =
    "tenants: [{namespace: team, name: b, suspend: true}, {namespace: x, name: typo}]";
  await raftctl.specify(CLUSTER.replace("auth: {", `auth: {${entries}, `));
  await succeed(...up, "--yes", "-f", raftctl.manifest);
  await eventually(async () => {
    expect(JSON.stringify(await tenants())).toContain("suspended");
    expect((await raftctl.run("status")).stderr).toContain("x/typo");
  });
});

it("applies a cap although the tenant's password file has been lost", async () => {
  const team = user(
    "b, namespace: team",
    "authentication: {type: Password, passwordSecretName: own}",
  );
  const raftctl = await RaftctlProcess.create(CLUSTER + team);
  const secret = join(raftctl.root, "default/it/secrets/own");
  const up = ["local", "up", "--detach", "--timeout=600", "-f", raftctl.manifest];
  await mkdir(secret, { recursive: true });
  await writeFile(join(secret, "password"), CHOSEN);
  await raftctl.succeed(...up);
  await rm(secret, { recursive: true });
  await raftctl.specify(CLUSTER.replaceAll(/[12]Gi/g, "1Mi") + team);

  expect((await raftctl.run(...up)).stderr).toContain("RaftUser team/b is not ready");

  await eventually(async () =>
    expect(JSON.parse(await raftctl.succeed("tenant", "list", "--json"))).toMatchObject({
      tenants: [{ limits: { storageBytes: 2 ** 20 } }],
    }),
  );
});
