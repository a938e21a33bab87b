import type { Destination } from "../../../../src/operator/backup/raft-backup.ts";
import { CONTAINER_NAME, podName } from "../../../../src/operator/crd/names.ts";
import { listAt, textAt } from "../../../../src/utils/json.ts";
import { freePort } from "../../../support/free-port.ts";
import type { S3Server } from "../../../support/s3-server.ts";
import { WAIT_MAX_MS } from "../../../support/patience.ts";
import {
  backUp,
  type Backup,
  backupWith,
  BUCKET,
  checkComplete,
  createBackup,
  createKeys,
  hasEnded,
  unableToReachS3,
  whyOf,
  withS3Server,
} from "../backups.ts";
import {
  type ClusterRef,
  expectValue,
  messageWith,
  put,
  raftCluster,
  waitReady,
} from "../clients.ts";
import { type PodObject, waitFor } from "../kubernetes.ts";
import { check, type Scenario, type ScenarioContext } from "../scenario.ts";
import { MACHINE_ADDRESS } from "../test-cluster.ts";
import { unableToCertify, Webhooks } from "../webhooks.ts";
import { PATIENCE_MS } from "../../../../src/backup/buckets/bucket-attempts.ts";

const KEYS = "keys";
const SIDECAR = "injected";
const COMPONENT = { key: "app.kubernetes.io/component", values: ["backup", "restore"] };
const REPORTED_MAX_MS = 60_000;
const PAIR = { key: "saved", value: "before the backup" };

/** Service meshes and agents for secrets add containers that never end by themselves. */
export const SIDECARS: Scenario = {
  name: "a sidecar that is injected before the container of backups and restores",
  unable: async (context) => unableToReachS3(context) ?? (await unableToCertify()),
  run: (context) => withS3Server(context, (server) => backUpBesideSidecars(context, server)),
};

async function backUpBesideSidecars(context: ScenarioContext, server: S3Server): Promise<void> {
  const { kubernetes, step } = context;
  const namespace = await context.createNamespace("sidecars");
  const cluster = { namespace, name: "saved" };
  const to = (s3: Partial<Destination["s3"]> = {}): Destination => ({
    s3: { bucket: BUCKET, endpoint: server.endpoint, credentialsSecretName: KEYS, ...s3 },
  });
  await createKeys(context, server, { namespace, name: KEYS });
  await step("a member, whose pod serves the webhook", async () => {
    await kubernetes.apply(raftCluster(cluster));
    await waitReady(context, cluster);
    await put(context, cluster, PAIR);
  });
  await using webhooks = await Webhooks.start(context, {
    host: { ...cluster, pod: podName(cluster.name, 0) },
    question: { apiGroup: "", resource: "pods", label: COMPONENT },
    patch: [{ op: "add", path: "/spec/containers/0", value: sidecar(context.images.raft) }],
  });

  await step("no such bucket: failed within a minute, with the reason", async () => {
    const name = "nowhere";
    await createBackup(context, cluster, { name, destination: to({ bucket: "absent" }) });
    const status = await backupWith(context, { namespace, name }, hasEnded, REPORTED_MAX_MS);
    expectReason(status, { phase: "Failed", reason: "bucket absent does not exist" });
    await expectEnded(context, namespace);
    await expectFirst(context, namespace);
  });
  const unreachable = { namespace, name: "unreachable" };
  await step(
    "no S3 server: the reason after the first attempt, while it is tried again",
    async () => {
      const endpoint = `http://${MACHINE_ADDRESS}:${await freePort()}`;
      const { name } = unreachable;
      await createBackup(context, cluster, { name, destination: to({ endpoint }) });
      // Each attempt waits for a server that may only be restarting.
      const status = await backupWith(
        context,
        unreachable,
        isRetried,
        PATIENCE_MS + REPORTED_MAX_MS,
      );
      expectReason(status, { phase: "Running", reason: endpoint });
    },
  );
  await step("meanwhile, a backup is complete", async () => {
    checkComplete(await backUp(context, cluster, { name: "good", destination: to() }));
  });
  await step("a restore from no such bucket: the new cluster says why", async () => {
    const restore = { source: to({ bucket: "absent" }), path: "any" };
    const refused = { namespace, name: "refused" };
    await kubernetes.apply(raftCluster(refused, { bootstrap: { restore } }));
    const text = "cannot be restored";
    const message = await messageWith(context, refused, { type: "Ready", text });
    check(message.includes("bucket absent does not exist"), message);
  });
  await step("a new cluster has the data of the backup", async () => {
    const back: ClusterRef = { namespace, name: "back" };
    const asked = webhooks.questions("pods").length;
    await kubernetes.apply(raftCluster(back, { bootstrap: { restore: { backupName: "good" } } }));
    await waitReady(context, back);
    await expectValue(context, back, PAIR);
    check(webhooks.questions("pods").length > asked, "its restore had no sidecar");
  });
  await step("the one without a server has failed after its attempts", async () => {
    const status = await backupWith(context, unreachable, hasEnded, WAIT_MAX_MS);
    expectReason(status, { phase: "Failed", reason: MACHINE_ADDRESS });
  });
  await step("no pod of a backup or a restore runs", () => expectEnded(context, namespace));
}

/** As the restricted Pod Security Standard wants it. */
function sidecar(image: string): unknown {
  return {
    name: SIDECAR,
    image,
    imagePullPolicy: "Never",
    command: ["sh", "-c", 'trap "exit 0" TERM; sleep infinity & wait'],
    securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: ["ALL"] } },
  };
}

function isRetried({ status }: Backup): boolean {
  return status?.conditions?.[0]?.reason === "Retrying";
}

function expectReason(
  { phase, conditions = [] }: NonNullable<Backup["status"]>,
  wanted: { readonly phase: string; readonly reason: string },
): void {
  const message = phase === "Failed" ? whyOf({ conditions }) : (conditions[0]?.message ?? "");
  check(phase === wanted.phase && message.includes(wanted.reason), `${phase}: ${message}`);
  console.log(`             ${message}`);
}

function podsOfJobs(
  { kubernetes }: ScenarioContext,
  namespace: string,
): Promise<readonly PodObject[]> {
  const selector = `${COMPONENT.key} in (${COMPONENT.values.join(",")})`;
  return kubernetes.list<PodObject>("pods", { namespace, selector });
}

async function expectEnded(context: ScenarioContext, namespace: string): Promise<void> {
  await waitFor("all pods of backups and restores to end", 60_000, async () => {
    const pods = await podsOfJobs(context, namespace);
    const isOver = ({ status }: PodObject): boolean =>
      status.phase === "Succeeded" || status.phase === "Failed";
    return pods.every(isOver) ? true : null;
  });
}

/** Otherwise the scenario would test nothing. */
async function expectFirst(context: ScenarioContext, namespace: string): Promise<void> {
  const pods = await podsOfJobs(context, namespace);
  const names = pods.map(({ spec }) =>
    listAt(spec, "containers")
      .map((container) => textAt(container, "name"))
      .join(),
  );
  check(names.join(" ") === `${SIDECAR},${CONTAINER_NAME}`, `the pods have ${names.join(" ")}`);
}
