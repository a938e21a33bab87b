import { machineText } from "../model/saved-machine.ts";
import { ConfigurationError } from "../process/process-outcome.ts";
import { stageSnapshot } from "../state-machine/kv/snapshots/snapshot-reader.ts";
import type { CustomState, Snapshot, SnapshotFacts } from "./snapshot.ts";
import type { CheckedBytes } from "./snapshot-check.ts";
import type { SnapshotHeader } from "./snapshot-header.ts";
import { checkToEnd, chunksOf, readSnapshotStream } from "./snapshot-stream.ts";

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
export async function openOwnSnapshot({ name, read }: SnapshotSource): Promise<OwnSnapshot> {
  const stream = await readSnapshotStream(name, read());
  const checked = await checkToEnd(stream);
  const { clusterId, replacedClusterIds, stateMachine: machine } = stream.header;
  const withChunks: CustomState["withChunks"] = async (use) => {
    const again = await readSnapshotStream(name, read());
    try {
      await use(chunksOf(name, again, checked));
    } finally {
      await again.pieces.return(checked);
    }
  };
  return {
    ...factsOf(stream.header, checked),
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

export function factsOf(header: SnapshotHeader, checked: CheckedBytes): SnapshotFacts {
  const { program, clusterId, replacedClusterIds: _replaced, ...facts } = header;
  const { tenant } = facts;
  const owner = tenant === undefined ? `cluster ${clusterId}` : `tenant ${tenant}`;
  return { ...facts, ...checked, origin: `${owner}, written by release ${program}` };
}
