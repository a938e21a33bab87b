import type { KvStateMachine } from "../../state-machine/kv/kv-state-machine.ts";
import type { LeaseId } from "../../state-machine/kv/commands/operations.ts";
import type { ServedNode } from "../served-node.ts";

/**
 * Returns false if the lease certainly does not exist, as confirmed by a linearizable read. Callers
 * then neither propose a command for the lease nor ask the leader about it, so a client that keeps
 * using an expired lease causes no writes.
 */
export async function isLeaseKnown(
  id: LeaseId,
  limit: Parameters<ServedNode["read"]>[0],
  running: {
    readonly node: Pick<ServedNode, "read">;
    readonly machine: Pick<KvStateMachine, "leases">;
  },
): Promise<boolean> {
  const table = running.machine.leases();
  if (table.get(id) === null) {
    await running.node.read(limit);
  }
  return table.get(id) !== null;
}
