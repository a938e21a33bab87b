import { rm } from "node:fs/promises";
import { join } from "node:path";
import { readCluster } from "../../../src/cli/raftctl/clusters/local-clusters.ts";
import { podName } from "../../../src/operator/crd/names.ts";
import { mustRun } from "./command.ts";
import { check } from "./scenario.ts";
import { createTempFolder } from "../../support/temp-folder.ts";

const KEY = { namespace: "default", name: "kubernetes" };

/** A local cluster of three members, in which Kubernetes keeps its objects in place of etcd. */
export class RaftStore {
  readonly #root: string;
  readonly #folder: string;

  private constructor(root: string, folder: string) {
    this.#root = root;
    this.#folder = folder;
  }

  /** It runs when the test cluster has started its command. */
  static async create(root: string): Promise<RaftStore> {
    await mustRun({ program: "npm", args: ["run", "--silent", "build", "--prefix", root] });
    return new RaftStore(root, await createTempFolder("raft-store-"));
  }

  /** It runs in the network namespace of the control plane, which expects port 2379. */
  get command(): string {
    return [process.execPath, ...this.#raftctl("up", KEY.name)].join(" ");
  }

  /** Returns the leader's name, and the term it led in. */
  async killLeader(): Promise<{ readonly name: string; readonly term: number }> {
    const { state, leader } = await this.#look();
    check(leader !== null, "the store has no leader");
    const killed = state.pods.find(({ ordinal }) => podName(KEY.name, ordinal) === leader.podName);
    const pid = killed?.process?.pid;
    check(pid !== undefined, `${leader.podName} does not run`);
    process.kill(pid, "SIGKILL");
    return { name: leader.podName, term: Number(leader.term) };
  }

  /** True once a later term has a leader and all three members are ready. */
  async isWholeAfter(term: number): Promise<boolean> {
    const { leader, readyReplicas } = await this.#look();
    return leader !== null && Number(leader.term) > term && readyReplicas === 3;
  }

  /** The members run on where only the program that runs them was ended. */
  async end(): Promise<void> {
    await mustRun({ program: process.execPath, args: this.#raftctl("stop", KEY.name) });
    await rm(this.#folder, { recursive: true });
  }

  async #look() {
    const cluster = await readCluster(this.#folder, KEY);
    check(cluster !== null, "the store was never started");
    const { leader = null, readyReplicas = 0 } = cluster.resource.status ?? {};
    return { state: cluster.state, leader, readyReplicas };
  }

  #raftctl(command: string, name: string): readonly string[] {
    const program = join(this.#root, "dist/cli/raftctl.js");
    return [program, "local", command, name, `--dir=${this.#folder}`];
  }
}
