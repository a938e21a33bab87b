import { readFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { TOKEN_KEY, tlsSecretName, tokenSecretName } from "../../../src/operator/crd/names.ts";
import type { ClusterRef } from "./clients.ts";
import { type PodObject, waitFor } from "./kubernetes.ts";
import { appName, type LoginChoice } from "./logins.ts";
import { check, type ScenarioContext } from "./scenario.ts";

const PROGRAM = "test/suites/e2e/pod-programs/writer.ts";
const STOP_FILE = "/tmp/stop";
/**
 * Number of ordinals whose configuration is checked: one more than the largest cluster of the
 * scenarios.
 */
const ORDINALS = 6;

/** A committed configuration that some member had applied. */
export interface SeenConfiguration {
  readonly index: number;
  readonly joint: boolean;
  readonly voters: readonly number[];
  readonly learners: readonly number[];
  /** By node id. */
  readonly stores: Readonly<Record<string, string>>;
}

export interface WriterResult {
  readonly acknowledged: number;
  readonly seconds: number;
  /**
   * The first acknowledged writes that are missing, or that were applied more often than they were
   * sent.
   */
  readonly wrong: readonly string[];
  readonly wrongCount: number;
  readonly pauses: readonly { readonly endedAtMs: number; readonly ms: number }[];
  readonly errors: readonly string[];
  /** The errors that deny access, as opposed to those of a member that restarts. */
  readonly refusals: readonly string[];
  /** In the order of their indexes. */
  readonly configurations: readonly SeenConfiguration[];
  /** Different configurations at the same index, which must never happen. */
  readonly conflicts: readonly string[];
}

interface Progress {
  readonly acknowledged: number;
}

/** A pod that writes to a cluster continuously and finally reads every acknowledged write back. */
export class Writer {
  readonly #context: ScenarioContext;
  readonly #cluster: ClusterRef;
  readonly #pod: string;

  private constructor(context: ScenarioContext, cluster: ClusterRef, pod: string) {
    this.#context = context;
    this.#cluster = cluster;
    this.#pod = pod;
  }

  /**
   * Starts it and waits for its first acknowledged writes. `machine` may name one that will not be
   * disconnected. It logs in with the certificate in the chosen Secret, once that exists.
   */
  static async start(
    context: ScenarioContext,
    cluster: ClusterRef,
    options: LoginChoice & { readonly machine?: string } = {},
  ): Promise<Writer> {
    const { kubernetes, images, root } = context;
    const { namespace } = cluster;
    const pod = `writer-${crypto.randomUUID().slice(0, 8)}`;
    // The package.json marks the files as modules.
    const files = await addModule(new Map([["package.json", '{"type":"module"}']]), root, PROGRAM);
    await kubernetes.apply({
      apiVersion: "v1",
      kind: "ConfigMap",
      metadata: { namespace, name: pod },
      data: Object.fromEntries([...files].map(([path, text]) => [keyOf(path), text])),
    });
    const paths = [...files.keys()];
    await kubernetes.apply(writerPod({ pod, paths, image: images.raft, cluster, ...options }));
    const writer = new Writer(context, cluster, pod);
    await writer.acknowledges(20, 60_000);
    return writer;
  }

  /** Waits until this many more writes are acknowledged, which shows that the cluster works. */
  async acknowledges(count = 50, timeoutMs = 60_000): Promise<void> {
    const before = (await this.#progress())?.acknowledged ?? 0;
    await waitFor(`${count} more acknowledged writes`, timeoutMs, async () => {
      const now = await this.#progress();
      return now !== null && now.acknowledged >= before + count ? now : null;
    });
  }

  /**
   * Stops it and prints its figures.
   *
   * @throws Error if an acknowledged write is lost or was applied twice, or if two members have
   * different configurations at the same index.
   */
  async stop(): Promise<WriterResult> {
    const { kubernetes } = this.#context;
    const { namespace } = this.#cluster;
    await kubernetes.kubectl([
      "exec",
      this.#pod,
      "--namespace",
      namespace,
      "--",
      "touch",
      STOP_FILE,
    ]);
    const phase = await waitFor("the writer to read all back", 180_000, async () => {
      const found = await kubernetes.get<PodObject>("pod", { namespace, name: this.#pod });
      const { phase } = found?.status ?? {};
      return phase === "Succeeded" || phase === "Failed" ? phase : null;
    });
    const log = await kubernetes.kubectl(["logs", this.#pod, "--namespace", namespace]);
    const line = log.split("\n").find((text) => text.startsWith("RESULT "));
    check(
      line !== undefined,
      `the writer ended (${phase}) without a result: ${log.trim().split("\n").slice(-5).join("\n")}`,
    );
    const result = JSON.parse(line.slice("RESULT ".length)) as WriterResult;
    tell(result);
    check(
      result.wrongCount === 0,
      `${result.wrongCount} of ${result.acknowledged} acknowledged writes are wrong: ${result.wrong.join("; ")}`,
    );
    check(
      result.conflicts.length === 0,
      `two members hold different configurations at one index: ${result.conflicts.join("; ")}`,
    );
    return result;
  }

  async #progress(): Promise<Progress | null> {
    const { stdout } = await this.#context.kubernetes.try([
      "logs",
      this.#pod,
      "--namespace",
      this.#cluster.namespace,
      "--tail=1",
    ]);
    const line = stdout.trim();
    return line.startsWith("PROGRESS ")
      ? (JSON.parse(line.slice("PROGRESS ".length)) as Progress)
      : null;
  }
}

/**
 * The longest pause between two acknowledged writes that ended in the given time; 0 if none was
 * long enough to be listed.
 */
export function longestPauseMs(
  result: WriterResult,
  window: { readonly fromMs: number; readonly toMs: number } = { fromMs: 0, toMs: Infinity },
): number {
  return result.pauses
    .filter(({ endedAtMs }) => endedAtMs >= window.fromMs && endedAtMs <= window.toMs)
    .reduce((longest, { ms }) => Math.max(longest, ms), 0);
}

function tell(result: WriterResult): void {
  const { acknowledged, seconds } = result;
  const longest = longestPauseMs(result);
  console.log(
    `             ${acknowledged} writes acknowledged in ${seconds.toFixed(0)} s, ${result.wrongCount} wrong; longest gap ${longest === 0 ? "below 0.3" : (longest / 1000).toFixed(1)} s`,
  );
  for (const error of result.errors.slice(0, 8)) {
    console.log(`             tried again: ${error}`);
  }
}

/** Adds a module and all that it imports at run time to `files`, by their paths below `root`. */
async function addModule(
  files: Map<string, string>,
  root: string,
  path: string,
): Promise<Map<string, string>> {
  if (!files.has(path)) {
    const text = await readFile(join(root, path), "utf8");
    files.set(path, text);
    for (const [, imported = ""] of text.matchAll(/^import (?!type )[^;]*"(\.[^"]+)";/gm)) {
      await addModule(files, root, join(dirname(path), imported));
    }
  }
  return files;
}

/** The keys of a ConfigMap cannot contain slashes. */
function keyOf(path: string): string {
  return path.replaceAll("/", "_");
}

function writerPod(facts: {
  readonly pod: string;
  /** The files of the program in the ConfigMap. */
  readonly paths: readonly string[];
  readonly image: string;
  readonly cluster: ClusterRef;
  readonly machine?: string;
  readonly secretName?: string | null;
}): unknown {
  const { pod, paths, image, cluster, machine, secretName = appName(cluster) } = facts;
  const { namespace, name } = cluster;
  const environment = {
    CLUSTER: name,
    NAMESPACE: namespace,
    KEY_PREFIX: pod,
    STOP_FILE,
    TOKEN_FILE: `/etc/raft/${TOKEN_KEY}`,
    TLS_FOLDER: "/etc/raft-tls",
    USER_FOLDER: "/etc/user",
    ORDINALS: String(ORDINALS),
  };
  return {
    apiVersion: "v1",
    kind: "Pod",
    metadata: { namespace, name: pod },
    spec: {
      restartPolicy: "Never",
      automountServiceAccountToken: false,
      enableServiceLinks: false,
      terminationGracePeriodSeconds: 1,
      ...(machine === undefined ? {} : { nodeName: machine }),
      securityContext: {
        runAsNonRoot: true,
        runAsUser: 65532,
        fsGroup: 65532,
        seccompProfile: { type: "RuntimeDefault" },
      },
      containers: [
        {
          name: "writer",
          image,
          imagePullPolicy: "IfNotPresent",
          command: ["node", `/program/${PROGRAM}`],
          env: Object.entries(environment).map(([name, value]) => ({ name, value })),
          securityContext: {
            allowPrivilegeEscalation: false,
            readOnlyRootFilesystem: true,
            capabilities: { drop: ["ALL"] },
          },
          volumeMounts: [
            { name: "program", mountPath: "/program" },
            { name: "token", mountPath: "/etc/raft" },
            { name: "tls", mountPath: "/etc/raft-tls" },
            { name: "user", mountPath: "/etc/user" },
            { name: "scratch", mountPath: "/tmp" },
          ],
        },
      ],
      volumes: [
        {
          name: "program",
          configMap: { name: pod, items: paths.map((path) => ({ key: keyOf(path), path })) },
        },
        { name: "token", secret: { secretName: tokenSecretName(name), optional: true } },
        { name: "tls", secret: { secretName: tlsSecretName(name), optional: true } },
        {
          name: "user",
          ...(secretName === null ? { emptyDir: {} } : { secret: { secretName, optional: true } }),
        },
        { name: "scratch", emptyDir: {} },
      ],
    },
  };
}
