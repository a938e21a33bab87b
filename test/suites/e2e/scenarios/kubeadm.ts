import { rm } from "node:fs/promises";
import { parse, stringify } from "yaml";
import { textAt } from "../../../../src/utils/json.ts";
import { KubeApiServer } from "../../../support/kube-apiserver.ts";
import { createTempFolder } from "../../../support/temp-folder.ts";
import {
  apiServerProgram,
  clusterProgram,
  CONFIG_MAPS,
  createConfigMaps,
  namesAt,
  whyNoApiServer,
} from "../control-plane.ts";
import { Kubeadm } from "../kubeadm.ts";
import { waitFor } from "../kubernetes.ts";
import { acceptingStricter, blockWith, MirrorBench, WAIT_MAX_MS } from "../mirror-bench.ts";
import { check, type Scenario } from "../scenario.ts";
import { startSourceEtcd } from "../source-etcd.ts";
import { proxyTo, secretOf } from "../user-secrets.ts";

const RECIPES = "docs/using/platforms.md";
const MIGRATION = "docs/operating/migration.md";
const KUBEADM_CONFIG = "/api/v1/namespaces/kube-system/configmaps/kubeadm-config";

export const KUBEADM_NEW: Scenario = {
  name: "kubeadm: a new control plane passes the preflight check, and stores its objects",
  unable: whyNoApiServer,
  run: (context) => MirrorBench.within(context, "kubeadm", (bench) => withKubeadm(bench, create)),
};

export const KUBEADM_MIGRATION: Scenario = {
  name: "kubeadm: a control plane moves in from etcd, in the order of the manual",
  unable: whyNoApiServer,
  run: (context) => MirrorBench.within(context, "moved", (bench) => withKubeadm(bench, migrate)),
};

interface Machine {
  readonly bench: MirrorBench;
  readonly kubeadm: Kubeadm;
  /** The address of a proxy that stands for the load balancer in front of the cluster `demo`. */
  readonly address: string;
}

interface ClusterConfiguration {
  readonly etcd: { readonly external: Readonly<Record<string, string | readonly string[]>> };
}

async function withKubeadm(
  bench: MirrorBench,
  work: (machine: Machine) => Promise<void>,
): Promise<void> {
  const { context } = bench;
  const auth = { maxCertificateDays: 730 };
  await context.step("a cluster that requires TLS and authentication", () =>
    bench.createCluster("demo", { replicas: 1, auth }),
  );
  const folder = await createTempFolder("kubeadm-");
  const proxy = await proxyTo(context, bench.ref("demo"), 0);
  try {
    await work({ bench, kubeadm: await Kubeadm.create(context, folder), address: proxy.address });
  } finally {
    await proxy.close();
    await rm(folder, { recursive: true });
  }
}

async function create(machine: Machine): Promise<void> {
  const { bench, kubeadm } = machine;
  const { step } = bench.context;
  await step("a tenant's files are copied", () => copyFiles(machine, "Tenant"));
  const recipe = recipeFor(machine);
  await step("the preflight check passes, but not with a wrong CA", async () => {
    const complaints = await kubeadm.preflight(recipe);
    check(complaints.length === 0, complaints.join("\n"));
    const external = { ...recipe.etcd.external, caFile: `${kubeadm.pki}/other.crt` };
    await bench.run(
      `openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=other -keyout /dev/null -out ${external.caFile}`,
    );
    const [wrong = ""] = await kubeadm.preflight({ ...recipe, etcd: { external } });
    check(/ExternalEtcdVersion.*unknown authority/.test(wrong), `kubeadm said "${wrong}"`);
  });
  await step("an API server with kubeadm's options stores kubeadm's configuration", async () => {
    await using server = await startApiServer(await kubeadm.etcdOptions(recipe));
    await kubeadm.upload(recipe, await server.writeKubeconfig());
    using client = await bench.connect("demo", "vc1");
    const keys = await client.keys();
    check(
      keys.includes("/registry/configmaps/kube-system/kubeadm-config"),
      `it has ${keys.join()}`,
    );
  });
}

async function migrate(machine: Machine): Promise<void> {
  const { bench, kubeadm, address } = machine;
  const { step } = bench.context;
  await using etcd = await startSourceEtcd(bench.context);
  const recipe = recipeFor(machine);
  const external = {
    endpoints: [`https://${etcd.place.host}:${etcd.place.port}`],
    caFile: `${etcd.tlsFolder}/ca.crt`,
    certFile: `${etcd.tlsFolder}/tls.crt`,
    keyFile: `${etcd.tlsFolder}/tls.key`,
  };
  const before = { ...recipe, etcd: { external } };
  await using oldServer = await step("a control plane on etcd", async () =>
    startApiServer(await kubeadm.etcdOptions(before)),
  );
  await kubeadm.upload(before, await oldServer.writeKubeconfig());
  await using writes = createConfigMaps(oldServer);

  await step("1. a root user's files are copied, and they work", async () => {
    await copyFiles(machine, "Root");
    const etcdctl = await clusterProgram(bench.context, "etcdctl");
    await bench.run(
      `cd ${kubeadm.pki}/raft\n${etcdctl} --endpoints=https://${address} --cacert=ca.crt --cert=tls.crt --key=tls.key --dial-timeout=1m --command-timeout=1m endpoint status`,
    );
  });
  await step("2. the mirror starts", async () => {
    const start = blockWith(MIGRATION, "generic old-etcd").replace(
      /endpoints: .*/,
      `endpoints: ["${etcd.url}"]`,
    );
    check(!start.includes("10.0.0."), "an address of the example was not replaced");
    await bench.run(`cd ${etcd.tlsFolder}\n${start}`);
  });
  const edited = [
    `--etcd-cafile=${kubeadm.pki}/raft/ca.crt`,
    `--etcd-certfile=${kubeadm.pki}/raft/tls.crt`,
    `--etcd-keyfile=${kubeadm.pki}/raft/tls.key`,
    `--etcd-servers=https://${address}`,
  ];
  await using server = await step("3. and 4. the API server restarts on the copy", async () => {
    await writes.continued();
    await bench.run(acceptingStricter(blockWith(MIGRATION, "promote move")));
    await writes.stop();
    await oldServer[Symbol.asyncDispose]();
    await etcd.stop();
    return await startApiServer(edited);
  });
  await step("no write is lost", () => writes.verify(() => namesAt(server, CONFIG_MAPS)));
  await step("5. kubeadm writes the same options from the edited ConfigMap", async () => {
    const stored = await storedConfiguration(server);
    const old = await kubeadm.etcdOptions(stored);
    check(old.join().includes(etcd.tlsFolder), `the ConfigMap had the options ${old.join()}`);
    const data = { ClusterConfiguration: stringify({ ...stored, etcd: recipe.etcd }) };
    await server.call("PATCH", KUBEADM_CONFIG, { data });
    const changed = await storedConfiguration(server);
    const options = await kubeadm.etcdOptions(changed);
    check(options.join() === edited.join(), `kubeadm wrote ${options.join()}`);
    const complaints = await kubeadm.preflight(changed);
    check(complaints.length === 0, complaints.join("\n"));
  });
  await bench.delete("move");
}

/** Creates the user, and saves its files with the recipe's commands. */
async function copyFiles({ bench, kubeadm }: Machine, access: "Tenant" | "Root"): Promise<void> {
  await bench.apply("RaftUser", "vc1", {
    clusterName: "demo",
    access,
    authentication: { certificateDays: 730 },
    secret: { name: "vc1-etcd" },
  });
  await secretOf(bench.context, "vc1", bench.namespace);
  const save = blockWith(RECIPES, "mkdir -p raft").replace("team-a", bench.namespace);
  const lastsTwoYears = `openssl x509 -in raft/tls.crt -checkend ${729 * 24 * 3600}`;
  await bench.run(`cd ${kubeadm.pki}\n${save}${lastsTwoYears}`);
}

/** Returns the recipe's configuration, with the address and the folder of this machine. */
function recipeFor({ kubeadm, address }: Machine): ClusterConfiguration {
  const printed = /<<EOF\n([^]*)EOF\n/.exec(blockWith(RECIPES, "kubeadm init"))?.[1] ?? "";
  check(printed.includes("etcd.example.com:2379"), "the recipe has another address");
  return parse(
    printed
      .replace("etcd.example.com:2379", address)
      .replaceAll("/etc/kubernetes/pki", kubeadm.pki),
  );
}

function startApiServer(options: readonly string[]): Promise<KubeApiServer> {
  return KubeApiServer.start(apiServerProgram(), { address: null, files: {} }, options);
}

function storedConfiguration(server: KubeApiServer): Promise<object> {
  return waitFor("the ConfigMap kubeadm-config", WAIT_MAX_MS, async () => {
    const { body } = await server.call("GET", KUBEADM_CONFIG);
    const text = textAt(JSON.parse(body), "data", "ClusterConfiguration");
    check(text !== null, `the API server answered ${body}`);
    return parse(text);
  });
}
