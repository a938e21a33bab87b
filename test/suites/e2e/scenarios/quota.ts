import { listAt, textAt } from "../../../../src/utils/json.ts";
import type { S3Server } from "../../../support/s3-server.ts";
import {
  backUp,
  backupWith,
  BUCKET,
  checkComplete,
  createBackup,
  createKeys,
  unableToReachS3,
  withS3Server,
} from "../backups.ts";
import { expectValue, patchSpec, put, raftCluster, waitReady } from "../clients.ts";
import { waitFor } from "../kubernetes.ts";
import { check, type Scenario, type ScenarioContext } from "../scenario.ts";

const PAIR = { key: "greeting", value: "hello" };
const NO_LIMIT = "must specify limits.cpu";
const LABEL = "example.com/cost-center";
const MEMBERS = {
  resources: { requests: { cpu: "100m", memory: "256Mi" }, limits: { cpu: 1, memory: "1Gi" } },
  networkPolicy: { metrics: [] },
};
const AUXILIARY_PODS = {
  labels: { [LABEL]: "4711" },
  annotations: { "cluster-autoscaler.kubernetes.io/safe-to-evict": "true" },
  resources: { limits: { cpu: 1 } },
};

export const QUOTA: Scenario = {
  name: "backups and a restore under a quota on limits.cpu, with labels of the owner",
  unable: unableToReachS3,
  run: (context) => withS3Server(context, (server) => runUnderQuota(context, server)),
};

async function runUnderQuota(context: ScenarioContext, server: S3Server): Promise<void> {
  const { kubernetes, step } = context;
  const namespace = await context.createNamespace("quota");
  const inNamespace = (...args: readonly string[]): Promise<string> =>
    kubernetes.kubectl([...args, "--namespace", namespace]);
  const cluster = { namespace, name: "demo" };
  const back = { namespace, name: "back" };
  const s3 = { bucket: BUCKET, endpoint: server.endpoint, credentialsSecretName: "keys" };
  const destination = { s3 };
  await step("a cluster with a value, and then the quota", async () => {
    await createKeys(context, server, { namespace, name: "keys" });
    await kubernetes.apply(raftCluster(cluster, MEMBERS));
    await waitReady(context, cluster);
    await put(context, cluster, PAIR);
    await inNamespace("create", "quota", "cpu", "--hard=limits.cpu=20");
  });
  await step("a backup without a CPU limit says why it waits", async () => {
    await createBackup(context, cluster, { name: "blocked", destination });
    await backupWith(context, { namespace, name: "blocked" }, ({ status }) =>
      (status?.conditions ?? []).some(({ message }) => message.includes(NO_LIMIT)),
    );
    await inNamespace("delete", "raftbackup", "blocked");
  });
  await step("with spec.auxiliaryPods, a backup and the continuous backup run", async () => {
    const backup = { schedule: "0 3 1 1 *", continuous: {}, destination };
    await patchSpec(context, cluster, { auxiliaryPods: AUXILIARY_PODS, backup });
    checkComplete(await backUp(context, cluster, { name: "first", destination }));
    await waitFor("the continuous backup to report", 120_000, async () => {
      return (await kubernetes.raftCluster(cluster))?.status?.archive?.recoverableUntil ?? null;
    });
    const pods = await kubernetes.list("pods", { namespace, selector: `${LABEL}=4711` });
    const components = pods.map((pod) =>
      textAt(pod, "metadata", "labels", "app.kubernetes.io/component"),
    );
    check(
      components.includes("backup") && components.includes("archive"),
      `only these pods have the label: ${components.join(", ")}`,
    );
    const archiver = listAt(pods[components.indexOf("archive")], "spec", "containers")[0];
    const storage = textAt(archiver, "resources", "requests", "ephemeral-storage");
    check(storage === "3Gi", `the archiver requests ${storage} of ephemeral storage`);
    await inNamespace("get", "networkpolicy", "demo.auxiliary");
  });
  await step("a restore that the quota refuses goes on once the field is set", async () => {
    const bootstrap = { restore: { backupName: "first" } };
    await kubernetes.apply(raftCluster(back, { ...MEMBERS, bootstrap }));
    await waitFor("the restore to name the quota", 120_000, async () => {
      const { conditions = [] } = (await kubernetes.raftCluster(back))?.status ?? {};
      return conditions.find(({ message }) => message.includes(NO_LIMIT)) ?? null;
    });
    await patchSpec(context, back, { auxiliaryPods: AUXILIARY_PODS });
    await waitReady(context, back, 300_000);
    // The pod of etcdctl has no CPU limit.
    await inNamespace("delete", "quota", "cpu");
    await expectValue(context, back, PAIR);
  });
}
