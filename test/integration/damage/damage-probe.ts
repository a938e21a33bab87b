import { createHash, randomUUID } from "node:crypto";
import { open, readdir, readFile } from "node:fs/promises";
import { join } from "node:path";
import { etcdserverpb, raft } from "../../../src/gen/proto.js";
import {
  decodeIntegrity,
  type NodeComparison,
  type NodeIntegrity,
  type NodeScrub,
} from "../../../src/operator/admin/node-integrity.ts";
import { type GrpcAnswer, GrpcChannel } from "../../support/grpc-channel.ts";
import { WAIT_MAX_MS } from "../../support/patience.ts";
import type { RaftCluster } from "../../support/raft-cluster.ts";

const VALUE_BYTES = 8192;
const KV = "/etcdserverpb.KV";

/** A large value that cannot be compressed, and that occurs only once in a volume. */
export function valueOf(name: string): Buffer {
  return createHash("shake256", { outputLength: VALUE_BYTES }).update(name).digest();
}

export async function flipBit(file: string, offset: number): Promise<void> {
  await using handle = await open(file, "r+");
  const { buffer } = await handle.read(Buffer.alloc(1), 0, 1, offset);
  await handle.write(Buffer.of(buffer[0]! ^ 1), 0, 1, offset);
}

/** Damages the files of real members, and asks the members what they make of that. */
export class DamageProbe {
  readonly cluster: RaftCluster;

  constructor(cluster: RaftCluster) {
    this.cluster = cluster;
  }

  async call(nodeId: number, method: string, request: Uint8Array): Promise<GrpcAnswer> {
    const channel = GrpcChannel.open(this.cluster.node(nodeId).addresses.client);
    try {
      return await channel.unary(`${KV}/${method}`, request, { timeoutMs: WAIT_MAX_MS });
    } finally {
      channel.close();
    }
  }

  async put(nodeId: number, request: etcdserverpb.PutRequest.$Shape): Promise<GrpcAnswer> {
    return await this.call(nodeId, "Put", etcdserverpb.PutRequest.encode(request).finish());
  }

  /**
   * Gives each key the value of its name, and waits until all running members have applied that.
   */
  async write(keys: readonly string[], version: string = ""): Promise<void> {
    for (const key of keys) {
      await this.cluster.until(`${key} is written`, async () => {
        const request = { key: Buffer.from(key), value: valueOf(key + version) };
        return (await this.put(await this.cluster.leader(), request)).kind === "answered";
      });
    }
    await this.cluster.allApplied();
  }

  /** Returns the member's own value, or the status with which it refuses. */
  async get(nodeId: number, key: string, revision: number = 0): Promise<Buffer | GrpcAnswer> {
    const request = { key: Buffer.from(key), serializable: true, revision };
    const answer = await this.call(
      nodeId,
      "Range",
      etcdserverpb.RangeRequest.encode(request).finish(),
    );
    return answer.kind === "answered"
      ? Buffer.from(etcdserverpb.RangeResponse.decode(answer.message).kvs[0]?.value ?? [])
      : answer;
  }

  async files(nodeId: number, suffix: string): Promise<readonly string[]> {
    const folder = this.cluster.dataFolder(nodeId);
    const names = (await readdir(folder)).filter((name) => name.endsWith(suffix));
    return names.sort().map((name) => join(folder, name));
  }

  /** Where a member stores the value of this name, or null if it has no intact copy. */
  async find(nodeId: number, name: string): Promise<{ file: string; offset: number } | null> {
    for (const file of await this.files(nodeId, ".values")) {
      const offset = (await readFile(file)).lastIndexOf(valueOf(name));
      if (offset >= 0) {
        return { file, offset };
      }
    }
    return null;
  }

  /** Flips a bit in the value of this name, or `distance` bytes from its start. */
  async damage(nodeId: number, name: string, distance: number = 100): Promise<void> {
    const found = await this.find(nodeId, name);
    if (found === null) {
      throw new Error(`node ${nodeId} has no value file with the value ${name}`);
    }
    await flipBit(found.file, found.offset + distance);
  }

  async integrity(nodeId: number): Promise<NodeIntegrity> {
    return decodeIntegrity((await this.cluster.node(nodeId).status()).integrity ?? {});
  }

  async startCheck(nodeId: number, method: string, id: string): Promise<GrpcAnswer> {
    const node = this.cluster.node(nodeId);
    const channel = GrpcChannel.open(node.addresses.admin, { bearer: node.token });
    try {
      const request = raft.v1.StartCheckRequest.encode({ id }).finish();
      return await channel.unary(`/raft.v1.Checks/${method}`, request, { timeoutMs: WAIT_MAX_MS });
    } finally {
      channel.close();
    }
  }

  async scrub(nodeId: number): Promise<NodeScrub> {
    return await this.#check(nodeId, "StartScrub", ({ lastScrub }) => lastScrub);
  }

  async compare(nodeId: number): Promise<NodeComparison> {
    return await this.#check(nodeId, "StartComparison", ({ lastComparison }) => lastComparison);
  }

  async untilDamage(nodeId: number, kind: string | null): Promise<NodeIntegrity> {
    await this.cluster.until(`the damage of node ${nodeId} is ${kind}`, async () => {
      return ((await this.integrity(nodeId)).damage?.kind ?? null) === kind;
    });
    return await this.integrity(nodeId);
  }

  async #check<Result extends { readonly ids: readonly string[] }>(
    nodeId: number,
    method: string,
    resultOf: (integrity: NodeIntegrity) => Result | null,
  ): Promise<Result> {
    const id = randomUUID();
    await this.cluster.until(`${method} has ended on node ${nodeId}`, async () => {
      await this.startCheck(nodeId, method, id);
      return resultOf(await this.integrity(nodeId))?.ids.includes(id) === true;
    });
    return resultOf(await this.integrity(nodeId))!;
  }
}
