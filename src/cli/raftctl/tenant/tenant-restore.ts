import { tmpdir } from "node:os";
import { COPIED_REVISION_MAX } from "../../../model/keyspaces.ts";
import { fitOf } from "../../../snapshot-files/file-fit.ts";
import type { Snapshot } from "../../../snapshot-files/snapshot.ts";
import { type TenantKeys, withTenantKeys } from "../../../snapshot-files/tenant-keys.ts";
import { escapeControls } from "../../../utils/printable.ts";
import { EXIT_CODE, type ExitCode } from "../../exit-codes.ts";
import { CliError } from "../shell/cli-error.ts";
import { usage } from "../shell/command-line.ts";
import { confirm } from "../shell/confirm.ts";
import type { CommandContext } from "../shell/context.ts";
import { progressNotes } from "../shell/progress-notes.ts";
import { readState } from "../snapshot/snapshot-source.ts";
import { asCliError } from "../snapshot/snapshot-status.ts";
import { cancelRestore } from "../../../key-restore/cancel-restore.ts";
import { copyAndOpen } from "../../../key-restore/closed-copy.ts";
import { RestoreWrites } from "../../../key-restore/restore-writes.ts";
import { TenantCapacity } from "../../../key-restore/tenant-capacity.ts";
import { TenantClient } from "../../../key-restore/tenant-client.ts";
import { type Difference, withDifference } from "../../../key-restore/tenant-difference.ts";
import { TenantGate } from "../../../key-restore/tenant-gate.ts";

/**
 * Runs `raftctl tenant restore`, which makes one tenant's keys equal to those of a backup by
 * writing only what differs. Nothing is changed before the whole backup has been read and the
 * members are known to have room for it. If the cluster and the login allow it, the tenant is
 * closed meanwhile, so that its clients never see half a restore.
 */
export async function tenantRestore(context: CommandContext): Promise<ExitCode> {
  const { command, signal } = context;
  const [name = "", path] = command.arguments;
  const from = command.values.get("from-tenant");
  const parent = command.values.get("data-dir") ?? tmpdir();
  if (command.flags.has("cancel") !== (path === undefined)) {
    throw usage("tenant restore takes either TENANT FILE, or TENANT --cancel");
  }
  if (path === undefined) {
    return await TenantClient.withAllMembers(context, name, (members) =>
      cancelRestore(context, { members, parent }),
    );
  }
  const prefix = await prefixOf(context, name);
  const snapshot = await readState(context, path);
  context.terminal.note(`restoring ${name} from a backup of ${escapeControls(snapshot.origin)}`);
  const choice = {
    names: from === undefined ? [name, prefix] : [from],
    isRequired: from !== undefined,
  };
  try {
    return await withTenantKeys({ snapshot, parent, signal, ...choice }, (saved) =>
      // Open new connections to the members for writing the tenant's keys. Reading the backup may
      // have taken so long that the login from the start of the command has expired.
      TenantClient.withAllMembers(context, name, async (members) =>
        new TenantRestore(context, {
          gate: await TenantGate.find(members[0]),
          members,
          snapshot,
          saved,
          parent,
        }).run(),
      ),
    );
  } catch (error) {
    throw asCliError(error, parent);
  }
}

/**
 * Returns the tenant's key prefix. This is called first, so that a wrong name or login, or a tenant
 * that a mirror has closed, is reported before the backup is read.
 */
async function prefixOf(context: CommandContext, name: string): Promise<string> {
  using tenant = await TenantClient.open(context, name);
  await TenantGate.find(tenant);
  return tenant.prefix;
}

interface RestoreParts {
  /**
   * A connection to each member of the cluster. The restore sends its writes over the first
   * connection.
   */
  readonly members: readonly [TenantClient, ...TenantClient[]];
  /** The gate is null if the tenant cannot be closed, and is restored by ordinary writes. */
  readonly gate: TenantGate | null;
  readonly snapshot: Snapshot;
  readonly saved: TenantKeys;
  readonly parent: string;
}

class TenantRestore {
  readonly #context: CommandContext;
  readonly #parts: RestoreParts;
  readonly #tenant: TenantClient;
  readonly #writes: RestoreWrites;
  #hasBegun = false;

  constructor(context: CommandContext, parts: RestoreParts) {
    this.#context = context;
    this.#parts = parts;
    [this.#tenant] = parts.members;
    this.#writes = new RestoreWrites(context, this.#tenant.prefix);
  }

  /** @throws CliError that says in which state the tenant is left. */
  async run(): Promise<ExitCode> {
    const { parent } = this.#parts;
    return await this.#writes.explaining(() => this.#restore(), {
      parent,
      state: () => this.#state(),
    });
  }

  #state(): string {
    const { name } = this.#tenant;
    const { hasBegun, summary } = this.#writes;
    if (this.#parts.gate?.mayBeClosed === true) {
      return `${name} may still be closed to its clients: ${hasBegun ? summary : "this command has changed no key"}. Run this command again, which writes only what is still missing, or go back with tenant restore ${name} --cancel`;
    }
    return hasBegun
      ? `${name} may now have a mix of its earlier keys and those of the backup: ${summary}. Run this command again before its clients start; it writes only what is still missing`
      : "no key was changed";
  }

  async #restore(): Promise<ExitCode> {
    const { gate, snapshot } = this.#parts;
    if (gate !== null && snapshot.revision > COPIED_REVISION_MAX) {
      throw new CliError(
        `the backup has revision ${snapshot.revision}, but a restore can raise the cluster's revision only to ${COPIED_REVISION_MAX}. Restore it with the tenant's own login, which raises nothing`,
        EXIT_CODE.configuration,
      );
    }
    const isConfirmed = await this.#compare(async (difference, capacity) => {
      this.#warn(capacity);
      if (difference.presentKeys > 0 && !(await this.#confirm(difference))) {
        return false;
      }
      await (gate === null ? this.#write(difference, capacity) : gate.close());
      return true;
    });
    if (!isConfirmed) {
      this.#context.terminal.note("nothing was changed");
      return EXIT_CODE.failure;
    }
    this.#report(await (gate === null ? this.#finishOpen() : this.#finishClosed(gate)));
    return EXIT_CODE.ok;
  }

  /** Compares again, because clients could write until the tenant was closed, and then copies. */
  async #finishClosed(gate: TenantGate): Promise<number> {
    const { revision } = this.#parts.snapshot;
    return await this.#compare((difference, capacity) =>
      copyAndOpen({ gate, difference, capacity, writes: this.#writes, revision }),
    );
  }

  async #finishOpen(): Promise<number> {
    const { terminal } = this.#context;
    const { name } = this.#tenant;
    // Compare the tenant with the backup and write the difference a second time, because keys that
    // matched the backup may have changed since the first comparison.
    await this.#compare(async (difference, capacity) => {
      const changed = difference.puts + difference.deletions;
      if (changed > 0) {
        terminal.note(
          `warning: ${changed} keys of ${name} changed during the restore, and are restored once more. Unless their leases expired, ${name} still has clients: stop them, and run this command again`,
        );
      }
      await this.#write(difference, capacity);
      if (capacity.own.limitBytes > 0 && capacity.releasesHistory) {
        await this.#tenant.releaseHistory();
      }
    });
    return await this.#tenant.revision();
  }

  /**
   * Compares the tenant's current keys with the backup, checks that the members have room for the
   * writes that would make them equal, and then calls `use` with that difference.
   */
  async #compare<T>(
    use: (difference: Difference, capacity: TenantCapacity) => Promise<T>,
  ): Promise<T> {
    const { members, gate, saved, parent } = this.#parts;
    const progress = progressNotes(this.#context);
    const capacity = await TenantCapacity.ask(this.#context, members);
    return await withDifference(
      {
        present: await this.#tenant.state((keys) => progress(`compared ${keys} keys`)),
        saved,
        parent,
        prefix: this.#tenant.prefix,
        signal: this.#context.signal,
        comparesTtl: gate === null && !this.#hasBegun,
        comparesRevisions: gate !== null,
        checkPut: (key) => capacity.checkPut(key),
      },
      async (difference) => {
        capacity.check(difference);
        return await use(difference, capacity);
      },
    );
  }

  #warn({ watches, own }: TenantCapacity): void {
    const { terminal } = this.#context;
    const { name } = this.#tenant;
    const other = this.#otherTenant();
    if (other !== null) {
      terminal.note(
        `warning: this is a backup of another tenant, so ${name} gets the data of ${other}, including its secrets`,
      );
    }
    const { gate, snapshot, saved } = this.#parts;
    if (saved.isMirrorTarget) {
      terminal.note(
        "warning: this backup was taken while a mirror was copying into the tenant, so it is complete only if that mirror had reached the phase Following",
      );
    }
    if (gate !== null && snapshot.revision > gate.found.revision) {
      terminal.note(
        `the revision of the whole cluster will rise from ${gate.found.revision} to above ${snapshot.revision}`,
      );
    }
    if (watches > 0) {
      const effect =
        gate === null ? "see a mix of old and restored keys" : "be refused during the restore";
      terminal.note(
        `warning: ${name} still has clients (open watches: ${watches}). Stop them first, or they will ${effect} and may overwrite the restored keys`,
      );
    }
    if (own.isOlderRelease) {
      terminal.note(
        `warning: ${own.endpoint} runs an older release, so the limit and the clients of ${name} are not checked, and the replaced keys count against its limit until the next compaction`,
      );
    }
  }

  /**
   * If the backup was written by `raftctl tenant save` for another tenant than the one being
   * restored, returns that tenant's name, and otherwise null. Such a backup is accepted, because
   * that is how a tenant is copied or renamed, but it may be a mistake.
   */
  #otherTenant(): string | null {
    const { name, prefix } = this.#tenant;
    const fit = fitOf(this.#parts.snapshot, { kind: "tenant", names: [name, prefix] });
    return fit.kind === "otherTenant" ? fit.tenant : null;
  }

  async #confirm({ presentKeys, puts, deletions }: Difference): Promise<boolean> {
    const { snapshot, saved } = this.#parts;
    const source = saved.prefix === null ? snapshot.origin : `tenant ${saved.prefix}`;
    const caution = this.#otherTenant() === null ? "" : "This is the backup of ANOTHER tenant. ";
    return await confirm(
      this.#context,
      `${caution}The ${presentKeys} keys of ${this.#tenant.name} will be replaced by the ${saved.count} that ${source} had at revision ${snapshot.revision}, with ${puts} puts and ${deletions} deletions. Stop its clients first.`,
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
    await this.#writes.send(difference, { capacity, bytesMax, prepare }, (changes) =>
      tenant.write(changes),
    );
    await tenant.revoke(difference.leases.ended);
    await tenant.grant(difference.emptyLeases);
  }

  #report(revision: number): void {
    const { command, terminal } = this.#context;
    const { snapshot, saved } = this.#parts;
    const other = this.#otherTenant();
    terminal.out(
      command.flags.has("json")
        ? JSON.stringify({
            keys: saved.count,
            fromRevision: snapshot.revision,
            revision,
            ...this.#writes.done,
            ...(other === null ? {} : { otherTenant: other }),
          })
        : `${this.#tenant.name} has the ${saved.count} keys of revision ${snapshot.revision}${other === null ? "" : ` of the tenant ${other}`}: start its clients`,
    );
    if (snapshot.revision > revision) {
      terminal.note(
        `the cluster's revision ${revision} is lower than that of the backup: also restart clients that remember revisions, such as controllers and kubelets`,
      );
    }
  }
}
