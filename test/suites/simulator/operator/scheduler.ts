import { selectorLabels, UNCOUNTED_LABEL } from "../../../../src/operator/crd/names.ts";
import type { TopologySpreadConstraint } from "../../../../src/operator/kube-runtime/kube-types.ts";
import { matchesLabels } from "../../../../src/operator/kube-runtime/selectors.ts";
import type { Random } from "../../../support/random.ts";
import type { ApiServer } from "./api-server.ts";
import { KEY, type StoredPod } from "./api-state.ts";

/** How often other scores outweigh a constraint that is only a preference. */
const CARELESS_PERCENT = 25;

export function zoneNames(count: number): readonly string[] {
  return ["a", "b", "c", "d"].slice(0, count);
}

/** Each ordinal has a Kubernetes node of its own in every zone. */
export function machineName(ordinal: number, zone: string | undefined): string {
  return `machine-${ordinal}${zone ?? ""}`;
}

export function labelsOf({ isUncounted }: StoredPod): Readonly<Record<string, string>> {
  return {
    ...selectorLabels(KEY.name),
    ...(isUncounted === true && { [UNCOUNTED_LABEL]: "true" }),
  };
}

/** Gives each pod a zone by its spread constraint, and ties a new volume to that zone. */
export class Scheduler {
  /** While this is true, a preference always wins, as it does in zones with enough room. */
  isCareful = false;
  readonly #zones: readonly string[];
  readonly #api: ApiServer;
  readonly #random: Random;

  constructor(count: number, dependencies: { readonly api: ApiServer; readonly random: Random }) {
    this.#zones = zoneNames(count);
    this.#api = dependencies.api;
    this.#random = dependencies.random;
  }

  place(pod: StoredPod): void {
    const claim = this.#api.state.claims.get(pod.ordinal);
    const [constraint] = pod.constraints;
    if (claim === undefined || constraint === undefined) {
      return;
    }
    const reachable = this.#zones.filter((zone) => (claim.zone ?? zone) === zone);
    const fitting = reachable.filter((zone) => this.#fits(pod, zone, constraint));
    const isFree =
      constraint.whenUnsatisfiable === "ScheduleAnyway" &&
      (fitting.length === 0 || (!this.isCareful && this.#random.chance(CARELESS_PERCENT)));
    const choices = isFree ? reachable : fitting;
    if (choices.length > 0) {
      const zone = this.#random.pick(choices);
      this.#api.putClaim({ ...claim, zone });
      this.#api.putPod({ ...pod, zone });
    } else if (pod.wasRefused !== true) {
      this.#api.putPod({ ...pod, wasRefused: true });
    }
  }

  #fits(pod: StoredPod, zone: string, constraint: TopologySpreadConstraint): boolean {
    const isSelected = (one: StoredPod): boolean =>
      matchesLabels(labelsOf(one), constraint.labelSelector ?? {});
    const counted = [...this.#api.state.pods.values()].filter(
      (one) => one.terminationDueUs === null && isSelected(one),
    );
    const countIn = (name: string): number => counted.filter((one) => one.zone === name).length;
    const skew = countIn(zone) + Number(isSelected(pod)) - Math.min(...this.#zones.map(countIn));
    return skew <= constraint.maxSkew;
  }
}
