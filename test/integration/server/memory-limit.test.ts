import { describe, expect, it, onTestFinished, type TestContext } from "vitest";
import { ADMIN, ELECTION } from "../../../src/gen/methods.ts";
import { raft } from "../../../src/gen/proto.js";
import { eventually } from "../../support/eventually.ts";
import { fullOnly } from "../../support/full-only.ts";
import type { RestartHost } from "../../../src/process/memory/heap-restart.ts";
import { TOKEN } from "../../support/raft-node-process.ts";
import { startNode } from "../../support/test-members.ts";
import { makeControlGroup } from "./control-group.ts";
import { TestClient, bootstrap, bytes } from "./grpc-client.ts";
import { readAndStay } from "./open-response.ts";
import { MIB } from "../../../src/utils/byte-units.ts";

describe("a node whose memory limit changes", () => {
  it("asks for a restart, and plans anew after it", async ({ skip }) => {
    const group = makeControlGroup(512 * MIB, skip);
    const node = await startNode();
    const admin = new TestClient(node.addresses.admin);
    onTestFinished(() => admin.close());
    await bootstrap(admin);
    const restart = async (): Promise<void> => {
      await admin.unary(ADMIN.Restart, {}, { token: TOKEN });
    };
    expect((await admin.status()).restartReason).toBe("");
    await restart();
    expect((await admin.status()).state).toBe(raft.v1.NodeState.RUNNING);

    group.add(node.child.pid ?? 0);

    expect((await admin.status()).restartReason).toContain("its memory limit is 512 MiB now");
    node.expectExit();
    await restart();

    const { execve }: RestartHost = process;
    if (execve === undefined) {
      // Whatever started the process starts it again, as the kubelet does.
      expect(await node.exited).toEqual({ code: 0, signal: null });
      return;
    }
    const opened = await eventually(() => {
      const lines = node.log.filter(({ msg }) => msg === "opened");
      expect(lines).toHaveLength(2);
      return lines[1];
    });
    expect(opened).toMatchObject({ memory: { limitBytes: 512 * MIB } });
  });
});

/** This many copies of a large value do not fit into 256 MiB. */
const STREAMS = 260;
const LARGE = new Uint8Array(MIB);

async function startSmallMember(skip: TestContext["skip"]) {
  const node = await startNode({ wrapper: makeControlGroup(256 * MIB, skip).wrapper });
  await node.lead();
  const client = new TestClient(node.addresses.client);
  onTestFinished(() => client.close());
  return { client, address: node.addresses.client };
}

fullOnly?.it("keeps no event of an idle watch of the JSON API", async ({ skip }) => {
  const { client, address } = await startSmallMember(skip);
  await client.put("k", LARGE);
  const body = JSON.stringify({ create_request: { key: btoa("k"), start_revision: 1 } });

  for (let opened = 0; opened < STREAMS; opened += 1) {
    await readAndStay(`http://${address}/v3/watch`, body, (4 * MIB) / 3);
  }

  expect((await client.put("other", "still serving")).header?.revision).toBe(3);
});

fullOnly?.it("sends large values to many observers of an election", async ({ skip }) => {
  const { client } = await startSmallMember(skip);
  await client.put("election/1", LARGE);

  const observers = [];
  for (let opened = 0; opened < STREAMS; opened += 1) {
    const responses = client.openStream(ELECTION.Observe, { name: bytes("election") });
    expect((await responses.next()).value.kv.value.length).toBe(MIB);
    observers.push(responses);
  }

  await client.put("election/1", LARGE);

  const revisions = observers.map(async (one) => (await one.next()).value.kv.modRevision);
  expect(await Promise.all(revisions)).toEqual(observers.map(() => 3));
});
