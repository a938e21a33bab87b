import type { Command } from "../shell/command-line.ts";
import type { CommandSpec } from "../shell/command-spec.ts";
import type { CommandContext } from "../shell/context.ts";
import { isInKubernetes } from "../shell/in-kubernetes.ts";
import { takesValue } from "../shell/options.ts";
import { type Candidate, type Candidates, findCandidates } from "./candidates.ts";
import { CallDeadline } from "../../../utils/call-deadline.ts";

/** The shell is frozen while it waits, so an API server that is slower gives no names. */
const KUBERNETES_TIMEOUT_MS = 2000;
/** The last line of the answer tells the shell whether to complete the names of files. */
const WITH_FILES = ":0";
const WITHOUT_FILES = ":4";

type Context = Omit<CommandContext, "command">;

/**
 * Prints what the last of `words` can be completed to, for the hidden command `__complete`. The
 * format is that of the Go library Cobra, because kubectl expects it of its plugins.
 */
export async function complete(
  context: Context,
  words: readonly string[],
  commands: readonly CommandSpec[],
): Promise<void> {
  const line = { before: words.slice(0, -1), current: words.at(-1) ?? "" };
  const found = findCandidates(line, commands);
  const lines = (await listCandidates(context, found))
    .filter(({ word }) => word.startsWith(found.typed))
    .map(({ word, description }) => (description === undefined ? word : `${word}\t${description}`));
  const last = found.kind === "paths" ? WITH_FILES : WITHOUT_FILES;
  context.terminal.outBytes(Buffer.from(`${[...lines, last].join("\n")}\n`));
}

async function listCandidates(context: Context, found: Candidates): Promise<readonly Candidate[]> {
  if (found.kind !== "clusters") {
    return found.kind === "words" ? found.words : [];
  }
  const { spec, options } = found;
  const command: Command = {
    name: spec.name,
    spec,
    arguments: [],
    flags: new Set([...options.keys()].filter((option) => !takesValue(option))),
    values: new Map(
      [...options]
        .filter(([option]) => takesValue(option))
        .map(([option, text]) => [option, expand(text, context.environment)]),
    ),
  };
  // The shell puts a candidate into the command line as it is, so only plain names are offered.
  return (await clusterNames({ ...context, command }))
    .filter((name) => /^[a-z\d][a-z\d.-]*$/.test(name))
    .map((word) => ({ word }));
}

/** The shell passes words as they were typed, so a path may still have `~`, variables or quotes. */
function expand(text: string, environment: Context["environment"]): string {
  return text
    .replace(/^~(?=\/|$)/, "$HOME")
    .replaceAll(/\$\{?(\w+)\}?|["']/g, (_, name?: string) => environment[name ?? ""] ?? "");
}

async function clusterNames(context: CommandContext): Promise<readonly string[]> {
  const { command, environment, signal } = context;
  const accepted = command.spec.options;
  if (accepted.includes("kubeconfig") && (!accepted.includes("dir") || isInKubernetes(context))) {
    const { KubernetesClusters } = await import("../clusters/kubernetes-clusters.ts");
    using deadline = new CallDeadline({ timeoutMs: KUBERNETES_TIMEOUT_MS }, { parent: signal });
    const found = await new KubernetesClusters(command, context).find(null, deadline.signal);
    return found.map(({ metadata }) => metadata.name);
  }
  const { listClusters, namespaceOf, rootFolder } = await import("../clusters/local-clusters.ts");
  const found = await listClusters(rootFolder(command, environment), namespaceOf(command));
  return found.map(({ key }) => key.name);
}
