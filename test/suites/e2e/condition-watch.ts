import type { Condition, ConditionType } from "../../../src/operator/crd/api-types.ts";
import type { ClusterRef } from "./clients.ts";
import { KubectlWatch } from "./kubectl-watch.ts";
import { check, type ScenarioContext } from "./scenario.ts";

/** Everything that a cluster's conditions report from now on, however briefly. */
export class ConditionWatch {
  readonly #watch: KubectlWatch;
  readonly #seen: (readonly Condition[])[] = [];

  constructor({ kubernetes }: ScenarioContext, { name, namespace }: ClusterRef) {
    const args = ["raftcluster", name, "--namespace", namespace];
    const template = "{.status.conditions}";
    this.#watch = new KubectlWatch(kubernetes, { args, template }, (line) => {
      if (line !== "") {
        this.#seen.push(JSON.parse(line) as readonly Condition[]);
      }
    });
  }

  /** What this condition has reported, in order. */
  of(type: ConditionType): readonly Condition[] {
    return this.#seen.flatMap((conditions) => conditions.filter((one) => one.type === type));
  }

  stop(): void {
    this.#watch[Symbol.dispose]();
  }

  /** @throws Error if one of these conditions ever had another status. */
  checkSteady(expected: Partial<Readonly<Record<ConditionType, Condition["status"]>>>): void {
    check(this.#seen.length > 0, "the watch has seen nothing");
    for (const conditions of this.#seen) {
      for (const { type, status, reason, message } of conditions) {
        check(
          (expected[type] ?? status) === status,
          `${type} was ${status} meanwhile: ${reason}: ${message}`,
        );
      }
    }
  }
}
