import { describe, expect, it, onTestFinished } from "vitest";
import { ADMIN } from "../../../src/gen/methods.ts";
import { raft } from "../../../src/gen/proto.js";
import { eventually } from "../../support/eventually.ts";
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
