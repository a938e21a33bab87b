import { setTimeout as sleep } from "node:timers/promises";
import { generateIdentity } from "age-encryption";
import { KV } from "../../../../src/gen/methods.ts";
import { isCallError } from "../../../../src/grpc/unary-client.ts";
import { CLIENT_PORT, podName } from "../../../../src/operator/crd/names.ts";
import { textAt } from "../../../../src/utils/json.ts";
import type { S3Server } from "../../../support/s3-server.ts";
import { addressOf, STOPPED_WITHOUT_BUCKET, untilArchive } from "../archives.ts";
import {
  backUp,
  BUCKET,
  checkComplete,
  createKeys,
  unableToReachS3,
  withS3Server,
} from "../backups.ts";
import { type ClusterRef, put, raftCluster, untilCluster, waitReady } from "../clients.ts";
import { conditionOf } from "../kubernetes.ts";
import { connectToPod, loginOf } from "../logins.ts";
import { check, type Scenario, type ScenarioContext } from "../scenario.ts";
import { runInShell } from "../shell.ts";

const SUFFIX = "gitops";
const RESTORE = { ifBackupsExist: "Restore" };
/** A write that was acknowledged this long before the deletion must be in the archive. */
const LOST_MAX_MS = 10_000;
const CALL_MS = 3000;
const WAIT_MAX_MS = 300_000;

interface Scene {
  readonly context: ScenarioContext;
  readonly cluster: ClusterRef;
}

interface Write {
  readonly key: string;
  readonly revision: number;
  readonly atMs: number;
}

export const DELETED_NAMESPACE: Scenario = {
  name: "a namespace is deleted under a writer and applied again: the cluster waits, or restores",
  unable: unableToReachS3,
  run: (context) => withS3Server(context, (server) => play(context, server)),
};

async function play(context: ScenarioContext, server: S3Server): Promise<void> {
  const { kubernetes, step, root } = context;
  const namespace = await context.createNamespace(SUFFIX);
  const cluster = { namespace, name: "demo" };
  const scene = { context, cluster };
  const run = (script: string): Promise<string> =>
    runInShell(context, { script, folder: root, namespace });
  const stringData = { key: await generateIdentity() };
  const s3 = { bucket: BUCKET, endpoint: server.endpoint, credentialsSecretName: "keys" };
  const encryption = { secretName: "age" };
  const backup = { schedule: "0 3 1 1 *", continuous: {}, destination: { s3 }, encryption };
  const apply = async (bootstrap?: object): Promise<void> => {
    await createKeys(context, server, { namespace, name: "keys" });
    const metadata = { namespace, name: encryption.secretName };
    await kubernetes.apply({ apiVersion: "v1", kind: "Secret", metadata, stringData });
    await kubernetes.apply(raftCluster(cluster, { backup, bootstrap }));
  };
  const deleteNamespace = async (): Promise<void> => {
    await kubernetes.kubectl(["delete", "namespace", namespace, "--wait=false"]);
    // This waits until the old namespace is gone.
    await context.createNamespace(SUFFIX);
  };
  context.exits.expect(STOPPED_WITHOUT_BUCKET);

  await step("a cluster with an empty destination starts by itself", async () => {
    await apply();
    await waitReady(context, cluster);
  });
  await untilArchive(scene, "the first snapshot", (now) => "recoverableUntil" in now);
  let deletedMs = 0;
  const writes = await step("its namespace is deleted under a writer", () =>
    writeDuring(scene, async () => {
      await sleep(LOST_MAX_MS + 3000);
      deletedMs = Date.now();
      await deleteNamespace();
    }),
  );
  let archived: readonly Write[] = [];
  const reads = await readDuring(scene, async () => {
    await step("applied again, the cluster waits", async () => {
      await apply();
      const { revision } = await untilWaiting(scene);
      archived = writes.filter((write) => write.revision <= revision);
      const lost = writes[archived.length];
      check(archived.length > 0, "no write was archived");
      check((lost?.atMs ?? deletedMs) >= deletedMs - LOST_MAX_MS, `${lost?.key} was not archived`);
    });
    await step("deleted again and applied with Restore, it needs no command", async () => {
      await deleteNamespace();
      await apply(RESTORE);
      await waitReady(context, cluster, WAIT_MAX_MS);
    });
  });
  await step(`every read has returned all ${archived.length} archived writes`, async () => {
    for (const keys of [...reads, await readKeys(scene)]) {
      const missing = archived.filter(({ key }) => keys?.has(key) !== true);
      check(missing.length === 0, `a read lacked ${missing.length} writes`);
    }
  });

  await step("an older backup is restored with the steps of a downgrade", async () => {
    checkComplete(await backUp(context, cluster, { name: "old", destination: { s3 } }));
    await put(context, cluster, { key: "later", value: "lost by the downgrade" });
    checkComplete(await backUp(context, cluster, { name: "new", destination: { s3 } }));
    const { status } = await waitReady(context, cluster);
    await run(`kubectl delete raft demo --cascade=orphan
kubectl delete statefulset,job,pvc -l raft.crabmq.io/cluster=demo`);
    const restore = { backupName: "old", bumpRevision: 1_000_000_000 };
    await apply({ ...RESTORE, restore, ignoreBackupsOf: [status?.clusterID] });
    await waitReady(context, cluster, WAIT_MAX_MS);
    const keys = await readKeys(scene);
    check(keys !== null && keys.size >= archived.length && !keys.has("later"), "other data");
  });
  await step("the printed command starts an empty cluster, as for a failback", async () => {
    await deleteNamespace();
    await apply();
    const { message } = await untilWaiting(scene);
    await run(/^To start empty instead, run: (.*)/m.exec(message)?.[1] ?? "false");
    await waitReady(context, cluster);
    check((await readKeys(scene))?.size === 0, "the cluster is not empty");
  });
}

/** Returns the message with which the cluster waits, and the newest revision that it has found. */
async function untilWaiting({
  context,
  cluster,
}: Scene): Promise<{ readonly message: string; readonly revision: number }> {
  const seen = await untilCluster(context, cluster, "the reason BackupsExist", (found) => {
    return conditionOf(found, "Stalled")?.reason === "BackupsExist";
  });
  check((await context.kubernetes.get("statefulset", cluster)) === null, "it has members");
  const revision = seen.status?.bootstrap?.found?.[0]?.revision ?? 0;
  return { message: conditionOf(seen, "Stalled")?.message ?? "", revision };
}

/** Repeats `action` until `work` is done, and returns its results other than null. */
async function repeatDuring<T>(
  work: () => Promise<void>,
  { action, pauseMs }: { readonly action: () => Promise<T | null>; readonly pauseMs: number },
): Promise<readonly T[]> {
  const stop = new AbortController();
  const results: T[] = [];
  const repeat = async (): Promise<void> => {
    while (!stop.signal.aborted) {
      const result = await action();
      results.push(...(result === null ? [] : [result]));
      await sleep(pauseMs);
    }
  };
  await Promise.all([repeat(), work().finally(() => stop.abort())]);
  return results;
}

async function writeDuring(
  { context, cluster }: Scene,
  work: () => Promise<void>,
): Promise<readonly Write[]> {
  const address = await addressOf(context, cluster);
  using client = connectToPod(address, await loginOf(context, cluster), { callMs: CALL_MS });
  let count = 0;
  const action = (): Promise<Write | null> => {
    const key = `key-${(count += 1)}`;
    return client
      .call(KV.Put, { key: Buffer.from(key), value: Buffer.from("1") })
      .then(({ header }) => ({ key, revision: header?.revision ?? 0, atMs: Date.now() }), refused);
  };
  return await repeatDuring(work, { action, pauseMs: 20 });
}

function readDuring(scene: Scene, work: () => Promise<void>): Promise<readonly Set<string>[]> {
  return repeatDuring(work, { action: () => readKeys(scene), pauseMs: 1000 });
}

/** Reads as an application with the present Secret, even from a pod that is not ready. */
async function readKeys({ context, cluster }: Scene): Promise<Set<string> | null> {
  const pod = await context.kubernetes.get("pod", { ...cluster, name: podName(cluster.name, 0) });
  const host = textAt(pod, "status", "podIP");
  if (host === null) {
    return null;
  }
  const login = await loginOf(context, cluster);
  using client = connectToPod(`${host}:${CLIENT_PORT}`, login, { callMs: CALL_MS });
  return await client.keys().then((keys) => new Set(keys), refused);
}

function refused(error: unknown): null {
  if (!isCallError(error)) {
    throw error;
  }
  return null;
}
