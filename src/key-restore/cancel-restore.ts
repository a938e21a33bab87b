import { RPC_CODE } from "../grpc/rpc-error.ts";
import { withTenantKeys } from "../snapshot-files/tenant-keys.ts";
import { tenantSnapshot } from "../snapshot-files/tenant-snapshot.ts";
import { copyAndOpen } from "./closed-copy.ts";
import { LeaseJournal } from "./lease-journal.ts";
import type { RestoreRun } from "./restore-run.ts";
import type { RestoreWrites } from "./restore-writes.ts";
import { TenantCapacity } from "./tenant-capacity.ts";
import type { TenantClient } from "./tenant-client.ts";
import { withDifference } from "./tenant-difference.ts";
import { TenantGate } from "./tenant-gate.ts";
import { unless } from "../etcd-client/call-failure.ts";
import { KeyRestoreError } from "./restore-error.ts";

/**
 * Returns the gate of a tenant that an interrupted restore has left closed.
 *
 * @throws KeyRestoreError if there is no such restore.
 */
export async function findInterrupted(tenant: TenantClient): Promise<TenantGate> {
  const gate = await TenantGate.find(tenant);
  if (gate?.mayBeClosed !== true) {
    throw new KeyRestoreError(
      `no restore has ${tenant.name} closed, so there is nothing to cancel`,
      "inapplicable",
    );
  }
  return gate;
}

/**
 * Gives a tenant the keys and leases that it had when an interrupted restore closed it, and opens
 * it. Returns the revision at which it is open again.
 *
 * @throws KeyRestoreError, EtcdError
 */
export async function cancelRestore(
  run: RestoreRun,
  parts: {
    /** A connection to each member. The first one is for writes. */
    readonly members: readonly [TenantClient, ...TenantClient[]];
    readonly gate: TenantGate;
    readonly writes: RestoreWrites;
  },
): Promise<number> {
  const { members, gate, writes } = parts;
  const [tenant] = members;
  const { parent, signal } = run;
  const revision = gate.found.gate.closedAt;
  const impossible = (why: string): KeyRestoreError =>
    new KeyRestoreError(
      `the restore cannot be cancelled, because ${why}. ${tenant.name} stays closed until you restore this or another backup`,
      "refused",
    );
  const progress = (keys: number): void => run.progress({ kind: "read", keys });
  const present = await tenant.state(progress);
  const leases = LeaseJournal.of(gate.found.progress.note, present.leases).original(present.leases);
  if (leases === null) {
    throw impossible("it had copied all keys, and has replaced too many leases to put them back");
  }
  const earlier = tenantSnapshot(tenant.stateAt({ revision, leases }, progress));
  const stageTo: typeof earlier.stageTo = async (stage) => {
    const notes = await unless([RPC_CODE.OUT_OF_RANGE], earlier.stageTo(stage));
    if (notes === null) {
      throw impossible(`the keys from before it, at revision ${revision}, have been compacted`);
    }
    return notes;
  };
  // All earlier keys are saved to disk first, so that a compaction cannot stop the writes halfway.
  const request = { snapshot: { ...earlier, stageTo }, parent, signal };
  return await withTenantKeys({ ...request, names: [], isRequired: false }, async (saved) => {
    const capacity = await TenantCapacity.ask(signal, members, revision);
    // The tenant's limit is not checked, because it gets back only what it had.
    return await withDifference(
      {
        present,
        saved,
        parent,
        signal,
        prefix: tenant.prefix,
        comparesTtl: false,
        restoresCreation: true,
        checkPut: (key) => capacity.checkPut(key),
      },
      (difference) =>
        copyAndOpen({ gate, difference, capacity, writes, revision, endsLeases: false }),
    );
  });
}
