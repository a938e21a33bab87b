import { AdminToken, AdminTokenError } from "../../../api/admin-token.ts";
import type { ArchiveFolder } from "../../../backup/archive/archive-index.ts";
import type { BackupDestination } from "../../../backup/backup-destination.ts";
import { copyOffers, offerBuffer } from "../../../backup/buffer-handover.ts";
import { type HostPort, parseHostPort } from "../../../utils/host-port.ts";
import { ListenError } from "../../../utils/listen.ts";
import { EXIT_CODE } from "../../exit-codes.ts";
import { CliError } from "../shell/cli-error.ts";
import { readTokenFile } from "../connect/client-target.ts";
import { usage } from "../shell/command-line.ts";
import type { CommandContext } from "../shell/context.ts";

type Context = Pick<CommandContext, "environment" | "signal" | "clock"> & {
  readonly terminal: Pick<CommandContext["terminal"], "note">;
};

/**
 * Hands over files that are not uploaded yet when one archiver (continuous backup process) replaces
 * another. It copies the files of the archivers at `$RAFT_ARCHIVE_PEERS`, and then offers this
 * archiver's files to its successor at `$RAFT_ARCHIVE_HANDOVER`. The operator sets both. They are
 * environment variables rather than options because older images must ignore them. Returns null if
 * either variable or the cluster's admin token is missing.
 *
 * @throws CliError or BackupError
 */
export async function takeOverBuffers(
  context: Context,
  { disk, folder }: { readonly disk: BackupDestination; readonly folder: ArchiveFolder },
): Promise<Disposable | null> {
  const peers = addressIn(context, "RAFT_ARCHIVE_PEERS");
  const own = addressIn(context, "RAFT_ARCHIVE_HANDOVER");
  const token = own === null ? null : await followAdminToken(context);
  if (peers === null || own === null || token === null) {
    return null;
  }
  const { destination, key } = folder;
  const buffer = { disk, folder: destination.locationOf(key), secrets: () => token.tokens() };
  await copyOffers(buffer, {
    peers,
    folder,
    signal: context.signal,
    note: (sentence) => context.terminal.note(sentence),
  });
  try {
    return await offerBuffer(buffer, own);
  } catch (error) {
    throw error instanceof ListenError
      ? new CliError(error.message, EXIT_CODE.configuration, { cause: error })
      : error;
  }
}

/** Returns the admin token, which may be rotated later, or null if this process has none. */
async function followAdminToken({
  environment,
  clock,
  terminal,
}: Context): Promise<AdminToken | null> {
  const path = environment["RAFT_ADMIN_TOKEN_FILE"];
  if (!path || (await readTokenFile(path)) === undefined) {
    return null;
  }
  const note = (message: string, fields = {}): void =>
    terminal.note([message, ...Object.values(fields)].join(": "));
  try {
    return new AdminToken({ path }, { clock, logger: { info: note, warn: note } });
  } catch (error) {
    throw error instanceof AdminTokenError
      ? new CliError(error.message, EXIT_CODE.configuration, { cause: error })
      : error;
  }
}

function addressIn({ environment }: Context, name: string): HostPort | null {
  const text = environment[name];
  const address = text === undefined ? null : parseHostPort(text);
  if (text !== undefined && address === null) {
    throw usage(`${name} must be HOST:PORT, found ${JSON.stringify(text)}`);
  }
  return address;
}
