import { mkdir, rm, symlink, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { quoteWord } from "../../../src/cli/raftctl/shell/invocation.ts";
import { readVersion } from "../../../src/process/version.ts";
import { onlyBlockWith, readCommands } from "../../support/manual.ts";
import { createTempFolder } from "../../support/temp-folder.ts";
import { mustRun } from "./command.ts";
import type { ScenarioContext } from "./scenario.ts";
import { runInShell } from "./shell.ts";

/** The image that the README, the manual, the chart and the manifest name. */
const IMAGE = `docker.io/library/raftcluster:${readVersion()}`;
const ETCDCTL_IMAGE = /gcr\.io\/etcd-development\/etcd:\S+/g;

/** Why the manual's commands cannot be run as they are printed; else null. */
export function unableToFollow({ images }: ScenarioContext): string | null {
  return images.raft === IMAGE
    ? null
    : `the manual speaks of ${IMAGE}, and RAFT_IMAGE is another one`;
}

/** The commands of a page for Kubernetes, one block each. */
export function commandsOf(
  context: ScenarioContext,
  page: string,
  namespace: string,
): readonly string[] {
  const blocks = readCommands(page, "kubernetes");
  return blocks.map(({ text }) => forThisCluster(context, text, namespace));
}

/**
 * With the values of this cluster in place of the words in capitals. The image is built and loaded
 * before.
 */
export function forThisCluster(
  { images }: ScenarioContext,
  commands: string,
  namespace: string,
): string {
  return commands
    .replaceAll(/^docker build .*\n/gm, "")
    .replaceAll(/oci:\S+\/charts\/raft-operator --version \S+/g, "charts/raft-operator")
    .replaceAll("REGISTRY/", "docker.io/library/")
    .replaceAll(/(?<=[:=])NEW\b/g, readVersion())
    .replaceAll(/\bNAMESPACE\b/g, namespace)
    .replaceAll(ETCDCTL_IMAGE, images.etcdctl);
}

/** A folder for a page's files, in whose `bin` its commands find raftctl and `kubectl raft`. */
export async function inManualFolder<T>(
  { root }: ScenarioContext,
  work: (folder: string) => Promise<T>,
): Promise<T> {
  const build = ["run", "--silent", "build", "--prefix", root];
  await mustRun({ program: "npm", args: build, timeoutMs: 600_000 });
  const folder = await createTempFolder("manual-");
  try {
    await mkdir(join(folder, "bin"));
    for (const name of ["raftctl", "kubectl-raft"]) {
      // The program reads from the name of its file which of the two it is.
      await symlink(join(root, "dist/cli/raftctl.js"), join(folder, name));
      const script = `#!/bin/sh\nexec "${process.execPath}" "${join(folder, name)}" "$@"\n`;
      await writeFile(join(folder, "bin", name), script, { mode: 0o755 });
    }
    return await work(folder);
  } finally {
    await rm(folder, { recursive: true });
  }
}

/** Runs commands in the repository, or in `cwd`, with what `inManualFolder` made. */
export function runManual(
  context: ScenarioContext,
  facts: {
    readonly script: string;
    readonly folder: string;
    readonly namespace: string;
    readonly cwd?: string;
  },
): Promise<string> {
  const { folder, namespace, cwd = context.root } = facts;
  const script = `PATH="${folder}/bin:$PATH"\n${facts.script}`;
  return runInShell(context, { script, folder: cwd, namespace });
}

/** Returns a script that runs a page's interactive block in a terminal, and types the answers. */
export function answering(page: string, part: string, answers: readonly string[]): string {
  const block = onlyBlockWith(readCommands(page, "nobody"), part);
  const commands = quoteWord(`set -e\n${block.text}`);
  return `printf '%s\\n' ${answers.join(" ")} | script --quiet --return --command ${commands} /dev/null`;
}
