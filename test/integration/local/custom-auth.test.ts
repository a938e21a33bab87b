import { copyFile, readFile, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, it } from "vitest";
import { connect } from "../../../src/client/connect.ts";
import { clientEndpoints } from "../../../src/cli/raftctl/clusters/local-clusters.ts";
import { localVolumes } from "../../../src/operator/local-host/local-host.ts";
import { LocalStore } from "../../../src/operator/local-host/local-store.ts";
import { eventually } from "../../support/eventually.ts";
import { RaftctlProcess } from "../../support/raftctl-process.ts";

const WHO = `export const apply = (_command, _rows, { caller }) => caller;
export const query = (_request, _rows, { caller }) => caller;`;

async function create(spec: string) {
  const raftctl = await RaftctlProcess.create(`  replicas: 1\n${spec}`);
  const module = join(raftctl.root, "who.mjs");
  await writeFile(module, WHO);
  const run = async (...args: readonly string[]) => {
    const result = await raftctl.run(...args);
    expect(result.code, result.stderr).toBe(0);
    return result;
  };
  const up = () =>
    run(
      "local",
      "up",
      "-f",
      raftctl.manifest,
      "--detach",
      "--timeout",
      "600",
      `--state-machine=${module}`,
    );
  const anonymous = async (): Promise<string> => {
    using client = connect(clientEndpoints((await raftctl.cluster())!), { timeoutMs: 60_000 });
    return String(await client.propose("1"));
  };
  return { raftctl, run, up, anonymous };
}

it("a new cluster requires credentials, which raftctl has and prints", async () => {
  const { raftctl, run, up, anonymous } = await create(
    "  tls: {client: {mode: Allow}}\n  auth: {mode: Require, certificates: [broker]}\n  compaction: {maxRevisions: 1000}\n",
  );
  expect((await up()).stderr).toContain("no effect on a custom state machine: spec.compaction");
  await expect(anonymous()).rejects.toMatchObject({ code: "UNAUTHENTICATED" });
  expect((await run("propose", "1")).stdout).toContain('"root"');
  const { stdout } = await eventually(() => run("local", "env", "--user", "broker", "--json"));
  const files = JSON.parse(stdout) as Record<string, string>;
  const tls = ["cacert", "cert", "key"].map((name) => `--${name}=${files[name]}`);
  expect((await run("query", "1", ...tls)).stdout).toContain('"broker"');
  expect((await run("status")).stderr).toContain("spec.compaction.maxRevisions");

  const archive = await raftctl.run("archive", `${join(raftctl.root, "archive")}/`);
  expect([archive.code, archive.stderr]).toEqual([78, expect.stringContaining("snapshot save")]);
});

it("a name that is removed from the spec is refused, also after a restart", async () => {
  const { raftctl, run, up } = await create(
    "  tls: {client: {mode: Require}}\n  auth: {mode: Require, certificates: [broker]}\n",
  );
  await up();
  const { stdout } = await eventually(() => run("local", "env", "--user", "broker", "--json"));
  const files = JSON.parse(stdout) as Record<string, string>;
  const tls: string[] = [];
  for (const name of ["cacert", "cert", "key"]) {
    await copyFile(files[name]!, join(raftctl.root, name));
    tls.push(`--${name}=${join(raftctl.root, name)}`);
  }
  await run("query", "1", ...tls);

  const manifest = await readFile(raftctl.manifest, "utf8");
  await writeFile(raftctl.manifest, manifest.replace(", certificates: [broker]", ""));
  await up();
  expect((await raftctl.run("query", "1", ...tls)).stderr).toContain("has been revoked");
  await run("local", "stop");
  // Without the operator's record, only the member's volume knows of the revocation.
  await rm(join((await raftctl.cluster())!.folder, "issued-names"));
  await up();

  expect((await raftctl.run("query", "1", ...tls)).stderr).toContain("has been revoked");
  expect((await run("query", "1")).stdout).toContain('"root"');
});

it("a RaftUser is a name, whose certificates a new generation and a deletion revoke", async () => {
  const { raftctl, run, up } = await create("  tls: {}\n  auth: {mode: Require}\n");
  const cluster = await readFile(raftctl.manifest, "utf8");
  const declare = async (generation: number | null): Promise<void> => {
    const user = `---
apiVersion: raft.crabmq.io/v1alpha1
kind: RaftUser
metadata: {name: app}
spec: {clusterName: it, access: Ranges, ranges: [{prefix: ""}], authentication: {generation: ${generation}}}
`;
    await writeFile(raftctl.manifest, generation === null ? cluster : `${cluster}${user}`);
    await up();
  };
  const copyLogin = async (copy: string): Promise<readonly string[]> => {
    const { stdout } = await run("local", "env", "--user", "app", "--json");
    const files = JSON.parse(stdout) as Record<string, string>;
    return await Promise.all(
      ["cacert", "cert", "key"].map(async (name) => {
        await copyFile(files[name]!, join(raftctl.root, `${copy}-${name}`));
        return `--${name}=${join(raftctl.root, `${copy}-${name}`)}`;
      }),
    );
  };
  const ask = (login: readonly string[]) => raftctl.run("query", "1", ...login);

  await declare(1);
  const first = await copyLogin("first");
  expect((await ask(first)).stdout).toContain('"default/app"');

  await declare(2);
  const second = await copyLogin("second");
  expect((await ask(first)).stderr).toContain("has been revoked");
  expect((await ask(second)).stdout).toContain('"default/app"');

  await declare(null);
  await eventually(async () => expect((await ask(second)).stderr).toContain("has been revoked"));
});

it("a cluster whose volume has no mode stays open until the switch is confirmed", async () => {
  const { raftctl, run, up, anonymous } = await create("  auth: {mode: Require}\n");
  await up();
  const { tokenFile } = JSON.parse((await run("local", "env", "--json")).stdout) as {
    tokenFile: string;
  };
  expect(await readFile(tokenFile, "utf8")).not.toBe("");
  await run("local", "stop");
  // An older release leaves neither the file nor `status.auth` behind.
  const { folder } = (await raftctl.cluster())!;
  await rm(join(localVolumes(folder).dataFolder(0), "auth-mode"));
  await new LocalStore({ folder }).change((state) => {
    const { auth: _auth, conditions: _conditions, ...status } = state.resource!.status!;
    return { ...state, resource: { ...state.resource!, status } };
  }, new AbortController().signal);

  expect((await up()).stderr).toContain("every client is served although");
  expect(await anonymous()).toBe("null");
  await eventually(async () => expect((await run("status")).stderr).toContain("from 127.0.0.1"));

  const manifest = await readFile(raftctl.manifest, "utf8");
  const annotation = '  annotations: {raft.crabmq.io/enforce-auth: "true"}\n';
  await writeFile(raftctl.manifest, manifest.replace("spec:\n", `${annotation}spec:\n`));
  await up();
  await eventually(() => expect(anonymous()).rejects.toMatchObject({ code: "UNAUTHENTICATED" }));
});
