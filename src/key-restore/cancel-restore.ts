import { RPC_CODE } from "../grpc/rpc-error.ts";
import { withTenantKeys } from "../snapshot-files/tenant-keys.ts";
import { tenantSnapshot } from "../snapshot-files/tenant-snapshot.ts";
import { EXIT_CODE, type ExitCode } from "../cli/exit-codes.ts";
import { CliError } from "../cli/raftctl/shell/cli-error.ts";
import type { CommandContext } from "../cli/raftctl/shell/context.ts";
import { progressNotes } from "../cli/raftctl/shell/progress-notes.ts";
import { copyAndOpen } from "./closed-copy.ts";
import { LeaseJournal } from "./lease-journal.ts";
import { RestoreWrites } from "./restore-writes.ts";
import { TenantCapacity } from "./tenant-capacity.ts";
import type { TenantClient } from "./tenant-client.ts";
import { withDifference } from "./tenant-difference.ts";
import { TenantGate } from "./tenant-gate.ts";
import { unless } from "../etcd-client/call-failure.ts";

interface Cancellation {
  /** A connection to each member. The first one is for writes. */
  readonly members: readonly [TenantClient, ...TenantClient[]];
  /** The folder for temporary files. */
  readonly parent: string;
}

/**
 * Runs `raftctl tenant restore --cancel`, which gives a tenant the keys and leases that it had when
 * an interrupted restore closed it, and opens it.
 *
 * @throws CliError
 */
export async function cancelRestore(
  context: CommandContext,
  parts: Cancellation,
): Promise<ExitCode> {
  const [tenant] = parts.members;
  const gate = await TenantGate.find(tenant);
  if (gate?.mayBeClosed !== true) {
    throw new CliError(
      `no restore has ${tenant.name} closed, so there is nothing to cancel`,
      EXIT_CODE.failure,
    );
  }
  const writes = new RestoreWrites(context, tenant.prefix);
  const fromRevision = gate.found.gate.closedAt;
  const revision = await writes.explaining(() => putBack(context, { ...parts, gate, writes }), {
    parent: parts.parent,
    state: () =>
      writes.hasBegun
        ? `${tenant.name} may still be closed: ${writes.summary}. Run this command again`
        : "no key was changed",
  });
  context.terminal.out(
    context.command.flags.has("json")
      ? JSON.stringify({ cancelled: true, fromRevision, revision, ...writes.done })
      : `the restore is cancelled: ${tenant.name} is open, with its keys of revision ${fromRevision}`,
  );
  return EXIT_CODE.ok;
}

async function putBack(
  context: CommandContext,
  parts: Cancellation & { readonly gate: TenantGate; readonly writes: RestoreWrites },
): Promise<number> {
  const { members, parent, gate, writes } = parts;
  const [tenant] = members;
  const { signal } = context;
  const revision = gate.found.gate.closedAt;
  const impossible = (why: string): CliError =>
    new CliError(
      `the restore cannot be cancelled, because ${why}. ${tenant.name} stays closed until you restore this or another backup`,
      EXIT_CODE.configuration,
    );
  const note = progressNotes(context);
  const progress = (keys: number): void => note(`read ${keys} keys`);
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
    const capacity = await TenantCapacity.ask(context, members);
    // The tenant's limit is not checked, because it gets back only what it had.
    return await withDifference(
      {
        present,
        saved,
        parent,
        signal,
        prefix: tenant.prefix,
        comparesTtl: false,
        checkPut: (key) => capacity.checkPut(key),
      },
      (difference) => copyAndOpen({ gate, difference, capacity, writes, revision }),
    );
  });
}
