import { createReadStream } from "node:fs";
import { readdir } from "node:fs/promises";
import { join } from "node:path";
import { KIND } from "../../../operator/crd/api-types.ts";
import { HostError } from "../../../operator/crd/host-error.ts";
import { isJsonObject } from "../../../operator/crd/schema.ts";
import type { JsonObject } from "../../../operator/crd/schema.ts";
import { parseManifest } from "../../../operator/crd/spec.ts";
import type { RaftClusterManifest } from "../../../operator/crd/spec.ts";
import { RAFT_MIRRORS } from "../../../operator/kube-runtime/kube-kinds.ts";
import { closestWord } from "../../../utils/closest-word.ts";
import { EXIT_CODE } from "../../exit-codes.ts";
import { readDocuments } from "../../yaml/documents.ts";
import { sourceTextOf, YamlError } from "../../yaml/source-text.ts";
import { CliError } from "../shell/cli-error.ts";
import { localUsesOf, notesAbout } from "./local-fields.ts";
import { findResources, sourceOf } from "./manifest-resources.ts";
import type { Resource } from "./manifest-resources.ts";
import { explainProblem } from "./manifest-problems.ts";
import { type DeclaredUser, readUsers, USER_KIND } from "./manifest-users.ts";
import { readAll } from "../shell/terminal.ts";
import type { Terminal } from "../shell/terminal.ts";
import { errorCode, errorText } from "../../../utils/thrown.ts";

interface ManifestInput {
  readonly terminal: Pick<Terminal, "readInput" | "inputIsTerminal" | "note">;
  readonly signal: AbortSignal;
  /** Which of several RaftClusters in the file to use; not needed if there is only one. */
  readonly cluster?: string | undefined;
}

export interface ManifestFile extends RaftClusterManifest {
  /**
   * The RaftCluster exactly as the manifest file has it, without defaults filled in. Applying it to
   * an existing cluster therefore does not reset the fields that the file omits.
   */
  readonly written: JsonObject;
  /** The file's RaftUsers that belong to this cluster. */
  readonly users: readonly DeclaredUser[];
  /** Returns the file and line of a field, as in `demo.yaml:7`. */
  readonly placeOf: (field: string) => string;
  /**
   * Messages for the user about the manifest's fields that have no effect on a cluster outside
   * Kubernetes.
   */
  readonly notes: readonly string[];
  /**
   * Rethrows an error from applying this manifest. If the error says that a field of the spec
   * cannot be applied to the existing cluster, the manifest's file name and that field's line
   * number are added to the message.
   */
  readonly rethrow: (error: unknown) => never;
}

/**
 * Reads a RaftCluster and its RaftUsers from a manifest file and validates them as kubectl does. If
 * the file has other resources, a message tells the user that they are not used.
 *
 * @throws CliError with a sentence for each problem.
 */
export async function readManifest(path: string, input: ManifestInput): Promise<ManifestFile> {
  const name = path === "-" ? "standard input" : path;
  const bytes = await readBytes(path, input);
  let resources: readonly Resource[];
  try {
    resources = findResources(readDocuments(sourceTextOf(bytes)));
  } catch (error) {
    if (error instanceof YamlError) {
      const place = error.line === null ? name : `${name}:${error.line}`;
      throw new CliError(`${place}: ${error.message}`, EXIT_CODE.configuration, { cause: error });
    }
    throw error;
  }
  for (const { title, line } of resources.filter(({ kind }) => kind === RAFT_MIRRORS.kind)) {
    input.terminal.note(
      `${name}:${line}: ${title} runs only on Kubernetes; to copy into a local cluster, start the cluster and run raftctl mirror --from ENDPOINTS`,
    );
  }
  const resource = chooseCluster(resources, { name, input });
  const result = parseManifest(resource.value);
  if (result.kind === "invalid") {
    const problems = result.problems.map((problem) => explainProblem(resource, problem));
    throw new CliError(
      problems.map((problem) => `${name}:${problem}`).join("\n"),
      EXIT_CODE.configuration,
    );
  }
  const { manifest } = result;
  const written = isJsonObject(resource.value) ? resource.value : {};
  const placeOf = (field: string): string => `${name}:${sourceOf(resource, field).line}`;
  const fields = localUsesOf(written["spec"]);
  for (const { path: field, use } of fields) {
    if (use.kind === "refused") {
      throw new CliError(`${placeOf(field)}: ${field} ${use.why}`, EXIT_CODE.configuration);
    }
  }
  return {
    ...manifest,
    written,
    users: readUsers(resources, { file: name, cluster: manifest.metadata }),
    placeOf,
    notes: notesAbout(fields),
    rethrow: (error) => {
      const field =
        error instanceof HostError && error.detail.code === "INVALID" ? error.detail.what : "";
      if (!(error instanceof HostError) || !field.startsWith("spec.")) {
        throw error;
      }
      throw new CliError(
        `${placeOf(field)}: ${error.message}; the cluster ${manifest.metadata.name} exists: keep what it has, or give a new cluster another name`,
        EXIT_CODE.configuration,
        { cause: error },
      );
    },
  };
}

/**
 * Picks the RaftCluster to run from the resources of a manifest file. @throws CliError if there is
 * none, or if it is not clear which one is meant.
 */
function chooseCluster(
  resources: readonly Resource[],
  { name, input }: { readonly name: string; readonly input: ManifestInput },
): Resource {
  const [first] = resources;
  if (first === undefined) {
    throw new CliError(`${name}: is empty, a ${KIND} is expected`, EXIT_CODE.configuration);
  }
  const clusters = resources.filter(({ kind }) => kind === KIND);
  const listed = (found: readonly Resource[]): string =>
    found.map((resource) => `${resource.title} (line ${resource.line})`).join(", ");
  const wanted =
    input.cluster === undefined
      ? clusters
      : clusters.filter((cluster) => cluster.name === input.cluster);
  const [chosen, another] = wanted;
  if (another !== undefined) {
    throw new CliError(
      `${name}: holds ${wanted.length} clusters, ${listed(wanted)}: choose one with --cluster NAME`,
      EXIT_CODE.usage,
    );
  }
  if (chosen === undefined) {
    // No RaftCluster was found in the manifest file. If the file has a single resource, assume that
    // it was meant to be one, so that its validation says what is wrong.
    if (resources.length === 1 && clusters.length === 0 && first.kind !== RAFT_MIRRORS.kind) {
      return first;
    }
    const which = input.cluster === undefined ? KIND : `${KIND} ${JSON.stringify(input.cluster)}`;
    throw new CliError(
      `${name}: holds no ${which}, only ${listed(resources)}`,
      EXIT_CODE.configuration,
    );
  }
  const others = resources.filter(
    ({ kind }) => ![KIND, USER_KIND, RAFT_MIRRORS.kind].includes(kind),
  );
  // Skipping a misspelled RaftUser would delete the user that it declares.
  const misspelled = others.find(
    ({ kind }) => /^r/i.test(kind) && closestWord(kind, [USER_KIND]) !== null,
  );
  if (misspelled !== undefined) {
    throw new CliError(
      `${name}:${misspelled.line}: kind ${JSON.stringify(misspelled.kind)} is unknown: did you mean ${USER_KIND}?`,
      EXIT_CODE.configuration,
    );
  }
  if (others.length > 0) {
    input.terminal.note(
      `${name}: only the ${KIND} and its ${USER_KIND}s are run here, not ${listed(others)}`,
    );
  }
  return chosen;
}

/**
 * The size limit of a manifest file. An API server accepts manifests of at most 3 MiB, but a file
 * may contain many.
 */
const BYTES_MAX = 64 * 2 ** 20;

async function readBytes(path: string, { terminal, signal }: ManifestInput): Promise<Uint8Array> {
  if (path === "-") {
    if (terminal.inputIsTerminal) {
      terminal.note("reading the manifest from standard input; Ctrl-D ends it, Ctrl-C stops");
    }
    return terminal.readInput(signal);
  }
  try {
    return await readAll(createReadStream(path), signal, { what: path, bytesMax: BYTES_MAX });
  } catch (error) {
    if (signal.aborted || error instanceof CliError) {
      throw error;
    }
    throw new CliError(await whyUnreadable(path, error), EXIT_CODE.configuration, { cause: error });
  }
}

async function whyUnreadable(path: string, error: unknown): Promise<string> {
  switch (errorCode(error)) {
    case "ENOENT":
      return /^https?:/.test(path)
        ? `${path} is an address, and -f takes a file: fetch it first, or pipe it into -f -`
        : `no file ${path}`;
    case "EISDIR": {
      const files = (await readdir(path)).filter((file) => /\.(ya?ml|json)$/.test(file)).sort();
      const [first] = files;
      return first === undefined
        ? `${path} is a folder without manifests: -f takes a file`
        : `${path} is a folder: name one of its files, such as -f ${join(path, first)}`;
    }
    case "EACCES":
      return `${path} may not be read by this user: see its permissions (ls -l)`;
    default:
      return `${path} cannot be read: ${errorText(error)}`;
  }
}
