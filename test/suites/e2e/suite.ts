import { printDiagnostics } from "./diagnostics.ts";
import type { ExitWatch } from "./exit-watch.ts";
import type { Kubernetes } from "./kubernetes.ts";
import type { Operator } from "./operator.ts";
import type { Images, Scenario, ScenarioContext } from "./scenario.ts";
import type { TestCluster } from "./test-cluster.ts";

export interface SuiteOptions {
  readonly runId: string;
  readonly root: string;
  readonly images: Images;
}

export interface SuiteDependencies {
  readonly kubernetes: Kubernetes;
  readonly operator: Operator;
  readonly exits: ExitWatch;
  readonly testCluster: TestCluster | null;
}

export interface SuiteResult {
  readonly passed: number;
  /** Each failed scenario, with its error. */
  readonly failures: readonly string[];
  readonly skipped: number;
}

/** Runs scenarios one after the other and removes what they created. */
export class Suite {
  readonly #options: SuiteOptions;
  readonly #dependencies: SuiteDependencies;
  readonly #namespaces: string[] = [];

  constructor(options: SuiteOptions, dependencies: SuiteDependencies) {
    this.#options = options;
    this.#dependencies = dependencies;
  }

  /**
   * When the signal aborts, it stops before the next scenario. A failed scenario does not end the
   * run.
   */
  async run(scenarios: readonly Scenario[], signal: AbortSignal): Promise<SuiteResult> {
    const { kubernetes, operator, exits } = this.#dependencies;
    let passed = 0;
    const failures: string[] = [];
    let skipped = 0;
    for (const scenario of scenarios) {
      if (signal.aborted) {
        break;
      }
      const context = this.#context();
      const unable = (await scenario.unable?.(context)) ?? null;
      if (unable !== null) {
        console.log(`\n== ${scenario.name}: SKIPPED: ${unable}`);
        skipped += 1;
        continue;
      }
      console.log(`\n== ${scenario.name}`);
      const started = performance.now();
      const first = this.#namespaces.length;
      const errors: string[] = [];
      const fail = (error: unknown): void => void errors.push(describe(error));
      await scenario.run(context).catch(fail);
      const namespaces = this.#namespaces.slice(first);
      await exits.endScenario(namespaces).catch(fail);
      if (errors.length === 0) {
        passed += 1;
        console.log(`   passed in ${secondsSince(started)}`);
      } else {
        const outcome = `after ${secondsSince(started)}: ${errors.join("\n   ")}`;
        failures.push(`${scenario.name}\n   ${outcome}`);
        console.log(`   FAILED ${outcome}`);
        await printDiagnostics({ kubernetes, operator, namespaces });
      }
      await this.#deleteNamespaces(namespaces);
    }
    return { passed, failures, skipped };
  }

  /**
   * Begins to delete them, so that the pods of earlier scenarios take nothing from later ones.
   * Clusters are gone first, while there is an operator to remove their finalizers: a scenario that
   * stops it at a certain step must not meet it at work on them.
   */
  async #deleteNamespaces(namespaces: readonly string[]): Promise<void> {
    const { kubernetes } = this.#dependencies;
    for (const namespace of namespaces) {
      const where = `--namespace=${namespace}`;
      const only = "--output=jsonpath={.items[?(@.spec.deletionProtection)].metadata.name}";
      const { stdout: names } = await kubernetes.try(["get", "raftclusters", where, only]);
      for (const name of names.split(/\s+/).filter((one) => one !== "")) {
        const patch = '--patch={"spec": {"deletionProtection": false}}';
        await kubernetes.try(["patch", "raftcluster", name, where, "--type=merge", patch]);
      }
      await kubernetes.try([
        "delete",
        "raftclusters",
        "--all",
        "--namespace",
        namespace,
        "--timeout=30s",
      ]);
    }
    for (const namespace of namespaces) {
      const { code, stderr } = await kubernetes.try([
        "delete",
        "namespace",
        namespace,
        "--ignore-not-found",
        "--wait=false",
      ]);
      if (code !== 0) {
        console.log(`   namespace ${namespace} stays: ${stderr.trim()}`);
      }
    }
  }

  async cleanUp(): Promise<void> {
    const { kubernetes, operator } = this.#dependencies;
    const started = performance.now();
    await this.#deleteNamespaces(this.#namespaces);
    for (const namespace of this.#namespaces) {
      const { code } = await kubernetes.try([
        "wait",
        "--for=delete",
        `namespace/${namespace}`,
        "--timeout=25s",
      ]);
      if (code !== 0) {
        console.log(`   namespace ${namespace} is not gone yet`);
      }
    }
    await operator.remove();
    await kubernetes.try([
      "delete",
      "namespace",
      operator.namespace,
      "--ignore-not-found",
      "--wait=false",
    ]);
    console.log(`\ncleaned up in ${secondsSince(started)}`);
  }

  async createNamespace(name: string): Promise<string> {
    await this.#dependencies.kubernetes.apply({
      apiVersion: "v1",
      kind: "Namespace",
      metadata: { name, labels: { "pod-security.kubernetes.io/enforce": "restricted" } },
    });
    return name;
  }

  #context(): ScenarioContext {
    return {
      ...this.#dependencies,
      images: this.#options.images,
      root: this.#options.root,
      createNamespace: async (suffix) => {
        const name = `raft-e2e-${this.#options.runId}-${suffix}`;
        if (this.#namespaces.includes(name)) {
          // The namespace of an earlier scenario may still be terminating.
          const gone = ["wait", "--for=delete", `namespace/${name}`, "--timeout=3m"];
          await this.#dependencies.kubernetes.try(gone);
        }
        this.#namespaces.push(name);
        return this.createNamespace(name);
      },
      step: async (what, part) => {
        const started = performance.now();
        const result = await part();
        console.log(`   ${secondsSince(started).padStart(8)}  ${what}`);
        return result;
      },
    };
  }
}

export function secondsSince(started: number): string {
  return `${((performance.now() - started) / 1000).toFixed(1)} s`;
}

function describe(error: unknown): string {
  if (!(error instanceof Error)) {
    return String(error);
  }
  return error.cause === undefined
    ? error.message
    : `${error.message}\n   ${describe(error.cause)}`;
}
