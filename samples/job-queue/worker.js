/** @import { StateMachineClient } from "raftcluster/client" */
import { randomUUID } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { createClient } from "raftcluster/client";

/** Does a job and returns its result: put your own work here. */
async function work(/** @type {unknown} */ _job) {
  await sleep(1000);
  return "done";
}

const [endpoints = "127.0.0.1:2379"] = process.argv.slice(2);
/** @type {StateMachineClient<typeof import("./queue.js").default>} */
const queue = createClient(endpoints.split(","), {
  tls: process.env["TLS_DIR"], // On Kubernetes, the pod mounts the Secret job-queue-app there.
  timeoutMs: Infinity, // Without a leader, the worker waits.
});

const worker = randomUUID();
const stop = new AbortController();
process.once("SIGTERM", () => stop.abort()); // The current job is finished first.
while (!stop.signal.aborted) {
  const taken = await queue.take(worker);
  if (taken === null) {
    await sleep(1000);
    continue;
  }
  const { id, job } = taken;
  console.log(`${id} begins`);
  const isRecorded = await queue.finish({ worker, id, result: await work(job) });
  console.log(`${id} ${isRecorded ? "is done" : "was given to another worker"}`);
}
queue.close();
