import { tmpdir } from "node:os";
import type { Snapshot } from "../../../snapshot-files/snapshot.ts";
import { type TenantKeys, withTenantKeys } from "../../../snapshot-files/tenant-keys.ts";
import { escapeControls } from "../../../utils/printable.ts";
import { errorText } from "../../../utils/thrown.ts";
import { MIB } from "../../../utils/byte-units.ts";
import { EXIT_CODE, type ExitCode } from "../../exit-codes.ts";
import { CliError } from "../shell/cli-error.ts";
import { confirm } from "../shell/confirm.ts";
import type { CommandContext } from "../shell/context.ts";
import { progressNotes } from "../shell/progress-notes.ts";
import { readState } from "../snapshot/snapshot-source.ts";
import { asCliError } from "../snapshot/snapshot-status.ts";
import { TenantCapacity } from "./tenant-capacity.ts";
import { TenantClient } from "./tenant-client.ts";
import {
  type Difference,
  type PlannedChange,
  storedBytesOf,
  type TenantChange,
  withDifference,
} from "./tenant-difference.ts";

/**
 * The most keys, and in the next constant the most bytes, that a tenant restore writes in one
 * transaction. The limits are small because the writes of other tenants may have to wait for one
 * such transaction.
 */
const GROUP_KEYS = 128;
const GROUP_BYTES = 256 * 1024;
/**
 * The most bytes of existing values that one transaction of a tenant restore overwrites or deletes.
 * Members refuse a transaction that replaces more than twice this size, however small the new
 * values are.
 */
const GROUP_REPLACED_BYTES = 4 * MIB;

/**
 * Runs `raftctl tenant restore`, which makes one tenant's keys equal to those of a backup by
 * writing only what differs. Nothing is changed before the whole backup has been read and the
 * members are known to have room for it.
 */
export async function tenantRestore(context: CommandContext): Promise<ExitCode> {
  const { command, signal } = context;
  const [name = "", path = ""] = command.arguments;
  const from = command.values.get("from-tenant");
  const parent = command.values.get("data-dir") ?? tmpdir();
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
      TenantClient.withAllMembers(context, name, (members) =>
        new TenantRestore(context, { members, snapshot, saved, parent }).run(),
      ),
    );
  } catch (error) {
    throw asCliError(error, parent);
  }
}

/**
 * Returns the tenant's key prefix. This is called first, so that a wrong name or login is reported
 * before the backup is read.
 */
async function prefixOf(context: CommandContext, name: string): Promise<string> {
  using tenant = await TenantClient.open(context, name);
  return tenant.prefix;
}

interface RestoreParts {
  /**
   * A connection to each member of the cluster. The restore sends its writes over the first
   * connection.
   */
  readonly members: readonly [TenantClient, ...TenantClient[]];
  readonly snapshot: Snapshot;
  readonly saved: TenantKeys;
  readonly parent: string;
}

class TenantRestore {
  readonly #context: CommandContext;
  readonly #parts: RestoreParts;
  readonly #tenant: TenantClient;
  /**
   * The numbers of puts and deletions of this tenant's restore that the cluster has confirmed so
   * far. After a failure they may be too low, because the last, unconfirmed transaction may have
   * taken effect too.
   */
  readonly #done = { written: 0, deleted: 0 };
  #planned = 0;
  #hasBegun = false;

  constructor(context: CommandContext, parts: RestoreParts) {
    this.#context = context;
    this.#parts = parts;
    [this.#tenant] = parts.members;
  }

  /** @throws CliError that says in which state the tenant is left. */
  async run(): Promise<ExitCode> {
    try {
      return await this.#restore();
    } catch (error) {
      const isStopped = this.#context.signal.aborted;
      const failure = isStopped ? error : asCliError(error, this.#parts.parent);
      if (!(failure instanceof CliError || isStopped)) {
        throw error;
      }
      const { written, deleted } = this.#done;
      const state =
        this.#planned > 0
          ? `${this.#tenant.name} may now have a mix of its earlier keys and those of the backup: at least ${written + deleted} of ${this.#planned} changes were made. Run this command again before its clients start; it writes only what is still missing`
          : "no key was changed";
      throw new CliError(
        `${failure instanceof CliError ? errorText(failure) : "stopped"}\n${state}`,
        failure instanceof CliError ? failure.exitCode : EXIT_CODE.interrupted,
        { cause: error },
      );
    }
  }

  async #restore(): Promise<ExitCode> {
    const { terminal } = this.#context;
    const { name } = this.#tenant;
    const isConfirmed = await this.#compare(async (difference, capacity) => {
      this.#warn(capacity);
      if (difference.presentKeys > 0 && !(await this.#confirm(difference))) {
        return false;
      }
      await this.#write(difference, capacity);
      return true;
    });
    if (!isConfirmed) {
      terminal.note("nothing was changed");
      return EXIT_CODE.failure;
    }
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
    this.#report(await this.#tenant.revision());
    return EXIT_CODE.ok;
  }

  /**
   * Compares the tenant's current keys with the backup, checks that the members have room for the
   * writes that would make them equal, and then calls `use` with that difference.
   */
  async #compare<T>(
    use: (difference: Difference, capacity: TenantCapacity) => Promise<T>,
  ): Promise<T> {
    const { members, saved, parent } = this.#parts;
    const progress = progressNotes(this.#context);
    const capacity = await TenantCapacity.ask(this.#context, members);
    return await withDifference(
      {
        present: await this.#tenant.state((keys) => progress(`compared ${keys} keys`)),
        saved,
        parent,
        prefix: this.#tenant.prefix,
        signal: this.#context.signal,
        comparesTtl: !this.#hasBegun,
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
    if (watches > 0) {
      terminal.note(
        `warning: ${name} still has clients (open watches: ${watches}). Stop them first, or they will see a mix of old and restored keys and may overwrite the restored ones`,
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
    const { tenant } = this.#parts.snapshot;
    const { name, prefix } = this.#tenant;
    if (tenant === undefined) {
      return null;
    }
    // Decide whether the backup was saved for the tenant that is being restored. `tenant save` and
    // `tenant restore` may each have named the tenant by its user name or by its key prefix, so
    // both forms are compared.
    const isSame = [name, prefix].includes(tenant) || prefix === `tenants/${tenant}/`;
    return isSame ? null : escapeControls(tenant);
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
    const done = this.#done;
    const progress = progressNotes(this.#context);
    const sizeOf = (change: TenantChange): number => storedBytesOf(tenant.prefix, change);
    const bytesMax = Math.min(GROUP_BYTES, capacity.own.commandBytesMax);
    this.#hasBegun = true;
    this.#planned += difference.puts + difference.deletions;
    await tenant.renew(difference.leases.kept);
    await tenant.revoke(difference.leases.replaced);
    for await (const { changes, bytes } of groupsOf(difference.changes(), { sizeOf, bytesMax })) {
      await capacity.reserve(bytes);
      await tenant.write(changes);
      for (const { kind } of changes) {
        done[kind === "put" ? "written" : "deleted"] += 1;
      }
      progress(`made ${done.written + done.deleted} of ${this.#planned} changes`);
    }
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
            ...this.#done,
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

async function* groupsOf(
  all: AsyncIterable<PlannedChange>,
  limit: { readonly sizeOf: (change: TenantChange) => number; readonly bytesMax: number },
): AsyncGenerator<
  { readonly changes: readonly TenantChange[]; readonly bytes: number },
  void,
  void
> {
  let changes: TenantChange[] = [];
  let bytes = 0;
  let replacedBytes = 0;
  for await (const change of all) {
    const size = limit.sizeOf(change);
    const isTooLarge =
      bytes + size > limit.bytesMax || replacedBytes + change.replacedBytes > GROUP_REPLACED_BYTES;
    if (changes.length >= GROUP_KEYS || (changes.length > 0 && isTooLarge)) {
      yield { changes, bytes };
      [changes, bytes, replacedBytes] = [[], 0, 0];
    }
    changes.push(change);
    bytes += size;
    replacedBytes += change.replacedBytes;
  }
  if (changes.length > 0) {
    yield { changes, bytes };
  }
}
