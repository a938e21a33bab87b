import { EXIT_CODE, type ExitCode } from "../../exit-codes.ts";
import type { CommandContext } from "../shell/context.ts";
import { SnapshotOutput } from "../snapshot/snapshot-output.ts";
import { asCliError } from "../snapshot/snapshot-status.ts";
import { withSnapshotOf } from "./tenant-save.ts";

export async function tenantExport(context: CommandContext): Promise<ExitCode> {
  const { command } = context;
  const [name = "", path = ""] = command.arguments;
  try {
    using output = await SnapshotOutput.open(context, path, { replaces: false });
    const revision = await withSnapshotOf(context, name, async (snapshot) => {
      await output.export(snapshot);
      return snapshot.revision;
    });
    output.print(
      command.flags.has("json")
        ? JSON.stringify({ path, revision })
        : `${path} is a snapshot of an etcd with the keys of ${name} at revision ${revision}`,
    );
    return EXIT_CODE.ok;
  } catch (error) {
    throw asCliError(error, path);
  }
}
