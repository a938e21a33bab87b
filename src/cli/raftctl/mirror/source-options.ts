import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { ChannelSecurity } from "../../../grpc/unary-client.ts";
import { createClientContext, type GivenPem } from "../../../tls/client-context.ts";
import { decodeText } from "../../../utils/decode-text.ts";
import { errorCode, errorText } from "../../../utils/thrown.ts";
import { EXIT_CODE } from "../../exit-codes.ts";
import type { KvClientOptions, Login } from "../../../etcd-client/kv-client.ts";
import type { CredentialAdvice } from "../connect/failure-texts.ts";
import { parseEndpoints } from "../connect/parse-endpoints.ts";
import { CliError } from "../shell/cli-error.ts";
import { type Command, timeoutSeconds, usage } from "../shell/command-line.ts";
import type { CommandContext } from "../shell/context.ts";
import type { OptionName } from "../shell/options.ts";
import { describeInvisibleEnds } from "../../../utils/invisible-ends.ts";

const LINE_END = /\r?\n$/;

/** The source's credentials have their own options, because the usual ones are for the target. */
export const SOURCE_ADVICE: CredentialAdvice = {
  ca: "as ca.crt in the Secret, or with --from-cacert",
  certificate: "as tls.crt and tls.key in the Secret, or with --from-cert and --from-key",
  login: "with username and password in the Secret, or with --from-login",
};

/** Returns the endpoints of `--from`, or throws a CliError if they are missing or malformed. */
export function sourceEndpoints({ values }: Command): readonly string[] {
  const text = values.get("from");
  if (text === undefined) {
    throw usage("--from must list the endpoints of the source, such as https://10.0.0.1:2379");
  }
  return parseEndpoints("--from", text);
}

/**
 * Reads the endpoints and credentials of a mirror's source. The environment is ignored, because its
 * credentials are meant for the target.
 *
 * @throws CliError, CertificateError
 */
export function sourceOptions({ command, signal }: CommandContext): KvClientOptions {
  const token = secretText(command, "token")?.trim();
  if (token !== undefined && !/^[!-~]+$/.test(token)) {
    throw wrongSecret("the source's token must be one word of printable ASCII characters");
  }
  return {
    endpoints: sourceEndpoints(command),
    timeoutMs: timeoutSeconds(command) * 1000,
    signal,
    security: securityOf(command),
    login: loginOf(command),
    token,
  };
}

function securityOf(command: Command): ChannelSecurity | null {
  const endpoints = command.values.get("from") ?? "";
  const pem = (option: OptionName, name: string): GivenPem | undefined => {
    const path = command.values.get(option);
    return path === undefined ? secretFile(command, name) : read(path);
  };
  const ca = pem("from-cacert", "ca.crt");
  const [cert, key] = [pem("from-cert", "tls.crt"), pem("from-key", "tls.key")];
  if ((cert === undefined) !== (key === undefined)) {
    throw wrongSecret("the source's client certificate and its key must be given together");
  }
  const hasFiles = ca !== undefined || cert !== undefined;
  return /https:/i.test(endpoints) || (hasFiles && !/http:/i.test(endpoints))
    ? { secureContext: createClientContext({ ca, own: cert && key && { cert, key } }) }
    : null;
}

function loginOf(command: Command): Login | null {
  const given = command.values.get("from-login");
  if (given !== undefined) {
    const colon = given.indexOf(":");
    if (colon < 1) {
      throw usage("--from-login must be NAME:PASSWORD");
    }
    return { name: given.slice(0, colon), password: given.slice(colon + 1) };
  }
  const [name, password] = [secretText(command, "username"), passwordOf(command)];
  if (password === undefined) {
    return null;
  }
  if (name === undefined) {
    throw wrongSecret("the source's Secret has a password, but no username");
  }
  return { name, password };
}

/** Returns a warning if the source's password has characters that an editor may have added. */
export function passwordWarning(command: Command): string | null {
  const ends = describeInvisibleEnds(passwordOf(command) ?? "");
  return ends === null
    ? null
    : `warning: the password in the source's Secret ${ends}, which is sent as part of it`;
}

/** Editors and `echo` add a byte order mark or a line ending, which are not part of the text. */
function secretText(command: Command, name: string): string | undefined {
  const file = secretFile(command, name);
  return file && decodeText(file.bytes).replace(LINE_END, "");
}

/** A password is always read as UTF-8, because another decoding would change a login in use. */
function passwordOf(command: Command): string | undefined {
  const file = secretFile(command, "password");
  return file && new TextDecoder().decode(file.bytes).replace(LINE_END, "");
}

function secretFile({ values }: Command, name: string): GivenPem | undefined {
  const folder = values.get("from-secret");
  try {
    return folder === undefined ? undefined : read(join(folder, name));
  } catch (error) {
    if (error instanceof CliError && errorCode(error.cause) === "ENOENT") {
      return undefined;
    }
    throw error;
  }
}

function read(path: string): GivenPem {
  try {
    return { name: path, bytes: readFileSync(path) };
  } catch (cause) {
    throw wrongSecret(`${path} cannot be read: ${errorText(cause)}`, { cause });
  }
}

function wrongSecret(message: string, options?: ErrorOptions): CliError {
  return new CliError(message, EXIT_CODE.configuration, options);
}
