import { randomBytes } from "node:crypto";
import { claimName } from "../../../../src/operator/crd/names.ts";
import { addressOf } from "../archives.ts";
import { type ClusterRef, patchSpec, raftCluster, waitReady } from "../clients.ts";
import { sharedStorage } from "../placement.ts";
import { type KubernetesObject, waitFor } from "../kubernetes.ts";
import { connectToPod, loginOf } from "../logins.ts";
import { check, type Scenario, type ScenarioContext } from "../scenario.ts";

const REPLICAS = 3;
const SMALL = "128Mi";
const LARGE = "1Gi";

interface Claim extends KubernetesObject {
  readonly spec?: { readonly resources?: { readonly requests?: { readonly storage?: string } } };
}

/**
 * Writes up to `count` values of 1 MB, and returns "OK" or the first refusal. They are random,
 * because the volume would have space for a thousand that can be compressed.
 */
async function putLarge(
  context: ScenarioContext,
  cluster: ClusterRef,
  count: number,
): Promise<string> {
  using client = connectToPod(await addressOf(context, cluster), await loginOf(context, cluster));
  let answer = "OK";
  for (let number = 0; number < count && answer === "OK"; number += 1) {
    answer = await client.put(`large-${number}`, randomBytes(750_000).toString("base64"));
  }
  return answer;
}

/**
 * The storage driver of the test cluster does not grow volumes, so the scenario plays its part: it
 * reports the size that the operator has asked for.
 */
async function growAsAsked(
  { kubernetes }: ScenarioContext,
  { namespace, name }: { readonly namespace: string; readonly name: string },
): Promise<void> {
  for (let ordinal = 0; ordinal < REPLICAS; ordinal += 1) {
    const claim = claimName(name, ordinal);
    await waitFor(`${claim} to ask for ${LARGE}`, 120_000, async () => {
      const found = await kubernetes.get<Claim>("pvc", { namespace, name: claim });
      return found?.spec?.resources?.requests?.storage === LARGE ? true : null;
    });
    const patch = JSON.stringify({ status: { capacity: { storage: LARGE } } });
    const where = ["pvc", claim, "--namespace", namespace];
    await kubernetes.kubectl([
      "patch",
      ...where,
      "--subresource=status",
      "--type=merge",
      "--patch",
      patch,
    ]);
  }
}

export const VOLUME_GROWTH: Scenario = {
  name: "full volumes that are grown with kubectl patch accept writes again",
  unable: ({ testCluster }) =>
    testCluster === null ? "no pod can be reached: this is not the test cluster" : null,
  run: async (context) => {
    const { kubernetes, step } = context;
    const cluster = { namespace: await context.createNamespace("growth"), name: "full" };
    await step("three small volumes, filled until writes are refused", async () => {
      await kubernetes.apply(
        raftCluster(cluster, { replicas: REPLICAS, storage: sharedStorage(context, SMALL) }),
      );
      await waitReady(context, cluster);
      const why = await putLarge(context, cluster, 1000);
      check(why.includes("database space exceeded"), `the last write was answered ${why}`);
    });
    await step("a StorageClass that cannot expand: the condition says what to do", async () => {
      await patchSpec(context, cluster, { storage: { size: LARGE } });
      await waitFor("the refusal in a condition", 120_000, async () => {
        const { status } = (await kubernetes.raftCluster(cluster)) ?? {};
        return status?.conditions?.some(({ message }) => message.includes("allowVolumeExpansion"))
          ? true
          : null;
      });
    });
    await step("once it can, the volumes grow, and writes are accepted again", async () => {
      const allow = JSON.stringify({ allowVolumeExpansion: true });
      await kubernetes.kubectl(["patch", "storageclass", "shared", "--patch", allow]);
      await growAsAsked(context, cluster);
      await waitFor("a write to be accepted", 120_000, async () => {
        const answer = await putLarge(context, cluster, 1);
        check(answer === "OK", answer);
        return true;
      });
      await waitReady(context, cluster);
    });
    await step("a new member gets a volume of the new size", async () => {
      await patchSpec(context, cluster, { replicas: REPLICAS + 1 });
      const claim = claimName(cluster.name, REPLICAS);
      await waitFor(`${claim} to ask for ${LARGE}`, 240_000, async () => {
        const found = await kubernetes.get<Claim>("pvc", {
          namespace: cluster.namespace,
          name: claim,
        });
        return found?.spec?.resources?.requests?.storage === LARGE ? true : null;
      });
    });
  },
};
