import { spawnSync, type SpawnSyncReturns, type StdioOptions } from "node:child_process";
import { closeSync, openSync, readFileSync, readdirSync, writeFileSync } from "node:fs";
import { createServer } from "node:net";
import { join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { HAS_COMPILED_BINDING } from "../../support/compiled-binding.ts";
import { commandOf } from "../../support/programs.ts";
import type { RaftNodeProcessOptions } from "../../support/raft-node-process.ts";
import { dataFolder, newFolder, spawnNode, startNode } from "../../support/test-members.ts";
import { TestClient, bootstrap, leading } from "./grpc-client.ts";

async function startFailing(
  options: RaftNodeProcessOptions,
): Promise<{ readonly code: number | null; readonly text: string }> {
  const node = await spawnNode(options);
  const { code } = await node.exited;
  return { code, text: node.logLines.join("\n") };
}

/** Returns the folder of a member that was killed after it had begun a cluster. */
async function usedFolder(): Promise<string> {
  const node = await startNode();
  await node.lead();
  await node.stop();
  return node.folder;
}

/** Runs the program without the options and the pipe for its log that a test's members get. */
function runBare(args: readonly string[], stdio: StdioOptions = "pipe"): SpawnSyncReturns<string> {
  const [program, ...first] = commandOf("raft-node");
  return spawnSync(program, [...first, ...args], { stdio, encoding: "utf8" });
}

describe("a node process that cannot start", () => {
  it("names every wrong option and ends with 64", () => {
    const { status: code, stderr: text } = runBare(["--tick-ms=0", "--bogus"]);

    expect(code).toBe(64);
    for (const part of [
      "--tick-ms",
      "--bogus",
      "--data-dir is missing",
      "--admin-token-file is missing",
    ]) {
      expect(text).toContain(part);
    }
  });

  it("says so for a missing token file and ends with 78", async () => {
    const { code, text } = await startFailing({ args: ["--admin-token-file=/no/such/file"] });

    expect(code).toBe(78);
    expect(text).toContain("/no/such/file");
  });

  it.skipIf(process.platform !== "linux" || process.arch !== "x64" || HAS_COMPILED_BINDING)(
    "says what the processor lacks, and how to build for it, and ends with 78 (needs the prebuilt RocksDB)",
    async () => {
      const folder = await newFolder();
      const cpuInfo = join(folder, "cpuinfo");
      const preload = join(folder, "old-processor.cjs");
      writeFileSync(cpuInfo, "processor\t: 0\nflags\t\t: fpu sse4_2 avx\n");
      writeFileSync(
        preload,
        `const fs = require("node:fs");
        const { openSync } = fs;
        fs.openSync = (path, ...rest) =>
          openSync(path === "/proc/cpuinfo" ? ${JSON.stringify(cpuInfo)} : path, ...rest);
        require("node:module").syncBuiltinESMExports();`,
      );

      const { code, text } = await startFailing({
        environment: {
          NODE_OPTIONS: `--require=${preload}`,
        },
      });

      expect(code).toBe(78);
      expect(text).toContain("this processor lacks AVX2, BMI2, FMA");
      expect(text).toContain("--build-arg PROCESSOR=x86-64-v2");
    },
  );

  it("ends with 69 where a port is taken", async () => {
    const holder = createServer();
    await new Promise<void>((resolve) => holder.listen(0, "127.0.0.1", resolve));
    onTestFinished(() => void holder.close());
    const address = holder.address();
    const port = typeof address === "object" ? address?.port : 0;

    const { code, text } = await startFailing({ listen: { client: `127.0.0.1:${port}` } });

    expect(code).toBe(69);
    expect(text).toContain("the address is in use");
  });

  it("ends with 74 where another process has the database open", async () => {
    const folder = await newFolder();
    await startNode({ folder });

    const environment = { KUBERNETES_SERVICE_HOST: "" };
    const { code, text } = await startFailing({ folder, environment });

    expect(code).toBe(74);
    expect(text).toContain("another process has it open");
  });

  it("waits in a pod until its predecessor has closed the database", async () => {
    const old = await startNode();
    await old.lead();
    const { clusterId } = await old.status();
    const environment = { KUBERNETES_SERVICE_HOST: "127.0.0.1" };

    const next = await spawnNode({ folder: old.folder, environment });
    await next.line("waiting for another process to close the database");
    await old.stop("SIGTERM");

    expect(await next.listening()).toBe(true);
    await next.ready();
    expect(await next.status()).toMatchObject({ clusterId });
  });

  it("ends with 74 where the data folder is a file", async () => {
    const folder = await newFolder();
    writeFileSync(dataFolder(folder), "");

    const { code, text } = await startFailing({ folder });

    expect(code).toBe(74);
    expect(text).toContain("must be a folder that this user may read and write");
  });

  it.skipIf(process.platform !== "linux")(
    "ends with 74 where neither its data nor its log can be written (needs Linux)",
    async () => {
      const folder = await newFolder();
      writeFileSync(dataFolder(folder), "");
      const fullDisk = openSync("/dev/full", "w");
      onTestFinished(() => closeSync(fullDisk));

      const args = [
        `--data-dir=${dataFolder(folder)}`,
        `--admin-token-file=${join(folder, "token")}`,
        ...["client", "peer", "http", "admin"].map((port) => `--listen-${port}=127.0.0.1:0`),
      ];
      const { status } = runBare(args, ["ignore", fullDisk, fullDisk]);

      expect(status).toBe(74);
    },
  );

  it.each([
    ["throws", "throw new Error('module is broken')", "module is broken"],
    ["exports nothing", "export const x = 1", "createStateMachine"],
  ])("ends with 78 where the state machine's module %s", async (_name, source, part) => {
    const folder = await newFolder();
    const module = join(folder, "machine.mjs");
    writeFileSync(module, source);

    const { code, text } = await startFailing({ folder, args: [`--state-machine=${module}`] });

    expect(code).toBe(78);
    expect(text).toContain(part);
  });

  it("ends with 78 where a member's module gives no state machine", async () => {
    const folder = await usedFolder();
    const module = join(folder, "machine.mjs");
    writeFileSync(module, "export const createStateMachine = () => ({})");

    const { code, text } = await startFailing({ folder, args: [`--state-machine=${module}`] });

    expect(code).toBe(78);
    expect(text).toContain("methods");
  });
});

describe("a node process on damaged data", () => {
  it("ends with 74 and names the file", async () => {
    const folder = await usedFolder();
    const manifest = readdirSync(dataFolder(folder)).find((name) => name.startsWith("MANIFEST"));
    const path = join(dataFolder(folder), manifest ?? "");
    const bytes = readFileSync(path);
    bytes.fill(0x55, 20, 60);
    writeFileSync(path, bytes);

    const { code, text } = await startFailing({ folder });

    expect(code).toBe(74);
    expect(text).toContain("MANIFEST");
  });
});

describe("a node process with little memory", () => {
  it.skipIf("execve" in process)(
    "says how to start it where Node.js cannot restart itself (needs a Node.js before 22.15)",
    async () => {
      const folder = await newFolder();
      const node = await startNode({ folder, args: ["--memory-limit-mb=256"] });

      const warning = await node.line("the heap may outgrow the memory limit");

      expect(warning["advice"]).toContain("--max-old-space-size=");
    },
  );

  it.runIf("execve" in process)(
    "restarts itself with a heap that fits (needs Node.js 22.15)",
    async () => {
      const folder = await newFolder();
      const node = await startNode({ folder, args: ["--memory-limit-mb=256"] });

      const opened = await node.line("opened");

      expect(opened["pid"]).toBe(node.child.pid);
      expect(opened["memory"]).toMatchObject({ limitBytes: 256 * 1024 * 1024 });
      expect(node.log.some((line) => line.msg.includes("outgrow"))).toBe(false);
    },
  );
});

describe("a named crash point", () => {
  it.each([
    ["after-open", "before"],
    ["after-listen", "before"],
    ["before-bootstrap", "during"],
    ["before-assign", "during"],
    ["after-assign", "during"],
    ["after-bootstrap-durable", "during"],
    ["before-bootstrap-answer", "during"],
  ])("kills at %s, and bootstrapping again gives one cluster", async (point, when) => {
    const folder = await newFolder();
    const crashing = await spawnNode({ folder, environment: { RAFT_CRASH_AT: point } });
    if (when === "during") {
      await crashing.line("listening");
      const admin = new TestClient(crashing.addresses.admin);
      await expect(bootstrap(admin)).rejects.toThrow();
      admin.close();
    }
    expect(await crashing.exited).toEqual({ code: null, signal: "SIGKILL" });

    const node = await startNode({ folder });
    const admin = new TestClient(node.addresses.admin);
    onTestFinished(() => admin.close());
    await bootstrap(admin);

    expect(await leading(admin)).toMatchObject({ clusterId: "test", nodeId: 1, highestNodeId: 1 });
  });
});
