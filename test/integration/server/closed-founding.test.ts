import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { describe, expect, it, onTestFinished } from "vitest";
import { snapshotFile } from "../../../src/api/maintenance/snapshot-file.ts";
import { ADMIN, AUTH, KV, MAINTENANCE } from "../../../src/gen/methods.ts";
import { raft } from "../../../src/gen/proto.js";
import { FORMAT_VERSION_USERS } from "../../../src/model/format-versions.ts";
import { openSnapshot } from "../../../src/snapshot-files/open-snapshot.ts";
import { restoreVolume } from "../../../src/snapshot-files/restored-volume.ts";
import type { AuthMode } from "../../../src/state-machine/kv/commands/auth-change.ts";
import { eventually } from "../../support/eventually.ts";
import { KvDriver, put } from "../../support/kv-driver.ts";
import { commandOf } from "../../support/programs.ts";
import { type RaftNodeProcess, TOKEN } from "../../support/raft-node-process.ts";
import { startProgram } from "../../support/raftctl-child.ts";
import { TestCa, writeCertificates } from "../../support/test-certificates.ts";
import { dataFolder, newFolder, startCluster, startNode } from "../../support/test-members.ts";
import { bytes, TestClient, text } from "./grpc-client.ts";

const { AUTH_MODE_OFF: OFF, AUTH_MODE_ALLOW: ALLOW, AUTH_MODE_REQUIRE: REQUIRE } = raft.v1.AuthMode;
const COUNTER = `--state-machine=${fileURLToPath(new URL("counter-machine.mjs", import.meta.url))}`;
const EXPOSED = "--listen-client=0.0.0.0:0";
const { CLIENT_ALLOW, CLIENT_REQUIRE } = raft.v1.TlsPolicy.ClientMode;
const SIGNAL = new AbortController().signal;
const NO_LOGIN = { details: "etcdserver: user name is empty" };

function clientOf(address: string): TestClient {
  const client = new TestClient(address);
  onTestFinished(() => client.close());
  return client;
}

async function expectClosed(node: RaftNodeProcess): Promise<void> {
  const client = clientOf(`127.0.0.1:${node.port("client")}`);
  const read = client.unary(KV.Range, { key: bytes("a"), serializable: true });
  await expect(read).rejects.toMatchObject(NO_LOGIN);
  await expect(client.put("a", "anonymous")).rejects.toMatchObject(NO_LOGIN);
  const user = { name: "early", password: "chosen" };
  await expect(client.unary(AUTH.UserAdd, user)).rejects.toMatchObject(NO_LOGIN);
  await expect(client.unary(AUTH.AuthDisable, {})).rejects.toMatchObject(NO_LOGIN);
  await expect(client.unary(MAINTENANCE.Snapshot, {})).rejects.toMatchObject(NO_LOGIN);
}

/** Returns the folder of a node that was filled from a backup with the key `a`. */
async function restoredFolder(mode: AuthMode): Promise<string> {
  const folder = await newFolder();
  const kv = new KvDriver();
  await kv.apply(put("a", "saved"));
  if (mode !== "Off") {
    await kv.apply({ type: "auth", change: { type: "setMode", mode, command: "edit" } });
  }
  const header = { program: "1", formatVersion: FORMAT_VERSION_USERS, clusterId: "c", revision: 2 };
  const chunks = kv.machine.createSnapshot({ chunkBytesMax: 10_000, signal: SIGNAL });
  const file = join(folder, "snapshot");
  await writeFile(file, snapshotFile(header, chunks));
  await restoreVolume(dataFolder(folder), { snapshot: await openSnapshot(file), signal: SIGNAL });
  return folder;
}

describe("the authentication mode of Bootstrap", () => {
  it("closes the founder and every later member, whose states are equal", async () => {
    const cluster = await startCluster({ authMode: REQUIRE });
    const members = [cluster.node(1), await cluster.addLearner(2)];

    for (const member of members) {
      await expectClosed(member);
      expect((await member.status()).auth).toMatchObject({ mode: REQUIRE, managed: false });
    }
    const admins = members.map(({ addresses }) => clientOf(addresses.admin));
    await eventually(async () => {
      const [first, second] = await Promise.all(
        admins.map((admin) => admin.unary(ADMIN.HashState, {}, { token: TOKEN })),
      );
      expect(first).toEqual(second);
    });
  });

  it("closes a restored volume, even if the founder dies as soon as it has its identity", async () => {
    const folder = await restoredFolder("Off");
    const doomed = await startNode({ folder, environment: { RAFT_CRASH_AT: "after-assign" } });
    await doomed.bootstrap({ authMode: REQUIRE }).catch(() => false);
    await doomed.exited;

    const node = await startNode({ folder });
    await node.ready();

    await expectClosed(node);
    const client = clientOf(node.addresses.client);
    const { kvs } = await client.unary(KV.Range, { key: bytes("a") }, { token: TOKEN });
    expect(text(kvs[0]?.value)).toBe("saved");
  });

  it("leaves a restored volume its stricter mode", async () => {
    const node = await startNode({ folder: await restoredFolder("Allow") });

    await node.lead({ authMode: OFF });

    expect((await node.status()).auth).toMatchObject({ mode: ALLOW, managed: true });
  });

  it("is stored before the identity of a custom state machine", async () => {
    const environment = { RAFT_CRASH_AT: "after-assign" };
    const doomed = await startNode({ args: [COUNTER], environment });
    await doomed.bootstrap({ authMode: REQUIRE }).catch(() => false);
    await doomed.exited;

    const node = await startNode({ folder: doomed.folder, args: [COUNTER] });

    expect(await node.status()).toMatchObject({ clusterId: "test", memberAuth: { mode: REQUIRE } });
  });
});

async function tlsOption(): Promise<string> {
  const tlsDir = join(await newFolder(), "tls");
  const authority = await TestCa.create("cluster");
  await writeCertificates(tlsDir, { pair: await authority.issue(), trusted: [authority] });
  return `--tls-dir=${tlsDir}`;
}

/** Returns the authentication mode of either kind of state machine, and the client TLS mode. */
async function modesOf(node: RaftNodeProcess): Promise<readonly unknown[]> {
  const { auth, memberAuth, tls } = await node.status();
  return [(memberAuth ?? auth)?.mode || OFF, tls?.policy?.client];
}

describe("a member without an operator whose client port is not on loopback", () => {
  it("founds a closed store, whose first user raftctl adds with the admin token", async () => {
    const node = await startNode({ args: [EXPOSED] });
    await node.lead();
    await expectClosed(node);
    expect(node.logLines.join()).toContain("raftctl user add root");
    const endpoint = `127.0.0.1:${node.port("client")}`;
    const token = `--admin-token-file=${join(node.folder, "token")}`;
    const add = async (password: string, login = [token]) => {
      const words = ["user", "add", "root", `--endpoint=${endpoint}`, ...login, "--timeout=240"];
      const piped = ["sh", "-c", 'printf %s "$PASSWORD" | "$@"', "sh"] as const;
      const environment = { PATH: process.env["PATH"], HOME: node.folder, PASSWORD: password };
      return await startProgram([...piped, ...commandOf("raftctl"), ...words], environment)
        .finished;
    };

    expect((await add("secret", [])).stderr).toContain("log in with --admin-token-file FILE");
    expect(await add("secret\n")).toMatchObject({ code: 0 });

    const client = clientOf(endpoint);
    const login = await client.unary(AUTH.Authenticate, { name: "root", password: "secret" });
    expect((await client.unary(AUTH.UserList, {}, login)).users).toEqual(["root"]);
    const [same, other, none] = await Promise.all([add("secret"), add("other"), add("\n")]);
    expect(same).toMatchObject({ code: 0 });
    expect(other).toMatchObject({ code: 1, stderr: expect.stringContaining("already exists") });
    expect(none).toMatchObject({ code: 64, stderr: expect.stringContaining("is empty") });
  });

  it.each([
    ["--auth-mode=Off", OFF],
    ["--client-tls=Allow", REQUIRE],
  ])("admits plaintext with %s", async (option, mode) => {
    const node = await startNode({ args: [EXPOSED, await tlsOption(), option] });

    await node.lead();

    expect(await modesOf(node)).toEqual([mode, CLIENT_ALLOW]);
  });

  it("leaves both modes to an operator, even if that names none", async () => {
    const node = await startNode({ args: [EXPOSED, await tlsOption()] });
    const settings = { scaleCommand: "kubectl scale" };
    await clientOf(node.addresses.admin).unary(ADMIN.Status, settings, { token: TOKEN });

    await node.lead();

    expect(await modesOf(node)).toEqual([OFF, CLIENT_ALLOW]);
  });

  describe.each([
    ["the key-value store", []],
    ["a custom state machine", [COUNTER]],
  ])("with %s", (_name, machine) => {
    it("requires a login and TLS, as does a member on loopback that joins it", async () => {
      const argsOf = new Map([[1, [EXPOSED]]]);
      const cluster = await startCluster({ args: [...machine, await tlsOption()], argsOf });
      await (await cluster.joinAsLearner(2)).ready();

      const restarted = await cluster.restart(2);

      expect(await modesOf(cluster.node(1))).toEqual([REQUIRE, CLIENT_REQUIRE]);
      await eventually(async () =>
        expect(await modesOf(restarted)).toEqual([REQUIRE, CLIENT_REQUIRE]),
      );
    });

    it("stays open, and warns, if it joins an open cluster", async () => {
      const argsOf = new Map([[2, [EXPOSED]]]);
      const cluster = await startCluster({ args: [...machine, await tlsOption()], argsOf });

      const joined = await cluster.joinAsLearner(2);
      await joined.ready();

      expect(await modesOf(joined)).toEqual([OFF, CLIENT_ALLOW]);
      await eventually(async () => expect(joined.logLines.join()).toContain("without a login"));
    });
  });
});

it("a key-value store keeps its mode in spite of --auth-mode, and says so", async () => {
  const first = await startNode();
  await first.lead();
  await first.stop();

  const node = await startNode({ folder: first.folder, args: [EXPOSED, "--auth-mode=Require"] });
  await node.ready();

  expect(await modesOf(node)).toEqual([OFF, CLIENT_ALLOW]);
  expect(node.logLines.join()).toContain("this one has the mode Off");
});
