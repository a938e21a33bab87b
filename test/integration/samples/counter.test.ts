import { execFile } from "node:child_process";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { status as GRPC_STATUS } from "@grpc/grpc-js";
import { describe, expect, it, onTestFinished } from "vitest";
import { ADMIN, CLIENT } from "../../../src/gen/methods.ts";
import { raft } from "../../../src/gen/proto.js";
import { bytes, leading, TestClient, text } from "../server/grpc-client.ts";
import { eventually } from "../../support/eventually.ts";
import { commandOf } from "../../support/programs.ts";
import type { RaftCluster } from "../../support/raft-cluster.ts";
import { type RaftNodeProcess, TOKEN } from "../../support/raft-node-process.ts";
import { startCluster } from "../../support/test-members.ts";

const { v1 } = raft;
const MODULE = fileURLToPath(new URL("../../../samples/counter/counter.js", import.meta.url));
/** The command that adds to a counter. */
const add = (counter: string, add: number): string => JSON.stringify({ counter, add });
const PROGRAM = fileURLToPath(new URL("../../../samples/counter/client.js", import.meta.url));

interface Finished {
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

/** A member that counts, driven as any program would: by raft.v1.Client. */
class CountingNode {
  readonly child: RaftNodeProcess;
  readonly admin: TestClient;
  readonly client: TestClient;

  constructor(child: RaftNodeProcess) {
    this.child = child;
    this.admin = new TestClient(child.addresses.admin);
    this.client = new TestClient(child.addresses.client);
    onTestFinished(() => [this.admin, this.client].forEach((one) => one.close()));
  }

  async propose(data: string, session: raft.v1.ProposeRequest.$Shape = {}): Promise<string> {
    const { result } = await this.client.unary(CLIENT.Propose, { ...session, data: bytes(data) });
    return text(result);
  }

  async openSession(): Promise<number> {
    const { clientId } = await this.client.unary(CLIENT.OpenSession, {});
    return clientId;
  }

  async read(name: string, options: { readonly serializable?: boolean } = {}): Promise<string> {
    const { result } = await this.client.unary(CLIENT.Query, {
      data: bytes(JSON.stringify(name)),
      ...options,
    });
    return text(result);
  }

  /** All on one stream at once; the answers in the order of the commands. */
  async proposeAll(commands: readonly string[]): Promise<readonly string[]> {
    const stream = this.client.grpc.makeBidiStreamRequest(
      "/raft.v1.Client/ProposeStream",
      (request: raft.v1.ProposeRequest.$Shape) =>
        Buffer.from(v1.ProposeRequest.encode(request).finish()),
      (answer: Buffer) => v1.ProposeResponse.decode(answer),
    );
    for (const [at, command] of commands.entries()) {
      stream.write({ sequence: at + 1, data: bytes(command) });
    }
    stream.end();
    const answers = new Map<number, string>();
    for await (const { sequence, code, result } of stream) {
      answers.set(sequence, code === GRPC_STATUS.OK ? text(result) : `code ${code}`);
    }
    return commands.map((_, at) => answers.get(at + 1) ?? "no answer");
  }

  /** `raftctl` with this member as its endpoint. */
  async raftctl(...args: readonly string[]): Promise<Finished> {
    const [program, ...first] = commandOf("raftctl");
    const endpoint = ["--endpoint", this.child.addresses.client];
    return await new Promise((resolve) => {
      const child = execFile(program, [...first, ...args, ...endpoint], (_error, stdout, stderr) =>
        resolve({ code: child.exitCode, stdout, stderr }),
      );
      child.stdin?.end(add("typed", 1));
    });
  }

  /** The sample's own program. */
  async run(...args: readonly string[]): Promise<string> {
    const { stdout } = await promisify(execFile)(process.execPath, [
      PROGRAM,
      this.child.addresses.client,
      ...args,
    ]);
    return stdout.trim();
  }
}

async function startFirst(): Promise<{ node: CountingNode; cluster: RaftCluster }> {
  const cluster = await startCluster({ args: [`--state-machine=${MODULE}`] });
  await cluster.node(1).ready();
  return { node: new CountingNode(cluster.node(1)), cluster };
}

describe("the counter sample in a real raft-node", () => {
  it("counts what is proposed, one by one and on a stream, and says what it refuses", async () => {
    const { node } = await startFirst();

    expect(await node.propose(add("hits", 2))).toBe("2");
    expect(
      await node.proposeAll([add("hits", 1), add("other", 7), "no JSON", add("hits", 1)]),
    ).toEqual(["3", "7", `code ${GRPC_STATUS.INVALID_ARGUMENT}`, "4"]);
    await expect(node.propose(add("hits", 0.5))).rejects.toMatchObject({
      code: GRPC_STATUS.FAILED_PRECONDITION,
      details: expect.stringContaining("a command is {"),
    });
    expect(await node.read("hits")).toBe("4");
    expect(await node.read("other", { serializable: true })).toBe("7");
  });

  it("keeps its counts over SIGKILL, and counts a repeated proposal once", async () => {
    const { node, cluster } = await startFirst();
    const session = { clientId: await node.openSession(), sequence: 1 };
    await node.propose(add("hits", 40), session);
    await node.propose(add("hits", 2));
    await cluster.kill(1);

    const again = new CountingNode(await cluster.start(1));
    await leading(again.admin);

    expect(await again.read("hits")).toBe("42");
    expect(await again.propose(add("hits", 40), session)).toBe("40");
    expect(await again.read("hits")).toBe("42");
  });

  it("is used by the sample's own program", async () => {
    const { node } = await startFirst();

    expect(await node.run("hits", "3")).toBe("3");
    expect(await node.run("hits", "4")).toBe("7");
    await expect(node.run("hits", "x")).rejects.toThrow("a command is {");
  });

  it("is used by raftctl propose and query, and its commands for keys name them", async () => {
    const { node } = await startFirst();
    const file = join(node.child.folder, "command");
    await writeFile(file, add("filed", 2));

    expect(await node.raftctl("propose", add("hits", 3))).toEqual({
      code: 0,
      stdout: "3\n",
      stderr: "",
    });
    expect(await node.raftctl("propose", "--json")).toMatchObject({ stdout: '{"result":"1"}\n' });
    expect(await node.raftctl("propose", "-f", file)).toMatchObject({ stdout: "2\n" });
    expect(await node.raftctl("query", '"hits"')).toMatchObject({ stdout: "3\n" });
    expect(await node.raftctl("query", '"hits"', "--serializable")).toMatchObject({
      stdout: "3\n",
    });
    expect(await node.raftctl("propose", add("hits", 0.5))).toMatchObject({
      code: 1,
      stderr: expect.stringContaining("raftctl: a command is {"),
    });
    for (const command of [
      ["kv", "get", "a"],
      ["kv", "put", "a", "1"],
    ]) {
      expect(await node.raftctl(...command)).toMatchObject({
        code: 1,
        stderr: expect.stringContaining("write to it with propose, and read with query"),
      });
    }
    expect((await node.raftctl("snapshot", "save", join(node.child.folder, "saved"))).code).toBe(0);
  });

  it("comes to a new member as a snapshot, once the log is cut", async () => {
    const { node, cluster } = await startFirst();
    await node.proposeAll(Array.from({ length: 500 }, (_, number) => add(`c${number % 50}`, 1)));
    await node.admin.unary(ADMIN.Snapshot, {}, { token: TOKEN });
    const second = new CountingNode(await cluster.joinAsLearner(2));

    // Clients can connect once it has the state.
    await eventually(async () => {
      expect(await second.read("c49")).toBe("10");
    });
    expect((await second.admin.status()).firstIndex).toBeGreaterThan(400);
  });
});
