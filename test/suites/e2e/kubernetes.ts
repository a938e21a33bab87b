import { delimiter, dirname } from "node:path";
import type { RaftCluster } from "../../../src/operator/crd/api-types.ts";
import { type CommandResult, mustRun, runCommand } from "./command.ts";
import { poll } from "../../support/poll.ts";

/** Each poll starts a kubectl, which takes its CPU time from the pods that are waited for. */
const POLL_MS = 1000;

/** The fields of any object that the scenarios read. */
export interface KubernetesObject {
  readonly kind: string;
  readonly metadata: {
    readonly name: string;
    readonly namespace?: string;
    readonly uid: string;
    readonly annotations?: Readonly<Record<string, string>>;
    readonly deletionTimestamp?: string;
  };
  readonly spec?: Readonly<Record<string, unknown>>;
  readonly status?: Readonly<Record<string, unknown>>;
}

export interface PodObject extends KubernetesObject {
  readonly status: {
    readonly phase?: string;
    readonly podIP?: string;
    readonly conditions?: readonly { readonly type: string; readonly status: string }[];
    readonly containerStatuses?: readonly {
      readonly restartCount: number;
      readonly image: string;
      readonly state?: Readonly<Record<string, unknown>>;
      readonly lastState?: Readonly<Record<string, unknown>>;
    }[];
  };
}

/**
 * A Kubernetes cluster, used through kubectl and helm. Every wait has a deadline, and its error
 * contains the last state.
 */
export class Kubernetes {
  readonly #kubectl: string;
  readonly #helm: string;
  readonly #kubeconfig: string;

  constructor(options: {
    readonly kubectl: string;
    readonly helm: string;
    readonly kubeconfig: string;
  }) {
    this.#kubectl = options.kubectl;
    this.#helm = options.helm;
    this.#kubeconfig = options.kubeconfig;
  }

  /** How to run kubectl for a command that continues beside the scenario. */
  get command(): {
    readonly program: string;
    readonly environment: Readonly<Record<string, string>>;
  } {
    return { program: this.#kubectl, environment: { KUBECONFIG: this.#kubeconfig } };
  }

  /** A PATH by which a shell finds the same kubectl and helm. */
  get searchPath(): string {
    const folders = [dirname(this.#kubectl), dirname(this.#helm)];
    return [...folders, process.env["PATH"] ?? ""].join(delimiter);
  }

  /** Runs kubectl and returns the result, even if it fails. */
  try(args: readonly string[], input?: string): Promise<CommandResult> {
    return runCommand({
      program: this.#kubectl,
      args: ["--request-timeout=30s", ...args],
      environment: { KUBECONFIG: this.#kubeconfig },
      ...(input === undefined ? {} : { input }),
    });
  }

  async kubectl(args: readonly string[], input?: string): Promise<string> {
    return mustRun({
      program: this.#kubectl,
      args,
      environment: { KUBECONFIG: this.#kubeconfig },
      timeoutMs: 300_000,
      ...(input === undefined ? {} : { input }),
    });
  }

  /** Returns what it prints, warnings of the API server included. */
  async helm(args: readonly string[]): Promise<string> {
    return mustRun({
      withErrors: true,
      program: this.#helm,
      args,
      environment: { KUBECONFIG: this.#kubeconfig },
      timeoutMs: 300_000,
    });
  }

  /** Sends a signal to one of this project's programs inside a pod. */
  async signal(
    {
      namespace,
      pod,
      program,
    }: { readonly namespace: string; readonly pod: string; readonly program: string },
    signal: "KILL" | "STOP" | "CONT",
  ): Promise<void> {
    // The brackets prevent the shell from finding its own process.
    const script = `for p in /proc/[0-9]*; do if grep -qa '[b]in/${program}' $p/cmdline; then kill -${signal} $(basename $p); fi; done`;
    await this.kubectl(["exec", pod, "--namespace", namespace, "--", "sh", "-c", script]);
  }

  apply(manifest: unknown): Promise<string> {
    return this.kubectl(["apply", "-f", "-"], JSON.stringify(manifest));
  }

  /** Null if it does not exist. */
  async get<T = KubernetesObject>(
    kind: string,
    where: { readonly namespace?: string; readonly name: string },
  ): Promise<T | null> {
    const scope = where.namespace === undefined ? [] : ["--namespace", where.namespace];
    const text = await this.kubectl([
      "get",
      kind,
      where.name,
      ...scope,
      "--ignore-not-found",
      "-o",
      "json",
    ]);
    return text.trim() === "" ? null : (JSON.parse(text) as T);
  }

  async list<T = KubernetesObject>(
    kind: string,
    where: { readonly namespace?: string; readonly selector?: string },
  ): Promise<readonly T[]> {
    const scope =
      where.namespace === undefined ? ["--all-namespaces"] : ["--namespace", where.namespace];
    const selector = where.selector === undefined ? [] : ["--selector", where.selector];
    const text = await this.kubectl(["get", kind, ...scope, ...selector, "-o", "json"]);
    return (JSON.parse(text) as { readonly items: readonly T[] }).items;
  }

  raftCluster(where: {
    readonly namespace: string;
    readonly name: string;
  }): Promise<RaftCluster | null> {
    return this.get<RaftCluster>("raftcluster", where);
  }
}

/**
 * Repeats the request until the result is not null. A failed request counts as no result, because
 * the API server may be down on purpose.
 *
 * @throws Error with `what` and the last failure when the time is over.
 */
export async function waitFor<T>(
  what: string,
  timeoutMs: number,
  ask: () => Promise<T | null>,
): Promise<T> {
  let last = "";
  // The result is wrapped, because false is a valid result here.
  const attempt = async (): Promise<{ readonly answer: T } | null> => {
    try {
      const answer = await ask();
      last = "";
      return answer === null ? null : { answer };
    } catch (error) {
      last = `; last: ${error instanceof Error ? error.message : String(error)}`;
      return null;
    }
  };
  const options = { waitMs: timeoutMs, everyMs: POLL_MS, explain: () => last };
  return (await poll(what, attempt, options)).answer;
}

export function conditionOf(
  cluster: RaftCluster,
  type: string,
): { readonly status: string; readonly reason: string; readonly message: string } | null {
  return cluster.status?.conditions?.find((condition) => condition.type === type) ?? null;
}

export function isPodReady(pod: PodObject | null): boolean {
  return (
    pod?.status.conditions?.some(({ type, status }) => type === "Ready" && status === "True") ===
    true
  );
}

/** True only if the condition belongs to the current spec. */
export function isReady(cluster: RaftCluster): boolean {
  const ready = cluster.status?.conditions?.find(({ type }) => type === "Ready");
  return ready?.status === "True" && ready.observedGeneration === cluster.metadata.generation;
}
