/**
 * `npx tsx test/bench/cluster/scrub.ts [OBJECTS]`: one member gets 130,000 objects of 10 to 20 kB
 * (2 GB). This measures what a scrub costs an idle member, and what clients notice of it. It needs
 * a build and Go, and takes about five minutes.
 */
import { randomUUID } from "node:crypto";
import { raft } from "../../../src/gen/proto.js";
import { GrpcChannel } from "../../support/grpc-channel.ts";
import { poll } from "../../support/poll.ts";
import type { RaftNodeProcess } from "../../support/raft-node-process.ts";
import { type Phase, runPhase } from "./objects.ts";
import { OurCluster } from "./ours.ts";
import { cpuSeconds } from "./process-usage.ts";

const objects = Number(process.argv[2] ?? 130_000);

const ROUNDS = 3;
const CALLS = 20_000;

async function startScrub(node: RaftNodeProcess): Promise<void> {
  const channel = GrpcChannel.open(node.addresses.admin, { bearer: node.token });
  const request = raft.v1.StartCheckRequest.encode({ id: randomUUID() }).finish();
  const answer = await channel.unary("/raft.v1.Checks/StartScrub", request, { timeoutMs: 60_000 });
  channel.close();
  if (answer.kind !== "answered") {
    throw new Error(`the scrub did not start: ${JSON.stringify(answer)}`);
  }
}

/** Returns the bytes that the running scrub has read when it ends. */
async function awaitScrub(node: RaftNodeProcess): Promise<number> {
  const bytesRead = async (): Promise<number | null> => {
    const { integrity } = await node.status();
    return integrity?.runningScrub ? null : (integrity?.lastScrub?.bytesRead ?? 0);
  };
  return await poll("the scrub ends", bytesRead, { waitMs: Infinity, everyMs: 500 });
}

const cluster = await OurCluster.start({
  name: "ours",
  members: 1,
  program: null,
  args: [],
  tlsDir: null,
  runtimeFlags: [],
  spec: { storage: { size: "64Gi" } },
});
try {
  const member = await cluster.leader();
  const [node] = cluster.nodes();
  if (node === undefined) {
    throw new Error("the member does not run");
  }
  await runPhase(member, { name: "fill", objects, calls: objects });
  const phases: readonly Phase[] = [
    { name: "get", objects, calls: 2 * CALLS },
    { name: "update", objects, calls: CALLS / 2 },
  ];
  const measure = async (title: string): Promise<void> => {
    for (const phase of phases) {
      const { perSecond, p99Ms } = await runPhase(member, phase);
      console.log(
        `${phase.name}, ${title}: ${perSecond.toFixed(0)} a second, p99 ${p99Ms.toFixed(1)} ms`,
      );
    }
  };
  for (let round = 1; round <= ROUNDS; round += 1) {
    await measure("no scrub");
    await startScrub(node);
    await measure("during a scrub");
    if (!(await node.status()).integrity?.runningScrub) {
      throw new Error("the scrub has ended before the clients did: use more objects");
    }
    await awaitScrub(node);
  }
  const [startedMs, cpuBefore] = [performance.now(), cpuSeconds(member.pid) ?? 0];
  await startScrub(node);
  const gigabytes = (await awaitScrub(node)) / 1e9;
  const seconds = (performance.now() - startedMs) / 1000;
  const cpu = (cpuSeconds(member.pid) ?? 0) - cpuBefore;
  console.log(
    `a scrub of ${gigabytes.toFixed(2)} GB on the idle member: ${seconds.toFixed(0)} s, ${cpu.toFixed(1)} s of CPU`,
  );
} finally {
  await cluster.stop();
}
