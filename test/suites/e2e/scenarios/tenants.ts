import { X509Certificate } from "node:crypto";
import { DAY_MS } from "../../../../src/tls/expiry.ts";
import { CLIENT_PORT, HTTP_PORT, podName } from "../../../../src/operator/crd/names.ts";
import { textAt } from "../../../../src/utils/json.ts";
import { pageText } from "../../../support/fetch-page.ts";
import { type ApiAnswer, KubeApiServer } from "../../../support/kube-apiserver.ts";
import { type Block, readCommands } from "../../../support/manual.ts";
import { TcpProxy } from "../../../support/tcp-proxy.ts";
import { SecretClient } from "../../../support/secret-client.ts";
import { waitReady } from "../clients.ts";
import { checkSeparate, flood } from "../flooded-tenants.ts";
import { waitFor } from "../kubernetes.ts";
import { check, type Scenario, type ScenarioContext } from "../scenario.ts";
import { answering, inManualFolder, runManual } from "../manual-shell.ts";
import { runInShell } from "../shell.ts";
import { apiServerProgram, whyNoApiServer } from "../control-plane.ts";
import { PAGES } from "../manual-pages.ts";
import { putWith, secretOf } from "../user-secrets.ts";

const [PAGE, PLATFORMS_PAGE] = PAGES.tenants;
/** These names are those of the pages. */
const CLUSTER = { namespace: "databases", name: "shared" };
const TEAM = "team-a";
const READY_MAX_MS = 300_000;

export const TENANTS: Scenario = {
  name: "tenants: the page's commands, two API servers and a flood",
  unable: whyNoApiServer,
  run: async (context) => {
    try {
      await context.step(PAGE, () => followPage(context));
      await context.step(PLATFORMS_PAGE, () => followPlatforms(context));
      await shareCluster(context);
      await context.step("the keys of a deleted tenant are deleted", () => deleteRetained(context));
    } finally {
      const namespaces = [TEAM, CLUSTER.namespace];
      await context.kubernetes.try(["delete", "namespace", ...namespaces, "--timeout=120s"]);
    }
  },
};

export const TENANT_REVOCATION: Scenario = {
  name: "tenants: an API server recovers from a revocation without a restart",
  unable: whyNoApiServer,
  run: async (context) => {
    const { kubernetes, step } = context;
    const namespace = await context.createNamespace("revocation");
    const metadata = { namespace, name: "revoked" };
    const files = await step("a cluster with a tenant", async () => {
      const common = { apiVersion: "raft.crabmq.io/v1alpha1", metadata };
      await kubernetes.apply({ ...common, kind: "RaftCluster", spec: { replicas: 3 } });
      await kubernetes.apply({ ...common, kind: "RaftUser", spec: { clusterName: metadata.name } });
      await waitReady(context, metadata, READY_MAX_MS);
      return await secretOf(context, metadata.name, namespace);
    });
    const pod = await kubernetes.get("pod", { namespace, name: podName(metadata.name, 1) });
    const host = textAt(pod, "status", "podIP");
    check(host !== null, "the member has no address");
    const proxy = await TcpProxy.start(() => ({ host, port: CLIENT_PORT }));
    try {
      await using server = await step("an API server as that tenant", () =>
        KubeApiServer.start(apiServerProgram(), { address: proxy.address, files }),
      );
      await revokeAndRecover(context, server, metadata);
      console.log(`             it opened ${proxy.accepted} connections in all`);
      using old = new SecretClient(proxy.address, files);
      check((await old.put("a")) !== "OK", "the revoked certificate works again");
    } finally {
      await proxy.close();
    }
  },
};

async function revokeAndRecover(
  context: ScenarioContext,
  server: KubeApiServer,
  { namespace, name }: { readonly namespace: string; readonly name: string },
): Promise<void> {
  const { kubernetes, step } = context;
  const path = "/api/v1/namespaces/default/configmaps";
  const create = (generateName: string): Promise<ApiAnswer> =>
    server.call("POST", path, { metadata: { generateName } });
  const until = (call: () => Promise<ApiAnswer>, expected: RegExp): Promise<boolean> =>
    waitFor(`a response that matches ${expected}`, READY_MAX_MS, async () => {
      const { status, body } = await call();
      check(expected.test(`${status} ${body}`), `the API server answered ${status} ${body}`);
      return true;
    });
  await until(() => create("before-"), /^201/);
  const renewed = await step("its credentials are revoked, and its writes fail", async () => {
    const patch = ["--type=merge", "--patch", '{"spec": {"authentication": {"generation": 2}}}'];
    await kubernetes.kubectl(["patch", "raftuser", name, "--namespace", namespace, ...patch]);
    await until(() => create("during-"), /^5/);
    await until(() => server.call("GET", "/readyz"), /^500.*etcd failed/s);
    return await secretOf(context, name, namespace);
  });
  await step("with the new files, the same process writes, watches and is ready", async () => {
    await server.updateFiles(renewed);
    await until(() => create("later-"), /^201/);
    // Version 0 is served from the watch cache, which only a working watch keeps up to date.
    await until(() => server.call("GET", `${path}?resourceVersion=0`), /^200.*before-.*later-/s);
    await until(() => server.call("GET", "/readyz"), /^200/);
  });
}

function runBlocks(context: ScenarioContext, blocks: readonly Block[]): Promise<string> {
  const script = blocks.map(({ text }) => text).join("");
  return runInShell(context, { script, folder: context.root, namespace: "default" });
}

async function followPage(context: ScenarioContext): Promise<void> {
  const blocks = readCommands(PAGE, "kubernetes");
  const atLimit = blocks.findIndex(({ heading }) => heading === "A tenant has reached its limit");
  check(atLimit > 0, "the page has no commands for a tenant at its limit");
  await runBlocks(context, blocks.slice(0, atLimit));
  await waitReady(context, CLUSTER, READY_MAX_MS);
  // Lowering the limit is quicker than filling the page's 1Gi.
  const patch = ["--type=merge", "--patch", '{"spec": {"limits": {"storage": "1Ki"}}}'];
  await context.kubernetes.kubectl(["patch", "raftuser", "vc1", "--namespace", TEAM, ...patch]);
  const secret = await secretOf(context, "vc1", TEAM);
  const untilPutGets = (expected: string): Promise<boolean> =>
    waitFor(`a put to get "${expected}"`, READY_MAX_MS, async () => {
      const result = await putWith(context, CLUSTER, { secret, key: "a", value: "x".repeat(500) });
      check(result.includes(expected), result);
      return true;
    });
  await untilPutGets("database space exceeded");
  await runBlocks(context, blocks.slice(atLimit));
  await untilPutGets("OK");
}

async function deleteRetained(context: ScenarioContext): Promise<void> {
  await context.kubernetes.kubectl(["delete", "raftuser", "vc1", "--namespace", TEAM]);
  await inManualFolder(context, async (folder) => {
    const run = (script: string) => runManual(context, { ...CLUSTER, script, folder });
    const before = await run(answering(PAGE, "tenant delete", ["yes"]));
    check(/team-a\/vc1\/ +retained/.test(before), before);
    const after = await run(`kubectl raft tenant list --cluster ${CLUSTER.name}`);
    check(after.includes("vc2") && !after.includes("vc1"), after);
  });
}

async function followPlatforms(context: ScenarioContext): Promise<void> {
  await runBlocks(context, readCommands(PLATFORMS_PAGE, "kubernetes"));
  // Neither vCluster nor Kamaji is installed here: at least the files that they name exist.
  const recipes = readCommands(PLATFORMS_PAGE, "nobody");
  const [vcluster, kamaji] = ["vCluster", "Kamaji"].map(
    (platform) => recipes.find(({ heading }) => heading === platform)?.text,
  );
  for (const { names, namespace, name } of [
    { names: vcluster?.match(/(?<=File: \/etcd\/)[\w.]+/g), namespace: TEAM, name: "vc1" },
    { names: kamaji?.match(/(?<=keyPath: )[\w.]+/g), namespace: CLUSTER.namespace, name: "kamaji" },
  ]) {
    const keys = Object.keys(await secretOf(context, name, namespace));
    check(names?.every((key) => keys.includes(key)) === true, `${name} has only ${keys.join()}`);
  }
  const { validTo } = new X509Certificate((await secretOf(context, "vc1", TEAM))["tls.crt"] ?? "");
  check(Date.parse(validTo) > Date.now() + 729 * DAY_MS, `vCluster's certificate ends ${validTo}`);
  const where = { namespace: CLUSTER.namespace, name: "kamaji" };
  await context.kubernetes.kubectl(["delete", "raft", where.name, "--namespace", where.namespace]);
}

async function shareCluster(context: ScenarioContext): Promise<void> {
  const { kubernetes, step } = context;
  const pod = await kubernetes.get("pod", { ...CLUSTER, name: podName(CLUSTER.name, 0) });
  const host = textAt(pod, "status", "podIP") ?? "";
  // The members' certificate is for 127.0.0.1 too.
  const proxy = await TcpProxy.start(() => ({ host, port: CLIENT_PORT }));
  const { address } = proxy;
  const start = async (name: string): Promise<KubeApiServer> =>
    KubeApiServer.start(apiServerProgram(), {
      address,
      files: await secretOf(context, name, TEAM),
    });
  try {
    await createUser(context, "vc2", {});
    await createUser(context, "flood", {
      authentication: { type: "Password" },
      limits: { storage: "1Mi", callsPerSecond: 100 },
      secret: { copies: { login: "username" } },
    });
    await using first = await step("an API server as a tenant", () => start("vc1"));
    await using second = await step("another, with the same --etcd-prefix", () => start("vc2"));
    const servers = [first, second];
    await step("each sees only its own objects", () => checkSeparate(servers));
    await step("top shows the resource types of one tenant", async () => {
      const script = `kubectl raft top ${CLUSTER.name} --tenant ${TEAM}/vc1`;
      const table = await inManualFolder(context, (folder) =>
        runManual(context, { ...CLUSTER, script, folder }),
      );
      check(/vc1 +\/registry\/clusterroles\//.test(table) && !table.includes("vc2"), table);
    });
    using client = new SecretClient(address, await secretOf(context, "flood", TEAM));
    await step("a third tenant floods the store, and only it is delayed or refused", async () => {
      const user = await kubernetes.get("raftuser", { namespace: TEAM, name: "flood" });
      const metricsID = textAt(user, "status", "metricsID");
      check(
        metricsID !== null && !metricsID.includes("flood"),
        `its id in the metrics is ${metricsID}`,
      );
      const answers = await flood({
        servers,
        flooder: { client, metricsID },
        metrics: async () => pageText(`http://${host}:${HTTP_PORT}/metrics`),
      });
      console.log(`             it was answered ${JSON.stringify(Object.fromEntries(answers))}`);
    });
    await step("a copy that the spec no longer names leaves the Secret", async () => {
      const patch = ["--type=merge", "--patch", '{"spec": {"secret": null}}'];
      await kubernetes.kubectl(["patch", "raftuser", "flood", "--namespace", TEAM, ...patch]);
      check(!("login" in (await secretOf(context, "flood", TEAM))), "the copy is still there");
    });
    await step("a deleted Secret comes back, and its API server goes on", async () => {
      await kubernetes.kubectl(["delete", "secret", "vc2", "--namespace", TEAM]);
      await secretOf(context, "vc2", TEAM);
      const { status, body } = await second.call(
        "DELETE",
        "/api/v1/namespaces/default/configmaps/same",
      );
      check(status === 200, `it answered ${body}`);
    });
    await step("a deleted user is refused, and its Secret goes", async () => {
      await kubernetes.kubectl(["delete", "raftuser", "flood", "--namespace", TEAM]);
      await waitFor("the refusal", READY_MAX_MS, () => client.keys().then(() => null, String));
      await kubernetes.kubectl(["wait", "--for=delete", "secret/flood", "--namespace", TEAM]);
    });
  } finally {
    await proxy.close();
  }
}

async function createUser(context: ScenarioContext, name: string, spec: object): Promise<void> {
  await context.kubernetes.apply({
    apiVersion: "raft.crabmq.io/v1alpha1",
    kind: "RaftUser",
    metadata: { name, namespace: TEAM },
    spec: { clusterName: CLUSTER.name, clusterNamespace: CLUSTER.namespace, ...spec },
  });
}
