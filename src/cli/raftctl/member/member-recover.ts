import { randomUUID } from "node:crypto";
import { recoverVolume, type SurvivingVolume } from "../../../process/identity/recovered-volume.ts";
import { EXIT_CODE, type ExitCode } from "../../exit-codes.ts";
import { usage } from "../shell/command-line.ts";
import { confirm } from "../shell/confirm.ts";
import type { CommandContext } from "../shell/context.ts";
import { asCliError } from "../snapshot/snapshot-status.ts";
import { resultLine } from "../shell/result.ts";
import { KEPT_ON_REQUEST, revisionNotes, type RevisionOutlook } from "./recovery-notes.ts";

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
  let revisionRaised = false;
  const keepsRevision = command.flags.has("keep-revision");
  try {
    const decide = async (found: SurvivingVolume): Promise<string | null> => {
      const { nodeId, clusterId, lastIndex, others } = found;
      terminal.note(
        `node ${nodeId} of cluster ${clusterId} has the log up to index ${lastIndex}; what only other members have will be lost`,
      );
      for (const other of others) {
        terminal.note(`never start again: ${other}`);
      }
      const outlook = keepsRevision ? KEPT_ON_REQUEST : outlookOf(found);
      for (const note of revisionNotes(outlook)) {
        terminal.note(note);
      }
      revisionRaised = outlook.kind === "raised";
      recovered = (await confirm(context, `Make node ${nodeId} a new cluster of one member?`))
        ? randomUUID()
        : null;
      return recovered;
    };
    await recoverVolume(dataDir, decide, { keepsRevision });
  } catch (error) {
    throw asCliError(error, dataDir);
  }
  if (recovered === null) {
    terminal.out(resultLine(context, "nothing was changed", { dataDir, recovered: false }));
    return EXIT_CODE.failure;
  }
  const clusterID = String(recovered);
  const sentence = `${dataDir} is now the only member of the new cluster ${clusterID}`;
  terminal.out(
    resultLine(context, sentence, { dataDir, recovered: true, clusterID, revisionRaised }),
  );
  return EXIT_CODE.ok;
}

function outlookOf({ keys }: SurvivingVolume): RevisionOutlook {
  if (keys === "none") {
    return { kind: "none" };
  }
  if (keys === "unknown") {
    const because =
      "the volume has the format of release 0.2.0 or older, or holds a custom state machine, which has no revisions";
    return { kind: "kept", because };
  }
  return { kind: keys === "open" ? "raised" : "closed" };
}
