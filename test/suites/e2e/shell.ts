import { rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { mustRun } from "./command.ts";
import type { ScenarioContext } from "./scenario.ts";
import { createTempFolder } from "../../support/temp-folder.ts";

/**
 * Runs commands in bash as a user does whose kubectl means this namespace, and returns what they
 * print. The first one that fails ends them.
 */
export async function runInShell(
  { kubernetes }: ScenarioContext,
  facts: { readonly script: string; readonly folder: string; readonly namespace: string },
): Promise<string> {
  const { script, folder, namespace } = facts;
  const { program } = kubernetes.command;
  const scratch = await createTempFolder("kubeconfig-");
  try {
    const kubeconfig = join(scratch, "kubeconfig");
    const environment = { KUBECONFIG: kubeconfig, PATH: kubernetes.searchPath };
    await writeFile(kubeconfig, await kubernetes.kubectl(["config", "view", "--raw", "--flatten"]));
    const context = ["config", "set-context", "--current", `--namespace=${namespace}`];
    await mustRun({ program, args: context, environment });
    return await mustRun({
      program: "bash",
      args: ["-exc", `cd "$0"\n${script}`, folder],
      environment,
      timeoutMs: 600_000,
    });
  } finally {
    await rm(scratch, { recursive: true });
  }
}
