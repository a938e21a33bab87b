import { BackupEncryption } from "../../../backup/encryption/backup-encryption.ts";
import { EXIT_CODE, type ExitCode } from "../../exit-codes.ts";
import type { CommandContext } from "../shell/context.ts";
import { encryptionOf } from "./encryption-options.ts";
import { SnapshotOutput } from "./snapshot-output.ts";
import { readState } from "./snapshot-source.ts";
import { checkingCopies } from "./unfinished-copy.ts";
import { asCliError } from "./snapshot-status.ts";
import { resultLine } from "../shell/result.ts";

/**
 * Runs `raftctl snapshot export`, which converts a snapshot to etcd's format. The new file is
 * encrypted only if `--recipient` asks for that, because etcdutl cannot decrypt.
 */
export async function snapshotExport(context: CommandContext): Promise<ExitCode> {
  const { command, terminal } = context;
  const [path = "", target = ""] = command.arguments;
  try {
    const given = await encryptionOf(context);
    const encryption = command.values.has("recipient")
      ? given
      : await BackupEncryption.open({ keyPath: null, recipients: [] });
    using output = await SnapshotOutput.open(context, target, { replaces: false, encryption });
    // etcd cannot keep a tenant closed, so a part of a copy would pass for all of its keys.
    const snapshot = checkingCopies(context, await readState(context, path), () => true);
    for (const lost of await output.export(snapshot)) {
      terminal.note(lost);
    }
    if (given.isOn && !encryption.isOn) {
      terminal.note(
        `${output.name} is not encrypted, so that etcdutl can read it; --recipient would encrypt it`,
      );
    }
    const { revision } = snapshot;
    const sentence = `${output.name} is a snapshot of an etcd at revision ${revision}`;
    output.print(resultLine(context, sentence, { path: target, revision }));
    return EXIT_CODE.ok;
  } catch (error) {
    throw asCliError(error, target);
  }
}
