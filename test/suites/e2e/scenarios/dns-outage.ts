import { raftCluster, scale, waitReady } from "../clients.ts";
import { conditionOf, waitFor } from "../kubernetes.ts";
import { check, type Scenario } from "../scenario.ts";
import { longestPauseMs, Writer } from "../writer.ts";

const OUTAGE_MS = 60_000;
/** Far below the pauses of 13 to 23 s that an election or a stalled leader brought. */
const PAUSE_MAX_MS = 3000;

export const DNS_OUTAGE: Scenario = {
  name: "cluster DNS is down while a cluster runs and scales",
  unable: ({ testCluster }) =>
    testCluster === null ? "only the test cluster's DNS may be stopped" : null,
  run: async (context) => {
    const { kubernetes, step, testCluster } = context;
    if (testCluster === null) {
      return;
    }
    const cluster = { namespace: await context.createNamespace("dns"), name: "nameless" };
    await step("three members", async () => {
      await kubernetes.apply(raftCluster(cluster, { replicas: 3 }));
      await waitReady(context, cluster);
    });
    const writer = await step("a pod that writes", () => Writer.start(context, cluster));
    const leaders = new Set<string | undefined>();
    const initialized = new Set<string | undefined>();
    const fromMs = Date.now();
    await testCluster.stop("coredns");
    try {
      await step("60 s without DNS, scaling from 3 to 5 members", async () => {
        await scale(context, cluster, 5);
        const endMs = Date.now() + OUTAGE_MS;
        await waitFor("the outage to last", 2 * OUTAGE_MS, async () => {
          const seen = await kubernetes.raftCluster(cluster);
          leaders.add(seen?.status?.leader?.nodeID);
          initialized.add(seen === null ? "none" : conditionOf(seen, "Initialized")?.status);
          return Date.now() > endMs ? true : null;
        });
      });
    } finally {
      await testCluster.start("coredns");
    }
    await step("DNS is back: five members are Ready", async () => {
      const { status } = await waitReady(context, cluster, 180_000);
      check(status?.members?.length === 5, `status has ${status?.members?.length} members`);
    });
    await writer.acknowledges();
    const toMs = Date.now();
    await step("every acknowledged write read back", async () => {
      const pauseMs = longestPauseMs(await writer.stop(), { fromMs, toMs });
      check(pauseMs <= PAUSE_MAX_MS, `no write was acknowledged for ${pauseMs} ms`);
    });
    check(leaders.size === 1, `the leaders were ${[...leaders].join(", ")}`);
    const seen = [...initialized].join(", ");
    check(seen === "True", `Initialized was ${seen}`);
  },
};
