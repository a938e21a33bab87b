import { type ChildProcess, execFileSync, spawn } from "node:child_process";
import { rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { onTestFinished } from "vitest";
import { listClusters, readCluster } from "../../src/cli/raftctl/clusters/local-clusters.ts";
import type { LocalCluster } from "../../src/cli/raftctl/clusters/local-clusters.ts";
import { conditionStatus } from "../../src/cli/raftctl/local/local-get.ts";
import { endProcess } from "../../src/operator/local-host/pod-process.ts";
import { findByArgument, identify } from "../../src/operator/local-host/process-identity.ts";
import { eventually } from "./eventually.ts";
import { localEnvironment } from "./local-environment.ts";
import { commandOf, programEnvironment } from "./programs.ts";
import { createTempFolder } from "./temp-folder.ts";

/** Whether a test can have a small disk of its own. */
export const canMount: boolean = process.platform === "linux" && process.getuid?.() === 0;
const KEY = { namespace: "default", name: "it" };

export interface Finished {
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

export interface Running {
  readonly child: ChildProcess;
  readonly finished: Promise<Finished>;
  /** What stands on its standard output so far. */
  printed(): string;
}

/** A folder with one manifest, and the program as a person runs it. */
export class RaftctlProcess {
  readonly root: string;
  readonly manifest: string;
  #isOver = false;

  private constructor(root: string) {
    this.root = root;
    this.manifest = join(root, "raftcluster.yaml");
  }

  /** Nothing that it started outlives the test. `diskMib`: on a disk of its own (canMount). */
  static async create(
    spec: string,
    { diskMib }: { readonly diskMib?: number } = {},
  ): Promise<RaftctlProcess> {
    const created = new RaftctlProcess(await createTempFolder("raftctl-it-"));
    if (diskMib !== undefined) {
      execFileSync("mount", ["-t", "tmpfs", "-o", `size=${diskMib}m`, "tmpfs", created.root]);
    }
    await created.specify(spec);
    onTestFinished(async () => {
      created.#isOver = true;
      // One that starts holds no lock yet, and would go on for as long as the other tests.
      for (const process of findByArgument(created.root)) {
        await endProcess(process, 0);
      }
      for (const { runBy, state } of await listClusters(created.root, KEY.namespace)) {
        // First, or it would start its nodes again.
        const processes = [
          runBy === null ? null : identify(runBy),
          ...state.pods.map(({ process }) => process),
        ];
        for (const process of processes) {
          await (process === null ? undefined : endProcess(process, 0));
        }
      }
      if (diskMib !== undefined) {
        execFileSync("umount", ["--lazy", created.root]);
      }
      await rm(created.root, { recursive: true, force: true });
    });
    return created;
  }

  /** Writes the manifest, which `local up -f` then applies. */
  async specify(spec: string): Promise<void> {
    await writeFile(
      this.manifest,
      `apiVersion: raft.crabmq.io/v1alpha1\nkind: RaftCluster\nmetadata:\n  name: it\nspec:\n${spec}`,
    );
  }

  start(
    args: readonly string[],
    environment: Readonly<Record<string, string>> = {},
    [program, ...first]: readonly [string, ...string[]] = commandOf("raftctl"),
  ): Running {
    if (this.#isOver) {
      throw new Error("a test that timed out starts nothing more");
    }
    const child = spawn(program, [...first, ...args], {
      env: programEnvironment({ ...localEnvironment(this.root), ...environment }),
      stdio: ["ignore", "pipe", "pipe"],
    });
    onTestFinished(() => {
      child.kill("SIGKILL");
    });
    let stdout = "";
    let stderr = "";
    child.stdout.on("data", (chunk: Buffer) => (stdout += chunk.toString()));
    child.stderr.on("data", (chunk: Buffer) => (stderr += chunk.toString()));
    const finished = new Promise<Finished>((resolve) => {
      child.once("close", (code) => resolve({ code, stdout, stderr }));
    });
    return { child, finished, printed: () => stdout };
  }

  run(...args: readonly string[]): Promise<Finished> {
    return this.start(args).finished;
  }

  up(environment: Readonly<Record<string, string>> = {}): Running {
    return this.start(["local", "up", "-f", this.manifest], environment);
  }

  cluster(): Promise<LocalCluster | null> {
    return readCluster(this.root, KEY);
  }

  /** The cluster once it is Ready by another process than this one. */
  ready(notPid = 0): Promise<LocalCluster & { readonly pid: number; readonly endpoint: string }> {
    return eventually(async () => {
      const cluster = await this.cluster();
      const pod = cluster?.state.pods[0];
      const pid = pod?.process?.pid ?? 0;
      const isReady = cluster !== null && conditionStatus(cluster.resource, "Ready") === "True";
      if (!isReady || cluster.runBy === null || pid === 0 || pid === notPid) {
        throw new Error(`not Ready: ${JSON.stringify(cluster?.resource.status?.conditions?.[0])}`);
      }
      const endpoint = `127.0.0.1:${cluster.state.ports["0"]?.client ?? 0}`;
      return { ...cluster, pid, endpoint };
    });
  }
}
