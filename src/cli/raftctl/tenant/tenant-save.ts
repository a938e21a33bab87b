import type { Snapshot } from "../../../snapshot-files/snapshot.ts";
import { saveTenantFile, tenantSnapshot } from "../../../snapshot-files/tenant-snapshot.ts";
import { EXIT_CODE, type ExitCode } from "../../exit-codes.ts";
import { notesOf } from "../connect/failure-texts.ts";
import type { CommandContext } from "../shell/context.ts";
import { progressNotes } from "../shell/progress-notes.ts";
import { SnapshotOutput } from "../snapshot/snapshot-output.ts";
import { asCliError, describeSnapshot } from "../snapshot/snapshot-status.ts";
import { TenantClient } from "../../../key-restore/tenant-client.ts";
import { tenantTarget } from "./tenant-target.ts";

/**
 * Runs `raftctl tenant save`. The file is an ordinary snapshot, so it can also be restored as a
 * separate cluster for the tenant.
 */
export async function tenantSave(context: CommandContext): Promise<ExitCode> {
  const { command, signal } = context;
  const [name = "", path = ""] = command.arguments;
  try {
    using output = await SnapshotOutput.open(context, path, { replaces: true });
    const parent = command.values.get("data-dir") ?? output.scratchFolder;
    const saved = await withSnapshotOf(context, name, (snapshot) =>
      saveTenantFile({ snapshot, parent, signal, tenant: name.slice(0, 200) }, (pieces) =>
        output.save(pieces),
      ),
    );
    describeSnapshot(context, { path, saved, print: output.print });
    return EXIT_CODE.ok;
  } catch (error) {
    throw asCliError(error, path);
  }
}

/**
 * Calls `save` with a snapshot of one tenant's keys. If the member fails while `save` reads, `save`
 * is called again with a snapshot from another member.
 */
export async function withSnapshotOf<Result>(
  context: CommandContext,
  name: string,
  save: (snapshot: Snapshot) => Promise<Result>,
): Promise<Result> {
  const progress = progressNotes(context);
  const options = await tenantTarget(context, name);
  const { startingOver } = notesOf(context);
  return await TenantClient.readAnywhere({ options, startingOver }, name, async (tenant) => {
    const tenantIdentity = await tenant.identity();
    const state = await tenant.state((keys) => progress(`read ${keys} keys`));
    return await save({ ...tenantSnapshot(state), tenantIdentity });
  });
}
