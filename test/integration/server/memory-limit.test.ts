import { existsSync, mkdirSync, rmdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { ADMIN } from "../../../src/gen/methods.ts";
import { raft } from "../../../src/gen/proto.js";
import { eventually } from "../../support/eventually.ts";
import type { RestartHost } from "../../../src/process/memory/heap-restart.ts";
import { TOKEN } from "../../support/raft-node-process.ts";
import { startNode } from "../../support/test-members.ts";
import { TestClient, bootstrap } from "./grpc-client.ts";
import { MIB } from "../../../src/utils/byte-units.ts";

const V2_ROOT = "/sys/fs/cgroup";
const V1_ROOT = "/sys/fs/cgroup/memory";

/** A control group with a memory limit, as a container has; null where none can be made. */
function makeControlGroup(): { readonly add: (pid: number, bytes: number) => void } | null {
  const isV2 = existsSync(join(V2_ROOT, "cgroup.controllers"));
  const path = join(isV2 ? V2_ROOT : V1_ROOT, `raft-memory-limit-${process.pid}`);
  const limitFile = join(path, isV2 ? "memory.max" : "memory.limit_in_bytes");
  try {
    mkdirSync(path);
    onTestFinished(() => rmdirSync(path));
    writeFileSync(limitFile, String(1024 * MIB));
  } catch {
    return null;
  }
  return {
    add: (pid, bytes) => {
      writeFileSync(limitFile, String(bytes));
      writeFileSync(join(path, "cgroup.procs"), String(pid));
    },
  };
}

describe("a node whose memory limit changes", () => {
  it("asks for a restart, and plans anew after it", async ({ skip }) => {
    const group = makeControlGroup();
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

    group.add(node.child.pid ?? 0, 512 * MIB);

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
