import { SUPPORTED_RELEASE } from "../../roll/released-build.ts";
import { deleteCluster, raftCluster, scale, untilCluster, waitReady } from "../clients.ts";
import { medianOf, printFigures } from "../figures.ts";
import { waitFor } from "../kubernetes.ts";
import { missingHistory, withVersion } from "../released-version.ts";
import type { Scenario, ScenarioContext } from "../scenario.ts";

const ROUNDS = 3;
const WAIT_MAX_MS = 300_000;
const ENDS = ["five voters", "Ready"] as const;

/** The milliseconds from `kubectl scale` until each end, with one figure for each round. */
type Times = Readonly<Record<(typeof ENDS)[number], readonly number[]>>;

/** It prints the times, and fails only if a scaling does not finish. */
export const SCALING_SPEED: Scenario = {
  name: `measured: scaling from three to five beside release ${SUPPORTED_RELEASE.version}`,
  unable: ({ testCluster }) =>
    testCluster === null ? "this is not the test cluster" : missingHistory(SUPPORTED_RELEASE),
  run: (context) =>
    withVersion(context, SUPPORTED_RELEASE, async (released) => {
      const { operator, images } = context;
      const { version } = SUPPORTED_RELEASE;
      let before: Times;
      try {
        await operator.helmVersion(released);
        before = await measure(context, { name: "released", image: released.image });
      } finally {
        await operator.helm();
      }
      const now = await measure(context, { name: "present", image: images.raft });
      for (const end of ENDS) {
        printFigures(`until ${end} with ${version}, in ms`, before[end]);
        printFigures(`until ${end} now, in ms`, now[end]);
        const ratio = medianOf(now[end]) / medianOf(before[end]);
        console.log(`             until ${end}, the ratio to ${version} is ${ratio.toFixed(2)}`);
      }
    }),
};

async function measure(
  context: ScenarioContext,
  { name, image }: { readonly name: string; readonly image: string },
): Promise<Times> {
  const { kubernetes, operator, step } = context;
  const cluster = { namespace: await context.createNamespace(`speed-${name}`), name };
  await step(`the ${name} operator creates three members`, async () => {
    await waitFor("the other operator to be gone", WAIT_MAX_MS, async () => {
      const pods = await operator.pods();
      const isAlone = pods.every(({ metadata }) => metadata.deletionTimestamp === undefined);
      return isAlone ? await operator.leader() : null;
    });
    await kubernetes.apply(raftCluster(cluster, { replicas: 3, image }));
    await waitReady(context, cluster, WAIT_MAX_MS);
  });
  const voting: number[] = [];
  const ready: number[] = [];
  for (let round = 1; round <= ROUNDS; round += 1) {
    await step(`round ${round}: to five members and back`, async () => {
      const startMs = Date.now();
      await scale(context, cluster, 5);
      await untilCluster(context, cluster, "five voters", (it) => it.status?.quorum?.voters === 5);
      voting.push(Date.now() - startMs);
      await waitReady(context, cluster, WAIT_MAX_MS);
      ready.push(Date.now() - startMs);
      await scale(context, cluster, 3);
      await waitReady(context, cluster, WAIT_MAX_MS);
    });
  }
  await deleteCluster(context, cluster);
  return { "five voters": voting, Ready: ready };
}
