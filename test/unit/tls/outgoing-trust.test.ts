import { once } from "node:events";
import { rm, writeFile } from "node:fs/promises";
import type { IncomingMessage } from "node:http";
import { createServer, get } from "node:https";
import { type AddressInfo, connect, type Server, type Socket } from "node:net";
import { join } from "node:path";
import { pipeline } from "node:stream";
import tls from "node:tls";
import { afterAll, describe, expect, it, onTestFinished, vi } from "vitest";
import { BucketNetwork } from "../../../src/backup/buckets/bucket-network.ts";
import { forwardPort } from "../../../src/cli/raftctl/clusters/port-forward.ts";
import type { KubeConfig } from "../../../src/operator/kube-runtime/client-node.ts";
import { loadClusterConfig } from "../../../src/operator/kube-runtime/cluster-config.ts";
import { ClientNodeTransport } from "../../../src/operator/kube-runtime/kube-transport.ts";
import { createClientContext, keepClientContext } from "../../../src/tls/client-context.ts";
import { SystemClock } from "../../../src/utils/clock.ts";
import { HttpProxy } from "../../support/http-proxy.ts";
import { createTempFolder } from "../../support/temp-folder.ts";
import { TestCa } from "../../support/test-certificates.ts";

const HAS_SYSTEM_STORE = "getCACertificates" in tls;
const folder = await createTempFolder("trust-");
afterAll(() => rm(folder, { recursive: true }));

// No client has the roots of these CAs.
const [given, system, extra, stranger] = await Promise.all([
  TestCa.createIntermediate("given"),
  TestCa.createIntermediate("system"),
  TestCa.createIntermediate("extra"),
  TestCa.createIntermediate("stranger"),
]);

async function write(name: string, content: string | Buffer): Promise<string> {
  await writeFile(join(folder, name), content);
  return join(folder, name);
}

const asPowerShell = (text: string): Buffer => Buffer.from(`\uFEFF${text}`, "utf16le");
const givenFile = await write("given.crt", asPowerShell(given.certificate));
// A process reads the machine's CAs only once, so this file runs in a process of its own.
process.env["SSL_CERT_FILE"] = await write("system.crt", system.certificate);
process.env["NODE_EXTRA_CA_CERTS"] = await write("extra.crt", asPowerShell(extra.certificate));

async function listen(server: Server): Promise<number> {
  const sockets = new Set<Socket>();
  server.on("connection", (socket) => sockets.add(socket)).listen(0, "127.0.0.1");
  await once(server, "listening");
  onTestFinished(() => {
    sockets.forEach((socket) => socket.destroy());
    server.close();
  });
  return (server.address() as AddressInfo).port;
}

async function pairOf(signer: TestCa): Promise<{ readonly cert: string; readonly key: string }> {
  const { certificate, key } = await signer.issue({ dns: ["server.test", "localhost"] });
  return { cert: certificate + signer.certificate, key };
}

/** Starts a server that answers every request with status 404. */
async function serverOf(signer: TestCa): Promise<number> {
  return await listen(
    createServer(await pairOf(signer), (_request, response) => response.writeHead(404).end()),
  );
}

const ROUTES = ["directly", "through a proxy", "through a proxy with TLS"] as const;

/** Returns the proxy's URL, or undefined for a direct connection. */
async function proxyFor(route: (typeof ROUTES)[number]): Promise<string | undefined> {
  if (route === "directly") {
    return undefined;
  }
  const proxy = await HttpProxy.start();
  onTestFinished(() => proxy[Symbol.asyncDispose]());
  if (route === "through a proxy") {
    return proxy.url;
  }
  const front = tls.createServer(await pairOf(extra), (socket) => {
    const plain = connect(Number(new URL(proxy.url).port), "127.0.0.1");
    pipeline(socket, plain, socket, () => socket.destroy());
  });
  return `https://localhost:${await listen(front)}`;
}

interface Target {
  readonly url: string;
  readonly proxy: string | undefined;
  readonly caFile: string | undefined;
}

async function kubeConfigOf({ url, proxy, caFile }: Target): Promise<KubeConfig> {
  const cluster = { server: url, "certificate-authority": caFile, "proxy-url": proxy };
  const content = {
    clusters: [{ name: "a", cluster }],
    contexts: [{ name: "a", context: { cluster: "a" } }],
    "current-context": "a",
  };
  const kubeconfig = await write("kubeconfig", asPowerShell(JSON.stringify(content)));
  return loadClusterConfig({ kubeconfig }, {}).config;
}

/** Each client resolves if the server has responded, and rejects with the reason otherwise. */
const CLIENTS = {
  async "a bucket"({ url, proxy, caFile }: Target): Promise<void> {
    const network = new BucketNetwork({ HTTPS_PROXY: proxy });
    onTestFinished(() => network[Symbol.dispose]());
    if (caFile !== undefined) {
      network.trustOnly({ path: caFile, setting: "AWS_CA_BUNDLE" });
    }
    const [response] = await once(get(url, { agent: network.https }), "response");
    (response as IncomingMessage).resume();
  },
  async "the API server"(target: Target): Promise<void> {
    const config = await kubeConfigOf(target);
    const transport = new ClientNodeTransport({ config, clock: new SystemClock() });
    onTestFinished(() => transport.close());
    const sent = transport.send({ method: "GET", url: "/api" }, new AbortController().signal);
    const response = await sent.catch((error: Error) => Promise.reject(error.cause ?? error));
    await response.text();
  },
  async "a port-forward"(target: Target): Promise<void> {
    const config = await kubeConfigOf(target);
    const sentence = await new Promise<string>((failed, reject) => {
      forwardPort({ namespace: "a", podName: "p", port: 1 }, { config, failed }).then(
        (address) => connect(Number(address.split(":")[1]), "127.0.0.1").on("error", reject),
        reject,
      );
    });
    if (sentence !== "there is no pod p") {
      throw new Error(sentence);
    }
  },
};

const UNTRUSTED = /unable to get local issuer certificate/;

describe.each(Object.entries(CLIENTS))("the connection to %s", (_name, client) => {
  describe.each(ROUTES)("%s", (route) => {
    async function reach(signer: TestCa, caFile?: string): Promise<void> {
      const proxy = await proxyFor(route);
      const host = proxy === undefined ? "127.0.0.1" : "server.test";
      await client({ url: `https://${host}:${await serverOf(signer)}`, proxy, caFile });
    }

    it("trusts a given intermediate CA instead of the system's CAs", async () => {
      await reach(given, givenFile);

      await expect(reach(system, givenFile)).rejects.toThrow(UNTRUSTED);
    });

    it("trusts the machine's CAs if none is given", async () => {
      await reach(extra);
      await (HAS_SYSTEM_STORE ? reach(system) : expect(reach(system)).rejects.toThrow(UNTRUSTED));

      await expect(reach(stranger)).rejects.toThrow(UNTRUSTED);
    });
  });
});

it("counts NODE_EXTRA_CA_CERTS beside a bucket's bundle, but not beside a kubeconfig's CA", async () => {
  const url = `https://127.0.0.1:${await serverOf(extra)}`;
  const target = { url, proxy: undefined, caFile: givenFile };

  await CLIENTS["a bucket"](target);
  await expect(CLIENTS["the API server"](target)).rejects.toThrow(UNTRUSTED);
});

it.each([
  ["missing.crt", "cannot be read: ENOENT"],
  ["note.txt", "has no PEM"],
])("names the setting of a bucket's bundle %s", async (name, why) => {
  await write("note.txt", "hello");
  const path = join(folder, name);

  expect(() => new BucketNetwork({}).trustOnly({ path, setting: "AWS_CA_BUNDLE" })).toThrow(
    `the file ${path} of AWS_CA_BUNDLE ${why}`,
  );
});

it("lets a client of members trust the machine's CAs", async () => {
  const port = await serverOf(HAS_SYSTEM_STORE ? system : extra);

  const socket = tls.connect({ host: "127.0.0.1", port, secureContext: createClientContext({}) });
  onTestFinished(() => void socket.destroy());
  await once(socket, "secureConnect");

  expect(socket.authorized).toBe(true);
});

it("keeps a context until its CA is replaced or expires", () => {
  const kept = keepClientContext();
  const contextOf = ({ certificate }: TestCa): tls.SecureContext =>
    kept({ ca: { name: "ca.crt", bytes: Buffer.from(certificate) } });
  const first = contextOf(given);
  expect(contextOf(given)).toBe(first);

  const second = contextOf(stranger);
  expect(second).not.toBe(first);

  vi.useFakeTimers({ now: Date.parse("2999-01-01"), toFake: ["Date"] });
  onTestFinished(() => void vi.useRealTimers());
  expect(contextOf(stranger)).not.toBe(second);
});
