import { isDeepStrictEqual } from "node:util";
import { claimName } from "../../../../src/operator/crd/names.ts";
import { raftCluster, scale, waitReady } from "../clients.ts";
import { KILLED } from "../exit-watch.ts";
import { waitFor } from "../kubernetes.ts";
import { checkUntouched, podsOf } from "../membership-watch.ts";
import { check, type Scenario } from "../scenario.ts";
import { createClaim } from "../volumes.ts";

export const CANCELLED_SCALE_UP: Scenario = {
  name: "a cancelled scale-up deletes only its own claims, although the operator is killed",
  run: async (context) => {
    const { kubernetes, operator, step } = context;
    context.exits.expect({ program: "operator", code: KILLED });
    const namespace = await context.createNamespace("cancelled");
    const cluster = { namespace, name: "demo" };
    const readClaims = async (): Promise<readonly string[]> =>
      (await kubernetes.list("pvc", { namespace })).map(({ metadata }) =>
        [metadata.name, metadata.uid, metadata.deletionTimestamp].join(" "),
      );
    await step("three members, and an older claim where the sixth would be", async () => {
      await kubernetes.apply(raftCluster(cluster, { replicas: 3 }));
      await waitReady(context, cluster, 180_000);
      // A new cluster that finds a claim starts all pods up to it, which creates their claims too.
      await createClaim(context, { namespace, name: claimName(cluster.name, 5) });
    });
    const [claims, pods] = [await readClaims(), await podsOf(context, cluster)];
    try {
      await operator.scale(0);
      await scale(context, cluster, 6);
      await operator.dieAt(["operator-before-join"], step);
      await operator.scale(0);
      await step("the fifth pod exists before the fourth has joined", async () => {
        await waitFor("at least five pods", 60_000, async () =>
          (await podsOf(context, cluster)).length >= 5 ? true : null,
        );
        const { members = [] } = (await kubernetes.raftCluster(cluster))?.status ?? {};
        check(members.length === 3, `there are ${members.length} members`);
        const now = await readClaims();
        check(now.length === claims.length + 2, `the claims are ${now.join(", ")}`);
      });
      await scale(context, cluster, 3);
      await operator.dieAt(
        ["operator-after-record-upcoming-pods", "operator-after-delete-volume"],
        step,
      );
      await step("the last operator leaves the pods and claims from before", async () => {
        await operator.restartWith(null);
        await waitReady(context, cluster, 180_000);
        const [claimsNow, podsNow] = [await readClaims(), await podsOf(context, cluster)];
        check(
          isDeepStrictEqual(claimsNow, claims),
          `the claims were ${claims.join(", ")}, and are ${claimsNow.join(", ")}`,
        );
        check(podsNow.length === pods.length, `there are ${podsNow.length} pods`);
        checkUntouched(pods, podsNow);
      });
    } finally {
      await operator.setEnvironment("RAFT_CRASH_AT-");
      await operator.scale(2);
    }
  },
};
