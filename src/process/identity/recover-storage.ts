import type { Storage } from "../../storage/types.ts";
import { planIndexRaise } from "./index-raise.ts";
import { planRecovery, type RevisionRaise } from "./recovery-plan.ts";

/** Makes a stopped member the only one of a new cluster, whose revision or index may be raised. */
export async function recoverStorage(
  storage: Storage,
  how: {
    readonly dataDir: string;
    readonly clusterId: string;
    readonly isKv: boolean;
    readonly raise: RevisionRaise | null;
  },
): Promise<void> {
  const { dataDir, clusterId, isKv, raise } = how;
  const recovery = planRecovery(storage, { clusterId, raise: isKv ? raise : null });
  if (raise !== null && !isKv) {
    // The node ignores this plan if it turns out to run the key-value store.
    await planIndexRaise(dataDir, { storage, recovery, raise });
  }
  await storage.recover?.(recovery);
}
