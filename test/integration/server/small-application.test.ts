import { execFile } from "node:child_process";
import { symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { describe, expect, it, onTestFinished } from "vitest";
import { checkConnectOptions, connect } from "../../../src/client/connect.ts";
import { createEnvironment } from "../../../src/client/environment.ts";
import { MemberClient } from "../../../src/client/member-client.ts";
import { CLIENT } from "../../../src/gen/methods.ts";
import { MIB } from "../../../src/utils/byte-units.ts";
import { planHeap, YOUNG_BYTES } from "../../../src/utils/heap-plan.ts";
import { newFolder, startNode } from "../../support/test-members.ts";
import { fullOnly } from "../../support/full-only.ts";
import { commandOf } from "../../support/programs.ts";
import { makeControlGroup } from "./control-group.ts";
import { bootstrap, TestClient } from "./grpc-client.ts";
import { readAndStay } from "./open-response.ts";

const ROOT = fileURLToPath(new URL("../../../", import.meta.url));
/**
 * On a busy machine, the largest commands keep a member silent for many seconds. A client that gave
 * up would repeat its command, and large results are not kept for that.
 */
const PATIENCE_MS = 600_000;
/** This is a definition as tsc compiles it to CommonJS. */
const MODULE = `
Object.defineProperty(exports, "__esModule", { value: true });
const { ApplicationError, defineStateMachine, defineTimer, validated } = require("./product/dist/index.js");
const { z } = require("./product/node_modules/zod");
const key = (at) => String(at).padStart(7, "0");
const bell = defineTimer("bell", () => undefined);
const fill = ({ prefix, from = 0, count, value }, { rows }) => {
  for (let at = from; at < from + count; at += 1) rows.put(prefix + key(at), value);
};
const hoarded = [];
const list = (prefix, { rows }) => [...rows.entries({ prefix })];
exports.default = defineStateMachine({
  trialRuns: { timeoutMs: 30_000 },
  timers: [bell],
  commands: {
    fill,
    both: ({ prefix, take, ...rest }, context) => {
      const taken = [];
      for (const row of context.rows.entries({ prefix })) if (taken.push(row) === take) break;
      fill({ prefix: "b", ...rest }, context);
      return taken.length;
    },
    wrapped: (count, { rows }) => {
      const text = "\\0".repeat(10_000);
      rows.put("w", Array.from({ length: count }, () => ({ toJSON: () => text })));
    },
    fractions: (count, { rows }) => rows.put("w", new Array(count).fill(1 / 3 / count)),
    nest: (levels, { rows }) => rows.put("n", JSON.parse("[".repeat(levels) + "]".repeat(levels))),
    list,
    heapLimit: () => require("node:v8").getHeapStatistics().heap_size_limit,
    hoard: (bytes) => {
      require("node:v8").setFlagsFromString("--expose-gc");
      require("node:vm").runInNewContext("gc")();
      const missing = bytes - process.memoryUsage().heapUsed;
      for (let at = 0; at < missing / 80_000; at += 1) hoarded.push(new Array(10_000).fill(0.5));
    },
    ignore: () => "ignored",
    check: validated(z.array(z.string()), () => "valid"),
    text: (length) => "x".repeat(length),
    store: (length, { rows }) => rows.put("t", { text: "x".repeat(length) }),
    plan: (length, { timers, now }) => timers.set(bell, "b", { at: now, input: "x".repeat(length) }),
    say: (length, { log }) => log("x".repeat(length)),
    refuse: (length) => { throw new ApplicationError("NO", "x".repeat(length)); },
    ring: (id, { timers, now }) => timers.set(bell, id, { at: now + 1e9 }),
  },
  queries: {
    list,
    text: (length) => "x".repeat(length),
    fail: ({ type, length }) => {
      const text = "x".repeat(length);
      throw { plain: () => new Error(text), builtIn: () => new TypeError(text), coded: () => new ApplicationError("NO", text), text: () => text }[type]();
    },
    repeat: (times) => Array(times).fill("€".repeat(1000)),
    scattered: (count, { rows }) => { for (let at = 0; at < count; at += 1) rows.get("x" + at); },
    own: ({ id, count, keyBytes }, { rows }) => { for (let at = 0; at < count; at += 1) rows.get((id + "/" + at).padEnd(keyBytes)); },
    grow: () => { for (const days = []; ; ) days.push({ seats: new Array(200).fill(null) }); },
    recurse: (_input, { rows }) => { const depth = () => (rows.get("a"), 1 + depth()); return depth(); },
    slow: () => { for (const end = performance.now() + 1000; performance.now() < end; ) hoarded.slice(); },
    spin: () => { for (;;) new Array(200).fill(null); },
    block: (file) => require("node:child_process").execSync(\`until [ -e \${file} ]; do sleep 0.1; done\`).length,
  },
});`;

const startSmallMember = (...args: readonly string[]) => startMember({ args, wrapper: [] });

async function startMember({ args, wrapper }: Record<"args" | "wrapper", readonly string[]>) {
  const folder = await newFolder();
  symlinkSync(ROOT, join(folder, "product"));
  writeFileSync(join(folder, "app.cjs"), MODULE);
  const memory = args.some((arg) => arg.startsWith("--memory")) ? [] : ["--memory-limit-mb=256"];
  const patience = `--request-timeout-ms=${PATIENCE_MS}`;
  const node = await startNode({
    folder,
    wrapper,
    args: [`--state-machine=${join(folder, "app.cjs")}`, patience, ...memory, ...args],
  });
  const admin = new TestClient(node.addresses.admin);
  const options = checkConnectOptions([node.addresses.client], { timeoutMs: PATIENCE_MS });
  const client = new MemberClient(options, createEnvironment(options, PATIENCE_MS));
  onTestFinished(() => [admin, client].forEach((one) => one.close()));
  await bootstrap(admin);
  const session = client.session();
  // A member that has crashed fails the test at once, instead of after the client's timeout.
  const outcomeOf = (call: Promise<Buffer>): Promise<string> =>
    Promise.race([
      call.then(String, (error) => `${error.code} ${error.outcome}: ${error.message}`),
      node.exited.then(({ code }) => `the member has exited with ${code}:\n${node.logTail}`),
    ]);
  return {
    node,
    client,
    outcomeOf,
    run: (command: string, input?: unknown, idempotencyKey?: string) =>
      outcomeOf(session.propose(JSON.stringify({ command, input, idempotencyKey }))),
    ask: (query: string, input?: unknown) =>
      outcomeOf(client.query(JSON.stringify({ query, input }))),
  };
}

const refused = (text: string): RegExp => new RegExp(`^RESOURCE_EXHAUSTED notDone: .*${text}`);

describe("a member with 256 MiB and a definition", () => {
  it("survives each limit of a command, and one step beyond it", async () => {
    const { run } = await startSmallMember("--command-timeout-seconds=0");
    // A write counts for 64 bytes, the key for nine and the value for one.
    const count = Math.floor((4 * MIB) / 74);
    const dense = Array.from({ length: 1000 }, () => ({}));

    const fills = [0, 1, 2].map((at) => ({ prefix: "s", from: at * count, count, value: 0 }));
    expect(await Promise.all(fills.map((one) => run("fill", one)))).toEqual(
      fills.map(() => "null"),
    );
    expect(await run("fill", { prefix: "s", count: count + 1, value: 0 })).toMatch(
      refused("write"),
    );
    expect(await run("fill", { prefix: "d", count: 1300, value: dense })).toBe("null");
    // Reading a row counts for 64 bytes, its size, and 32 for each value.
    for (const [prefix, weight] of Object.entries({ s: 64 + 10 + 32, d: 64 + 3010 + 32_032 })) {
      const take = Math.floor((16 * MIB) / weight);
      expect(await run("both", { prefix, take, count, value: 0 })).toBe(String(take));
      expect(await run("both", { prefix, take: take + 1, count: 0 })).toMatch(refused("read"));
    }
    expect(await run("nest", 500)).toBe("null");
    expect(await run("nest", 501)).toContain("nested more than 500 levels");
    expect(await run("wrapped", 20_000)).toMatch(refused("write"));
    expect(await run("fractions", 2_000_000)).toMatch(refused("write"));
    expect(await run("list", "")).toMatch(refused("read"));
    expect(await run("text", 4 * MIB - 2)).toHaveLength(4 * MIB);
    expect(await run("text", 4 * MIB - 1)).toMatch(refused("return"));
    expect(await run("ring", "x".repeat(1024 - 5))).toBe("null");
    expect(await run("ring", "x".repeat(1024 - 4))).toContain("1 to 1024 bytes");
  });

  it("survives each input within the size of a request", async () => {
    const { run, ask, node } = await startSmallMember("--command-timeout-seconds=0");
    const nested = (levels: number): unknown => (levels === 0 ? 0 : [nested(levels - 1)]);
    const wide = Object.fromEntries(Array.from({ length: 130_000 }, (_, at) => [`k${at}`, 0]));

    for (const [at, input] of [Array.from({ length: 500_000 }, () => ({})), wide].entries()) {
      expect(await run("ignore", input, `key ${at}`)).toMatch(refused("JSON values"));
    }
    // Parsing this would take half of the member's heap.
    const deep = Array.from({ length: 7500 }, () => nested(98));
    expect(await run("ignore", deep, "deep")).toMatch(refused("JSON values"));
    expect(await ask("text", deep)).toMatch(refused("JSON values"));
    for (const path of ["commands/ignore", "queries/text", "watch/text"]) {
      const url = `http://${node.addresses.client}/${path}`;
      const response = await fetch(url, { method: "POST", body: JSON.stringify(deep) });
      expect([response.status, await response.json()]).toMatchObject([
        429,
        { error: "limit", outcome: "notDone", message: expect.stringContaining("JSON values") },
      ]);
    }
    expect(await run("ignore", nested(100))).toContain("at most 100 levels");
    expect(
      await run(
        "check",
        Array.from({ length: 99_996 }, () => ({})),
        "zod",
      ),
    ).toContain("input.0: ");
    expect(await run("ignore", 0, "k".repeat(256))).toBe('"ignored"');
    expect(await run("ignore", 0, "k".repeat(257))).toContain("1 to 256 bytes");
  });

  it("tells the truth about a long refusal and a large result when they are retried", async () => {
    const { run } = await startSmallMember("--command-timeout-seconds=0");

    expect(await run("refuse", 400_000_000, "huge")).toContain("has thrown a message of more than");
    const first = await run("refuse", 100_000, "refusal");
    await run("text", 8 * 1024 - 1, "result");

    expect(first).toMatch(/^FAILED_PRECONDITION notDone: \[NO\] x{4000,}\.\.\.$/);
    expect(await run("refuse", 100_000, "refusal")).toBe(first);
    expect(await run("text", 8 * 1024 - 1, "result")).toMatch(/^FAILED_PRECONDITION done/);
  });

  it("never calls a command refused because its large result found no room (real time)", async () => {
    const { run } = await startSmallMember("--command-timeout-seconds=0");

    const outcomes = await Promise.all(Array.from({ length: 40 }, () => run("text", 4 * MIB - 2)));

    const others = outcomes.filter(({ length }) => length !== 4 * MIB);
    expect(others.filter((text) => !text.startsWith("FAILED_PRECONDITION done"))).toEqual([]);
    expect(others.length).toBeLessThan(40);
    expect(await run("text", 4 * MIB - 2)).toHaveLength(4 * MIB);
  });

  it("refuses a query that reads or returns too much", async () => {
    const { run, ask } = await startSmallMember("--query-timeout-seconds=0");
    for (let from = 0; from < 21_000; from += 3000) {
      await run("fill", { prefix: "r", from, count: 3000, value: "x".repeat(1000) });
    }
    await run("fill", {
      prefix: "d",
      count: 1300,
      value: Array.from({ length: 1000 }, () => ({})),
    });

    for (const prefix of ["r", "d"]) {
      expect(await ask("list", prefix)).toMatch(refused("query list reads more .*paging"));
    }
    expect(await ask("repeat", 1_000_000)).toMatch(refused("query repeat returns more"));
    expect(await ask("text", 6 * MIB - 1)).toMatch(refused("returns more than 6291456 bytes"));
    const large = await Promise.all(Array.from({ length: 12 }, () => ask("text", 6 * MIB - 2)));
    expect(new Set(large.map(({ length }) => length))).toEqual(new Set([6 * MIB]));
  });

  it("refuses a query that throws a message larger than its heap, without building it", async () => {
    const { ask } = await startSmallMember("--query-timeout-seconds=0");
    const length = 400 * MIB;

    for (const type of ["plain", "builtIn", "coded", "text"]) {
      expect(await ask("fail", { type, length })).toMatch(refused(`message of ${length} char`));
    }
    expect(await ask("fail", { type: "coded", length: MIB - "[NO] ".length })).toMatch(
      /^FAILED_PRECONDITION notDone: \[NO\] x{1000}/,
    );
  });

  it("refuses a string that is larger than its heap, without building it", async () => {
    const { run, ask, client, outcomeOf } = await startSmallMember("--query-timeout-seconds=0");
    const length = 400 * MIB;
    const live = client.watch(JSON.stringify({ query: "text", input: length }));

    expect(await ask("text", length)).toMatch(refused("query text returns more"));
    const first = live[Symbol.asyncIterator]().next();
    expect(await outcomeOf(first.then(() => Buffer.of()))).toMatch(refused("returns more"));
    expect(await run("text", length)).toMatch(refused("return"));
    expect(await run("store", length)).toMatch(refused("write"));
    expect(await run("plan", length)).toMatch(refused("write"));
    expect(await run("say", length)).toBe("null");
  });

  // The guard looks at the heap only once a query has run for a while.
  fullOnly?.it("takes the blame if its module has filled the heap (real time)", async () => {
    const { run, node } = await startSmallMember(
      "--memory-limit-mb=512",
      "--query-timeout-seconds=5",
    );
    const { guardBytes } = planHeap(Number(await run("heapLimit")) - YOUNG_BYTES);
    const url = `http://${node.addresses.client}/queries/slow`;
    const status = async (): Promise<number> => (await fetch(url, { method: "POST" })).status;
    expect(await run("hoard", guardBytes + 8 * MIB)).toBe("null");

    expect([await status(), await status()]).toEqual([503, 200]);
  });

  it("ends an endless query and an endless live query, and goes on", async () => {
    const { run, ask, client, node, outcomeOf } = await startSmallMember(
      "--query-timeout-seconds=1",
    );
    const live = client.watch('{"query": "spin"}')[Symbol.asyncIterator]();

    expect(await ask("spin")).toMatch(refused("the query spin took longer than 1 s"));
    expect(await outcomeOf(live.next().then(() => Buffer.of()))).toMatch(refused("query spin"));
    expect(await node.line("a query has run out of time")).toMatchObject({ limitMs: 1000 });
    expect(await run("ignore")).toBe('"ignored"');
  });

  it("refuses a query that overflows the stack while it reads rows", async () => {
    const { ask } = await startSmallMember("--query-timeout-seconds=0");

    expect(await ask("recurse")).toMatch(/^INVALID_ARGUMENT notDone: .* with a RangeError/);
  });

  it("survives the limits of a live query, and of sessions", async () => {
    const { client, outcomeOf } = await startSmallMember("--query-timeout-seconds=0");
    const first = async (input: number, bytes = 0): Promise<Buffer> => {
      for await (const result of client.watch(
        JSON.stringify({ query: "scattered", input }).padEnd(bytes),
      )) {
        return Buffer.from(result);
      }
      return Buffer.of();
    };
    const ignore = '{"command": "ignore"}';

    expect(await outcomeOf(first(1001, 16 * 1024))).toBe("null");
    expect(await outcomeOf(first(1, 16 * 1024 + 1))).toContain("at most 16384 bytes");
    expect(await outcomeOf(first(10_000_000))).toMatch(refused("query scattered reads more"));
    const sessions = Array.from({ length: 4097 }, () => client.session().propose(ignore));
    expect(await outcomeOf(Promise.all(sessions).then((all) => Buffer.concat(all)))).toHaveLength(
      4097 * 9,
    );
  });

  fullOnly?.it("survives more idempotency keys than it keeps", async () => {
    const { run } = await startSmallMember();
    const kept = async (at: number): Promise<number> =>
      (await run("text", 8 * 1024 - 2, `key ${at}`)).length;
    for (let from = 0; from < 33_000; from += 500) {
      const lengths = await Promise.all(Array.from({ length: 500 }, (_, at) => kept(from + at)));
      expect(new Set(lengths)).toEqual(new Set([8 * 1024]));
    }
    expect(await run("ignore", 0, "key 0")).toBe('"ignored"');
    expect(await run("ignore", 0, "key 32999")).toContain("for another command");
  });

  fullOnly?.it.each([
    { reads: "one row", count: 1, keyBytes: 10 },
    { reads: "many rows", count: 1000, keyBytes: 10 },
    { reads: "rows with long keys", count: 10, keyBytes: 4000 },
  ])("refuses live queries that read $reads before they fill its heap", async (reads) => {
    const { ask, run, node, outcomeOf } = await startSmallMember(
      "--query-timeout-seconds=0",
      "--command-timeout-seconds=0",
    );
    const count = Math.floor((4 * MIB) / 74);
    for (const at of [0, 1, 2]) {
      expect(await run("fill", { prefix: "s", from: at * count, count, value: 0 })).toBe("null");
    }
    const watcher = connect([node.addresses.client], { timeoutMs: 5000 });
    onTestFinished(() => watcher.close());
    const follow = (id: number, from = watcher) => {
      const results = from.watch(JSON.stringify({ query: "own", input: { ...reads, id } }));
      return results[Symbol.asyncIterator]().next();
    };

    // A client reports the refusal when it times out. Any other timeout only means a slow machine.
    let started = 0;
    for (let outcome = ""; !outcome.includes("memory for clients");) {
      expect(started).toBeLessThan(10_000);
      const firsts = Array.from({ length: 100 }, () => follow((started += 1)));
      outcome = await outcomeOf(Promise.all(firsts).then(() => Buffer.of()));
      expect(outcome).toMatch(/^$|^DEADLINE_EXCEEDED/);
    }

    expect(started).toBeGreaterThan(1000);
    const take = Math.floor((16 * MIB) / (64 + 10 + 32));
    expect(await run("both", { prefix: "s", take, count, value: 0 })).toBe(String(take));
    expect(await ask("list", "s")).toMatch(refused("reads more"));
    watcher.close();
    const next = connect([node.addresses.client], { timeoutMs: 600_000 });
    onTestFinished(() => next.close());
    expect(await follow(0, next)).toMatchObject({ done: false });
  });

  fullOnly?.it("stays within a real limit during a backup and large commands", async ({ skip }) => {
    const group = makeControlGroup(256 * MIB, skip);
    const args = ["--command-timeout-seconds=0"];
    const { node, run, outcomeOf } = await startMember({ args, wrapper: group.wrapper });
    const count = Math.floor((4 * MIB) / 74);
    for (const at of [0, 1, 2]) {
      expect(await run("fill", { prefix: "s", from: at * count, count, value: 0 })).toBe("null");
    }
    for (let at = 0; at < 20; at += 1) {
      const rows = { prefix: `v${at}`, count: 30, value: "v".repeat(100_000) };
      expect(await run("fill", rows)).toBe("null");
    }
    const [program, ...raftctl] = commandOf("raftctl");
    const file = join(node.folder, "backup");
    const save = ["snapshot", "save", file, `--endpoint=${node.addresses.client}`, "--timeout=10m"];
    const take = Math.floor((16 * MIB) / (64 + 10 + 32));

    const saving = promisify(execFile)(program, [...raftctl, ...save]);
    onTestFinished(() => void saving.child.kill("SIGKILL"));
    const [backup, ...results] = await Promise.all([
      outcomeOf(saving.then(({ stdout }) => Buffer.from(stdout))),
      ...[0, 1, 2].map((value) => run("both", { prefix: "s", take, count, value })),
    ]);

    expect(backup).toContain(`${file} is complete`);
    expect(results).toEqual([0, 1, 2].map(() => String(take)));
  });

  fullOnly?.it("keeps no result of an idle live query, over gRPC or HTTP", async ({ skip }) => {
    const group = makeControlGroup(256 * MIB, skip);
    const args = ["--query-timeout-seconds=0"];
    const { node, client, outcomeOf } = await startMember({ args, wrapper: group.wrapper });
    const bytes = 5_000_000;
    const url = `http://${node.addresses.client}/watch/text`;

    for (let opened = 0; opened < 50; opened += 1) {
      const results = client.watch(JSON.stringify({ query: "text", input: bytes - 2 }));
      const first = results[Symbol.asyncIterator]().next();
      expect(await outcomeOf(first.then(({ value }) => Buffer.from(value!)))).toHaveLength(bytes);
      const event = readAndStay(url, `${bytes}`, bytes).then(() => Buffer.from("read"));
      expect(await outcomeOf(event)).toBe("read");
    }
  });

  fullOnly?.it("keeps no command of an idle stream of proposals", async ({ skip }) => {
    const { wrapper } = makeControlGroup(256 * MIB, skip);
    const { node } = await startMember({ args: ["--command-timeout-seconds=0"], wrapper });
    const client = new TestClient(node.addresses.client);
    onTestFinished(() => client.close());
    const data = Buffer.from(JSON.stringify({ command: "ignore", input: "x".repeat(MIB) }));

    for (let sequence = 1; sequence <= 260; sequence += 1) {
      const { value } = await client.openStream(CLIENT.ProposeStream, { sequence, data }).next();
      expect(Buffer.from(value.result).toString()).toBe('"ignored"');
    }
  });

  // The guard races with the query, so a machine that stalls at the wrong moment can defeat it.
  fullOnly?.it("ends a query that allocates without end (real time)", async () => {
    // On a busy machine, the default time limit would end the query before it fills the heap.
    const { ask, run } = await startSmallMember(
      "--memory-limit-mb=512",
      "--query-timeout-seconds=25",
    );

    expect(await ask("grow")).toMatch(refused("the query grow has nearly filled"));
    expect(await ask("grow")).toMatch(refused("the query grow"));
    expect(await run("ignore")).toBe('"ignored"');
  });

  it("names a query that cannot be interrupted, and exits", async () => {
    const { ask, node } = await startSmallMember(
      "--command-timeout-seconds=2",
      "--query-timeout-seconds=0",
    );
    const released = join(await newFolder(), "released");
    const sentence =
      "the state machine hangs: the query block took longer than the 2 s of --command-timeout-seconds, and cannot be interrupted";
    node.expectExit();

    const blocked = ask("block", released);
    await node.line(sentence).finally(() => writeFileSync(released, ""));

    await blocked;
    expect((await node.exited).code).toBe(70);
  });
});
