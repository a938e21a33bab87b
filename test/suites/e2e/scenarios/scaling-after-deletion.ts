import { raftCluster, scale, waitReady } from "../clients.ts";
import { connectToLeader, deleteManyKeys, writeManyKeys } from "../many-keys.ts";
import { checkConfigurations } from "../membership-watch.ts";
import { check, type Scenario } from "../scenario.ts";
import { Writer } from "../writer.ts";

const KEYS = 500_000;
const KEYS_PER_DELETION = 10_000;
const PATIENCE_MS = 900_000;

export const SCALING_AFTER_DELETION: Scenario = {
  name: "3 -> 5 -> 3 under writes after 500,000 keys were deleted",
  unable: ({ testCluster }) =>
    testCluster === null ? "no pod can be reached: this is not the test cluster" : null,
  run: async (context) => {
    const { kubernetes, step } = context;
    const cluster = { namespace: await context.createNamespace("deleted"), name: "deleted" };
    await step("three members", async () => {
      await kubernetes.apply(raftCluster(cluster, { replicas: 3, storage: { size: "2Gi" } }));
      await waitReady(context, cluster, PATIENCE_MS);
    });
    using client = await connectToLeader(context, cluster);
    await step(`${KEYS} keys written`, () => writeManyKeys(client, KEYS));
    await step(`${KEYS} keys deleted`, async () => {
      for (let first = 0; first < KEYS; first += KEYS_PER_DELETION) {
        const deleted = await deleteManyKeys(client, first, first + KEYS_PER_DELETION);
        check(
          deleted === KEYS_PER_DELETION,
          `${deleted} keys were deleted from number ${first} on`,
        );
      }
    });
    const writer = await step("a pod that writes", () => Writer.start(context, cluster));
    const leaders = [(await waitReady(context, cluster, PATIENCE_MS)).status?.leader];
    for (const size of [5, 3]) {
      await step(`scaled to ${size}`, async () => {
        await scale(context, cluster, size);
        const { status } = await waitReady(context, cluster, PATIENCE_MS);
        check(status?.quorum?.voters === size, `${status?.quorum?.voters} voters, not ${size}`);
        leaders.push(status.leader);
      });
    }
    await writer.acknowledges();
    await step("every acknowledged write read back", async () => {
      checkConfigurations((await writer.stop()).configurations);
    });
    // The first leader is among the three members that stay, so not even a transfer is planned.
    const terms = leaders.map((leader) => `${leader?.podName} in term ${leader?.term}`);
    console.log(`             leaders: ${terms.join(", ")}`);
    check(new Set(terms).size === 1, "there was an election");
  },
};
