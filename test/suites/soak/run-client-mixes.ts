/**
 * Fills a member of the smallest size with a random mix of all that clients can keep open, until it
 * refuses each kind. Its heap must then be within the plan, so this fails if a price has become too
 * low. The member must also keep all streams, and still do the largest work that it allows.
 */
import assert from "node:assert/strict";
import { existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { Agent, request as httpRequest } from "node:http";
import { join } from "node:path";
import { CLIENT, HEALTH, KV, LEASE } from "../../../src/gen/methods.ts";
import { planForLimit } from "../../../src/process/memory/memory-plan.ts";
import { MIB } from "../../../src/utils/byte-units.ts";
import { planHeap, YOUNG_BYTES } from "../../../src/utils/heap-plan.ts";
import { ClientCrowd, type CrowdClient, serveTls } from "../../support/client-crowd.ts";
import { inParallel, numbersBelow } from "../../support/in-parallel.ts";
import { poll } from "../../support/poll.ts";
import { builtLibrary } from "../../support/programs.ts";
import { createNodeFolder, RaftNodeProcess } from "../../support/raft-node-process.ts";
import { Random } from "../../support/random.ts";

const LIMIT_MIB = 256;
const PLAN = planForLimit(LIMIT_MIB * MIB);
const HEAP = planHeap(PLAN.heapBytes - YOUNG_BYTES);
/** A write counts for 74 bytes of the 4 MiB, and a read for 106 bytes of the 16 MiB. */
const LARGEST = { writes: Math.floor((4 * MIB) / 74), reads: Math.floor((16 * MIB) / 106) };
const BATCH = 40;

/** Makes the member collect its garbage on a signal, and report what is left. */
const PROBE = `
const { isMainThread } = require("node:worker_threads"), fs = require("node:fs"), v8 = require("node:v8");
if (isMainThread) process.on("SIGUSR2", () => {
  v8.setFlagsFromString("--expose-gc");
  require("node:vm").runInNewContext("gc")();
  fs.writeFileSync(__filename + ".heap", String(v8.getHeapStatistics().used_heap_size));
});`;

const definition = (): string => `
import { defineStateMachine } from ${JSON.stringify(builtLibrary())};
const fill = ({ prefix, from, count }, { rows }) => {
  for (let at = from; at < from + count; at += 1) rows.put(prefix + String(at).padStart(7, "0"), 0);
};
export default defineStateMachine({
  trialRuns: { timeoutMs: 30_000 },
  commands: {
    fill,
    largest: ({ reads, writes }, context) => {
      const taken = [];
      for (const row of context.rows.entries({ prefix: "s" })) if (taken.push(row) === reads) break;
      fill({ prefix: "b", from: 0, count: writes }, context);
      return taken.length;
    },
    nothing: () => null,
  },
  queries: { rows: ({ id, count }, { rows }) => { for (let at = 0; at < count; at += 1) rows.get(id + "/" + at); } },
});`;

interface Scene {
  readonly node: RaftNodeProcess;
  readonly crowd: ClientCrowd;
  readonly random: Random;
  readonly agent: Agent;
}

/** Opens one more thing on a client, and resolves to false if the member has refused it. */
type Open = (client: CrowdClient, scene: Scene) => Promise<boolean>;

const isServed = ({ kind }: { readonly kind: string }): boolean => kind === "message";
const WATCH_JSON = { create_request: { key: btoa("quiet") } };
const rowsOf = ({ random }: Scene) => ({ id: random.below(1e9), count: random.between(1, 20) });

/** Leaves a streamed response open on an HTTP/1.1 connection of its own. */
function postOnHttp1({ node, agent }: Scene, path: string, input: unknown): Promise<boolean> {
  return new Promise((resolve) => {
    httpRequest(`http://${node.addresses.client}${path}`, { method: "POST", agent }, (response) =>
      resolve(response.on("error", () => undefined).resume().statusCode === 200),
    )
      .on("error", () => resolve(false))
      .end(JSON.stringify(input));
  });
}

const COMMON: Readonly<Record<string, Open>> = {
  connections: (_client, { crowd }) => crowd.add().connected(),
  "health watches": async (client) => isServed(await client.open(HEALTH.Watch, [{}], "end")),
};
const OF_KEYS: Readonly<Record<string, Open>> = {
  ...COMMON,
  watches: (client, { random }) => client.watch(random.pick([1, 1, 10, 100])),
  "kept leases": (client) => client.keepLease(),
  observers: (client) => client.observe("election"),
  // A waiter gets no response, so a later call on its connection shows that it has arrived.
  "lock waiters": async (client) => {
    const lease = await client.grantLease();
    const waiting = client.lock("lock", lease ?? 0);
    return await Promise.race([waiting, client.put().then(() => client.put())]);
  },
  "JSON watches": async (client) =>
    isServed(await client.post("/v3/watch", WATCH_JSON, { isStream: true })),
  "HTTP/1.1 watches": (_client, scene) => postOnHttp1(scene, "/v3/watch", WATCH_JSON),
};
const OF_DEFINITION: Readonly<Record<string, Open>> = {
  ...COMMON,
  "live queries": (client, scene) => client.follow("rows", rowsOf(scene)),
  "live queries over HTTP/2": async (client, scene) =>
    isServed(await client.post("/watch/rows", rowsOf(scene), { isStream: true })),
  "live queries over HTTP/1.1": (_client, scene) =>
    postOnHttp1(scene, "/watch/rows", rowsOf(scene)),
  "streams of proposals": async (client) => {
    const data = Buffer.from('{"command": "nothing"}');
    return isServed(await client.open(CLIENT.ProposeStream, [{ sequence: 1, data }]));
  },
};

interface Kind {
  readonly opens: Readonly<Record<string, Open>>;
  prepare(own: CrowdClient): Promise<void>;
  call(client: CrowdClient): Promise<unknown>;
  runLargest(own: CrowdClient): Promise<void>;
}

const KEYS: Kind = {
  opens: OF_KEYS,
  prepare: async (own) => {
    assert.ok(isServed(await own.call(KV.Put, { key: Buffer.from("election/1") })));
    assert.ok(await own.lock("lock", (await own.grantLease()) ?? 0));
  },
  call: (client) => client.put(),
  // Other members can grant leases, whatever this one has left.
  runLargest: async (own) => {
    let isFull = false;
    while (!isFull) {
      const grants = Array.from({ length: 200 }, () => own.call(LEASE.LeaseGrant, { TTL: 3600 }));
      isFull = !(await Promise.all(grants)).some(isServed);
    }
    assert.ok(await own.put(1.5 * MIB - 1024), "the largest put was refused");
  },
};

const DEFINITION: Kind = {
  opens: OF_DEFINITION,
  prepare: async (own) => {
    for (let from = 0; from < LARGEST.reads; from += LARGEST.writes) {
      const rows = { prefix: "s", from, count: LARGEST.writes };
      assert.ok(isServed(await own.post("/commands/fill", rows)));
    }
  },
  call: (client) => client.post("/commands/nothing", null),
  runLargest: async (own) => {
    const result = await own.post("/commands/largest", LARGEST);
    const text = result.kind === "message" ? String(result.bytes).trim() : result.status;
    assert.equal(text, String(LARGEST.reads), "the largest command has failed");
  },
};

async function liveHeapBytes(node: RaftNodeProcess): Promise<number> {
  const file = join(node.folder, "probe.cjs.heap");
  rmSync(file, { force: true });
  node.kill("SIGUSR2");
  return await poll("the member reports its heap", () =>
    existsSync(file) ? Number(readFileSync(file, "utf8")) || null : null,
  );
}

/** Opens things at random, and leaves out each kind once it was refused. Returns their numbers. */
async function fill(kind: Kind, scene: Scene): Promise<string> {
  const { random, crowd } = scene;
  // Very different weights let one kind dominate, whose price would otherwise hide among others.
  let choices = Object.entries(kind.opens)
    .filter(([name]) => scene.node.tls === undefined || !name.includes("HTTP/1.1"))
    .map((entry) => [random.pick([1, 1, 5, 100]), entry] as const);
  const counts = new Map<string, number>();
  const clients = crowd.clients.slice(1);
  while (choices.length > 0) {
    const batch = Array.from({ length: BATCH }, () => random.weighted(choices));
    await inParallel(batch, BATCH, async ([name, open]) => {
      if (await open(random.pick(clients), scene)) {
        counts.set(name, (counts.get(name) ?? 0) + 1);
      } else {
        choices = choices.filter(([, [other]]) => other !== name);
      }
    });
  }
  return [...counts].map(([name, count]) => `${count} ${name}`).join(", ");
}

async function runMix(seed: number): Promise<void> {
  const random = new Random(seed);
  const kind = seed % 2 === 0 ? DEFINITION : KEYS;
  const folder = await createNodeFolder();
  writeFileSync(join(folder, "probe.cjs"), PROBE);
  writeFileSync(join(folder, "app.mjs"), definition());
  const tls = seed % 3 === 0 ? await serveTls(folder) : null;
  const node = await RaftNodeProcess.start({
    folder,
    args: [
      `--memory-limit-mb=${LIMIT_MIB}`,
      ...(kind === KEYS ? [] : [`--state-machine=${join(folder, "app.mjs")}`]),
      ...(kind === KEYS ? [] : ["--command-timeout-seconds=0"]),
      ...(tls?.args ?? []),
    ],
    environment: { NODE_OPTIONS: `--require=${join(folder, "probe.cjs")}` },
  });
  const agent = new Agent();
  try {
    await node.lead();
    node.tls = tls?.options;
    using crowd = new ClientCrowd(node.addresses.client, node.tls);
    const own = crowd.add();
    await kind.prepare(own);
    const clients = Array.from({ length: 50 }, () => crowd.add());
    const counts = await fill(kind, { node, crowd, random, agent });
    const heapBytes = await liveHeapBytes(node);
    const mib = (bytes: number): string => (bytes / MIB).toFixed(1);
    const bytesMax = HEAP.guardBytes - HEAP.callBytes;
    console.log(
      `clients, seed ${seed}${tls === null ? "" : ", TLS"}: ${counts}; heap ${mib(heapBytes)} of ${mib(bytesMax)} MiB`,
    );
    assert.ok(heapBytes <= bytesMax, "the clients take more of the heap than their prices say");
    const callers = numbersBelow(10_000);
    await inParallel(callers, 10_000, () => kind.call(random.pick(clients)));
    await kind.runLargest(own);
    assert.equal(crowd.endedStreams, 0, "streams of existing clients have ended");
  } catch (error) {
    console.error(node.logTail);
    throw error;
  } finally {
    agent.destroy();
    await node.close();
  }
}

/** Even seeds use a definition, and odd ones the key-value store. Every third seed uses TLS. */
export async function runClientMixes(options: {
  readonly mixes: number;
  readonly seed: number;
}): Promise<boolean> {
  for (let seed = options.seed; seed < options.seed + options.mixes; seed += 1) {
    try {
      await runMix(seed);
    } catch (error) {
      console.error(`clients, seed ${seed}: FAILED`, error);
      return false;
    }
  }
  return true;
}
