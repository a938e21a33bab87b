import { tmpdir } from "node:os";
import { prefixRange } from "../../../etcd-client/kv-client.ts";
import type { PinnedConnection } from "../../../etcd-client/pinned-connection.ts";
import { bytesOnOneLine, quotedBytes } from "../../../utils/printable-bytes.ts";
import { EXIT_CODE, type ExitCode } from "../../exit-codes.ts";
import { CliError } from "../shell/cli-error.ts";
import { usage } from "../shell/command-line.ts";
import { confirm } from "../shell/confirm.ts";
import type { CommandContext } from "../shell/context.ts";
import { progressNotes } from "../shell/progress-notes.ts";
import { resultLine } from "../shell/result.ts";
import { GROUP_BYTES, RestoreWrites } from "../../../key-restore/restore-writes.ts";
import { recordPages } from "../../../key-restore/tenant-client.ts";
import { type PlannedChange, withDifference } from "../../../key-restore/tenant-difference.ts";
import { field, kvClient } from "./kv.ts";
import {
  type Action,
  type Omission,
  PrefixPlan,
  revisionOf,
} from "../../../key-restore/prefix-plan.ts";
import { type PrefixSource, withPrefixSource } from "./prefix-source.ts";

const REMARKS: Readonly<Partial<Record<Action | Omission, string>>> = {
  keep: "it did not exist then, and only --prune deletes it",
  skip: "its lease has ended",
  conflict: "a client has written it during the restore",
};

type Counts = Record<Action | Omission, number>;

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
  const parent = command.values.get("data-dir") ?? tmpdir();
  const writes = new RestoreWrites(context, "");
  const state = (): string =>
    writes.hasBegun
      ? `${writes.summary}. Run this command again, which writes only what is still missing`
      : "no key was changed";
  // A wrong address or login is reported before the backup is read, which can take long.
  await withMember(context, (member) => revisionOf(member, prefix));
  return await writes.explaining(
    () =>
      withPrefixSource(context, { prefix, path, parent }, (source) =>
        withMember(context, (member) =>
          new PrefixRestore(context, { prefix, parent, source, member, writes }).run(),
        ),
      ),
    { parent, state },
  );
}

async function withMember<T>(
  context: CommandContext,
  use: (member: PinnedConnection) => Promise<T>,
): Promise<T> {
  using member = await (await kvClient(context)).open();
  return await use(member);
}

interface RestoreParts {
  readonly prefix: Uint8Array;
  readonly parent: string;
  readonly source: PrefixSource;
  readonly member: PinnedConnection;
  readonly writes: RestoreWrites;
}

interface Comparison {
  readonly plan: PrefixPlan;
  readonly revision: number;
  readonly changes: () => AsyncIterable<PlannedChange>;
}

class PrefixRestore {
  readonly #context: CommandContext;
  readonly #parts: RestoreParts;
  readonly #counts: Counts = { add: 0, change: 0, delete: 0, keep: 0, skip: 0, conflict: 0 };

  constructor(context: CommandContext, parts: RestoreParts) {
    this.#context = context;
    this.#parts = parts;
  }

  async run(): Promise<ExitCode> {
    const { command, terminal, signal } = this.#context;
    const { prefix, parent, source, member } = this.#parts;
    const { saved, origin } = source;
    // A prefix that was empty in the history is what undoing an earlier restore asks for.
    const isUndo = command.flags.has("prune") && command.arguments.length === 1;
    if (saved.count === 0 && !isUndo) {
      throw new CliError(
        `${origin} has no key that begins with ${quotedBytes(prefix)} at revision ${source.revision}`,
        EXIT_CODE.configuration,
      );
    }
    if (saved.isMirrorTarget) {
      terminal.note("warning: a mirror was copying into this backup, so it may be incomplete");
    }
    const revision = await revisionOf(member, prefix);
    const progress = progressNotes(this.#context);
    const pages = (): ReturnType<typeof recordPages> =>
      recordPages(member, { ...prefixRange(prefix), revision }, (keys) =>
        progress(`compared ${keys} keys`),
      );
    const plan = new PrefixPlan(member, { prunes: command.flags.has("prune"), revision });
    const present = { name: "", revision, leases: new Map(), pages };
    return await withDifference(
      { present, saved, parent, signal, prefix: "", comparesTtl: false },
      ({ changes }) => this.#restore({ plan, revision, changes }),
    );
  }

  async #restore(comparison: Comparison): Promise<ExitCode> {
    const { command, terminal } = this.#context;
    const { prefix, source } = this.#parts;
    const counts = this.#counts;
    const isDryRun = command.flags.has("dry-run");
    for await (const change of comparison.changes()) {
      const action = await comparison.plan.actionOf(change);
      counts[action] += 1;
      if (isDryRun || action === "skip") {
        this.#list(action, change.key);
      }
    }
    const planned = counts.add + counts.change + counts.delete;
    const what = `${quotedBytes(prefix)} from ${source.origin} at revision ${source.revision}`;
    if (isDryRun || planned === 0) {
      this.#report(`${what}: ${this.#summary()}; nothing was changed`, comparison, false);
      return EXIT_CODE.ok;
    }
    terminal.note(`restoring ${what}: ${this.#summary()}`);
    if (!(await confirm(this.#context, `Make these ${planned} changes? --dry-run lists them.`))) {
      this.#report("nothing was changed", comparison, false);
      return EXIT_CODE.failure;
    }
    terminal.note(`the history has the present values at revision ${comparison.revision}`);
    await this.#write(comparison);
    const { written, deleted } = this.#parts.writes.done;
    const left =
      counts.conflict === 0
        ? ""
        : `; ${counts.conflict} are not restored: stop their writers, and run this command again`;
    const sentence = `restored ${quotedBytes(prefix)}: wrote ${written} keys, deleted ${deleted}, skipped ${counts.skip}${left}`;
    this.#report(sentence, comparison, true);
    return counts.conflict === 0 ? EXIT_CODE.ok : EXIT_CODE.failure;
  }

  async #write({ plan, changes }: Comparison): Promise<void> {
    const { writes } = this.#parts;
    const counts = this.#counts;
    async function* chosen(): AsyncGenerator<PlannedChange, void, void> {
      for await (const change of changes()) {
        const action = await plan.actionOf(change);
        if (action !== "skip" && action !== "keep") {
          yield change;
        }
      }
    }
    const difference = {
      puts: counts.add + counts.change,
      deletions: counts.delete,
      changes: chosen,
    };
    await writes.send(difference, { bytesMax: GROUP_BYTES }, (group) =>
      plan.write(group, ({ kind, key }, why) => {
        // `send` counts the whole group as done.
        writes.done[kind === "put" ? "written" : "deleted"] -= 1;
        counts[why] += 1;
        this.#list(why, key);
      }),
    );
  }

  #summary(): string {
    const { add, change, delete: deletions, keep, skip } = this.#counts;
    return [
      `${add} to add, ${change} to change, ${deletions} to delete`,
      ...(skip === 0 ? [] : [`${skip} to skip because their leases have ended`]),
      ...(keep === 0 ? [] : [`${keep} newer to keep unless you add --prune`]),
    ].join(", ");
  }

  #list(action: Action | Omission, key: Uint8Array): void {
    const remark = REMARKS[action];
    const line = [action, bytesOnOneLine(key), ...(remark === undefined ? [] : [remark])];
    const json = { action, ...field("key", key) };
    this.#context.terminal.out(resultLine(this.#context, line.join("\t"), json));
  }

  #report(sentence: string, { revision }: Comparison, restored: boolean): void {
    const { source, writes } = this.#parts;
    const { add, change, delete: deletions, keep, skip, conflict } = this.#counts;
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
