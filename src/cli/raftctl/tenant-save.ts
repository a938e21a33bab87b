import { tmpdir } from "node:os";
import { dirname } from "node:path";
import { exportToEtcd } from "../../process/snapshots/etcd-export.ts";
import type { Snapshot } from "../../process/snapshots/snapshot.ts";
import { readSnapshotStream } from "../../process/snapshots/snapshot-stream.ts";
import { saveTenantFile, tenantSnapshot } from "../../process/snapshots/tenant-snapshot.ts";
import { EXIT_CODE, type ExitCode } from "../exit-codes.ts";
import { usage } from "./command-line.ts";
import type { CommandContext } from "./context.ts";
import { progressNotes } from "./progress-notes.ts";
import { saveObject } from "./save-backup.ts";
import { findDestination } from "./snapshot-destination.ts";
import { requireNew } from "./snapshot-export.ts";
import { saveFile } from "./snapshot-save.ts";
import { asCliError, describeSnapshot } from "./snapshot-status.ts";
import { TenantClient } from "./tenant-client.ts";

/** The file is an ordinary snapshot, so the tenant can also get a cluster of its own from it. */
export async function tenantSave(context: CommandContext): Promise<ExitCode> {
  const { command, signal } = context;
  const [name = "", path = ""] = command.arguments;
  if (path.endsWith("/")) {
    // Among a cluster's backups, it would be taken for one of them.
    throw usage(`${path} is a folder: give the name of a file, or s3://BUCKET/KEY`);
  }
  const object = await findDestination(context, path);
  const parent = command.values.get("data-dir") ?? (object === null ? dirname(path) : tmpdir());
  try {
    const saved = await withSnapshotOf(context, name, (snapshot) =>
      saveTenantFile({ snapshot, parent, signal, tenant: name.slice(0, 200) }, async (pieces) =>
        object === null
          ? await saveFile(path, pieces)
          : (await saveObject(object, await readSnapshotStream(path, pieces), signal)).saved,
      ),
    );
    describeSnapshot(context, { path, saved });
    return EXIT_CODE.ok;
  } catch (error) {
    throw asCliError(error, path);
  }
}

export async function tenantExport(context: CommandContext): Promise<ExitCode> {
  const { command, terminal, signal } = context;
  const [name = "", path = ""] = command.arguments;
  await requireNew(path);
  try {
    const revision = await withSnapshotOf(context, name, async (snapshot) => {
      await exportToEtcd(path, { snapshot, signal });
      return snapshot.revision;
    });
    terminal.out(
      command.flags.has("json")
        ? JSON.stringify({ path, revision })
        : `${path} is a snapshot of an etcd with the keys of ${name} at revision ${revision}`,
    );
    return EXIT_CODE.ok;
  } catch (error) {
    throw asCliError(error, path);
  }
}

/** If the member fails while `save` reads the snapshot, `save` gets one of another member. */
async function withSnapshotOf<Result>(
  context: CommandContext,
  name: string,
  save: (snapshot: Snapshot) => Promise<Result>,
): Promise<Result> {
  const progress = progressNotes(context);
  return await TenantClient.readAnywhere(context, name, async (tenant) =>
    save(tenantSnapshot(await tenant.state((keys) => progress(`read ${keys} keys`)))),
  );
}
