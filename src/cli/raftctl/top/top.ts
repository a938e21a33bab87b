import { HostError } from "../../../operator/crd/host-error.ts";
import { EXIT_CODE, type ExitCode } from "../../exit-codes.ts";
import { CliError } from "../shell/cli-error.ts";
import { type Command, integerIn, secondsOption, usage } from "../shell/command-line.ts";
import type { CommandContext } from "../shell/context.ts";
import { LiveScreen } from "../shell/live-screen.ts";
import { pause } from "../../../utils/pause.ts";
import type { Screen } from "../shell/terminal.ts";
import { fit } from "../status/member-table.ts";
import { clockTime } from "../status/status.ts";
import { drawTable } from "./draw-table.ts";
import { SORT_FIELDS, type SortField } from "./merge-usage.ts";
import { UsageReader, type UsageRequest } from "./usage-reader.ts";
import { usageTables } from "./usage-tables.ts";

const PRINTED_ROWS = 20;
/** The lines of a screen that hold no rows: the title, headings, notes and empty lines. */
const OTHER_LINES = 9;
const PROGRESS_MS = 2000;

/** Runs `raftctl top`. It updates a terminal until Ctrl-C, and otherwise prints once. */
export async function top(context: CommandContext): Promise<ExitCode> {
  const { command, terminal, clock, signal } = context;
  const seconds = secondsOption(command, "interval", { max: 60, otherwise: 2 });
  const request = {
    seconds,
    tenant: command.values.get("tenant") ?? "",
    sort: sortOf(command),
    signal,
  };
  const reader = new UsageReader(context);
  const isJson = command.flags.has("json");
  const rowsMax = rowsOf(command, isJson ? Number.POSITIVE_INFINITY : PRINTED_ROWS);
  if (terminal.screen !== null && !isJson) {
    await showLive(terminal.screen, { reader, request, command });
    return EXIT_CODE.ok;
  }
  let notedMs = clock.now() + seconds * 1000;
  const onCounting = (rows: number): void => {
    if (clock.now() - notedMs >= PROGRESS_MS) {
      notedMs = clock.now();
      terminal.note(
        `counting the stored data: ${rows.toLocaleString("en")} keys and changes so far`,
      );
    }
  };
  const view = await reader.read({ ...request, onCounting });
  const { users, prefixes, problems } = view;
  terminal.out(
    isJson
      ? JSON.stringify({
          seconds,
          users: users.slice(0, rowsMax),
          prefixes: prefixes.slice(0, rowsMax),
          countedSecondsAgo: view.countedSecondsAgo,
          problems,
        })
      : usageTables(view, rowsMax)
          .map((table) => drawTable(table, Infinity).join("\n"))
          .join("\n\n"),
  );
  problems.forEach((problem) => terminal.note(`the figures are incomplete: ${problem}`));
  return problems.length === 0 ? EXIT_CODE.ok : EXIT_CODE.unavailable;
}

/** Only a failure of the first reading ends the command, because a later one may be temporary. */
async function showLive(
  screen: Screen,
  {
    reader,
    request,
    command,
  }: { readonly reader: UsageReader; readonly request: UsageRequest; readonly command: Command },
): Promise<void> {
  const { signal, seconds } = request;
  using live = new LiveScreen({ screen });
  const draw = (lines: readonly string[]): void =>
    live.draw(lines.map((line) => fit(line, screen.columns - 1)));
  draw([`measuring for ${seconds} s`]);
  for (let isFirst = true; !signal.aborted; isFirst = false) {
    try {
      const view = await reader.read(request);
      const free = Math.max(2, screen.rows - OTHER_LINES - view.problems.length);
      const rowsMax = rowsOf(command, Math.max(Math.floor(free / 2), free - view.users.length));
      draw([
        `${clockTime()} usage during the last ${seconds} s`,
        ...view.problems.map((problem) => `incomplete: ${problem}`),
        ...usageTables(view, rowsMax).flatMap((table) => [
          "",
          ...drawTable(table, screen.columns - 1),
        ]),
      ]);
    } catch (error) {
      if (signal.aborted) {
        return;
      }
      if (isFirst || !(error instanceof CliError || error instanceof HostError)) {
        throw error;
      }
      draw([`${clockTime()} ${error.message}`]);
      await pause(seconds * 1000, signal);
    }
  }
}

function rowsOf(command: Command, otherwise: number): number {
  return integerIn(command, "limit", { min: 1, max: 10_000, otherwise });
}

function sortOf({ values }: Command): SortField | null {
  const name = values.get("sort");
  const field = Object.entries(SORT_FIELDS).find(([known]) => known === name?.toLowerCase())?.[1];
  if (name !== undefined && field === undefined) {
    throw usage(
      `--sort must be one of ${Object.keys(SORT_FIELDS).join(", ")}, found ${JSON.stringify(name)}`,
    );
  }
  return field ?? null;
}
