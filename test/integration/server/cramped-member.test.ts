import { randomBytes } from "node:crypto";
import { rm } from "node:fs/promises";
import { join } from "node:path";
import { expect, it } from "vitest";
import { etcdserverpb } from "../../../src/gen/proto.js";
import { FULL_VOLUME_EVENTS } from "../../../src/storage/space/full-volume.ts";
import { GrpcChannel } from "../../support/grpc-channel.ts";
import type { RaftCluster } from "../../support/raft-cluster.ts";
import { MIB } from "../../../src/utils/byte-units.ts";
import { BALLAST, fillWithBallast } from "../../support/ballast.ts";
import { DamageProbe, valueOf } from "../damage/damage-probe.ts";
import { startCluster } from "../../support/test-members.ts";

/** The one whose volume has no room for a second copy of the state. */
const CRAMPED = 3;
const VOLUME_MIB = 256;
const MARGIN_MIB = VOLUME_MIB / 8;
const LARGE_VALUES = 8;
/** In this order on the way from the old state to the new one. */
const CRASH_POINTS = [
  "node-before-give-up",
  "before-give-up",
  "after-give-up",
  "node-before-stage",
  "node-after-stage",
  "node-before-install",
  "after-persist-write",
];

/** Something else takes all of the folder's limit but this. */
function leave(folder: string, mib: number): void {
  fillWithBallast(folder, Math.floor((VOLUME_MIB - mib) * MIB));
}

async function compact(cluster: RaftCluster, revision: number): Promise<void> {
  const channel = GrpcChannel.open(cluster.node(1).addresses.client);
  const request = etcdserverpb.CompactionRequest.encode({ revision, physical: true }).finish();
  await cluster.until("the history is compacted", async () => {
    const answer = await channel.unary("/etcdserverpb.KV/Compact", request, { timeoutMs: 60_000 });
    // An attempt without an answer may have done it.
    return answer.kind === "answered" || JSON.stringify(answer).includes("has been compacted");
  });
  channel.close();
}

async function startWithLimit(environment: Record<string, string> = {}): Promise<RaftCluster> {
  return await startCluster({
    size: 3,
    args: ["--log-retain-entries=1", "--log-retain-bytes=65536"],
    argsOf: new Map([[CRAMPED, [`--disk-limit-mb=${VOLUME_MIB}`]]]),
    environment,
  });
}

/** Leaves the member stopped, in need of a snapshot, and without space for one. */
async function leaveBehind(cluster: RaftCluster): Promise<void> {
  const write = async (): Promise<void> => {
    const channel = GrpcChannel.open(cluster.node(1).addresses.client);
    for (let count = 0; count < LARGE_VALUES; count += 1) {
      await cluster.until(`large value ${count} is acknowledged`, async () => {
        const request = { key: Buffer.from(`large-${count}`), value: randomBytes(MIB) };
        const bytes = etcdserverpb.PutRequest.encode(request).finish();
        const answer = await channel.unary("/etcdserverpb.KV/Put", bytes, { timeoutMs: 60_000 });
        return answer.kind === "answered";
      });
    }
    channel.close();
  };
  // Three times what is left after the compaction: a state that a peer sends takes more at first.
  for (let round = 0; round < 3; round += 1) {
    await write();
  }
  await cluster.put(1, "greeting", "old");
  await cluster.allApplied();
  await cluster.kill(CRAMPED);
  await write();
  await cluster.put(1, "greeting", "new");
  await compact(cluster, 4 * LARGE_VALUES + 1);
  // More than the margin, so that writes go on; less than a second copy would have to leave.
  leave(cluster.dataFolder(CRAMPED), 1.1 * MARGIN_MIB);
}

it("a member without room for two copies gives up its old state, dies at every step of that, and catches up", async () => {
  const environment: Record<string, string> = {};
  const cluster = await startWithLimit(environment);
  await leaveBehind(cluster);

  for (const point of CRASH_POINTS) {
    environment["RAFT_CRASH_AT"] = point;
    const node = await cluster.start(CRAMPED);
    expect(await node.exited, point).toMatchObject({ signal: "SIGKILL" });
    cluster.nodes.delete(CRAMPED);
  }
  delete environment["RAFT_CRASH_AT"];
  await cluster.start(CRAMPED);

  await cluster.until("the member has caught up", async () => {
    const value = await cluster.getStale(CRAMPED, "greeting").catch(() => null);
    // It shows the old state or the new one, and nothing in between.
    expect(value === null || value === "old" || value === "new").toBe(true);
    return value === "new";
  });
  await rm(join(cluster.dataFolder(CRAMPED), BALLAST));
  await cluster.put(CRAMPED, "after", "1");
});

it("a member keeps the last good copy of a value until the others have repaired theirs", async () => {
  const cluster = await startWithLimit();
  const probe = new DamageProbe(cluster);
  await probe.write(["precious"]);
  await leaveBehind(cluster);
  // Neither of them knows of the damage, so the leader starts to send a snapshot.
  await probe.damage(1, "precious");
  await probe.damage(2, "precious");

  const cramped = await cluster.start(CRAMPED);

  await cluster.until("the member has given up its state", () =>
    cramped.logLines.some((line) => line.includes(FULL_VOLUME_EVENTS.stateGivenUp)),
  );
  const copies = [await probe.get(1, "precious"), await probe.get(2, "precious")];
  expect(copies).toContainEqual(valueOf("precious"));
  await cluster.until("the member has caught up", async () => {
    return (await cluster.getStale(CRAMPED, "greeting").catch(() => null)) === "new";
  });
  expect(await probe.get(CRAMPED, "precious")).toEqual(valueOf("precious"));
});
