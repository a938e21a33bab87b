import { Buffer } from "node:buffer";
import { readFileSync } from "node:fs";
import { open, rm } from "node:fs/promises";
import { join } from "node:path";
import { fsync } from "../../utils/file-sync.ts";
import { parseSavedMachine, type SavedMachine } from "../../model/saved-machine.ts";
import { BackupHash } from "../../state-machine/backup-chunks.ts";
import { writeDurably } from "../../utils/durable-file.ts";
import { integerAt, parseJson, valueAt } from "../../utils/json.ts";
import { ConfigurationError } from "../process-outcome.ts";
import { mayExist } from "../../utils/missing-file.ts";

/** This file in the data folder says which custom state machine the volume was restored for. */
const MACHINE_FILE = "restored-machine";
/**
 * This file has the snapshot of a state machine with its own store, until that machine has taken
 * it over. Each chunk follows its length, which has 4 bytes.
 */
const CHUNKS_FILE = "restored-chunks";
const LENGTH_BYTES = 4;

export interface RestoredMachine {
  readonly machine: SavedMachine;
  /** The log of the new cluster begins after this index. */
  readonly index: number;
  /** The hash of the chunks of a state machine with its own store, or 0 for any other. */
  readonly chunksHash: number;
}

export async function writeRestoredMachine(
  dataDir: string,
  restored: RestoredMachine,
): Promise<void> {
  await writeDurably(join(dataDir, MACHINE_FILE), `${JSON.stringify(restored)}\n`);
}

/**
 * Returns null unless the volume was restored from the backup of a custom state machine.
 *
 * @throws ConfigurationError if the record of that restore is damaged.
 */
export function readRestoredMachine(dataDir: string): RestoredMachine | null {
  const path = join(dataDir, MACHINE_FILE);
  if (!mayExist(path)) {
    return null;
  }
  const found = parseJson(readFileSync(path, "utf8"));
  const machine = parseSavedMachine(valueAt(found, "machine"));
  const [index, chunksHash] = [integerAt(found, "index"), integerAt(found, "chunksHash")];
  if (machine === null || index === null || chunksHash === null) {
    throw damaged(path);
  }
  return { machine, index, chunksHash };
}

/** Writes the snapshot of a state machine with its own store to a volume, and returns its hash. */
export async function writeOwnChunks(
  dataDir: string,
  chunks: AsyncIterable<Uint8Array>,
): Promise<number> {
  const hash = new BackupHash();
  const file = await open(join(dataDir, CHUNKS_FILE), "wx", 0o600);
  try {
    for await (const chunk of chunks) {
      hash.add(chunk);
      const length = Buffer.alloc(LENGTH_BYTES);
      length.writeUInt32LE(chunk.length);
      await file.writeFile(Buffer.concat([length, chunk]));
    }
    await fsync(file);
  } finally {
    await file.close();
  }
  return hash.finish();
}

export function hasOwnChunks(dataDir: string): boolean {
  return mayExist(join(dataDir, CHUNKS_FILE));
}

export async function removeOwnChunks(dataDir: string): Promise<void> {
  await rm(join(dataDir, CHUNKS_FILE), { force: true });
}

export async function hashOwnChunks(dataDir: string, signal: AbortSignal): Promise<number> {
  const hash = new BackupHash();
  for await (const chunk of readOwnChunks(dataDir, signal)) {
    hash.add(chunk);
  }
  return hash.finish();
}

/**
 * Checks the whole file of chunks, and then returns them. A state machine need not have checksums
 * of its own, nor read to the end.
 *
 * @throws ConfigurationError if the file is damaged.
 */
export async function checkedOwnChunks(
  dataDir: string,
  { chunksHash }: RestoredMachine,
  signal: AbortSignal,
): Promise<AsyncGenerator<Uint8Array, void, void>> {
  if ((await hashOwnChunks(dataDir, signal)) !== chunksHash) {
    throw damaged(join(dataDir, CHUNKS_FILE));
  }
  return readOwnChunks(dataDir, signal);
}

async function* readOwnChunks(
  dataDir: string,
  signal: AbortSignal,
): AsyncGenerator<Uint8Array, void, void> {
  const path = join(dataDir, CHUNKS_FILE);
  const file = await open(path, "r");
  try {
    const { size } = await file.stat();
    const read = async (at: number, bytes: number): Promise<Buffer> => {
      const taken = at + bytes <= size ? await file.read(Buffer.alloc(bytes), 0, bytes, at) : null;
      if (taken?.bytesRead !== bytes) {
        throw damaged(path);
      }
      return taken.buffer;
    };
    for (let at = 0; at < size;) {
      signal.throwIfAborted();
      const bytes = (await read(at, LENGTH_BYTES)).readUInt32LE();
      yield await read(at + LENGTH_BYTES, bytes);
      at += LENGTH_BYTES + bytes;
    }
  } finally {
    await file.close();
  }
}

function damaged(path: string): ConfigurationError {
  return new ConfigurationError(`${path} is damaged: empty the volume, and restore it again`);
}
