import { randomBytes } from "node:crypto";
import { etcdserverpb, raft } from "../../../src/gen/proto.js";
import { type GrpcAnswer, GrpcChannel } from "../../support/grpc-channel.ts";
import { LargeValueClient } from "../../support/large-value-client.ts";
import { RaftCluster, USUAL_ELECTIONS } from "../../support/raft-cluster.ts";
import type { Random } from "../../support/random.ts";
import { range } from "../../support/raft-node-process.ts";

export type Version = "released" | "present";

const WAIT_MS = 120_000;
/** A step without writes would show nothing, so each waits for this many. */
const WRITES_PER_STEP = 50;
const APPLY_LAG_ENTRIES_MAX = 200;
/** Together they fill several chunks of a snapshot. */
const LARGE_VALUES = { count: 60, bytesMin: 4000, bytesMax: 200_000 };
const MANY = { key: Buffer.from("many/"), rangeEnd: Buffer.from("many0") };

export interface RollingClusterOptions {
  /** The file of `raft-node` of each version. */
  readonly programs: Readonly<Record<Version, string>>;
  /** The options of all members, in both versions. */
  readonly args?: readonly string[];
}

export interface RollingClusterDependencies {
  readonly random: Random;
  readonly report: (line: string) => void;
}

async function sendTxn(
  channel: GrpcChannel,
  request: etcdserverpb.TxnRequest.$Properties,
): Promise<GrpcAnswer> {
  const bytes = etcdserverpb.TxnRequest.encode(request).finish();
  return await channel.unary("/etcdserverpb.KV/Txn", bytes, { timeoutMs: WAIT_MS });
}

/** Members of two versions in one cluster, each on its own volume through all its restarts. */
export class RollingCluster {
  readonly #options: RollingClusterOptions;
  readonly #dependencies: RollingClusterDependencies;
  readonly #cluster: RaftCluster;
  #userCount = 0;
  #lastAddresses: readonly string[] = [];
  readonly #versions = new Map<number, Version>();
  /** Of members of this version, from their next start on. */
  readonly #args: Map<number, readonly string[]>;

  private constructor(parts: {
    readonly options: RollingClusterOptions;
    readonly dependencies: RollingClusterDependencies;
    readonly cluster: RaftCluster;
    readonly args: Map<number, readonly string[]>;
  }) {
    this.#args = parts.args;
    this.#options = parts.options;
    this.#dependencies = parts.dependencies;
    this.#cluster = parts.cluster;
    this.#versions.set(1, "released");
  }

  /** Three members of the released version. `close` is due. */
  static async start(
    options: RollingClusterOptions,
    dependencies: RollingClusterDependencies,
  ): Promise<RollingCluster> {
    const args = new Map<number, readonly string[]>();
    const cluster = await RaftCluster.bootstrap({
      isDirect: true,
      tickMs: 50,
      elections: USUAL_ELECTIONS,
      args: options.args ?? [],
      argsOf: args,
      programs: new Map([[1, options.programs.released]]),
    });
    const rolling = new RollingCluster({ options, dependencies, cluster, args });
    await rolling.add(2, "released");
    await rolling.add(3, "released");
    return rolling;
  }

  get members(): readonly number[] {
    return [...this.#versions.keys()];
  }

  /** Returns the addresses of the members that listen, or the last ones while none does. */
  get clientAddresses(): readonly string[] {
    const listening = [...this.#cluster.nodes.values()]
      .filter(({ peerListenAddress }) => peerListenAddress !== null)
      .map(({ addresses }) => addresses.client);
    this.#lastAddresses = listening.length > 0 ? listening : this.#lastAddresses;
    return this.#lastAddresses;
  }

  anyRunning(): number {
    return this.#dependencies.random.pick([...this.#cluster.nodes.keys()]);
  }

  membersOf(version: Version): readonly number[] {
    return this.members.filter((nodeId) => this.#versions.get(nodeId) === version);
  }

  async add(nodeId: number, version: Version): Promise<void> {
    this.#setVersion(nodeId, version);
    await this.#cluster.add(nodeId);
    this.#dependencies.report(`node ${nodeId}, ${version}, was added: ${this.#listed()}`);
  }

  /** Cuts the logs first, so that the new member can only get the state from a snapshot. */
  async addBySnapshot(nodeId: number, version: Version): Promise<void> {
    for (const member of this.members) {
      await this.untilCaughtUp(member);
      await this.until(`the log of node ${member} is cut`, async () => {
        const node = this.#cluster.node(member);
        return (await node.admin("Snapshot", new Uint8Array(0), Boolean)) !== null;
      });
    }
    await this.add(nodeId, version);
    await this.#untilSnapshotArrived(nodeId);
  }

  /** Writes random values of many sizes below the prefix, and returns them by their keys. */
  async putLargeValues(prefix: string): Promise<ReadonlyMap<string, Buffer>> {
    const { count, bytesMin, bytesMax } = LARGE_VALUES;
    const values = new Map<string, Buffer>();
    const client = new LargeValueClient({
      address: this.#cluster.node(await this.#cluster.leader()).addresses.client,
    });
    try {
      for (let number = 0; number < count; number += 1) {
        const key = `${prefix}${number}`;
        const value = randomBytes(this.#dependencies.random.between(bytesMin, bytesMax));
        await this.until(`${key} is acknowledged`, async () => await client.put(key, value));
        values.set(key, value);
      }
    } finally {
      client.close();
    }
    return values;
  }

  async remove(nodeId: number): Promise<void> {
    await this.#cluster.change("RemoveNode", (configurationIndex) =>
      raft.v1.RemoveNodeRequest.encode({ configurationIndex, nodeId }).finish(),
    );
    await this.#cluster.kill(nodeId);
    this.#versions.delete(nodeId);
    this.#dependencies.report(`node ${nodeId} was removed: ${this.#listed()}`);
  }

  /**
   * Stops the member as Kubernetes does, or kills it, and starts the other program on its volume.
   * Resolves when it takes part again.
   */
  async restart(
    nodeId: number,
    version: Version,
    signal: NodeJS.Signals = this.#dependencies.random.chance(50) ? "SIGTERM" : "SIGKILL",
  ): Promise<void> {
    await this.#cluster.kill(nodeId, signal);
    await this.startAs(nodeId, version);
    await this.untilCaughtUp(nodeId);
    this.#dependencies.report(`node ${nodeId} after ${signal}: ${this.#listed()}`);
  }

  /**
   * The member comes back as `version`, to a log that is cut where it stood: a leader of the
   * version `from` sends it the state.
   */
  async restartBySnapshot(
    nodeId: number,
    version: Version,
    from: Version = version === "released" ? "present" : "released",
  ): Promise<void> {
    const [sender] = this.membersOf(from).filter((other) => other !== nodeId);
    if (sender === undefined) {
      throw new Error(`no member of the ${from} version could send node ${nodeId} its state`);
    }
    await this.lead(sender);
    await this.#cluster.kill(nodeId);
    // The member receives entries until it dies, so only the leader knows how far its log can go.
    const { lastIndex } = await this.#cluster.node(sender).status();
    await this.until("the log is cut behind a stopped member", async () => {
      const leader = this.#cluster.node(sender);
      await leader.admin("Snapshot", new Uint8Array(0), Boolean);
      return (await leader.status()).firstIndex > lastIndex + 1;
    });
    await this.startAs(nodeId, version);
    await this.#untilSnapshotArrived(nodeId);
    await this.untilCaughtUp(nodeId);
    this.#dependencies.report(
      `node ${nodeId} got the state by snapshot from node ${sender}: ${this.#listed()}`,
    );
  }

  /** Kills these members at the same moment. */
  async kill(...nodeIds: readonly number[]): Promise<void> {
    await Promise.all(nodeIds.map((nodeId) => this.#cluster.kill(nodeId)));
  }

  /** Starts a version on the member's volume, and does not wait until it takes part. */
  async startAs(nodeId: number, version: Version): Promise<void> {
    this.#setVersion(nodeId, version);
    await this.#cluster.start(nodeId);
  }

  /** Returns true if the member has logged this text since its last start. */
  hasLogged(nodeId: number, text: string): boolean {
    return this.#cluster.node(nodeId).logLines.some((line) => line.includes(text));
  }

  hasReceivedSnapshot(nodeId: number): boolean {
    return this.hasLogged(nodeId, "a snapshot has arrived");
  }

  async appliedIndex(nodeId: number): Promise<number> {
    return (await this.#cluster.node(nodeId).status()).appliedIndex;
  }

  async untilWritten(load: { readonly acknowledgedCount: number }): Promise<void> {
    const wanted = load.acknowledgedCount + WRITES_PER_STEP;
    await this.until("writes are acknowledged", async () => load.acknowledgedCount >= wanted);
  }

  /** Resolves when that member leads. */
  async lead(nodeId: number): Promise<void> {
    await this.until(`node ${nodeId} leads`, async () => {
      const leader = await this.#cluster.leader();
      if (leader === nodeId) {
        return true;
      }
      const { configurationIndex } = await this.#cluster.node(leader).status();
      const request = raft.v1.TransferLeadershipRequest.encode({ configurationIndex, nodeId });
      await this.#cluster.node(leader).admin("TransferLeadership", request.finish(), Boolean);
      return false;
    });
    this.#dependencies.report(`node ${nodeId}, ${this.#versions.get(nodeId)}, leads`);
  }

  async untilCaughtUp(nodeId: number): Promise<void> {
    await this.until(`node ${nodeId} is ready and has caught up`, async () => {
      const leader = await this.#cluster.node(await this.#cluster.leader()).status();
      const member = await this.#cluster.node(nodeId).status();
      return member.ready && member.appliedIndex + APPLY_LAG_ENTRIES_MAX > leader.commitIndex;
    });
  }

  /**
   * etcd's Compact at that member, of all that is overwritten or deleted by now; answered when the
   * rows are removed.
   */
  async compact(nodeId: number): Promise<GrpcAnswer> {
    const rows = await this.#rowsIfAnswered(nodeId, "roll/session/");
    if (rows === null) {
      return { kind: "lost", mayBeSent: false };
    }
    const [row] = rows;
    return await this.call(
      nodeId,
      "/etcdserverpb.KV/Compact",
      etcdserverpb.CompactionRequest.encode({
        revision: row?.modRevision ?? 1,
        physical: true,
      }),
    );
  }

  /** Makes one call at the member's client port. */
  async call(nodeId: number, path: string, request: { finish(): Uint8Array }): Promise<GrpcAnswer> {
    const channel = GrpcChannel.open(this.#cluster.node(nodeId).addresses.client);
    try {
      return await channel.unary(path, request.finish(), { timeoutMs: WAIT_MS });
    } finally {
      channel.close();
    }
  }

  /** Creates another user each time, so that it can be repeated. */
  async addUser(nodeId: number): Promise<GrpcAnswer> {
    this.#userCount += 1;
    const user = { name: `user-${this.#userCount}`, options: { noPassword: true } };
    return await this.call(
      nodeId,
      "/etcdserverpb.Auth/UserAdd",
      etcdserverpb.AuthUserAddRequest.encode(user),
    );
  }

  /** Declares a tenant as the operator does, which can be repeated. */
  async putTenant(
    nodeId: number,
    name = "tenant",
    keyPrefix = "roll/session/",
  ): Promise<GrpcAnswer> {
    const { addresses, token: bearer } = this.#cluster.node(nodeId);
    const access = raft.v1.UserAccess.USER_ACCESS_TENANT;
    const user = { name, access, keyPrefix, command: "npm run roll" };
    const channel = GrpcChannel.open(addresses.admin, { bearer });
    try {
      return await channel.unary(
        "/raft.v1.ManagedUsers/PutUser",
        raft.v1.PutUserRequest.encode({ user }).finish(),
        { timeoutMs: WAIT_MS },
      );
    } finally {
      channel.close();
    }
  }

  /** Writes after a look at more keys than the first format counts for a transaction. */
  async countManyKeys(nodeId: number): Promise<GrpcAnswer> {
    const requestRange = { ...MANY, countOnly: true };
    const success = Array.from({ length: 120 }, () => ({ requestRange }));
    return await this.#withManyKeys({ nodeId, count: 1000 }, async (channel) => {
      const request = { success: [...success, { requestPut: { key: MANY.key } }] };
      return await sendTxn(channel, request);
    });
  }

  /** Writes after comparing so many keys that the transaction is prepared. */
  async compareManyKeys(nodeId: number): Promise<GrpcAnswer> {
    const { CompareResult, CompareTarget } = etcdserverpb.Compare;
    const compare = { ...MANY, target: CompareTarget.VERSION, result: CompareResult.GREATER };
    return await this.#withManyKeys({ nodeId, count: 2100 }, async (channel) => {
      const success = [{ requestPut: { key: MANY.key } }];
      return await sendTxn(channel, { compare: [compare], success });
    });
  }

  /** Deletes more keys than the first format allows in one request. */
  async deleteManyKeys(nodeId: number): Promise<GrpcAnswer> {
    return await this.#withManyKeys({ nodeId, count: 10_100 }, async (channel) => {
      const request = etcdserverpb.DeleteRangeRequest.encode(MANY).finish();
      return await channel.unary("/etcdserverpb.KV/DeleteRange", request, { timeoutMs: WAIT_MS });
    });
  }

  /** Writes more keys than the first format allows in one transaction. */
  async putManyKeys(nodeId: number): Promise<GrpcAnswer> {
    const channel = GrpcChannel.open(this.#cluster.node(nodeId).addresses.client);
    try {
      const success = Array.from({ length: 1000 }, (_, number) => ({
        requestPut: { key: Buffer.from(`many/${number}`) },
      }));
      return await sendTxn(channel, { success });
    } finally {
      channel.close();
    }
  }

  async #withManyKeys(
    { nodeId, count }: { readonly nodeId: number; readonly count: number },
    ask: (channel: GrpcChannel) => Promise<GrpcAnswer>,
  ): Promise<GrpcAnswer> {
    const channel = GrpcChannel.open(this.#cluster.node(nodeId).addresses.client);
    try {
      for (let first = 0; first < count; first += 100) {
        const success = Array.from({ length: 100 }, (_, number) => ({
          requestPut: { key: Buffer.from(`many/${first + number}`) },
        }));
        const written = await sendTxn(channel, { success });
        if (written.kind === "failed") {
          return written;
        }
      }
      return await ask(channel);
    } finally {
      channel.close();
    }
  }

  /** The lowest format version that the running members say is in use. */
  async formatVersionUsed(): Promise<number> {
    const statuses = await Promise.all(
      [...this.#cluster.nodes.values()].map(async (node) => await node.status()),
    );
    return Math.min(...statuses.map(({ formatVersionUsed }) => formatVersionUsed));
  }

  /** Restarts all members of this version so that they need not wait a day for a format. */
  async useFormatAtOnce(version: number): Promise<void> {
    for (const nodeId of this.membersOf("present")) {
      this.#args.set(nodeId, ["--new-formats-after-seconds=0"]);
      await this.restart(nodeId, "present");
    }
    await this.until(`format version ${version} is used without a request`, async () => {
      return (await this.formatVersionUsed()) === version;
    });
    this.#dependencies.report(`format version ${version} is in use`);
  }

  /** All rows below `prefix`, by a linearizable read at that member. */
  async read(nodeId: number, prefix: string): Promise<etcdserverpb.RangeResponse["kvs"]> {
    const rows = await this.#rowsIfAnswered(nodeId, prefix);
    if (rows === null) {
      throw new Error(`node ${nodeId} did not answer a read of ${prefix}`);
    }
    return rows;
  }

  async #rowsIfAnswered(
    nodeId: number,
    prefix: string,
  ): Promise<etcdserverpb.RangeResponse["kvs"] | null> {
    const connection = await this.#cluster.node(nodeId).connectClient();
    try {
      const key = Buffer.from(prefix);
      const rangeEnd = Buffer.concat([key.subarray(0, -1), Buffer.of((key.at(-1) ?? 0) + 1)]);
      return (await range(connection, { key, rangeEnd }))?.kvs ?? null;
    } finally {
      connection.close();
    }
  }

  /**
   * The hash that every member has of its whole state, once all stand at one index. To be called
   * when nobody writes.
   */
  async equalHash(): Promise<{ readonly index: number; readonly hash: string }> {
    let found = { index: 0, hash: "" };
    await this.until("all members have applied the same", async () => {
      const answers = await Promise.all(
        this.members.map(async (nodeId) => await this.#hash(nodeId)),
      );
      const indexes = new Set(answers.map(({ index }) => index));
      if (indexes.size > 1) {
        return false;
      }
      const hashes = new Set(answers.map(({ hash }) => hash));
      if (hashes.size > 1) {
        throw new Error(`members differ at one index: ${JSON.stringify(answers)}`);
      }
      found = answers[0] ?? found;
      return true;
    });
    return found;
  }

  async until(what: string, condition: () => Promise<boolean>): Promise<void> {
    await this.#cluster.until(what, condition, WAIT_MS);
  }

  async close(): Promise<void> {
    await this.#cluster.close();
  }

  async #untilSnapshotArrived(nodeId: number): Promise<void> {
    await this.until("the member was sent the state", async () => this.hasReceivedSnapshot(nodeId));
  }

  #setVersion(nodeId: number, version: Version): void {
    this.#versions.set(nodeId, version);
    this.#cluster.programs.set(nodeId, this.#options.programs[version]);
  }

  async #hash(nodeId: number): Promise<{
    readonly nodeId: number;
    readonly index: number;
    readonly hash: string;
  }> {
    const answer = await this.#cluster
      .node(nodeId)
      .admin("HashState", new Uint8Array(0), (bytes) => raft.v1.HashStateResponse.decode(bytes));
    return {
      nodeId,
      index: answer?.index ?? 0,
      hash: Buffer.from(answer?.hash ?? []).toString("hex"),
    };
  }

  #listed(): string {
    return this.members.map((nodeId) => `${nodeId} ${this.#versions.get(nodeId)}`).join(", ");
  }
}
