import { type ChildProcess, spawn } from "node:child_process";
import { generateKeyPairSync } from "node:crypto";
import { once } from "node:events";
import { rm, writeFile } from "node:fs/promises";
import type { IncomingMessage } from "node:http";
import { request } from "node:https";
import { join } from "node:path";
import { text as readText } from "node:stream/consumers";
import { findTool } from "../../scripts/tools.mjs";
import { freePort } from "./free-port.ts";
import { poll } from "./poll.ts";
import { createTempFolder } from "./temp-folder.ts";

/** Everybody may do everything in this API server; it only shows that its store works. */
const TOKEN = "admin";
const LOG_PIECES_MAX = 50;

/** Returns the program that KUBE_APISERVER_BIN names, or else that of the test cluster. */
export function findKubeApiServer(): string | null {
  return process.env["KUBE_APISERVER_BIN"] ?? findTool("kube-apiserver");
}

export interface ApiAnswer {
  readonly status: number;
  readonly body: string;
}

/** Where it keeps its objects. The files are named as in a Secret; `tls.crt` may be missing. */
export interface ApiServerStore {
  /** With null, further arguments must name the store. */
  readonly address: string | null;
  readonly files: Readonly<Record<string, string>>;
}

export async function writeFiles(folder: string, files: ApiServerStore["files"]): Promise<void> {
  for (const [name, text] of Object.entries(files)) {
    await writeFile(join(folder, name), text, { mode: 0o600 });
  }
}

/** A real kube-apiserver on loopback, with the default `--etcd-prefix`. */
export class KubeApiServer implements AsyncDisposable {
  readonly #child: ChildProcess;
  readonly #folder: string;
  readonly #port: number;
  readonly #log: string[] = [];

  private constructor(child: ChildProcess, place: { folder: string; port: number }) {
    this.#child = child;
    this.#folder = place.folder;
    this.#port = place.port;
    child.stderr?.on("data", (text: Buffer) => {
      this.#log.push(text.toString());
      this.#log.splice(0, this.#log.length - LOG_PIECES_MAX);
    });
  }

  /** Resolves once the API server is ready. `args` override the usual options. */
  static async start(
    program: string,
    { address, files }: ApiServerStore,
    args: readonly string[] = [],
  ): Promise<KubeApiServer> {
    const folder = await createTempFolder("kube-apiserver-");
    const { privateKey } = generateKeyPairSync("rsa", { modulusLength: 2048 });
    const all = {
      ...files,
      "accounts.key": String(privateKey.export({ type: "pkcs1", format: "pem" })),
      "tokens.csv": `${TOKEN},admin,admin,system:masters\n`,
    };
    await writeFiles(folder, all);
    const port = await freePort();
    const child = spawn(
      program,
      [
        ...(address === null
          ? []
          : [`--etcd-servers=https://${address}`, `--etcd-cafile=${join(folder, "ca.crt")}`]),
        ...("tls.crt" in files
          ? [
              `--etcd-certfile=${join(folder, "tls.crt")}`,
              `--etcd-keyfile=${join(folder, "tls.key")}`,
            ]
          : []),
        "--bind-address=127.0.0.1",
        `--secure-port=${port}`,
        `--cert-dir=${folder}`,
        "--endpoint-reconciler-type=none",
        "--service-cluster-ip-range=10.0.0.0/24",
        "--service-account-issuer=https://kubernetes.default.svc",
        `--service-account-key-file=${join(folder, "accounts.key")}`,
        `--service-account-signing-key-file=${join(folder, "accounts.key")}`,
        `--token-auth-file=${join(folder, "tokens.csv")}`,
        "--authorization-mode=RBAC",
        "--disable-admission-plugins=ServiceAccount",
        ...args,
      ],
      { stdio: ["ignore", "ignore", "pipe"] },
    );
    const server = new KubeApiServer(child, { folder, port });
    try {
      await server.#untilReady();
    } catch (error) {
      await server[Symbol.asyncDispose]();
      throw error;
    }
    return server;
  }

  /** Replaces the files of the running process, as the kubelet does when a Secret changes. */
  updateFiles(files: ApiServerStore["files"]): Promise<void> {
    return writeFiles(this.#folder, files);
  }

  /** Writes a kubeconfig file for this API server, and returns its path. */
  async writeKubeconfig(): Promise<string> {
    const cluster = {
      server: `https://127.0.0.1:${this.#port}`,
      "certificate-authority": join(this.#folder, "apiserver.crt"),
    };
    const kubeconfig = JSON.stringify({
      clusters: [{ name: "test", cluster }],
      users: [{ name: "test", user: { token: TOKEN } }],
      contexts: [{ name: "test", context: { cluster: "test", user: "test" } }],
      "current-context": "test",
    });
    await writeFiles(this.#folder, { kubeconfig });
    return join(this.#folder, "kubeconfig");
  }

  async call(method: string, path: string, body?: object): Promise<ApiAnswer> {
    const response = await this.stream(method, path, body);
    return { status: response.statusCode ?? 0, body: await readText(response) };
  }

  /** Resolves when the response begins, so that the events of a watch can be read as they come. */
  stream(method: string, path: string, body?: object): Promise<IncomingMessage> {
    return new Promise((resolve, reject) => {
      const type = method === "PATCH" ? "application/merge-patch+json" : "application/json";
      const headers = { authorization: `Bearer ${TOKEN}`, "content-type": type };
      const target = { method, path, host: "127.0.0.1", port: this.#port, headers };
      // It signs its certificate itself, and this test is its only client.
      request({ ...target, rejectUnauthorized: false }, resolve)
        .once("error", reject)
        .end(body === undefined ? undefined : JSON.stringify(body));
    });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    if (this.#isRunning) {
      this.#child.kill("SIGKILL");
      await once(this.#child, "exit");
    }
    await rm(this.#folder, { recursive: true, force: true });
  }

  get #isRunning(): boolean {
    return this.#child.exitCode === null && this.#child.signalCode === null;
  }

  async #untilReady(): Promise<void> {
    const answers = async (path: string): Promise<boolean> =>
      (await this.call("GET", path).catch(() => null))?.status === 200;
    const explain = (): string => `; its log:\n${this.#log.join("")}`;
    const isReady = async (): Promise<boolean> => {
      if (!this.#isRunning) {
        throw new Error(`kube-apiserver has exited${explain()}`);
      }
      return (await answers("/readyz")) && (await answers("/api/v1/namespaces/default"));
    };
    await poll("kube-apiserver is ready", isReady, { explain });
  }
}
