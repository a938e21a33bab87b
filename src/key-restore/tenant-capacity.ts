import { Buffer } from "node:buffer";
import { setTimeout as sleep } from "node:timers/promises";
import { EtcdError, isUnavailable } from "../etcd-client/etcd-error.ts";
import { putBytesThatFit, putCommandBytes } from "../snapshot-files/put-sizes.ts";
import type { TenantKey } from "../snapshot-files/tenant-keys.ts";
import { escapeControls } from "../utils/printable.ts";
import type { MemberCapacity, TenantClient } from "./tenant-client.ts";
import type { Difference } from "./tenant-difference.ts";
import { KeyRestoreError } from "./restore-error.ts";

/**
 * How many seconds a tenant's restore waits for a nearly full volume to free the space of old logs
 * and compacted database files.
 */
const SETTLING_SECONDS = 15;
/**
 * The most bytes that a tenant's restore writes before it checks the members' free disk space
 * again. The check is repeated because other clients write too.
 */
const UNCHECKED_BYTES_MAX = 16 * 1024 * 1024;
/** An upper bound for the bytes of an encoded put besides its key and value. */
const PUT_OVERHEAD_BYTES_MAX = 100;
const KEY_BYTES_SHOWN = 200;

/**
 * Checks that the members have room for a tenant's restore, both before and while it is written.
 */
export class TenantCapacity {
  readonly #signal: AbortSignal;
  readonly #members: readonly TenantClient[];
  readonly #tenant: TenantClient;
  readonly #facts: readonly MemberCapacity[];
  /** The limits and free space of the member to which the restore sends its writes. */
  readonly own: MemberCapacity;
  readonly #spaceAdvice: string;
  #uncheckedBytes = 0;

  private constructor(
    { signal, closedAt }: { readonly signal: AbortSignal; readonly closedAt: number | null },
    members: readonly [TenantClient, ...TenantClient[]],
    facts: readonly [MemberCapacity, ...MemberCapacity[]],
  ) {
    this.#signal = signal;
    this.#members = members;
    this.#facts = facts;
    [this.#tenant] = members;
    [this.own] = facts;
    const compaction =
      closedAt === null
        ? "kv compact, which removes the history of all tenants"
        : `kv compact ${closedAt}, which removes the history of all tenants before that revision`;
    this.#spaceAdvice = `Grow the volumes with spec.storage.size, or free space with ${compaction}`;
  }

  /**
   * Asks all members for their limits and free space. The first member is the one that receives the
   * writes. `closedAt` is the revision that a cancellation needs, if the tenant is closed.
   *
   * @throws KeyRestoreError
   */
  static async ask(
    signal: AbortSignal,
    members: readonly [TenantClient, ...TenantClient[]],
    closedAt: number | null,
  ): Promise<TenantCapacity> {
    const [first, ...others] = members;
    const facts = await Promise.all([first.capacity(), ...others.map((one) => one.capacity())]);
    return new TenantCapacity({ signal, closedAt }, members, facts);
  }

  get watches(): number {
    return this.#facts.reduce((sum, { watches }) => sum + watches, 0);
  }

  /**
   * True if the tenant's old key versions, such as those that a restore overwrites, can be exempted
   * from its storage limit. That needs a caller who is root rather than the tenant's own user.
   */
  get releasesHistory(): boolean {
    return this.#facts.every(({ isOwnLogin }) => !isOwnLogin);
  }

  /** @throws KeyRestoreError if the members would refuse a put of this key for its size. */
  checkPut({ key, value, lease }: TenantKey): void {
    const { prefix } = this.#tenant;
    const { commandBytesMax } = this.own;
    if (prefix.length + key.length + value.length + PUT_OVERHEAD_BYTES_MAX <= commandBytesMax) {
      return;
    }
    const length = putCommandBytes(
      Buffer.concat([Buffer.from(prefix), key]),
      value,
      lease?.id ?? 0,
    );
    if (length > commandBytesMax) {
      const shown = JSON.stringify(Buffer.from(key.subarray(0, KEY_BYTES_SHOWN)).toString());
      throw refusal(
        `the value of ${escapeControls(shown)} has ${value.length} bytes, but the members accept at most ${value.length - (length - commandBytesMax)} for this key. Raise their --request-bytes-max`,
      );
    }
  }

  /**
   * @throws KeyRestoreError if the restore's writes would exceed the tenant's storage limit, or
   * fill a member's volume.
   */
  check({ savedBytes, addedBytes, volumeBytes }: Difference): void {
    const { name } = this.#tenant;
    const { limitBytes, storedBytes } = this.own;
    if (limitBytes > 0 && savedBytes > limitBytes) {
      throw refusal(
        `the backup's keys take ${size(savedBytes)}, but the storage limit of ${name} is ${size(limitBytes)}. Raise spec.limits.storage of its RaftUser`,
      );
    }
    const total = storedBytes + addedBytes;
    if (limitBytes > 0 && !this.releasesHistory && addedBytes > 0 && total > limitBytes) {
      throw refusal(
        `${name} would store ${size(total)} including the replaced keys, but its limit is ${size(limitBytes)}. Raise spec.limits.storage of its RaftUser, or restore as the cluster's owner`,
      );
    }
    const tightest = tightestOf(this.#facts);
    if (volumeBytes > 0 && tightest.spareBytes < volumeBytes) {
      throw refusal(
        `the restore needs about ${size(volumeBytes)} on each volume, but ${tightest.endpoint} can spare only ${size(tightest.spareBytes)}. ${this.#spaceAdvice}`,
      );
    }
  }

  /**
   * Checks that every member's volume has room for the next write of a tenant's restore, and must
   * be called before each put. The estimate made before the restore may be too low, and other
   * tenants write too, so the restore must stop before a volume is so full that their writes are
   * refused.
   *
   * @throws KeyRestoreError
   */
  async reserve(bytes: number): Promise<void> {
    for (let waited = 0; this.#uncheckedBytes < bytes; waited += 1) {
      const tightest = tightestOf(await Promise.all(this.#members.map((one) => this.#ask(one))));
      this.#uncheckedBytes = Math.min(
        putBytesThatFit(tightest.spareBytes),
        Math.max(bytes, UNCHECKED_BYTES_MAX),
      );
      if (this.#uncheckedBytes < bytes) {
        if (waited >= SETTLING_SECONDS) {
          throw refusal(
            `the restore stopped, because the volume of ${tightest.endpoint} is nearly full. ${this.#spaceAdvice}`,
          );
        }
        await sleep(1000, undefined, { signal: this.#signal });
      }
    }
    this.#uncheckedBytes -= bytes;
  }

  /**
   * Asks a member for its limits and free disk space during a tenant's restore. Returns null if the
   * member is unavailable. Such a member is not storing the restore's writes, so its free space is
   * no reason to stop the restore.
   */
  async #ask(member: TenantClient): Promise<MemberCapacity | null> {
    try {
      return await member.capacity();
    } catch (error) {
      if (error instanceof EtcdError && isUnavailable(error.failure)) {
        return null;
      }
      throw error;
    }
  }
}

function tightestOf(facts: readonly (MemberCapacity | null)[]): {
  readonly endpoint: string;
  readonly spareBytes: number;
} {
  let tightest = { endpoint: "", spareBytes: Number.POSITIVE_INFINITY };
  for (const { endpoint, spareBytes } of facts.filter((one) => one !== null)) {
    if (spareBytes !== null && spareBytes < tightest.spareBytes) {
      tightest = { endpoint, spareBytes };
    }
  }
  return tightest;
}

function refusal(message: string): KeyRestoreError {
  return new KeyRestoreError(message, "refused");
}

function size(bytes: number): string {
  return bytes < 2 ** 20 ? `${bytes} bytes` : `${(bytes / 2 ** 20).toFixed(1)} MiB`;
}
