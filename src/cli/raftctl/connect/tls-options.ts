import { readFileSync } from "node:fs";
import { createSecureContext } from "node:tls";
import type { ChannelSecurity } from "../../../grpc/unary-client.ts";
import { readCredentials } from "../../../tls/certificate-folder.ts";
import { createClientContext, type GivenPem } from "../../../tls/client-context.ts";
import { named } from "../../../tls/pem.ts";
import { secureContextOf } from "../../../tls/secure-socket.ts";
import { errorCode, errorText } from "../../../utils/thrown.ts";
import { EXIT_CODE } from "../../exit-codes.ts";
import { CliError } from "../shell/cli-error.ts";
import { usage } from "../shell/command-line.ts";
import type { CommandContext } from "../shell/context.ts";

type TlsContext = Pick<CommandContext, "command" | "environment">;

/** How etcdctl's variables are called. */
const VARIABLES = {
  cacert: "ETCDCTL_CACERT",
  cert: "ETCDCTL_CERT",
  key: "ETCDCTL_KEY",
} as const;

/**
 * How to connect to the client port. The options come first, then http:// for plaintext. Without
 * either, `local` is used, which a local cluster has, and inside of a pod the certificate of its
 * node.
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
    ? { secureContext: createSecureContext() }
    : own;
}

/** The same for the admin port, which knows no URLs. @throws CliError, CertificateError */
export function adminSecurity(context: TlsContext): ChannelSecurity | null {
  return givenSecurity(context) ?? ownSecurity(context);
}

/**
 * For a local cluster, whose own certificate is used unless options say otherwise. The variables
 * may be for another cluster.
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

/** Null outside of a pod, or if its node has no certificate. */
function ownSecurity({ environment }: TlsContext): ChannelSecurity | null {
  const folder = environment["RAFT_TLS_DIR"] ?? "";
  const credentials = folder === "" ? null : named(`${folder}:`, () => readCredentials(folder));
  // Any member will do: they share the certificate, and commands in a pod name it as localhost.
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
