import { execFileSync } from "node:child_process";
import { rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { listClusters, readCluster } from "../../src/cli/raftctl/clusters/local-clusters.ts";
import type { LocalCluster } from "../../src/cli/raftctl/clusters/local-clusters.ts";
import { conditionStatus } from "../../src/cli/raftctl/local/local-get.ts";
import { endProcess } from "../../src/operator/local-host/pod-process.ts";
import { findByArgument, identify } from "../../src/operator/local-host/process-identity.ts";
import { eventually } from "./eventually.ts";
import { localEnvironment } from "./local-environment.ts";
import { LocalExits, lastLines } from "./local-exits.ts";
import { commandOf, programEnvironment } from "./programs.ts";
import { type Finished, type Running, startProgram } from "./raftctl-child.ts";
import { createTempFolder } from "./temp-folder.ts";

export type { Finished, Running };

/** Whether a test can have a small disk of its own. */
export const canMount: boolean = process.platform === "linux" && process.getuid?.() === 0;

/** The election timeouts of a cluster, in ticks of 100 ms. */
const ELECTION_TICKS = {
  /** A busy machine causes no election, so only the test moves the leader. */
  steady: 200,
  /** This outlasts a short stall. It is for tests that restart all members and need a leader. */
  restarting: 50,
  /** This is the product's default, for tests of failover. */
  real: 10,
} as const;

export interface RaftctlProcessOptions {
  /** The default is `steady`. A spec with a field `raft` of its own overrides this option. */
  readonly elections?: keyof typeof ELECTION_TICKS;
  /** Puts the folder on a disk of its own, which needs `canMount`. */
  readonly diskMib?: number;
}

type Environment = Readonly<Record<string, string>>;

/**
 * Runs `raftctl` as a person does, with a folder of its own for local clusters and a manifest for
 * the cluster `it`. All tests and suites start the members of local clusters through this class. If
 * a member or `raftctl local up` exits although the test has not asked for it, waits end at once.
 */
export class RaftctlProcess implements AsyncDisposable {
  readonly root: string;
  readonly manifest: string;
  readonly #options: RaftctlProcessOptions;
  readonly #exits: LocalExits;
  readonly #commands: Running[] = [];
  #isOver = false;

  private constructor(root: string, options: RaftctlProcessOptions) {
    this.root = root;
    this.manifest = join(root, "raftcluster.yaml");
    this.#options = options;
    this.#exits = new LocalExits(root);
  }

  /** Opens a folder for a suite, which must dispose the result. */
  static async open(spec = "", options: RaftctlProcessOptions = {}): Promise<RaftctlProcess> {
    const root = await createTempFolder("raftctl-it-");
    if (options.diskMib !== undefined) {
      execFileSync("mount", ["-t", "tmpfs", "-o", `size=${options.diskMib}m`, "tmpfs", root]);
    }
    const opened = new RaftctlProcess(root, options);
    await opened.specify(spec);
    return opened;
  }

  /** Opens a folder for the current test. Nothing that is started in it outlives the test. */
  static async create(spec = "", options: RaftctlProcessOptions = {}): Promise<RaftctlProcess> {
    // Suites use this class too, and they do not run in Vitest.
    const { onTestFinished } = await import("vitest");
    const created = await RaftctlProcess.open(spec, options);
    onTestFinished(() => created[Symbol.asyncDispose]());
    return created;
  }

  get electionTicks(): number {
    return ELECTION_TICKS[this.#options.elections ?? "steady"];
  }

  /** Writes the manifest, which `local up -f` then applies. */
  async specify(spec: string): Promise<void> {
    const header = "apiVersion: raft.crabmq.io/v1alpha1\nkind: RaftCluster\nmetadata:\n  name: it";
    const raft = /^ {2}raft:/m.test(spec) ? "" : `  raft: {electionTicks: ${this.electionTicks}}\n`;
    await writeFile(this.manifest, `${header}\nspec:\n${raft}${spec}`);
  }

  /** Declares that these members, such as `it-0`, are killed or made to fail on purpose. */
  allowExits(...members: readonly string[]): void {
    members.forEach((member) => this.#exits.allowedMembers.add(member));
  }

  start(
    args: readonly string[],
    environment: Environment = {},
    program: readonly [string, ...string[]] = commandOf("raftctl"),
  ): Running {
    if (this.#isOver) {
      throw new Error("a test that timed out starts nothing more");
    }
    const env = programEnvironment({ ...localEnvironment(this.root), ...environment });
    const running = startProgram([...program, ...args], env, Infinity);
    this.#commands.push(running);
    if (/\blocal (stop|delete)\b/.test(args.join(" "))) {
      void this.#exits.during(running.finished);
    }
    return running;
  }

  run(...args: readonly string[]): Promise<Finished> {
    return this.start(args).finished;
  }

  /** Returns the standard output of a command. @throws Error with its message if it fails. */
  async succeed(...args: readonly string[]): Promise<string> {
    const { code, stdout, stderr } = await this.run(...args);
    if (code !== 0) {
      throw new Error(`raftctl ${args.join(" ")} exited with ${code}: ${stderr.trim()}`);
    }
    return stdout;
  }

  /**
   * Runs `local up` in the foreground, by default with the manifest. It may exit with code 0, after
   * a signal through its `child`, or at the point that `RAFT_CRASH_AT` names.
   */
  up(
    environment: Environment = {},
    args: readonly string[] = ["-f", this.manifest],
    program?: readonly [string, ...string[]],
  ): Running {
    const running = this.start(["local", "up", ...args], environment, program);
    const { child } = running;
    void running.finished.then(({ code, stderr }) => {
      const hasCrashed = code === null && "RAFT_CRASH_AT" in environment;
      if (code !== 0 && !child.killed && !hasCrashed) {
        const how = `${child.signalCode ?? `code ${code}`}\n${lastLines(stderr)}`;
        this.#exits.report(`raftctl local up (pid ${child.pid})`, how);
      }
    });
    return running;
  }

  cluster(name = "it"): Promise<LocalCluster | null> {
    return readCluster(this.root, { namespace: "default", name });
  }

  /** Waits until the cluster `it` is Ready, and its first member has another pid than `notPid`. */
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

  async [Symbol.asyncDispose](): Promise<void> {
    this.#isOver = true;
    this.#commands.forEach(({ child }) => child.kill("SIGKILL"));
    await this.#exits[Symbol.asyncDispose]();
    // A supervisor that is starting holds no lock yet, so only its arguments give it away.
    for (const supervisor of findByArgument(this.root)) {
      await endProcess(supervisor, 0);
    }
    for (const { runBy, state } of await listClusters(this.root, "default")) {
      // The supervisor ends first, or it would start its members again.
      const supervisor = runBy === null || runBy === process.pid ? null : identify(runBy);
      for (const one of [supervisor, ...state.pods.map((pod) => pod.process)]) {
        await (one === null ? undefined : endProcess(one, 0));
      }
    }
    if (this.#options.diskMib !== undefined) {
      execFileSync("umount", ["--lazy", this.root]);
    }
    await rm(this.root, { recursive: true, force: true });
  }
}
