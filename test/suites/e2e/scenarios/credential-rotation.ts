import { setTimeout as sleep } from "node:timers/promises";
import { KubeApiServer } from "../../../support/kube-apiserver.ts";
import { holdWatch, tryWrite, UnretriedWriter } from "../../../support/rotation-clients.ts";
import { decodeSecret, type SecretTexts } from "../../../support/secret-client.ts";
import { untilArchive } from "../archives.ts";
import { BUCKET, createKeys, unableToReachS3, withS3Server } from "../backups.ts";
import { type ClusterRef, raftCluster, waitReady } from "../clients.ts";
import { apiServerProgram, whyNoApiServer } from "../control-plane.ts";
import { waitFor } from "../kubernetes.ts";
import { PAGES } from "../manual-pages.ts";
import { commandsOf, inManualFolder, runManual } from "../manual-shell.ts";
import { check, type Scenario, type ScenarioContext } from "../scenario.ts";
import { proxyTo, secretOf } from "../user-secrets.ts";

const WAIT_MAX_MS = 300_000;
const USERS = { app: {}, plane: {}, other: {}, password: { authentication: { type: "Password" } } };
const CONFIG_MAPS = "/api/v1/namespaces/default/configmaps";

interface Scene {
  readonly context: ScenarioContext;
  readonly cluster: ClusterRef;
  /** The client addresses of the three members. */
  readonly addresses: readonly string[];
  /** Runs the page's next block of commands, and returns what it prints. */
  readonly nextBlock: () => Promise<string>;
}

export const CREDENTIAL_ROTATION: Scenario = {
  name: "rotation: the page's commands under writes, with an API server and a continuous backup",
  unable: (context) => whyNoApiServer(context) ?? unableToReachS3(context),
  run: (context) =>
    withS3Server(context, async (server) => {
      const namespace = await context.createNamespace("rotation");
      const cluster = { namespace, name: "demo" };
      await createKeys(context, server, { namespace, name: "keys" });
      const s3 = { bucket: BUCKET, endpoint: server.endpoint, credentialsSecretName: "keys" };
      await context.step("three members with four users", () =>
        createCluster(context, cluster, s3),
      );
      const proxies = await Promise.all(
        [0, 1, 2].map((ordinal) => proxyTo(context, cluster, ordinal)),
      );
      const blocks = [...commandsOf(context, PAGES.rotation[0], namespace)];
      try {
        await inManualFolder(context, async (folder) => {
          const nextBlock = (): Promise<string> => {
            const script = blocks.shift();
            check(script !== undefined, "the page has no more commands");
            return context.step(script.split("\n")[0] ?? "", () =>
              runManual(context, { script, folder, namespace }),
            );
          };
          const scene = {
            context,
            cluster,
            nextBlock,
            addresses: proxies.map(({ address }) => address),
          };
          await rotateUnderWrites(scene);
          await rotateInEmergency(scene);
        });
        check(blocks.length === 0, `these commands were not run: ${blocks.join("")}`);
      } finally {
        await Promise.all(proxies.map((proxy) => proxy.close()));
      }
    }),
};

async function createCluster(
  context: ScenarioContext,
  cluster: ClusterRef,
  s3: object,
): Promise<void> {
  await context.kubernetes.apply(
    raftCluster(cluster, {
      replicas: 3,
      tls: { client: { mode: "Require" } },
      auth: { mode: "Require", certificates: ["listed"] },
      backup: { schedule: "0 3 1 1 *", continuous: {}, destination: { s3 } },
    }),
  );
  for (const [name, spec] of Object.entries(USERS)) {
    await context.kubernetes.apply({
      apiVersion: "raft.crabmq.io/v1alpha1",
      kind: "RaftUser",
      metadata: { ...cluster, name },
      spec: { clusterName: cluster.name, ...spec },
    });
  }
  await waitReady(context, cluster, WAIT_MAX_MS);
  await untilArchive(
    { context, cluster },
    "a running archive",
    ({ reason }) => reason === "Archiving",
  );
}

async function rotateUnderWrites(scene: Scene): Promise<void> {
  const { context, cluster, nextBlock } = scene;
  const [first = "", second = "", third = ""] = scene.addresses;
  const user = (name: string): Promise<SecretTexts> => secretOf(context, name, cluster.namespace);
  const startPlane = async (files: SecretTexts): Promise<KubeApiServer> =>
    KubeApiServer.start(apiServerProgram(), { address: third, files });
  const oldPlane = await user("plane");
  await using before = await startPlane(oldPlane);
  await using other = new UnretriedWriter(first, await user("other"));
  await using password = new UnretriedWriter(second, await user("password"));
  await underWrites(before, async () => {
    await leak(scene, [await user("app")], nextBlock);
    await leak(scene, [await secretNamed(scene, "demo-admin-token")], async () => {
      await nextBlock();
      await nextBlock();
    });
  });
  const listed = await secretNamed(scene, "demo-user-listed");
  await leak(scene, [await user("app"), await secretNamed(scene, "demo-tls")], async () => {
    await underWrites(before, nextBlock);
    check(
      (await secretNamed(scene, "demo-user-listed"))["tls.crt"] !== listed["tls.crt"],
      "a listed certificate is old",
    );
    other.restart(await user("other"));
    password.restart(await user("password"));
    // This API server connects with its old certificate and gets the new one only while it runs,
    // so the members have to make it reconnect, as in a rotation of the users' CA alone.
    const renewed = await user("plane");
    await using after = await startPlane({ ...oldPlane, "ca.crt": renewed["ca.crt"] ?? "" });
    await after.updateFiles(renewed);
    await before[Symbol.asyncDispose]();
    await underWrites(after, nextBlock);
  });
  for (const { count, failures } of [other, password]) {
    check(
      count > 0 && failures.length === 0,
      `of ${count} writes, these failed: ${failures.join("; ")}`,
    );
  }
  console.log(`             none of ${other.count + password.count} writes of other users failed`);
}

async function rotateInEmergency(scene: Scene): Promise<void> {
  const { context, cluster, nextBlock } = scene;
  const files = await secretOf(context, "plane", cluster.namespace);
  const others = await Promise.all(
    ["demo-admin-token", "demo-tls"].map((name) => secretNamed(scene, name)),
  );
  await leak(scene, [files, ...others], nextBlock);
  const progress = await nextBlock();
  check(progress.includes("Complete"), progress);
  await context.kubernetes.kubectl([
    "wait",
    "--for=condition=CredentialsRotated",
    "raft/demo",
    "--namespace",
    cluster.namespace,
  ]);
  await context.step("the continuous backup has followed without a gap", async () => {
    const answer = await tryWrite(
      scene.addresses[0] ?? "",
      await secretOf(context, "plane", cluster.namespace),
    );
    check(answer === "OK", answer);
    const nowMs = Date.now();
    const { gaps = [] } = await untilArchive(
      scene,
      "the last write",
      (now) => Date.parse(now.recoverableUntil ?? "") > nowMs,
    );
    check(gaps.length === 0, JSON.stringify(gaps));
  });
}

/** Checks that the credentials work before `rotate`, and that they are refused afterwards. */
async function leak(
  scene: Scene,
  secrets: readonly SecretTexts[],
  rotate: () => Promise<unknown>,
): Promise<void> {
  const atEachMember = async <T>(
    call: (address: string, secret: SecretTexts) => Promise<T>,
  ): Promise<T[]> => {
    const ca = (await secretNamed(scene, "demo-tls"))["ca.crt"] ?? "";
    return await Promise.all(
      secrets.flatMap((secret) =>
        scene.addresses.map((address) => call(address, { ...secret, "ca.crt": ca })),
      ),
    );
  };
  const watches = new Set(await atEachMember(holdWatch));
  for (const watch of watches) {
    void watch.ended.then(() => watches.delete(watch));
  }
  await rotate();
  const answers = await atEachMember(tryWrite);
  check(!answers.includes("OK"), `leaked credentials got ${answers.join("; ")}`);
  await waitFor(
    "the end of the intruder's watches",
    WAIT_MAX_MS,
    async () => watches.size === 0 || null,
  );
}

/** Checks that no write through the API server fails, and that its watch cache keeps up. */
async function underWrites(server: KubeApiServer, work: () => Promise<unknown>): Promise<void> {
  const working = work().then(() => true);
  let name = "";
  for (let isDone = false; !isDone;) {
    isDone = await Promise.race([working, sleep(100, false)]);
    name = `write-${Date.now()}`;
    const { status, body } = await server.call("POST", CONFIG_MAPS, { metadata: { name } });
    check(status === 201, `the API server answered ${status} ${body}`);
  }
  await waitFor("the last write in the watch cache", WAIT_MAX_MS, async () => {
    const { status } = await server.call("GET", `${CONFIG_MAPS}/${name}?resourceVersion=0`);
    return status === 200 || null;
  });
}

async function secretNamed({ context, cluster }: Scene, name: string): Promise<SecretTexts> {
  return decodeSecret(await context.kubernetes.get("secret", { ...cluster, name }));
}
