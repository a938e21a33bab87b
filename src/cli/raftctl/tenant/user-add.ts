import { KvClient, type KvClientOptions } from "../../../etcd-client/kv-client.ts";
import { decodeUtf8 } from "../../../utils/printable-bytes.ts";
import { EXIT_CODE, type ExitCode } from "../../exit-codes.ts";
import { clientTarget } from "../connect/client-target.ts";
import { usage } from "../shell/command-line.ts";
import type { CommandContext } from "../shell/context.ts";
import { readTokenFile } from "../status/node-answers.ts";
import { OWN_OPTIONS, worded } from "../connect/failure-texts.ts";

const ROOT = "root";
/** A cluster that has no user yet accepts only the admin token. */
const ADVICE = { ...OWN_OPTIONS, login: "with --admin-token-file FILE, or with --login" };

/** Runs `raftctl user add`. It exists because etcdctl cannot send the admin token. */
export async function userAdd(context: CommandContext): Promise<ExitCode> {
  const { command, terminal } = context;
  const [name = ""] = command.arguments;
  if (name === "") {
    throw usage("USER must be a name, found an empty text");
  }
  const options = await optionsOf(context);
  const password = await readPassword(context);
  const roles = name === ROOT ? [ROOT] : [];
  await new KvClient(options).addUser({ name, password }, roles).catch((error: unknown) => {
    throw worded(error, ADVICE);
  });
  const rights = name === ROOT ? "has all rights" : "has no rights until etcdctl grants it a role";
  terminal.out(
    command.flags.has("json") ? JSON.stringify({ name, roles }) : `${name} is added, and ${rights}`,
  );
  return EXIT_CODE.ok;
}

async function optionsOf(context: CommandContext): Promise<KvClientOptions> {
  const { values } = context.command;
  const path = values.get("admin-token-file");
  if (path !== undefined && !values.has("endpoint") && !values.has("endpoints")) {
    throw usage("--admin-token-file is for --endpoint, which is missing");
  }
  const { options } = await clientTarget(context);
  return path === undefined
    ? options
    : { ...options, login: null, token: await readTokenFile(path) };
}

/** Other accounts can read a process's arguments, and a terminal would show what is typed. */
async function readPassword({ terminal, signal }: CommandContext): Promise<string> {
  if (terminal.inputIsTerminal) {
    throw usage("the password is read from standard input: add <FILE to the command");
  }
  const password = decodeUtf8(await terminal.readInput(signal))?.replace(/\r?\n$/, "");
  if (password === undefined || password.includes("\n")) {
    throw usage("the password on standard input must be one line of UTF-8 text");
  }
  if (password === "") {
    throw usage("the password is read from standard input, which is empty");
  }
  return password;
}
