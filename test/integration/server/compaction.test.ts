import { randomBytes } from "node:crypto";
import { afterEach, describe, expect, it } from "vitest";
import { etcdserverpb, raft } from "../../../src/gen/proto.js";
import { GrpcChannel } from "../../support/grpc-channel.ts";
import { poll } from "../../support/poll.ts";
import { createNodeFolder, RaftNodeProcess } from "../../support/raft-node-process.ts";
import { WAIT_MAX_MS } from "../../support/patience.ts";
import { MIB } from "../../../src/utils/byte-units.ts";

const VALUE_BYTES = MIB / 2;
const OVERWRITES = 100;

describe("compaction of a real node", () => {
  let node: RaftNodeProcess | null = null;
  let channel: GrpcChannel | null = null;

  afterEach(async () => {
    channel?.close();
    await node?.close();
  });

  async function call(method: string, request: Uint8Array): Promise<Buffer> {
    const answer = await channel!.unary(`/etcdserverpb.KV/${method}`, request, {
      timeoutMs: WAIT_MAX_MS,
    });
    if (answer.kind !== "answered") {
      throw new Error(`${method} was not answered: ${JSON.stringify(answer)}`);
    }
    return answer.message;
  }

  /** The revision of the put. */
  async function put(key: string): Promise<number> {
    // Random, so that it does not compress.
    const request = { key: Buffer.from(key), value: randomBytes(VALUE_BYTES) };
    const answer = await call("Put", etcdserverpb.PutRequest.encode(request).finish());
    return etcdserverpb.PutResponse.decode(answer).header?.revision ?? 0;
  }

  /** The compacted revision, once there is one above `above`. */
  async function compactedAbove(above: number): Promise<number> {
    const request = { key: Buffer.from("key"), revision: above, serializable: true };
    const encoded = etcdserverpb.RangeRequest.encode(request).finish();
    const limit = { timeoutMs: WAIT_MAX_MS };
    const refusal = await poll(`revision ${above} is compacted`, async () => {
      const answer = await channel!.unary("/etcdserverpb.KV/Range", encoded, limit);
      return answer.kind !== "answered" && answer;
    });
    expect(JSON.stringify(refusal)).toContain("required revision has been compacted");
    const hash = etcdserverpb.HashKVRequest.encode({}).finish();
    const state = await channel!.unary("/etcdserverpb.Maintenance/HashKV", hash, limit);
    if (state.kind !== "answered") {
      throw new Error(`HashKV was not answered: ${JSON.stringify(state)}`);
    }
    return etcdserverpb.HashKVResponse.decode(state.message).compactRevision;
  }

  it("happens by itself, as the operator tells it or an option says", async () => {
    const folder = await createNodeFolder();
    node = await RaftNodeProcess.start({ folder });
    await node.bootstrap();
    channel = GrpcChannel.open(node.addresses.client);
    const request = { key: Buffer.from("key"), value: Buffer.from("value") };
    const encoded = etcdserverpb.PutRequest.encode(request).finish();
    const writes = 2600;
    for (let count = 0; count < writes; count += 100) {
      await Promise.all(Array.from({ length: 100 }, () => call("Put", encoded)));
    }
    // Nobody has asked for it yet: the first write can be read.
    const first = { key: Buffer.from("key"), revision: 2, serializable: true };
    await call("Range", etcdserverpb.RangeRequest.encode(first).finish());

    const told = raft.v1.StatusRequest.encode({ historyBounds: { maxRevisions: 2000 } });
    await node.admin("Status", told.finish(), () => true);
    // The latest revision is 2601, and it moves in steps of 20.
    expect(await compactedAbove(2)).toBe(600);

    channel.close();
    await node.stop("SIGTERM");
    node = await RaftNodeProcess.start({ folder, args: ["--compaction-max-revisions=1000"] });
    channel = GrpcChannel.open(node.addresses.client);
    expect(await compactedAbove(601)).toBe(1600);
  });

  it("gives the disk of overwritten values back", async () => {
    node = await RaftNodeProcess.start({
      folder: await createNodeFolder(),
      // The log keeps no copies of the values, and as on any small volume few of them wait in
      // memory and its logs.
      args: ["--log-retain-entries=1", "--log-retain-bytes=65536", "--disk-limit-mb=1024"],
    });
    await node.bootstrap();
    channel = GrpcChannel.open(node.addresses.client);
    let revision = 0;
    for (let count = 0; count < OVERWRITES; count += 1) {
      revision = await put("a");
    }
    const before = (await node.status()).diskBytes;
    // The last values may still be in memory alone.
    expect(before).toBeGreaterThan(0.8 * OVERWRITES * VALUE_BYTES);
    const request = { revision, physical: true };
    await call("Compact", etcdserverpb.CompactionRequest.encode(request).finish());

    // The store frees what is deleted beside its other work.
    let after = before;
    for (let count = 0; after > before / 2; count += 1) {
      expect(count, `the disk still holds ${after} of ${before} bytes`).toBeLessThan(OVERWRITES);
      const latest = await put("b");
      const next = { revision: latest, physical: true };
      await call("Compact", etcdserverpb.CompactionRequest.encode(next).finish());
      after = (await node.status()).diskBytes;
    }
  });
});
