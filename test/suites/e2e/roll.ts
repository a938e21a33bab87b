import { type ClusterRef, patchSpec, waitReady } from "./clients.ts";
import { waitFor } from "./kubernetes.ts";
import { podsOf } from "./membership-watch.ts";
import type { ScenarioContext } from "./scenario.ts";

/** Changes the spec, and waits until every pod was replaced for it. */
export async function rollAllPods(context: ScenarioContext, cluster: ClusterRef): Promise<void> {
  await untilAllPodsAreNew(context, cluster, () =>
    patchSpec(context, cluster, { logLevel: "debug" }),
  );
}

export async function untilAllPodsAreNew(
  context: ScenarioContext,
  cluster: ClusterRef,
  change: () => Promise<unknown>,
): Promise<void> {
  const before = await podsOf(context, cluster);
  await change();
  await waitFor("three new pods", 180_000, async () => {
    const now = await podsOf(context, cluster);
    const isNew = now.every(({ uid }) => before.every((pod) => pod.uid !== uid));
    return isNew && now.length === before.length ? true : null;
  });
  await waitReady(context, cluster);
}
