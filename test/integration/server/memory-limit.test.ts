import { describe, expect, it, onTestFinished } from "vitest";
import { ADMIN } from "../../../src/gen/methods.ts";
import { raft } from "../../../src/gen/proto.js";
import { eventually } from "../../support/eventually.ts";
import { fullOnly } from "../../support/full-only.ts";
import type { RestartHost } from "../../../src/process/memory/heap-restart.ts";
import { TOKEN } from "../../support/raft-node-process.ts";
import { startNode } from "../../support/test-members.ts";
import { makeControlGroup } from "./control-group.ts";
import { TestClient, bootstrap } from "./grpc-client.ts";
import { MIB } from "../../../src/utils/byte-units.ts";

describe("a node whose memory limit changes", () => {
  it("asks for a restart, and plans anew after it", async ({ skip }) => {
    const group = makeControlGroup(512 * MIB);
    if (group === null) {
      skip("needs root on Linux");
      return;
    }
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

fullOnly?.it("keeps no event of an idle watch of the JSON API", async ({ skip }) => {
  const group = makeControlGroup(256 * MIB);
  if (group === null) {
    skip("needs root on Linux");
    return;
  }
  const node = await startNode({ wrapper: group.wrapper });
  await node.lead();
  const client = new TestClient(node.addresses.client);
  onTestFinished(() => client.close());
  await client.put("k", new Uint8Array(MIB));
  const body = JSON.stringify({ create_request: { key: btoa("k"), start_revision: 1 } });

  for (let opened = 0; opened < 260; opened += 1) {
    const url = `http://${node.addresses.client}/v3/watch`;
    const reader = (await fetch(url, { method: "POST", body })).body!.getReader();
    onTestFinished(() => reader.cancel());
    for (let read = 0; read < (4 * MIB) / 3; ) {
      read += (await reader.read()).value!.length;
    }
  }

  expect((await client.put("other", "still serving")).header?.revision).toBe(3);
});
