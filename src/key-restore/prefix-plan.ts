import { failedCall, unless } from "../etcd-client/call-failure.ts";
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
 * What `kv restore` does about a key that differs from the backup. It will `skip` a key with a
 * lease, or with `--include-leased` only one whose lease has ended. Without `--prune`, it will
 * `keep` a key that the backup lacks.
 */
export type Action = "add" | "change" | "delete" | "keep" | "skip";

/** Why a planned change was not made after all. */
export type Omission = "skip" | "conflict";

export interface PrefixRules {
  /** Whether the keys that the backup lacks are deleted. */
  readonly prunes: boolean;
  /**
   * Whether keys with a lease are restored too. Such a key is the claim of a running client, such
   * as a lock or a leadership, and that client would not notice the change.
   */
  readonly includesLeased: boolean;
}

/** The codes with which a transaction is refused for its size. */
const TOO_LARGE = [RPC_CODE.INVALID_ARGUMENT, RPC_CODE.RESOURCE_EXHAUSTED];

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
  readonly #rules: PrefixRules;
  /** The revision at which the keys were compared. */
  readonly #revision: number;
  readonly #isAlive = new Map<Int64, boolean>();

  constructor(member: PinnedConnection, rules: PrefixRules, revision: number) {
    this.#member = member;
    this.#rules = rules;
    this.#revision = revision;
  }

  /** Gives the same result each time, so that only confirmed changes are made. */
  async actionOf(change: PlannedChange): Promise<Action> {
    if (change.kind === "delete" && !this.#rules.prunes) {
      return "keep";
    }
    if (change.isLeased && !this.#rules.includesLeased) {
      return "skip";
    }
    if (change.kind === "delete") {
      return "delete";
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
        omitted(change, why === "conflict" && (await this.#isSkippedNow(change)) ? "skip" : why);
      } else {
        await this.write([change], omitted);
      }
    }
  }

  /** A key that has got a lease during the restore is skipped like one that had it before. */
  async #isSkippedNow({ key }: TenantChange): Promise<boolean> {
    if (this.#rules.includesLeased) {
      return false;
    }
    const { kvs } = await this.#member.call(KV.Range, { key });
    return (kvs[0]?.lease ?? 0) !== 0;
  }

  async #attempt(changes: readonly TenantChange[]): Promise<"conflict" | null> {
    const member = this.#member;
    const success: pb.IRequestOp[] = changes.map((change) =>
      change.kind === "put"
        ? { requestPut: { key: change.key, value: change.value, lease: change.lease?.id ?? 0 } }
        : { requestDeleteRange: { key: change.key } },
    );
    const compare = changes.map(({ key }) => ({
      key,
      target: pb.Compare.CompareTarget.MOD,
      result: pb.Compare.CompareResult.LESS,
      modRevision: this.#revision + 1,
    }));
    const put = success[0]?.requestPut;
    const writing = member.call(KV.Txn, { compare, success });
    if (!put?.value || put.value.length <= GROUP_BYTES) {
      return (await writing).succeeded ? null : "conflict";
    }
    // Such a value is alone in its group, and a transaction cannot carry the very largest ones.
    const response = await unless(TOO_LARGE, writing);
    if (response !== null) {
      return response.succeeded ? null : "conflict";
    }
    const { kvs } = await member.call(KV.Range, { key: put.key ?? null, keysOnly: true });
    if ((kvs[0]?.modRevision ?? 0) > this.#revision) {
      return "conflict";
    }
    await member.call(KV.Put, put);
    return null;
  }
}
