import { quantityValue } from "../../../../src/operator/crd/schema.ts";
import type { Random } from "../../../support/random.ts";
import type { Simulation } from "../simulation.ts";
import type { ApiServer } from "./api-server.ts";

const SIZES = ["1Gi", "2Gi", "3Gi", "5Gi"];
/** More than any driver has: somebody has mistyped it, and corrects it. */
const MISTYPED_SIZE = "300Gi";

/**
 * People who change `spec.storage.size`, and the storage driver, which gives each volume what its
 * claim asks for after a while.
 */
export class VolumeGrowth {
  readonly #api: ApiServer;
  readonly #simulation: Simulation;
  readonly #random: Random;
  readonly #tickUs: number;
  /** Uids of claims whose volume is being grown. */
  readonly #busy = new Set<string>();
  #isCalm = false;

  constructor(dependencies: { readonly api: ApiServer; readonly simulation: Simulation }) {
    this.#api = dependencies.api;
    this.#simulation = dependencies.simulation;
    this.#random = dependencies.simulation.world.random("volume-growth");
    this.#tickUs = dependencies.simulation.options.tickMs * 1000;
  }

  /** `meanTicks`: between two changes of the size; infinity: never. */
  start(meanTicks: number): void {
    this.#api.watch(() => this.#growVolumes());
    if (meanTicks < Infinity) {
      this.#planChange(meanTicks);
    }
  }

  /** The spec stays as it is, but for a size that nobody can have. */
  rest(): void {
    this.#isCalm = true;
    if (this.#api.state.cluster?.spec.storage.size === MISTYPED_SIZE) {
      this.#setSize("5Gi");
    }
  }

  /** What is not as it must be in the end; null where all is. */
  findUnsettled(): string | null {
    const { cluster, claims, pods } = this.#api.state;
    const size = cluster?.spec.storage.size;
    const wanted = quantityValue(size) ?? 0;
    for (const { ordinal, name, bytes, requestedBytes } of claims.values()) {
      if (pods.has(ordinal) && (bytes < wanted || bytes < requestedBytes)) {
        return `${name} has ${bytes} bytes and asks for ${requestedBytes}, the spec for ${size}`;
      }
    }
    return null;
  }

  #planChange(meanTicks: number): void {
    this.#simulation.world.schedule(this.#random.exponential(meanTicks * this.#tickUs), () => {
      if (!this.#isCalm) {
        const isMistyped = this.#api.state.cluster?.spec.storage.size === MISTYPED_SIZE;
        this.#setSize(
          !isMistyped && this.#random.chance(15) ? MISTYPED_SIZE : this.#random.pick(SIZES),
        );
        this.#planChange(meanTicks);
      }
    });
  }

  #setSize(size: string): void {
    this.#simulation.world.trace.emit({
      kind: "operator",
      text: `user asks for volumes of ${size}`,
    });
    this.#api.changeSpec((spec) => ({ ...spec, storage: { ...spec.storage, size } }));
  }

  #growVolumes(): void {
    for (const { uid, ordinal, bytes, requestedBytes } of this.#api.state.claims.values()) {
      const isPossible = requestedBytes < (quantityValue(MISTYPED_SIZE) ?? 0);
      if (bytes < requestedBytes && isPossible && !this.#busy.has(uid)) {
        this.#busy.add(uid);
        this.#simulation.world.schedule(this.#random.exponential(3 * this.#tickUs), () =>
          this.#growVolume(ordinal, uid),
        );
      }
    }
  }

  #growVolume(ordinal: number, uid: string): void {
    this.#busy.delete(uid);
    const claim = this.#api.state.claims.get(ordinal);
    if (claim?.uid === uid && claim.bytes < claim.requestedBytes) {
      this.#simulation.coverage.add("volumesGrown");
      this.#api.putClaim({ ...claim, bytes: claim.requestedBytes });
    }
  }
}
