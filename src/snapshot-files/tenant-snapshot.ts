import { SNAPSHOT_CHUNK_BYTES, snapshotFile } from "../api/maintenance/snapshot-file.ts";
import type { LeaseId } from "../state-machine/kv/commands/operations.ts";
import type { StoredRecord } from "../state-machine/kv/rows/stored-record.ts";
import { ImportedHistory } from "../state-machine/kv/snapshots/imported-history.ts";
import { FORMAT_VERSION_LEASES } from "../model/format-versions.ts";
import { readVersion } from "../process/version.ts";
import { writeInGroups } from "./row-stages.ts";
import type { Snapshot } from "./snapshot.ts";
import { type ScratchRequest, withSortedState } from "./sorted-state.ts";

/** The keys and leases that one tenant sees at a revision. */
export interface TenantState {
  readonly name: string;
  readonly revision: number;
  /** The time to live of each lease, in seconds. */
  readonly leases: ReadonlyMap<LeaseId, number>;
  /** Yields the tenant's keys with their records, in pages. It may be called repeatedly. */
  readonly pages: () => AsyncIterable<readonly (StoredRecord & { readonly key: Uint8Array })[]>;
}

/** Returns a snapshot that has only this tenant's keys, without their prefix or history. */
export function tenantSnapshot({ name, revision, leases, pages }: TenantState): Snapshot {
  return {
    revision,
    formatVersion: FORMAT_VERSION_LEASES,
    origin: `tenant ${name}`,
    tenant: name,
    // The file size and the SHA-256 hash are left empty, because this snapshot is generated from a
    // tenant's keys and has not been written to a file yet.
    bytes: 0,
    sha256: "",
    stageTo: async (stage) => {
      const history = new ImportedHistory({ compactedRevision: revision, leases });
      for await (const page of pages()) {
        await stage.write(
          page.flatMap((record) =>
            history.rowsOf({ revision: record.modRevision, sub: 0, key: record.key, record }),
          ),
        );
      }
      await writeInGroups(stage, history.keylessRows({ revision }));
      return [];
    },
  };
}

/**
 * Encodes a tenant's snapshot as a file and passes its bytes to `save`. The rows are sorted in
 * temporary files.
 */
export async function saveTenantFile<T>(
  request: ScratchRequest & { readonly tenant: string },
  save: (pieces: AsyncIterable<Uint8Array>) => Promise<T>,
): Promise<T> {
  const { snapshot, tenant, signal } = request;
  return await withSortedState(request, async ({ machine }) => {
    const { chunks } = machine.openSnapshot({ chunkBytesMax: SNAPSHOT_CHUNK_BYTES, signal });
    const { formatVersion, revision, tenantIdentity } = snapshot;
    const owner = { clusterId: "", tenant, tenantIdentity };
    const header = { program: readVersion(), ...owner, formatVersion, revision };
    return await save(snapshotFile(header, chunks));
  });
}
