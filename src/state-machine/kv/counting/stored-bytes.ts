import type { Tenant } from "../../../model/caller.ts";
import { firstIndex } from "../../../utils/first-index.ts";
import type { KeyValueView } from "../../../model/key-value.ts";
import { toByteString } from "../../bytes.ts";
import { changeKey, type ChangePosition, decodeChange, isAfter } from "../rows/change-rows.ts";
import { prefixBounds, toKeyBounds } from "../rows/key-bounds.ts";
import { scanPages } from "../rows/pages.ts";
import { replacedHead } from "../rows/record-rows.ts";
import { latestRows } from "../rows/records-at.ts";
import { decodeHead } from "../rows/stored-record.ts";
import { HistoryBytes } from "./history-bytes.ts";

/**
 * The bytes that count against a tenant's storage limit for each record or deletion besides its key
 * and value, so that empty records count too.
 */
export const STORED_OVERHEAD_BYTES = 64;
/**
 * How many past puts and deletions are read in one step of measuring the tenants' storage use. Each
 * may require reading the record that it replaced.
 */
export const CHANGES_AT_ONCE = 64;

/**
 * A put or deletion of one key, with the record that it wrote (null for a deletion) and the record
 * that the key had before (null if it did not exist).
 */
interface WrittenChange {
  readonly revision: number;
  readonly key: string;
  readonly record: Uint8Array | null;
  readonly previous: Uint8Array | null;
}

interface Account {
  tenant: Tenant;
  /** The revision at which this member began to track the tenant's changes. */
  readonly openedAt: number;
  /**
   * The total size of the current records of the tenant's keys that have been measured so far.
   * Existing keys are measured in the background, in key order.
   */
  latestBytes: number;
  /** The number of those keys. */
  keys: number;
  /**
   * The key at which measuring the size of the tenant's existing keys continues; null once all keys
   * are measured.
   */
  nextKey: string | null;
  /**
   * The size of the tenant's overwritten and deleted records. `earlier` covers the changes from
   * before this member began to track the tenant, and `later` covers the changes since.
   */
  earlier: HistoryBytes;
  later: HistoryBytes;
  /**
   * Only records that are overwritten or deleted after this revision count as history in the
   * tenant's storage use. It starts as the tenant's `since` revision, and moves to each put of the
   * key that equals the tenant's prefix, which `tenant restore` writes to reset the count.
   */
  chargedAfter: number;
  isEarlierCounted: boolean;
}

/**
 * A background scan of the revision history, which measures how much of it belongs to each tenant.
 * The history is sorted by revision, not by key, so one scan serves several tenants.
 */
interface Pass {
  readonly accounts: ReadonlySet<Account>;
  readonly end: ChangePosition;
  next: ChangePosition;
}

/**
 * Counts the bytes that each tenant stores, including history. Each member counts them in memory,
 * so no write, restore or import has to maintain a stored counter. The existing data is read in
 * small steps, while new changes are added as they are applied.
 *
 * A put of the key that equals a tenant's prefix removes the tenant's history up to that put from
 * its count. Only root can write this key, and `tenant restore` does so when it has finished. The
 * put stays in the history as long as the changes before it, so a restarted member finds it again.
 */
export class StoredBytes {
  #tenants: ReadonlyMap<string, Tenant> | null = null;
  /** The storage usage counters of each tenant, sorted by the tenant's key prefix. */
  #accounts: readonly Account[] = [];
  #pass: Pass | null = null;

  /**
   * Returns the bytes that the tenant with this key prefix stores, including its history after the
   * compacted revision `compacted`. Returns null if there is no such tenant, or if its data is not
   * fully counted yet.
   */
  of(prefix: string, compacted: number): number | null {
    const account = this.#accountOf(prefix);
    return account === null || account.nextKey !== null || !account.isEarlierCounted
      ? null
      : account.latestBytes + account.earlier.after(compacted) + account.later.after(compacted);
  }

  /** Returns how many of the bytes from the last `of` a compaction at `revision` would free. */
  freedBy(prefix: string, revision: number): number {
    const account = this.#accountOf(prefix);
    return account === null ? 0 : account.earlier.upTo(revision) + account.later.upTo(revision);
  }

  /** Returns the number of a tenant's keys, or null if they are not counted yet. */
  keysOf(prefix: string): number | null {
    const account = this.#accountOf(prefix);
    return account?.nextKey === null ? account.keys : null;
  }

  /**
   * Sets the tenants whose storage use is measured, as they exist at `revision`. All later changes
   * must be passed to `take`.
   */
  follow(tenants: ReadonlyMap<string, Tenant>, revision: number): void {
    if (tenants === this.#tenants) {
      return;
    }
    for (const account of this.#accounts) {
      const tenant = tenants.get(account.tenant.prefix);
      // A tenant whose history has just been hidden keeps the count of its keys. Its limit would
      // not be enforced while they were counted again.
      if (tenant?.secret === account.tenant.secret && tenant.since === revision) {
        account.tenant = tenant;
        releaseHistory(account, revision);
      }
    }
    const known = new Map(this.#accounts.map((account) => [account.tenant, account]));
    this.#tenants = tenants;
    this.#accounts = [...tenants.values()]
      .toSorted((left, right) => (left.prefix < right.prefix ? -1 : 1))
      .map((tenant) => known.get(tenant) ?? newAccount(tenant, revision));
  }

  /**
   * Updates the tenants' storage use with the puts and deletions of one batch of commands, which
   * must be in order. `compacted` is the current compacted revision.
   */
  take(changes: readonly WrittenChange[], compacted: number): void {
    if (this.#accounts.length === 0) {
      return;
    }
    const written = new Map<string, WrittenChange>();
    for (const change of changes) {
      const { key, revision, record } = change;
      const account = this.#accountOf(key);
      if (account === null) {
        continue;
      }
      // A transaction may put a key and then delete it. Both changes then report the record from
      // before the transaction as their previous one. So the key's last change is looked up, to
      // avoid subtracting that record from the tenant's storage use twice.
      const last = written.get(key);
      const isUndoing = last?.revision === revision;
      written.set(key, change);
      const before = sizeOf(key, isUndoing ? last.record : change.previous);
      if (account.nextKey === null || key < account.nextKey) {
        account.latestBytes += sizeOf(key, record) - before;
        account.keys += Number(record !== null) - Number(before > 0);
      }
      const bytes = (isUndoing ? 0 : before) + (record === null ? deletionSize(key) : 0);
      if (record !== null && key === account.tenant.prefix) {
        releaseHistory(account, revision);
      } else if (bytes > 0 && revision > account.chargedAfter) {
        account.later.add(bytes, { revision, compacted });
      }
    }
  }

  /**
   * Adds one more page of the existing keys or history to the tenants' storage use, and returns
   * false if everything is counted already. `view` must show the state after the last changes that
   * were passed to the method `take`. `compacted` is the current compacted revision.
   */
  countNext(view: KeyValueView, compacted: number): boolean {
    for (const account of this.#accounts) {
      if (account.nextKey !== null) {
        countKeys(account, { view, start: account.nextKey });
        return true;
      }
    }
    this.#pass ??= newPass(this.#accounts.filter(({ isEarlierCounted }) => !isEarlierCounted));
    if (this.#pass === null) {
      return false;
    }
    this.#countChanges(this.#pass, { view, compacted });
    return true;
  }

  #countChanges(pass: Pass, { view, compacted }: { view: KeyValueView; compacted: number }): void {
    const kept = { revision: compacted + 1, sub: 0 };
    const start = isAfter(kept, pass.next) ? kept : pass.next;
    const bounds = { start: changeKey(start), end: changeKey(pass.end), areHeadsEnough: true };
    const [page] = isAfter(pass.end, start) ? scanPages(view, bounds, CHANGES_AT_ONCE) : [];
    for (const row of page ?? []) {
      const change = decodeChange(row);
      const { revision, sub } = change;
      const key = toByteString(change.key);
      const account = this.#accountOf(key);
      pass.next = { revision, sub: sub + 1 };
      if (account !== null && pass.accounts.has(account) && isEarlier(revision, account)) {
        if (change.kind !== "delete" && key === account.tenant.prefix) {
          account.earlier = new HistoryBytes();
          account.chargedAfter = revision;
          continue;
        }
        const own = change.kind === "delete" ? deletionSize(key) : 0;
        const bytes = own + sizeOf(key, replacedHead(view, change));
        account.earlier.add(bytes, { revision, compacted });
      }
    }
    if (page === undefined) {
      this.#pass = null;
      for (const account of pass.accounts) {
        account.isEarlierCounted = true;
      }
    }
  }

  #accountOf(key: string): Account | null {
    const next = firstIndex(this.#accounts, ({ tenant }) => tenant.prefix > key);
    const account = this.#accounts[next - 1];
    return account !== undefined && key.startsWith(account.tenant.prefix) ? account : null;
  }
}

function releaseHistory(account: Account, revision: number): void {
  account.earlier = new HistoryBytes();
  account.later = new HistoryBytes();
  account.chargedAfter = revision;
}

function newAccount(tenant: Tenant, openedAt: number): Account {
  return {
    tenant,
    openedAt,
    latestBytes: 0,
    keys: 0,
    nextKey: tenant.prefix,
    earlier: new HistoryBytes(),
    later: new HistoryBytes(),
    chargedAfter: tenant.since,
    isEarlierCounted: false,
  };
}

function newPass(accounts: readonly Account[]): Pass | null {
  if (accounts.length === 0) {
    return null;
  }
  const first = Math.min(...accounts.map(({ tenant }) => tenant.since)) + 1;
  const end = Math.max(...accounts.map(({ openedAt }) => openedAt)) + 1;
  return {
    accounts: new Set(accounts),
    next: { revision: first, sub: 0 },
    end: { revision: end, sub: 0 },
  };
}

function isEarlier(revision: number, { chargedAfter, openedAt }: Account): boolean {
  return revision > chargedAfter && revision <= openedAt;
}

function countKeys(account: Account, { view, start }: { view: KeyValueView; start: string }): void {
  const { end } = prefixBounds(account.tenant.prefix);
  const [page = []] = latestRows(view, toKeyBounds({ start, end }));
  for (const { key, record } of page) {
    account.latestBytes += sizeOf(key, record);
  }
  account.keys += page.length;
  const last = page.at(-1);
  account.nextKey = last === undefined ? null : `${toByteString(last.key)}\0`;
}

export function sizeOf(key: { readonly length: number }, record: Uint8Array | null): number {
  return record === null ? 0 : deletionSize(key) + decodeHead(record).valueBytes;
}

export function deletionSize(key: { readonly length: number }): number {
  return key.length + STORED_OVERHEAD_BYTES;
}
