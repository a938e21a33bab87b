import { selectorText } from "../../../src/operator/crd/names.ts";
import type { ClusterRef } from "./clients.ts";
import { KubectlWatch } from "./kubectl-watch.ts";
import type { ScenarioContext } from "./scenario.ts";

const FIELDS = [
  "{.metadata.name}",
  "{.metadata.uid}",
  "{.metadata.deletionTimestamp}",
  '{.status.conditions[?(@.type=="Ready")].status}',
];

/**
 * Which pods of a cluster are away, as `kubectl get --watch` reports it: from the deletion of one
 * until its successor is ready.
 */
export class PodWatch {
  readonly #watch: KubectlWatch;
  readonly #uids = new Map<string, string>();
  readonly #away = new Set<string>();
  #most: readonly string[] = [];

  constructor({ kubernetes }: ScenarioContext, { name, namespace }: ClusterRef) {
    const args = ["pods", "--namespace", namespace, "--selector", selectorText(name)];
    this.#watch = new KubectlWatch(kubernetes, { args, template: FIELDS.join(" ") }, (line) =>
      this.#see(line),
    );
  }

  /** Names of the pods that are away now. */
  get away(): readonly string[] {
    return [...this.#away];
  }

  /** The most that were away at the same time. */
  get most(): readonly string[] {
    return this.#most;
  }

  [Symbol.dispose](): void {
    this.#watch[Symbol.dispose]();
  }

  #see(line: string): void {
    const [name = "", uid = "", deletedAt = "", ready = ""] = line.split(" ");
    const isNew = this.#uids.get(name) !== uid;
    this.#uids.set(name, uid);
    if (deletedAt === "" && ready === "True") {
      this.#away.delete(name);
    } else if (deletedAt !== "" || isNew) {
      this.#away.add(name);
    }
    if (this.#away.size > this.#most.length) {
      this.#most = this.away;
    }
  }
}
