import { BackupEncryption } from "../../../backup/encryption/backup-encryption.ts";
import { type Command, usage } from "../shell/command-line.ts";
import type { CommandContext } from "../shell/context.ts";

const KEY_VARIABLE = "RAFT_ENCRYPTION_KEY";

/**
 * Caches each command's encryption keys. They may come through a pipe, which can be read only once.
 */
const OPENED = new WeakMap<Command, BackupEncryption>();

/**
 * The encryption that `--encryption-key` and `--recipient` ask for. It is off without them.
 *
 * @throws CliError, or BackupError if a key is unusable.
 */
export async function encryptionOf({
  command,
  environment,
  terminal,
}: Pick<CommandContext, "command" | "environment" | "terminal">): Promise<BackupEncryption> {
  const known = OPENED.get(command);
  if (known !== undefined) {
    return known;
  }
  const keyPath = command.values.get("encryption-key") ?? environment[KEY_VARIABLE] ?? null;
  // Refuse an empty path: it may come from an unset variable in a script, which must not silently
  // turn encryption off.
  if (keyPath === "") {
    const source = command.values.has("encryption-key") ? "--encryption-key" : `$${KEY_VARIABLE}`;
    throw usage(`${source} is empty: give the path of an age identity file, or leave it out`);
  }
  const recipients = command.values.get("recipient")?.split(",") ?? [];
  const encryption = await BackupEncryption.open({
    keyPath,
    recipients: recipients.map((recipient) => recipient.trim()),
    warn: (sentence) => terminal.note(`warning: ${sentence}`),
  });
  if (command.name === "archive" && encryption.isOn && !(await encryption.canDecrypt())) {
    throw usage(
      "archive reads its own files when it restarts, so public keys are not enough: give a private key with --encryption-key",
    );
  }
  OPENED.set(command, encryption);
  return encryption;
}

/** Returns the warnings about the keys with which the command has encrypted a file. */
export function encryptionWarnings(command: Command): readonly string[] {
  const warning = OPENED.get(command)?.warning ?? null;
  return warning === null ? [] : [warning];
}

/** True if the command has encrypted or decrypted a file. */
export function hasUsedEncryption(command: Command): boolean {
  return OPENED.get(command)?.wasUsed === true;
}
