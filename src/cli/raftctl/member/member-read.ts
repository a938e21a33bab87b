import { Buffer } from "node:buffer";
import { EXIT_CODE, type ExitCode } from "../../exit-codes.ts";
import { CliError } from "../shell/cli-error.ts";
import { timeoutSeconds, usage } from "../shell/command-line.ts";
import type { CommandContext } from "../shell/context.ts";
import { KvClient } from "../../../etcd-client/kv-client.ts";
import { printRows, rowToJson } from "../kv/kv.ts";
import type { AdminEndpoint } from "../clusters/local-clusters.ts";
import { askedOf, requirePods } from "../status/node-answers.ts";

/** The number of keys that are read in one request. It is small because values may be large. */
const PAGE_KEYS = 100;

/**
 * Runs `raftctl member read`, which prints all data of a member that was taken out of service
 * because its state differs from the majority's. Reading page by page is consistent, because such a
 * member's state no longer changes. `--timeout` applies to each page.
 */
export async function memberRead(context: CommandContext): Promise<ExitCode> {
  const { command, terminal, signal } = context;
  const {
    address,
    token,
    security = null,
  } = chooseEndpoint(command.arguments[0], requirePods(await askedOf(context)).endpoints);
  const client = new KvClient({
    endpoints: [address],
    timeoutMs: timeoutSeconds(command) * 1000,
    signal,
    token,
    security,
  });
  let from: Uint8Array = Uint8Array.of(0);
  let count = 0;
  for (;;) {
    const rows = await client.getFrom(from, PAGE_KEYS);
    if (command.flags.has("json")) {
      for (const row of rows) {
        terminal.out(JSON.stringify(rowToJson(row, false)));
      }
    } else {
      printRows(terminal, rows, new Set([...command.flags, "prefix"]));
    }
    await terminal.drained?.(signal);
    count += rows.length;
    const last = rows.at(-1);
    if (last === undefined || rows.length < PAGE_KEYS) {
      terminal.note(`${count} keys`);
      return EXIT_CODE.ok;
    }
    from = Buffer.concat([last.key, Uint8Array.of(0)]);
  }
}

function chooseEndpoint(
  name: string | undefined,
  endpoints: readonly AdminEndpoint[],
): AdminEndpoint {
  const [only, another] = endpoints;
  const found = name === undefined ? only : endpoints.find((endpoint) => endpoint.name === name);
  const names = endpoints.map((endpoint) => endpoint.name).join(", ");
  if (found === undefined) {
    throw new CliError(
      `no member ${JSON.stringify(name)}: choose from ${names}`,
      EXIT_CODE.failure,
    );
  }
  if (name === undefined && another !== undefined) {
    throw usage(`member read needs the name of one member: ${names}`);
  }
  return found;
}
