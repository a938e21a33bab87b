import { randomBytes } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { generateIdentity } from "age-encryption";
import { KV } from "../../../../src/gen/methods.ts";
import { pathOf } from "../../../../src/operator/backup/destination-bucket.ts";
import type { Destination } from "../../../../src/operator/backup/raft-backup.ts";
import { BACKUP_LABEL } from "../../../../src/operator/crd/names.ts";
import { rfc3339 } from "../../../../src/operator/crd/rfc3339.ts";
import { listAt, textAt, valueAt } from "../../../../src/utils/json.ts";
import { HttpProxy } from "../../../support/http-proxy.ts";
import { inParallel, numbersBelow } from "../../../support/in-parallel.ts";
import { untilArchive } from "../archives.ts";
import { backupWith, checkComplete, createBackup, hasEnded, whyOf } from "../backups.ts";
import { type ClusterRef, deleteCluster, patchSpec, raftCluster, waitReady } from "../clients.ts";
import {
  createBucketKeys,
  EMULATORS,
  type EmulatedBucket,
  PROXIED_HOST,
  unableToReach,
  withBucket,
} from "../emulated-buckets.ts";
import { inManualFolder, runManual } from "../manual-shell.ts";
import { connectToLeader } from "../many-keys.ts";
import { check, type Scenario, type ScenarioContext } from "../scenario.ts";
import { SteadyLoad } from "../steady-load.ts";
import { MACHINE_ADDRESS } from "../test-cluster.ts";

const WAIT_MAX_MS = 300_000;
const LARGE = { values: 2000, valueBytes: 1_000_000, maxMs: 1_200_000 };
const encryption = { secretName: "backup-key" };

export const CLOUD_BUCKETS: readonly Scenario[] = EMULATORS.map((emulator) => ({
  name: `${emulator.provider} behind a proxy: an encrypted continuous backup is restored to a time`,
  unable: (context) => unableToReach(context, [emulator]),
  run: (context) =>
    withBucket(context, emulator, async (bucket) => {
      await using proxy = await HttpProxy.start(MACHINE_ADDRESS);
      const namespace = await context.createNamespace(emulator.provider.toLowerCase());
      const cluster = { namespace, name: "saved" };
      await archiveAndRestore(context, { bucket, proxy, cluster });
      // Once the operator no longer allows the bucket's host, a new archive pod refuses to start.
      await deleteCluster(context, cluster);
    }),
}));

export const LARGE_BACKUPS: Scenario = {
  name: "a backup of 2 GB to Azure and to Google stays within the pod's memory limit",
  unable: (context) => unableToReach(context, EMULATORS),
  async run(context) {
    const cluster = { namespace: await context.createNamespace("large"), name: "large" };
    await context.step("a cluster with 2 GB", async () => {
      await context.kubernetes.apply(raftCluster(cluster, { storage: { size: "16Gi" } }));
      using client = await connectToLeader(context, cluster);
      await inParallel(numbersBelow(LARGE.values), 2, (number) =>
        client.call(KV.Put, {
          key: Buffer.from(`${number}`),
          value: randomBytes(LARGE.valueBytes),
        }),
      );
    });
    for (const emulator of EMULATORS) {
      await withBucket(context, emulator, (bucket) =>
        context.step(`the first attempt at ${emulator.provider} succeeds`, () =>
          saveLarge(context, { cluster, bucket, name: emulator.provider.toLowerCase() }),
        ),
      );
    }
  },
};

async function saveLarge(
  context: ScenarioContext,
  facts: { readonly cluster: ClusterRef; readonly bucket: EmulatedBucket; readonly name: string },
): Promise<void> {
  const { cluster, bucket, name } = facts;
  const { namespace } = cluster;
  await createBucketKeys(context, bucket, namespace);
  await createBackup(context, cluster, { name, destination: bucket.destination(MACHINE_ADDRESS) });
  const status = await backupWith(context, { namespace, name }, hasEnded, LARGE.maxMs);
  checkComplete(status);
  const bytes = status.sizeBytes ?? 0;
  check(bytes >= LARGE.values * LARGE.valueBytes, `the backup has only ${bytes} bytes`);
  const selector = `--selector=${BACKUP_LABEL}=${name}`;
  const found = await context.kubernetes.kubectl([
    "get",
    "pods",
    selector,
    "-n",
    namespace,
    "-ojson",
  ]);
  const limits = listAt(JSON.parse(found), "items").map((pod) =>
    textAt(listAt(valueAt(pod, "spec"), "containers")[0], "resources", "limits", "memory"),
  );
  check(limits.join() === "512Mi", `the Job had pods with these limits: ${limits.join()}`);
}

async function archiveAndRestore(
  context: ScenarioContext,
  facts: {
    readonly bucket: EmulatedBucket;
    readonly proxy: HttpProxy;
    readonly cluster: ClusterRef;
  },
): Promise<void> {
  const { kubernetes, step } = context;
  const { bucket, proxy, cluster } = facts;
  const { namespace } = cluster;
  const scene = { context, cluster };
  const destination = bucket.destination(PROXIED_HOST);
  const auxiliaryPods = { env: [{ name: "HTTP_PROXY", value: proxy.url }] };
  // Every seventh connection breaks, in the response of a request that was carried out.
  proxy.breaks = () => (proxy.requests.length % 7 === 0 ? "response" : null);
  await step(
    "the status names the missing Secret, and archiving starts once it exists",
    async () => {
      const metadata = { namespace, name: encryption.secretName };
      const stringData = { key: await generateIdentity() };
      await kubernetes.apply({ apiVersion: "v1", kind: "Secret", metadata, stringData });
      const backup = { schedule: "0 3 1 1 *", continuous: {}, destination, encryption };
      // With spec.backup, a new cluster would itself wait for the Secret.
      await kubernetes.apply(raftCluster(cluster, { auxiliaryPods }));
      await waitReady(context, cluster);
      await patchSpec(context, cluster, { backup });
      await untilArchive(scene, "the Secret", ({ message = "" }) =>
        message.includes("credentialsSecretName does not exist"),
      );
      await createBucketKeys(context, bucket, namespace);
      await untilArchive(scene, "the first snapshot", (now) => "recoverableUntil" in now);
    },
  );
  using load = await SteadyLoad.on(context, cluster);
  await load.during(50, () => sleep(5000));
  // A restore may use a state from three seconds earlier, and the time is rounded down.
  const between = rfc3339(Date.now() + 4000);
  await sleep(5000);
  const wanted = Math.max(...load.writes.map(({ revision }) => revision));
  await load.during(50, () => sleep(5000));
  const last = Math.max(...load.writes.map(({ revision }) => revision));
  const { folder = "" } = await untilArchive(
    scene,
    `revision ${last}`,
    ({ periods }) => (periods?.at(-1)?.untilRevision ?? 0) >= last,
  );
  await step("a new cluster has the state of an earlier second", async () => {
    const back = { namespace, name: "back" };
    const from = { source: destination, path: pathOf(folder), toTime: between, encryption };
    const restore = { ...from, keepRevision: true };
    // The new cluster lists this destination before it starts.
    const backup = { schedule: "0 3 1 1 *", destination };
    await kubernetes.apply(raftCluster(back, { bootstrap: { restore }, backup, auxiliaryPods }));
    await waitReady(context, back, WAIT_MAX_MS);
    const revision = await load.revisionOf(context, back);
    check(revision === wanted, `revision ${revision} is restored, not ${wanted}`);
  });
  await step("a trial restore passes, and the cluster is restored in place", () =>
    inManualFolder(context, async (place) => {
      const run = (script: string): Promise<string> =>
        runManual(context, { script, folder: place, namespace });
      const trial = await run("kubectl raft trial-restore saved");
      check(trial.includes("the trial restore has passed"), trial);
      await run(
        `kubectl raft restore saved --from ${folder} --to-time ${between} --keep-revision --yes`,
      );
      const { status } = await waitReady(context, cluster, WAIT_MAX_MS);
      const revision = await load.revisionOf(context, cluster, status?.leader?.podName);
      check(revision === wanted, `revision ${revision} is restored, not ${wanted}`);
    }),
  );
  await step("retention deletes an older backup", () => saveTwice(context, cluster, destination));
  check(proxy.broken.response > 0, "the proxy has broken no connection");
  const hosts = new Set(proxy.requests.map(({ target }) => URL.parse(target)?.hostname ?? target));
  const others = [...hosts].filter((host) => ![PROXIED_HOST, MACHINE_ADDRESS].includes(host));
  check(others.length === 0, `requests for ${others.join()} went through the proxy`);
}

async function saveTwice(
  context: ScenarioContext,
  cluster: ClusterRef,
  destination: Destination,
): Promise<void> {
  const elsewhere = Object.fromEntries(
    Object.entries(destination).map(([provider, one]) => [provider, { ...one, prefix: "pruned" }]),
  );
  let why = "";
  for (const name of ["first", "second"]) {
    await createBackup(context, cluster, { name, destination: elsewhere, keep: 1 });
    const status = await backupWith(context, { ...cluster, name }, hasEnded);
    checkComplete(status);
    why = whyOf(status);
  }
  check(/deleted .*\.snapshot/.test(why), why);
}
