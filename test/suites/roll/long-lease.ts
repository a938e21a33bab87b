import { setTimeout as sleep } from "node:timers/promises";
import { etcdserverpb as pb } from "../../../src/gen/proto.js";
import { FORMAT_VERSION_CHECKPOINTS } from "../../../src/model/format-versions.ts";
import type { GrpcAnswer } from "../../support/grpc-channel.ts";
import type { RollingCluster } from "./rolling-cluster.ts";

const LEASE = { ID: 1, TTL: 3600 };
/** A new leader that reports this much less than the TTL must have followed a checkpoint. */
const USED_SECONDS = 10;

/** Grants a long lease. A repeated call finds that it exists, which counts as success. */
export async function grantLongLease(
  cluster: RollingCluster,
  nodeId: number,
  ID: number,
): Promise<GrpcAnswer> {
  const request = pb.LeaseGrantRequest.encode({ ...LEASE, ID });
  const answer = await call({ cluster, nodeId }, "LeaseGrant", request);
  return answer.kind === "failed" && answer.message.endsWith("lease already exists")
    ? { kind: "answered", message: Buffer.alloc(0) }
    : answer;
}

/** @throws Error unless the lease exists. */
export async function checkLongLease(cluster: RollingCluster, ID: number): Promise<void> {
  let left: number | null = null;
  await cluster.until("a member reports the long lease's time", async () => {
    left = await secondsLeft(cluster, cluster.anyRunning(), ID);
    return left !== null;
  });
  if (left === -1) {
    throw new Error(`lease ${ID} is lost`);
  }
}

/**
 * Begins the use of checkpoints, and checks that the first long lease keeps its remaining time at a
 * new leader that has received its checkpoint in a snapshot.
 */
export async function useCheckpoints(
  cluster: RollingCluster,
  report: (line: string) => void,
): Promise<void> {
  const [first = 0, second = 0] = cluster.members;
  // Members that start with a long lease also write its first checkpoint sooner.
  await cluster.useFormatAtOnce(FORMAT_VERSION_CHECKPOINTS);
  let [leader, other] = [first, second];
  await cluster.until("elections leave the lease its remaining time", async () => {
    await sleep(1000);
    [leader, other] = [other, leader];
    await cluster.lead(leader);
    return ((await secondsLeft(cluster, leader)) ?? LEASE.TTL) < LEASE.TTL - USED_SECONDS;
  });
  await cluster.restartBySnapshot(other, "present", "present");
  await cluster.lead(other);
  let left = 0;
  await cluster.until("the new leader reports the remaining time", async () => {
    left = (await secondsLeft(cluster, other)) ?? 0;
    return left !== 0;
  });
  if (left < 0 || left >= LEASE.TTL - 1) {
    throw new Error(`after a snapshot, a lease of ${LEASE.TTL} s has ${left} s left`);
  }
  report(`after elections and a snapshot, a lease of ${LEASE.TTL} s has ${left} s left`);
}

/** Returns -1 if the lease does not exist, and null if the call fails. */
async function secondsLeft(
  cluster: RollingCluster,
  nodeId: number,
  ID = LEASE.ID,
): Promise<number | null> {
  const request = pb.LeaseTimeToLiveRequest.encode({ ID });
  const answer = await call({ cluster, nodeId }, "LeaseTimeToLive", request);
  return answer.kind === "answered" ? pb.LeaseTimeToLiveResponse.decode(answer.message).TTL : null;
}

async function call(
  { cluster, nodeId }: { readonly cluster: RollingCluster; readonly nodeId: number },
  method: string,
  request: { finish(): Uint8Array },
): Promise<GrpcAnswer> {
  return await cluster.call(nodeId, `/etcdserverpb.Lease/${method}`, request);
}
