import { HostError } from "../../../operator/crd/host-error.ts";
import { describeCommand } from "../../../process/poison/describe-command.ts";
import {
  type EntryRecord,
  findEntryRecord,
  unsealEntry,
} from "../../../process/poison/entry-record.ts";
import { EXIT_CODE, type ExitCode } from "../../exit-codes.ts";
import { CliError } from "../shell/cli-error.ts";
import type { CommandContext } from "../shell/context.ts";
import { type MemberLogs, memberLogs } from "./member-logs.ts";

/**
 * Runs `raftctl failed-command`, which prints the command that crashes or hangs the members. It
 * reads their log output, so it needs no member that runs.
 */
export async function failedCommand(context: CommandContext): Promise<ExitCode> {
  const { command: line, terminal } = context;
  const logs = await memberLogs(context);
  const { member, record } = await findRecord(logs);
  const { index, term, bytes, failure } = record;
  const data = unseal(record, await logs.tokens());
  const isComplete = data.length === bytes;
  const { time: timeMs, caller, timer, command } = describeCommand(data);
  const time = timeMs === null ? null : new Date(timeMs).toISOString();
  const base64 = data.toString("base64");
  if (line.flags.has("json")) {
    const entry = { index, term, time, caller, timer, command, bytes, isComplete, base64 };
    terminal.out(JSON.stringify({ member, failure, ...entry }));
    return EXIT_CODE.ok;
  }
  terminal.note(`${member}: ${failure}`);
  const origin = `${time === null ? "" : `, proposed at ${time}`}${caller === null ? "" : ` by ${caller}`}`;
  terminal.note(`index ${index}, term ${term}, ${bytes} bytes${origin}`);
  if (timer !== null) {
    terminal.note("the entry fires a timer, whose command is in the state");
    terminal.out(JSON.stringify({ timer }));
  } else if (command === undefined) {
    terminal.note(
      isComplete
        ? "the entry is not JSON, so it is printed in base64"
        : `only the first ${data.length} bytes were logged, and are printed in base64`,
    );
    terminal.out(base64);
  } else {
    terminal.out(JSON.stringify(command));
  }
  return EXIT_CODE.ok;
}

/** One member's log is enough, so a log that cannot be read matters only if no other has it. */
async function findRecord(
  logs: MemberLogs,
): Promise<{ readonly member: string; readonly record: EntryRecord }> {
  let unread: Error | null = null;
  for (const member of logs.members) {
    try {
      const record = findEntryRecord(await logs.read(member));
      if (record !== null) {
        return { member, record };
      }
    } catch (error) {
      if (!(error instanceof CliError || error instanceof HostError)) {
        throw error;
      }
      unread ??= error;
    }
  }
  throw (
    unread ??
    new CliError(
      `no member of ${logs.cluster} reports a command that stops it; if members have just begun to fail, try again after their second restart`,
      EXIT_CODE.failure,
    )
  );
}

function unseal({ index, sealed }: EntryRecord, tokens: readonly string[]): Buffer {
  let cause: unknown;
  for (const token of tokens) {
    try {
      return unsealEntry(sealed, token);
    } catch (error) {
      cause = error;
    }
  }
  throw new CliError(
    `the command at index ${index} was logged with another admin token: try again after the member's next restart`,
    EXIT_CODE.configuration,
    { cause },
  );
}
