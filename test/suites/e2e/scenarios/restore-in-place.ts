import { KV } from "../../../../src/gen/methods.ts";
import type { RaftClusterStatus } from "../../../../src/operator/crd/api-types.ts";
import { CLIENT_PORT } from "../../../../src/operator/crd/names.ts";
import { textAt } from "../../../../src/utils/json.ts";
import { AcknowledgedWrites } from "../acknowledged-writes.ts";
import { untilArchive } from "../archives.ts";
import {
  backUp,
  BUCKET,
  checkComplete,
  createKeys,
  unableToReachS3,
  withS3Server,
} from "../backups.ts";
import { type ClusterRef, waitReady } from "../clients.ts";
import { zonalCluster, checkSpread } from "../placement.ts";
import { waitFor } from "../kubernetes.ts";
import { connectToPod, loginOf } from "../logins.ts";
import { inManualFolder, runManual } from "../manual-shell.ts";
import { check, type Scenario, type ScenarioContext } from "../scenario.ts";

const KEYS = "keys";
const WAIT_MAX_MS = 300_000;
/** Nothing answers at the address of a deleted pod, and the other members must get their turn. */
const WRITE_MS = 5000;

interface Scene {
  readonly context: ScenarioContext;
  readonly cluster: ClusterRef;
  readonly run: (script: string) => Promise<string>;
}

interface Write {
  readonly name: string;
  readonly revision: number;
  /** The address of the member that acknowledged the write. */
  readonly host: string;
}

export const RESTORE_IN_PLACE: Scenario = {
  name: "restore in place: under writes, and back again from the old cluster's archive",
  unable: unableToReachS3,
  run: (context) =>
    withS3Server(context, async (server) => {
      const namespace = await context.createNamespace("in-place");
      const cluster = { namespace, name: "demo" };
      const s3 = { bucket: BUCKET, endpoint: server.endpoint, credentialsSecretName: KEYS };
      await context.step("a cluster with a user, an archive and a backup", async () => {
        await createKeys(context, server, { namespace, name: KEYS });
        const backup = { schedule: "0 3 1 1 *", continuous: {}, destination: { s3 } };
        await context.kubernetes.apply(zonalCluster(context, cluster, { replicas: 3, backup }));
        await context.kubernetes.apply({
          apiVersion: "raft.crabmq.io/v1alpha1",
          kind: "RaftUser",
          metadata: { namespace, name: "admin" },
          spec: { clusterName: "demo", access: "Root", authentication: { type: "Password" } },
        });
        await waitReady(context, cluster, WAIT_MAX_MS);
        await untilArchive({ context, cluster }, "a snapshot", (now) => "recoverableUntil" in now);
        checkComplete(await backUp(context, cluster, { name: "early", destination: { s3 } }));
      });
      await inManualFolder(context, (folder) =>
        restoreTwice({
          context,
          cluster,
          run: (script) => runManual(context, { script, folder, namespace }),
        }),
      );
    }),
};

async function restoreTwice(scene: Scene): Promise<void> {
  const { context, cluster, run } = scene;
  const before = await statusOf(scene);
  const login = await loginOf(context, cluster);
  const hosts: string[] = [];
  const acknowledged: Write[] = [];
  await using writes = new AcknowledgedWrites(async (name) => {
    // The writes go round all pods, ready or not, so that any old member that serves gets some.
    if (hosts.length === 0) {
      hosts.push(...(await memberHosts(scene)));
    }
    const host = hosts.shift();
    if (host === undefined) {
      return false;
    }
    using client = connectToPod(`${host}:${CLIENT_PORT}`, login, { callMs: WRITE_MS });
    const [put] = await Promise.allSettled([client.call(KV.Put, { key: Buffer.from(name) })]);
    if (put.status === "fulfilled") {
      acknowledged.push({ name, revision: put.value.header?.revision ?? 0, host });
    }
    return put.status === "fulfilled";
  });
  const names = async (): Promise<ReadonlySet<string>> => {
    const keys = await run("kubectl raft kv get load- --prefix --keys-only --cluster demo");
    return new Set(keys.split("\n").filter((line) => line.startsWith("load-")));
  };
  await writes.continued();
  await context.step("a backup that does not exist changes nothing", async () => {
    const printed = await run("! kubectl raft restore demo --from no/such.snapshot --yes 2>&1");
    check(printed.includes("nothing was changed: the backup cannot be restored"), printed);
    check((await statusOf(scene)).clusterID === before.clusterID, "the cluster was replaced");
    await waitFor("the new claim to be deleted", WAIT_MAX_MS, async () =>
      (await run("kubectl get pvc --output=name")).includes("data-demo-3") ? null : true,
    );
  });
  await context.step("the backup replaces the data, and no two clusters take writes", async () => {
    const printed = await run("kubectl raft restore demo --from early --yes");
    check(printed.includes("change their names to demo-3, demo-4, demo-5"), printed);
    await writes.continued();
    await writes[Symbol.asyncDispose]();
    const falls = acknowledged.find(
      ({ revision }, at) => revision <= (acknowledged[at - 1]?.revision ?? 0),
    );
    check(falls === undefined, `${falls?.name} got the earlier revision ${falls?.revision}`);
    const { members = [], abandoned, restore } = await statusOf(scene);
    const kept = acknowledged.filter(({ revision }) => revision > (restore?.report?.revision ?? 0));
    const found = await names();
    check(
      kept.length > 0 && found.size >= kept.length && kept.every(({ name }) => found.has(name)),
      `${found.size} keys exist, and the new cluster has acknowledged ${kept.length}`,
    );
    check(!found.has(acknowledged[0]?.name ?? ""), "a write after the backup is still there");
    check(members.map(({ ordinal }) => ordinal).join() === "3,4,5", JSON.stringify(members));
    await checkSpread(context, cluster, "1+1+1");
    check(abandoned?.volumes.length === 3, `kept are ${JSON.stringify(abandoned)}`);
  });
  await context.step("the old cluster's archive has its writes, and can be restored", async () => {
    await run("kubectl delete pvc data-demo-0 data-demo-1 data-demo-2");
    const folder = `${cluster.namespace}/demo/${before.clusterID}/`;
    const { restore } = await statusOf(scene);
    const printed = await run(`kubectl raft restore demo --from ${folder} --yes`);
    check(printed.includes("change their names to demo-0, demo-1, demo-2"), printed);
    const { members = [] } = await statusOf(scene);
    check(
      members
        .map(({ ordinal }) => ordinal)
        .toSorted((one, other) => one - other)
        .join() === "0,1,2",
      JSON.stringify(members),
    );
    const found = await names();
    const old = acknowledged.filter(({ revision }) => revision < (restore?.report?.revision ?? 0));
    checkArchived(old, { found, targetRevision: restore?.targetRevision ?? Infinity });
    const password = await run(
      "kubectl get secret admin -o jsonpath='{.data.password}' | base64 -d",
    );
    await run(
      `kubectl raft kv put user works --login '${cluster.namespace}/admin:${password.trim()}'`,
    );
  });
}

/**
 * The old members stop one by one, and the archive may read from the first, while the other two
 * still form a majority. It must have every write from the time when all of them served, and no
 * write may be missing between others.
 */
function checkArchived(
  old: readonly Write[],
  {
    found,
    targetRevision,
  }: { readonly found: ReadonlySet<string>; readonly targetRevision: number },
): void {
  const lastByHost = new Map(old.map(({ host, revision }) => [host, revision]));
  // A member may stop between acknowledging its very last write and sending it to the archive.
  const promised = Math.max(targetRevision, Math.min(...lastByHost.values()) - 1);
  const newest = old.findLast(({ name }) => found.has(name))?.revision ?? 0;
  const lost = old.filter(
    ({ name, revision }) => revision <= Math.max(promised, newest) && !found.has(name),
  );
  check(lost.length === 0, `of ${old.length} writes, the archive lacks ${JSON.stringify(lost)}`);
}

async function memberHosts({ context, cluster }: Scene): Promise<readonly string[]> {
  const pods = await context.kubernetes.list("pods", { namespace: cluster.namespace });
  return pods
    .filter(({ metadata }) => /^demo-\d+$/.test(metadata.name))
    .flatMap((pod) => textAt(pod, "status", "podIP") ?? []);
}

async function statusOf({ context, cluster }: Scene): Promise<RaftClusterStatus> {
  return (await waitReady(context, cluster, WAIT_MAX_MS)).status ?? {};
}
