import { RaftClientError } from "../../../client/client-error.ts";
import { callsOf } from "../../../client/create-client.ts";
import type { MemberClient } from "../../../client/member-client.ts";
import { whyNotIdempotencyKey } from "../../../utils/idempotency-key.ts";
import { callWithJson } from "../../../utils/call-json.ts";
import { describeJsonMistake, withoutByteOrderMark } from "../../../utils/json-text.ts";
import { EXIT_CODE, type ExitCode } from "../../exit-codes.ts";
import { CliError } from "../shell/cli-error.ts";
import { usage } from "../shell/command-line.ts";
import { type CommandContext, hintLine } from "../shell/context.ts";
import { connectTo, givenBytes, toCliError } from "./own-state-machine.ts";

const INPUT = { what: "input", verb: "send", done: "sent" };

/** Runs `raftctl call`, which calls a command or a query of a definition by its name. */
export async function call(context: CommandContext): Promise<ExitCode> {
  const { command, terminal, signal } = context;
  const [name = "", text] = command.arguments;
  const input = checkedInput(await givenBytes(context, INPUT, text));
  // Standard input may belong to a surrounding script and may never end, so it is only read on
  // request. The note is left out where it would end up in a result that a script parses.
  if (input === null && terminal.mayHaveInput?.() === true && terminal.mixesOutputs?.() !== true) {
    terminal.note(`calling ${name} without input: add -f - to read it from standard input`);
  }
  const idempotencyKey = command.values.get("idempotency-key");
  const problem = whyNotIdempotencyKey(idempotencyKey);
  if (problem !== null) {
    throw usage(problem);
  }
  using client = await connectTo(context, "kv get");
  const print = (result: Uint8Array): void => terminal.out(Buffer.from(result).toString());
  try {
    const kind = await kindOf(name, client, context);
    const unfit = (kind === "query" ? ["idempotency-key"] : ["watch", "serializable"]).find(
      (option) => [...command.flags, ...command.values.keys()].some((given) => given === option),
    );
    if (unfit !== undefined) {
      throw usage(`${name} is a ${kind}, so it does not take --${unfit}`);
    }
    const data = callWithJson({ [kind]: name, idempotencyKey }, input);
    if (kind === "command") {
      print(await callsOf(client).propose(data, { idempotencyKey, signal }));
    } else if (command.flags.has("watch")) {
      for await (const result of client.watch(data, { signal })) {
        print(result);
        await terminal.drained?.(signal);
      }
    } else {
      print(await client.query(data, { signal, serializable: command.flags.has("serializable") }));
    }
  } catch (error) {
    if (error instanceof RaftClientError && error.outcome === "done") {
      terminal.note(error.message);
    } else if (!(command.flags.has("watch") && signal.aborted)) {
      throw error instanceof RaftClientError ? toCliError(error, signal) : error;
    }
  }
  return EXIT_CODE.ok;
}

function checkedInput(given: Uint8Array | null): Uint8Array | null {
  const input = given && withoutByteOrderMark(given);
  const mistake = input && describeJsonMistake(input);
  if (mistake !== null) {
    throw usage(`the input must be JSON, in which a string is written like '"text"': ${mistake}`);
  }
  return input;
}

async function kindOf(
  name: string,
  client: MemberClient,
  context: CommandContext,
): Promise<"command" | "query"> {
  const { command, signal } = context;
  const { commands, queries } = await client.listCalls({ signal }).catch((error: unknown) => {
    throw error instanceof RaftClientError && error.code === "UNIMPLEMENTED"
      ? new CliError(
          `the state machine is not from defineStateMachine, or the members run a release before 0.7.0: use ${hintLine(context, "propose")} or ${hintLine(context, "query")}`,
          EXIT_CODE.failure,
          { cause: error },
        )
      : error;
  });
  const wanted = command.values.get("kind");
  const [kind, other] = (["command", "query"] as const).filter(
    (one) => (one === "command" ? commands : queries).includes(name) && (wanted ?? one) === one,
  );
  if (kind === undefined) {
    const listed = (names: readonly string[]): string => names.join(", ") || "none";
    throw usage(
      `there is no ${wanted ?? "command or query"} ${JSON.stringify(name)}\ncommands: ${listed(commands)}\nqueries: ${listed(queries)}`,
    );
  }
  if (other !== undefined && !command.flags.has("watch")) {
    throw usage(`${name} is both a command and a query: add --kind command or --kind query`);
  }
  return other ?? kind;
}
