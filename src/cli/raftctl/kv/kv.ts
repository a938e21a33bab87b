import { EXIT_CODE, type ExitCode } from "../../exit-codes.ts";
import { clientTarget } from "../connect/client-target.ts";
import { integerIn, usage } from "../shell/command-line.ts";
import type { Command } from "../shell/command-line.ts";
import type { CommandContext } from "../shell/context.ts";
import { KvClient } from "../../../etcd-client/kv-client.ts";
import type { KeyValueRow } from "../../../etcd-client/kv-client.ts";
import { explainingSpace, type KvTarget } from "./kv-space.ts";
import { decodeUtf8, escapeUnprintable } from "../../../utils/printable-bytes.ts";
import { readStandardInput } from "../shell/standard-input.ts";
import type { Terminal } from "../shell/terminal.ts";

const LIMIT_DEFAULT = 1000;
const VALUE = { what: "value", verb: "store", done: "stored" };

export async function kvPut(context: CommandContext): Promise<ExitCode> {
  const { command, terminal } = context;
  const [key = "", value] = command.arguments;
  requireKey(key);
  const target = await kvTarget(context);
  const bytes = value === undefined ? await readStandardInput(context, VALUE) : Buffer.from(value);
  const revision = await explainingSpace(context, target, (client) =>
    client.put(Buffer.from(key), bytes),
  );
  terminal.out(command.flags.has("json") ? JSON.stringify({ revision }) : "OK");
  return EXIT_CODE.ok;
}

export async function kvGet(context: CommandContext): Promise<ExitCode> {
  const { command, terminal } = context;
  const { flags } = command;
  const [key = ""] = command.arguments;
  const prefix = flags.has("prefix");
  if (!prefix) {
    requireKey(key);
  }
  requireOneForm(flags);
  const limit = integerIn(command, "limit", {
    min: 1,
    max: 100_000,
    otherwise: LIMIT_DEFAULT,
  });
  const client = await kvClient(context);
  const rows = await client.get({
    key: Buffer.from(key),
    prefix,
    limit,
    serializable: flags.has("serializable"),
    keysOnly: flags.has("keys-only"),
  });
  if (flags.has("json")) {
    terminal.out(JSON.stringify(rows.map((row) => rowToJson(row, flags.has("keys-only")))));
  } else {
    printRows(terminal, rows, flags);
  }
  if (rows.length === 0 && !prefix) {
    terminal.note(`key ${JSON.stringify(key)} does not exist`);
    return EXIT_CODE.failure;
  }
  if (prefix && rows.length === limit) {
    terminal.note(`only the first ${limit} keys are shown: there may be more, see --limit`);
  }
  return EXIT_CODE.ok;
}

/** @throws CliError if the options request two output formats. */
export function requireOneForm(flags: Command["flags"]): void {
  const forms = (["raw", "json", "keys-only", "print-value-only"] as const).filter((form) =>
    flags.has(form),
  );
  const [first, second] = forms;
  if (second !== undefined && forms.join() !== "json,keys-only") {
    throw usage(`--${first} and --${second} exclude each other: give one of them`);
  }
  if (flags.has("raw") && flags.has("prefix")) {
    throw usage("--raw prints the bytes of one value: omit --prefix, or use --json");
  }
}

export async function kvDelete(context: CommandContext): Promise<ExitCode> {
  const { command, terminal } = context;
  const [key = ""] = command.arguments;
  const prefix = command.flags.has("prefix");
  requireKey(key);
  const deleted = await explainingSpace(context, await kvTarget(context), (client) =>
    client.delete(Buffer.from(key), { prefix }),
  );
  terminal.out(command.flags.has("json") ? JSON.stringify({ deleted }) : String(deleted));
  return EXIT_CODE.ok;
}

/** @throws CliError if it is not clear which cluster is meant, or if it is not running. */
export async function kvClient(context: CommandContext): Promise<KvClient> {
  return (await kvTarget(context)).client;
}

export async function kvTarget(context: CommandContext): Promise<KvTarget> {
  const { options, cluster } = await clientTarget(context);
  return { client: new KvClient(options), cluster };
}

export function requireKey(key: string): void {
  if (key === "") {
    throw usage("KEY must not be empty");
  }
}

/**
 * Prints the result of a read. A single key's value is printed as its bytes and a line end. With
 * `--prefix`, each row is printed as key, tab, value.
 */
export function printRows(
  terminal: Terminal,
  rows: readonly KeyValueRow[],
  flags: Command["flags"],
): void {
  if (flags.has("raw")) {
    for (const { value } of rows) {
      terminal.outBytes(value);
    }
    return;
  }
  let escaped = false;
  const shown = (bytes: Uint8Array): Uint8Array => {
    const text = terminal.outputIsTerminal === true ? escapeUnprintable(bytes) : null;
    escaped ||= text !== null;
    return text === null ? bytes : Buffer.from(text);
  };
  const valueOnly = !flags.has("prefix") || flags.has("print-value-only");
  for (const { key, value } of rows) {
    const parts = valueOnly ? [shown(value)] : [shown(key), Buffer.from("\t"), shown(value)];
    const line = flags.has("keys-only") ? [shown(key)] : parts;
    terminal.outBytes(Buffer.concat([...line, Buffer.from("\n")]));
  }
  if (escaped) {
    terminal.note(
      "bytes that are not text are shown as \\xNN: --raw prints a value unchanged, for a file or another program",
    );
  }
}

/**
 * Converts a key and its value to the JSON that `--json` prints. Bytes that are not UTF-8 are
 * encoded as base64 under `keyBase64` or `valueBase64`, so that nothing is changed silently.
 */
export function rowToJson(
  { key, value, modRevision }: KeyValueRow,
  keysOnly: boolean,
): Readonly<Record<string, unknown>> {
  return { ...field("key", key), ...(keysOnly ? {} : field("value", value)), modRevision };
}

export function field(name: string, bytes: Uint8Array): Readonly<Record<string, string>> {
  const text = decodeUtf8(bytes);
  return text === null
    ? { [`${name}Base64`]: Buffer.from(bytes).toString("base64") }
    : { [name]: text };
}
