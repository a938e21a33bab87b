import type { Loss } from "../../model/after-loss.ts";
import type { Storage } from "../../storage/types.ts";
import { planIndexRaise } from "./index-raise.ts";
import { planRecovery } from "./recovery-plan.ts";

/** The store of a process. Only a program that builds its own `RaftNode` may have a lesser one. */
export type RecoverableStorage = Storage & Required<Pick<Storage, "recover">>;

/** The numbers that a state machine gives to clients, and that a recovery must not repeat. */
export type RaisedNumber = "revision" | "index";

/** Makes a stopped member the only one of a new cluster, whose revision or index may be raised. */
export async function recoverStorage(
  storage: RecoverableStorage,
  how: {
    readonly dataDir: string;
    readonly clusterId: string;
    readonly raised: RaisedNumber;
    readonly raise: Loss | null;
  },
): Promise<void> {
  const { dataDir, clusterId, raised, raise } = how;
  const recovery = planRecovery(storage, {
    clusterId,
    raise: raised === "revision" ? raise : null,
  });
  if (raise !== null && raised === "index") {
    // The node ignores this plan if it turns out to run the key-value store.
    await planIndexRaise(dataDir, { storage, recovery, raise });
  }
  await storage.recover(recovery);
}
