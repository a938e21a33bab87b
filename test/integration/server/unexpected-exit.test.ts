import { describe, expect, it } from "vitest";
import { poll } from "../../support/poll.ts";
import type { RaftNodeProcess } from "../../support/raft-node-process.ts";
import { startNode } from "../../support/test-members.ts";

async function expectWaitsToGoOn(node: RaftNodeProcess): Promise<void> {
  await node.exited;
  let attempts = 0;
  expect(await poll("the second attempt", () => ++attempts === 2)).toBe(true);
}

describe("the exit of a member in a test", () => {
  it("ends a wait with the member's log if nobody asked for it", async () => {
    const node = await startNode();
    node.kill("SIGCONT");
    const wait = poll("what never happens", () => false);
    process.kill(node.pid, "SIGKILL");
    await expect(wait).rejects.toThrow(/exited with SIGKILL:.*"msg":"listening"/s);
  });

  it("does not end the waits of later tests once the member is closed", async () => {
    const node = await startNode();
    process.kill(node.pid, "SIGKILL");
    await node.exited;
    await node.close();
    await expectWaitsToGoOn(node);
  });

  it("ends no wait after a kill", async () => {
    const node = await startNode();
    node.kill("SIGTERM");
    await expectWaitsToGoOn(node);
  });

  it("ends no wait if it was announced", async () => {
    const node = await startNode();
    node.expectExit();
    process.kill(node.pid, "SIGKILL");
    await expectWaitsToGoOn(node);
  });

  it("ends no wait at a crash point", async () => {
    const node = await startNode({ environment: { RAFT_CRASH_AT: "before-close" } });
    process.kill(node.pid, "SIGTERM");
    expect(await node.exited).toEqual({ code: null, signal: "SIGKILL" });
    await expectWaitsToGoOn(node);
  });
});
