import { ListObjectsV2Command } from "@aws-sdk/client-s3";
import { MAINTENANCE } from "../../../../src/gen/methods.ts";
import type { Destination } from "../../../../src/operator/backup/raft-backup.ts";
import { SCHEDULED_LABEL } from "../../../../src/operator/crd/names.ts";
import type { S3Server } from "../../../support/s3-server.ts";
import { addressOf } from "../archives.ts";
import {
  type Backup,
  backUp,
  backupWith,
  BUCKET,
  checkComplete,
  createKeys,
  hasEnded,
  unableToReachS3,
  whyOf,
  withS3Server,
} from "../backups.ts";
import { type ClusterRef, messageWith, patchSpec, raftCluster, waitReady } from "../clients.ts";
import { type KubernetesObject, waitFor } from "../kubernetes.ts";
import { connectToPod, rootLoginOf } from "../logins.ts";
import { inManualFolder, runManual } from "../manual-shell.ts";
import { check, type Scenario, type ScenarioContext } from "../scenario.ts";
import { Writer } from "../writer.ts";

const KEYS = "right-keys";
const WRONG_KEYS = "wrong-keys";
const KEPT = 2;
const REFUSED = "does not accept the credentials";
/** The schedule makes one in each minute. */
const SCHEDULED_MAX_MS = 180_000;

interface KubernetesEvent extends KubernetesObject {
  readonly reason: string;
  readonly message: string;
}

export const S3_BACKUPS: Scenario = {
  name: "backup to S3, by hand and by a schedule, and restore from there, under writes",
  unable: unableToReachS3,
  run: (context) => withS3Server(context, (server) => saveAndRestore(context, server)),
};

async function saveAndRestore(context: ScenarioContext, server: S3Server): Promise<void> {
  const { kubernetes, step } = context;
  const cluster = { namespace: await context.createNamespace("s3"), name: "saved" };
  const to = (credentialsSecretName: string): Destination => ({
    s3: { bucket: BUCKET, endpoint: server.endpoint, credentialsSecretName },
  });
  const { namespace } = cluster;
  await createKeys(context, server, { namespace, name: KEYS });
  await createKeys(context, server, { namespace, name: WRONG_KEYS, secretKey: "another" });
  await step("three members", async () => {
    await kubernetes.apply(raftCluster(cluster, { replicas: 3 }));
    await waitReady(context, cluster);
  });
  const writer = await Writer.start(context, cluster);

  await step("a wrong secret key: failed, and a condition and an event say why", () =>
    expectFailure(context, cluster, { name: "wrong", destination: to(WRONG_KEYS), why: REFUSED }),
  );
  await step("no such Secret: the same, once its time is over", () => {
    const late = { destination: to("none"), timeoutSeconds: 30, why: 'secret "none" not found' };
    return expectFailure(context, cluster, { name: "late", ...late });
  });
  await step("two backups by hand", async () => {
    for (const name of ["first", "second"]) {
      checkComplete(await backUp(context, cluster, { name, destination: to(KEYS) }));
      await writer.acknowledges();
    }
  });
  const backup = await step("one by a schedule, which keeps two", async () => {
    const scheduled = await backUpByPlan(context, cluster, to(KEYS));
    await expectKept(context, cluster, server);
    return scheduled;
  });
  await step("a backup is kept forever, and then released", async () => {
    const where = { namespace, name: backup.name };
    const kept = await setKeepForever(context, where, true);
    check(kept.includes("/kept-forever/"), `the kept backup is at ${kept}`);
    check((await snapshotsIn(server)).includes(kept), `the bucket lacks ${kept}`);
    const released = await setKeepForever(context, where, false);
    check(released === backup.key, `the released backup is at ${released}`);
    await expectKept(context, cluster, server);
  });
  await step("a trial restore on request passes", () =>
    inManualFolder(context, async (folder) => {
      const script = `kubectl raft trial-restore ${cluster.name}`;
      const output = await runManual(context, { script, folder, namespace });
      check(output.includes("the trial restore has passed"), output);
    }),
  );

  await step("a restore with a wrong secret key: the new cluster says why", async () => {
    const restore = { source: to(WRONG_KEYS), path: backup.key };
    const refused = { ...cluster, name: "refused" };
    await kubernetes.apply(raftCluster(refused, { bootstrap: { restore } }));
    const text = "cannot be restored";
    const message = await messageWith(context, refused, { type: "Ready", text });
    check(message.includes(REFUSED), message);
    console.log(`             ${message}`);
  });
  await step("a new cluster has all that was written before the backup", async () => {
    const back = { ...cluster, name: "back" };
    const bootstrap = { restore: { backupName: backup.name, keepRevision: true } };
    await kubernetes.apply(raftCluster(back, { replicas: 3, bootstrap }));
    await waitReady(context, back, 300_000);
    const [saved, restored] = [
      await historyHash(context, cluster, backup),
      await historyHash(context, back, backup),
    ];
    check(restored === saved, `it has other keys or values: ${restored}, not ${saved}`);
    const another = await Writer.start(context, back);
    await another.stop();
  });
  await step("every acknowledged write read back", () => writer.stop());
}

async function expectFailure(
  context: ScenarioContext,
  cluster: ClusterRef,
  { why, ...backup }: Parameters<typeof backUp>[2] & { readonly why: string },
): Promise<void> {
  const status = await backUp(context, cluster, backup);
  const message = whyOf(status);
  check(status.phase === "Failed" && message.includes(why), `${status.phase}: ${message}`);
  console.log(`             ${message}`);
  const { namespace } = cluster;
  await waitFor("an event with the same message", 30_000, async () => {
    const events = await context.kubernetes.list<KubernetesEvent>("events", { namespace });
    const isIt = (event: KubernetesEvent): boolean =>
      event.reason === "BackupFailed" && event.message === message;
    return events.find(isIt) ?? null;
  });
}

/** Waits for a backup that the schedule makes, and then suspends the schedule. */
async function backUpByPlan(
  context: ScenarioContext,
  cluster: ClusterRef,
  destination: Destination,
): Promise<{ readonly name: string; readonly key: string; readonly revision: number }> {
  const { namespace, name } = cluster;
  const selector = `${SCHEDULED_LABEL}=${name}`;
  const untilEnded = (): Promise<Backup> =>
    waitFor("a scheduled backup to end", SCHEDULED_MAX_MS, async () => {
      const all = await context.kubernetes.list<Backup>("raftbackups", { namespace, selector });
      return all.every(hasEnded) ? (all.at(-1) ?? null) : null;
    });
  await patchSpec(context, cluster, { backup: { schedule: "* * * * *", keep: KEPT, destination } });
  await untilEnded();
  await patchSpec(context, cluster, { backup: { suspend: true } });
  const { metadata, status = {} } = await untilEnded();
  const revision = checkComplete(status);
  return { name: metadata.name, key: keyOf(status.location), revision };
}

/** Returns the hash of all keys and values up to a revision, which only root may ask for. */
async function historyHash(
  context: ScenarioContext,
  cluster: ClusterRef,
  { revision }: { readonly revision: number },
): Promise<number> {
  using root = connectToPod(await addressOf(context, cluster), await rootLoginOf(context, cluster));
  return (await root.call(MAINTENANCE.HashKV, { revision })).hash;
}

/** In the bucket are the newest backups, and their resources are left. */
async function expectKept(
  { kubernetes }: ScenarioContext,
  { namespace }: ClusterRef,
  server: S3Server,
): Promise<void> {
  const objects = await snapshotsIn(server);
  const locations = (await kubernetes.list<Backup>("raftbackups", { namespace }))
    .filter(({ status }) => status?.phase === "Complete")
    .map(({ status }) => keyOf(status?.location))
    .sort();
  check(objects.length === KEPT, `the bucket has ${objects.join(", ")}`);
  check(objects.join() === locations.join(), `resources are left for ${locations.join(", ")}`);
}

async function snapshotsIn({ client }: S3Server): Promise<readonly string[]> {
  const { Contents = [] } = await client.send(new ListObjectsV2Command({ Bucket: BUCKET }));
  return Contents.map(({ Key = "" }) => Key)
    .filter((key) => !key.endsWith(".hash"))
    .sort();
}

/** Waits until the change has taken effect, and returns the key of the backup's file. */
async function setKeepForever(
  context: ScenarioContext,
  where: { readonly namespace: string; readonly name: string },
  keepForever: boolean,
): Promise<string> {
  const patch = JSON.stringify({ spec: { keepForever } });
  const backup = ["raftbackup", where.name, `--namespace=${where.namespace}`];
  await context.kubernetes.kubectl(["patch", ...backup, "--type=merge", "--patch", patch]);
  const { location } = await backupWith(
    context,
    where,
    ({ status }) => status?.kept === keepForever && status.keptMessage === undefined,
  );
  return keyOf(location);
}

function keyOf(location = ""): string {
  return location.replace(`s3://${BUCKET}/`, "");
}
