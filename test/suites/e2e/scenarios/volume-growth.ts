import { claimName, podName } from "../../../../src/operator/crd/names.ts";
import { patchSpec, raftCluster, waitReady } from "../clients.ts";
import { sharedStorage } from "../placement.ts";
import { type KubernetesObject, waitFor } from "../kubernetes.ts";
import { check, type Scenario, type ScenarioContext } from "../scenario.ts";

const REPLICAS = 3;
const SMALL = "128Mi";
const LARGE = "1Gi";

interface Claim extends KubernetesObject {
  readonly spec?: { readonly resources?: { readonly requests?: { readonly storage?: string } } };
}

/**
 * Sends values of 1 MB to a member's JSON API until it refuses one, and prints why. They are
 * random, because the volume would have space for a thousand that can be compressed.
 */
const FILL = `
  import { randomBytes } from "node:crypto";
  const value = randomBytes(1_000_000).toString("base64");
  for (let count = 0; count < 1000; count += 1) {
    const key = Buffer.from("large-" + count).toString("base64");
    const body = JSON.stringify({ key, value });
    const answer = await fetch("http://127.0.0.1:2379/v3/kv/put", { method: "POST", body });
    if (!answer.ok) { console.log(await answer.text()); break; }
  }`;
const PUT_ONE = FILL.replace("count < 1000", "count < 1");

function runInMember(
  { kubernetes }: ScenarioContext,
  { namespace, name }: { readonly namespace: string; readonly name: string },
  program: string,
): Promise<string> {
  const where = [podName(name, 0), "--namespace", namespace];
  const script = ["node", "--input-type=module", "--eval", program];
  return kubernetes.kubectl(["exec", ...where, "--", ...script]);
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
  run: async (context) => {
    const { kubernetes, step } = context;
    const cluster = { namespace: await context.createNamespace("growth"), name: "full" };
    await step("three small volumes, filled until writes are refused", async () => {
      await kubernetes.apply(
        raftCluster(cluster, { replicas: REPLICAS, storage: sharedStorage(context, SMALL) }),
      );
      await waitReady(context, cluster);
      const why = await runInMember(context, cluster, FILL);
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
        const refusal = await runInMember(context, cluster, PUT_ONE);
        return refusal.trim() === "" ? true : null;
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
