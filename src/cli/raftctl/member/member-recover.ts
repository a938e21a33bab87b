import { randomUUID } from "node:crypto";
import { recoverVolume } from "../../../process/identity/recovered-volume.ts";
import { EXIT_CODE, type ExitCode } from "../../exit-codes.ts";
import { usage } from "../shell/command-line.ts";
import { confirm } from "../shell/confirm.ts";
import type { CommandContext } from "../shell/context.ts";
import { asCliError } from "../snapshot/snapshot-status.ts";
import { resultLine } from "../shell/result.ts";

/**
 * Runs `raftctl member recover`, which turns the volume of a stopped node into a new cluster with
 * one member.
 */
export async function memberRecover(context: CommandContext): Promise<ExitCode> {
  const { command, terminal } = context;
  const dataDir = command.values.get("data-dir");
  if (dataDir === undefined) {
    throw usage("member recover needs --data-dir DIR, the volume of a node that does not run");
  }
  let recovered: string | null = null;
  try {
    await recoverVolume(dataDir, async (found) => {
      const { nodeId, clusterId, lastIndex, others } = found;
      terminal.note(
        `node ${nodeId} of cluster ${clusterId} has the log up to index ${lastIndex}; what only other members have will be lost`,
      );
      for (const other of others) {
        terminal.note(`never start again: ${other}`);
      }
      recovered = (await confirm(context, `Make node ${nodeId} a new cluster of one member?`))
        ? randomUUID()
        : null;
      return recovered;
    });
  } catch (error) {
    throw asCliError(error, dataDir);
  }
  if (recovered === null) {
    terminal.out(resultLine(context, "nothing was changed", { dataDir, recovered: false }));
    return EXIT_CODE.failure;
  }
  const clusterID = String(recovered);
  const sentence = `${dataDir} is now the only member of the new cluster ${clusterID}`;
  terminal.out(resultLine(context, sentence, { dataDir, recovered: true, clusterID }));
  return EXIT_CODE.ok;
}
