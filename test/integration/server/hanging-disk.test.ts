import { spawnSync } from "node:child_process";
import { describe, expect, it } from "vitest";
import { hangDisk } from "../../suites/chaos/hanging-disk.ts";
import type { ChaosCluster } from "../../suites/chaos/members.ts";
import { eventually } from "../../support/eventually.ts";
import { GrpcProbe } from "../bad-input/grpc-probe.ts";
import { CODE, putRequest } from "../bad-input/bad-input-node.ts";
import { startThree } from "./three-members.ts";

const canTrace = process.platform === "linux" && spawnSync("strace", ["-V"]).status === 0;

async function put(cluster: ChaosCluster, place: number): Promise<number | null> {
  const probe = GrpcProbe.open(cluster.clientAddress(place) ?? "");
  try {
    return (await probe.call("/etcdserverpb.KV/Put", putRequest("key", "value"))).code;
  } finally {
    probe.close();
  }
}

describe.skipIf(!canTrace)("a leader whose disk hangs (needs strace)", () => {
  it("says that it is not ready and leaves the lead to one that can write, and follows when it is back", async () => {
    const cluster = await startThree();
    const leader = await cluster.findLeader();
    const place = leader?.place ?? -1;
    const other = (place + 1) % 3;
    const disk = await hangDisk(cluster.processId(place) ?? 0);
    expect(disk).not.toBeNull();

    const answer = put(cluster, place);

    await eventually(async () => {
      expect(await cluster.expectStatus(place)).toMatchObject({
        ready: false,
        notReadyReason: expect.stringMatching(/^the disk has not finished a write for \d+ s/),
      });
    });
    await eventually(async () => {
      const next = await cluster.findLeader();
      expect(next?.place).not.toBe(place);
      expect(await put(cluster, other)).toBe(CODE.ok);
    });
    await disk?.release();
    await answer;
    await eventually(async () => {
      const { ready, term } = await cluster.expectStatus(place);
      expect(ready).toBe(true);
      // It may lead again later, as any member.
      expect(term).toBeGreaterThan(leader?.status.term ?? Infinity);
    });
  });
});
