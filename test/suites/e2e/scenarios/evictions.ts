import { selectorText } from "../../../../src/operator/crd/names.ts";
import { type ClusterRef, patchSpec, waitReady } from "../clients.ts";
import { zonalCluster } from "../placement.ts";
import { waitFor } from "../kubernetes.ts";
import { podsOf } from "../membership-watch.ts";
import { PodWatch } from "../pod-watch.ts";
import { untilAllPodsAreNew } from "../roll.ts";
import { check, type Scenario, type ScenarioContext } from "../scenario.ts";
import type { TestCluster } from "../test-cluster.ts";
import { longestPauseMs, Writer } from "../writer.ts";

const CONTROLLERS = "controller-manager";
/** A member that leads hands over before it stops; two that are away stop all writes for longer. */
const PAUSE_MAX_MS = 10_000;
const MEMBERS = 3;

/**
 * The operator and a drain take pods from one budget, which the API server counts, even while no
 * controller works it out anew.
 */
export const EVICTIONS: Scenario = {
  name: "rolls and drains at the same time: never more than one member is away",
  unable: ({ testCluster }) =>
    testCluster === null ? "no controller is stopped: this is not the test cluster" : null,
  run: async (context) => {
    const { kubernetes, testCluster, step } = context;
    check(testCluster !== null, "there is no test cluster to stop the controllers of");
    const cluster = { namespace: await context.createNamespace("evictions"), name: "shared" };
    const machines = (await kubernetes.list("nodes", {})).map(({ metadata }) => metadata.name);
    const writer = await step("three members, and a pod that writes", async () => {
      await kubernetes.apply(zonalCluster(context, cluster, { replicas: MEMBERS }));
      await waitReady(context, cluster);
      return Writer.start(context, cluster, { machine: machines[0] ?? "" });
    });
    using watch = new PodWatch(context, cluster);

    await step("a roll has taken a pod that nobody counts: no drain takes another", () =>
      withoutControllers(testCluster, async () => {
        await patchSpec(context, cluster, { logLevel: "debug" });
        const [gone] = await waitFor("the first pod of the roll to go", 60_000, async () =>
          watch.away.length > 0 ? watch.away : null,
        );
        for (const pod of await podsOf(context, cluster)) {
          const isDrained = pod.name !== gone && (await drain(context, cluster, pod.machine));
          check(!isDrained, `${pod.name} was drained while ${gone} was away`);
        }
        await writer.acknowledges();
      }),
    );
    await step("the controllers are back: the roll ends", () =>
      waitReady(context, cluster, 180_000),
    );
    await step("two rolls while machines are drained again and again", async () => {
      const stop = new AbortController();
      const drains = drainRoundRobin(context, cluster, {
        machines,
        testCluster,
        signal: stop.signal,
      });
      try {
        for (const logLevel of ["info", "debug"]) {
          await untilAllPodsAreNew(context, cluster, () =>
            patchSpec(context, cluster, { logLevel }),
          );
        }
      } finally {
        stop.abort();
        console.log(`             ${await drains} machines were drained`);
      }
    });
    await step("every acknowledged write read back", async () => {
      await waitReady(context, cluster, 180_000);
      const pauseMs = longestPauseMs(await writer.stop());
      check(pauseMs <= PAUSE_MAX_MS, `no write was acknowledged for ${pauseMs} ms`);
    });
    check(watch.most.length <= 1, `away at the same time: ${watch.most.join(", ")}`);
  },
};

/** No controller makes pods anew meanwhile, nor does one work out disruption budgets. */
async function withoutControllers(
  testCluster: TestCluster,
  part: () => Promise<void>,
): Promise<void> {
  await testCluster.stop(CONTROLLERS);
  try {
    await part();
  } finally {
    await testCluster.start(CONTROLLERS);
  }
}

/** Every third drain finds a budget that no controller works out. Returns how many succeeded. */
async function drainRoundRobin(
  context: ScenarioContext,
  cluster: ClusterRef,
  options: {
    readonly machines: readonly string[];
    readonly testCluster: TestCluster;
    readonly signal: AbortSignal;
  },
): Promise<number> {
  const { machines, testCluster, signal } = options;
  let drained = 0;
  for (let round = 0; !signal.aborted; round += 1) {
    const take = async (): Promise<void> => {
      const machine = machines[round % machines.length] ?? "";
      drained += (await drain(context, cluster, machine)) ? 1 : 0;
    };
    if (round % 3 !== 2) {
      await take();
      continue;
    }
    await withoutControllers(testCluster, take);
    // They need a while to work again, and make no pod if they are always stopped before.
    await waitFor("the controllers to make the missing pods", 120_000, async () =>
      signal.aborted || (await podsOf(context, cluster)).length === MEMBERS ? true : null,
    );
  }
  return drained;
}

/** Returns whether the machine's members went in time. The machine is open again afterwards. */
async function drain(
  { kubernetes }: ScenarioContext,
  { name }: ClusterRef,
  machine: string,
): Promise<boolean> {
  try {
    const { code } = await kubernetes.try([
      "drain",
      machine,
      `--pod-selector=${selectorText(name)}`,
      "--delete-emptydir-data",
      "--timeout=15s",
    ]);
    return code === 0;
  } finally {
    await kubernetes.kubectl(["uncordon", machine]);
  }
}
