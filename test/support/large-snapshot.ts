import { snapshotFile } from "../../src/api/maintenance/snapshot-file.ts";
import {
  CHUNK_HEADER_BYTES,
  encodeEndChunk,
  encodeHeaderChunk,
  sealRowsChunk,
} from "../../src/state-machine/kv/snapshots/snapshot-format.ts";
import { ByteWriter } from "../../src/utils/bytes.ts";
import { MIB } from "../../src/utils/byte-units.ts";

/** A valid snapshot, row by row, so that a test need not hold it. */
export function largeSnapshot(mebibytes: number): AsyncGenerator<Uint8Array, void, void> {
  const header = { program: "1.2.3", formatVersion: 1, clusterId: "large", revision: 1 };
  return snapshotFile(header, chunksOf(mebibytes));
}

async function* chunksOf(rows: number): AsyncGenerator<Uint8Array, void, void> {
  yield await Promise.resolve(encodeHeaderChunk({ revision: 1, appliedIndex: 1 }));
  let streamBytes = 0;
  for (let number = 1; number <= rows; number += 1) {
    const key = Buffer.from(`\x02${String(number).padStart(8, "0")}`);
    const lengths = new ByteWriter().varint(key.length).varint(MIB).finish();
    const value = Buffer.alloc(MIB, number);
    const chunk = Buffer.concat([Buffer.alloc(CHUNK_HEADER_BYTES), lengths, key, value]);
    streamBytes += chunk.length - CHUNK_HEADER_BYTES;
    yield sealRowsChunk(chunk, number);
  }
  yield encodeEndChunk({ number: rows + 1, rowCount: rows, streamBytes });
}
