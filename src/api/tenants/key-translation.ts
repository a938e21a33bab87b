import { Buffer } from "node:buffer";
import { fromByteString } from "../../state-machine/bytes.ts";
import { tenantLeaseId } from "../../state-machine/kv/auth/tenants.ts";
import { COMPACTED_REVISION } from "../../state-machine/kv/commands/etcd-errors.ts";
import type {
  KvCompare,
  KvDeleteRangeCommand,
  KvDeleteRangeResult,
  KvPutCommand,
  KvPutResult,
  KvTxnCommand,
  KvTxnOperation,
  KvTxnOperationResult,
  KvTxnResult,
  LeaseId,
} from "../../state-machine/kv/commands/operations.ts";
import type { KvRange, KvRangeRequest } from "../../state-machine/kv/commands/query.ts";
import { type KvRecord, leaseFields, leaseOf } from "../../state-machine/kv/commands/record.ts";
import type { LayOut, OpenRange } from "../../state-machine/kv/reading/range.ts";
import { prefixBounds } from "../../state-machine/kv/rows/key-bounds.ts";
import { assertNever } from "../../utils/assert.ts";
import { type Caller, type Tenant, tenantOfCaller } from "../../model/caller.ts";
import { rejectionError } from "../status.ts";

interface Keys {
  readonly key: Uint8Array;
  readonly rangeEnd: Uint8Array;
}

/**
 * Translates keys and lease ids between a caller's view and the store. They differ for a tenant,
 * which is a user confined to its own key prefix. The `stored...` methods translate requests, and
 * the `shown...` methods translate results. Code that must treat tenants differently in any other
 * way checks `kind`.
 */
export type KeyTranslation = TenantTranslation | PassThroughTranslation;

type Translations = Omit<TenantTranslation, "kind" | "tenant">;

interface PassThroughTranslation extends Translations {
  readonly kind: "passThrough";
}

/**
 * A tenant's key translation, which adds and removes the tenant's key prefix and maps its lease
 * ids. It protects nothing by itself. Isolation comes from the permission checks, because a
 * tenant's permissions cover only the stored keys with its prefix.
 */
export class TenantTranslation {
  readonly kind = "tenant";
  readonly tenant: Tenant;
  readonly #prefix: Uint8Array;
  readonly #end: Uint8Array;

  constructor(tenant: Tenant) {
    this.tenant = tenant;
    this.#prefix = fromByteString(tenant.prefix);
    this.#end = fromByteString(prefixBounds(tenant.prefix).end);
  }

  /** Maps a tenant's lease id to the stored id, or back. The mapping is its own inverse. */
  lease(id: LeaseId): LeaseId {
    return tenantLeaseId(this.tenant, id);
  }

  /** Adds the tenant's prefix to the name of a lock or an election, even if the name is empty. */
  storedName(name: Uint8Array): Uint8Array {
    return Buffer.concat([this.#prefix, name]);
  }

  /**
   * Adds the tenant's prefix to a key. An empty key stays empty, so that validation still refuses
   * it.
   */
  storedKey(key: Uint8Array): Uint8Array {
    return key.length === 0 ? key : this.storedName(key);
  }

  storedKeys({ key, rangeEnd }: Keys): Keys {
    const isOpen = rangeEnd.length === 1 && rangeEnd[0] === 0;
    return { key: this.storedKey(key), rangeEnd: isOpen ? this.#end : this.storedKey(rangeEnd) };
  }

  /**
   * Adds the tenant's key prefix to the keys of a range request.
   *
   * @throws RpcError OUT_OF_RANGE for a revision from before the tenant was created.
   */
  storedRange(request: KvRangeRequest): KvRangeRequest {
    if (request.revision > 0 && request.revision < this.tenant.since) {
      throw rejectionError("OUT_OF_RANGE", COMPACTED_REVISION);
    }
    return { ...request, ...this.storedKeys(request) };
  }

  storedPut(put: KvPutCommand): KvPutCommand {
    return { ...put, key: this.storedKey(put.key), lease: this.lease(put.lease) };
  }

  storedDeletion(deletion: KvDeleteRangeCommand): KvDeleteRangeCommand {
    return { ...deletion, ...this.storedKeys(deletion) };
  }

  /**
   * Adds the tenant's prefix to all keys of a transaction, and maps its lease ids to the stored
   * ids.
   *
   * @throws RpcError OUT_OF_RANGE if it reads at a revision from before the tenant was created.
   */
  storedTxn(txn: KvTxnCommand): KvTxnCommand {
    return {
      ...txn,
      compares: txn.compares.map((compare) => this.#storedCompare(compare)),
      success: txn.success.map((operation) => this.#storedOperation(operation)),
      failure: txn.failure.map((operation) => this.#storedOperation(operation)),
    };
  }

  shownKey(key: Uint8Array): Uint8Array {
    return key.subarray(this.#prefix.length);
  }

  shownRecord(record: KvRecord): KvRecord {
    const { value, createRevision, modRevision, version } = record;
    const key = this.shownKey(record.key);
    const lease = leaseFields(this.lease(leaseOf(record)));
    return { key, value, createRevision, modRevision, version, ...lease };
  }

  /**
   * Translates the stored key and lease id in a protobuf message to those that the tenant sees.
   * Either field may be missing.
   */
  shownMessage<Message extends { key?: Uint8Array | null; lease?: LeaseId | null }>(
    kv: Message,
  ): Message {
    return { ...kv, key: this.shownKey(kv.key ?? this.#prefix), lease: this.lease(kv.lease ?? 0) };
  }

  shownRange(range: KvRange): KvRange {
    return { ...range, kvs: this.#shownRecords(range.kvs) };
  }

  shownPages<Range extends Pick<OpenRange, "heads" | "laidOut">>(range: Range): Range {
    return {
      ...range,
      laidOut: (limit: number, layOut: LayOut) =>
        range.laidOut(limit, (heads) => layOut(heads.map((head) => this.shownMessage(head)))),
      heads: (limit: number) => mapPages(range.heads(limit), (head) => this.shownMessage(head)),
    };
  }

  shownPut(result: KvPutResult): KvPutResult {
    return result.prevKv === null ? result : { ...result, prevKv: this.shownRecord(result.prevKv) };
  }

  shownDeletion(result: KvDeleteRangeResult): KvDeleteRangeResult {
    return { ...result, prevKvs: this.#shownRecords(result.prevKvs) };
  }

  shownTxn(result: KvTxnResult): KvTxnResult {
    return { ...result, results: result.results.map((inner) => this.#shownResult(inner)) };
  }

  #shownRecords(records: readonly KvRecord[]): readonly KvRecord[] {
    return records.map((record) => this.shownRecord(record));
  }

  #storedCompare({ operand, result, ...keys }: KvCompare): KvCompare {
    const compare = { ...this.storedKeys(keys), result, operand };
    if (operand.target !== "lease") {
      return compare;
    }
    const stored = { ...operand, number: this.lease(operand.number) };
    // The mapping of lease ids keeps equality and the sign. Only other compares need the secret,
    // and with it format version 14.
    const needsSecret = (result === "less" || result === "greater") && operand.number !== 0;
    return {
      ...compare,
      operand: needsSecret ? { ...stored, secret: this.tenant.secret } : stored,
    };
  }

  #storedOperation(operation: KvTxnOperation): KvTxnOperation {
    switch (operation.type) {
      case "put":
        return this.storedPut(operation);
      case "deleteRange":
        return this.storedDeletion(operation);
      case "range":
        return { type: "range", request: this.storedRange(operation.request) };
      case "txn":
        return this.storedTxn(operation);
      default:
        return assertNever(operation);
    }
  }

  #shownResult(result: KvTxnOperationResult): KvTxnOperationResult {
    switch (result.type) {
      case "put":
        return this.shownPut(result);
      case "deleteRange":
        return this.shownDeletion(result);
      case "range":
        return { type: "range", range: this.shownRange(result.range) };
      case "txn":
        return this.shownTxn(result);
      default:
        return assertNever(result);
    }
  }
}

function unchanged<Value>(value: Value): Value {
  return value;
}

/**
 * The key translation for callers that are not tenants, and so have no key prefix. Each method
 * returns its argument unchanged.
 */
export const PASS_THROUGH: KeyTranslation = {
  kind: "passThrough",
  lease: unchanged,
  storedName: unchanged,
  storedKey: unchanged,
  storedKeys: unchanged,
  storedRange: unchanged,
  storedPut: unchanged,
  storedDeletion: unchanged,
  storedTxn: unchanged,
  shownKey: unchanged,
  shownRecord: unchanged,
  shownMessage: unchanged,
  shownRange: unchanged,
  shownPages: unchanged,
  shownPut: unchanged,
  shownDeletion: unchanged,
  shownTxn: unchanged,
};

const TRANSLATIONS = new WeakMap<Tenant, TenantTranslation>();

/**
 * Returns the translation of keys and lease ids for a caller. For a tenant it adds and removes the
 * tenant's key prefix, and for any other caller it changes nothing.
 */
export function translationOf({ caller }: { readonly caller: Caller | null }): KeyTranslation {
  const tenant = tenantOfCaller(caller);
  if (tenant === null) {
    return PASS_THROUGH;
  }
  let translation = TRANSLATIONS.get(tenant);
  if (translation === undefined) {
    translation = new TenantTranslation(tenant);
    TRANSLATIONS.set(tenant, translation);
  }
  return translation;
}

async function* mapPages<Item>(
  pages: AsyncIterable<readonly Item[]>,
  show: (item: Item) => Item,
): AsyncIterable<readonly Item[]> {
  for await (const page of pages) {
    yield page.map(show);
  }
}
