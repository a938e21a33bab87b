import { hash } from "node:crypto";
import { isDeepStrictEqual } from "node:util";
import { ListObjectsV2Command } from "@aws-sdk/client-s3";
import type { Destination } from "../../../../src/operator/backup/raft-backup.ts";
import { ADMISSION_KEY } from "../../../../src/operator/crd/names.ts";
import { textAt, valueAt } from "../../../../src/utils/json.ts";
import type { S3Server } from "../../../support/s3-server.ts";
import type { SecretTexts } from "../../../support/secret-client.ts";
import {
  type Backup,
  backupWith,
  BUCKET,
  checkComplete,
  createKeys,
  hasEnded,
  unableToReachS3,
  withS3Server,
} from "../backups.ts";
import { messageWith, patchSpec, waitReady } from "../clients.ts";
import { conditionOf, type KubernetesObject, waitFor } from "../kubernetes.ts";
import { MirrorBench, WAIT_MAX_MS, WITH_USERS } from "../mirror-bench.ts";
import { check, type Scenario } from "../scenario.ts";
import { putWith, secretOf } from "../user-secrets.ts";

const KEEP = 2;
const RESOURCES = ["raftbackups", "raftclusters", "raftmirrors", "raftusers"];
const SURROUNDINGS = ["serviceaccounts", "services", "poddisruptionbudgets", "networkpolicies"];
/** At this point of an order, the scenario waits until the operator says what is missing. */
const PAUSE = "pause";

const ORDERS = {
  "in Velero's order": [
    "pvc",
    "secrets",
    "deployments",
    ...RESOURCES,
    ...SURROUNDINGS,
    "statefulsets",
  ],
  "with the workloads first": [
    "pvc",
    "secrets",
    ...SURROUNDINGS,
    "statefulsets",
    "deployments",
    ...RESOURCES.toReversed(),
  ],
  "with our resources first, and no workloads": [...RESOURCES, PAUSE, "secrets", "pvc"],
};

export const NAMESPACE_RESTORE: Scenario = {
  name: "a restored namespace: nothing runs again or is deleted, and the old clients work",
  unable: unableToReachS3,
  run: (context) =>
    MirrorBench.within(context, "copied", (bench) =>
      withS3Server(context, async (server) => {
        await createKeys(context, server, bench.ref("keys"));
        const s3 = { bucket: BUCKET, endpoint: server.endpoint, credentialsSecretName: "keys" };
        const logins = await context.step("TLS, users, a schedule and a promoted mirror", () =>
          setUp(bench, { s3 }),
        );
        const before = await lastingFacts(bench, server);
        for (const [name, order] of Object.entries(ORDERS)) {
          await context.step(`deleted, and created again ${name}`, async () => {
            await recreate(bench, order);
            await checkClients(bench, logins);
            const after = await lastingFacts(bench, server);
            check(
              isDeepStrictEqual(after, before),
              `${JSON.stringify(before)}\nbecame\n${JSON.stringify(after)}`,
            );
            const jobs = await context.kubernetes.list("jobs", { namespace: bench.namespace });
            check(jobs.length === 0, `${jobs[0]?.metadata.name} has run`);
          });
        }
        await bench.run(
          'kubectl get pvc --output=\'jsonpath={..volumeName}\' | xargs kubectl patch pv --patch \'{"spec": {"persistentVolumeReclaimPolicy": "Delete"}}\'',
        );
      }),
    ),
};

type Logins = Readonly<Record<"left" | "moved" | "app", SecretTexts>>;

async function setUp(bench: MirrorBench, destination: Destination): Promise<Logins> {
  const { context, namespace } = bench;
  const backup = { schedule: "0 3 * * *", keep: KEEP, destination };
  await Promise.all([
    bench.createCluster("old", { ...WITH_USERS, replicas: 1 }),
    bench.createCluster("demo", { ...WITH_USERS, replicas: 3, backup }),
  ]);
  await bench.apply("RaftUser", "left", { clusterName: "old" });
  await bench.apply("RaftUser", "old-root", { clusterName: "old", access: "Root" });
  await bench.apply("RaftUser", "moved", { clusterName: "demo" });
  await bench.apply("RaftUser", "app", {
    clusterName: "demo",
    authentication: { type: "Password" },
  });
  const logins = {
    left: await secretOf(context, "left", namespace),
    moved: await secretOf(context, "moved", namespace),
    app: await secretOf(context, "app", namespace),
  };
  check(
    (await putWith(context, bench.ref("old"), { secret: logins.left, key: "first" })) === "OK",
    "the tenant cannot write",
  );
  const source = {
    endpoints: [`https://old-client.${namespace}.svc:2379`],
    secretName: "old-root",
    tenant: `${namespace}/left`,
  };
  await bench.apply("RaftMirror", "move", {
    clusterName: "demo",
    tenant: `${namespace}/moved`,
    source,
  });
  await bench.until("move", "Following");
  await bench.run("kubectl raft promote move --yes");
  await patchSpec(context, bench.ref("demo"), { backup: { timeoutSeconds: 3000 } });
  await bench.run("kubectl wait raft/demo --for=jsonpath={.status.backup.nextTime} --timeout=3m");
  for (let night = 1; night <= KEEP; night += 1) {
    // A next time in the past makes the schedule catch up, and a change of the spec wakes it.
    const status = JSON.stringify({
      status: { backup: { nextTime: `2026-01-0${night}T03:00:00Z` } },
    });
    await bench.run(
      `kubectl patch raft demo --subresource=status --type=merge --patch '${status}'`,
    );
    await patchSpec(context, bench.ref("demo"), { backup: { timeoutSeconds: 3000 + night } });
    checkComplete(await backupWith(context, bench.ref(`demo-2026010${night}0300`), hasEnded));
  }
  await checkClients(bench, logins);
  return logins;
}

async function checkClients(bench: MirrorBench, logins: Logins): Promise<void> {
  const { context, namespace } = bench;
  for (const name of ["old", "demo"]) {
    await waitReady(context, bench.ref(name), WAIT_MAX_MS);
    await waitFor(`${name} to be up to date`, WAIT_MAX_MS, async () => {
      const cluster = await context.kubernetes.raftCluster(bench.ref(name));
      const upToDate = cluster && conditionOf(cluster, "UpToDate");
      check(upToDate?.status === "True", `${upToDate?.message}`);
      return true;
    });
  }
  await bench.until("move", "Promoted");
  for (const name of ["moved", "app"] as const) {
    await secretOf(context, name, namespace);
    const result = await putWith(context, bench.ref("demo"), { secret: logins[name], key: "k" });
    check(result === "OK", `the old credentials of ${name} get ${result}`);
  }
  await secretOf(context, "left", namespace);
  const fenced = await putWith(context, bench.ref("old"), { secret: logins.left, key: "late" });
  check(fenced.includes("not supported for learner"), `the tenant that has moved gets ${fenced}`);
}

/** Returns all that a restore of the namespace must leave as it is. */
async function lastingFacts(bench: MirrorBench, server: S3Server): Promise<object> {
  const { context, namespace } = bench;
  const valuesOf = async (kind: string, ...path: readonly string[]): Promise<object> =>
    Object.fromEntries(
      (await context.kubernetes.list(kind, { namespace })).map((one) => [
        one.metadata.name,
        valueAt(one, ...path),
      ]),
    );
  const backups = await context.kubernetes.list<Backup>("raftbackups", { namespace });
  const { Contents = [] } = await server.client.send(new ListObjectsV2Command({ Bucket: BUCKET }));
  const secrets = Object.entries(await valuesOf("secrets", "data")).flatMap(([name, data]) =>
    Object.entries(data as object)
      // Each restore begins a new admission of clients, whose record is no credential.
      .filter(([key]) => key !== ADMISSION_KEY)
      .map(([key, value]) => `${name}/${key} ${hash("sha256", String(value)).slice(0, 12)}`),
  );
  return {
    files: Contents.map(({ Key }) => Key),
    backups: backups.map(({ metadata, status }) => [
      metadata.name,
      status?.phase,
      status?.location,
    ]),
    clusters: await valuesOf("raftclusters", "status", "clusterID"),
    volumes: await valuesOf("pvc", "spec", "volumeName"),
    secrets,
    keys: await bench.run("kubectl raft kv get tenants/ --prefix --keys-only --cluster demo"),
  };
}

/** Saves the objects, deletes the namespace but not its volumes, and creates the objects again. */
async function recreate(bench: MirrorBench, order: readonly string[]): Promise<void> {
  const { context, namespace } = bench;
  const { kubernetes } = context;
  const saved = new Map<string, readonly KubernetesObject[]>();
  for (const kind of order.filter((one) => one !== PAUSE)) {
    saved.set(kind, await kubernetes.list(kind, { namespace }));
  }
  const space = await kubernetes.get("namespace", { name: namespace });
  const volumes = (saved.get("pvc") ?? []).map(
    (claim) => textAt(claim, "spec", "volumeName") ?? "",
  );
  const patchVolumes = (spec: object): Promise<string> =>
    kubernetes.kubectl([
      "patch",
      "pv",
      ...volumes,
      "--type=merge",
      "--patch",
      JSON.stringify({ spec }),
    ]);
  await patchVolumes({ persistentVolumeReclaimPolicy: "Retain" });
  await kubernetes.kubectl(["delete", "namespace", namespace]);
  await patchVolumes({ claimRef: { uid: null, resourceVersion: null } });
  const create = async (objects: readonly (KubernetesObject | null)[]): Promise<void> => {
    for (const copy of objects.flatMap((one) => (one === null ? [] : [copyOf(one)]))) {
      const { code, stderr } = await kubernetes.try(
        ["create", "--field-manager=velero", "-f", "-"],
        JSON.stringify(copy),
      );
      // Velero skips an object that exists, such as a Service that the operator has just created.
      check(code === 0 || stderr.includes("already exists"), stderr);
    }
  };
  await create([space]);
  for (const kind of order) {
    await (kind === PAUSE
      ? messageWith(context, bench.ref("demo"), {
          type: "Ready",
          text: "the Secret demo-admin-token",
        })
      : create(saved.get(kind) ?? []));
  }
}

/** Leaves out what Kubernetes has generated, as Velero does. */
function copyOf({ status: _status, metadata, spec, ...rest }: KubernetesObject): object {
  const { clusterIP, clusterIPs: _addresses, ...kept } = spec ?? {};
  const isBinding = (key: string): boolean => key.startsWith("pv.kubernetes.io/");
  const annotations = Object.entries(metadata.annotations ?? {}).filter(([key]) => !isBinding(key));
  return {
    ...rest,
    metadata: {
      name: metadata.name,
      namespace: metadata.namespace,
      labels: valueAt(metadata, "labels"),
      annotations: Object.fromEntries(annotations),
    },
    ...(spec && { spec: clusterIP === "None" ? spec : kept }),
  };
}
