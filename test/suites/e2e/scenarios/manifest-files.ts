import { isDeepStrictEqual } from "node:util";
import { CliError } from "../../../../src/cli/raftctl/shell/cli-error.ts";
import { readManifest } from "../../../../src/cli/raftctl/local/manifest-file.ts";
import type { Kubernetes } from "../kubernetes.ts";
import { MANIFEST_TEXTS } from "../manifest-files.ts";
import { check, type Scenario } from "../scenario.ts";

/** What a reader makes of a file; null if it refuses it. */
type Reading = Readonly<Record<"labels" | "annotations" | "spec", unknown>> | null;

/** `raftctl local up` takes a file exactly if `kubectl apply` does, and reads the same in it. */
export const MANIFEST_FILES: Scenario = {
  name: "manifests mean the same to kubectl and raftctl local",
  run: async ({ kubernetes, step, createNamespace }) => {
    const namespace = await createNamespace("manifests");
    await step(`${MANIFEST_TEXTS.length} files`, () => compareReadings(kubernetes, namespace));
  },
};

export async function compareReadings(kubernetes: Kubernetes, namespace: string): Promise<void> {
  const wrong: string[] = [];
  for (const { what, verdict, text } of MANIFEST_TEXTS) {
    const theirs = await byKubectl(kubernetes, namespace, text);
    const ours = await byRaftctl(text);
    for (const [who, reading] of Object.entries({ kubectl: theirs, raftctl: ours })) {
      if ((reading === null) !== (verdict === "refused")) {
        wrong.push(`${what}: ${reading === null ? "refused" : "accepted"} by ${who}`);
      }
    }
    if (theirs !== null && ours !== null && !isDeepStrictEqual(ours, theirs)) {
      wrong.push(`${what}: ${JSON.stringify(ours)}, but for kubectl ${JSON.stringify(theirs)}`);
    }
  }
  check(wrong.length === 0, `expected otherwise:\n${wrong.join("\n")}`);
}

async function byKubectl(
  kubernetes: Kubernetes,
  namespace: string,
  text: string,
): Promise<Reading> {
  const args = ["create", "--dry-run=server", "-o", "json", "--namespace", namespace, "-f", "-"];
  const { code, stdout } = await kubernetes.try(args, text);
  if (code !== 0) {
    return null;
  }
  // Several objects are printed one after the other.
  const objects = stdout.split(/^(?=\{)/m).map((one) => JSON.parse(one));
  const { metadata, spec } = objects.find(({ kind }) => kind === "RaftCluster");
  return { labels: metadata.labels ?? {}, annotations: metadata.annotations ?? {}, spec };
}

async function byRaftctl(text: string): Promise<Reading> {
  const terminal = {
    note: () => undefined,
    readInput: () => Promise.resolve(Buffer.from(text)),
    inputIsTerminal: false,
  };
  try {
    const { signal } = new AbortController();
    const { metadata, spec } = await readManifest("-", { terminal, signal });
    return { labels: metadata.labels, annotations: metadata.annotations, spec };
  } catch (error) {
    if (error instanceof CliError) {
      return null;
    }
    throw error;
  }
}
