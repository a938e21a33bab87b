import { stageSnapshot } from "../state-machine/kv/snapshots/snapshot-reader.ts";
import type { Snapshot, SnapshotFacts } from "./snapshot.ts";
import type { CheckedBytes } from "./snapshot-check.ts";
import type { SnapshotHeader } from "./snapshot-header.ts";
import { checkToEnd, chunksOf, readSnapshotStream } from "./snapshot-stream.ts";

/** Where a snapshot is, on this machine or elsewhere. It is read from its begin, several times. */
export interface SnapshotSource {
  /** For messages. */
  readonly name: string;
  readonly read: () => AsyncIterable<Uint8Array>;
}

export interface OwnSnapshot extends Snapshot {
  readonly clusterId: string;
}

/**
 * Reads the whole snapshot and checks it, before anybody uses a part of it.
 *
 * @throws ConfigurationError that says what is wrong with it.
 */
export async function openOwnSnapshot({ name, read }: SnapshotSource): Promise<OwnSnapshot> {
  const stream = await readSnapshotStream(name, read());
  const checked = await checkToEnd(stream);
  return {
    ...factsOf(stream.header, checked),
    clusterId: stream.header.clusterId,
    stageTo: async (stage) => {
      const again = await readSnapshotStream(name, read());
      try {
        await stageSnapshot(chunksOf(name, again, checked), stage);
      } finally {
        await again.pieces.return(checked);
      }
      return [];
    },
  };
}

export function factsOf(header: SnapshotHeader, checked: CheckedBytes): SnapshotFacts {
  const { program, clusterId, ...facts } = header;
  const { tenant } = facts;
  const owner = tenant === undefined ? `cluster ${clusterId}` : `tenant ${tenant}`;
  return { ...facts, ...checked, origin: `${owner}, written by release ${program}` };
}
