import type { OperationStatus } from "../../../src/operator/crd/api-types.ts";
import { podDisruptionBudgetName, selectorText } from "../../../src/operator/crd/names.ts";
import type { ClusterRef } from "./clients.ts";
import { KubectlWatch } from "./kubectl-watch.ts";
import type { PodObject } from "./kubernetes.ts";
import { check, type ScenarioContext } from "./scenario.ts";
import type { SeenConfiguration } from "./writer.ts";

/**
 * What `kubectl get --watch` reports about a cluster: every operation in its status and every
 * PodDisruptionBudget, in order.
 */
export class MembershipWatch {
  readonly #watches: readonly KubectlWatch[];
  readonly #operations: (OperationStatus | null)[] = [];
  readonly #budgets: number[] = [];

  constructor({ kubernetes }: ScenarioContext, { name, namespace }: ClusterRef) {
    const operations = {
      args: ["raftcluster", name, "--namespace", namespace],
      template: "{.status.operation}",
    };
    const budgets = {
      args: ["poddisruptionbudget", podDisruptionBudgetName(name), "--namespace", namespace],
      template: "{.spec.minAvailable}",
    };
    this.#watches = [
      new KubectlWatch(kubernetes, operations, (text) => {
        this.#operations.push(text === "" ? null : (JSON.parse(text) as OperationStatus));
      }),
      new KubectlWatch(kubernetes, budgets, (text) => {
        const value = Number(text);
        if (text !== "" && this.#budgets.at(-1) !== value) {
          this.#budgets.push(value);
        }
      }),
    ];
  }

  /** All values of `minAvailable`, in order. */
  get budgets(): readonly number[] {
    return this.#budgets;
  }

  /** All membership changes, in order, such as `AddMember 4`. */
  get changes(): readonly string[] {
    const names = this.#operations.map((operation) =>
      operation === null || operation.type === "Bootstrap"
        ? null
        : `${operation.type} ${operation.nodeID}`,
    );
    return names.filter(
      (name, index): name is string => name !== null && name !== names[index - 1],
    );
  }

  stop(): void {
    for (const watch of this.#watches) {
      watch[Symbol.dispose]();
    }
  }

  /** @throws Error if an operation replaced another that had not ended. */
  checkOneAtATime(): void {
    for (const [index, operation] of this.#operations.entries()) {
      const before = this.#operations[index - 1] ?? null;
      check(
        operation === null ||
          before === null ||
          (operation.type === before.type && operation.nodeID === before.nodeID),
        `status.operation went from ${JSON.stringify(before)} to ${JSON.stringify(operation)} without an end`,
      );
    }
  }
}

/**
 * Checks that there were never two configuration changes at once: one entry adds or removes at most
 * one voter each (a replacement does both in one joint change). On a slow machine several changes
 * may pass between two looks; then there are as many entries. Also checks that an id belongs to a
 * single store and never returns.
 *
 * @throws Error
 */
export function checkConfigurations(seen: readonly SeenConfiguration[]): void {
  const gone = new Set<number>();
  const stores = new Map<string, string>();
  for (const [at, now] of seen.entries()) {
    const before = seen[at - 1];
    for (const [id, store] of Object.entries(now.stores)) {
      const known = stores.get(id) ?? store;
      check(known === store, `id ${id} belongs to store ${known} and to store ${store}`);
      stores.set(id, store);
      check(!gone.has(Number(id)), `id ${id} was removed and is a member again`);
    }
    if (before === undefined) {
      continue;
    }
    const came = now.voters.filter((id) => !before.voters.includes(id));
    const left = before.voters.filter((id) => !now.voters.includes(id));
    const changes = Math.max(came.length, left.length);
    check(
      changes <= 1 || changes <= now.index - before.index,
      `two changes at once: voters ${before.voters.join(" ")} at index ${before.index} became ${now.voters.join(" ")} at ${now.index}`,
    );
    const all = new Set([...now.voters, ...now.learners]);
    for (const id of [...before.voters, ...before.learners]) {
      if (!all.has(id)) {
        gone.add(id);
      }
    }
  }
}

export interface PodIdentity {
  readonly name: string;
  readonly uid: string;
  readonly restarts: number;
  readonly machine: string;
}

export async function podsOf(
  { kubernetes }: ScenarioContext,
  cluster: ClusterRef,
): Promise<readonly PodIdentity[]> {
  const pods = await kubernetes.list<PodObject>("pods", {
    namespace: cluster.namespace,
    selector: selectorText(cluster.name),
  });
  return pods.map(({ metadata, spec, status }) => {
    const machine = spec?.["nodeName"];
    return {
      name: metadata.name,
      uid: metadata.uid,
      restarts: status.containerStatuses?.[0]?.restartCount ?? 0,
      machine: typeof machine === "string" ? machine : "",
    };
  });
}

/** Checks that pods in both lists are the same pods. @throws Error */
export function checkUntouched(
  before: readonly PodIdentity[],
  after: readonly PodIdentity[],
): void {
  for (const pod of before) {
    const now = after.find(({ name }) => name === pod.name);
    check(now === undefined || now.uid === pod.uid, `${pod.name} was replaced by scaling`);
    check(now === undefined || now.restarts === pod.restarts, `${pod.name} was restarted`);
  }
}
