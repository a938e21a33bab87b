import { mkdir, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { freeAddress } from "./free-port.ts";
import {
  putKey,
  type Founding,
  RaftNodeProcess,
  range,
  STEADY_TIMERS,
  TOKEN,
  withDefaults,
} from "./raft-node-process.ts";
import { TcpProxy } from "./tcp-proxy.ts";
import { WAIT_MAX_MS } from "./patience.ts";
import { createTempFolder } from "./temp-folder.ts";
import { addLearnerRequest, assignToCluster, promoteRequest } from "./joining.ts";
import { poll } from "./poll.ts";

const CLUSTER_ID = "test";
/**
 * An election after one second, a heartbeat each tenth of it, as users have them. With less, a busy
 * machine holds elections all the time, and is busy with heartbeats.
 */
export const USUAL_ELECTIONS: readonly string[] = ["--election-ticks=50", "--heartbeat-ticks=5"];

export interface RaftClusterOptions extends Founding {
  readonly tickMs?: number;
  /** The number of voters that `bootstrap` starts. The default is 1. */
  readonly size?: number;
  /**
   * The options for the timers. With the default, `STEADY_TIMERS`, replacing a silent leader takes
   * 20 to 40 seconds, so tests of that choose `USUAL_ELECTIONS`. An empty list keeps the program's
   * own defaults.
   */
  readonly elections?: readonly string[];
  /** Returns the command that is put before a node's program. */
  readonly wrapperOf?: (nodeId: number) => readonly string[];
  readonly args?: readonly string[];
  /** Of single nodes, after those of all. */
  readonly argsOf?: ReadonlyMap<number, readonly string[]>;
  readonly environment?: Readonly<Record<string, string>>;
  /**
   * Members connect to each other without a proxy, which would copy every byte in the test's own
   * process.
   */
  readonly isDirect?: boolean;
  /** The addresses of nodes that get no proxy, and whose `--listen-peer` is in `argsOf`. */
  readonly peerAddresses?: ReadonlyMap<number, string>;
  /** A node that starts again listens for clients on the port that it had. */
  readonly keepsClientPorts?: boolean;
  /** Another build of `raft-node` for a node; the last one of `dist/` where left out. */
  readonly programs?: ReadonlyMap<number, string>;
}

/**
 * Real `raft-node` processes on loopback. Peers reach each one through its own proxy, whose address
 * is in the member book. So a process may restart on other ports, and a test can disturb its
 * connections as a network would.
 */
export class RaftCluster {
  readonly #folder: string;
  readonly #options: RaftClusterOptions;
  readonly nodes: Map<number, RaftNodeProcess> = new Map();
  readonly proxies: Map<number, TcpProxy> = new Map();
  /** As in the options; what is set counts from the node's next start. */
  readonly programs: Map<number, string>;
  /** A test may set up with steady timers, and change them for the nodes that it starts later. */
  elections: readonly string[];
  /** Where each one's peer port is found, through a proxy or not. */
  readonly #peerAddresses: Map<number, string>;
  readonly #clientAddresses = new Map<number, string>();

  private constructor(folder: string, options: RaftClusterOptions) {
    this.#folder = folder;
    this.#options = options;
    this.#peerAddresses = new Map(options.peerAddresses);
    this.programs = new Map(options.programs);
    this.elections = options.elections ?? STEADY_TIMERS;
  }

  /** Starts the voters from node 1, which leads, to node `size`. */
  static async bootstrap(options: RaftClusterOptions = {}): Promise<RaftCluster> {
    const cluster = new RaftCluster(await createTempFolder("raft-cluster-"), options);
    try {
      const node = await cluster.start(1);
      if (!(await node.bootstrap({ clusterId: CLUSTER_ID, ...options }))) {
        throw new Error("Bootstrap was refused");
      }
      await cluster.leader();
      for (let nodeId = 2; nodeId <= (options.size ?? 1); nodeId += 1) {
        await cluster.add(nodeId);
      }
      await cluster.allApplied();
    } catch (error) {
      await cluster.close();
      throw error;
    }
    return cluster;
  }

  /** Starts the node's process on its volume, which is created at the first start. */
  async start(nodeId: number): Promise<RaftNodeProcess> {
    const peerAddress = await this.#peerAddress(nodeId);
    const folder = join(this.#folder, `node-${nodeId}`);
    await mkdir(folder, { recursive: true });
    await writeFile(join(folder, "token"), TOKEN, { mode: 0o600 });
    const program = this.programs.get(nodeId);
    if (this.#options.keepsClientPorts === true && !this.#clientAddresses.has(nodeId)) {
      this.#clientAddresses.set(nodeId, await freeAddress());
    }
    const clientAddress = this.#clientAddresses.get(nodeId);
    const node = await RaftNodeProcess.spawn({
      folder,
      peerAddress,
      ...(program === undefined ? {} : { program }),
      listen: {
        ...(this.#options.isDirect === true ? { peer: peerAddress } : {}),
        ...(clientAddress === undefined ? {} : { client: clientAddress }),
      },
      tickMs: this.#options.tickMs ?? 20,
      args: withDefaults(this.elections, [
        ...(this.#options.args ?? []),
        ...(this.#options.argsOf?.get(nodeId) ?? []),
      ]),
      environment: this.#options.environment ?? {},
      wrapper: this.#options.wrapperOf?.(nodeId) ?? [],
    });
    this.nodes.set(nodeId, node);
    if (!(await node.listening())) {
      throw new Error(`node ${nodeId} does not listen; its log:\n${node.logLines.join("\n")}`);
    }
    return node;
  }

  /** Its volume. */
  dataFolder(nodeId: number): string {
    return join(this.#folder, `node-${nodeId}`, "data");
  }

  async kill(nodeId: number, signal: NodeJS.Signals = "SIGKILL"): Promise<void> {
    const node = this.node(nodeId);
    this.nodes.delete(nodeId);
    await node.stop(signal);
  }

  /** Stops a member gracefully, so that a leader hands over first, and starts it again. */
  async restart(nodeId: number, meanwhile?: () => Promise<void>): Promise<RaftNodeProcess> {
    await this.kill(nodeId, "SIGTERM");
    await meanwhile?.();
    return await this.start(nodeId);
  }

  node(nodeId: number): RaftNodeProcess {
    const node = this.nodes.get(nodeId);
    if (node === undefined) {
      throw new Error(`node ${nodeId} does not run`);
    }
    return node;
  }

  /** Join, AddLearnerNode, catch up, AddNode: what the operator does. */
  async add(nodeId: number): Promise<RaftNodeProcess> {
    const node = await this.addLearner(nodeId);
    // Refused while the learner is behind, so this waits for it.
    await this.promote(nodeId);
    return node;
  }

  async addLearner(nodeId: number): Promise<RaftNodeProcess> {
    const node = await this.joinAsLearner(nodeId);
    // The client port opens once the leader has sent the configuration.
    await this.until(`clients can connect to node ${nodeId}`, async () => {
      const connection = await node.connectClient().catch(() => null);
      connection?.close();
      return connection !== null;
    });
    return node;
  }

  /** Does not wait until the node has accepted the cluster. */
  async joinAsLearner(nodeId: number): Promise<RaftNodeProcess> {
    const node = await this.start(nodeId);
    // A recovered cluster has another id.
    const { clusterId } = await this.node(await this.leader()).status();
    const peerAddress = await this.#peerAddress(nodeId);
    const member = await assignToCluster(node, { clusterId, nodeId, peerAddress });
    await this.change("AddLearnerNode", (index) => addLearnerRequest(member, index));
    return node;
  }

  async promote(nodeId: number): Promise<void> {
    await this.change("AddNode", (index) => promoteRequest(nodeId, index));
  }

  /** Asks the current leader until it accepts. */
  async change(method: string, request: (configurationIndex: number) => Uint8Array): Promise<void> {
    await this.until(`${method} is answered`, async () => {
      const leader = this.node(await this.leader());
      const { configurationIndex } = await leader.status();
      const answer = await leader.admin(method, request(configurationIndex), Boolean);
      return answer !== null;
    });
  }

  /** The node that a majority of the running ones follow. */
  async leader(): Promise<number> {
    let leaderId = 0;
    await this.until("there is a leader", async () => {
      const votes = new Map<number, number>();
      let voters = 1;
      for (const node of this.nodes.values()) {
        const status = await node.status().catch(() => null);
        if (status !== null) {
          votes.set(status.leaderId, (votes.get(status.leaderId) ?? 0) + 1);
          voters = Math.max(voters, status.members.filter(({ voter }) => voter).length);
        }
      }
      for (const [id, count] of votes) {
        if (id !== 0 && count * 2 > voters && this.nodes.has(id)) {
          leaderId = id;
        }
      }
      return leaderId !== 0;
    });
    return leaderId;
  }

  /**
   * Writes through this member until it is acknowledged, because the leader may change meanwhile.
   * Each attempt has its own connection, since a member that cannot serve yet closes connections.
   */
  async put(nodeId: number, key: string, value: string): Promise<void> {
    await this.until(`${key} is acknowledged`, async () => {
      const connection = await this.node(nodeId).connectClient();
      return (await putKey(connection, { key, value }).finally(() => connection.close())) !== null;
    });
  }

  /** Reads linearizably through this member. Null if there is no such key. */
  async get(nodeId: number, key: string): Promise<string | null> {
    return await this.#read(nodeId, { key: Buffer.from(key) });
  }

  /** Like `get`, but from the member's own state, which may be behind. A refusal gives null. */
  async getStale(nodeId: number, key: string): Promise<string | null> {
    return await this.#read(nodeId, { key: Buffer.from(key), serializable: true });
  }

  /** Waits until these members have applied everything that the leader has committed by now. */
  async allApplied(nodeIds: Iterable<number> = this.nodes.keys()): Promise<void> {
    const { commitIndex } = await this.node(await this.leader()).status();
    for (const nodeId of nodeIds) {
      await this.until(`node ${nodeId} has applied entry ${commitIndex}`, async () => {
        return (await this.node(nodeId).status()).appliedIndex >= commitIndex;
      });
    }
  }

  async #read(nodeId: number, request: Parameters<typeof range>[1]): Promise<string | null> {
    const connection = await this.node(nodeId).connectClient();
    try {
      const answer = await range(connection, request);
      if (answer === null && request.serializable !== true) {
        throw new Error(`node ${nodeId} refused the read`);
      }
      const value = answer?.kvs?.[0]?.value;
      return value === null || value === undefined ? null : Buffer.from(value).toString();
    } finally {
      connection.close();
    }
  }

  async until(
    what: string,
    condition: () => boolean | Promise<boolean>,
    timeoutMs: number = WAIT_MAX_MS,
  ): Promise<void> {
    const explain = (): string =>
      [...this.nodes].map(([nodeId, node]) => `\nnode ${nodeId}:\n${node.logTail}`).join("");
    await poll(what, condition, { waitMs: timeoutMs, explain });
  }

  async close(): Promise<void> {
    for (const nodeId of this.nodes.keys()) {
      await this.kill(nodeId);
    }
    for (const proxy of this.proxies.values()) {
      await proxy.close();
    }
    await rm(this.#folder, { recursive: true, force: true });
  }

  /** The same at every start, because the member book contains it. */
  async #peerAddress(nodeId: number): Promise<string> {
    const known = this.#peerAddresses.get(nodeId);
    if (known !== undefined) {
      return known;
    }
    const address =
      this.#options.isDirect === true ? await freeAddress() : (await this.#proxy(nodeId)).address;
    this.#peerAddresses.set(nodeId, address);
    return address;
  }

  async #proxy(nodeId: number): Promise<TcpProxy> {
    const proxy = await TcpProxy.start(() => {
      const address = this.nodes.get(nodeId)?.peerListenAddress ?? "127.0.0.1:1";
      return { host: "127.0.0.1", port: Number(address.slice(address.lastIndexOf(":") + 1)) };
    });
    this.proxies.set(nodeId, proxy);
    return proxy;
  }
}
