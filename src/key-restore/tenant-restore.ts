import { LOSS_MARK } from "../model/after-loss.ts";
import { COPIED_REVISION_MAX } from "../model/keyspaces.ts";
import { raisedRevision } from "../model/raised-revision.ts";
import type { Snapshot } from "../snapshot-files/snapshot.ts";
import type { TenantKeys } from "../snapshot-files/tenant-keys.ts";
import { copyAndOpen } from "./closed-copy.ts";
import { KeyRestoreError } from "./restore-error.ts";
import type { RestoreRun } from "./restore-run.ts";
import { RestoreWrites } from "./restore-writes.ts";
import { TenantCapacity } from "./tenant-capacity.ts";
import type { TenantClient } from "./tenant-client.ts";
import { type Difference, withDifference } from "./tenant-difference.ts";
import type { TenantGate } from "./tenant-gate.ts";

export interface RestoreParts {
  /**
   * A connection to each member of the cluster. The restore sends its writes over the first
   * connection.
   */
  readonly members: readonly [TenantClient, ...TenantClient[]];
  /** The gate is null if the tenant cannot be closed, and is restored by ordinary writes. */
  readonly gate: TenantGate | null;
  readonly snapshot: Snapshot;
  readonly saved: TenantKeys;
  /** The owner knows that no writes are lost, so the leases stay and the revision is not raised. */
  readonly keepsRevision?: boolean;
  /** Gives the time in milliseconds since 1970. The default is the system's clock. */
  readonly clock?: { now(): number };
}

/** Whoever has asked for the restore. */
export interface RestoreOwner {
  /** Is asked once, before anything is changed. */
  confirm(difference: Difference, capacity: TenantCapacity): Promise<boolean>;
  /** Is told that this many keys of an open tenant have changed, and are restored once more. */
  changedMeanwhile(keys: number): void;
}

/**
 * Makes one tenant's keys equal to those of a backup by writing only what differs. Nothing is
 * changed before the members are known to have room for it. With a gate, the tenant is closed
 * meanwhile, so that its clients never see half a restore.
 */
export class TenantRestore {
  /** Says how far the restore has come, also after it has failed. */
  readonly writes: RestoreWrites;
  readonly #run: RestoreRun;
  readonly #parts: RestoreParts;
  readonly #tenant: TenantClient;
  #hasBegun = false;

  constructor(run: RestoreRun, parts: RestoreParts) {
    this.#run = run;
    this.#parts = parts;
    [this.#tenant] = parts.members;
    this.writes = new RestoreWrites(run, this.#tenant.prefix);
  }

  /**
   * Returns the cluster's revision after the restore, or null if the owner has not confirmed it.
   *
   * @throws KeyRestoreError, EtcdError
   */
  async run(owner: RestoreOwner): Promise<number | null> {
    const { gate, snapshot } = this.#parts;
    if (gate !== null && snapshot.revision > COPIED_REVISION_MAX) {
      throw new KeyRestoreError(
        `the backup has revision ${snapshot.revision}, but a restore can raise the cluster's revision only to ${COPIED_REVISION_MAX}. Restore it with the tenant's own login, which raises nothing`,
        "refused",
      );
    }
    const isConfirmed = await this.#compare(async (difference, capacity) => {
      if (!(await owner.confirm(difference, capacity))) {
        return false;
      }
      await (gate === null ? this.#write(difference, capacity) : gate.close());
      return true;
    });
    if (!isConfirmed) {
      return null;
    }
    return await (gate === null ? this.#finishOpen(owner) : this.#finishClosed(gate));
  }

  /** Compares again, because clients could write until the tenant was closed, and then copies. */
  async #finishClosed(gate: TenantGate): Promise<number> {
    const { snapshot, saved, keepsRevision = false, clock = Date } = this.#parts;
    // The clients of this very tenant have seen no revision that this cluster has not reached.
    const isOwn = saved.identity !== undefined && saved.identity === gate.found.identity;
    const revision =
      keepsRevision || isOwn
        ? snapshot.revision
        : raisedRevision({ highestKnown: snapshot.revision, nowMs: clock.now() });
    const copy = { gate, writes: this.writes, revision, endsLeases: !keepsRevision };
    return await this.#compare((difference, capacity) =>
      copyAndOpen({ ...copy, difference, capacity }),
    );
  }

  async #finishOpen(owner: RestoreOwner): Promise<number> {
    // Compare the tenant with the backup and write the difference a second time, because keys that
    // matched the backup may have changed since the first comparison.
    await this.#compare(async (difference, capacity) => {
      const changed = difference.puts + difference.deletions;
      if (changed > 0) {
        owner.changedMeanwhile(changed);
      }
      await this.#write(difference, capacity);
      if (capacity.own.limitBytes > 0 && capacity.releasesHistory) {
        await this.#tenant.releaseHistory();
      }
    });
    if (this.#parts.keepsRevision !== true) {
      await this.#tenant.revoke([LOSS_MARK.id]);
      await this.#tenant.grant(new Map([[LOSS_MARK.id, LOSS_MARK.ttl]]));
    }
    return await this.#tenant.revision();
  }

  /**
   * Compares the tenant's current keys with the backup, checks that the members have room for the
   * writes that would make them equal, and then calls `use` with that difference.
   */
  async #compare<T>(
    use: (difference: Difference, capacity: TenantCapacity) => Promise<T>,
  ): Promise<T> {
    const { members, gate, saved } = this.#parts;
    const { parent, signal, progress } = this.#run;
    const capacity = await TenantCapacity.ask(signal, members, gate?.closedAt ?? null);
    return await withDifference(
      {
        present: await this.#tenant.state((keys) => progress({ kind: "compared", keys })),
        saved,
        parent,
        prefix: this.#tenant.prefix,
        signal,
        comparesTtl: gate === null && !this.#hasBegun,
        comparesRevisions: gate !== null,
        restoresCreation: gate !== null,
        checkPut: (key) => capacity.checkPut(key),
      },
      async (difference) => {
        capacity.check(difference);
        return await use(difference, capacity);
      },
    );
  }

  async #write(difference: Difference, capacity: TenantCapacity): Promise<void> {
    const tenant = this.#tenant;
    const bytesMax = capacity.own.commandBytesMax;
    const prepare = async (): Promise<void> => {
      await tenant.renew(difference.leases.kept);
      await tenant.revoke(difference.leases.replaced);
    };
    this.#hasBegun = true;
    await this.writes.send(difference, { capacity, bytesMax, prepare }, (changes) =>
      tenant.write(changes),
    );
    await tenant.revoke(difference.leases.ended);
    await tenant.grant(difference.emptyLeases);
  }
}
