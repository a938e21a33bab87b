import { pageText } from "../../../support/fetch-page.ts";
import { KubeApiServer } from "../../../support/kube-apiserver.ts";
import { TcpProxy } from "../../../support/tcp-proxy.ts";
import { patchSpec } from "../clients.ts";
import {
  apiServerProgram,
  CONFIG_MAPS,
  createConfigMaps,
  namesAt,
  startControllers,
  whyNoApiServer,
} from "../control-plane.ts";
import { waitFor } from "../kubernetes.ts";
import { blockWith, MirrorBench, WAIT_MAX_MS } from "../mirror-bench.ts";
import { check, type Scenario } from "../scenario.ts";
import { startSourceEtcd } from "../source-etcd.ts";
import { secretOf } from "../user-secrets.ts";

const PAGE = "docs/operating/migration.md";

export const MIRROR_MIGRATION: Scenario = {
  name: "mirrors: a control plane moves in from etcd under load",
  unable: whyNoApiServer,
  run: (context) => MirrorBench.within(context, "migration", migrate),
};

async function migrate(bench: MirrorBench): Promise<void> {
  const { context } = bench;
  const { step } = context;
  await using etcd = await startSourceEtcd(context);
  await step("three empty members", () => bench.createCluster("demo", { replicas: 3 }));
  const target = await bench.placeOf("demo");
  const targetCa = (await secretOf(context, "demo-app", bench.namespace))["ca.crt"];
  const files = { ...etcd.files, "ca.crt": `${etcd.files["ca.crt"]}${targetCa}` };
  // The proxy stands for a load balancer in front of the store.
  let store = etcd.place;
  const balancer = await TcpProxy.start(() => store);
  await using _closing = { [Symbol.asyncDispose]: () => balancer.close() };
  await using server = await step("an API server on etcd", () =>
    KubeApiServer.start(apiServerProgram(), { address: balancer.address, files }),
  );
  await using _controllers = await startControllers(context, server);
  await step("its controllers work", () => checkControllers(server, "before"));
  await using writes = createConfigMaps(server);

  await step("a RaftMirror copies and follows", async () => {
    const start = blockWith(PAGE, "generic old-etcd").replace(
      /endpoints: .*/,
      `endpoints: ["${etcd.url}"]`,
    );
    check(!start.includes("10.0.0."), "an address of the example was not replaced");
    await bench.run(`cd ${etcd.tlsFolder}\n${start}`);
    await checkShown(bench);
  });
  // The API server keeps its configuration, and its certificate names no user of the target.
  await step(
    "the promotion is refused until the target admits clients without a login",
    async () => {
      const said = await bench.run("kubectl raft promote move --yes 2>&1 || true");
      check(said.includes("spec.auth.mode is Require at the target"), `promote said: ${said}`);
      await patchSpec(context, bench.ref("demo"), { auth: { mode: "Off" } });
      await bench.run(
        "kubectl wait '--for=jsonpath={.status.auth.mode}=Off' raft/demo --timeout=3m",
      );
    },
  );
  await step("it is promoted, and the API server is redirected", async () => {
    await bench.run(blockWith(PAGE, "promote move"));
    store = target;
    balancer.reset();
    await writes.continued();
    check((await etcd.client.put("late")) !== "OK", "etcd still accepts writes");
    await etcd.stop();
  });
  await step("the same controllers work, and no write is lost", async () => {
    await checkControllers(server, "after");
    await writes.verify(() => namesAt(server, CONFIG_MAPS));
  });
  await bench.until("move", "Promoted");
  await bench.delete("move");
}

/** Creates a Deployment and waits for its pods, which needs working watches. No pod ever runs. */
async function checkControllers(server: KubeApiServer, name: string): Promise<void> {
  const labels = { app: name };
  const containers = [{ name, image: "none", imagePullPolicy: "Never" }];
  const { status, body } = await server.call(
    "POST",
    "/apis/apps/v1/namespaces/default/deployments",
    {
      metadata: { name },
      spec: {
        replicas: 20,
        selector: { matchLabels: labels },
        template: { metadata: { labels }, spec: { containers } },
      },
    },
  );
  check(status === 201, `the API server answered ${body}`);
  await waitFor(
    `the pods of ${name}`,
    WAIT_MAX_MS,
    async () =>
      (await namesAt(server, `/api/v1/pods?labelSelector=app=${name}`)).length === 20 || null,
  );
}

/** Checks what people and alerts see of a mirror that follows its source. */
async function checkShown(bench: MirrorBench): Promise<void> {
  const shown = await bench.run(
    "kubectl wait --for=condition=Closed raft/demo --timeout=3m; kubectl get raftmirror,raft; kubectl raft status demo",
  );
  const metrics = await pageText(`${(await bench.podOf("move")).url}/metrics`);
  for (const expected of [
    /Following +\d+ +True/,
    /True +Closed/,
    /3 of 3 voters ready.*closed to clients/,
  ]) {
    check(expected.test(shown), `${expected} is missing in:\n${shown}`);
  }
  for (const line of [
    "raft_mirror_healthy 1",
    "raft_mirror_lag_seconds ",
    "raft_mirror_source_written 0",
  ]) {
    check(metrics.includes(`\n${line}`), `the pod's metrics lack ${line}`);
  }
}
