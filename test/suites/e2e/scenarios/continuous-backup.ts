import { setTimeout as sleep } from "node:timers/promises";
import type { ArchiveStatus } from "../../../../src/operator/crd/api-types.ts";
import { ARCHIVE_LABEL } from "../../../../src/operator/crd/names.ts";
import { rfc3339 } from "../../../../src/operator/crd/rfc3339.ts";
import type { S3Server } from "../../../support/s3-server.ts";
import { TcpProxy } from "../../../support/tcp-proxy.ts";
import { STOPPED_WITHOUT_BUCKET, untilArchive } from "../archives.ts";
import { BUCKET, createKeys, unableToReachS3, withS3Server } from "../backups.ts";
import { type ClusterRef, patchSpec, put, raftCluster, waitReady } from "../clients.ts";
import { waitFor } from "../kubernetes.ts";
import { check, type Scenario, type ScenarioContext } from "../scenario.ts";
import { SteadyLoad } from "../steady-load.ts";
import { MACHINE_ADDRESS } from "../test-cluster.ts";

const KEYS = "keys";
const LOST_MAX_MS = 10_000;
const WAIT_MAX_MS = 300_000;
/** Less makes the scenario shorter. */
const OUTAGE_MS = Number(process.env["RAFT_E2E_OUTAGE_SECONDS"] ?? 600) * 1000;

interface Scene {
  readonly context: ScenarioContext;
  readonly server: S3Server;
  /** The way from the cluster's archive to the bucket. */
  readonly way: TcpProxy;
  readonly cluster: ClusterRef;
  readonly load: SteadyLoad;
}

export const CONTINUOUS_BACKUP: Scenario = {
  name: "continuous backup: a trial restore, then all volumes are lost under 500 writes a second",
  unable: unableToReachS3,
  run: (context) => withArchive(context, { suffix: "lost", replicas: 3 }, loseEverything),
};

export const ARCHIVE_OUTAGE: Scenario = {
  name: "continuous backup: the bucket is away while the history is compacted",
  unable: unableToReachS3,
  run: (context) => withArchive(context, { suffix: "away", replicas: 1 }, loseBucket),
};

export const ARCHIVE_SUSPENSION: Scenario = {
  name: "continuous backup: a suspension waits for the last changes, but not for ever",
  unable: unableToReachS3,
  run: (context) => withArchive(context, { suffix: "asleep", replicas: 1 }, suspend),
};

async function suspend(scene: Scene): Promise<void> {
  const { context, cluster, load, way } = scene;
  const suspendNow = async (): Promise<ArchiveStatus> => {
    await patchSpec(context, cluster, { suspend: true });
    await waitFor("the phase Suspended", WAIT_MAX_MS, async () => {
      const { status } = (await context.kubernetes.raftCluster(cluster)) ?? {};
      return status?.phase === "Suspended" ? true : null;
    });
    return await untilArchive(scene, "the suspension", ({ reason }) => reason === "Suspended");
  };
  await context.step("every write before the suspension can be restored", async () => {
    await load.during(100, () => sleep(7000));
    const { folder = "", message = "" } = await suspendNow();
    check(message.includes("are archived"), message);
    const last = Math.max(...load.writes.map(({ revision }) => revision));
    const restored = await restore(scene, { name: "woken", folder, target: {} });
    check(restored === last, `revision ${restored} is restored, not ${last}`);
  });
  await context.step("without the bucket, the cluster stops and says what is missing", async () => {
    await patchSpec(context, cluster, { suspend: null });
    await waitReady(context, cluster);
    await untilArchive(scene, "the resumed archive", ({ reason }) => reason === "Archiving");
    context.exits.expect(STOPPED_WITHOUT_BUCKET);
    way.blackHole();
    await put(context, cluster, { key: "late", value: "not archived" });
    const { message = "" } = await suspendNow();
    check(message.includes("may be only on the volumes"), message);
  });
}

async function loseEverything(scene: Scene): Promise<void> {
  const { context, cluster, load, way } = scene;
  await context.step("a trial restore succeeds", async () => {
    await patchSpec(context, cluster, { backup: { trialRestore: "* * * * *" } });
    const { lastTrialRestore } = await untilArchive(
      scene,
      "a trial",
      (now) => "lastTrialRestore" in now,
    );
    check(lastTrialRestore?.succeeded === true, lastTrialRestore?.message ?? "");
    await patchSpec(context, cluster, { backup: { trialRestore: null } });
  });
  const { folder = "" } = await untilArchive(scene, "the folder", () => true);
  let lostAtMs = 0;
  await context.step(
    "from one moment on, nothing reaches the bucket, and all is deleted",
    async () => {
      const rate = await load.during(500, async () => {
        await sleep(30_000);
        context.exits.expect(STOPPED_WITHOUT_BUCKET);
        // An orderly deletion would let the pod upload what it has.
        way.blackHole();
        lostAtMs = Date.now();
      });
      console.log(`             ${rate.toFixed(0)} writes a second`);
      for (const kind of ["raftcluster", "pvc"]) {
        await context.kubernetes.kubectl([
          "delete",
          kind,
          "--all",
          "--namespace",
          cluster.namespace,
        ]);
      }
    },
  );
  await context.step("the newest state is that of one revision, at most 10 s before", async () => {
    const revision = await restore(scene, { name: "newest", folder, target: {} });
    const missing = load.writes.find((write) => write.revision > revision);
    const lostMs = Math.max(0, lostAtMs - (missing?.atMs ?? lostAtMs));
    console.log(`             the writes of ${(lostMs / 1000).toFixed(1)} s are missing`);
    check(lostMs <= LOST_MAX_MS, `the writes of ${lostMs} ms are missing`);
  });
  await context.step("an earlier second is restored", async () => {
    const toTime = rfc3339(lostAtMs - 20_000);
    const revision = await restore(scene, { name: "earlier", folder, target: { toTime } });
    const atMs = load.writes.find((write) => write.revision === revision)?.atMs ?? 0;
    check(Math.abs(atMs - Date.parse(toTime)) < 3000, `${toTime} gives ${rfc3339(atMs)}`);
  });
}

async function loseBucket(scene: Scene): Promise<void> {
  const { context, cluster, load, way } = scene;
  const writeAndCompact = async (ms: number): Promise<void> => {
    for (const endMs = Date.now() + ms; Date.now() < endMs;) {
      await load.during(100, () => sleep(10_000));
      // The pod may be a moment behind, and must not lose what it has not read yet.
      await sleep(2000);
      await load.compact();
    }
  };
  const caughtUp = (): Promise<ArchiveStatus> => {
    const last = Math.max(...load.writes.slice(-1000).map(({ revision }) => revision));
    return untilArchive(
      scene,
      `revision ${last}`,
      ({ periods }) => (periods?.at(-1)?.untilRevision ?? 0) >= last,
    );
  };
  await context.step(`for ${OUTAGE_MS / 1000} s: the pod's buffer bridges it`, async () => {
    way.blackHole();
    await writeAndCompact(OUTAGE_MS);
    await untilArchive(scene, "the reason", ({ reason }) => reason === "DestinationUnavailable");
    way.heal();
    const { gaps = [], folder = "" } = await caughtUp();
    check(gaps.length === 0, `there are gaps: ${JSON.stringify(gaps)}`);
    const toRevision = load.writes[load.writes.length >> 1]?.revision ?? 0;
    const restored = await restore(scene, { name: "bridged", folder, target: { toRevision } });
    check(restored === toRevision, `revision ${restored} is restored, not ${toRevision}`);
  });
  await context.step(
    "the pod is lost too: the gap is reported, and a snapshot ends it",
    async () => {
      way.blackHole();
      const fromMs = Date.now();
      await writeAndCompact(1);
      // After an orderly deletion, the next pod would take over the buffer.
      const pods = ["pods", "--namespace", cluster.namespace, "--selector", ARCHIVE_LABEL];
      await context.kubernetes.kubectl(["delete", ...pods, "--force", "--grace-period=0"]);
      await writeAndCompact(1);
      way.heal();
      const { gaps = [] } = await caughtUp();
      const [from, end] = [gaps[0]?.from ?? "", gaps[0]?.until ?? ""];
      check(
        Date.parse(from) <= fromMs + 1000 && Date.parse(end) >= fromMs + 10_000,
        `from ${rfc3339(fromMs)} on changes are missing, and the gaps are ${JSON.stringify(gaps)}`,
      );
    },
  );
}

async function withArchive(
  context: ScenarioContext,
  { suffix, replicas }: { readonly suffix: string; readonly replicas: number },
  use: (scene: Scene) => Promise<void>,
): Promise<void> {
  await withS3Server(context, async (server) => {
    const target = { host: MACHINE_ADDRESS, port: Number(new URL(server.endpoint).port) };
    const way = await TcpProxy.start(() => target, { host: MACHINE_ADDRESS });
    try {
      const cluster = { namespace: await context.createNamespace(suffix), name: "saved" };
      await createKeys(context, server, { namespace: cluster.namespace, name: KEYS });
      const destination = bucketAt(`http://${MACHINE_ADDRESS}:${way.port}`);
      const backup = { schedule: "0 3 1 1 *", continuous: {}, destination };
      await context.step("a cluster whose changes are archived", async () => {
        await context.kubernetes.apply(raftCluster(cluster, { replicas, backup }));
        await waitReady(context, cluster);
        await untilArchive(
          { context, cluster },
          "the first snapshot",
          (now) => "recoverableUntil" in now,
        );
      });
      using load = await SteadyLoad.on(context, cluster);
      await use({ context, server, way, cluster, load });
    } finally {
      await way.close();
    }
  });
}

/** Returns the revision of the new cluster, whose keys are checked. */
async function restore(
  { context, server, cluster, load }: Scene,
  {
    name,
    folder,
    target,
  }: { readonly name: string; readonly folder: string; readonly target: object },
): Promise<number> {
  const restored = { ...cluster, name };
  const path = folder.replace(`s3://${BUCKET}/`, "");
  const source = bucketAt(server.endpoint);
  const bootstrap = { restore: { source, path, keepRevision: true, ...target } };
  await context.kubernetes.apply(raftCluster(restored, { bootstrap }));
  await waitReady(context, restored, WAIT_MAX_MS);
  return await load.revisionOf(context, restored);
}

function bucketAt(endpoint: string): object {
  return { s3: { bucket: BUCKET, endpoint, credentialsSecretName: KEYS } };
}
