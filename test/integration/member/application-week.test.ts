/**
 * What an application needs beside its commands, at real members: HTTP, raftctl, indexes and logs.
 */
import { writeFile } from "node:fs/promises";
import { type IncomingMessage, request } from "node:http";
import { join } from "node:path";
import { json } from "node:stream/consumers";
import { gzipSync } from "node:zlib";
import { describe, expect, it } from "vitest";
import { eventually } from "../../support/eventually.ts";
import { pageText } from "../../support/fetch-page.ts";
import { commandOf } from "../../support/programs.ts";
import { type RaftCluster, USUAL_ELECTIONS } from "../../support/raft-cluster.ts";
import {
  type Finished,
  type Running,
  startProgram,
  startRaftctl,
} from "../../support/raftctl-child.ts";
import { createTestFolder } from "../../support/test-folder.ts";
import { startCluster } from "../../support/test-members.ts";

const DEFINE = new URL("../../../dist/define/index.js", import.meta.url).href;
const moduleOf = (version: number, indexes: string): string => `
import { ApplicationError, defineStateMachine, defineTable, defineTimer } from "${DEFINE}";
const users = defineTable("users").indexed(${indexes});
const greet = defineTimer("greet", (input, { rows }) => rows.put("greeted", rows.get("text").length));
export default defineStateMachine({
  version: ${version},
  oldestVersion: 1,
  tables: [users],
  timers: [greet],
  commands: {
    put({ key, value }, { rows, log, index }) {
      log("stored", { key });
      rows.put(key, value);
      return index;
    },
    fill({ from, count }, { rows }) {
      for (let at = from; at < from + count; at += 1) users.put(rows, at, { email: "u" + at });
    },
    refuse() { throw new ApplicationError("TAKEN", "größer"); },
    greet: (id, { timers, now }) => timers.set(greet, id, { at: now, input: { id } }),
    repeat: (count) => "ä".repeat(count),
  },
  queries: {
    get(key, { rows }) {
      if (rows.get(key) === "boom") throw new ApplicationError("BOOM", "ended");
      return rows.get(key);
    },
    spin() { for (;;); },
    who: (_input, { caller }) => caller,
    find: (email, { rows }) => users.byEmail.first(rows, { where: { email } })?.key,
  },
});`;
const BY_EMAIL = '{ byEmail: { on: ["email"], unique: true } }';

class Scene {
  readonly cluster: RaftCluster;
  readonly folder: string;

  private constructor(cluster: RaftCluster, folder: string) {
    this.cluster = cluster;
    this.folder = folder;
  }

  static async start(options: Parameters<typeof startCluster>[0] = {}): Promise<Scene> {
    const folder = await createTestFolder("week-");
    await writeFile(join(folder, "app.mjs"), moduleOf(1, "{}"));
    const args = [`--state-machine=${join(folder, "app.mjs")}`, ...(options.args ?? [])];
    const cluster = await startCluster({ size: 3, ...options, args });
    await writeFile(join(folder, "token"), cluster.node(1).token);
    return new Scene(cluster, folder);
  }

  fetch(path: string, init: RequestInit, nodeId = 1): Promise<Response> {
    const { client } = this.cluster.node(nodeId).addresses;
    return fetch(`http://${client}/${path}`, { method: "POST", ...init });
  }

  async post(path: string, input?: unknown, headers: Record<string, string> = {}) {
    const response = await this.fetch(path, { body: JSON.stringify(input) ?? null, headers });
    return [response.status, await response.json()] as const;
  }

  /** Repeats a call through elections, as the manual says. */
  async succeed(path: string, input: unknown): Promise<unknown> {
    const headers = { "idempotency-key": `${path} ${JSON.stringify(input)}` };
    return await eventually(async () => {
      const [status, body] = await this.post(path, input, headers);
      expect({ status, body }).toMatchObject({ status: 200 });
      return body;
    });
  }

  call(...args: readonly string[]): Running {
    const endpoint = `--endpoint=${this.cluster.node(1).addresses.client}`;
    return startRaftctl(["call", endpoint, "--timeout=600", ...args], { folder: this.folder });
  }

  admin(...args: readonly string[]): Promise<Finished> {
    const endpoints = [...this.cluster.nodes.values()].map(({ addresses }) => addresses.admin);
    const access = [
      `--admin-endpoint=${endpoints.join()}`,
      `--admin-token-file=${this.folder}/token`,
    ];
    return startRaftctl([...args, ...access], { folder: this.folder }).finished;
  }

  async metrics(): Promise<string> {
    const pages = [...this.cluster.nodes.values()].map(async ({ addresses }) =>
      pageText(`http://${addresses.http}/metrics`),
    );
    return (await Promise.all(pages)).join("");
  }
}

describe("a definition over HTTP", () => {
  it("runs commands and queries, tells failures apart, and streams a live query", async () => {
    const scene = await Scene.start({ size: 1 });
    const input = { key: "a", value: "one" };
    const first = await scene.post("commands/put", input, { "idempotency-key": "k" });
    expect(first).toEqual([200, expect.any(Number)]);
    expect(await scene.post("commands/put", input, { "idempotency-key": '"k"' })).toEqual(first);
    const byCall = await scene.call("put", JSON.stringify(input), "--idempotency-key=k").finished;
    expect(byCall).toMatchObject({ code: 0, stdout: `${String(first[1])}\n` });
    expect(await scene.post("queries/who")).toEqual([200, null]);
    expect(await scene.post("commands/repeat", 50_000)).toEqual([200, "ä".repeat(50_000)]);

    const refusal = { error: "refused", code: "TAKEN", message: "größer", outcome: "notDone" };
    expect(await scene.post("commands/refuse")).toEqual([422, refusal]);
    const failure = async (path: string, init: RequestInit): Promise<string> => {
      const response = await scene.fetch(path, init);
      return `${response.status} ${((await response.json()) as { error: string }).error}`;
    };
    const keyed = { body: "9000", headers: { "idempotency-key": "large" } };
    await (await scene.fetch("commands/repeat", keyed)).text();
    expect([
      await failure("commands/put", {}),
      await failure("commands/put", { body: '1,"command":"refuse"' }),
      await failure("commands/repeat", { body: "12345678901234567890" }),
      await failure("commands/repeat", { body: Uint8Array.of(0x22, 0xff, 0x22) }),
      await failure("commands/repeat", { body: "3000000" }),
      await failure("commands/repeat", keyed),
      await failure("commands/get", {}),
      await failure("watch/missing", {}),
      await failure("queries/%ff", {}),
      await failure("queries/get", { method: "GET" }),
      await failure("commands/put", { headers: { origin: "https://example.org" } }),
    ]).toEqual([
      "500 bug",
      "400 invalid",
      "400 invalid",
      "400 invalid",
      "429 limit",
      "410 resultLost",
      "404 invalid",
      "404 invalid",
      "400 invalid",
      "405 invalid",
      "403 denied",
    ]);
    const marked = await scene.fetch("queries/get", {
      body: Buffer.from('\ufeff"a"\r\n', "utf16le"),
    });
    expect(await marked.json()).toBe("one");

    const stream = await scene.fetch("watch/get", { body: '"a"' });
    const watching = scene.call("get", '"a"', "--watch");
    let events = "";
    const ended = (async () => {
      for await (const text of stream.body!.pipeThrough(new TextDecoderStream())) {
        events += text;
      }
    })();
    for (const [shown, value] of [
      ["one", "two\nlines"],
      ["lines", "boom"],
    ] as const) {
      await eventually(() => expect(`${events}${watching.printed()}`.split(shown)).toHaveLength(3));
      await scene.post("commands/put", { key: "a", value });
    }
    await ended;
    expect(events.replaceAll(/^:\n\n/gm, "")).toMatch(
      /^data: "one"\n\ndata: "two\\nlines"\n\nevent: error\ndata: {"error":"refused","code":"BOOM".*}\n\n$/,
    );
    expect(await watching.finished).toMatchObject({ code: 1, stdout: '"one"\n"two\\nlines"\n' });

    expect((await scene.call("gett").finished).stderr).toContain("queries: get, spin, who, find");
    expect((await scene.call("get", "a").finished).stderr).toContain("the input must be JSON");
    const metrics = await scene.metrics();
    expect(metrics).toContain(
      'raft_machine_calls_total{kind="command",name="put",outcome="bug"} 1',
    );
    expect(metrics).toContain('raft_machine_call_seconds_count{kind="query",name="who"} 1');
    expect(metrics).not.toContain('name="missing"');
  });

  it("streams a live query in a form that suits nginx and Python's requests", async () => {
    const scene = await Scene.start({ size: 1 });
    await scene.post("commands/put", { key: "a", value: "Å\u0085\u2028\u2029" });

    const stream = await scene.fetch("watch/get", { body: '"a"' });
    let events = "";
    for await (const text of stream.body!.pipeThrough(new TextDecoderStream())) {
      events += text;
      if (events.endsWith("\n\n")) {
        break;
      }
    }

    expect(Object.fromEntries(stream.headers)).toMatchObject({
      "content-type": "text/event-stream; charset=utf-8",
      "x-accel-buffering": "no",
    });
    expect(events).toBe('data: "Å\\u0085\\u2028\\u2029"\n\n');
  });

  it("answers an oversized body with 413, and marks the limits that a retry cannot pass", async () => {
    const scene = await Scene.start({ size: 1, args: ["--query-timeout-seconds=1"] });
    const lasting = (status: number, error: string) => [
      status,
      { error, outcome: "notDone", lasting: true },
    ];

    for (const [path, bytes, error] of [
      ["commands/put", 1_800_000, "invalid"],
      ["commands/put", 2_400_000, "limit"],
      ["commands/put", 3_000_000, "limit"],
      ["queries/get", 2_400_000, "limit"],
      ["watch/get", 20_000, "invalid"],
    ] as const) {
      expect(await scene.post(path, "x".repeat(bytes))).toMatchObject(lasting(413, error));
    }
    for (const [path, input] of [
      ["commands/repeat", 3_000_000],
      ["commands/put", Array.from({ length: 100_001 }, () => 0)],
      ["queries/spin", null],
    ] as const) {
      expect(await scene.post(path, input)).toMatchObject(lasting(429, "limit"));
    }
  });

  it("runs a command once if its Idempotency-Key header is repeated", async () => {
    const scene = await Scene.start({ size: 1 });
    const url = `http://${scene.cluster.node(1).addresses.client}/commands/put`;
    const put = async (...keys: string[]): Promise<unknown> => {
      const options = { method: "POST", agent: false, headers: { "idempotency-key": keys } };
      const response = await new Promise<IncomingMessage>((resolve, reject) => {
        request(url, options, resolve).on("error", reject).end('{"key":"a","value":1}');
      });
      return await json(response);
    };

    const index = await put("k");

    expect(index).toEqual(expect.any(Number));
    for (const keys of [["k", "k"], ["k", "other"], ["k, k, k"], ['"k", "k"']]) {
      expect(await put(...keys)).toBe(index);
    }
    expect(await put("k, other")).toBeGreaterThan(Number(index));
  });

  it("reads an Idempotency-Key as UTF-8, and refuses keys that have two meanings", async () => {
    const scene = await Scene.start({ size: 1 });
    const input = { key: "a", value: 1 };
    const post = (key: string) => scene.post("commands/put", input, { "idempotency-key": key });
    const call = (key: string) =>
      scene.call("put", JSON.stringify(input), `--idempotency-key=${key}`).finished;

    // The last byte of "à" is a space in Latin-1.
    for (const key of ["josé", "订单 voilà"]) {
      const index: unknown = JSON.parse((await call(key)).stdout);
      expect(await post(Buffer.from(key).toString("latin1"))).toEqual([200, index]);
    }
    expect(await post("josé")).toMatchObject([
      400,
      { message: expect.stringContaining("must be UTF-8"), outcome: "notDone" },
    ]);
    expect((await call('"k"')).stderr).toContain("an HTTP header would change it");
  });

  it("names a malformed timeout or a compressed body as the mistake", async () => {
    const scene = await Scene.start({ size: 1 });
    const invalid = (text: string) => [
      400,
      { error: "invalid", outcome: "notDone", message: expect.stringContaining(text) },
    ];

    expect(await scene.post("commands/repeat", 1, { "grpc-timeout": "5s" })).toMatchObject(
      invalid("grpc-timeout"),
    );
    const headers = { "content-encoding": "gzip", "grpc-timeout": "1H" };
    const zipped = await scene.fetch("commands/repeat", { body: gzipSync("1"), headers });
    expect([zipped.status, await zipped.json()]).toMatchObject(invalid("Content-Encoding: gzip"));
    expect(await scene.post("commands/repeat", 1, headers)).toEqual([200, "ä"]);
  });

  it("needs the same credentials as gRPC", async () => {
    const scene = await Scene.start({ size: 1, args: ["--auth-mode=Require"] });
    const authorization = `Bearer ${scene.cluster.node(1).token}`;

    for (const path of ["commands/refuse", "queries/who", "watch/who"]) {
      expect(await scene.post(path)).toMatchObject([401, { error: "denied" }]);
    }
    for (const [path, method] of [
      ["commands/refuse", "POST"],
      ["metrics", "GET"],
    ] as const) {
      const { status, headers } = await scene.fetch(path, { method });
      expect([status, headers.get("www-authenticate")]).toEqual([401, "Bearer"]);
    }
    expect(await scene.post("queries/who", null, { authorization })).toEqual([200, "root"]);
  });
});

describe("raftctl with a definition", () => {
  it("says that call leaves piped input unread, unless the note would join the result", async () => {
    const scene = await Scene.start({ size: 1 });
    const endpoint = `--endpoint=${scene.cluster.node(1).addresses.client}`;
    const call = [...commandOf("raftctl"), "call", "repeat", endpoint, "--timeout=600"];
    const env = { PATH: process.env["PATH"], HOME: scene.folder };
    const shell = (script: string) =>
      startProgram(["sh", "-c", script, "sh", ...call], env).finished;

    expect(await shell('echo 2 | { "$@"; cat; }')).toMatchObject({
      stdout: '""\n2\n',
      stderr: expect.stringContaining("add -f -"),
    });
    expect(await shell('echo 2 | "$@" -f -')).toEqual({ code: 0, stdout: '"ää"\n', stderr: "" });
    expect(await shell('echo 2 | "$@" 2>&1 | cat')).toMatchObject({ stdout: '""\n' });
    expect(await shell('"$@"')).toEqual({ code: 0, stdout: '""\n', stderr: "" });
  });

  it("prints a retried timer on one line", async () => {
    const scene = await Scene.start({ size: 1 });
    await scene.succeed("commands/greet", "a\nb");
    await eventually(async () => expect(await scene.metrics()).toMatch(/^raft_timers_kept 1$/m));
    await scene.succeed("commands/put", { key: "text", value: "hello" });

    expect((await scene.admin("timers", "retry", "--all")).stdout).toBe('"greet/a\\nb": ran\n');
  });
});

describe("three members with a definition", () => {
  it("log a command once, and keep failed timers for an administrator", async () => {
    const scene = await Scene.start();
    const { cluster } = scene;
    await scene.succeed("commands/put", { key: "logged", value: 1 });
    await Promise.all([1, 2].map((id) => scene.succeed("commands/greet", id)));
    await eventually(async () => expect(await scene.metrics()).toMatch(/^raft_timers_kept 2$/m));
    const processes = [...cluster.nodes.values()];
    await Promise.all([1, 2, 3].map((nodeId) => cluster.kill(nodeId)));
    cluster.elections = USUAL_ELECTIONS;
    processes.push(...(await Promise.all([1, 2, 3].map((nodeId) => cluster.start(nodeId)))));

    const listed = await eventually(async () =>
      JSON.parse((await scene.admin("timers", "list", "--json")).stdout),
    );
    expect(listed.timers).toHaveLength(2);
    expect(listed.timers).toContainEqual(
      expect.objectContaining({ name: "greet/1", input: { id: 1 }, code: "INVALID_ARGUMENT" }),
    );
    expect(await scene.admin("timers", "retry", "greet/1")).toMatchObject({
      code: 1,
      stdout: expect.stringContaining("greet/1: failed again: the state machine failed"),
    });
    await scene.succeed("commands/put", { key: "text", value: "hello" });
    expect((await scene.admin("timers", "discard", "greet/2")).stderr).toContain("--yes");
    expect(await scene.admin("timers", "discard", "greet/2", "--yes")).toMatchObject({ code: 0 });
    expect(await scene.admin("timers", "retry", "--all")).toMatchObject({
      stdout: "greet/1: ran\n",
    });
    expect(await scene.admin("timers", "retry", "greet/1")).toMatchObject({ code: 1 });
    expect(await scene.succeed("queries/get", "greeted")).toBe(5);

    const lines = processes
      .flatMap(({ logLines }) => logLines)
      .filter((line) => line.includes('"logged"'));
    expect(lines.map((line) => JSON.parse(line))).toMatchObject([
      { msg: "stored", call: "the command put", fields: { key: "logged" } },
    ]);
  });

  it("refuse an index without a new version, and build one through the death of the leader", async () => {
    const scene = await Scene.start({ elections: USUAL_ELECTIONS });
    const { cluster } = scene;
    const module = join(scene.folder, "app.mjs");
    for (let from = 0; from < 30_000; from += 5000) {
      await scene.succeed("commands/fill", { from, count: 5000 });
    }
    await scene.succeed("commands/put", { key: "users/twin", value: { email: "u7" } });
    await cluster.allApplied();

    await writeFile(module, moduleOf(1, BY_EMAIL));
    await cluster.kill(3, "SIGTERM");
    await expect(cluster.start(3)).rejects.toThrow(/only the module has users.byEmail/);

    await writeFile(module, moduleOf(2, BY_EMAIL));
    await cluster.start(3);
    await cluster.restart(2);
    await cluster.restart(1);
    await eventually(async () =>
      expect(await scene.metrics()).toContain("raft_machine_index_rows{"),
    );
    await cluster.restart(await cluster.leader());
    await eventually(async () => {
      const { stdout, stderr } = await scene.admin("status");
      expect(stdout).toContain("indexes: 0 ready; users.byEmail has failed");
      expect(stderr).toContain('the rows "7" and "twin" have the same email');
    });
    expect(await scene.metrics()).toContain('{index="users.byEmail",state="failed"} 30001');
    expect(await scene.post("queries/find", "u7")).toMatchObject([500, { error: "bug" }]);

    await scene.succeed("commands/put", { key: "users/twin", value: { email: "twin" } });
    expect(await scene.succeed("queries/find", "u29999")).toBe("29999");
    expect(await scene.admin("check")).toMatchObject({ code: 0 });
  });
});
