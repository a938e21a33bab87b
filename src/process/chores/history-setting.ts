import { isDeepStrictEqual } from "node:util";
import { type HistoryBounds, isBounded } from "../../state-machine/kv/history-window.ts";
import type { Logger } from "../../utils/logger.ts";

/** As a kube-apiserver compacts its own etcd. */
const TENANTS_AGE_SECONDS = 300;

export interface HistorySettingDependencies {
  readonly hasTenants: () => boolean;
  readonly logger: Logger;
}

/** How much history this node keeps while it leads: as its options say, or as it was told. */
export class HistorySetting {
  readonly #ofOptions: HistoryBounds;
  readonly #dependencies: HistorySettingDependencies;
  #bounds: HistoryBounds;
  /** False after a start: until the node is told, somebody may have chosen a longer history. */
  #areDefault = false;

  constructor(ofOptions: HistoryBounds, dependencies: HistorySettingDependencies) {
    this.#ofOptions = ofOptions;
    this.#bounds = ofOptions;
    this.#dependencies = dependencies;
  }

  /** The history of tenants counts against their limits, and they cannot compact it. */
  get bounds(): HistoryBounds {
    const { maxAgeSeconds, maxRevisions } = this.#bounds;
    return this.#areDefault && this.#dependencies.hasTenants()
      ? { maxAgeSeconds: Math.min(maxAgeSeconds || Infinity, TENANTS_AGE_SECONDS), maxRevisions }
      : this.#bounds;
  }

  set(bounds: HistoryBounds, { areDefault }: { readonly areDefault: boolean }): void {
    const next = isBounded(bounds) ? bounds : this.#ofOptions;
    this.#areDefault = areDefault && (isBounded(bounds) || !isBounded(next));
    if (!isDeepStrictEqual(next, this.#bounds)) {
      this.#bounds = next;
      this.#dependencies.logger.info("the bounds of the history changed", { ...next });
    }
  }
}
