import { spawn } from "node:child_process";
import { readFileSync } from "node:fs";
import { isatty } from "node:tty";
import { errorCode, errorText } from "../../../utils/thrown.ts";
import { isRecord, type JsonRecord, listAt, textAt, valueAt } from "../../../utils/json.ts";
import { textField } from "./merged-files.ts";

/** What a credential plugin has printed. */
export interface ExecCredential {
  readonly token: string | null;
  /** A client certificate in PEM. It and `key` are either both set or both null. */
  readonly certificate: string | null;
  readonly key: string | null;
  /**
   * When the credential expires, in Unix milliseconds. If null, it is used until the API server
   * refuses it.
   */
  readonly expiresMs: number | null;
}

const OUTPUT_MAX = 1 << 20;
/**
 * The name of the extension in which a kubeconfig's cluster entry holds settings for credential
 * plugins.
 */
const PLUGIN_SETTINGS = "client.authentication.k8s.io/exec";

/**
 * Runs the credential plugin of a kubeconfig user, with the same input that kubectl gives it. The
 * plugin may prompt for a login, so it inherits standard error, and also standard input if that is
 * a terminal.
 *
 * @throws Error that says what to do, if the plugin prints no credential.
 */
export async function runCredentialPlugin(
  exec: JsonRecord,
  cluster: JsonRecord,
): Promise<ExecCredential> {
  const command = pluginCommand(exec);
  const isInteractive = mayAsk(exec, command);
  const request = {
    apiVersion: textField(exec, "apiVersion") ?? "client.authentication.k8s.io/v1",
    kind: "ExecCredential",
    spec: {
      ...(exec["provideClusterInfo"] === true ? { cluster: describeCluster(cluster) } : {}),
      interactive: isInteractive,
    },
  };
  const added = listAt(exec, "env").map((pair) => [textAt(pair, "name"), textAt(pair, "value")]);
  const environment: NodeJS.ProcessEnv = {
    ...process.env,
    ...Object.fromEntries(added),
    KUBERNETES_EXEC_INFO: JSON.stringify(request),
  };
  const args = listAt(exec, "args").map(String);
  try {
    return parseCredential(await outputOf([command, ...args], { environment, isInteractive }));
  } catch (error) {
    throw new Error(
      errorCode(error) === "ENOENT"
        ? missingPluginText(exec)
        : `the credential plugin ${command} ${errorText(error)}`,
      { cause: error },
    );
  }
}

export function pluginCommand(exec: JsonRecord): string {
  const command = textField(exec, "command");
  if (command === undefined) {
    throw new TypeError("the kubeconfig's user has an exec without a command");
  }
  return command;
}

export function missingPluginText(exec: JsonRecord): string {
  const hint = textField(exec, "installHint");
  return `the credential plugin ${pluginCommand(exec)} was not found${hint === undefined ? "" : `: ${hint.trim()}`}`;
}

function mayAsk(exec: JsonRecord, command: string): boolean {
  const mode = textField(exec, "interactiveMode") ?? "IfAvailable";
  const hasTerminal = isatty(process.stdin.fd);
  if (mode === "Always" && !hasTerminal) {
    throw new Error(
      `the credential plugin ${command} needs a terminal as standard input (interactiveMode: Always)`,
    );
  }
  return mode !== "Never" && hasTerminal;
}

function describeCluster(cluster: JsonRecord): JsonRecord {
  const file = textField(cluster, "certificate-authority");
  const fromFile = file === undefined ? undefined : readFileSync(file).toString("base64");
  const settings = listAt(cluster, "extensions").find(
    (extension) => textAt(extension, "name") === PLUGIN_SETTINGS,
  );
  return {
    server: cluster["server"],
    "tls-server-name": cluster["tls-server-name"],
    "insecure-skip-tls-verify": cluster["insecure-skip-tls-verify"],
    "certificate-authority-data": cluster["certificate-authority-data"] ?? fromFile,
    "proxy-url": cluster["proxy-url"],
    config: valueAt(settings, "extension") ?? null,
  };
}

function outputOf(
  [command, ...args]: readonly [string, ...string[]],
  options: { readonly environment: NodeJS.ProcessEnv; readonly isInteractive: boolean },
): Promise<string> {
  return new Promise((resolve, reject) => {
    const child = spawn(command, args, {
      env: options.environment,
      stdio: [options.isInteractive ? "inherit" : "ignore", "pipe", "inherit"],
    });
    let output = "";
    child.stdout?.setEncoding("utf8").on("data", (chunk: string) => {
      output += chunk;
      if (output.length > OUTPUT_MAX) {
        child.kill();
        reject(new Error(`has printed more than ${OUTPUT_MAX} characters`));
      }
    });
    child.once("error", reject);
    child.once("close", (code, signal) => {
      if (code === 0) {
        resolve(output);
      } else {
        reject(new Error(`has ended with ${signal ?? `exit code ${code}`}`));
      }
    });
  });
}

function parseCredential(output: string): ExecCredential {
  let status: unknown;
  try {
    status = valueAt(JSON.parse(output), "status");
  } catch (cause) {
    throw new Error("has not printed JSON", { cause });
  }
  const token = textAt(status, "token") || null;
  const certificate = textAt(status, "clientCertificateData") || null;
  const key = textAt(status, "clientKeyData") || null;
  if (!isRecord(status) || (token === null && certificate === null)) {
    throw new Error("has printed neither a token nor a certificate");
  }
  if ((certificate === null) !== (key === null)) {
    throw new Error("must print a certificate and its key together");
  }
  const expires = textAt(status, "expirationTimestamp");
  const expiresMs = expires === null ? null : Date.parse(expires);
  if (Number.isNaN(expiresMs)) {
    throw new Error(`has printed an invalid expirationTimestamp: ${String(expires)}`);
  }
  return { token, certificate, key, expiresMs };
}
