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
import { type RaftNodeProcess, TOKEN } from "../../support/raft-node-process.ts";
import { dataFolder, newFolder, startCluster, startNode } from "../../support/test-members.ts";
import { bytes, TestClient, text } from "./grpc-client.ts";

const { AUTH_MODE_OFF: OFF, AUTH_MODE_ALLOW: ALLOW, AUTH_MODE_REQUIRE: REQUIRE } = raft.v1.AuthMode;
const COUNTER = `--state-machine=${fileURLToPath(new URL("counter-machine.mjs", import.meta.url))}`;
const SIGNAL = new AbortController().signal;
const NO_LOGIN = { details: "etcdserver: user name is empty" };

function clientOf(address: string): TestClient {
  const client = new TestClient(address);
  onTestFinished(() => client.close());
  return client;
}

async function expectClosed(node: RaftNodeProcess): Promise<void> {
  const client = clientOf(node.addresses.client);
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
