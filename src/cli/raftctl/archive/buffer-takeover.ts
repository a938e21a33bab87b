import { lookup } from "node:dns/promises";
import { AdminToken, AdminTokenError } from "../../../api/admin-token.ts";
import type { ArchiveFolder } from "../../../backup/archive/archive-index.ts";
import type { BackupDestination } from "../../../backup/backup-destination.ts";
import { BackupError } from "../../../backup/backup-error.ts";
import {
  askForOffer,
  copyOffer,
  type Offer,
  offerBuffer,
  type SharedBuffer,
} from "../../../backup/buffer-handover.ts";
import { formatHostPort, type HostPort, parseHostPort } from "../../../utils/host-port.ts";
import { ListenError } from "../../../utils/listen.ts";
import { errorText } from "../../../utils/thrown.ts";
import { EXIT_CODE } from "../../exit-codes.ts";
import { CliError } from "../shell/cli-error.ts";
import { readTokenFile } from "../connect/client-target.ts";
import { usage } from "../shell/command-line.ts";
import type { CommandContext } from "../shell/context.ts";

type Context = Pick<CommandContext, "environment" | "clock"> & {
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
  if ((await findOffers(context, buffer, peers)).length > 0) {
    // An older pod of the continuous backup is still running, and Kubernetes stops it once this new
    // pod is ready. Test the access to the S3 bucket first, so that a new pod without access fails
    // here and the old pod keeps working.
    await destination.list(`${key}access-check/`);
    for (const offer of await findOffers(context, buffer, peers)) {
      const count = await copyOffer(buffer, offer);
      const from = formatHostPort(offer.address);
      context.terminal.note(`took over ${count} buffered files from the archiver at ${from}`);
    }
  }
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

/**
 * Asks each IP address of `host` for backup files that an earlier archiver pod has not uploaded
 * yet. Failures are only reported, because an address may belong to this pod itself, to an older
 * release, or to a pod that is gone.
 */
async function findOffers(
  { terminal }: Context,
  buffer: SharedBuffer,
  { host, port }: HostPort,
): Promise<readonly Offer[]> {
  const found = await lookup(host, { all: true }).catch((error: unknown) => {
    terminal.note(`no earlier archiver was found: ${errorText(error)}`);
    return [];
  });
  const offers: Offer[] = [];
  for (const { address } of found) {
    try {
      offers.push(await askForOffer(buffer, { host: address, port }));
    } catch (error) {
      if (!(error instanceof BackupError)) {
        throw error;
      }
      terminal.note(`skipping an address that may be this pod's own, because ${error.message}`);
    }
  }
  return offers;
}

function addressIn({ environment }: Context, name: string): HostPort | null {
  const text = environment[name];
  const address = text === undefined ? null : parseHostPort(text);
  if (text !== undefined && address === null) {
    throw usage(`${name} must be HOST:PORT, found ${JSON.stringify(text)}`);
  }
  return address;
}
