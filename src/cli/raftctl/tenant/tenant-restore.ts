import { cancelRestore, findInterrupted } from "../../../key-restore/cancel-restore.ts";
import type { RestoreRun } from "../../../key-restore/restore-run.ts";
import { RestoreWrites } from "../../../key-restore/restore-writes.ts";
import type { TenantCapacity } from "../../../key-restore/tenant-capacity.ts";
import { TenantClient } from "../../../key-restore/tenant-client.ts";
import type { Difference } from "../../../key-restore/tenant-difference.ts";
import { TenantGate } from "../../../key-restore/tenant-gate.ts";
import { type RestoreParts, TenantRestore } from "../../../key-restore/tenant-restore.ts";
import { isNamedBy } from "../../../snapshot-files/file-fit.ts";
import { withTenantKeys } from "../../../snapshot-files/tenant-keys.ts";
import { escapeControls } from "../../../utils/printable.ts";
import { errorText } from "../../../utils/thrown.ts";
import { EXIT_CODE, type ExitCode } from "../../exit-codes.ts";
import { closureText } from "../connect/closure-text.ts";
import { worded } from "../connect/failure-texts.ts";
import { usage } from "../shell/command-line.ts";
import { confirm } from "../shell/confirm.ts";
import type { CommandContext } from "../shell/context.ts";
import { Refusal } from "../shell/refusal.ts";
import { readState } from "../snapshot/snapshot-source.ts";
import { asCliError } from "../snapshot/snapshot-status.ts";
import { checkCopies } from "../snapshot/unfinished-copy.ts";
import { explaining, restoreRunOf } from "./restore-reports.ts";
import { tenantTarget } from "./tenant-target.ts";

/** Runs `raftctl tenant restore`. Nothing is changed before the whole backup has been read. */
export async function tenantRestore(context: CommandContext): Promise<ExitCode> {
  const { command, signal } = context;
  const [name = "", path] = command.arguments;
  const from = command.values.get("from-tenant");
  const { parent } = restoreRunOf(context);
  if (command.flags.has("cancel") !== (path === undefined)) {
    throw usage("tenant restore takes either TENANT FILE, or TENANT --cancel");
  }
  if (path === undefined) {
    return await withAllMembers(context, name, (members) => cancel(context, members));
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
      withAllMembers(context, name, async (members) => {
        const gate = await TenantGate.find(members[0]);
        const keepsRevision = command.flags.has("keep-revision");
        const parts = { gate, members, snapshot, saved, keepsRevision };
        const otherTenant = await checkedSource(context, parts);
        await checkRevision(context, parts);
        return await new RestoreDialogue(context, parts, otherTenant).run();
      }),
    );
  } catch (error) {
    throw asCliError(error, parent);
  }
}

/**
 * Returns the name of the backup's tenant if that is another one than the tenant to restore, and
 * otherwise null. Without both identities, the names decide. A snapshot of etcd has neither.
 *
 * @throws CliError if `--from-tenant` does not name that other tenant, or if the keys are only a
 * part of a mirror's copy.
 */
async function checkedSource(
  context: CommandContext,
  { members: [tenant], snapshot, saved }: RestoreParts,
): Promise<string | null> {
  checkCopies(context, saved.unfinishedCopies);
  const source = snapshot.tenant ?? saved.prefix;
  if (source === null) {
    return null;
  }
  const { name, prefix } = tenant;
  const hasSameName = isNamedBy(source, [name, prefix]);
  const identity = await tenant.identity();
  const areKnown = identity !== undefined && saved.identity !== undefined;
  if (areKnown ? identity === saved.identity : hasSameName) {
    return null;
  }
  if (!context.command.values.has("from-tenant")) {
    const other = hasSameName
      ? `another tenant with the name ${name}, which was deleted or is in another cluster`
      : `another tenant, ${escapeControls(source)}`;
    throw new Refusal(context, `the backup is of ${other}, and ${name} would get all of its data`, {
      options: { "from-tenant": source },
    });
  }
  return escapeControls(source);
}

/**
 * Only a restore that closes the tenant can raise the cluster's revision.
 *
 * @throws CliError if clients would see the revision go back, and the user has not accepted that.
 */
async function checkRevision(
  context: CommandContext,
  { members: [tenant], gate, snapshot, keepsRevision }: RestoreParts,
): Promise<void> {
  if (gate !== null || keepsRevision === true) {
    return;
  }
  const revision = await tenant.revision();
  if (snapshot.revision > revision) {
    throw new Refusal(
      context,
      `the backup has revision ${snapshot.revision}, but this login cannot raise the cluster's revision ${revision}, so clients that remember revisions would miss changes. Restore with administrative access, or restart all such clients afterwards`,
      { options: { "keep-revision": true } },
    );
  }
}

/**
 * Returns the tenant's key prefix. This is called first, so that a wrong name or login, or a tenant
 * that a mirror has closed, is reported before the backup is read.
 */
async function prefixOf(context: CommandContext, name: string): Promise<string> {
  using tenant = await TenantClient.open(await tenantTarget(context, name), name);
  await TenantGate.find(tenant);
  return tenant.prefix;
}

async function withAllMembers(
  context: CommandContext,
  name: string,
  use: (members: RestoreParts["members"]) => Promise<ExitCode>,
): Promise<ExitCode> {
  const leftOut = (endpoint: string, error: unknown): void =>
    context.terminal.note(
      `the free space and the clients of ${endpoint} are not checked: ${errorText(worded(error))}`,
    );
  return await TenantClient.withAllMembers(
    { options: await tenantTarget(context, name), leftOut },
    name,
    use,
  );
}

/** Runs `raftctl tenant restore --cancel`. */
async function cancel(
  context: CommandContext,
  members: RestoreParts["members"],
): Promise<ExitCode> {
  const [tenant] = members;
  const gate = await findInterrupted(tenant);
  const run = restoreRunOf(context);
  const writes = new RestoreWrites(run, tenant.prefix);
  const fromRevision = gate.found.gate.closedAt;
  const revision = await explaining(run, {
    work: () => cancelRestore(run, { members, gate, writes }),
    state: () =>
      writes.hasBegun
        ? `${tenant.name} may still be closed: ${writes.summary}. Run this command again${neededHistory(gate)}`
        : "no key was changed",
  });
  context.terminal.out(
    context.command.flags.has("json")
      ? JSON.stringify({ cancelled: true, fromRevision, revision, ...writes.done })
      : `the restore is cancelled: ${tenant.name} ${gate.otherReasons.length === 0 ? "is open, with" : "has"} its keys of revision ${fromRevision}`,
  );
  noteOtherReasons(context, tenant, gate);
  return EXIT_CODE.ok;
}

/** The usual remedy for a full volume would make a cancellation impossible. */
function neededHistory({ closedAt }: TenantGate): string {
  return closedAt === null
    ? ""
    : `, which works only while the history is not compacted beyond revision ${closedAt}`;
}

function noteOtherReasons(
  context: CommandContext,
  { name }: TenantClient,
  gate: TenantGate | null,
): void {
  if (gate !== null && gate.otherReasons.length > 0) {
    context.terminal.note(closureText(gate.otherReasons, name, context.invocation));
  }
}

/** What the user is told and asked during a restore. */
class RestoreDialogue {
  readonly #context: CommandContext;
  readonly #run: RestoreRun;
  readonly #parts: RestoreParts;
  readonly #tenant: TenantClient;
  readonly #engine: TenantRestore;
  /** The tenant that is being copied, or null if the backup is the tenant's own. */
  readonly #otherTenant: string | null;

  constructor(context: CommandContext, parts: RestoreParts, otherTenant: string | null) {
    this.#otherTenant = otherTenant;
    this.#context = context;
    this.#run = restoreRunOf(context);
    this.#parts = parts;
    [this.#tenant] = parts.members;
    this.#engine = new TenantRestore(this.#run, parts);
  }

  /** @throws CliError that says in which state the tenant is left. */
  async run(): Promise<ExitCode> {
    return await explaining(this.#run, { work: () => this.#restore(), state: () => this.#state() });
  }

  #state(): string {
    const { name } = this.#tenant;
    const { hasBegun, summary } = this.#engine.writes;
    const { gate } = this.#parts;
    if (gate?.mayBeClosed === true) {
      return `${name} may still be closed to its clients: ${hasBegun ? summary : "this command has changed no key"}. Run this command again, which writes only what is still missing, or go back with tenant restore ${name} --cancel${neededHistory(gate)}`;
    }
    return hasBegun
      ? `${name} may now have a mix of its earlier keys and those of the backup: ${summary}. Run this command again before its clients start; it writes only what is still missing`
      : "no key was changed";
  }

  async #restore(): Promise<ExitCode> {
    const { terminal } = this.#context;
    const { name } = this.#tenant;
    const revision = await this.#engine.run({
      confirm: async (difference, capacity) => {
        this.#checkClients(capacity);
        this.#noteRaise();
        return difference.presentKeys === 0 || (await this.#confirm(difference));
      },
      changedMeanwhile: (changed) =>
        terminal.note(
          `warning: ${changed} keys of ${name} changed during the restore, and are restored once more. Unless their leases expired, ${name} still has clients: stop them, and run this command again`,
        ),
    });
    if (revision === null) {
      terminal.note("nothing was changed");
      return EXIT_CODE.failure;
    }
    this.#report(revision);
    return EXIT_CODE.ok;
  }

  /** @throws CliError if clients would work with half a restore. */
  #checkClients({ watches }: TenantCapacity): void {
    const { command, terminal } = this.#context;
    if (watches === 0) {
      return;
    }
    const clients = `${this.#tenant.name} still has clients (open watches: ${watches})`;
    if (this.#parts.gate !== null) {
      terminal.note(
        `${clients}, which are refused during the restore, and then have to read everything again`,
      );
    } else if (!command.flags.has("ignore-clients")) {
      throw new Refusal(
        this.#context,
        `${clients}, and this login cannot close it, so they would see a mix of old and restored keys. Stop them, or restore with administrative access`,
        { options: { "ignore-clients": true } },
      );
    }
  }

  #noteRaise(): void {
    const { gate, snapshot } = this.#parts;
    if (gate !== null && snapshot.revision > gate.found.revision) {
      this.#context.terminal.note(
        `the revision of the whole cluster will rise from ${gate.found.revision} to above ${snapshot.revision}`,
      );
    }
  }

  async #confirm({ presentKeys, puts, deletions }: Difference): Promise<boolean> {
    const { snapshot, saved } = this.#parts;
    const source = saved.prefix === null ? snapshot.origin : `tenant ${saved.prefix}`;
    const caution = this.#otherTenant === null ? "" : "This is the backup of ANOTHER tenant. ";
    return await confirm(
      this.#context,
      `${caution}The ${presentKeys} keys of ${this.#tenant.name} will be replaced by the ${saved.count} that ${source} had at revision ${snapshot.revision}, with ${puts} puts and ${deletions} deletions. Stop its clients first.`,
    );
  }

  #report(revision: number): void {
    const { command, terminal } = this.#context;
    const { gate, snapshot, saved } = this.#parts;
    const other = this.#otherTenant;
    const next = gate?.otherReasons.length ? "" : ": start its clients";
    terminal.out(
      command.flags.has("json")
        ? JSON.stringify({
            keys: saved.count,
            fromRevision: snapshot.revision,
            revision,
            ...this.#engine.writes.done,
            ...(other === null ? {} : { otherTenant: other }),
          })
        : `${this.#tenant.name} has the ${saved.count} keys of revision ${snapshot.revision}${other === null ? "" : ` of the tenant ${other}`}${next}`,
    );
    noteOtherReasons(this.#context, this.#tenant, gate);
    if (snapshot.revision > revision) {
      terminal.note(
        `the cluster's revision ${revision} is lower than that of the backup: also restart clients that remember revisions, such as controllers and kubelets`,
      );
    }
  }
}
