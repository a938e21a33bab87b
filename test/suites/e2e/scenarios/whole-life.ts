import { claimName } from "../../../../src/operator/crd/names.ts";
import { backUpToVolume } from "../backups.ts";
import { type ClusterRef, patchSpec, raftCluster, scale, waitReady } from "../clients.ts";
import { waitFor } from "../kubernetes.ts";
import { check, type Scenario, type ScenarioContext } from "../scenario.ts";
import { Writer } from "../writer.ts";

const REPLICAS = 3;
const BACKUP = "under-writes";

/** The operator asks for larger volumes, and this plays the storage driver. */
async function growVolumes(context: ScenarioContext, cluster: ClusterRef): Promise<void> {
  const { kubernetes } = context;
  const { namespace, name } = cluster;
  const allow = JSON.stringify({ allowVolumeExpansion: true });
  await kubernetes.kubectl(["patch", "storageclass", "standard", "--patch", allow]);
  await patchSpec(context, cluster, { storage: { size: "2Gi" } });
  await waitFor("the members to be not Ready before their volumes grow", 60_000, async () => {
    const { status } = (await kubernetes.raftCluster(cluster)) ?? {};
    const ready = status?.conditions?.find(({ type }) => type === "Ready");
    return ready?.reason === "ResizingVolumes" ? true : null;
  });
  const patch = JSON.stringify({ status: { capacity: { storage: "2Gi" } } });
  for (let ordinal = 0; ordinal < REPLICAS; ordinal += 1) {
    const where = ["pvc", claimName(name, ordinal), "--namespace", namespace];
    const how = ["--subresource=status", "--type=merge", "--patch", patch];
    await kubernetes.kubectl(["patch", ...where, ...how]);
  }
}

export const WHOLE_LIFE: Scenario = {
  name: "backup, growth, new options, suspension and restore by the manifest, under writes",
  run: async (context) => {
    const { kubernetes, step } = context;
    const cluster = { namespace: await context.createNamespace("life"), name: "whole" };
    await step("three members", async () => {
      await kubernetes.apply(raftCluster(cluster, { replicas: REPLICAS }));
      await waitReady(context, cluster);
    });
    const writer = await Writer.start(context, cluster);
    const revision = await step("a backup to a volume", () =>
      backUpToVolume(context, cluster, BACKUP),
    );
    check(revision > 20, `the backup has revision ${revision}, and the writer had written more`);
    await step("larger volumes", async () => {
      await growVolumes(context, cluster);
      await waitReady(context, cluster);
    });
    await step("an option, a variable and another Service: one roll", async () => {
      await patchSpec(context, cluster, {
        options: { "request-bytes-max": 2_000_000 },
        env: [{ name: "TZ", value: "UTC" }],
        clientService: { type: "NodePort" },
      });
      await waitFor("the roll", 60_000, async () => {
        const { status } = (await kubernetes.raftCluster(cluster)) ?? {};
        const ready = status?.conditions?.find(({ type }) => type === "Ready");
        return ready?.status === "False" ? true : null;
      });
      await waitReady(context, cluster, 300_000);
    });
    await step("suspended, and continued", async () => {
      await scale(context, cluster, 0);
      await waitFor("the suspension", 120_000, async () => {
        const { status } = (await kubernetes.raftCluster(cluster)) ?? {};
        return status?.phase === "Suspended" && status.replicas === 0 ? true : null;
      });
      await scale(context, cluster, REPLICAS);
      await waitReady(context, cluster, 300_000);
    });
    await writer.acknowledges();
    await step("every acknowledged write read back", () => writer.stop());
    await step("the backup in a new cluster", async () => {
      const back = { ...cluster, name: "back" };
      const bootstrap = { restore: { backupName: BACKUP } };
      await kubernetes.apply(raftCluster(back, { replicas: REPLICAS, bootstrap }));
      await waitReady(context, back, 300_000);
    });
  },
};
