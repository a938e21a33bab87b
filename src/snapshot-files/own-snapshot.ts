import { isDeepStrictEqual } from "node:util";
import { machineText } from "../model/saved-machine.ts";
import { ConfigurationError } from "../process/process-outcome.ts";
import { stageSnapshot } from "../state-machine/kv/snapshots/snapshot-reader.ts";
import { changedWhileRead } from "./seekable-file.ts";
import type {
  CustomState,
  Snapshot,
  SnapshotContent,
  SnapshotFacts,
  UnverifiedSnapshot,
} from "./snapshot.ts";
import type { CheckedBytes } from "./snapshot-check.ts";
import type { SnapshotHeader } from "./snapshot-header.ts";
import {
  checkToEnd,
  chunksOf,
  readSnapshotStream,
  type SnapshotStream,
} from "./snapshot-stream.ts";

/** The bytes of a local or remote snapshot. Each call of `read` starts again from the beginning. */
export interface SnapshotSource {
  /** The name of the snapshot in messages. */
  readonly name: string;
  readonly read: () => AsyncIterable<Uint8Array>;
}

export interface OwnSnapshot extends Snapshot {
  readonly clusterId: string;
}

/**
 * Opens a snapshot in this project's own format. The whole snapshot is read and verified before any
 * part of it is used.
 *
 * @throws ConfigurationError that says what is wrong with the snapshot.
 */
export async function openOwnSnapshot(source: SnapshotSource): Promise<OwnSnapshot> {
  const stream = await readSnapshotStream(source.name, source.read());
  const checked = await checkToEnd(stream);
  return { ...contentOf(new OwnFile(source, stream.header, checked)), ...checked };
}

/** Returns a snapshot in this project's own format, of which only `header` has been read. */
export function unverifiedOwnSnapshot(
  source: SnapshotSource,
  header: SnapshotHeader,
): UnverifiedSnapshot {
  const file = new OwnFile(source, header, null);
  return { ...contentOf(file), verify: () => file.verify() };
}

export function factsOf(header: SnapshotHeader, checked: CheckedBytes): SnapshotFacts {
  return { ...headerFacts(header), ...checked };
}

function headerFacts(header: SnapshotHeader): Omit<SnapshotFacts, keyof CheckedBytes> {
  const { program, clusterId, replacedClusterIds: _replaced, ...facts } = header;
  const { tenant } = facts;
  const owner = tenant === undefined ? `cluster ${clusterId}` : `tenant ${tenant}`;
  return { ...facts, origin: `${owner}, written by release ${program}` };
}

function contentOf(file: OwnFile): SnapshotContent & Pick<OwnSnapshot, "clusterId"> {
  const { name, header } = file;
  const { clusterId, replacedClusterIds, stateMachine: machine } = header;
  const withChunks: CustomState["withChunks"] = async (use) => {
    const stream = await file.open();
    try {
      await use(chunksOf(name, stream));
    } finally {
      await stream.pieces.return({ bytes: 0, sha256: "" });
    }
  };
  return {
    ...headerFacts(header),
    clusterId,
    replacedClusterIds,
    ...(machine === undefined ? {} : { custom: { machine, withChunks } }),
    stageTo: async (stage) => {
      if (machine !== undefined) {
        throw new ConfigurationError(
          `${name} has no keys or revisions, because it is a backup of ${machineText(machine)}: it can only be restored as a whole, with raftctl restore or snapshot restore`,
        );
      }
      await withChunks((chunks) => stageSnapshot(chunks, stage));
      return [];
    },
  };
}

/**
 * Reads a snapshot any number of times, and remembers what the digest has shown. Each pass fails at
 * its end unless it has read the same file as the earlier ones, since a nightly backup may have
 * replaced the file in between.
 */
class OwnFile {
  readonly name: string;
  readonly header: SnapshotHeader;
  readonly #read: SnapshotSource["read"];
  #checked: CheckedBytes | null;
  #failure: { readonly error: unknown } | null = null;

  constructor(source: SnapshotSource, header: SnapshotHeader, checked: CheckedBytes | null) {
    this.name = source.name;
    this.header = header;
    this.#read = source.read;
    this.#checked = checked;
  }

  async open(): Promise<SnapshotStream> {
    const stream = await readSnapshotStream(this.name, this.#read());
    return { header: stream.header, pieces: this.#compared(stream) };
  }

  async verify(): Promise<CheckedBytes> {
    if (this.#checked === null && this.#failure !== null) {
      throw this.#failure.error;
    }
    return this.#checked ?? (await checkToEnd(await this.open()));
  }

  async *#compared({ header, pieces }: SnapshotStream): SnapshotStream["pieces"] {
    try {
      const checked = yield* pieces;
      const { sha256 } = this.#checked ?? checked;
      if (sha256 !== checked.sha256 || !isDeepStrictEqual(header, this.header)) {
        throw changedWhileRead(this.name);
      }
      this.#checked = checked;
      return checked;
    } catch (error) {
      this.#failure = { error };
      throw error;
    }
  }
}
