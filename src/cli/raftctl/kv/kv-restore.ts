import type { PinnedConnection } from "../../../etcd-client/pinned-connection.ts";
import { type Action, type Omission, revisionOf } from "../../../key-restore/prefix-plan.ts";
import { type PrefixRestore, withPrefixRestore } from "../../../key-restore/prefix-restore.ts";
import type { RestoreRun } from "../../../key-restore/restore-run.ts";
import { RestoreWrites } from "../../../key-restore/restore-writes.ts";
import { bytesOnOneLine, quotedBytes } from "../../../utils/printable-bytes.ts";
import { EXIT_CODE, type ExitCode } from "../../exit-codes.ts";
import { CliError } from "../shell/cli-error.ts";
import { usage } from "../shell/command-line.ts";
import { confirm } from "../shell/confirm.ts";
import type { CommandContext } from "../shell/context.ts";
import { runAmended } from "../shell/refusal.ts";
import { resultLine } from "../shell/result.ts";
import { checkCopies } from "../snapshot/unfinished-copy.ts";
import { explaining, restoreRunOf } from "../tenant/restore-reports.ts";
import { explainingSpace, type KvTarget } from "./kv-space.ts";
import { field, kvTarget } from "./kv.ts";
import { type PrefixSource, withPrefixSource } from "./prefix-source.ts";

const REMARKS: Readonly<Partial<Record<Action | Omission, string>>> = {
  keep: "it did not exist then, and only --prune deletes it",
  skip: "it has a lease, now or in the backup",
  conflict: "a client has written it during the restore",
};

/**
 * Runs `raftctl kv restore`, which brings back the keys under one prefix from a backup or from the
 * history. It uses ordinary writes, so clients keep running and their watches see each change.
 */
export async function kvRestore(context: CommandContext): Promise<ExitCode> {
  const { command } = context;
  const [text = "", path] = command.arguments;
  if (text === "") {
    throw usage("PREFIX must not be empty: to bring back all keys, restore the whole cluster");
  }
  const given = (["to-revision", "to-time", "timeline"] as const).filter((option) =>
    command.values.has(option),
  );
  if (path === undefined && given.join() !== "to-revision") {
    throw usage("kv restore needs the FILE of a backup, or only --to-revision to use the history");
  }
  const prefix = Buffer.from(text);
  const run = restoreRunOf(context);
  const writes = new RestoreWrites(run, "");
  const state = (): string =>
    writes.hasBegun
      ? `${writes.summary}. Run this command again, which writes only what is still missing`
      : "no key was changed";
  const target = await kvTarget(context);
  // A wrong address or login is reported before the backup is read, which can take long.
  await withMember(target, (member) => revisionOf(member, prefix));
  const work = (): Promise<ExitCode> =>
    withPrefixSource(context, { prefix, path, run }, async (source) =>
      withMember(await kvTarget(context), (member) =>
        new RestoreDialogue(context, { prefix, run, source, member, writes }).run(),
      ),
    );
  return await explaining(run, { work: () => explainingSpace(context, target, work), state });
}

async function withMember<T>(
  { client }: KvTarget,
  use: (member: PinnedConnection) => Promise<T>,
): Promise<T> {
  using member = await client.open();
  return await use(member);
}

interface RestoreParts {
  readonly prefix: Uint8Array;
  readonly run: RestoreRun;
  readonly source: PrefixSource;
  readonly member: PinnedConnection;
  readonly writes: RestoreWrites;
}

/** What the user is told and asked during a restore. */
class RestoreDialogue {
  readonly #context: CommandContext;
  readonly #parts: RestoreParts;
  readonly #includesLeased: boolean;

  constructor(context: CommandContext, parts: RestoreParts) {
    this.#context = context;
    this.#parts = parts;
    this.#includesLeased = context.command.flags.has("include-leased");
  }

  async run(): Promise<ExitCode> {
    const { command } = this.#context;
    const { prefix, run, source, member } = this.#parts;
    const { saved, origin } = source;
    checkCopies(this.#context, saved.unfinishedCopies);
    // A prefix that was empty in the history is what undoing an earlier restore asks for.
    const isUndo = command.flags.has("prune") && command.arguments.length === 1;
    if (saved.count === 0 && !isUndo) {
      throw new CliError(
        `${origin} has no key that begins with ${quotedBytes(prefix)} at revision ${source.revision}`,
        EXIT_CODE.configuration,
      );
    }
    const planned = (action: Action, key: Uint8Array): void => {
      if (command.flags.has("dry-run") || action === "skip") {
        this.#list(action, key);
      }
    };
    const rules = { prunes: command.flags.has("prune"), includesLeased: this.#includesLeased };
    const request = { member, prefix, saved, ...rules, planned };
    return await withPrefixRestore(run, request, (restore) => this.#restore(restore));
  }

  async #restore(comparison: PrefixRestore): Promise<ExitCode> {
    const { command, terminal } = this.#context;
    const { prefix, source, writes } = this.#parts;
    const { counts } = comparison;
    const isDryRun = command.flags.has("dry-run");
    const planned = counts.add + counts.change + counts.delete;
    const what = `${quotedBytes(prefix)} from ${source.origin} at revision ${source.revision}`;
    if (isDryRun || planned === 0) {
      this.#report(`${what}: ${summaryOf(comparison)}; nothing was changed`, comparison, false);
      return EXIT_CODE.ok;
    }
    terminal.note(`restoring ${what}: ${summaryOf(comparison)}`);
    if (!(await confirm(this.#context, `Make these ${planned} changes? --dry-run lists them.`))) {
      this.#report("nothing was changed", comparison, false);
      return EXIT_CODE.failure;
    }
    terminal.note(`the history has the present values at revision ${comparison.revision}`);
    await comparison.write(writes, (why, key) => this.#list(why, key));
    const { written, deleted } = writes.done;
    const left =
      counts.conflict === 0
        ? ""
        : `; ${counts.conflict} are not restored: stop their writers, and run this command again`;
    const sentence = `restored ${quotedBytes(prefix)}: wrote ${written} keys, deleted ${deleted}, skipped ${counts.skip}${left}`;
    this.#report(sentence, comparison, true);
    return counts.conflict === 0 ? EXIT_CODE.ok : EXIT_CODE.failure;
  }

  #list(action: Action | Omission, key: Uint8Array): void {
    const hasEnded = action === "skip" && this.#includesLeased;
    const remark = hasEnded ? "its lease has ended" : REMARKS[action];
    const line = [action, bytesOnOneLine(key), ...(remark === undefined ? [] : [remark])];
    const json = { action, ...field("key", key) };
    this.#context.terminal.out(resultLine(this.#context, line.join("\t"), json));
  }

  #report(sentence: string, { revision, counts }: PrefixRestore, restored: boolean): void {
    const { source, writes } = this.#parts;
    const { add, change, delete: deletions, keep, skip, conflict } = counts;
    if (skip > 0 && !this.#includesLeased) {
      this.#context.terminal.note(
        `keys with a lease are skipped, because restoring a lock or an election can give it two holders. To include them, ${runAmended(this.#context, { options: { "include-leased": true } })}`,
      );
    }
    this.#context.terminal.out(
      resultLine(this.#context, sentence, {
        restored,
        fromRevision: source.revision,
        revisionBefore: revision,
        planned: { add, change, delete: deletions },
        ...writes.done,
        kept: keep,
        skipped: skip,
        conflicts: conflict,
      }),
    );
  }
}

function summaryOf({ counts }: PrefixRestore): string {
  const { add, change, delete: deletions, keep, skip } = counts;
  return [
    `${add} to add, ${change} to change, ${deletions} to delete`,
    ...(skip === 0 ? [] : [`${skip} to skip because of their leases`]),
    ...(keep === 0 ? [] : [`${keep} newer to keep unless you add --prune`]),
  ].join(", ");
}
