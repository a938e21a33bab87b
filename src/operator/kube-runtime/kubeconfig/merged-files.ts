import { readFileSync } from "node:fs";
import { homedir } from "node:os";
import { delimiter, dirname, isAbsolute, join, resolve, sep } from "node:path";
import { parse } from "yaml";
import { decodeText } from "../../../utils/decode-text.ts";
import { errorCode, errorText } from "../../../utils/thrown.ts";
import { isRecord, type JsonRecord } from "../../../utils/json.ts";

/** The merged contents of all kubeconfig files, with relative paths made absolute. */
export interface MergedKubeconfig {
  /** The `current-context`, or null if no file sets one. */
  readonly currentContext: string | null;
  /** The entries of the kubeconfig files, keyed by their names. */
  readonly contexts: ReadonlyMap<string, JsonRecord>;
  readonly clusters: ReadonlyMap<string, JsonRecord>;
  readonly users: ReadonlyMap<string, JsonRecord>;
}

/** The kubeconfig fields whose values are paths, relative to the folder of the kubeconfig file. */
const PATHS: Readonly<Record<EntryKind, readonly string[]>> = {
  context: [],
  cluster: ["certificate-authority"],
  user: ["client-certificate", "client-key", "tokenFile"],
};

type EntryKind = "context" | "cluster" | "user";

/** The files that kubectl reads if no option names one. */
export function defaultKubeconfigFiles(environment: NodeJS.ProcessEnv): readonly string[] {
  const list = environment["KUBECONFIG"] ?? "";
  return list === ""
    ? [join(homedir(), ".kube", "config")]
    : list.split(delimiter).filter((file) => file !== "");
}

/**
 * Merges the files as kubectl does: the first one that has a value or a named entry decides, and
 * entries are never mixed. A file that does not exist is skipped, unless `mustExist`.
 *
 * @throws Error that names the file if one cannot be used.
 */
export function mergeKubeconfigFiles(
  files: readonly string[],
  { mustExist }: { readonly mustExist: boolean },
): MergedKubeconfig {
  const read = files.flatMap((file) => {
    try {
      return [readKubeconfigFile(file)];
    } catch (error) {
      if (errorCode(error) === "ENOENT" && !mustExist) {
        return [];
      }
      throw new Error(`the kubeconfig ${file} cannot be read: ${errorText(error)}`, {
        cause: error,
      });
    }
  });
  const merge = (kind: "contexts" | "clusters" | "users"): ReadonlyMap<string, JsonRecord> =>
    // If several kubeconfig files have an entry with the same name, the first file must win. A Map
    // keeps the last value of a key, so the files are reversed.
    new Map(read.toReversed().flatMap((file) => [...file[kind]]));
  return {
    currentContext: read.find((file) => file.currentContext !== null)?.currentContext ?? null,
    contexts: merge("contexts"),
    clusters: merge("clusters"),
    users: merge("users"),
  };
}

function readKubeconfigFile(file: string): MergedKubeconfig {
  // Parse as YAML 1.1, as kubectl does. In that version, `yes` means true.
  const content: unknown = parse(decodeText(readFileSync(file)), { version: "1.1" }) ?? {};
  if (!isRecord(content)) {
    throw new TypeError("it must be an object with clusters, users and contexts");
  }
  const folder = resolve(dirname(file));
  return {
    currentContext: textField(content, "current-context") ?? null,
    contexts: entriesOf(content, "context", folder),
    clusters: entriesOf(content, "cluster", folder),
    users: entriesOf(content, "user", folder),
  };
}

function entriesOf(
  content: JsonRecord,
  kind: EntryKind,
  folder: string,
): ReadonlyMap<string, JsonRecord> {
  const list = content[`${kind}s`] ?? [];
  if (!Array.isArray(list)) {
    throw new TypeError(`${kind}s must be a list`);
  }
  const entries = new Map<string, JsonRecord>();
  for (const [at, item] of list.entries()) {
    const name = isRecord(item) ? textField(item, "name") : undefined;
    const entry: unknown = isRecord(item) ? (item[kind] ?? {}) : null;
    if (name === undefined || !isRecord(entry)) {
      throw new TypeError(`${kind}s[${at}] must have a name and the object ${kind}`);
    }
    if (entries.has(name)) {
      throw new Error(`${kind}s has the name ${JSON.stringify(name)} twice: rename one of them`);
    }
    entries.set(name, withAbsolutePaths(entry, { kind, folder }));
  }
  return entries;
}

function withAbsolutePaths(
  entry: JsonRecord,
  { kind, folder }: { readonly kind: EntryKind; readonly folder: string },
): JsonRecord {
  const absolute: Record<string, unknown> = { ...entry };
  for (const field of PATHS[kind]) {
    const path = textField(entry, field);
    absolute[field] = path === undefined ? undefined : absolutePath(folder, path);
  }
  const { exec } = entry;
  const command = isRecord(exec) ? textField(exec, "command") : undefined;
  // The command of a credential plugin is resolved against the kubeconfig's folder only if it
  // contains a path separator. A plain program name stays as it is, to be looked up in PATH.
  if (isRecord(exec) && command?.includes(sep) === true) {
    absolute["exec"] = { ...exec, command: absolutePath(folder, command) };
  }
  return absolute;
}

function absolutePath(folder: string, path: string): string {
  return isAbsolute(path) ? path : join(folder, path);
}

/**
 * Returns a string field of a kubeconfig entry, or undefined if it is absent, null or empty.
 *
 * @throws TypeError if the field has another type.
 */
export function textField(entry: JsonRecord, field: string): string | undefined {
  const value = entry[field] ?? "";
  if (typeof value !== "string") {
    throw new TypeError(`${field} must be a string, found ${JSON.stringify(value)}`);
  }
  return value === "" ? undefined : value;
}
