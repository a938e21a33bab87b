import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { ChannelSecurity } from "../grpc/unary-client.ts";
import { createClientContext, type GivenPem } from "../tls/client-context.ts";
import { CertificateError } from "../tls/pem.ts";
import { parseHostPort } from "../utils/host-port.ts";
import { errorText } from "../utils/thrown.ts";
import { checkInteger, checkTimeout, show } from "./check-input.ts";
import { MemberClient, type MemberClientOptions } from "./member-client.ts";
import type { WatchingClient } from "./types.ts";

/**
 * The client's TLS certificates and key in PEM format, as in the files that `spec.tls` of the
 * RaftCluster resource names.
 */
export interface ConnectTls {
  /**
   * The CAs that sign the members' certificates (`ca.crt`). Default: the CAs that Node.js trusts.
   */
  readonly ca?: string | Uint8Array | undefined;
  /** The client's certificate, if the cluster requires one: `tls.crt`. */
  readonly cert?: string | Uint8Array | undefined;
  /** The key of `cert`: `tls.key`. */
  readonly key?: string | Uint8Array | undefined;
}

export interface ConnectOptions {
  /**
   * The TLS settings, or the path of a folder with `ca.crt`, `tls.crt` and `tls.key`, such as a
   * mounted Secret. The folder is read for each new connection, so a renewed certificate needs no
   * restart. Without this option, the client connects in plaintext.
   */
  readonly tls?: ConnectTls | string | undefined;
  /** The cluster's admin token. The state machine then sees the caller `root`. */
  readonly token?: string | undefined;
  /** How long a request may take, including all retries. Default: 10,000. */
  readonly timeoutMs?: number | undefined;
  /** The maximum number of requests in flight. Further requests wait in a queue. Default: 256. */
  readonly inFlightMax?: number | undefined;
  /**
   * The maximum total size of the requests that are queued or in flight. A request that would
   * exceed it is refused. Default: 64 MiB.
   */
  readonly pendingBytesMax?: number | undefined;
}

const TIMEOUT_MS = 10_000;
const IN_FLIGHT_MAX = 256;
const PENDING_BYTES_MAX = 64 * 1024 * 1024;

/**
 * Creates a client of a cluster with any state machine. `endpoints` are client addresses of some
 * members, or of their Service, as `HOST:PORT`; the client learns the others from them. It connects
 * with the first request.
 *
 * @throws TypeError for an invalid argument.
 */
export function connect(
  endpoints: readonly string[],
  options: ConnectOptions = {},
): WatchingClient {
  return new MemberClient(checkConnectOptions(endpoints, options));
}

/** @throws TypeError for an invalid argument. */
export function checkConnectOptions(
  given: readonly string[],
  options: ConnectOptions,
): MemberClientOptions {
  const endpoints = checkEndpoints(given, options);
  const {
    tls,
    timeoutMs = TIMEOUT_MS,
    inFlightMax = IN_FLIGHT_MAX,
    pendingBytesMax = PENDING_BYTES_MAX,
  } = options;
  checkTimeout(timeoutMs);
  checkInteger("inFlightMax", inFlightMax, 100_000);
  checkInteger("pendingBytesMax", pendingBytesMax, Number.MAX_SAFE_INTEGER);
  const security =
    tls === undefined ? null : typeof tls === "string" ? followFolder(tls) : toSecurity(tls);
  // A token is usually read from a file, which may end with a line break.
  const token = options.token?.trim();
  if (token !== undefined && !/^[!-~]+$/.test(token)) {
    throw new TypeError("token must be the cluster's admin token, in printable ASCII");
  }
  return { endpoints, security, token, timeoutMs, inFlightMax, pendingBytesMax };
}

/** Returns the endpoints as HOST:PORT. Tools for etcd print them as URLs, so those work too. */
function checkEndpoints(endpoints: unknown, { tls }: ConnectOptions): readonly string[] {
  if (!Array.isArray(endpoints) || endpoints.length === 0) {
    throw new TypeError(
      `endpoints must be an array of at least one HOST:PORT, found ${Array.isArray(endpoints) ? "none" : show(endpoints)}`,
    );
  }
  return endpoints.map((endpoint: unknown, at) => {
    const text = typeof endpoint === "string" ? endpoint : "";
    const address = text.replace(tls === undefined ? /^http:\/\// : /^https:\/\//, "");
    if (tls === undefined && address.startsWith("https://")) {
      throw new TypeError(`endpoints[${at}] is ${show(endpoint)}, which needs the option tls`);
    }
    const port = parseHostPort(address)?.port;
    if (port === undefined || port === 0) {
      throw new TypeError(
        `endpoints[${at}] must be HOST:PORT, such as 127.0.0.1:2379, found ${show(endpoint)}`,
      );
    }
    return address;
  });
}

/** Reads the folder at once too, so that a wrong path fails when the client is created. */
function followFolder(folder: string): ChannelSecurity {
  const file = (name: string): GivenPem => {
    const path = join(folder, name);
    try {
      return { name: path, bytes: readFileSync(path) };
    } catch (error) {
      throw new TypeError(
        `tls must be a folder with ca.crt, tls.crt and tls.key, found ${show(folder)}: ${errorText(error)}`,
        { cause: error },
      );
    }
  };
  const read = (): ChannelSecurity =>
    securityOf({ ca: file("ca.crt"), own: { cert: file("tls.crt"), key: file("tls.key") } });
  return { ...read(), mayBeOutdated: true, renew: async () => read() };
}

function toSecurity({ ca, cert, key }: ConnectTls): ChannelSecurity {
  if ((cert === undefined) !== (key === undefined)) {
    throw new TypeError(cert === undefined ? "tls.key needs tls.cert" : "tls.cert needs tls.key");
  }
  const given = (name: string, value: string | Uint8Array): GivenPem => ({
    name,
    bytes: typeof value === "string" ? Buffer.from(value) : value,
  });
  return securityOf({
    ca: ca === undefined ? undefined : given("tls.ca", ca),
    own:
      cert === undefined || key === undefined
        ? undefined
        : { cert: given("tls.cert", cert), key: given("tls.key", key) },
  });
}

function securityOf(files: Parameters<typeof createClientContext>[0]): ChannelSecurity {
  try {
    return { secureContext: createClientContext(files) };
  } catch (error) {
    throw error instanceof CertificateError
      ? new TypeError(error.message, { cause: error })
      : error;
  }
}
