import { readFile } from "node:fs/promises";
import { join } from "node:path";
import type { ConnectionOptions } from "node:tls";
import { raft } from "../../../src/gen/proto.js";
import { promoteRequest } from "../../support/joining.ts";
import { RaftCluster } from "../../support/raft-cluster.ts";
import { type RaftNodeProcess, withDefaults } from "../../support/raft-node-process.ts";
import { tellPolicy } from "../../support/tls-cluster.ts";
import { type DefaultPod, defaultPod } from "./default-pod.ts";
import { TLS_SCHEME } from "./endpoint.ts";
import {
  type Probe,
  settle,
  SETTLE_MS_MAX,
  type Subject,
  type SubjectMember,
  waitForPut,
} from "./subject.ts";

const CLUSTER_ID = "bench";
const UPSET = /"msg":"(?:this member cannot serve|the leader changed)"/;

export interface OurOptions {
  readonly name: string;
  readonly members: number;
  /** Another build of `raft-node`; the last one of `dist/` where null. */
  readonly program: string | null;
  /** In the place of the pod's own, or beside them. */
  readonly args: readonly string[];
  /** Null for plaintext. */
  readonly tlsDir: string | null;
  /** Of the runtime, for a profile: `--cpu-prof`. */
  readonly runtimeFlags: readonly string[];
  /** A command that is put before the runtime. */
  readonly wrapper?: readonly string[];
  /** Of the RaftCluster whose pods they are like; by default, it sets nothing. */
  readonly spec?: object;
  /** The write that shows that a member works, if it does not run the key-value store. */
  readonly probe?: Probe;
  /** Is told if the load alone has made a member unready, or has moved the leadership. */
  readonly onUpset?: (sentence: string) => void;
}

/** `raft-node` as in the pods that the operator makes by default, but on ports of loopback. */
export class OurCluster implements Subject {
  readonly #options: OurOptions;
  readonly #pod: DefaultPod;
  readonly #cluster: RaftCluster;
  /** The number of members, including killed ones. Their ids count from 1. */
  #size = 1;
  /** How many log lines each member had when the cluster was complete. */
  readonly #calmFrom = new Map<RaftNodeProcess, number>();

  private constructor(options: OurOptions, pod: DefaultPod, cluster: RaftCluster) {
    this.#options = options;
    this.#pod = pod;
    this.#cluster = cluster;
  }

  static async start(options: OurOptions): Promise<OurCluster> {
    const { args, program, runtimeFlags, tlsDir, wrapper = [] } = options;
    const pod = defaultPod(options.spec, program);
    const first = await RaftCluster.bootstrap({
      clusterId: CLUSTER_ID,
      isDirect: true,
      keepsClientPorts: true,
      elections: [],
      args: [...withDefaults(pod.args, args), ...(tlsDir === null ? [] : [`--tls-dir=${tlsDir}`])],
      environment: pod.environment,
      programs: new Map(program === null ? [] : [[1, program]]),
      wrapperOf: () => [...wrapper, ...(runtimeFlags.length === 0 ? [] : wrapperFor(runtimeFlags))],
    });
    const cluster = new OurCluster(options, pod, first);
    try {
      await cluster.#prepare(first.node(1));
      await waitForPut(memberOf(first.node(1)).endpoint, options.probe);
      while (cluster.#size < options.members) {
        await cluster.#add(SETTLE_MS_MAX);
      }
      if (options.tlsDir !== null) {
        await cluster.#requireTls();
      }
      for (const { endpoint } of cluster.members()) {
        await waitForPut(endpoint, options.probe);
      }
    } catch (error) {
      await cluster.stop();
      throw error;
    }
    for (const node of cluster.nodes()) {
      cluster.#calmFrom.set(node, node.logLines.length);
    }
    return cluster;
  }

  get name(): string {
    return this.#options.name;
  }

  members(): readonly SubjectMember[] {
    return this.nodes().map(memberOf);
  }

  /** All that run, in the order of their ids. */
  nodes(): readonly RaftNodeProcess[] {
    return [...this.#cluster.nodes].sort(([left], [right]) => left - right).map(([, node]) => node);
  }

  dataFolderOf(member: SubjectMember): string {
    return this.#cluster.dataFolder(this.#idOf(member));
  }

  async leader(): Promise<SubjectMember> {
    return memberOf(this.#cluster.node(await this.#cluster.leader()));
  }

  async kill(member: SubjectMember): Promise<void> {
    this.#reportUpsets();
    await this.#cluster.kill(this.#idOf(member));
  }

  async restartKilled(): Promise<void> {
    for (let nodeId = 1; nodeId <= this.#size; nodeId += 1) {
      if (!this.#cluster.nodes.has(nodeId)) {
        await this.#prepare(await this.#cluster.start(nodeId));
      }
    }
    await this.#cluster.allApplied();
  }

  async grow(): Promise<SubjectMember> {
    return memberOf(await this.#add(Infinity));
  }

  async stop(): Promise<void> {
    this.#reportUpsets();
    // A member writes its profile only if it ends in an orderly way.
    await Promise.all(
      [...this.#cluster.nodes.keys()].map((id) => this.#cluster.kill(id, "SIGTERM")),
    );
    await this.#cluster.close();
  }

  /** Covers the time up to the first member that is stopped, because upsets are expected then. */
  #reportUpsets(): void {
    const [first] = [...this.#calmFrom].flatMap(([node, from]) =>
      node.logLines.slice(from).filter((line) => UPSET.test(line)),
    );
    this.#calmFrom.clear();
    if (first !== undefined) {
      this.#options.onUpset?.(`the load has upset ${this.name}: ${first}`);
    }
  }

  /** Does what the operator does for a member that has just started. */
  async #prepare(node: RaftNodeProcess): Promise<void> {
    const { tlsDir } = this.#options;
    node.tls = tlsDir === null ? undefined : await readTlsDir(tlsDir);
    const told = raft.v1.StatusRequest.encode({ historyBounds: this.#pod.historyBounds }).finish();
    if ((await node.admin("Status", told, () => true)) === null) {
      throw new Error("raft-node did not take the operator's bounds of the history");
    }
  }

  /** Unlike `RaftCluster.add`, this asks at a steady pace, because a join is measured. */
  async #add(waitMs: number): Promise<RaftNodeProcess> {
    const nodeId = (this.#size += 1);
    if (this.#options.program !== null) {
      this.#cluster.programs.set(nodeId, this.#options.program);
    }
    const node = await this.#cluster.joinAsLearner(nodeId);
    await this.#prepare(node);
    const isVoter = async (): Promise<true | null> => {
      const leader = this.#cluster.node(await this.#cluster.leader());
      const { members, configurationIndex } = await leader.status();
      if (members.some((member) => member.nodeId === nodeId && member.voter === true)) {
        return true;
      }
      await leader.admin("AddNode", promoteRequest(nodeId, configurationIndex), Boolean);
      return null;
    };
    await settle(`node ${nodeId} a voter`, isVoter, waitMs);
    return node;
  }

  /** In two steps, as the operator: members that connect by TLS still accept plaintext. */
  async #requireTls(): Promise<void> {
    for (const peers of ["Prefer", "Require"] as const) {
      for (const [nodeId, node] of this.#cluster.nodes) {
        const policy = { client: "Require", clientCertificates: "None", peers } as const;
        await settle(`TLS at node ${nodeId}`, async () => (await tellPolicy(node, policy)) || null);
      }
    }
  }

  #idOf({ pid }: SubjectMember): number {
    const [nodeId] = [...this.#cluster.nodes].find(([, node]) => node.pid === pid) ?? [];
    if (nodeId === undefined) {
      throw new Error(`no member runs as process ${pid}`);
    }
    return nodeId;
  }
}

function memberOf(node: RaftNodeProcess): SubjectMember {
  const scheme = node.tls === undefined ? "" : TLS_SCHEME;
  return { endpoint: `${scheme}${node.addresses.client}`, pid: node.pid };
}

/** Connects as a member, which its admin port requires. */
async function readTlsDir(tlsDir: string): Promise<ConnectionOptions> {
  const [ca, cert, key] = await Promise.all(
    ["ca.crt", "tls.crt", "tls.key"].map((name) => readFile(join(tlsDir, name))),
  );
  return { ca, cert, key };
}

/** Takes the runtime's path, which comes first, and puts it before the flags. */
function wrapperFor(flags: readonly string[]): readonly string[] {
  const script = `runtime="$1"; shift; exec "$runtime" ${flags.join(" ")} "$@"`;
  return ["sh", "-c", script, "sh"];
}
