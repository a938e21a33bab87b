import { randomUUID } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { connect } from "raftcluster";

/** A job that takes longer is given to another worker, too. */
const JOB_MS_MAX = 10_000;

/** Does a job and returns its result: put your own work here. */
async function work(/** @type {unknown} */ _job) {
  await sleep(1000);
  return "done";
}

const [endpoints = "127.0.0.1:2379"] = process.argv.slice(2);
const client = connect(endpoints.split(","), { timeoutMs: Infinity }); // Without a leader, it waits.
const session = client.session();
const propose = async (/** @type {object} */ command) =>
  JSON.parse(String(await session.propose(JSON.stringify(command))));

const worker = randomUUID();
const stop = new AbortController();
process.once("SIGTERM", () => stop.abort()); // The current job is finished first.
while (!stop.signal.aborted) {
  const now = Date.now();
  /** @type {{ id: string, job: unknown } | null} */
  const taken = await propose({ take: { worker, now, until: now + JOB_MS_MAX } });
  if (taken === null) {
    await sleep(1000);
    continue;
  }
  const { id, job } = taken;
  console.log(`${id} begins`);
  const isRecorded = await propose({ finish: { worker, id, result: await work(job) } });
  console.log(`${id} ${isRecorded ? "is done" : "was given to another worker"}`);
}
client.close();
