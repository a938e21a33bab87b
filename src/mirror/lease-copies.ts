import type { CopiedChange, CopiedLease } from "../model/keyspaces.ts";
import type { Int64 } from "../utils/bytes.ts";
import { groupsOf } from "./entries.ts";
import type { Run } from "./run.ts";

/**
 * The time to live of a lease that ended at the source before the mirror could read it. The watch
 * deletes its keys, so this matters only if the source disappears first.
 */
const ENDED_LEASE_TTL = 10;

/** Keeps the target's leases equal to the source's. Watches do not report grants or revocations. */
export class LeaseCopies {
  readonly #run: Run;
  /** Leases that certainly exist in the target. */
  #known = new Set<Int64>();
  /** The leases that changes have named since the last alignment. */
  readonly #used = new Set<Int64>();

  constructor(run: Run) {
    this.#run = run;
  }

  /** Returns the leases that must be written together with these changes. */
  async neededBy(changes: readonly CopiedChange[]): Promise<readonly CopiedLease[]> {
    const named = new Set(changes.map(({ record }) => record?.lease ?? 0));
    const ids = [...named].filter((id) => id !== 0 && !this.#known.has(id));
    const found = new Map((await this.#read(ids)).map((lease) => [lease.id, lease]));
    for (const id of named) {
      this.#known.add(id);
      this.#used.add(id);
    }
    return ids.map((id) => found.get(id) ?? { id, ttl: ENDED_LEASE_TTL, owner: 0 });
  }

  /**
   * Grants the missing leases and removes the ended ones. A lease may have been granted again with
   * the same id, so those that got keys are read again, and with `rereads` all others too. Returns
   * false if a listed lease could not be read.
   *
   * Leases have no history, so an incomplete copy keeps them for the keys of its last complete one.
   */
  async align({ rereads }: { readonly rereads: boolean }): Promise<boolean> {
    const { source, target, log, facts } = this.#run;
    const present = new Set(await target.leaseIds());
    // Only its keys tell which leases belong to a prefix.
    const wanted = new Set(
      source.id.prefix === ""
        ? await source.leaseIds()
        : (await this.#read([...present])).map(({ id }) => id),
    );
    const missing = [...wanted].filter((id) => rereads || !present.has(id) || this.#used.has(id));
    this.#used.clear();
    const granted = await this.#read(missing);
    const removable = log.note.isComplete ? [...present] : [];
    const ended = removable.flatMap((id) => (wanted.has(id) ? [] : [{ id, ttl: 0, owner: 0 }]));
    for (const leases of groupsOf([...ended, ...granted], { ...facts, sizeOf: () => 0 })) {
      await log.write({ leases });
    }
    const kept = [...present].filter((id) => wanted.has(id));
    this.#known = new Set([...kept, ...granted.map(({ id }) => id)]);
    return granted.length === missing.length;
  }

  async #read(ids: readonly Int64[]): Promise<readonly CopiedLease[]> {
    return ids.length === 0 ? [] : await this.#run.source.leases(ids);
  }
}
