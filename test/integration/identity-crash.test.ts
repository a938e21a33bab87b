import { describe, expect, it } from "vitest";
import { IDENTITY_CRASH_POINTS } from "../suites/soak/crash-points.ts";
import { putKey, range } from "../support/raft-node-process.ts";
import { startNode } from "../support/test-members.ts";

describe("a node killed while it gets its identity", () => {
  const points = IDENTITY_CRASH_POINTS.filter((point) => !/join|recover/.test(point));

  it("has points to be killed at", () => {
    expect(points.length).toBeGreaterThanOrEqual(5);
  });

  it.each(points)("takes the same bootstrap again after %s, and no other", async (point) => {
    const doomed = await startNode({ environment: { RAFT_CRASH_AT: point } });

    const answered = await doomed.bootstrap().catch(() => false);
    const exit = await doomed.exited;
    const again = await startNode({ folder: doomed.folder });
    const other = await again.bootstrap({ clusterId: "another" });
    const repeated = await again.bootstrap();

    expect(answered).toBe(false);
    expect(exit.signal).toBe("SIGKILL");
    // Before anything was durable the volume was still free, and then it belongs to the cluster
    // that asked first.
    expect([other, repeated].filter(Boolean)).toHaveLength(1);
    const client = await again.connectClient();
    expect(await putKey(client, { key: "k", value: "v" })).not.toBeNull();
    expect((await range(client, { key: Buffer.from("k") }))?.count).toBe(1);
    client.close();
    expect((await again.status()).clusterId).toBe(other ? "another" : "test");
  });
});
