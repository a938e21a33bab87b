import { tmpdir } from "node:os";
import { SNAPSHOT_BLOCK_BYTES } from "../api/maintenance/snapshot-file.ts";
import { readStart } from "../utils/peek.ts";
import { ConfigurationError } from "../process/process-outcome.ts";
import { isBboltFile } from "./etcd/bbolt-file.ts";
import { inflated, isDeflated, isZip, unpackingAdvice, unzipped } from "./compressed-snapshot.ts";
import { type DigestRule, openEtcdSnapshot } from "./etcd/etcd-snapshot.ts";
import { type SnapshotSource, unverifiedOwnSnapshot } from "./own-snapshot.ts";
import { copyToScratch, type ScratchFile } from "./scratch-file.ts";
import { fileAt, readPieces, type SeekableFile } from "./seekable-file.ts";
import { type OpenedSnapshot, type Snapshot, verified } from "./snapshot.ts";
import { isOwnSnapshot, readHeader } from "./snapshot-header.ts";
import { GIB } from "../utils/byte-units.ts";

/**
 * The most bytes that are read from a compressed file or a pipe. etcd recommends databases of at
 * most 8 GiB.
 */
export const UNPACKED_BYTES_MAX: number = 64 * GIB;
/**
 * The most nested layers of compression or encryption around a snapshot. The limit is needed
 * because a zip file can contain itself.
 */
export const LAYERS_MAX = 4;

export type SnapshotInput =
  /** A local file. Messages refer to it by `name` if that is given, and otherwise by its path. */
  | { readonly kind: "file"; readonly path: string; readonly name?: string }
  /** An object in a bucket can be read several times, but only from its beginning. */
  | ({ readonly kind: "object" } & SnapshotSource)
  | { readonly kind: "pipe"; readonly name: string; readonly pieces: AsyncIterable<Uint8Array> };

export interface OpenOptions {
  /** Whether an etcd snapshot must end with a valid digest. The default is "required". */
  readonly digest?: DigestRule;
  /** The folder for temporary copies. The default is the system's temporary folder. */
  readonly scratchFolder?: string;
  readonly unpackedBytesMax?: number;
  /** Returns the decrypted source, or null if `start`, its first bytes, shows no encryption. */
  readonly decrypted?: (source: SnapshotSource, start: Buffer) => SnapshotSource | null;
  readonly signal?: AbortSignal;
  /** Called frequently with a progress message for the user. */
  readonly progress?: (sentence: string) => void;
}

/**
 * One layer of a compressed or encrypted snapshot, such as a zip file or the content of that zip
 * file.
 */
interface Layer extends SnapshotSource {
  /**
   * The local file that holds exactly the bytes of this layer of compression or encryption, if
   * there is one.
   */
  readonly file?: SeekableFile;
}

/**
 * Reads a whole snapshot of a RaftCluster or an etcd and checks it, before anybody uses a part of
 * it. Compression and encryption are recognized by the content, not by the name.
 *
 * @throws ConfigurationError that says what is wrong with the file.
 */
export async function openSnapshot(
  input: string | SnapshotInput,
  options: OpenOptions = {},
): Promise<Snapshot> {
  return await openLayers(input, options, verified);
}

/**
 * Like `openSnapshot`, but reads only the header of a snapshot in this project's own format, so
 * that a new volume can be filled in the same pass that verifies the file.
 */
export async function openUnverified(
  input: string | SnapshotInput,
  options: OpenOptions = {},
): Promise<OpenedSnapshot> {
  return await openLayers(input, options, (snapshot) => snapshot);
}

async function openLayers<T>(
  input: string | SnapshotInput,
  options: OpenOptions,
  finish: (snapshot: OpenedSnapshot) => T | Promise<T>,
): Promise<T> {
  const reader = new LayerReader(options);
  try {
    return await finish(
      await reader.open(typeof input === "string" ? { kind: "file", path: input } : input),
    );
  } catch (error) {
    reader.release();
    throw error;
  }
}

/**
 * Unpacks the layers of compression and encryption around a snapshot. It makes a temporary copy
 * only for formats that need random access.
 */
class LayerReader {
  readonly #options: OpenOptions;
  readonly #bytesMax: number;
  #scratch: ScratchFile | null = null;

  constructor(options: OpenOptions) {
    this.#options = options;
    this.#bytesMax = options.unpackedBytesMax ?? UNPACKED_BYTES_MAX;
  }

  async open(input: SnapshotInput): Promise<OpenedSnapshot> {
    let layer = await this.#outermost(input);
    for (let removed = 0; removed <= LAYERS_MAX; removed += 1) {
      const start = await readStart(layer.read(), SNAPSHOT_BLOCK_BYTES);
      if (isOwnSnapshot(start)) {
        const header = readHeader(layer.name, start.subarray(0, SNAPSHOT_BLOCK_BYTES));
        return unverifiedOwnSnapshot(this.#watched(layer), header);
      }
      if (isBboltFile(start)) {
        const { digest = "required", signal } = this.#options;
        return await openEtcdSnapshot(await this.#fileOf(layer), { digest, signal });
      }
      layer = await this.#inside(layer, start);
    }
    throw new ConfigurationError(
      `${layer.name} is compressed or encrypted more than ${LAYERS_MAX} times: unpack it first`,
    );
  }

  release(): void {
    this.#scratch?.release();
    this.#scratch = null;
  }

  async #outermost(input: SnapshotInput): Promise<Layer> {
    if (input.kind === "object") {
      return input;
    }
    const file =
      input.kind === "file"
        ? fileAt(input.path, input.name)
        : await this.#fileOf(this.#limited({ name: input.name, read: () => input.pieces }));
    return { name: file.name, read: () => readPieces(file), file };
  }

  async #inside(layer: Layer, start: Buffer): Promise<Layer> {
    if (isDeflated(start)) {
      return this.#limited(inflated(layer));
    }
    if (isZip(start)) {
      const content = await unzipped(await this.#fileOf(layer));
      this.#checkWithinLimit(content.name, content.bytes);
      return content;
    }
    const plaintext = this.#options.decrypted?.(layer, start) ?? null;
    if (plaintext !== null) {
      return plaintext;
    }
    const problem =
      start.length === 0
        ? "empty, so it is not a snapshot"
        : (unpackingAdvice(start) ??
          "not a snapshot of a RaftCluster or an etcd: save one with etcdctl snapshot save");
    throw new ConfigurationError(`${layer.name} is ${problem}`);
  }

  /**
   * Returns one layer of a compressed or encrypted snapshot as a local file, making a temporary
   * copy if necessary. The copy of an outer layer is then released, since it is no longer needed.
   */
  async #fileOf(layer: Layer): Promise<SeekableFile> {
    if (layer.file !== undefined) {
      return layer.file;
    }
    const folder = this.#options.scratchFolder ?? tmpdir();
    const copy = await copyToScratch(this.#watched(layer).read(), { name: layer.name, folder });
    this.release();
    this.#scratch = copy;
    return copy;
  }

  #watched(source: SnapshotSource): SnapshotSource {
    const { signal, progress } = this.#options;
    return counted(source, (bytes) => {
      signal?.throwIfAborted();
      progress?.(`read ${Math.floor(bytes / 1024 ** 2)} MiB of ${source.name}`);
    });
  }

  #limited(source: SnapshotSource): SnapshotSource {
    return counted(source, (bytes) => this.#checkWithinLimit(source.name, bytes));
  }

  #checkWithinLimit(name: string, bytes: number): void {
    if (bytes > this.#bytesMax) {
      throw new ConfigurationError(
        `${name} contains more than ${this.#bytesMax / GIB} GiB, which is the limit for compressed files and pipes: give the snapshot as an uncompressed file`,
      );
    }
  }
}

/** Wraps a source so that `report` gets the total bytes read, before each piece is yielded. */
function counted({ name, read }: SnapshotSource, report: (bytes: number) => void): SnapshotSource {
  return {
    name,
    read: async function* () {
      let bytes = 0;
      for await (const piece of read()) {
        bytes += piece.length;
        report(bytes);
        yield piece;
      }
    },
  };
}
