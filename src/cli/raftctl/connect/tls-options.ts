import { readFileSync } from "node:fs";
import type { ChannelSecurity } from "../../../grpc/unary-client.ts";
import { readCredentials } from "../../../tls/certificate-folder.ts";
import {
  createClientContext,
  defaultClientContext,
  type GivenPem,
} from "../../../tls/client-context.ts";
import { named } from "../../../tls/pem.ts";
import { secureContextOf } from "../../../tls/secure-socket.ts";
import { errorCode, errorText } from "../../../utils/thrown.ts";
import { EXIT_CODE } from "../../exit-codes.ts";
import { CliError } from "../shell/cli-error.ts";
import { usage } from "../shell/command-line.ts";
import type { CommandContext } from "../shell/context.ts";

type TlsContext = Pick<CommandContext, "command" | "environment">;

/** The environment variables of etcdctl that correspond to the TLS options. */
const VARIABLES = {
  cacert: "ETCDCTL_CACERT",
  cert: "ETCDCTL_CERT",
  key: "ETCDCTL_KEY",
} as const;

/**
 * Returns the TLS settings for the client port, or null for plaintext. The TLS options take
 * precedence, and then `http://` in an endpoint selects plaintext. Without either, the settings in
 * `local` (those of a local cluster) are used, or inside a pod the certificate of its node.
 *
 * @throws CliError, CertificateError
 */
export function clientSecurity(
  context: TlsContext,
  endpoints: string,
  local: ChannelSecurity | null = null,
): ChannelSecurity | null {
  const given = givenSecurity(context);
  if (given !== null) {
    return given;
  }
  if (/(^|,)\s*http:/i.test(endpoints)) {
    return null;
  }
  const own = local ?? ownSecurity(context);
  return own === null && /(^|,)\s*https:/i.test(endpoints)
    ? { secureContext: defaultClientContext() }
    : own;
}

/**
 * Returns the TLS settings for the admin port: from the options, or else from the certificate of
 * the node in this pod. Null means plaintext. @throws CliError, CertificateError
 */
export function adminSecurity(context: TlsContext): ChannelSecurity | null {
  return givenSecurity(context) ?? ownSecurity(context);
}

/**
 * Returns the TLS settings for a local cluster: its own certificate, unless options say otherwise.
 * etcdctl's environment variables are ignored, because they may be meant for another cluster.
 *
 * @throws CliError, CertificateError
 */
export function localSecurity(
  { command }: Pick<TlsContext, "command">,
  own: ChannelSecurity | null | undefined,
): ChannelSecurity | null {
  return givenSecurity({ command, environment: {} }) ?? own ?? null;
}

function givenSecurity({ command, environment }: TlsContext): ChannelSecurity | null {
  const pathOf = (option: keyof typeof VARIABLES): string | undefined =>
    command.values.get(option) ?? (environment[VARIABLES[option]] || undefined);
  const [cacert, cert, key] = [pathOf("cacert"), pathOf("cert"), pathOf("key")];
  const isVerified = !command.flags.has("insecure-skip-tls-verify");
  if ((cert === undefined) !== (key === undefined)) {
    throw usage(cert === undefined ? "--key needs --cert" : "--cert needs --key");
  }
  if (cacert === undefined && cert === undefined && isVerified) {
    return null;
  }
  const files = {
    ca: cacert === undefined ? undefined : read("cacert", cacert),
    own:
      cert === undefined || key === undefined
        ? undefined
        : { cert: read("cert", cert), key: read("key", key) },
  };
  return { secureContext: createClientContext(files), isVerified };
}

/**
 * Returns TLS settings with the certificate of the node in whose pod raftctl runs. Returns null
 * outside a pod, or if the node has no certificate.
 */
function ownSecurity({ environment }: TlsContext): ChannelSecurity | null {
  const folder = environment["RAFT_TLS_DIR"] ?? "";
  const credentials = folder === "" ? null : named(`${folder}:`, () => readCredentials(folder));
  // When verifying the server, expect the names in our own certificate instead of the endpoint's
  // host. All members share that certificate, and commands in a pod connect to localhost.
  return credentials === null
    ? null
    : { secureContext: secureContextOf(credentials), hosts: credentials.names };
}

function read(option: string, path: string): GivenPem {
  try {
    return { name: `--${option}: ${path}`, bytes: readFileSync(path) };
  } catch (error) {
    const reason = errorCode(error) === "ENOENT" ? `no file ${path}` : errorText(error);
    throw new CliError(`--${option}: ${reason}`, EXIT_CODE.configuration, { cause: error });
  }
}
