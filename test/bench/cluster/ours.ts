import { randomUUID } from "node:crypto";
import { mkdir, readFile, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { ConnectionOptions } from "node:tls";
import { raft } from "../../../src/gen/proto.js";
import { RaftNodeProcess, createNodeFolder } from "../../support/raft-node-process.ts";
import { freeAddress } from "../../support/free-port.ts";
import { tellPolicy } from "../../support/tls-cluster.ts";
import { type DefaultPod, defaultPod, withOverrides } from "./default-pod.ts";
import { TLS_SCHEME } from "./endpoint.ts";
import {
  type Probe,
  settle,
  SETTLE_MS_MAX,
  type Subject,
  type SubjectMember,
  waitForPut,
} from "./subject.ts";
import {
  addLearnerRequest,
  assignToCluster,
  latestLeader,
  promoteRequest,
} from "../../support/joining.ts";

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

interface Place {
  readonly nodeId: number;
  readonly folder: string;
  readonly peer: string;
  readonly client: string;
  node: RaftNodeProcess | null;
}

interface OurStatus {
  readonly node: RaftNodeProcess;
  readonly status: raft.v1.StatusResponse;
}

/** `raft-node` as in the pods that the operator makes by default, but on ports of loopback. */
export class OurCluster implements Subject {
  readonly #options: OurOptions;
  readonly #folder: string;
  readonly #places: Place[];
  readonly #pod: DefaultPod;
  /** Members take nobody in who has another one. */
  readonly #token: string = randomUUID();
  /** How many log lines each member had when the cluster was complete. */
  readonly #calmFrom = new Map<RaftNodeProcess, number>();

  private constructor(options: OurOptions, parts: { folder: string; places: Place[] }) {
    this.#pod = defaultPod(options.spec);
    this.#options = options;
    this.#folder = parts.folder;
    this.#places = parts.places;
  }

  static async start(options: OurOptions): Promise<OurCluster> {
    const folder = await createNodeFolder();
    const places: Place[] = [];
    for (let nodeId = 1; nodeId <= options.members; nodeId += 1) {
      places.push(await createPlace(folder, nodeId));
    }
    const cluster = new OurCluster(options, { folder, places });
    try {
      await cluster.#startStopped();
      await cluster.#bringTogether();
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
    return this.#running().map(({ node }) => memberOf(node));
  }

  /** All that run. */
  nodes(): readonly RaftNodeProcess[] {
    return this.#running().map(({ node }) => node);
  }

  dataFolderOf({ pid }: SubjectMember): string {
    const place = this.#running().find(({ node }) => node.pid === pid);
    if (place === undefined) {
      throw new Error(`no member runs as process ${pid}`);
    }
    return join(place.folder, "data");
  }

  async leader(): Promise<SubjectMember> {
    return await settle("a leader of ours", async () => {
      const leading = await this.#leading();
      return leading === null ? null : memberOf(leading.node);
    });
  }

  async kill(member: SubjectMember): Promise<void> {
    const place = this.#places.find(({ node }) => node?.pid === member.pid);
    if (place?.node === null || place === undefined) {
      throw new Error(`no member runs as process ${member.pid}`);
    }
    this.#reportUpsets();
    place.node.kill("SIGKILL");
    await place.node.exited;
    place.node = null;
  }

  async restartKilled(): Promise<void> {
    await this.#startStopped();
    await settle("all members of ours caught up", async () => {
      const statuses = await this.#statuses();
      const lead = statuses.find(({ status }) => status.role === raft.v1.Role.LEADER);
      const isLevel =
        statuses.length === this.#places.length &&
        statuses.every(({ status }) => status.appliedIndex >= (lead?.status.commitIndex ?? 0));
      return isLevel && lead !== undefined ? true : null;
    });
  }

  async grow(): Promise<SubjectMember> {
    const nodeId = this.#places.length + 1;
    this.#places.push(await createPlace(this.#folder, nodeId));
    await this.#startStopped();
    const added = this.#running().find((place) => place.nodeId === nodeId);
    if (added === undefined) {
      throw new Error(`node ${nodeId} does not run`);
    }
    await this.#join(added, Infinity);
    return memberOf(added.node);
  }

  async stop(): Promise<void> {
    this.#reportUpsets();
    for (const { node } of this.#running()) {
      node.kill("SIGTERM");
    }
    await Promise.all(this.#running().map(async ({ node }) => await node.exited));
    await rm(this.#folder, { recursive: true, force: true });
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

  async #startStopped(): Promise<void> {
    const { args, program, runtimeFlags, tlsDir, wrapper = [] } = this.#options;
    const { environment, historyBounds } = this.#pod;
    for (const place of this.#places.filter(({ node }) => node === null)) {
      await mkdir(place.folder, { recursive: true });
      await writeFile(join(place.folder, "token"), this.#token, { mode: 0o600 });
      const node = await RaftNodeProcess.spawn({
        folder: place.folder,
        peerAddress: place.peer,
        listen: { peer: place.peer, client: place.client },
        args: [
          ...withOverrides(this.#pod.args, args),
          ...(tlsDir === null ? [] : [`--tls-dir=${tlsDir}`]),
        ],
        environment,
        ...(program === null ? {} : { program }),
        wrapper: [...wrapper, ...(runtimeFlags.length === 0 ? [] : wrapperFor(runtimeFlags))],
      });
      if (!(await node.listening())) {
        throw new Error(`raft-node did not start:\n${node.logLines.join("\n")}`);
      }
      place.node = node;
      node.tls = tlsDir === null ? undefined : await readTlsDir(tlsDir);
      const told = raft.v1.StatusRequest.encode({ historyBounds }).finish();
      if ((await node.admin("Status", told, () => true)) === null) {
        throw new Error("raft-node did not take the operator's bounds of the history");
      }
    }
  }

  async #bringTogether(): Promise<void> {
    const [first, ...others] = this.#running();
    if (first === undefined || !(await first.node.bootstrap({ clusterId: CLUSTER_ID }))) {
      throw new Error("Bootstrap was refused");
    }
    await waitForPut(memberOf(first.node).endpoint, this.#options.probe);
    for (const other of others) {
      await this.#join(other, SETTLE_MS_MAX);
    }
  }

  async #join(
    { nodeId, node, peer }: Place & { readonly node: RaftNodeProcess },
    waitMs: number,
  ): Promise<void> {
    const added = await assignToCluster(node, { clusterId: CLUSTER_ID, nodeId, peerAddress: peer });
    await settle(
      `node ${nodeId} a voter`,
      async () => {
        const leader = (await this.#leading())?.node;
        const status = await leader?.status();
        if (leader === undefined || status === undefined) {
          return null;
        }
        const { members, configurationIndex } = status;
        const member = members.find((candidate) => candidate.nodeId === nodeId);
        if (member?.voter === true) {
          return true;
        }
        // A refusal is read back and tried again.
        await (member === undefined
          ? leader.admin("AddLearnerNode", addLearnerRequest(added, configurationIndex), Boolean)
          : leader.admin("AddNode", promoteRequest(nodeId, configurationIndex), Boolean));
        return null;
      },
      waitMs,
    );
  }

  /** In two steps, as the operator: members that connect by TLS still accept plaintext. */
  async #requireTls(): Promise<void> {
    for (const peers of ["Prefer", "Require"] as const) {
      for (const { nodeId, node } of this.#running()) {
        const policy = { client: "Require", clientCertificates: "None", peers } as const;
        await settle(`TLS at node ${nodeId}`, async () => (await tellPolicy(node, policy)) || null);
      }
    }
  }

  async #leading(): Promise<OurStatus | null> {
    return latestLeader(await this.#statuses());
  }

  #running(): readonly (Place & { readonly node: RaftNodeProcess })[] {
    return this.#places.flatMap((place) =>
      place.node === null ? [] : [{ ...place, node: place.node }],
    );
  }

  async #statuses(): Promise<readonly OurStatus[]> {
    const answers = await Promise.all(
      this.#running().map(async ({ node }) => {
        const status = await node.status().catch(() => null);
        return status === null ? [] : [{ node, status }];
      }),
    );
    return answers.flat();
  }
}

async function createPlace(folder: string, nodeId: number): Promise<Place> {
  return {
    nodeId,
    folder: join(folder, `node-${nodeId}`),
    peer: await freeAddress(),
    client: await freeAddress(),
    node: null,
  };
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
