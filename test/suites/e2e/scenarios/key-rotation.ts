import { setTimeout as sleep } from "node:timers/promises";
import { GetObjectCommand, ListObjectsV2Command } from "@aws-sdk/client-s3";
import { Decrypter, generateIdentity } from "age-encryption";
import { ARCHIVE_LABEL, HTTP_PORT } from "../../../../src/operator/crd/names.ts";
import { rfc3339 } from "../../../../src/operator/crd/rfc3339.ts";
import { integerAt, listAt, textAt } from "../../../../src/utils/json.ts";
import { fetchPage } from "../../../support/fetch-page.ts";
import type { AccessKeys, S3Server } from "../../../support/s3-server.ts";
import { STOPPED_WITHOUT_BUCKET, untilArchive } from "../archives.ts";
import { BUCKET, unableToReachS3, withS3Server } from "../backups.ts";
import { type ClusterRef, patchSpec, raftCluster, waitReady } from "../clients.ts";
import { type KubernetesObject, waitFor } from "../kubernetes.ts";
import { check, type Scenario, type ScenarioContext } from "../scenario.ts";
import { SteadyLoad } from "../steady-load.ts";

const WAIT_MAX_MS = 240_000;
const WRITES_PER_SECOND = 50;
/** This is long enough for the archive pod to close a file. */
const FILE_MS = 7000;

interface Scene {
  readonly context: ScenarioContext;
  readonly server: S3Server;
  readonly cluster: ClusterRef;
  readonly load: SteadyLoad;
  readonly folder: string;
}

export const KEY_ROTATION: Scenario = {
  name: "continuous backup: the S3 keys and the encryption key are rotated under writes",
  unable: unableToReachS3,
  run: (context) => withS3Server(context, (server) => rotateKeys(context, server)),
};

async function rotateKeys(context: ScenarioContext, server: S3Server): Promise<void> {
  const { kubernetes, step } = context;
  const cluster = { namespace: await context.createNamespace("rotation"), name: "saved" };
  const putSecret = (name: string, stringData: object): Promise<unknown> =>
    kubernetes.apply({
      apiVersion: "v1",
      kind: "Secret",
      metadata: { ...cluster, name },
      stringData,
    });
  const [oldKey, newKey] = [await generateIdentity(), await generateIdentity()];

  const { folder = "" } = await step("a cluster with an encrypted archive", async () => {
    server.acceptOnly(accessKeys("first"));
    await putSecret("s3", accessKeys("first"));
    await putSecret("age", { key: oldKey });
    const backup = {
      schedule: "0 3 1 1 *",
      continuous: {},
      destination: bucketOf(server, "s3"),
      encryption: { secretName: "age" },
    };
    await kubernetes.apply(raftCluster(cluster, { replicas: 1, backup }));
    await waitReady(context, cluster, WAIT_MAX_MS);
    return await untilArchive(
      { context, cluster },
      "a snapshot",
      (now) => "recoverableUntil" in now,
    );
  });
  using load = await SteadyLoad.on(context, cluster);
  const scene = { context, server, cluster, load, folder: folder.replace(`s3://${BUCKET}/`, "") };
  const times = new Map<string, string>();

  await load.during(WRITES_PER_SECOND, async () => {
    times.set("before", await passTime());
    const first = await archivePod(scene);
    await step("both keys are rotated, and the same process uses the new ones", async () => {
      times.set("during", await revokeKeys(scene, accessKeys("second")));
      await putSecret("age", { key: newKey, "old-key": oldKey });
      await putSecret("s3", accessKeys("second"));
      await caughtUp(scene);
      await waitFor("a file with the new key", WAIT_MAX_MS, () => newestFile(scene, newKey));
      const pod = await archivePod(scene);
      const restarts = integerAt(listAt(pod, "status", "containerStatuses")[0], "restartCount");
      check(pod.metadata.uid === first.metadata.uid && restarts === 0, "the pod was restarted");
    });
    await step("a new pod uploads what the old one has buffered and cannot upload", async () => {
      context.exits.expect(STOPPED_WITHOUT_BUCKET);
      times.set("handed-over", await revokeKeys(scene, accessKeys("third")));
      await putSecret("other-s3", accessKeys("third"));
      await patchSpec(context, cluster, { backup: { destination: bucketOf(server, "other-s3") } });
      await caughtUp(scene);
      check((await archivePod(scene)).metadata.uid !== first.metadata.uid, "the old pod remains");
    });
    times.set("after", await passTime());
    await caughtUp(scene);
  });

  await step("the times before, during and after the rotation are restored", async () => {
    await Promise.all([...times].map(([name, toTime]) => checkRestore(scene, { name, toTime })));
  });
  await step("a restore without the old key says so, and starts no member", async () => {
    await putSecret("new-only", { key: newKey });
    const toTime = times.get("before") ?? "";
    const refused = await createRestore(scene, { name: "refused", toTime, secretName: "new-only" });
    const message = await waitFor("the reason", WAIT_MAX_MS, async () => {
      const { conditions = [] } = (await kubernetes.raftCluster(refused))?.status ?? {};
      return conditions.find((one) => one.message.includes("cannot be restored"))?.message ?? null;
    });
    check(/encrypt/.test(message), message);
    check((await kubernetes.get("statefulset", refused)) === null, "it has members");
  });
}

function accessKeys(name: string): AccessKeys {
  return { AWS_ACCESS_KEY_ID: name, AWS_SECRET_ACCESS_KEY: `${name}-secret` };
}

function bucketOf({ endpoint }: S3Server, credentialsSecretName: string): object {
  return { s3: { bucket: BUCKET, endpoint, credentialsSecretName } };
}

/** Lets the writes go on for a while, and returns a second in the middle. */
async function passTime(): Promise<string> {
  await sleep(FILE_MS);
  return rfc3339(Date.now() - FILE_MS / 2);
}

/** Revokes the pod's keys, and returns a time whose changes then exist only in its buffer. */
async function revokeKeys(scene: Scene, next: AccessKeys): Promise<string> {
  scene.server.acceptOnly(next);
  await waitFor("the old keys to be refused", WAIT_MAX_MS, async () => {
    const message = textAt(await podStatus(scene), "message") ?? "";
    return message.includes("does not accept the credentials") ? message : null;
  });
  const time = await passTime();
  const revision = scene.load.writes.at(-1)?.revision ?? 0;
  await sleep(FILE_MS);
  await scene.load.compact(revision);
  return time;
}

/** Waits until all writes so far are in the bucket, and checks that the archive has no gap. */
async function caughtUp(scene: Scene): Promise<void> {
  const revision = scene.load.writes.at(-1)?.revision ?? 0;
  const status = await waitFor(`revision ${revision} in the bucket`, WAIT_MAX_MS, async () => {
    const now = await podStatus(scene);
    check((integerAt(now, "revision") ?? 0) >= revision, JSON.stringify(now));
    return now;
  });
  check(listAt(status, "gaps").length === 0, `there are gaps: ${JSON.stringify(status)}`);
}

function archivePod({ context, cluster }: Scene): Promise<KubernetesObject> {
  return waitFor("a single archive pod", WAIT_MAX_MS, async () => {
    const scope = { namespace: cluster.namespace, selector: ARCHIVE_LABEL };
    const [pod, another] = await context.kubernetes.list("pods", scope);
    return another === undefined ? (pod ?? null) : null;
  });
}

/** Asks the pod itself, because `status.archive` can be a minute old. */
async function podStatus(scene: Scene): Promise<unknown> {
  const host = textAt(await archivePod(scene), "status", "podIP");
  check(host !== null, "the archive pod has no address");
  return await (await fetchPage(`http://${host}:${HTTP_PORT}/status`)).json();
}

/** Decrypts the newest object with the age library alone. Throws if the key does not fit. */
async function newestFile({ server, folder }: Scene, identity: string): Promise<Uint8Array> {
  const { client } = server;
  const listing = new ListObjectsV2Command({ Bucket: BUCKET, Prefix: folder });
  const { Contents = [] } = await client.send(listing);
  const newest = Contents.toSorted((a, b) => Number(a.LastModified) - Number(b.LastModified)).at(
    -1,
  );
  const { Body } = await client.send(new GetObjectCommand({ Bucket: BUCKET, Key: newest?.Key }));
  const decrypter = new Decrypter();
  decrypter.addIdentity(identity);
  return await decrypter.decrypt((await Body?.transformToByteArray()) ?? new Uint8Array());
}

async function createRestore(
  { context, server, cluster, folder }: Scene,
  wanted: { readonly name: string; readonly toTime: string; readonly secretName: string },
): Promise<ClusterRef> {
  const { name, toTime, secretName } = wanted;
  const source = bucketOf(server, "other-s3");
  const restore = { source, path: folder, toTime, encryption: { secretName }, keepRevision: true };
  const restored = { ...cluster, name };
  await context.kubernetes.apply(raftCluster(restored, { replicas: 1, bootstrap: { restore } }));
  return restored;
}

async function checkRestore(
  scene: Scene,
  wanted: { readonly name: string; readonly toTime: string },
): Promise<void> {
  const { context, load } = scene;
  const restored = await createRestore(scene, { ...wanted, secretName: "age" });
  await waitReady(context, restored, WAIT_MAX_MS);
  const revision = await load.revisionOf(context, restored);
  const atMs = load.writes.find((write) => write.revision === revision)?.atMs ?? 0;
  check(
    Math.abs(atMs - Date.parse(wanted.toTime)) < 3000,
    `${wanted.name}: ${wanted.toTime} gives the state of ${rfc3339(atMs)}`,
  );
}
