import { accessSync, constants, statSync } from "node:fs";
import { basename, delimiter, isAbsolute, join, normalize } from "node:path";
import { isRecord, type JsonRecord, valueAt } from "../../../utils/json.ts";
import { errorCode } from "../../../utils/thrown.ts";
import { missingPluginText, pluginCommand } from "./exec-credential.ts";
import { textField } from "./merged-files.ts";

/** The values of `credentialPluginPolicy` and `credentialPluginAllowlist` in a kuberc. */
export interface PolicyFields {
  readonly policy: string | undefined;
  readonly allowlist: readonly string[] | undefined;
}

/** A restriction of the credential plugins that a kubeconfig may start. */
export interface PluginPolicy {
  /** The path of the kuberc, for messages. */
  readonly file: string;
  /** The allowed commands. The list is empty for `DenyAll`. */
  readonly allowlist: readonly string[];
  /** The folders of this process's PATH. A PATH that the kubeconfig sets does not count. */
  readonly folders: readonly string[];
}

const SUFFIXES = process.platform === "win32" ? [".com", ".exe", ""] : [""];

/** Returns null if all plugins are allowed. @throws Error if kubectl would refuse the fields. */
export function createPluginPolicy(
  fields: PolicyFields,
  { file, environment }: { readonly file: string; readonly environment: NodeJS.ProcessEnv },
): PluginPolicy | null {
  const problem = whyNotValid(fields);
  if (problem !== null) {
    throw new Error(`the kuberc ${file} is invalid: ${problem}`);
  }
  const { policy = "AllowAll", allowlist = [] } = fields;
  const folders = environment["PATH"]?.split(delimiter) ?? [];
  return policy === "AllowAll" ? null : { file, allowlist, folders };
}

function whyNotValid({ policy = "AllowAll", allowlist }: PolicyFields): string | null {
  if (policy === "AllowAll" || policy === "DenyAll") {
    return allowlist === undefined
      ? null
      : `with a credentialPluginAllowlist, credentialPluginPolicy must be Allowlist, not ${policy}`;
  }
  if (policy !== "Allowlist") {
    return `credentialPluginPolicy must be AllowAll, DenyAll or Allowlist, found ${JSON.stringify(policy)}`;
  }
  if (allowlist === undefined || allowlist.length === 0) {
    return "credentialPluginAllowlist is missing or empty: add a command, or use the policy DenyAll";
  }
  const at = allowlist.findIndex((command) => command !== cleanPath(command));
  return at === -1
    ? null
    : `credentialPluginAllowlist[${at}].command must be a program's name or a normalized path, found ${JSON.stringify(allowlist[at])}`;
}

/** Returns whether a kubeconfig user gets credentials by running a program. */
export function startsProgram(user: JsonRecord): boolean {
  return isRecord(user["exec"]) || hasProviderCommand(user);
}

/** client-node runs the commands of an `auth-provider` itself, some of them through a shell. */
function hasProviderCommand(user: JsonRecord): boolean {
  return ["exec", "cmd-path"].some((field) => valueAt(user, "auth-provider", "config", field));
}

/**
 * Returns a kubeconfig user that can only start what the policy allows. Its plugin is named by the
 * absolute path that was checked, so that the kubeconfig's `env` cannot select another program.
 *
 * @throws Error if the user needs a plugin that is forbidden or missing.
 */
export function restrictUser(user: JsonRecord, policy: PluginPolicy): JsonRecord {
  const { file, allowlist, folders } = policy;
  if (hasProviderCommand(user)) {
    throw new Error(
      `the command of the kubeconfig's auth-provider is not allowed by credentialPluginPolicy in ${file}: use an exec plugin that the policy allows`,
    );
  }
  const { exec, ...withoutPlugin } = user;
  // kubectl needs no plugin for a user with other credentials, so its policy does not refuse one.
  if (!isRecord(exec) || hasOwnCredentials(user)) {
    return withoutPlugin;
  }
  const command = cleanPath(pluginCommand(exec));
  const path = findProgram(command, folders);
  const matches = (entry: string): boolean =>
    entry === command || (path !== null && findProgram(entry, folders) === path);
  if (!allowlist.some(matches)) {
    const rule =
      allowlist.length === 0
        ? "is DenyAll"
        : `is Allowlist, and credentialPluginAllowlist only has ${allowlist.join(", ")}`;
    throw new Error(
      `the credential plugin ${path ?? command} is not allowed, because credentialPluginPolicy in ${file} ${rule}`,
    );
  }
  if (path === null) {
    throw new Error(missingPluginText(exec));
  }
  return { ...user, exec: { ...exec, command: path } };
}

function hasOwnCredentials(user: JsonRecord): boolean {
  const hasAny = (...fields: readonly string[]): boolean =>
    fields.some((field) => textField(user, field) !== undefined);
  return (
    hasAny("token", "tokenFile", "username") ||
    (hasAny("client-certificate", "client-certificate-data") &&
      hasAny("client-key", "client-key-data"))
  );
}

function cleanPath(path: string): string {
  return normalize(path).replace(/(?<=.)\/$/, "");
}

/**
 * Returns the absolute path of a program, or null. As in kubectl, symbolic links are not resolved,
 * and a program that is found relative to the working directory does not count.
 */
function findProgram(command: string, folders: readonly string[]): string | null {
  const paths =
    basename(command) === command ? folders.map((folder) => join(folder, command)) : [command];
  const found = paths.flatMap((path) => SUFFIXES.map((suffix) => path + suffix)).find(isProgram);
  return found !== undefined && isAbsolute(found) ? found : null;
}

function isProgram(path: string): boolean {
  try {
    accessSync(path, constants.X_OK);
    return statSync(path).isFile();
  } catch (error) {
    if (["ENOENT", "ENOTDIR", "EACCES", "ELOOP"].some((code) => code === errorCode(error))) {
      return false;
    }
    throw error;
  }
}
