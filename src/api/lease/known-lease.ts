import type { KvStateMachine } from "../../state-machine/kv/kv-state-machine.ts";
import type { LeaseId } from "../../state-machine/kv/commands/operations.ts";
import type { ServedNode } from "../served-node.ts";

/**
 * False if there is certainly no such lease. Then nothing is proposed for it, and no leader is
 * asked: before the first grant, that would begin the use of leases, which makes a downgrade to an
 * older release impossible.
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
