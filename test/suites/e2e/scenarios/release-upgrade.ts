import { once } from "node:events";
import { connect } from "node:tls";
import { isDeepStrictEqual } from "node:util";
import type { Destination } from "../../../../src/operator/backup/raft-backup.ts";
import type { ConditionType, RaftCluster } from "../../../../src/operator/crd/api-types.ts";
import {
  CLIENT_PORT,
  podDisruptionBudgetName,
  podName,
  tlsSecretName,
} from "../../../../src/operator/crd/names.ts";
import { textAt } from "../../../../src/utils/json.ts";
import { RELEASES, SUPPORTED_RELEASE } from "../../roll/released-build.ts";
import { untilArchive } from "../archives.ts";
import {
  backUp,
  BUCKET,
  checkComplete,
  createKeys,
  unableToReachS3,
  withS3Server,
} from "../backups.ts";
import {
  type ClusterRef,
  deleteCluster,
  expectValue,
  patchSpec,
  put,
  raftCluster,
  replacePod,
  scale,
  untilCluster,
  waitReady,
} from "../clients.ts";
import { conditionOf, type PodObject, waitFor } from "../kubernetes.ts";
import { ANONYMOUS, appName } from "../logins.ts";
import { missingHistory, type Version, withVersion } from "../released-version.ts";
import { check, type Scenario, type ScenarioContext } from "../scenario.ts";
import { Writer } from "../writer.ts";

const REPLICAS = 3;
const KEYS = "keys";
const YEARLY = "0 3 1 1 *";
const ADDED_NAME = "renewed.example";

/** A cluster that a released operator has created, with an archive and an anonymous writer. */
interface Scene {
  readonly context: ScenarioContext;
  readonly released: Version;
  readonly cluster: ClusterRef;
  readonly destination: Destination;
  readonly writer: Writer;
}

export const RELEASE_UPGRADES: readonly Scenario[] = [
  fromRelease("0.7.0", "no pod restarts, the members roll, and both go back", upgradeAndGoBack),
  fromRelease("0.6.0", "too old, a direct jump is taken back, then through 0.7.0", goThroughBridge),
  // This is the first release with a continuous backup. Its pods read S3 keys only from variables.
  fromRelease("0.3.0", "too old, a direct jump ends by a suspension", goBySuspension),
];

async function upgradeAndGoBack(scene: Scene): Promise<void> {
  const { context, cluster, released, writer } = scene;
  const { operator, step } = context;
  await upgradeOperator(scene, { includesArchiver: true });
  await checkStillOpen(scene);
  await step("a limit on the format below 19 counts as 19", async () => {
    await patchSpec(context, cluster, { maxFormatVersion: 17 });
    const seen = await untilReasons(scene, { FormatLimited: "WithinFormatLimit" });
    const message = conditionOf(seen, "FormatLimited")?.message ?? "";
    check(message.includes("counts as 19"), message);
  });
  await step("the members roll to the new image", () => upgradeTo(scene, context.images.raft));
  await checkStillOpen(scene);
  await step("the members roll back", () => upgradeTo(scene, released.image));
  await step("the operator goes back, and restarts no member", async () => {
    const before = await members(scene);
    await operator.helmVersion(released, { "crds.install": "false" });
    await waitFor("the released operator to lead", 60_000, () => operator.leader());
    await reconcile(scene);
    checkSame(before, await members(scene));
  });
  await step("the released operator scales the cluster", async () => {
    await scale(context, cluster, REPLICAS + 1);
    await waitReady(context, cluster, 300_000);
    await writer.acknowledges();
  });
}

async function goThroughBridge(scene: Scene): Promise<void> {
  const { context, cluster, released } = scene;
  const { step } = context;
  await upgradeOperator(scene);
  await keepOldCluster(scene);
  await jump(scene);
  await keepBackingUp(scene);
  await step("the old image is set back, and only the refused pod restarts", async () => {
    const others = (await members(scene)).filter(({ image }) => image === released.image);
    await rollTo(scene, released.image);
    await untilReasons(scene, { MembersTooOld: "UpgradeNeeded", Stalled: "NotStalled" });
    const after = await members(scene);
    checkSame(
      others,
      after.filter(({ name }) => others.some((other) => other.name === name)),
    );
  });
  await jump(scene);
  await withVersion(context, SUPPORTED_RELEASE, ({ image }) =>
    step("the members roll to 0.7.0 from there", () => upgradeTo(scene, image)),
  );
  await step("the members roll to the new image", () => upgradeTo(scene, context.images.raft));
  await checkStillOpen(scene);
  await step("the cluster can be scaled again", async () => {
    await scale(context, cluster, REPLICAS + 1);
    await waitReady(context, cluster, 300_000);
  });
}

async function goBySuspension(scene: Scene): Promise<void> {
  const { context, cluster } = scene;
  const { kubernetes, step } = context;
  const pair = { ...scene, cluster: { ...cluster, name: "pair" } };
  const entry = { key: "pair", value: "kept" };
  await step("a second cluster, of two members", async () => {
    await kubernetes.apply(raftCluster(pair.cluster, { replicas: 2 }));
    await waitReady(context, pair.cluster, 300_000);
    await put(context, pair.cluster, entry, ANONYMOUS);
  });
  await upgradeOperator(scene);
  await step("a direct jump of two members finishes, because neither can serve alone", async () => {
    await untilReasons(pair, { MembersTooOld: "UpgradeNeeded" });
    await upgradeTo(pair, context.images.raft);
    await expectValue(context, pair.cluster, entry, ANONYMOUS);
    await deleteCluster(context, pair.cluster);
  });
  await keepOldCluster(scene);
  await jump(scene);
  await keepBackingUp(scene);
  await step("the cluster is suspended, and resumed with the new image", async () => {
    await patchSpec(context, cluster, { suspend: true });
    await untilCluster(
      context,
      cluster,
      "the suspension",
      (it) => it.status?.phase === "Suspended",
    );
    await patchSpec(context, cluster, { suspend: null });
    await upgradeTo(scene, context.images.raft);
  });
}

/** Only the archive pod of 0.7.0 is known to have the template that the new operator gives it. */
async function upgradeOperator(scene: Scene, { includesArchiver = false } = {}): Promise<void> {
  const { context, cluster, writer } = scene;
  const running = (): Promise<readonly RunningPod[]> =>
    includesArchiver ? podsIn(scene) : members(scene);
  await context.step("helm upgrade to today's chart restarts no member", async () => {
    const before = await running();
    await context.operator.helm();
    await waitFor("the new operator to lead", 60_000, () => context.operator.leader());
    await reconcile(scene);
    await writer.acknowledges();
    await waitReady(context, cluster);
    checkSame(before, await running());
  });
}

function checkStillOpen({ context, cluster }: Scene): Promise<void> {
  const { kubernetes, step } = context;
  const { namespace } = cluster;
  return step("the cluster stays open, says so, and gets no user", async () => {
    const { status } = await untilCluster(
      context,
      cluster,
      "Authenticated to be False",
      (seen) => conditionOf(seen, "Authenticated")?.status === "False",
    );
    const modes = [status?.auth?.mode, status?.tls?.policy?.client].join(" and ");
    check(modes === "Off and Allow", `the modes of authentication and client TLS are ${modes}`);
    const [user] = await kubernetes.list("raftusers", { namespace });
    check(user === undefined, `the RaftUser ${user?.metadata.name} was created`);
    const secret = await kubernetes.get("secret", { namespace, name: appName(cluster) });
    check(secret === null, `the Secret ${appName(cluster)} was created`);
  });
}

/** Checks what the operator does, and does not do, for members that are too old. */
async function keepOldCluster(scene: Scene): Promise<void> {
  const { context, cluster, released } = scene;
  const { step } = context;
  const before = await members(scene);
  const startedMs = Date.now();
  await step("the status says how to upgrade", async () => {
    const seen = await untilReasons(scene, {
      MembersTooOld: "UpgradeNeeded",
      Ready: "MembersReady",
      Degraded: "MembersTooOld",
      Stalled: "NotStalled",
    });
    const message = conditionOf(seen, "MembersTooOld")?.message ?? "";
    check(/0\.7\.0 first.*spec\.suspend/.test(message), message);
  });
  await step("scaling is refused", async () => {
    await scale(context, cluster, REPLICAS + 2);
    await untilReasons(scene, { ScaleBlocked: "MembersTooOld", Stalled: "MembersTooOld" });
    await scale(context, cluster, REPLICAS);
    await waitReady(context, cluster);
  });
  await step("a scheduled backup is made, and the members get a new certificate", async () => {
    // A new name makes the certificate due, just as its age does.
    const tls = { additionalNames: [ADDED_NAME] };
    await patchSpec(context, cluster, { tls, backup: { schedule: "* * * * *" } });
    const since = Date.now();
    await untilCluster(
      context,
      cluster,
      "a scheduled backup",
      ({ status }) => Date.parse(status?.backup?.lastSuccessTime ?? "") > since,
    );
    await patchSpec(context, cluster, { backup: { schedule: YEARLY } });
    await untilCertificateIsServed(scene);
  });
  await step("the continuous backup goes on", () => untilArchived(scene, startedMs));
  checkSame(before, await members(scene));
  await step("a deleted pod comes back with the old image", async () => {
    await replacePod(context, cluster);
    await waitReady(context, cluster);
    await checkImages(scene, released.image);
  });
}

function jump(scene: Scene): Promise<void> {
  const { context, cluster, writer } = scene;
  return context.step("a direct jump stops at one pod, and the others serve", async () => {
    const before = await members(scene);
    await patchSpec(context, cluster, { image: context.images.raft });
    await untilReasons(scene, {
      MembersTooOld: "ReleaseSkipped",
      Ready: "MembersTooOld",
      Stalled: "MembersTooOld",
      Available: "QuorumHealthy",
    });
    await writer.acknowledges();
    const after = await members(scene);
    const changed = after.filter((pod, ordinal) => !isDeepStrictEqual(pod, before[ordinal]));
    check(changed.length === 1, `not exactly one pod has changed: ${JSON.stringify(changed)}`);
  });
}

/** After a direct jump, the pods of backups keep the old image, which is the proven one. */
function keepBackingUp(scene: Scene): Promise<void> {
  const { context, cluster, destination } = scene;
  return context.step("both kinds of backups go on", async () => {
    const startedMs = Date.now();
    checkComplete(await backUp(context, cluster, { name: "after-jump", destination }));
    await untilArchived(scene, startedMs);
  });
}

/** Changes the image, and checks that the cluster is not Ready before every member runs it. */
async function rollTo(scene: Scene, image: string): Promise<void> {
  const { context, cluster, writer } = scene;
  await patchSpec(context, cluster, { image });
  await waitReady(context, cluster, 300_000);
  await checkImages(scene, image);
  await writer.acknowledges();
}

async function upgradeTo(scene: Scene, image: string): Promise<void> {
  await rollTo(scene, image);
  await untilReasons(scene, { MembersTooOld: null, Degraded: "AllMembersHealthy" });
}

function fromRelease(
  version: string,
  what: string,
  play: (scene: Scene) => Promise<void>,
): Scenario {
  const release = RELEASES.find((one) => one.version === version);
  check(release !== undefined, `there is no release ${version}`);
  return {
    name: `upgrade from release ${version}: ${what}`,
    unable: async (context) => unableToReachS3(context) ?? (await missingHistory(release)),
    run: (context) =>
      withS3Server(context, (server) =>
        withVersion(context, release, async (released) => {
          const { kubernetes, operator, step } = context;
          const namespace = await context.createNamespace(`from-${version.replaceAll(".", "")}`);
          const cluster = { namespace, name: "demo" };
          const s3 = { bucket: BUCKET, endpoint: server.endpoint, credentialsSecretName: KEYS };
          const backup = { schedule: YEARLY, continuous: {}, destination: { s3 } };
          try {
            const scene = await step("the released operator creates a cluster", async () => {
              await operator.helmVersion(released);
              await createKeys(context, server, { namespace, name: KEYS });
              await kubernetes.apply(raftCluster(cluster, { replicas: REPLICAS, backup }));
              await waitReady(context, cluster, 300_000);
              const writer = await Writer.start(context, cluster, ANONYMOUS);
              const made = { context, released, cluster, destination: { s3 }, writer };
              await untilArchived(made, 0);
              await checkImages(made, released.image);
              return made;
            });
            await play(scene);
            await step("the continuous backup is up to date", () =>
              untilArchived(scene, Date.now()),
            );
            await step("every acknowledged write is there, and none was refused", async () => {
              const { refusals } = await scene.writer.stop();
              check(refusals.length === 0, `the writer was refused: ${refusals.join("; ")}`);
            });
            await step("the cluster deleted", () => deleteCluster(context, cluster));
          } finally {
            // The later scenarios need today's operator. Where it runs, this changes nothing.
            await operator.helm();
          }
        }),
      ),
  };
}

/** Waits until the conditions have these reasons. Null stands for a condition that is absent. */
function untilReasons(
  { context, cluster }: Scene,
  wanted: Partial<Record<ConditionType, string | null>>,
): Promise<RaftCluster> {
  return untilCluster(context, cluster, JSON.stringify(wanted), ({ status }) =>
    Object.entries(wanted).every(
      ([type, reason]) =>
        (status?.conditions?.find((one) => one.type === type)?.reason ?? null) === reason,
    ),
  );
}

/** Waits until the continuous backup can restore a later moment than this one. */
async function untilArchived(scene: Scene, ms: number): Promise<void> {
  await untilArchive(scene, "a later time", (it) => Date.parse(it.recoverableUntil ?? "") > ms);
}

/** Waits until every member proves to a client that it has the added name. */
async function untilCertificateIsServed(scene: Scene): Promise<void> {
  const { kubernetes } = scene.context;
  const { namespace, name } = scene.cluster;
  const secret = await kubernetes.get("secret", { namespace, name: tlsSecretName(name) });
  const ca = Buffer.from(textAt(secret, "data", "ca.crt") ?? "", "base64");
  for (const { name: pod, address: host } of await members(scene)) {
    check(host !== undefined, `${pod} has no address`);
    await waitFor(`the new certificate in ${pod}`, 300_000, async () => {
      const options = { host, port: CLIENT_PORT, servername: ADDED_NAME, ALPNProtocols: ["h2"] };
      const socket = connect({ ...options, ca });
      try {
        return await once(socket, "secureConnect", { signal: AbortSignal.timeout(10_000) });
      } finally {
        socket.destroy();
      }
    });
  }
}

/** Takes away an object that each reconcile puts back, and waits for it. */
async function reconcile({ context: { kubernetes }, cluster }: Scene): Promise<void> {
  const { namespace } = cluster;
  const name = podDisruptionBudgetName(cluster.name);
  await kubernetes.kubectl(["delete", "poddisruptionbudget", name, "--namespace", namespace]);
  await waitFor("the operator to put the PodDisruptionBudget back", 120_000, () =>
    kubernetes.get("poddisruptionbudget", { namespace, name }),
  );
}

interface RunningPod {
  readonly name: string;
  readonly uid: string | undefined;
  readonly address: string | undefined;
  readonly image: string | undefined;
  readonly restarts: number | undefined;
}

/** Returns the running pods of the cluster's namespace, sorted by name. */
async function podsIn({ context, cluster }: Scene): Promise<readonly RunningPod[]> {
  const pods = await context.kubernetes.list<PodObject>("pods", { namespace: cluster.namespace });
  return pods
    .filter(({ status }) => status.phase === "Running")
    .map(({ metadata: { name, uid }, status }) => {
      const { image, restartCount: restarts } = status.containerStatuses?.[0] ?? {};
      return { name, uid, address: status.podIP, image, restarts };
    });
}

async function members(scene: Scene): Promise<readonly RunningPod[]> {
  const pods = await podsIn(scene);
  return pods.filter(({ name }) => name === podName(scene.cluster.name, Number(name.at(-1))));
}

async function checkImages(scene: Scene, image: string): Promise<void> {
  const images = (await members(scene)).map((pod) => pod.image);
  check(
    images.length > 0 && images.every((one) => one === image),
    `the members run ${images.join(", ")} instead of ${image}`,
  );
}

function checkSame(before: readonly RunningPod[], after: readonly RunningPod[]): void {
  check(isDeepStrictEqual(after, before), `pods changed: ${JSON.stringify({ before, after })}`);
}
