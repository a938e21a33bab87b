import { chmod, mkdir, readFile, rm, writeFile } from "node:fs/promises";
import { createServer, type IncomingMessage, type Server } from "node:http";
import { createServer as createSecureServer, type Server as SecureServer } from "node:https";
import { delimiter, join } from "node:path";
import { KubeConfig } from "@kubernetes/client-node";
import { beforeEach, describe, expect, it, onTestFinished } from "vitest";
import {
  type ClusterChoice,
  type ClusterConfig,
  loadClusterConfig,
  podNamespaceOf,
} from "../../../../src/operator/kube-runtime/cluster-config.ts";
import { ClientNodeTransport } from "../../../../src/operator/kube-runtime/kube-transport.ts";
import { SystemClock } from "../../../../src/utils/clock.ts";
import { TestCa } from "../../../support/test-certificates.ts";
import { createTempFolder } from "../../../support/temp-folder.ts";

const ACCOUNT = "var/run/secrets/kubernetes.io/serviceaccount";
const SIGNAL = new AbortController().signal;
const authority = await TestCa.create("API server");
let folder = "";

beforeEach(async () => {
  folder = await createTempFolder("kubeconfig-");
  onTestFinished(() => rm(folder, { recursive: true }));
});

async function write(name: string, content: string): Promise<string> {
  await writeFile(join(folder, name), content);
  return join(folder, name);
}

/** A kubeconfig with one context, cluster and user of the same name. */
function kubeconfig(
  name: string,
  { server = `https://${name}:6443`, cluster = "", user = "token: t", top = "" } = {},
): string {
  return `${top}
clusters: [{name: ${name}, cluster: {server: "${server}"${cluster}}}]
users: [{name: ${name}, user: {${user}}}]
contexts: [{name: ${name}, context: {cluster: ${name}, user: ${name}, namespace: in-${name}}}]
current-context: ${name}
`;
}

function load(files: readonly string[], choice: ClusterChoice = {}, more = {}): ClusterConfig {
  return loadClusterConfig(choice, { KUBECONFIG: files.join(delimiter), HOME: folder, ...more });
}

async function listen(server: Server | SecureServer): Promise<string> {
  await new Promise<void>((resolve) => {
    server.listen(0, "127.0.0.1", resolve);
  });
  onTestFinished(() => {
    server.closeAllConnections();
    server.close();
  });
  const address = server.address();
  return `127.0.0.1:${typeof address === "object" ? address?.port : ""}`;
}

/** An API server that knows its users by the header. `at` is for the cluster's entry. */
async function apiServer(
  isKnown: (authorization: string | undefined) => boolean = () => true,
): Promise<{
  readonly at: { readonly server: string; readonly cluster: string };
  readonly requests: IncomingMessage[];
}> {
  const requests: IncomingMessage[] = [];
  const { certificate: cert, key } = await authority.issue();
  const server = createSecureServer({ cert, key }, (request, response) => {
    requests.push(request);
    response.writeHead(isKnown(request.headers.authorization) ? 200 : 401).end("{}");
  });
  const trusted = Buffer.from(authority.certificate).toString("base64");
  return {
    at: {
      server: `https://${await listen(server)}`,
      cluster: `, certificate-authority-data: ${trusted}`,
    },
    requests,
  };
}

function transportOf({ config }: ClusterConfig): ClientNodeTransport {
  const transport = new ClientNodeTransport({ config, clock: new SystemClock() });
  onTestFinished(() => transport.close());
  return transport;
}

async function statusOf(transport: ClientNodeTransport): Promise<number> {
  const response = await transport.send({ method: "GET", url: "/api" }, SIGNAL);
  await response.text();
  return response.status;
}

/** A credential plugin that counts how often it was run in its token. */
async function plugin(script: string): Promise<void> {
  await write(
    "login",
    `#!/bin/sh
echo run >> "$(dirname "$0")/runs"
runs=$(wc -l < "$(dirname "$0")/runs" | tr -d " ")
${script}
`,
  );
  await chmod(join(folder, "login"), 0o700);
}

const PRINT_TOKEN = `echo '{"status": {"token": "run-'$runs'"}}'`;

it("knows the operator's namespace only from a pod's ServiceAccount", async () => {
  await mkdir(join(folder, ACCOUNT), { recursive: true });
  await writeFile(join(folder, ACCOUNT, "namespace"), "raft-system");
  const inPod = new KubeConfig();
  inPod.loadFromCluster(`${folder}/`);

  expect(podNamespaceOf(inPod)).toBe("raft-system");
  expect(podNamespaceOf(load([await write("a", kubeconfig("a"))]).config)).toBeNull();
});

describe("several files in KUBECONFIG, as with kubectl", () => {
  it("takes the context of the first one that has one, and skips a missing file", async () => {
    const none = await write("none", "clusters: []\n");
    const first = await write("first", kubeconfig("first"));
    const second = await write("second", kubeconfig("second"));

    const { config, namespace } = load(["", join(folder, "missing"), none, first, second]);

    expect([config.getCurrentContext(), namespace]).toEqual(["first", "in-first"]);
    expect(config.getCurrentCluster()?.server).toBe("https://first:6443");
    const other = load([first, second], { context: "second" });
    expect(other.config.getCurrentCluster()?.server).toBe("https://second:6443");
  });

  it("uses the whole entry of the first file that has the name", async () => {
    const first = await write("first", kubeconfig("same"));
    const second = await write("second", kubeconfig("same", { server: "https://wrong:1" }));

    const { config } = load([first, second]);

    expect(config.getCurrentCluster()?.server).toBe("https://same:6443");
  });

  it("resolves paths from the folder of their file, and takes data before files", async () => {
    await mkdir(join(folder, "sub"));
    const cluster = ", certificate-authority: ca.crt";
    const user = "client-certificate: ../a.crt, client-key: a.key, client-key-data: aGk=";
    const file = await write("sub/config", kubeconfig("a", { cluster, user }));

    const { config } = load([file]);

    expect(config.getCurrentCluster()).toMatchObject({ caFile: join(folder, "sub/ca.crt") });
    expect(config.getCurrentUser()).toMatchObject({
      certFile: join(folder, "a.crt"),
      keyFile: undefined,
      keyData: "aGk=",
    });
  });
});

describe("a kubeconfig that cannot be used", () => {
  it.each([
    [
      "clusters: [{name: a, cluster: {}}, {name: a, cluster: {}}]",
      'clusters has the name "a" twice',
    ],
    ["clusters: 1", "clusters must be a list"],
    ["users: [{user: {}}]", "users[0] must have a name"],
    ["current-context: [a]", "current-context must be a string"],
    ["{", "Flow map"],
    ["text", "it must be an object"],
    ["current-context: gone", 'no context "gone"'],
    ["contexts: [{name: a, context: {cluster: b}}]\ncurrent-context: a", "names no cluster"],
    ["", "no current-context is set in"],
  ])("%j is refused", async (content, sentence) => {
    const file = await write("config", content);

    expect(() => load([file])).toThrow(sentence);
  });

  it("is named, also if --kubeconfig names no file", () => {
    const missing = join(folder, "missing");

    expect(() => load([], { kubeconfig: missing })).toThrow(`the kubeconfig ${missing} cannot`);
    expect(() => load([missing])).toThrow(
      `no Kubernetes cluster to work on: there is no ${missing}`,
    );
  });
});

describe("the user", () => {
  it("has the token that is in the file now", async () => {
    const { at, requests } = await apiServer();
    await write("token", "old\n");
    const file = await write("config", kubeconfig("a", { ...at, user: "tokenFile: token" }));
    const transport = transportOf(load([file]));

    await statusOf(transport);
    await write("token", "new\n");
    await statusOf(transport);

    expect(requests.map(({ headers }) => headers.authorization)).toEqual([
      "Bearer old",
      "Bearer new",
    ]);
  });

  it("sends no credentials in plaintext", async () => {
    const requests: IncomingMessage[] = [];
    const server = createServer((request, response) => {
      requests.push(request);
      response.end("{}");
    });
    const at = { server: `http://${await listen(server)}`, user: "token: secret, as: ann" };

    await statusOf(transportOf(load([await write("config", kubeconfig("a", at))])));

    expect(requests[0]?.headers.authorization).toBeUndefined();
    expect(requests[0]?.headers["impersonate-user"]).toBe("ann");
  });

  it("is impersonated with the groups of the kubeconfig", async () => {
    const { at, requests } = await apiServer();
    const user = "token: t, as: eve, as-uid: '7', as-groups: [admins], as-user-extra: {why: [x]}";
    const file = await write("config", kubeconfig("a", { ...at, user }));

    await statusOf(transportOf(load([file], { as: "ann" })));

    expect(requests[0]?.headers).toMatchObject({
      authorization: "Bearer t",
      "impersonate-user": "ann",
      "impersonate-uid": "7",
      "impersonate-group": "admins",
      "impersonate-extra-why": "x",
    });
  });

  it("gets a new credential from its plugin once the API server refuses the old one", async () => {
    let known = "Bearer run-1";
    const { at, requests } = await apiServer((authorization) => authorization === known);
    await plugin(PRINT_TOKEN);
    const user = "exec: {command: ./login, args: [a]}";
    const file = await write("config", kubeconfig("a", { ...at, user }));
    const transport = transportOf(load([file]));

    expect(await Promise.all([statusOf(transport), statusOf(transport)])).toEqual([200, 200]);
    known = "Bearer run-2";
    expect(await statusOf(transport)).toBe(200);
    known = "nobody";
    expect(await statusOf(transport)).toBe(401);

    expect(requests.map(({ headers }) => headers.authorization?.slice(-5))).toEqual([
      "run-1",
      "run-1",
      "run-1",
      "run-2",
      "run-2",
      "run-3",
    ]);
  });

  it("gets a new credential when the old one expires", async () => {
    const { at, requests } = await apiServer();
    await plugin(
      `echo '{"status": {"token": "'$runs'", "expirationTimestamp": "2020-01-01T00:00:00Z"}}'`,
    );
    const user = "exec: {command: ./login}";
    const transport = transportOf(load([await write("config", kubeconfig("a", { ...at, user }))]));

    await statusOf(transport);
    await statusOf(transport);

    expect(requests.map(({ headers }) => headers.authorization)).toEqual(["Bearer 1", "Bearer 2"]);
  });

  it("tells its plugin about the cluster", async () => {
    const { at } = await apiServer();
    await plugin(`echo "$KUBERNETES_EXEC_INFO $MORE" > "$(dirname "$0")/info"\n${PRINT_TOKEN}`);
    const settings = "{name: client.authentication.k8s.io/exec, extension: {realm: r}}";
    const file = await write(
      "config",
      kubeconfig("a", {
        ...at,
        cluster: `${at.cluster}, extensions: [${settings}]`,
        user: "exec: {command: ./login, apiVersion: client.authentication.k8s.io/v1beta1, provideClusterInfo: true, env: [{name: MORE, value: more}]}",
      }),
    );

    await statusOf(transportOf(load([file])));

    const info = await readFile(join(folder, "info"), "utf8");
    expect(info.trim().endsWith(" more")).toBe(true);
    expect(JSON.parse(info.trim().slice(0, -" more".length))).toMatchObject({
      apiVersion: "client.authentication.k8s.io/v1beta1",
      kind: "ExecCredential",
      spec: { interactive: false, cluster: { server: at.server, config: { realm: "r" } } },
    });
  });

  it.each([
    ["exit 3", "login has ended with exit code 3"],
    ["echo hello", "login has not printed JSON"],
    [`echo '{"status": {}}'`, "login has printed neither a token nor a certificate"],
  ])("is told what is wrong with the plugin %j", async (script, sentence) => {
    await plugin(script);
    const user = "exec: {command: ./login}";
    const file = await write("config", kubeconfig("a", { server: "https://127.0.0.1:1", user }));

    await expect(statusOf(transportOf(load([file])))).rejects.toThrow(sentence);
  });

  it("is told how to install a plugin that is missing", async () => {
    const user = "exec: {command: ./gone, installHint: get it from the shop}";
    const file = await write("config", kubeconfig("a", { server: "https://127.0.0.1:1", user }));

    await expect(statusOf(transportOf(load([file])))).rejects.toThrow(
      "gone was not found: get it from the shop",
    );
  });
});

describe("a proxy", () => {
  it("of the environment is asked for the API server", async () => {
    const asked: string[] = [];
    const proxy = createServer();
    proxy.on("connect", (request, socket) => {
      asked.push(request.url ?? "");
      socket.end("HTTP/1.1 502 Bad Gateway\r\n\r\n");
    });
    const file = await write("config", kubeconfig("a", { server: "https://api.invalid:6443" }));
    const environment = { HTTPS_PROXY: await listen(proxy) };

    await expect(statusOf(transportOf(load([file], {}, environment)))).rejects.toThrow();

    expect(asked).toEqual(["api.invalid:6443"]);
  });

  it("of the cluster's entry goes before that of the environment", async () => {
    const cluster = ", proxy-url: http://own:1";
    const file = await write("config", kubeconfig("a", { cluster }));

    const { config } = load([file], {}, { HTTPS_PROXY: "http://other:1", NO_PROXY: "*" });

    expect(config.getCurrentCluster()?.proxyUrl).toBe("http://own:1");
  });
});
