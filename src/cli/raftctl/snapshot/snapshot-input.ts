import { access, constants, mkdir } from "node:fs/promises";
import { tmpdir } from "node:os";
import { dirname, resolve } from "node:path";
import type { SnapshotObject } from "../../../backup/adapters/snapshot-object.ts";
import { isEncrypted } from "../../../backup/encryption/age-format.ts";
import type { DigestRule } from "../../../snapshot-files/etcd/etcd-snapshot.ts";
import { openUnverified, type SnapshotInput } from "../../../snapshot-files/open-snapshot.ts";
import type { OpenedSnapshot } from "../../../snapshot-files/snapshot.ts";
import type { CommandContext } from "../shell/context.ts";
import { encryptionOf } from "./encryption-options.ts";
import { progressNotes } from "../shell/progress-notes.ts";
import { openInputPipe } from "./snapshot-pipes.ts";

/**
 * Opens one snapshot: from `object` (in a bucket or a folder) if that is given, or else from the
 * file or pipe at `path`. It may be compressed or encrypted.
 *
 * @throws CliError, BackupError, ConfigurationError, or an error of the file system.
 */
export async function openInput(
  context: CommandContext,
  { path, object }: { readonly path: string; readonly object: SnapshotObject | null },
): Promise<OpenedSnapshot> {
  const encryption = await encryptionOf(context);
  const scratchFolder = await scratchFolderOf(context);
  const pipe = object === null ? await openInputPipe(context, path) : null;
  const input: SnapshotInput =
    object !== null
      ? {
          kind: "object",
          name: object.destination.locationOf(object.key),
          read: () => object.destination.read(object.key),
        }
      : pipe === null
        ? { kind: "file", path }
        : { kind: "pipe", ...pipe };
  try {
    return await openUnverified(input, {
      digest: digestRuleOf(context),
      scratchFolder,
      decrypted: ({ name, read }, start) =>
        isEncrypted(start) ? { name, read: () => encryption.decrypt(name, read()) } : null,
      signal: context.signal,
      progress: progressNotes(context),
    });
  } finally {
    pipe?.pieces.destroy();
  }
}

function digestRuleOf({ command }: CommandContext): DigestRule {
  if (command.flags.has("skip-hash-check")) {
    return "ignored";
  }
  // `snapshot status` changes nothing, so it accepts a file without a digest even without
  // --skip-hash-check.
  return command.name === "snapshot status" ? "optional" : "required";
}

/**
 * Returns the folder for temporary copies of a snapshot. `--data-dir` is preferred, because the
 * system's temporary folder is often small or in memory.
 */
export async function scratchFolderOf({ command, environment }: CommandContext): Promise<string> {
  const dataDir = command.values.get("data-dir");
  const chosen = environment["TMPDIR"] ?? "";
  if (dataDir !== undefined && command.name !== "snapshot restore") {
    await mkdir(dataDir, { recursive: true, mode: 0o700 });
    return dataDir;
  }
  if (chosen !== "" || dataDir === undefined) {
    return chosen === "" ? tmpdir() : chosen;
  }
  // For the temporary files of a restore, try the target data folder and then its parent before the
  // system's temporary folder. In a container, the data volume may be the only writable place.
  for (const folder of [dataDir, dirname(resolve(dataDir))]) {
    const [writable] = await Promise.allSettled([access(folder, constants.W_OK)]);
    if (writable.status === "fulfilled") {
      return folder;
    }
  }
  return tmpdir();
}
