import { ROWS } from "../../../gen/methods.ts";
import type { raft } from "../../../gen/proto.js";
import { RPC_CODE } from "../../../grpc/rpc-error.ts";
import { type ClientMethod, isCallError } from "../../../grpc/unary-client.ts";
import { AdminError, call } from "../../../operator/admin/admin-client.ts";
import { valueAt } from "../../../utils/json.ts";
import { EXIT_CODE, type ExitCode } from "../../exit-codes.ts";
import type { AdminEndpoint } from "../clusters/local-clusters.ts";
import { CliError } from "../shell/cli-error.ts";
import { timeoutSeconds, usage } from "../shell/command-line.ts";
import { confirm } from "../shell/confirm.ts";
import type { CommandContext } from "../shell/context.ts";
import { table } from "../shell/terminal.ts";
import { askedOf, explainFailure, requirePods } from "../status/node-answers.ts";

const HEADINGS = ["TIMER", "FAILED AT", "INPUT", "ERROR"];
const CHARACTERS_SHOWN = { input: 60, error: 120 };
const NOT_FOUND: number = RPC_CODE.NOT_FOUND;

interface FailedTimer {
  readonly name: string;
  readonly dueAt: string;
  readonly failedAt: string;
  readonly code: string;
  readonly message: string;
  /** This is the beginning of the timer's JSON if `isCut` is true. */
  readonly input: unknown;
  readonly isCut: boolean;
}

/** Runs `raftctl timers list`. */
export async function listTimers(context: CommandContext): Promise<ExitCode> {
  const { command, terminal } = context;
  const timers = await (await Timers.find(context)).list();
  const rows = timers.map(({ name, failedAt, input, message }) => [
    onOneLine(name),
    failedAt.replace(/\.\d+Z$/, "Z"),
    shortened(JSON.stringify(input), CHARACTERS_SHOWN.input),
    shortened(message, CHARACTERS_SHOWN.error),
  ]);
  const lines = rows.length === 0 ? ["no failed timer is kept"] : table([HEADINGS, ...rows]);
  for (const line of command.flags.has("json") ? [JSON.stringify({ timers })] : lines) {
    terminal.out(line);
  }
  return EXIT_CODE.ok;
}

export async function retryTimers(context: CommandContext): Promise<ExitCode> {
  return await resolve(context, { discard: false });
}

export async function discardTimers(context: CommandContext): Promise<ExitCode> {
  return await resolve(context, { discard: true });
}

async function resolve(
  context: CommandContext,
  { discard }: { readonly discard: boolean },
): Promise<ExitCode> {
  const { command, terminal } = context;
  const [given] = command.arguments;
  const isJson = command.flags.has("json");
  if ((given === undefined) !== command.flags.has("all")) {
    throw usage("give either the name of one timer or --all");
  }
  const timers = await Timers.find(context);
  const names = given === undefined ? (await timers.list()).map(({ name }) => name) : [given];
  const subject = given === undefined ? `${names.length} failed timers` : onOneLine(given);
  const question = `The work of ${subject} will never be done.`;
  if (discard && names.length > 0 && !(await confirm(context, question))) {
    throw new CliError("nothing was discarded", EXIT_CODE.failure);
  }
  const done = discard ? "discarded" : "ran";
  const results = [];
  for (const name of names) {
    const answer = await timers.ask(ROWS.ResolveTimer, { name, discard });
    const failure = answer?.failure || null;
    const outcome = answer === null ? "missing" : failure === null ? done : "failed";
    results.push({ name, outcome, ...(failure !== null && { message: failure }) });
    if (!isJson) {
      const text = {
        missing: "no such timer is kept",
        failed: `failed again: ${onOneLine(failure ?? "")}`,
      };
      terminal.out(
        `${onOneLine(name)}: ${outcome === "missing" || outcome === "failed" ? text[outcome] : done}`,
      );
    }
  }
  if (isJson || names.length === 0) {
    terminal.out(isJson ? JSON.stringify({ timers: results }) : "no failed timer is kept");
  }
  // One timer of a list may cancel another, which is then rightly missing.
  const wrong = given === undefined ? ["failed"] : ["failed", "missing"];
  return results.some(({ outcome }) => wrong.includes(outcome)) ? EXIT_CODE.failure : EXIT_CODE.ok;
}

/** Calls the first member that can serve, and stays with it. */
class Timers {
  readonly #context: CommandContext;
  #endpoints: readonly AdminEndpoint[];

  private constructor(context: CommandContext, endpoints: readonly AdminEndpoint[]) {
    this.#context = context;
    this.#endpoints = endpoints;
  }

  static async find(context: CommandContext): Promise<Timers> {
    return new Timers(context, requirePods(await askedOf(context)).endpoints);
  }

  /** Returns the timers in the order in which they were due. */
  async list(): Promise<readonly FailedTimer[]> {
    const timers: FailedTimer[] = [];
    for (;;) {
      const page = await this.ask(ROWS.ListFailedTimers, { after: timers.at(-1)?.name ?? "" });
      if (page === null || page.timers.length === 0) {
        return timers.toSorted((one, other) => Date.parse(one.dueAt) - Date.parse(other.dueAt));
      }
      timers.push(...page.timers.map(timerOf));
    }
  }

  /**
   * Returns null for NOT_FOUND.
   *
   * @throws CliError if no member can serve the call.
   */
  async ask<Request, Response>(
    method: ClientMethod<Request, Response>,
    request: NoInfer<Request>,
  ): Promise<Response | null> {
    const { command, signal } = this.#context;
    const limits = { deadlineMs: timeoutSeconds(command) * 1000, signal };
    const problems: string[] = [];
    let isRefused = false;
    for (const endpoint of this.#endpoints) {
      try {
        return await call(endpoint, method, request, limits);
      } catch (error) {
        if (!(error instanceof AdminError) || signal.aborted) {
          throw error;
        }
        if (isCallError(error.cause) && error.cause.code === NOT_FOUND) {
          return null;
        }
        isRefused ||= error.code !== "UNREACHABLE";
        problems.push(`${endpoint.name}: ${await explainFailure(error, endpoint)}`);
        this.#endpoints = [...this.#endpoints.filter((other) => other !== endpoint), endpoint];
      }
    }
    const exitCode = isRefused ? EXIT_CODE.failure : EXIT_CODE.unavailable;
    throw new CliError(
      `no member ${isRefused ? "has done it" : "has answered"}: ${problems.join("; ")}`,
      exitCode,
    );
  }
}

function timerOf(timer: raft.v1.FailedTimer.$Properties): FailedTimer {
  const [json, isCut] = [timer.command ?? "", timer.isCut === true];
  const whole: unknown = isCut ? json : JSON.parse(json);
  // The timer of a definition has its input beside its kind, which is also in its name.
  const isDefined = (timer.name ?? "").startsWith(`${String(valueAt(whole, "timer"))}/`);
  return {
    name: timer.name ?? "",
    dueAt: new Date(timer.dueMs ?? 0).toISOString(),
    failedAt: new Date(timer.failedMs ?? 0).toISOString(),
    code: timer.code ?? "",
    message: timer.message ?? "",
    input: isDefined ? (valueAt(whole, "input") ?? null) : whole,
    isCut,
  };
}

/** Quotes a text with control characters, so that it cannot pass for the line of another timer. */
function onOneLine(text: string): string {
  return /\p{Cc}/u.test(text) ? JSON.stringify(text) : text;
}

function shortened(text: string, length: number): string {
  const line = text.replaceAll(/\s+/g, " ");
  return line.length > length ? `${line.slice(0, length - 3).toWellFormed()}...` : line;
}
