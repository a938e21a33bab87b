/**
 * An archiver (the continuous backup process) keeps change files in a local buffer until they are
 * uploaded. This module lets a new archiver copy the buffer of the archiver that it replaces, so
 * that files which the old one could not upload are not lost. A buffer holds the cluster's data in
 * plaintext, so both sides prove that they know a shared secret, by TLS with a pre-shared key.
 */
import { lookup } from "node:dns/promises";
import { constants, createHash } from "node:crypto";
import type { IncomingMessage, ServerResponse } from "node:http";
import { Agent, createServer, get, type ServerOptions } from "node:https";
import { pipeline } from "node:stream/promises";
import { tokenId } from "../utils/accepted-tokens.ts";
import { formatHostPort, type HostPort } from "../utils/host-port.ts";
import { listen } from "../utils/listen.ts";
import { pause } from "../utils/pause.ts";
import { errorCode, errorText } from "../utils/thrown.ts";
import { type BackupDestination, joinPieces, onePiece, keysIn } from "./backup-destination.ts";
import { BackupError } from "./backup-error.ts";

const SILENCE_MAX_MS = 5000;
const RETRY_MS = 1000;
/** An address that fails this often is given up, because its pod may be gone for good. */
const ATTEMPTS_MAX = 3;
const CONNECTIONS_MAX = 16;
/**
 * The TLS settings for copying buffered backup files between two continuous backup processes, which
 * must authenticate with a pre-shared key. TLS 1.3 would also accept a certificate in place of the
 * key, so only TLS 1.2 with pre-shared key ciphers is allowed.
 */
const TLS = {
  maxVersion: "TLSv1.2",
  ciphers: "ECDHE-PSK-CHACHA20-POLY1305:ECDHE-PSK-AES128-CBC-SHA256",
} as const;

interface SharedBuffer {
  readonly disk: BackupDestination;
  /**
   * Identifies the backup folder that this archiver (continuous backup process) uploads its
   * buffered files to. An archiver takes over another one's buffered files only if both upload to
   * the same folder.
   */
  readonly folder: string;
  /**
   * Returns the secrets that are valid now. During a rotation, the two archivers may have different
   * current secrets, so the client names its own and the server also accepts the others.
   */
  readonly secrets: () => { readonly current: string; readonly others: readonly string[] };
}

/**
 * The backup files that another archiver (continuous backup process) has not uploaded yet, and the
 * address from which they can be copied.
 */
interface Offer {
  readonly address: HostPort;
  readonly names: readonly string[];
}

/**
 * Starts a TLS server from which the next archiver (continuous backup process) can copy the files
 * that this one has not uploaded yet. It serves the list of files at `/`, and each file under its
 * name. @throws ListenError
 */
export async function offerBuffer(
  buffer: SharedBuffer,
  address: HostPort,
): Promise<Disposable & { readonly address: HostPort }> {
  const options: ServerOptions = {
    ...TLS,
    handshakeTimeout: SILENCE_MAX_MS,
    // A resumed session would not have to prove that its secret is still valid.
    secureOptions: constants.SSL_OP_NO_TICKET,
    pskCallback: (_socket, identity) => {
      const { current, others } = buffer.secrets();
      return keyOf(buffer, others.find((other) => tokenId(other) === identity) ?? current);
    },
  };
  const server = createServer(options, (request, response) => {
    // If a buffered file cannot be sent, the connection is closed without logging. The archiver
    // that asked for the file reports the broken connection and tries again.
    respond(buffer.disk, request, response).catch(() => response.destroy());
  });
  server.maxConnections = CONNECTIONS_MAX;
  // A connection that is kept alive would outlast the rotation of its secret.
  server.maxRequestsPerSocket = 1;
  return {
    address: await listen(server, { purpose: "the handover of the buffer", address }),
    [Symbol.dispose]: () => {
      server.close();
      server.closeAllConnections();
    },
  };
}

async function respond(
  disk: BackupDestination,
  { url = "/" }: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  const names = await keysIn(disk, "");
  const name = names.find((one) => pathOf(one) === url);
  if (name !== undefined) {
    await pipeline(disk.read(name), response);
  } else if (url === "/") {
    response.end(names.join("\n"));
  } else {
    response.writeHead(404).end();
  }
}

/** Asks another archiver which files wait in its upload buffer. @throws BackupError UNAVAILABLE */
async function askForOffer(buffer: SharedBuffer, address: HostPort): Promise<Offer> {
  const list = await download(buffer, address, "/");
  const names = (list?.toString() ?? "").split("\n").filter((name) => name !== "");
  return { address, names };
}

/**
 * Copies the files of another archiver's upload buffer that the local buffer lacks, and returns how
 * many it has copied.
 *
 * @throws BackupError
 */
async function copyOffer(buffer: SharedBuffer, { address, names }: Offer): Promise<number> {
  const own = new Set(await keysIn(buffer.disk, ""));
  let copied = 0;
  for (const name of names.filter((one) => !own.has(one))) {
    // The download returns null if the other archiver no longer has the file. It has then uploaded
    // the file itself, so nothing needs copying.
    const bytes = await download(buffer, address, pathOf(name));
    if (bytes !== null) {
      await buffer.disk.write(name, onePiece(bytes));
      copied += 1;
    }
  }
  return copied;
}

/** Fetches a file from another archiver's buffer. Returns null if it has no such file. */
async function download(
  buffer: SharedBuffer,
  address: HostPort,
  path: string,
): Promise<Buffer | null> {
  const { current } = buffer.secrets();
  const agent = new Agent({
    ...TLS,
    pskCallback: () => ({ identity: tokenId(current), psk: keyOf(buffer, current) }),
    // The two archivers authenticate each other with a pre-shared key, so there is no certificate
    // whose host name could be checked.
    checkServerIdentity: () => undefined,
  });
  try {
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      const request = get({ ...address, path, agent, timeout: SILENCE_MAX_MS }, resolve);
      request.on("error", reject);
      request.on("timeout", () => request.destroy(new Error("it does not answer")));
    });
    return response.statusCode === 404 ? null : await joinPieces(response);
  } catch (error) {
    const message = `the buffer of the archiver at ${formatHostPort(address)} cannot be read: ${errorText(error).trim()}`;
    throw new BackupError("UNAVAILABLE", message, { cause: error });
  } finally {
    agent.destroy();
  }
}

function pathOf(name: string): string {
  return `/${encodeURIComponent(name)}`;
}

function keyOf({ folder }: SharedBuffer, secret: string): Buffer {
  return createHash("sha256").update(`buffer handover\n${folder}\n${secret}`).digest();
}

interface Takeover {
  readonly peers: HostPort;
  readonly folder: { readonly destination: BackupDestination; readonly key: string };
  readonly note: (sentence: string) => void;
  readonly signal: AbortSignal;
}

/**
 * Copies the files that the archivers at `peers` have not uploaded yet. It waits while DNS is down,
 * and returns early if the signal aborts.
 *
 * @throws BackupError
 */
export async function copyOffers(buffer: SharedBuffer, takeover: Takeover): Promise<void> {
  const { folder, note, signal } = takeover;
  for (const host of await findHosts(takeover)) {
    const address = { host, port: takeover.peers.port };
    const first = await findOffer(buffer, address, takeover);
    if (first === "none" || signal.aborted) {
      continue;
    }
    // An older pod of the continuous backup may still be running, and Kubernetes stops it once this
    // new pod is ready. Test the access to the bucket first, so that a new pod without access
    // fails here and the old pod keeps working.
    await keysIn(folder.destination, `${folder.key}access-check/`);
    const offer = first === "unknown" ? first : await findOffer(buffer, address, takeover);
    if (typeof offer === "object") {
      const count = await copyOffer(buffer, offer);
      note(`took over ${count} buffered files from the archiver at ${formatHostPort(address)}`);
    }
  }
}

/** Returns the IP addresses of all archivers. Only ENOTFOUND means that there are none. */
async function findHosts({ peers, note, signal }: Takeover): Promise<readonly string[]> {
  let noted: string | null = null;
  while (!signal.aborted) {
    try {
      return (await lookup(peers.host, { all: true })).map(({ address }) => address);
    } catch (error) {
      const problem = errorText(error);
      if (errorCode(error) === "ENOTFOUND") {
        note(`no earlier archiver was found: ${problem}`);
        break;
      }
      if (problem !== noted) {
        note(`waiting for DNS to say whether an earlier archiver runs: ${problem}`);
      }
      noted = problem;
      await pause(RETRY_MS, signal);
    }
  }
  return [];
}

/**
 * Asks one address for files that an earlier archiver has not uploaded yet. Only a refusal means
 * "none": this pod itself refuses the connection, and an archiver of another
 * folder refuses the TLS handshake. A timeout or a broken connection means "unknown".
 */
async function findOffer(
  buffer: SharedBuffer,
  address: HostPort,
  { note, signal }: Takeover,
): Promise<Offer | "none" | "unknown"> {
  for (let attempt = 1; ; attempt += 1) {
    try {
      return await askForOffer(buffer, address);
    } catch (error) {
      if (!(error instanceof BackupError)) {
        throw error;
      }
      if (/^(ECONNREFUSED|EPROTO|ERR_SSL_.*)$/.test(String(errorCode(error.cause)))) {
        note(`skipping an address that may be this pod's own, because ${error.message}`);
        return "none";
      }
      if (attempt === ATTEMPTS_MAX || signal.aborted) {
        note(`skipping an address whose pod may be gone, because ${error.message}`);
        return "unknown";
      }
      await pause(RETRY_MS, signal);
    }
  }
}
