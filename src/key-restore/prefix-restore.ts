import { prefixRange } from "../etcd-client/kv-client.ts";
import type { PinnedConnection } from "../etcd-client/pinned-connection.ts";
import type { TenantKeys } from "../snapshot-files/tenant-keys.ts";
import {
  type Action,
  type Omission,
  PrefixPlan,
  type PrefixRules,
  revisionOf,
} from "./prefix-plan.ts";
import type { RestoreRun } from "./restore-run.ts";
import { GROUP_BYTES, type RestoreWrites } from "./restore-writes.ts";
import { recordPages } from "./tenant-client.ts";
import { type PlannedChange, withDifference } from "./tenant-difference.ts";

/** The differences between a prefix and its backup, which have been counted but not written. */
export interface PrefixRestore {
  /** The revision at which the keys were compared. */
  readonly revision: number;
  /** `write` adds the keys that it leaves out. */
  readonly counts: Readonly<Record<Action | Omission, number>>;
  /** Makes the changes by ordinary writes, so that clients keep running and see each of them. */
  write(writes: RestoreWrites, omitted: (why: Omission, key: Uint8Array) => void): Promise<void>;
}

interface PrefixRequest extends PrefixRules {
  readonly member: PinnedConnection;
  readonly prefix: Uint8Array;
  readonly saved: TenantKeys;
  /** Is told what will happen to each key that differs. */
  readonly planned: (action: Action, key: Uint8Array) => void;
}

/** Compares the keys under a prefix with those of a backup, and passes the result to `use`. */
export async function withPrefixRestore<T>(
  { parent, signal, progress }: RestoreRun,
  { member, prefix, saved, prunes, includesLeased, planned }: PrefixRequest,
  use: (restore: PrefixRestore) => Promise<T>,
): Promise<T> {
  const revision = await revisionOf(member, prefix);
  const pages = (): ReturnType<typeof recordPages> =>
    recordPages(member, { ...prefixRange(prefix), revision }, (keys) =>
      progress({ kind: "compared", keys }),
    );
  const plan = new PrefixPlan(member, { prunes, includesLeased }, revision);
  const present = { name: "", revision, leases: new Map(), pages };
  const rules = { comparesTtl: false, restoresCreation: false };
  const comparison = { present, saved, parent, signal, prefix: "", ...rules };
  return await withDifference(comparison, async ({ changes }) => {
    const counts = { add: 0, change: 0, delete: 0, keep: 0, skip: 0, conflict: 0 };
    for await (const change of changes()) {
      const action = await plan.actionOf(change);
      counts[action] += 1;
      planned(action, change.key);
    }
    async function* chosen(): AsyncGenerator<PlannedChange, void, void> {
      for await (const change of changes()) {
        const action = await plan.actionOf(change);
        if (action !== "skip" && action !== "keep") {
          yield change;
        }
      }
    }
    const write: PrefixRestore["write"] = async (writes, omitted) => {
      const difference = {
        puts: counts.add + counts.change,
        deletions: counts.delete,
        changes: chosen,
      };
      await writes.send(difference, { bytesMax: GROUP_BYTES }, (group) =>
        plan.write(group, ({ kind, key }, why) => {
          // `send` counts the whole group as done.
          writes.done[kind === "put" ? "written" : "deleted"] -= 1;
          counts[why] += 1;
          omitted(why, key);
        }),
      );
    };
    return await use({ revision, counts, write });
  });
}
