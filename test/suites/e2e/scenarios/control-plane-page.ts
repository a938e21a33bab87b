import { readFileSync } from "node:fs";
import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { parse, parseAllDocuments } from "yaml";
import { CLIENT_PORT, podName } from "../../../../src/operator/crd/names.ts";
import { rfc3339 } from "../../../../src/operator/crd/rfc3339.ts";
import { textAt } from "../../../../src/utils/json.ts";
import { KubeApiServer } from "../../../support/kube-apiserver.ts";
import { readBlocks } from "../../../support/manual.ts";
import type { S3Server } from "../../../support/s3-server.ts";
import { TcpProxy } from "../../../support/tcp-proxy.ts";
import { untilArchive } from "../archives.ts";
import { withS3Server } from "../backups.ts";
import { apiServerProgram, whyNoApiServer } from "../control-plane.ts";
import { waitFor } from "../kubernetes.ts";
import { inManualFolder, runManual } from "../manual-shell.ts";
import { goToProduction, unableToGoToProduction } from "../production-page.ts";
import { check, type Scenario, type ScenarioContext } from "../scenario.ts";
import { secretOf } from "../user-secrets.ts";

const PAGE = "docs/operating/control-plane.md";
const CONFIG_MAPS = "/api/v1/namespaces/default/configmaps";
const WAIT_MAX_MS = 180_000;
/** A continuous backup notes the time about once a second. */
const APART_MS = 3000;

export const CONTROL_PLANE_PAGE: Scenario = {
  name: "the core path ends with a control plane, which is restored to an earlier time",
  unable: (context) => whyNoApiServer(context) ?? unableToGoToProduction(context),
  run: (context) =>
    withS3Server(context, (server) =>
      inManualFolder(context, (folder) => followPage(context, server, folder)),
    ),
};

async function followPage(
  context: ScenarioContext,
  server: S3Server,
  folder: string,
): Promise<void> {
  const { step, kubernetes } = context;
  const namespace = await context.createNamespace("store");
  const team = await context.createNamespace("team");
  const cluster = { namespace, name: "prod" };
  const run = (printed: string): Promise<string> => {
    const script = printed.replaceAll(/\bdatabases\b/g, namespace).replaceAll("team-a", team);
    return runManual(context, { script, folder, namespace, cwd: folder });
  };
  const [settings, tenant] = readBlocks(PAGE);
  check(settings !== undefined && tenant !== undefined, `${PAGE} lacks its manifests`);

  await goToProduction(context, server, { folder, namespace });
  const files = await step("the namespace is admitted, and the tenant is created", async () => {
    await changeSpec(join(folder, "production.yaml"), settings.text);
    await run(`kubectl apply --filename production.yaml\n${commandWith("label namespace")}`);
    await run(`kubectl apply --filename - <<EOF\n${tenant.text}EOF\n${commandWith("wait")}`);
    return await secretOf(context, "vc1", team);
  });
  const endpoint = `https://prod-client.${namespace}.svc:${CLIENT_PORT}`;
  check(files["endpoint"] === endpoint, `the Secret's endpoint is ${files["endpoint"]}`);
  const pod = await kubernetes.get("pod", { namespace, name: podName(cluster.name, 0) });
  const host = textAt(pod, "status", "podIP");
  check(host !== null, "the member has no address");

  // The members' certificate is for 127.0.0.1 too.
  const proxy = await TcpProxy.start(() => ({ host, port: CLIENT_PORT }));
  const start = (): Promise<KubeApiServer> =>
    KubeApiServer.start(apiServerProgram(), { address: proxy.address, files });
  try {
    const time = await step("an API server stores its objects there", async () => {
      await using apiServer = await start();
      const { body } = await apiServer.call("GET", "/readyz/etcd");
      check(body === "ok", `/readyz/etcd answered ${body}`);
      const between = await writeTwice(apiServer);
      await waitFor("the tenant's bytes to rise", WAIT_MAX_MS, async () => {
        const [heads = "", cells = ""] = (await run(commandWith("get raftuser"))).split("\n");
        check(/^[1-9]/.test(cells.slice(heads.indexOf("BYTES"))), `${heads}\n${cells}`);
        return true;
      });
      return between;
    });
    await step("the tenant is restored to the time between two objects", async () => {
      const { folder: url = "" } = await untilArchive(
        { context, cluster },
        time,
        ({ recoverableUntil = "" }) => Date.parse(recoverableUntil) > Date.parse(time),
      );
      const variables = { ...server.environment, AWS_ENDPOINT_URL: server.endpoint };
      const exports = Object.entries(variables).map((one) => `export ${one.join("=")}`);
      const restore = commandWith("raft tenant restore").replace("FOLDER", url);
      await run([...exports, `${restore.replace("TIME", time)} --yes`].join("\n"));
    });
    await step("the API server starts again, and has only the earlier object", async () => {
      await using apiServer = await start();
      const { body } = await apiServer.call("GET", CONFIG_MAPS);
      check(body.includes('"earlier"') && !body.includes('"later"'), `it listed ${body}`);
      await create(apiServer, "later");
    });
  } finally {
    await proxy.close();
  }
}

/** Returns the command within the page's prose that begins with `kubectl` and these words. */
function commandWith(words: string): string {
  const command = readFileSync(PAGE, "utf8").match(`\`(kubectl ${words} [^\`]+)\``)?.[1];
  check(command !== undefined, `${PAGE} has no command kubectl ${words}`);
  return command;
}

async function changeSpec(file: string, settings: string): Promise<void> {
  const [cluster, ...others] = parseAllDocuments(await readFile(file, "utf8"));
  const { auth, networkPolicy } = parse(settings).spec;
  cluster?.setIn(["spec", "auth"], auth);
  cluster?.setIn(["spec", "networkPolicy", "clients"], networkPolicy.clients);
  await writeFile(file, [cluster, ...others].map(String).join(""));
}

/** Creates the objects `earlier` and `later`, and returns a time between them. */
async function writeTwice(apiServer: KubeApiServer): Promise<string> {
  await create(apiServer, "earlier");
  await sleep(APART_MS);
  const time = rfc3339(Date.now());
  await sleep(APART_MS);
  await create(apiServer, "later");
  return time;
}

async function create(apiServer: KubeApiServer, name: string): Promise<void> {
  await waitFor(`the ConfigMap ${name}`, WAIT_MAX_MS, async () => {
    // The API server creates the namespace `default` a moment after it has become ready.
    const { status, body } = await apiServer.call("POST", CONFIG_MAPS, { metadata: { name } });
    check(status === 201, `the API server answered ${status} ${body}`);
    return true;
  });
}
