import { failedCall } from "../etcd-client/call-failure.ts";
import { prefixRange } from "../etcd-client/kv-client.ts";
import type { PinnedConnection } from "../etcd-client/pinned-connection.ts";
import { KV, LEASE } from "../gen/methods.ts";
import { etcdserverpb as pb } from "../gen/proto.js";
import { RPC_CODE } from "../grpc/rpc-error.ts";
import { KEYSPACE_CLOSED } from "../state-machine/kv/auth/closed-keyspaces.ts";
import type { Int64 } from "../utils/bytes.ts";
import { KeyRestoreError } from "./restore-error.ts";
import { GROUP_BYTES } from "./restore-writes.ts";
import type { PlannedChange, TenantChange } from "./tenant-difference.ts";

/**
 * What `kv restore` does about a key that differs from the backup. It must `skip` a key whose lease
 * has ended, and without `--prune` it will `keep` a key that the backup lacks.
 */
export type Action = "add" | "change" | "delete" | "keep" | "skip";

/** Why a planned change was not made after all. */
export type Omission = "skip" | "conflict";

export async function revisionOf(member: PinnedConnection, prefix: Uint8Array): Promise<number> {
  // Asking for the whole range also shows early whether the caller may read it.
  const { header } = await member.call(KV.Range, { ...prefixRange(prefix), countOnly: true });
  return header?.revision ?? 0;
}

/**
 * Decides what happens to each key that differs, and writes it. It only reads leases, because they
 * may also hold keys outside the prefix.
 */
export class PrefixPlan {
  readonly #member: PinnedConnection;
  readonly #prunes: boolean;
  /** The revision at which the keys were compared. */
  readonly #revision: number;
  readonly #isAlive = new Map<Int64, boolean>();

  constructor(
    member: PinnedConnection,
    options: { readonly prunes: boolean; readonly revision: number },
  ) {
    this.#member = member;
    this.#prunes = options.prunes;
    this.#revision = options.revision;
  }

  /** Gives the same result each time, so that only confirmed changes are made. */
  async actionOf(change: PlannedChange): Promise<Action> {
    if (change.kind === "delete") {
      return this.#prunes ? "delete" : "keep";
    }
    if (change.lease !== null) {
      const ID = change.lease.id;
      const isAlive =
        this.#isAlive.get(ID) ?? (await this.#member.call(LEASE.LeaseTimeToLive, { ID })).TTL >= 0;
      this.#isAlive.set(ID, isAlive);
      if (!isAlive) {
        return "skip";
      }
    }
    return change.replacedBytes === 0 ? "add" : "change";
  }

  /**
   * Writes a group of changes, and calls `omitted` for those that it leaves out. A key that a
   * client has put since the comparison stays as it is, because nobody has confirmed that loss.
   */
  async write(
    changes: readonly TenantChange[],
    omitted: (change: TenantChange, why: Omission) => void,
  ): Promise<void> {
    const why = await this.#attempt(changes).catch((error: unknown) => {
      const refusal = failedCall(error)?.error;
      if (refusal?.code === RPC_CODE.NOT_FOUND) {
        return "skip" as const;
      }
      if (refusal?.details === KEYSPACE_CLOSED.message) {
        throw new KeyRestoreError(
          "these keys are closed by a mirror or by an unfinished restore, or their tenant is suspended: tenant list names each reason and how to end it",
          "refused",
        );
      }
      throw error;
    });
    if (why === null) {
      return;
    }
    for (const change of changes) {
      if (changes.length === 1) {
        omitted(change, why);
      } else {
        await this.write([change], omitted);
      }
    }
  }

  async #attempt(changes: readonly TenantChange[]): Promise<"conflict" | null> {
    const member = this.#member;
    const success: pb.IRequestOp[] = changes.map((change) =>
      change.kind === "put"
        ? { requestPut: { key: change.key, value: change.value, lease: change.lease?.id ?? 0 } }
        : { requestDeleteRange: { key: change.key } },
    );
    const put = success[0]?.requestPut;
    if (put?.value && put.value.length > GROUP_BYTES) {
      // Such a value is alone in its group, and a transaction cannot carry the largest ones.
      const { kvs } = await member.call(KV.Range, { key: put.key ?? null, keysOnly: true });
      if ((kvs[0]?.modRevision ?? 0) > this.#revision) {
        return "conflict";
      }
      await member.call(KV.Put, put);
      return null;
    }
    const compare = changes.map(({ key }) => ({
      key,
      target: pb.Compare.CompareTarget.MOD,
      result: pb.Compare.CompareResult.LESS,
      modRevision: this.#revision + 1,
    }));
    return (await member.call(KV.Txn, { compare, success })).succeeded ? null : "conflict";
  }
}
