import { toSharedHold } from "../../../api/holds/hold-messages.ts";
import { unless } from "../../../etcd-client/call-failure.ts";
import { HOLDS } from "../../../gen/methods.ts";
import { RPC_CODE } from "../../../grpc/rpc-error.ts";
import { heldRevision } from "../../../model/history-holds.ts";
import { EXIT_CODE, type ExitCode } from "../../exit-codes.ts";
import { CliError } from "../shell/cli-error.ts";
import type { CommandContext } from "../shell/context.ts";
import { table } from "../shell/terminal.ts";
import { kvClient } from "./kv.ts";

const HEADINGS = ["NAME", "HOST", "REVISION", "BEHIND", "LAST SEEN"];

/** Runs `raftctl kv holds`, which lists the readers that compaction waits for, or releases one. */
export async function kvHolds(context: CommandContext): Promise<ExitCode> {
  const { command, terminal } = context;
  const isJson = command.flags.has("json");
  const name = command.values.get("release");
  using member = await (await kvClient(context)).open();
  if (name !== undefined) {
    if (!(await supported(member.call(HOLDS.Release, { name }))).wasHeld) {
      throw new CliError(`there is no hold ${JSON.stringify(name)}`, EXIT_CODE.failure);
    }
    terminal.out(isJson ? JSON.stringify({ released: name }) : `released ${name}`);
    return EXIT_CODE.ok;
  }
  const listed = await supported(member.call(HOLDS.List, {}));
  const holds = listed.holds.map(toSharedHold).map((hold) => {
    const revision = heldRevision(hold, listed.compactedRevision - listed.unsweptRevisions);
    return {
      name: hold.name,
      host: hold.host,
      revision,
      revisionsBehind: revision === null ? null : Math.max(0, listed.revision - revision),
      silentSeconds: Math.floor(hold.ageMs / 1000),
    };
  });
  const rows = holds.map((hold) => [
    hold.name,
    hold.host,
    `${hold.revision ?? "compacted"}`,
    `${hold.revisionsBehind ?? "-"}`,
    `${hold.silentSeconds} s ago`,
  ]);
  const text = rows.length === 0 ? ["no reader holds the history"] : table([HEADINGS, ...rows]);
  terminal.out(isJson ? JSON.stringify({ holds }) : text.join("\n"));
  return EXIT_CODE.ok;
}

async function supported<Response>(call: Promise<Response>): Promise<Response> {
  const response = await unless([RPC_CODE.UNIMPLEMENTED], call);
  if (response === null) {
    throw new CliError(
      "the server has no holds: it is an etcd, or runs a custom state machine or a release before 0.7.0",
      EXIT_CODE.failure,
    );
  }
  return response;
}
