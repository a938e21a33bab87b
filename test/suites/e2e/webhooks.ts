import { type ChildProcess, spawn } from "node:child_process";
import { readFile, rm } from "node:fs/promises";
import { join } from "node:path";
import type { ClusterRef } from "./clients.ts";
import { mustRun, runCommand } from "./command.ts";
import { waitFor } from "./kubernetes.ts";
import { check, type ScenarioContext } from "./scenario.ts";
import { createTempFolder } from "../../support/temp-folder.ts";

const PROGRAM = "test/suites/e2e/pod-programs/webhook.ts";
const PORT = 9443;
/** The longest that Kubernetes waits for one webhook. */
const TIMEOUT_SECONDS = 30;

/** Null if certificates can be made here, else the reason why not. */
export async function unableToCertify(): Promise<string | null> {
  const found = await runCommand({ program: "openssl", args: ["version"] }).catch(() => null);
  return found?.code === 0 ? null : "there is no openssl here, which makes a webhook's certificate";
}

interface Question {
  readonly apiGroup: string;
  /** In the plural. */
  readonly resource: string;
  /** Only about objects with one of these values of a label. */
  readonly label?: { readonly key: string; readonly values: readonly string[] };
}

/**
 * Mutating webhooks for new objects of a namespace, which are asked one after the other. They are
 * served by one of a cluster's pods, which the API server can reach.
 */
export class Webhooks implements AsyncDisposable {
  readonly #context: ScenarioContext;
  readonly #namespace: string;
  readonly #server: WebhookServer;

  private constructor(context: ScenarioContext, namespace: string, server: WebhookServer) {
    this.#context = context;
    this.#namespace = namespace;
    this.#server = server;
  }

  static async start(
    context: ScenarioContext,
    where: {
      readonly host: ClusterRef & { readonly pod: string };
      readonly question: Question;
      readonly count?: number;
      readonly delayMs?: number;
      /** The answer's JSON Patch. */
      readonly patch?: readonly unknown[];
    },
  ): Promise<Webhooks> {
    const { kubernetes } = context;
    const { host, question, count = 1, delayMs = 0, patch = [] } = where;
    const { apiGroup, resource, label } = question;
    const { namespace } = host;
    const pod = await kubernetes.get<{ readonly status: { readonly podIP?: string } }>("pod", {
      namespace,
      name: host.pod,
    });
    const address = pod?.status.podIP;
    check(address !== undefined, `${host.pod} has no address`);
    const { certificate, key } = await certify(address);
    const server = await serve(context, host, {
      DELAY_MS: String(delayMs),
      PATCH: JSON.stringify(patch),
      PORT: String(PORT),
      TLS_CERT: certificate,
      TLS_KEY: key,
    });
    const webhooks = new Webhooks(context, namespace, server);
    await kubernetes.apply({
      apiVersion: "admissionregistration.k8s.io/v1",
      kind: "MutatingWebhookConfiguration",
      metadata: { name: namespace },
      webhooks: Array.from({ length: count }, (_, at) => ({
        name: `webhook-${at}.example.com`,
        admissionReviewVersions: ["v1"],
        sideEffects: "None",
        failurePolicy: "Fail",
        timeoutSeconds: TIMEOUT_SECONDS,
        clientConfig: {
          url: `https://${address.includes(":") ? `[${address}]` : address}:${PORT}/`,
          caBundle: Buffer.from(certificate).toString("base64"),
        },
        namespaceSelector: { matchLabels: { "kubernetes.io/metadata.name": namespace } },
        ...(label === undefined
          ? {}
          : { objectSelector: { matchExpressions: [{ ...label, operator: "In" }] } }),
        rules: [
          {
            apiGroups: [apiGroup],
            apiVersions: ["v1"],
            resources: [resource],
            operations: ["CREATE"],
          },
        ],
      })),
    });
    return webhooks;
  }

  /** The names of the created objects, one for each question; empty for a generated name. */
  questions(resource: string): readonly string[] {
    const start = `CREATE ${resource} `;
    return this.#server.lines
      .filter((line) => line.startsWith(start))
      .map((line) => line.slice(start.length));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#server.command.kill();
    const what = ["mutatingwebhookconfiguration", this.#namespace];
    await this.#context.kubernetes.kubectl(["delete", ...what]);
  }
}

/** A certificate for this address, signed with its own key. */
export async function certify(
  address: string,
): Promise<{ readonly certificate: string; readonly key: string }> {
  const folder = await createTempFolder("webhook-");
  const [keyFile, certificateFile] = [join(folder, "key.pem"), join(folder, "cert.pem")];
  try {
    const request = ["req", "-x509", "-newkey", "rsa:2048", "-nodes", "-days", "2"];
    const names = ["-subj", "/CN=webhook", "-addext", `subjectAltName=IP:${address}`];
    const files = ["-keyout", keyFile, "-out", certificateFile];
    await mustRun({ program: "openssl", args: [...request, ...names, ...files] });
    return {
      certificate: await readFile(certificateFile, "utf8"),
      key: await readFile(keyFile, "utf8"),
    };
  } finally {
    await rm(folder, { recursive: true });
  }
}

interface WebhookServer {
  /** The kubectl that it prints through; the server itself ends with its pod. */
  readonly command: ChildProcess;
  /** All that it has printed so far. */
  readonly lines: readonly string[];
}

async function serve(
  { kubernetes, root }: ScenarioContext,
  host: { readonly namespace: string; readonly pod: string },
  environment: Readonly<Record<string, string>>,
): Promise<WebhookServer> {
  const program = await readFile(join(root, PROGRAM), "utf8");
  const lines: string[] = [];
  let rest = "";
  const variables = Object.entries(environment).map(([name, value]) => `${name}=${value}`);
  const place = [host.pod, "--namespace", host.namespace];
  const run = ["env", ...variables, "node", "--input-type=module-typescript", "-"];
  const child = spawn(kubernetes.command.program, ["exec", "-i", ...place, "--", ...run], {
    env: { ...process.env, ...kubernetes.command.environment },
  });
  child.stdout.setEncoding("utf8").on("data", (text: string) => {
    const parts = (rest + text).split("\n");
    rest = parts.pop() ?? "";
    lines.push(...parts);
  });
  let errors = "";
  child.stderr.setEncoding("utf8").on("data", (text: string) => (errors += text));
  child.stdin.end(program);
  try {
    await waitFor("the webhooks' server to listen", 60_000, () => {
      check(child.exitCode === null, `the webhooks' server ended: ${errors.trim()}`);
      return Promise.resolve(lines.includes("READY") ? true : null);
    });
  } catch (error) {
    child.kill();
    throw error;
  }
  return { command: child, lines };
}
