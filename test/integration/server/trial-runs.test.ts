import { symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { describe, expect, it, onTestFinished } from "vitest";
import { connect } from "../../../src/client/index.ts";
import { raft } from "../../../src/gen/proto.js";
import { pageText } from "../../support/fetch-page.ts";
import { freePort } from "../../support/free-port.ts";
import { fullOnly } from "../../support/full-only.ts";
import { note } from "../../support/note.ts";
import { poll } from "../../support/poll.ts";
import { startRaftctl } from "../../support/raftctl-child.ts";
import { newFolder, startCluster } from "../../support/test-members.ts";

const ROOT = fileURLToPath(new URL("../../../", import.meta.url));
/** The limit is the default one of a member with the usual election timeout. */
const MODULE = `
import { defineStateMachine, defineTimer } from "./product/dist/define/index.js";
const WORD = /\\w+/g;
const later = defineTimer("later", (step, { rows }) => {
  for (let at = 0; at < 10; at += step);
  rows.put("timer", step);
});
export default defineStateMachine({
  timers: [later],
  trialRuns: { timeoutMs: 400 },
  commands: {
    add: (key, { rows }) => rows.put("n/" + key, [Date.now(), Math.random()]),
    spin: (_input, { rows }) => { rows.put("trace", 1); for (;;) Math.random(); },
    recurse: (_input, { rows }) => { const depth = () => (rows.get("a"), 1 + depth()); return depth(); },
    set: (_input, { timers, now }) => [0, 1].forEach((step) => timers.set(later, step, { at: now + step, input: step })),
    firstWord: (text) => WORD.exec(text)?.[0],
    stuck: () => { for (WORD.exec("word ".repeat(100)); ; ); },
    promises: () => { for (const notify = async () => {}; ; ) notify(); },
    objects: () => { for (const days = []; ; ) days.push({ seats: new Array(200).fill(null) }); },
    strings: () => { for (let all = new Map(), at = 0; ; at += 1) all.set("key " + at, at); },
    buffers: () => { for (const all = []; ; ) all.push(Buffer.alloc(100_000, 1)); },
  },
  queries: {
    keys: (_input, { rows }) => [...rows.entries()].map(([key]) => key),
    clock: () => [Date.now(), Math.random(), Math.random()],
  },
});`;

async function startMembers(size: number, module = MODULE) {
  const folder = await newFolder();
  symlinkSync(ROOT, join(folder, "product"));
  writeFileSync(join(folder, "app.mjs"), module);
  const args = [`--state-machine=${join(folder, "app.mjs")}`, "--memory-limit-mb=256"];
  const cluster = await startCluster({ size, args });
  const nodes = [...cluster.nodes.values()];
  const post = async (at: number, path: string) => {
    const url = `http://${nodes[at]?.addresses.client}/${path}`;
    const response = await fetch(url, {
      method: "POST",
      headers: { connection: "close" },
      body: "null",
    });
    return { status: response.status, text: await response.text() };
  };
  const client = connect([nodes[0]?.addresses.client ?? ""], { timeoutMs: 600_000 });
  onTestFinished(() => client.close());
  const metrics = (): Promise<string[]> =>
    Promise.all(nodes.map((node) => pageText(`http://${node.addresses.http}/metrics`)));
  return { cluster, nodes, client, post, metrics };
}

/** Sends each bad command to each member, beside a client that keeps writing. */
async function survive(commands: readonly string[]): Promise<void> {
  const { cluster, nodes, client, post, metrics } = await startMembers(3);
  const session = client.session();
  const written: string[] = [];
  const run = { isOver: false, pauseMs: 0 };
  const write = async (): Promise<void> => {
    const [key, startMs] = [String(written.length).padStart(6, "0"), performance.now()];
    await session.propose(JSON.stringify({ command: "add", input: key }));
    written.push(`n/${key}`);
    run.pauseMs = Math.max(run.pauseMs, performance.now() - startMs);
  };
  await write();
  const writing = (async () => {
    while (!run.isOver) {
      await write();
    }
  })();

  for (const command of commands) {
    for (const at of nodes.keys()) {
      // A starved member answers 503, and asks for a retry.
      const answer = await poll(`${command} is refused`, async () => {
        const sent = await post(at, `commands/${command}`);
        return sent.status === 503 ? null : sent;
      });
      expect(JSON.parse(answer.text)).toMatchObject({
        error: "limit",
        outcome: "notDone",
        message: expect.stringMatching(`^the command ${command} .* in its trial run`),
      });
      const before = written.length;
      await poll("the writer goes on", () => written.length > before);
    }
  }
  run.isOver = true;
  await writing;
  note(`${written.length} writes, whose longest pause was ${run.pauseMs.toFixed(0)} ms`);

  await cluster.allApplied();
  for (const at of nodes.keys()) {
    expect(JSON.parse((await post(at, "queries/keys")).text)).toEqual(written);
    const beforeMs = Date.now();
    const [nowMs, one, other] = JSON.parse((await post(at, "queries/clock")).text) as number[];
    expect(nowMs).toBeGreaterThanOrEqual(beforeMs);
    expect(nowMs).toBeLessThanOrEqual(Date.now());
    expect(one).not.toBe(other);
  }
  const hashes = await Promise.all(
    nodes.map((node) =>
      node.admin("HashState", new Uint8Array(0), (bytes) =>
        Buffer.from(raft.v1.HashStateResponse.decode(bytes).hash).toString("hex"),
      ),
    ),
  );
  expect(hashes[0]).toHaveLength(64);
  expect(new Set(hashes).size).toBe(1);
  for (const page of await metrics()) {
    expect(page).not.toContain("raft_writes_differ_index{");
    for (const command of commands) {
      expect(page).toMatch(
        new RegExp(`^raft_machine_trials_refused_total{name="${command}".*} 1$`, "m"),
      );
    }
  }
}

describe("members with 256 MiB and trial runs", () => {
  it("refuse commands that loop or recurse, and go on serving", async () => {
    await survive(["spin", "recurse"]);
  });

  // The guard races with the command, so a machine that stalls at the wrong moment can defeat it.
  fullOnly?.it("refuse commands that allocate without end (real time)", async () => {
    await survive(["objects", "strings", "buffers", "promises"]);
  });

  fullOnly?.it(
    "end an endless trial run wherever a pause of the process falls (real time)",
    async () => {
      const { nodes, post } = await startMembers(1);

      for (let round = 0; round < 40; round += 1) {
        const answer = post(0, "commands/spin");
        await sleep(20 + round);
        nodes[0]?.child.kill("SIGSTOP");
        await sleep(500);
        nodes[0]?.child.kill("SIGCONT");
        expect([429, 503]).toContain((await answer).status);
      }
    },
  );

  it("keep what an interrupted trial run leaves in the module from real commands", async () => {
    const session = (await startMembers(1)).client.session();

    await expect(session.propose('{"command": "stuck"}')).rejects.toThrow("in its trial run");

    const word = await session.propose('{"command": "firstWord", "input": "one two three"}');
    expect(String(word)).toBe('"one"');
  });

  it("keep an endless timer as failed, run the next one, and try a retry too", async () => {
    const { nodes, client, post } = await startMembers(2);
    const [node] = nodes;
    const late = "the timer later/0 took longer than 400 ms in its trial run";

    await client.propose('{"command": "set"}');
    await poll("the second timer runs", async () => {
      return (await post(1, "queries/keys")).text === '["timer"]\n';
    });

    const folder = await newFolder();
    const access = [
      `--admin-endpoint=${node?.addresses.admin}`,
      `--admin-token-file=${folder}/token`,
    ];
    writeFileSync(join(folder, "token"), node?.token ?? "");
    const timers = (...words: readonly string[]) =>
      startRaftctl(["timers", ...words, ...access], { folder }).finished;
    const { stdout, stderr } = await timers("retry", "later/0");
    expect(stdout + stderr).toContain(late);
    expect((await timers("list", "--json")).stdout).toContain(late);
  });

  it("start with a module that opens a port, or that can be imported only once", async () => {
    const port = await freePort();
    const listens = `import { createServer } from "node:net"; createServer().listen(${port}, "localhost").unref();`;
    const registers =
      'if (globalThis.metric) throw new Error("registered"); globalThis.metric = 1;';

    for (const [effect, warning] of [
      [listens, "an error of that copy is ignored: listen EADDRINUSE"],
      [registers, "cannot be imported a second time: registered"],
    ] as const) {
      const module = effect + MODULE.replace("trialRuns: { timeoutMs: 400 },", "");
      const { nodes, client } = await startMembers(1, module);

      await expect(client.propose('{"command": "recurse"}')).rejects.toThrow("in its trial run");
      expect(nodes[0]?.logLines.join("\n")).toContain(warning);
    }
  });

  it("are asked only once by a client, whose session goes on", async () => {
    const { client, metrics } = await startMembers(2);
    const session = client.session();

    await expect(session.propose('{"command": "spin"}')).rejects.toMatchObject({
      code: "RESOURCE_EXHAUSTED",
      outcome: "notDone",
    });

    expect(String(await session.propose('{"command": "add", "input": 1}'))).toBe("null");
    const counts = (await metrics()).join("").match(/^raft_machine_trials_refused_total.*/gm);
    expect(counts).toEqual(['raft_machine_trials_refused_total{name="spin",resource="time"} 1']);
  });
});
