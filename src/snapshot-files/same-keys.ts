import { createHash } from "node:crypto";
import { TABLE_LATEST } from "../state-machine/kv/rows/layout.ts";
import type { Snapshot } from "./snapshot.ts";

const DIGEST_BYTES = 6;

/**
 * True if both states have the same keys with the same records. It needs no disk, and about 50
 * bytes of memory for each key.
 */
export async function haveSameKeys(left: Snapshot, right: Snapshot): Promise<boolean> {
  return (await digestOfKeys(left)) === (await digestOfKeys(right));
}

async function digestOfKeys(snapshot: Snapshot): Promise<bigint> {
  // The digest of all keys is the sum of one digest for each key. Changes that are replayed on top
  // of a snapshot may overwrite or delete a key later, so the digests are kept by key and only
  // added up at the end.
  const rows = new Map<number, number>();
  await snapshot.stageTo({
    write: async (writes) => {
      for (const write of writes.filter(({ key }) => key[0] === TABLE_LATEST)) {
        if (write.op === "put") {
          rows.set(digestOf(write.key), digestOf(write.key, write.value));
        } else {
          rows.delete(digestOf(write.key));
        }
      }
    },
  });
  let sum = 0n;
  for (const digest of rows.values()) {
    sum += BigInt(digest);
  }
  return sum;
}

function digestOf(...parts: readonly Uint8Array[]): number {
  const digest = parts.reduce((hash, part) => hash.update(part), createHash("sha256"));
  return digest.digest().readUIntBE(0, DIGEST_BYTES);
}
