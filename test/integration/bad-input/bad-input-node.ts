import { expect, onTestFinished } from "vitest";
import { etcdserverpb, raft } from "../../../src/gen/proto.js";
import { shareMemory } from "../../../src/storage/rocksdb/memory-budget.ts";
import { RocksDb } from "../../../src/storage/rocksdb/rocksdb-binding.ts";
import type { RaftNodeProcess, RaftNodeProcessOptions } from "../../support/raft-node-process.ts";
import { dataFolder, spawnNode, startNode } from "../../support/test-members.ts";
import { GrpcProbe, type ProbeAnswer } from "./grpc-probe.ts";
import { MIB } from "../../../src/utils/byte-units.ts";

const READS_AT_ONCE = 200;
export const CODE = {
  ok: 0,
  unknown: 2,
  invalidArgument: 3,
  alreadyExists: 6,
  resourceExhausted: 8,
  failedPrecondition: 9,
  unimplemented: 12,
  internal: 13,
  unavailable: 14,
  dataLoss: 15,
  unauthenticated: 16,
} as const;

/** How a node ended that did not want to go on: its exit code and its one sentence. */
export async function failureOf(
  node: RaftNodeProcess,
): Promise<{ readonly code: number | null; readonly sentence: string }> {
  const { code } = await node.exited;
  const { sentence } = await node.line("node failed");
  return { code, sentence: String(sentence) };
}

/** How a start ends that must not succeed. */
export async function startFailureOf(folder: string): ReturnType<typeof failureOf> {
  const node = await spawnNode({ folder });
  expect(await node.listening()).toBe(false);
  return await failureOf(node);
}

/** Starts the only member of a cluster, on a new volume or on one that has its identity. */
export async function startProbed(
  folder: string,
  {
    clusterId = "alpha",
    ...options
  }: RaftNodeProcessOptions & { readonly clusterId?: string } = {},
): Promise<NodeProbe> {
  const node = await startNode({ ...options, folder });
  await node.lead({ clusterId });
  return new NodeProbe(node);
}

/** Calls a node that listens, and returns the code and the sentence of each failure. */
export class NodeProbe {
  readonly process: RaftNodeProcess;
  #client: GrpcProbe | null = null;
  readonly admin: GrpcProbe;

  constructor(process: RaftNodeProcess) {
    this.process = process;
    this.admin = this.connect("admin");
  }

  /** Made when it is first used: the port is closed before the node has a cluster. */
  get client(): GrpcProbe {
    this.#client ??= this.connect("client");
    return this.#client;
  }

  connect(port: "client" | "admin"): GrpcProbe {
    const address = this.process.addresses[port];
    const probe = GrpcProbe.open(address, port === "admin" ? { bearer: this.process.token } : {});
    onTestFinished(() => probe.close());
    return probe;
  }

  async status(): Promise<raft.v1.StatusResponse> {
    const { messages, code, sentence } = await this.admin.call(
      "/raft.v1.Admin/Status",
      new Uint8Array(0),
    );
    const [message] = messages;
    if (message === undefined) {
      throw new Error(`Status failed with ${code}: ${sentence}`);
    }
    return raft.v1.StatusResponse.decode(message);
  }

  /** Member 1 of "alpha" on this volume, where the request says nothing else. */
  async bootstrap(request: Partial<raft.v1.BootstrapRequest.$Shape> = {}): Promise<ProbeAnswer> {
    const storeId = request.storeId ?? (await this.status()).storeId;
    return await this.admin.call(
      "/raft.v1.Admin/Bootstrap",
      raft.v1.BootstrapRequest.encode({
        clusterId: "alpha",
        nodeId: 1,
        peerAddress: "127.0.0.1:2380",
        ...request,
        storeId,
      }).finish(),
    );
  }

  async join(request: raft.v1.JoinRequest.$Shape): Promise<ProbeAnswer> {
    const message = raft.v1.JoinRequest.encode(request).finish();
    return await this.admin.call("/raft.v1.Admin/Join", message);
  }

  async put(key: string, value: string | Uint8Array): Promise<ProbeAnswer> {
    return await this.client.call("/etcdserverpb.KV/Put", putRequest(key, value));
  }

  async delete(key: string): Promise<ProbeAnswer> {
    const request = etcdserverpb.DeleteRangeRequest.encode({ key: Buffer.from(key) }).finish();
    return await this.client.call("/etcdserverpb.KV/DeleteRange", request);
  }

  /** The value, null where there is none; throws where the read fails. */
  async get(key: string): Promise<string | null> {
    const answer = await this.range({ key: Buffer.from(key) });
    if (answer.code !== CODE.ok) {
      throw new Error(`get failed with ${answer.code}: ${answer.sentence}`);
    }
    return valueIn(answer);
  }

  async range(request: etcdserverpb.RangeRequest.$Shape): Promise<ProbeAnswer> {
    const message = etcdserverpb.RangeRequest.encode(request).finish();
    return await this.client.call("/etcdserverpb.KV/Range", message);
  }

  /** Every key that starts with `prefix`, read a page at a time. */
  async keysOf(prefix: string): Promise<ReadonlySet<string>> {
    const keys = new Set<string>();
    const rangeEnd = Buffer.from(`${prefix}\xff`, "latin1");
    let from = Buffer.from(prefix);
    for (;;) {
      const { code, sentence, messages } = await this.range({
        key: from,
        rangeEnd,
        limit: 5000,
        keysOnly: true,
      });
      if (code !== CODE.ok || messages[0] === undefined) {
        throw new Error(`range failed with ${code}: ${sentence}`);
      }
      const { kvs, more } = etcdserverpb.RangeResponse.decode(messages[0]);
      for (const { key } of kvs) {
        keys.add(Buffer.from(key ?? []).toString());
      }
      const last = kvs.at(-1)?.key;
      if (!more || last === undefined || last === null) {
        return keys;
      }
      from = Buffer.concat([last, Buffer.of(0)]);
    }
  }

  /** Resolves when the process is gone; its volume can then be opened by another. */
  async end(signal: NodeJS.Signals): Promise<number | null> {
    this.client.close();
    this.admin.close();
    return (await this.process.stop(signal)).code;
  }
}

/** The first record's value of a Range answer. */
function valueIn({ messages }: ProbeAnswer): string | null {
  const [record] = etcdserverpb.RangeResponse.decode(messages[0] ?? new Uint8Array(0)).kvs;
  return record === undefined ? null : Buffer.from(record.value ?? []).toString();
}

export function putRequest(key: string, value: string | Uint8Array): Uint8Array {
  return etcdserverpb.PutRequest.encode({
    key: Buffer.from(key),
    value: typeof value === "string" ? Buffer.from(value) : value,
  }).finish();
}

/** The acknowledged puts of a test: what must be there afterwards, whatever happened. */
export class AcknowledgedPuts {
  readonly #values = new Map<string, string>();

  get count(): number {
    return this.#values.size;
  }

  valueOf(key: string): string {
    return this.#values.get(key) ?? "";
  }

  /** Puts `count` new keys, several at a time; the answers that were no acknowledgement. */
  async write(
    node: NodeProbe,
    options: { readonly prefix: string; readonly count: number; readonly valueBytes?: number },
  ): Promise<readonly ProbeAnswer[]> {
    const { prefix, count, valueBytes = 100 } = options;
    const answers = await Promise.all(
      Array.from({ length: count }, async (_, number) => {
        const key = `${prefix}${String(number).padStart(6, "0")}`;
        const value = `${key}=`.padEnd(valueBytes, "v");
        const answer = await node.put(key, value);
        if (answer.code === CODE.ok) {
          this.#values.set(key, value);
        }
        return answer;
      }),
    );
    return answers.filter(({ code }) => code !== CODE.ok);
  }

  /** Those that are gone, or have another value. Throws where a read fails. */
  async lostOn(node: NodeProbe): Promise<readonly string[]> {
    const { lost, refused } = await this.readOn(node);
    if (refused.length > 0) {
      throw new Error(`${refused.length} reads failed, the first with: ${refused[0]?.sentence}`);
    }
    return lost;
  }

  /**
   * Reads each key on its own: `lost` were answered with another value or with none, `refused` with
   * a failure.
   */
  async readOn(node: NodeProbe): Promise<{
    readonly lost: readonly string[];
    readonly refused: readonly (ProbeAnswer & { readonly key: string })[];
  }> {
    const lost: string[] = [];
    const refused: (ProbeAnswer & { readonly key: string })[] = [];
    const all = [...this.#values];
    for (let at = 0; at < all.length; at += READS_AT_ONCE) {
      await Promise.all(
        all.slice(at, at + READS_AT_ONCE).map(async ([key, value]) => {
          const answer = await node.range({ key: Buffer.from(key) });
          if (answer.code !== CODE.ok) {
            refused.push({ ...answer, key });
          } else if (valueIn(answer) !== value) {
            lost.push(key);
          }
        }),
      );
    }
    return { lost, refused };
  }
}

/** The volume of a node that does not run, opened past the node. */
export async function changeVolume<T>(folder: string, change: (db: RocksDb) => T): Promise<T> {
  const db = await RocksDb.open({
    path: dataFolder(folder),
    columns: shareMemory(16 * MIB, { volumeBytes: Infinity }),
  });
  try {
    return change(db);
  } finally {
    await db.close();
  }
}
