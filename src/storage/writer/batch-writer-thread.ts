/** The program of the writer's thread: started by WorkerBatchWriter, never imported. */
import { parentPort, workerData } from "node:worker_threads";
import { assert, assertNever } from "../../utils/assert.ts";
import { decodeBatch } from "./batch-codec.ts";
import type { WriterRequest, WriterResponse, WriterThreadData } from "./batch-writer-protocol.ts";
import { RocksDb } from "../rocksdb/rocksdb-binding.ts";
import { StorageError } from "../types.ts";

const port = parentPort;
assert(port !== null, "the batch writer's thread is started as a worker");
const data: WriterThreadData = workerData;
const db: RocksDb = await RocksDb.attach(data);

const respond = (response: WriterResponse): void => port.postMessage(response);

/**
 * Frees the memory of a batch as soon as it has been written, by detaching its buffer with
 * `transfer(0)`. The writer thread creates few objects, so its garbage collector rarely runs:
 * receiving one Raft snapshot was seen to leave 100 MiB of batches uncollected. Node.js 20 lacks
 * `transfer`, but it collects garbage once 64 MiB of buffers have accumulated.
 */
function free(memory: ArrayBufferLike & { readonly transfer?: (bytes: number) => unknown }): void {
  memory.transfer?.(0);
}

function run(request: Exclude<WriterRequest, { kind: "stop" }>): WriterResponse {
  try {
    switch (request.kind) {
      case "write":
        db.write(decodeBatch(request.batch), { sync: request.sync });
        free(request.batch.buffer);
        break;
      case "deleteRange":
        db.deleteRange(request.range);
        break;
      default:
        assertNever(request);
    }
    return { kind: "done" };
  } catch (error) {
    if (error instanceof StorageError) {
      return { kind: "failed", message: error.message, detail: error.detail };
    }
    throw error;
  }
}

port.on("message", (request: WriterRequest) => {
  if (request.kind === "stop") {
    port.close();
  } else {
    respond(run(request));
  }
});
respond({ kind: "ready" });
