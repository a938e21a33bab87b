import { readFile } from "node:fs/promises";
import { RaftClientError } from "../../../client/client-error.ts";
import { MemberClient } from "../../../client/member-client.ts";
import type { RaftClient } from "../../../client/types.ts";
import { errorCode, errorText } from "../../../utils/thrown.ts";
import { EXIT_CODE, type ExitCode } from "../../exit-codes.ts";
import { CliError } from "../shell/cli-error.ts";
import { clientTarget } from "../connect/client-target.ts";
import { usage } from "../shell/command-line.ts";
import { type CommandContext, hintLine } from "../shell/context.ts";
import { field, printRows, requireOneForm } from "./kv.ts";
import { KvClient } from "../../../etcd-client/kv-client.ts";
import { readStandardInput } from "../shell/standard-input.ts";
import { describeJsonMistake, withoutByteOrderMark } from "../../../utils/json-text.ts";

const COMMAND = { what: "command", verb: "send", done: "sent" };
const REQUEST = { what: "request", verb: "send", done: "sent" };
const EMPTY = new Uint8Array();
/** A member cannot say where the mistake is, because all releases must give the same text. */
const NOT_JSON = /^a (?:command|query) must be JSON|^the JSON is not valid UTF-8/;

/** Runs `raftctl propose`, which sends a command to a custom state machine. */
export async function propose(context: CommandContext): Promise<ExitCode> {
  const command =
    (await givenBytes(context, COMMAND, context.command.arguments[0])) ??
    (await readStandardInput(context, COMMAND));
  if (command.length === 0) {
    throw new CliError("the command is empty", EXIT_CODE.configuration);
  }
  return await ask(context, { instead: "kv put", bytes: command }, (client, bytes, limits) =>
    client.propose(bytes, limits),
  );
}

/** Runs `raftctl query`, which reads from a custom state machine. */
export async function query(context: CommandContext): Promise<ExitCode> {
  const request = (await givenBytes(context, REQUEST, context.command.arguments[0])) ?? EMPTY;
  const serializable = context.command.flags.has("serializable");
  return await ask(context, { instead: "kv get", bytes: request }, (client, bytes, limits) =>
    client.query(bytes, { ...limits, serializable }),
  );
}

/**
 * Returns the bytes to send, from the argument or from `--file`, or null if neither is given.
 * @throws CliError
 */
export async function givenBytes(
  context: CommandContext,
  words: typeof COMMAND,
  text: string | undefined,
): Promise<Uint8Array | null> {
  const { command } = context;
  const path = command.values.get("file");
  if (path === undefined) {
    return text === undefined ? null : Buffer.from(text);
  }
  if (text !== undefined) {
    throw usage(`the ${words.what} and --file exclude each other: give one of them`);
  }
  if (path === "-") {
    return await readStandardInput(context, words);
  }
  try {
    return await readFile(path);
  } catch (error) {
    const reason = errorCode(error) === "ENOENT" ? `no file ${path}` : errorText(error);
    throw new CliError(`--file: ${reason}`, EXIT_CODE.configuration, { cause: error });
  }
}

/**
 * Sends one request to a custom state machine and prints the response. `instead` is the command to
 * suggest if the cluster turns out to be a key-value store.
 */
async function ask(
  context: CommandContext,
  { instead, bytes }: { readonly instead: string; readonly bytes: Uint8Array },
  request: (
    client: RaftClient,
    bytes: Uint8Array,
    limits: { readonly signal: AbortSignal },
  ) => Promise<Uint8Array>,
): Promise<ExitCode> {
  const { command, terminal, signal } = context;
  requireOneForm(command.flags);
  using client = await connectTo(context, instead);
  let result: Uint8Array;
  try {
    result = await request(client, withoutByteOrderMark(bytes), { signal });
  } catch (error) {
    if (!(error instanceof RaftClientError)) {
      throw error;
    }
    const mistake = NOT_JSON.test(error.message) ? describeJsonMistake(bytes) : null;
    const text = Buffer.from(bytes.subarray(0, 200)).toString();
    const hint = /^[a-z]\w*$/i.test(text)
      ? `\nto call it by its name, run ${hintLine(context, `call ${text}`)}`
      : "";
    throw mistake === null
      ? toCliError(error, signal)
      : new CliError(`${error.message}: ${mistake}${hint}`, EXIT_CODE.failure, { cause: error });
  }
  if (command.flags.has("json")) {
    terminal.out(JSON.stringify(field("result", result)));
  } else {
    printRows(terminal, [{ key: EMPTY, value: result, modRevision: 0 }], command.flags);
  }
  return EXIT_CODE.ok;
}

/** @throws CliError that suggests `instead` if the cluster is a key-value store. */
export async function connectTo(context: CommandContext, instead: string): Promise<MemberClient> {
  const { options } = await clientTarget(context);
  const endMs = performance.now() + options.timeoutMs;
  if (await new KvClient(options).hasKeys()) {
    throw new CliError(
      `the cluster runs the key-value store, not a custom state machine: use ${hintLine(context, instead)}`,
      EXIT_CODE.failure,
    );
  }
  if (options.login !== undefined) {
    throw usage(
      "a custom state machine has no passwords: use --cert and --key instead of --login or ETCDCTL_USER",
    );
  }
  return new MemberClient({
    endpoints: options.endpoints,
    security: options.security ?? null,
    token: options.token,
    timeoutMs: Math.max(1, Math.ceil(endMs - performance.now())),
    inFlightMax: 1,
    pendingBytesMax: Infinity,
  });
}

/**
 * Converts the error of a request to a custom state machine into the error that ends the command. A
 * request that the user interrupted and that had no effect is not a failure, so the abort signal's
 * reason is returned for it.
 */
export function toCliError(error: RaftClientError, signal: AbortSignal): unknown {
  if (error.outcome === "unknown") {
    return new CliError(`${error.message}: read before you write again`, EXIT_CODE.temporary, {
      cause: error,
    });
  }
  if (signal.aborted) {
    return signal.reason;
  }
  const isAway = error.code === "UNAVAILABLE" || error.code === "DEADLINE_EXCEEDED";
  const exitCode = isAway ? EXIT_CODE.unavailable : EXIT_CODE.failure;
  return new CliError(error.message, exitCode, { cause: error });
}
