import { join } from "node:path";
import { PAGES } from "../manual-pages.ts";
import { commandsOf, inManualFolder, runManual, unableToFollow } from "../manual-shell.ts";
import { check, type Scenario, type ScenarioContext } from "../scenario.ts";

/**
 * Runs every command of the README for Kubernetes and of the page that continues it in one shell,
 * in a new namespace instead of `default`.
 */
export const README: Scenario = {
  name: "the README's commands as they stand there",
  unable: unableToFollow,
  run: async (context) => {
    const output = await followReadme(context);
    check(output.includes("greeting\nhello\n"), `the value was not read back in: ${output}`);
  },
};

/** Returns what the commands printed. */
async function followReadme(context: ScenarioContext): Promise<string> {
  const { kubernetes, operator, step } = context;
  const namespace = await context.createNamespace("readme");
  // The restricted standard, which `default` does not have, refuses the pods of a plain `kubectl
  // run`.
  const standard = "pod-security.kubernetes.io/enforce-";
  await kubernetes.kubectl(["label", "namespace", namespace, standard]);
  const pages = ["README.md", ...PAGES.first];
  const script = pages.flatMap((page) => commandsOf(context, page, namespace)).join("");
  check(script.includes("helm install") && script.includes("helm uninstall"), "the page changed");
  try {
    await step("no operator, and a definition that any release may take over", async () => {
      await operator.remove();
      await letHelmTakeOver(context);
    });
    return await step(`${script.split("\n").length} lines of commands`, () =>
      inManualFolder(context, (folder) => runManual(context, { script, folder, namespace })),
    );
  } finally {
    await kubernetes.try(["delete", "namespace", "raft-system", "--timeout=60s"]);
    // Resources that other scenarios left behind need an operator to be deleted.
    await operator.applyManifest();
  }
}

/**
 * The definition outlives every release, and Helm takes over only objects that are marked as
 * belonging to the release.
 */
async function letHelmTakeOver({ kubernetes, root }: ScenarioContext): Promise<void> {
  const release = ["release-name=raft-operator", "release-namespace=raft-system"];
  const annotations = release.map((text) => `meta.helm.sh/${text}`);
  const files = ["-f", join(root, "crds"), "--overwrite"];
  await kubernetes.kubectl(["annotate", ...annotations, ...files]);
  await kubernetes.kubectl(["label", "app.kubernetes.io/managed-by=Helm", ...files]);
}
