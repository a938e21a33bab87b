import { isDeepStrictEqual } from "node:util";
import { type HoldPolicy, READER_LAG_SECONDS_DEFAULT } from "../../model/history-holds.ts";
import { type HistoryBounds, isBounded } from "../../state-machine/kv/history-window.ts";
import type { Logger } from "../../utils/logger.ts";

/**
 * The default age after which old revisions are compacted in a cluster with tenants. A
 * kube-apiserver compacts its own etcd at the same age.
 */
const TENANTS_AGE_SECONDS = 300;

export interface HistorySettingDependencies {
  readonly hasTenants: () => boolean;
  /** The value of `--compaction-max-reader-lag-seconds`. */
  readonly maxLagSeconds?: number | undefined;
  readonly logger: Logger;
}

/**
 * Holds the limits on the key history that this node enforces while it is the leader. They come
 * from the command line options, unless the operator has sent other limits.
 */
export class HistorySetting {
  readonly #ofOptions: HistoryBounds;
  readonly #dependencies: HistorySettingDependencies;
  #bounds: HistoryBounds;
  /**
   * True if the operator has said that the limits on the key history are defaults and not a user's
   * choice. Only default limits may be shortened automatically. It is false until the operator
   * says otherwise, because a user may have chosen a longer history.
   */
  #areDefault = false;
  /** Says which archivers and mirrors compaction waits for. */
  holdPolicy: HoldPolicy;

  constructor(ofOptions: HistoryBounds, dependencies: HistorySettingDependencies) {
    this.#ofOptions = ofOptions;
    this.#bounds = ofOptions;
    this.#dependencies = dependencies;
    const { maxLagSeconds = READER_LAG_SECONDS_DEFAULT } = dependencies;
    this.holdPolicy = { maxLagSeconds, removedArchiverHost: "" };
  }

  /**
   * Returns the limits in force for keeping old revisions. Default limits are shortened if there
   * are tenants, because history counts against a tenant's storage limit and tenants cannot compact
   * it.
   */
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
