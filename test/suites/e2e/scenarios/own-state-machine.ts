import { join } from "node:path";
import { missingLines, readCommands } from "../../../support/manual.ts";
import { type ClusterRef, waitReady } from "../clients.ts";
import { commandsOf, inManualFolder, runManual } from "../manual-shell.ts";
import { check, type Scenario, type ScenarioContext } from "../scenario.ts";

/** Why a sample cannot be run; else null. */
export function unableToBuild({ testCluster }: ScenarioContext): string | null {
  return testCluster === null
    ? "only the test cluster's script can build the sample's image and load it"
    : null;
}

/** Does what the page of a sample says, in an image built FROM ours. Returns its cluster. */
export async function followSample(context: ScenarioContext, name: string): Promise<ClusterRef> {
  const { kubernetes, testCluster, images, step, root } = context;
  check(testCluster !== null, "there is no test cluster to build an image for");
  const namespace = await context.createNamespace(name);
  // The restricted standard refuses the samples' plain pods.
  const standard = "pod-security.kubernetes.io/enforce-";
  await kubernetes.kubectl(["label", "namespace", namespace, standard]);
  await step("the sample's image built FROM ours", () =>
    testCluster.buildImageFrom({
      folder: join(root, "samples", name),
      name: `docker.io/library/${name}:1`,
      argument: "RAFTCLUSTER_IMAGE",
      base: images.raft,
    }),
  );
  const page = `samples/${name}/README.md`;
  await step(page, async () => {
    const script = commandsOf(context, page, namespace).join("");
    const printed = await inManualFolder(context, (folder) =>
      runManual(context, { script, folder, namespace }),
    );
    const shown = readCommands(page, "kubernetes").map(({ output }) => output ?? "");
    const missing = missingLines(shown.join(""), printed);
    check(missing.length === 0, `${missing.join()} is not in what was printed: ${printed}`);
  });
  return { namespace, name };
}

export const OWN_STATE_MACHINE: Scenario = {
  name: "a state machine of one's own: the counters, as their page describes them",
  unable: unableToBuild,
  run: async (context) => {
    const cluster = await followSample(context, "counter");
    const { status } = await waitReady(context, cluster);
    check(status?.quorum?.healthyVoters === 3, "status.quorum does not count three voters");
  },
};
