import { join } from "node:path";
import { onlyBlockWith, readCommands } from "../../../support/manual.ts";
import { FIRST_CLUSTER_SECTION, PAGES } from "../manual-pages.ts";
import { forThisCluster, inManualFolder, runManual, unableToFollow } from "../manual-shell.ts";
import { check, type Scenario, type ScenarioContext } from "../scenario.ts";

/**
 * Runs every command of the README for Kubernetes and of the section that continues it in one
 * shell, in a new namespace instead of `default`, and then uninstalls the operator.
 */
export const README: Scenario = {
  name: "the README's commands as they stand there",
  unable: unableToFollow,
  run: async (context) => {
    const output = await followReadme(context);
    check(output.includes("greeting\nhello\n"), `the value was not read back in: ${output}`);
  },
};

function readScript(): string {
  const [readme, installing] = PAGES.nothing;
  const blocks = readCommands(installing, "kubernetes");
  return [
    ...readCommands(readme, "kubernetes"),
    ...blocks.filter(({ heading }) => heading === FIRST_CLUSTER_SECTION),
    onlyBlockWith(blocks, "helm uninstall"),
  ]
    .map(({ text }) => text)
    .join("");
}

/** Returns what the commands printed. */
async function followReadme(context: ScenarioContext): Promise<string> {
  const { kubernetes, operator, step } = context;
  const namespace = await context.createNamespace("readme");
  // The restricted standard, which `default` does not have, refuses the pods of a plain `kubectl
  // run`.
  const standard = "pod-security.kubernetes.io/enforce-";
  await kubernetes.kubectl(["label", "namespace", namespace, standard]);
  const script = forThisCluster(context, readScript(), namespace);
  check(script.includes("helm install") && script.includes("delete raft demo"), "the page changed");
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
