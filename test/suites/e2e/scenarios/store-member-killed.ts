import { raftCluster, scale, waitReady } from "../clients.ts";
import { waitFor } from "../kubernetes.ts";
import type { RaftStore } from "../raft-store.ts";
import type { Scenario } from "../scenario.ts";

/** For a Kubernetes whose store is a cluster of ours. */
export function storeMemberKilled(store: RaftStore): Scenario {
  return {
    name: "the leader of Kubernetes' own store killed: everything goes on",
    run: async (context) => {
      const { kubernetes, step } = context;
      const cluster = { namespace: await context.createNamespace("store"), name: "kept" };
      await step("one member", async () => {
        await kubernetes.apply(raftCluster(cluster));
        await waitReady(context, cluster);
      });
      const killed = await step("the store's leader killed", () => store.killLeader());
      await step("three members", async () => {
        await waitFor("the API server to take a change", 60_000, async () => {
          await scale(context, cluster, 3);
          return true;
        });
        await waitReady(context, cluster);
      });
      await step("the store is whole again", () =>
        waitFor("a new leader and three ready members", 60_000, async () =>
          (await store.isWholeAfter(killed.term)) ? true : null,
        ),
      );
    },
  };
}
