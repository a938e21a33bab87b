import { randomBytes } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { claimName } from "../../../../src/operator/crd/names.ts";
import { textAt } from "../../../../src/utils/json.ts";
import { addressOf } from "../archives.ts";
import {
  BUCKET,
  backUp,
  checkComplete,
  createKeys,
  unableToReachS3,
  withS3Server,
} from "../backups.ts";
import { type ClusterRef, messageWith, raftCluster, untilCluster, waitReady } from "../clients.ts";
import { ConditionWatch } from "../condition-watch.ts";
import { connectToPod, loginOf } from "../logins.ts";
import { inManualFolder, runManual } from "../manual-shell.ts";
import { check, type Scenario, type ScenarioContext } from "../scenario.ts";

const CLASS = "expandable";
const STORAGE = { storageClassName: CLASS, size: "256Mi", growUpTo: "500Mi" };
/** The class's volumes are in memory, which counts against the pods that write to them. */
const RESOURCES = { requests: { memory: "256Mi" }, limits: { memory: "2Gi" } };
/** These values of 1 MB exceed the original size, and fill the limit to more than 65 %. */
const VALUES = 350;
/** The operator looks at a cluster every 30 s, in which this writes a tenth of the first size. */
const PAUSE_MS = 1000;

export const AUTOMATIC_GROWTH: Scenario = {
  name: "spec.storage.growUpTo: a steady writer passes the original size without a refusal",
  unable: unableToReachS3,
  run: (context) =>
    withS3Server(context, async (server) => {
      const { kubernetes, step } = context;
      const namespace = await context.createNamespace("grow-up-to");
      const cluster = { namespace, name: "demo" };
      const auxiliaryPods = { resources: RESOURCES };
      const s3 = { bucket: BUCKET, endpoint: server.endpoint, credentialsSecretName: "keys" };
      await step("three small volumes of a class that can expand", async () => {
        await createKeys(context, server, { namespace, name: "keys" });
        await kubernetes.apply({
          apiVersion: "storage.k8s.io/v1",
          kind: "StorageClass",
          metadata: { name: CLASS },
          provisioner: "test-cluster/zonal",
          volumeBindingMode: "WaitForFirstConsumer",
          allowVolumeExpansion: true,
        });
        const backup = { schedule: "0 3 1 1 *", destination: { s3 } };
        await kubernetes.apply(
          raftCluster(cluster, {
            replicas: 3,
            storage: STORAGE,
            resources: RESOURCES,
            backup,
            auxiliaryPods,
          }),
        );
        await waitReady(context, cluster);
      });
      await step("no write is refused, and the spec stays as it is", () => write(context, cluster));
      await step("the limit is reported", async () => {
        await messageWith(context, cluster, { type: "RoomToGrow", text: "growUpTo (500Mi)" });
        const table = await kubernetes.kubectl(["get", "raft", "--namespace", namespace]);
        check(/ [67]\d% /.test(table), table);
      });
      await step("a trial restore and a replaced member get the grown size", async () => {
        checkComplete(await backUp(context, cluster, { name: "grown", destination: { s3 } }));
        const script = `kubectl raft trial-restore demo
kubectl raft member replace demo-2 --cluster demo --yes`;
        await inManualFolder(context, (folder) =>
          runManual(context, { script, folder, namespace }),
        );
        await waitReady(context, cluster);
        await checkSize(context, cluster, 2);
      });
      await step("a new cluster whose backup does not fit is restored all the same", async () => {
        const copy = { namespace, name: "copy" };
        const bootstrap = { restore: { backupName: "grown" } };
        await kubernetes.apply(
          raftCluster(copy, { storage: STORAGE, resources: RESOURCES, bootstrap, auxiliaryPods }),
        );
        await waitReady(context, copy, 600_000);
        await checkSize(context, copy, 0);
      });
    }),
};

async function write(context: ScenarioContext, cluster: ClusterRef): Promise<void> {
  using client = connectToPod(await addressOf(context, cluster), await loginOf(context, cluster));
  const conditions = new ConditionWatch(context, cluster);
  try {
    for (let number = 0; number < VALUES; number += 1) {
      // Random values cannot be compressed.
      const answer = await client.put(`large-${number}`, randomBytes(750_000).toString("base64"));
      check(answer === "OK", `the write ${number} was answered ${answer}`);
      await sleep(PAUSE_MS);
    }
    const { spec } = await untilCluster(
      context,
      cluster,
      "the grown size",
      ({ status }) => status?.storage?.grownTo === STORAGE.growUpTo,
    );
    check(spec.storage.size === STORAGE.size, `spec.storage.size is ${spec.storage.size}`);
    conditions.checkSteady({ Available: "True" });
    const waited = conditions.of("Ready").filter(({ reason }) => reason.includes("Volumes"));
    check(waited.length === 0, `the growth has affected Ready: ${JSON.stringify(waited)}`);
  } finally {
    conditions.stop();
  }
}

async function checkSize(
  { kubernetes }: ScenarioContext,
  { namespace, name }: ClusterRef,
  ordinal: number,
): Promise<void> {
  const claim = await kubernetes.get("pvc", { namespace, name: claimName(name, ordinal) });
  const size = textAt(claim, "status", "capacity", "storage");
  check(size === STORAGE.growUpTo, `the volume of ${name}-${ordinal} has ${size}`);
}
