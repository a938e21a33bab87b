/**
 * `npx tsx test/bench/cluster/large-store.ts [OBJECTS]`: one member with a memory limit of 2 GiB
 * gets 667,000 objects of 10 to 20 kB (10 GB) and as much history. Then the history is compacted
 * under writes, the member is killed, and a second one is added. Needs a build, Go, 45 GB of disk
 * and 40 minutes.
 */
import { etcdserverpb } from "../../../src/gen/proto.js";
import { connect } from "./endpoint.ts";
import { type Phase, runPhase, timeRestart } from "./objects.ts";
import { OurCluster } from "./ours.ts";
import { memoryMib } from "./process-usage.ts";
import type { SubjectMember } from "./subject.ts";

const objects = Number(process.argv[2] ?? 667_000);

/** On average, with a twentieth to spare. */
const OBJECT_BYTES = 15_750;

async function report(title: string, member: SubjectMember, phase: Phase): Promise<number> {
  const { perSecond, p99Ms, longestMs } = await runPhase(member, phase);
  console.log(
    `${title}: ${perSecond.toFixed(0)} a second, p99 ${p99Ms.toFixed(0)} ms, longest ${longestMs.toFixed(0)} ms`,
  );
  return perSecond;
}

async function diskBytes({ endpoint }: SubjectMember): Promise<number> {
  const connection = await connect(endpoint);
  const { message } = await connection.unary("/etcdserverpb.Maintenance/Status", Buffer.alloc(0));
  connection.close();
  if (message === null) {
    throw new Error("the member did not give its status");
  }
  return etcdserverpb.StatusResponse.decode(message).dbSize;
}

async function compact({ endpoint }: SubjectMember, revision: number): Promise<void> {
  const connection = await connect(endpoint);
  const request = etcdserverpb.CompactionRequest.encode({ revision }).finish();
  const { message } = await connection.unary("/etcdserverpb.KV/Compact", request);
  connection.close();
  if (message === null) {
    throw new Error(`the compaction at revision ${revision} was refused`);
  }
}

/** Of rounds with the same number of calls. */
function meanRate(rates: readonly number[]): number {
  return rates.length / rates.reduce((seconds, rate) => seconds + 1 / rate, 0);
}

function reportMemory(cluster: OurCluster): void {
  const peaks = cluster.members().map(({ pid }) => memoryMib(pid)?.peak.toFixed(0));
  console.log(`most memory of each member: ${peaks.join(", ")} MiB`);
}

const cluster = await OurCluster.start({
  name: "ours",
  members: 1,
  program: null,
  args: [],
  tlsDir: null,
  runtimeFlags: [],
  spec: { storage: { size: "64Gi" }, resources: { limits: { memory: "2Gi" } } },
});
try {
  const member = await cluster.leader();
  const updates = { name: "update", objects, calls: Math.ceil(objects / 10) } as const;
  await report("fill", member, { name: "fill", objects, calls: objects });
  await report("overwrite each", member, { name: "fill", objects, calls: objects });
  const before = await report("compare-and-puts", member, updates);
  await compact(member, 2 * objects);
  const during: number[] = [];
  do {
    during.push(await report("the same during a compaction", member, updates));
  } while (
    (await diskBytes(member)) >
    OBJECT_BYTES * (objects + (1 + during.length) * updates.calls)
  );
  const after = await report("the same after it", member, updates);
  const share = meanRate(during) / meanRate([before, after]);
  console.log(`throughput during the compaction: ${(100 * share).toFixed(0)} % of the usual`);
  reportMemory(cluster);
  console.log(`from SIGKILL to a put: ${(await timeRestart(cluster, member)).toFixed(1)} s`);
  const startedAtMs = performance.now();
  await cluster.grow();
  console.log(
    `a new member votes after ${((performance.now() - startedAtMs) / 1000).toFixed(0)} s`,
  );
  reportMemory(cluster);
} finally {
  await cluster.stop();
}
