import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { memoryMib } from "../../../bench/cluster/process-usage.ts";
import { latin1 } from "../../../support/user-client.ts";
import { EtcdStore } from "../etcd-store.ts";
import { RaftStore } from "../raft-store.ts";
import { RunningMirror } from "../running-mirror.ts";
import { report, retried, type Scene } from "../scene.ts";

const KEYS = 250_000;
const VALUE_BYTES = 8000;
const KEYS_PER_TXN = 125;
const POD_MEMORY_MIB = 1024;

/** Measures the copy and the promotion of 2 GB of values that cannot be compressed. */
export async function largeCopy(scene: Scene): Promise<void> {
  const args = [
    "--quota-backend-bytes=8000000000",
    "--unsafe-no-fsync",
    "--snapshot-count=100",
    "--snapshot-catchup-entries=10",
  ];
  const source = await EtcdStore.start(scene, { size: 1, args });
  const target = await RaftStore.start(scene, { name: "new", size: 1 });
  for (let group = 0; group < KEYS / KEYS_PER_TXN; group += 1) {
    // The order of the keys differs from that of their revisions, so the mirror has to sort them.
    const folder = randomBytes(8).toString("hex");
    const success = Array.from({ length: KEYS_PER_TXN }, (_, at) => ({
      requestPut: { key: latin1(`/registry/${folder}/${at}`), value: randomBytes(VALUE_BYTES) },
    }));
    await retried("keys are written", () => source.client.txn({ success }));
  }
  const mirror = new RunningMirror(scene, { from: source.addresses, target });
  await timed("the copy", () => mirror.catchUp());
  const { fencedMs } = await timed("the comparison and the promotion", () => mirror.promote());
  const all = { key: latin1("\0"), rangeEnd: latin1("\0"), countOnly: true };
  assert.equal((await target.client.range(all)).count, KEYS);
  const peakMib = Math.round(memoryMib(mirror.pid)?.peak ?? Number.NaN);
  report(`fenced for ${fencedMs} ms; the mirror took at most ${peakMib} MiB`);
  assert.ok(peakMib < POD_MEMORY_MIB, "the mirror exceeds the memory limit of its pod");
}

async function timed<Result>(name: string, work: () => Promise<Result>): Promise<Result> {
  const startedMs = performance.now();
  const result = await work();
  report(`${name} took ${Math.round((performance.now() - startedMs) / 1000)} s`);
  return result;
}
