import { join } from "node:path";
import { TestCa } from "../../../support/test-certificates.ts";
import { TcpProxy } from "../../../support/tcp-proxy.ts";
import { whyNoApiServer } from "../control-plane.ts";
import { MirrorBench } from "../mirror-bench.ts";
import { check, type Scenario } from "../scenario.ts";
import { type SourceEtcd, startSourceEtcd } from "../source-etcd.ts";
import { MACHINE_ADDRESS } from "../test-cluster.ts";

export const MIRROR_MISTAKES: Scenario = {
  name: "mirrors: each mistake has its condition, and leaves the source untouched",
  unable: whyNoApiServer,
  run: (context) =>
    MirrorBench.within(context, "mistakes", async (bench) => {
      await using etcd = await startSourceEtcd(context);
      for (const key of ["/app/a", "/app/b", "/app/c"]) {
        check((await etcd.client.put(key, "x".repeat(500_000))) === "OK", "etcd refuses a write");
      }
      // Every write and every alarm is an entry in etcd's log.
      const lastEntry = async (): Promise<string | undefined> =>
        /"raftIndex":(\d+)/.exec(await etcd.etcdctl("endpoint", "status", "--write-out=json"))?.[1];
      const before = await lastEntry();
      await bench.run(
        `kubectl apply --dry-run=server -f ${join(context.root, "manifests/samples/raftmirror.yaml")}`,
      );
      await makeMistakes(bench, etcd);
      const after = await lastEntry();
      check(before !== undefined && after === before, `etcd's log grew from ${before} to ${after}`);
    }),
};

async function makeMistakes(bench: MirrorBench, etcd: SourceEtcd): Promise<void> {
  const source = { endpoints: [etcd.url], secretName: "etcd", prefix: "/app/" };
  const right = { clusterName: "demo", tenant: `${bench.namespace}/app`, source };
  const expect = (
    what: string,
    reason: string,
    change: object = {},
    name = "move",
  ): Promise<void> =>
    bench.context.step(`${what} gives ${reason}`, async () => {
      await bench.apply("RaftMirror", name, { ...right, ...change });
      const { conditions } = await bench.until(name, reason);
      console.log(`             ${conditions?.[0]?.message}`);
    });
  const limitTo = (storage: string): Promise<void> =>
    bench.apply("RaftUser", "app", { clusterName: "demo", limits: { storage } });

  await expect("a missing cluster", "ClusterNotFound");
  await bench.createCluster("demo", { replicas: 1 });
  await limitTo("1Mi");
  const tenant = await bench.connect("demo", "app");
  await expect("a missing Secret", "SecretNotFound");
  await expect("a second mirror", "TargetTaken", {}, "second");
  await bench.delete("second");

  const stranger = await TestCa.create("stranger");
  const { certificate, key } = await stranger.issue();
  await bench.createSecret("wrong-ca", { ...etcd.files, "ca.crt": stranger.certificate });
  await bench.createSecret("wrong-client", {
    ...etcd.files,
    "tls.crt": certificate,
    "tls.key": key,
  });
  for (const secretName of ["wrong-ca", "wrong-client"]) {
    await expect(`the Secret ${secretName}`, "SourceUnreachable", {
      source: { ...source, secretName },
    });
  }
  await bench.createSecret("etcd", etcd.files);
  const dead = await TcpProxy.start(() => etcd.place, { host: MACHINE_ADDRESS });
  await using _closing = { [Symbol.asyncDispose]: () => dead.close() };
  dead.cut();
  const endpoints = [`https://${MACHINE_ADDRESS}:${dead.port}`];
  await expect("a wrong endpoint", "SourceUnreachable", { source: { ...source, endpoints } });
  await expect("a wrong prefix", "SourceEmpty", {
    source: { ...source, prefix: "-$(RAFT_TLS_DIR)" },
  });
  await expect("a pod that fits nowhere", "PodNotRunning", {
    resources: { requests: { cpu: 1000 } },
  });

  check((await tenant.put("own")) === "OK", "a mirror that never worked has closed its target");
  await expect("a target with a key", "TargetNotEmpty");
  await tenant.deleteAll();
  await expect("a target with a low limit", "TargetTooSmall");
  await limitTo("100Mi");
  await expect("a higher limit", "Following");
  await expect("a scratch volume", "Following", { scratch: { size: "100Mi" } });

  const refusal = await bench
    .apply("RaftMirror", "move", { ...right, tenant: "a/b" })
    .then(() => "nothing", String);
  check(refusal.includes("cannot be changed"), `a change of the target gave ${refusal}`);
  await bench.delete("move");
}
