import { createHash } from "node:crypto";
import { etcdserverpb } from "../../../src/gen/proto.js";
import { GrpcChannel } from "../../support/grpc-channel.ts";
import { FILLED_RANGE } from "../cluster/join.ts";

const PAGE_KEYS = 500;
const PAGE_MS_MAX = 120_000;

export interface Contents {
  readonly keys: number;
  readonly valueBytes: number;
  /** The digest covers each key with its value, its revisions and its version. */
  readonly sha256: string;
}

/** Reads all objects of the benchmark from one member, with linearizable reads. */
export async function readContents(endpoint: string): Promise<Contents> {
  const channel = GrpcChannel.open(endpoint);
  const hash = createHash("sha256");
  const total = { keys: 0, valueBytes: 0 };
  try {
    for (let key: Uint8Array | null = FILLED_RANGE.key; key !== null;) {
      const { kvs, more } = await readPage(channel, key);
      for (const record of kvs) {
        hash.update(etcdserverpb.RangeResponse.encode({ kvs: [record] }).finish());
        total.keys += 1;
        total.valueBytes += record.value?.length ?? 0;
      }
      const last = kvs.at(-1)?.key;
      key = more && last ? Buffer.concat([last, Buffer.of(0)]) : null;
    }
  } finally {
    channel.close();
  }
  return { ...total, sha256: hash.digest("hex") };
}

/** @throws Error if the member's objects differ from `expected`. */
export async function verifyContents(endpoint: string, expected: Contents): Promise<void> {
  const found = await readContents(endpoint);
  if (found.sha256 !== expected.sha256) {
    throw new Error(
      `${endpoint} has ${JSON.stringify(found)} instead of ${JSON.stringify(expected)}`,
    );
  }
}

async function readPage(
  channel: GrpcChannel,
  key: Uint8Array,
): Promise<etcdserverpb.RangeResponse> {
  const request = etcdserverpb.RangeRequest.encode({ ...FILLED_RANGE, key, limit: PAGE_KEYS });
  const answer = await channel.unary("/etcdserverpb.KV/Range", request.finish(), {
    timeoutMs: PAGE_MS_MAX,
  });
  if (answer.kind !== "answered") {
    throw new Error(`the objects cannot be read: ${JSON.stringify(answer)}`);
  }
  return etcdserverpb.RangeResponse.decode(answer.message);
}
