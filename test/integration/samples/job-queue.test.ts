import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { copyFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { status as GRPC_STATUS } from "@grpc/grpc-js";
import { describe, expect, it, onTestFinished } from "vitest";
import { connect } from "../../../src/client/connect.ts";
import { CLIENT } from "../../../src/gen/methods.ts";
import { eventually } from "../../support/eventually.ts";
import { USUAL_ELECTIONS } from "../../support/raft-cluster.ts";
import { bytes, TestClient, text } from "../server/grpc-client.ts";
import type { RaftNodeProcess } from "../../support/raft-node-process.ts";
import { newFolder, spawnNode, startCluster, startNode } from "../../support/test-members.ts";

const pathOf = (path: string): string => fileURLToPath(new URL(path, import.meta.url));
const SAMPLE = pathOf("../../../samples/job-queue");
const RELEASED = pathOf("../../suites/package/programs/released/job-queue");
const MODULE = join(RELEASED, "queue.js");
const TAKE = { take: { worker: "ann", now: 1, until: 2 } };
/**
 * Returns a module that holds a worker in its first job until `file` exists. A job takes only a
 * second, which may be over before the test acts.
 */
const holdingModule = (file: string): string => `
  import { existsSync, writeSync } from "node:fs";
  const { log } = console;
  console.log = (line) => {
    console.log = log;
    writeSync(1, line + "\\n");
    while (!existsSync(${JSON.stringify(file)})) {
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 50);
    }
  };`;

/** The only member of a cluster, with the client that drives it. */
async function start(
  folder: string,
  module: string,
): Promise<{ child: RaftNodeProcess; client: TestClient }> {
  const child = await startNode({ folder, args: [`--state-machine=${module}`] });
  const client = new TestClient(child.addresses.client);
  onTestFinished(() => client.close());
  await child.lead();
  return { child, client };
}

async function propose(client: TestClient, command: unknown): Promise<unknown> {
  const { result } = await client.unary(CLIENT.Propose, { data: bytes(JSON.stringify(command)) });
  return JSON.parse(text(result));
}

async function query(client: TestClient, request: unknown): Promise<unknown> {
  const { result } = await client.unary(CLIENT.Query, { data: bytes(JSON.stringify(request)) });
  return JSON.parse(text(result));
}

describe("the job queue of release 0.5.0 in a real raft-node", () => {
  it("hands out jobs, reports refusals, and keeps its rows over SIGKILL", async () => {
    const folder = await newFolder();
    const { child, client } = await start(folder, MODULE);
    const id = await propose(client, { add: "sweep" });
    await propose(client, { add: "wash" });

    expect(await propose(client, TAKE)).toEqual({ id, job: "sweep" });
    await expect(propose(client, { finnish: "5" })).rejects.toMatchObject({
      code: GRPC_STATUS.FAILED_PRECONDITION,
      details: expect.stringContaining("a command is add, take or finish"),
    });
    await expect(propose(client, null)).rejects.toMatchObject({
      code: GRPC_STATUS.INVALID_ARGUMENT,
      details: expect.stringContaining("failed with a TypeError"),
    });
    await child.line("the state machine failed");
    await child.stop("SIGKILL");

    const again = await start(folder, MODULE);

    expect(await query(again.client, null)).toEqual([
      [`open/${String(id)}`, { job: "sweep", worker: "ann", until: 2 }],
      [expect.stringMatching(/^open\//), { job: "wash" }],
    ]);
  });

  it("runs as TypeScript, or says what to do where Node.js cannot", async () => {
    const folder = await newFolder();
    const module = join(folder, "queue.mts");
    copyFileSync(MODULE, module);
    if (runsTypeScript()) {
      const { client } = await start(folder, module);

      expect(await propose(client, TAKE)).toBeNull();
      return;
    }
    const child = await spawnNode({ folder, args: [`--state-machine=${module}`] });

    expect(await child.exited).toMatchObject({ code: 78 });
    expect(child.logLines.join("\n")).toContain(
      "use 22.18 or newer, or compile the module with tsc",
    );
  });
});

/** The sample's program, and what it has printed. */
class Worker {
  readonly #child: ChildProcess;
  readonly #ended: Promise<unknown>;
  printed = "";

  constructor(folder: string, endpoints: string, resumeFile: string) {
    const hold = `--import=data:text/javascript,${encodeURIComponent(holdingModule(resumeFile))}`;
    this.#child = spawn(process.execPath, [hold, join(folder, "worker.js"), endpoints], {
      stdio: ["ignore", "pipe", "inherit"],
    });
    this.#ended = once(this.#child, "close");
    this.#child.stdout?.on("data", (chunk: Buffer) => (this.printed += chunk.toString()));
    onTestFinished(() => this.end("SIGKILL"));
  }

  async begins(): Promise<void> {
    await eventually(() => expect(this.printed).toContain("begins"));
  }

  async end(signal: NodeJS.Signals): Promise<void> {
    this.#child.kill(signal);
    await this.#ended;
  }
}

describe.each([
  {
    name: "the job queue",
    folder: SAMPLE,
    add: (job: number) => ({ command: "add", input: job }),
    open: [{ query: "open" }, { items: [], next: null }],
    done: (id: unknown, job: number) => [
      { query: "job", input: id },
      { id, job, result: "done" },
    ],
  },
  {
    name: "the job queue of release 0.5.0",
    folder: RELEASED,
    add: (job: number) => ({ add: job }),
    open: ["open/", []],
    done: (id: unknown, job: number) => [
      `done/${String(id)}`,
      [[`done/${String(id)}`, { job, result: "done" }]],
    ],
  },
])("the workers of $name", ({ folder, add, open, done }) => {
  it("end each job once, although one dies in the middle of a job, and then the leader", async () => {
    const cluster = await startCluster({
      size: 3,
      elections: USUAL_ELECTIONS,
      args: [`--state-machine=${join(folder, "queue.js")}`],
    });
    const endpoints = [1, 2, 3].map((nodeId) => cluster.node(nodeId).addresses.client);
    const client = connect(endpoints, { timeoutMs: Infinity });
    onTestFinished(() => client.close());
    const expectAnswer = async ([request, result]: readonly unknown[]): Promise<void> =>
      expect(JSON.parse(String(await client.query(JSON.stringify(request))))).toEqual(result);
    const ids: (string | number)[] = [];
    for (let job = 0; job < 10; job += 1) {
      const answer = await client.session().propose(JSON.stringify(add(job)));
      ids.push(JSON.parse(answer.toString()));
    }

    const resumeFile = join(await newFolder(), "resume");
    const startWorker = (): Worker => new Worker(folder, endpoints.join(), resumeFile);
    const unlucky = startWorker();
    await unlucky.begins();
    await unlucky.end("SIGKILL");
    const workers = [startWorker(), startWorker()];
    await Promise.all(workers.map((worker) => worker.begins()));
    await cluster.kill(await cluster.leader());
    writeFileSync(resumeFile, "");

    await eventually(() => expectAnswer(open));
    await Promise.all(workers.map((worker) => worker.end("SIGTERM")));
    const printed = workers.map((worker) => worker.printed).join("");
    const ended = [...printed.matchAll(/^(\d+) is done$/gm)].map(([, id = ""]) => id);
    expect(unlucky.printed).toBe(`${ids[0]} begins\n`);
    expect(ended.toSorted()).toEqual(ids.map(String).toSorted());
    await Promise.all(ids.map((id, job) => expectAnswer(done(id, job))));
  });
});

/** The types are those of the oldest Node.js, which has no such feature. */
function runsTypeScript(): boolean {
  return Boolean(Reflect.get(process.features, "typescript"));
}
