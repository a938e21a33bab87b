import { Registry } from "prom-client";
import {
  DEFAULT_RAFT_NODE_LIMITS,
  initialClusterState,
  RaftNode,
  type RaftNodeOptions,
} from "../../src/node.ts";
import { MemoryDisk } from "../../src/storage/memory/memory-disk.ts";
import { MemoryStorage } from "../../src/storage/memory/memory-storage.ts";
import { MemoryNetwork } from "../../src/transport/memory-transport.ts";
import type {
  PeerAddress,
  PeerMessage,
  SnapshotTransfer,
  Transport,
  TransportReceiver,
} from "../../src/transport/types.ts";
import { SILENT_LOGGER } from "../../src/utils/logger.ts";
import { NodeMetrics } from "../../src/core/node-metrics.ts";
import { CheckedStateMachine } from "./checked-state-machine.ts";
import type { Gate } from "./gate.ts";
import { ManualClock } from "./manual-clock.ts";
import { NEVER_MS, text, TICK_MS, nextIteration } from "./node-harness.ts";

export const FOREVER: { readonly deadlineMs: number } = { deadlineMs: NEVER_MS };

export interface ClusterMember {
  readonly stateMachine: CheckedStateMachine;
  readonly node: RaftNode;
  readonly storage: MemoryStorage;
  readonly disk: MemoryDisk;
  readonly registry: Registry;
  readonly transport: OpenTransport;
}

/**
 * A transport whose snapshots a test may change or delay, and through whose receiver it may act as
 * the peers.
 */
export class OpenTransport implements Transport {
  readonly #inner: Transport;
  /** Replaces the chunks of each snapshot that is sent. */
  onSnapshot: (snapshot: SnapshotTransfer) => AsyncIterable<Uint8Array> = ({ chunks }) => chunks;
  readonly snapshots: SnapshotTransfer[] = [];
  /** Returns true for the messages that are lost after a connection has accepted them. */
  loses: (message: PeerMessage) => boolean = () => false;
  receiver: TransportReceiver | null = null;

  constructor(inner: Transport) {
    this.#inner = inner;
  }

  start(receiver: TransportReceiver): Promise<void> {
    this.receiver = receiver;
    return this.#inner.start(receiver);
  }
  send(message: PeerMessage): void {
    if (this.loses(message)) {
      return;
    }
    this.#inner.send(message);
  }
  sendSnapshot(snapshot: SnapshotTransfer): void {
    this.snapshots.push(snapshot);
    this.#inner.sendSnapshot({ ...snapshot, chunks: this.onSnapshot(snapshot) });
  }
  setPeers(peers: readonly PeerAddress[]): void {
    this.#inner.setPeers(peers);
  }
  get identify(): Transport["identify"] {
    return this.#inner.identify?.bind(this.#inner);
  }
  formatVersionOf(nodeId: number): number | null {
    return this.#inner.formatVersionOf?.(nodeId) ?? null;
  }
  close(): Promise<void> {
    return this.#inner.close();
  }
}

/**
 * Members on one in-memory network with a common clock. The first one bootstraps, the others join.
 */
export class MemoryCluster {
  readonly clock: ManualClock = new ManualClock();
  readonly network: MemoryNetwork = new MemoryNetwork(
    { queueMessagesMax: 1024 },
    { schedule: setImmediate },
  );
  readonly members: Map<number, ClusterMember> = new Map();
  /** The format version that a member reports from its next start on; default this program's. */
  readonly formatVersions: Map<number, number> = new Map();
  /** The syncs of these members wait until their gate is opened. */
  readonly syncGates: Map<number, Gate> = new Map();
  readonly #options: Partial<RaftNodeOptions>;

  constructor(options: Partial<RaftNodeOptions> = {}) {
    this.#options = options;
  }

  /** Starts a member on a new disk, or on that of an earlier run. */
  async start(nodeId: number, disk: MemoryDisk = new MemoryDisk()): Promise<ClusterMember> {
    const address = this.address(nodeId);
    const storage = new MemoryStorage(
      { disk, storeId: address.storeId },
      { beforeWrite: async ({ sync }) => (sync ? this.syncGates.get(nodeId)?.wait() : undefined) },
    );
    await storage.assign({
      clusterId: "cluster-1",
      nodeId,
      initial: nodeId === 1 ? initialClusterState(address) : null,
    });
    let seed = nodeId * 7919;
    const registry = new Registry();
    const formatVersion = this.formatVersions.get(nodeId);
    const transport = new OpenTransport(
      this.network.createTransport(address, formatVersion === undefined ? {} : { formatVersion }),
    );
    const stateMachine = new CheckedStateMachine(
      () => storage.appliedIndex(),
      () => storage.stateView(),
    );
    const node = new RaftNode(
      {
        nodeId,
        clusterId: "cluster-1",
        tickMs: TICK_MS,
        raft: {},
        limits: DEFAULT_RAFT_NODE_LIMITS,
        logRetainEntries: 1000,
        logRetainBytes: 64 * 1024 * 1024,
        ...this.#options,
      },
      {
        storage,
        stateMachine,
        transport,
        clock: this.clock,
        random: (bound) => {
          seed = (seed * 48_271) % 2_147_483_647;
          return seed % bound;
        },
        logger: SILENT_LOGGER,
        metrics: new NodeMetrics({ registry }),
      },
    );
    node.run().catch(() => undefined);
    const member = { node, stateMachine, storage, disk, registry, transport };
    this.members.set(nodeId, member);
    return member;
  }

  /** Members 1 to `size`, all of them voters, with the first one as leader. */
  async startVoters(size: number): Promise<RaftNode> {
    await this.start(1);
    await this.pass(() => this.leader !== undefined);
    for (let nodeId = 2; nodeId <= size; nodeId++) {
      await this.grow(nodeId);
    }
    return this.member(1).node;
  }

  address(nodeId: number): PeerAddress {
    return { nodeId, address: `node-${nodeId}:2380`, storeId: `store-${nodeId}` };
  }

  member(nodeId: number): ClusterMember {
    const member = this.members.get(nodeId);
    if (member === undefined) {
      throw new Error(`node ${nodeId} was never started`);
    }
    return member;
  }

  get leader(): RaftNode | undefined {
    return [...this.members.values()].map(({ node }) => node).find((node) => node.isLeader());
  }

  /** Advances the time until `condition` is true. */
  async pass(condition: () => boolean): Promise<void> {
    for (let ticks = 0; !condition(); ticks++) {
      if (ticks > 500) {
        throw new Error(`still not so after 500 ticks: ${condition.toString()}`);
      }
      await this.tick();
    }
  }

  /** Advances the time by one tick and lets its immediate effects happen. */
  async tick(): Promise<void> {
    this.clock.advance(TICK_MS);
    for (let iterations = 0; iterations < 10; iterations++) {
      await nextIteration();
    }
  }

  /** Advances the time until the promise settles. */
  async during<T>(promise: Promise<T>): Promise<T> {
    let isSettled = false;
    const settled = promise.finally(() => {
      isSettled = true;
    });
    settled.catch(() => undefined);
    await this.pass(() => isSettled);
    return settled;
  }

  /** Makes a joined member a learner, waits until it has caught up, and makes it a voter. */
  async grow(nodeId: number): Promise<void> {
    const index = await this.addLearner(nodeId);
    await this.during(
      this.#lead().addPeer({
        nodeId,
        replacesNodeId: null,
        configurationIndex: index,
        ...FOREVER,
      }),
    );
  }

  /** A new member joins and catches up. Returns the index of its configuration. */
  async addLearner(nodeId: number): Promise<number> {
    const leader = this.#lead();
    await this.start(nodeId);
    const { configurationIndex } = leader.status().memberBook;
    const index = await this.during(
      leader.addLearner({ member: this.address(nodeId), configurationIndex, ...FOREVER }),
    );
    await this.pass(() => this.member(nodeId).node.status().applied >= index);
    return index;
  }

  rows(nodeId: number): string[] {
    const view = this.member(nodeId).storage.stateView();
    const rows = view.scan({ start: new Uint8Array(0), end: null, limit: 100_000 });
    view.close();
    return rows.map(({ value }) => text(value));
  }

  async close(): Promise<void> {
    await Promise.all([...this.members.values()].map(({ node }) => node.close()));
  }

  #lead(): RaftNode {
    const { leader } = this;
    if (leader === undefined) {
      throw new Error("nobody leads");
    }
    return leader;
  }
}
