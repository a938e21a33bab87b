import {
  type WatchedMachine,
  WatchHub,
  type WatchHubDependencies,
  type WatchHubOptions,
} from "./watch-hub.ts";

/**
 * Gives all services of a process the same `WatchHub`, which manages all of the node's watches. It
 * is created lazily, because the state machine exists only once the process belongs to a cluster.
 */
export class WatchHubs {
  readonly #options: WatchHubOptions;
  readonly #dependencies: Omit<WatchHubDependencies, "machine">;
  #current: { readonly machine: WatchedMachine; readonly hub: WatchHub } | null = null;

  constructor(options: WatchHubOptions, dependencies: Omit<WatchHubDependencies, "machine">) {
    this.#options = options;
    this.#dependencies = dependencies;
  }

  /**
   * The number of all watches and of those with undelivered events, or null before the first watch.
   */
  get counts(): WatchHub["counts"] | null {
    return this.#current?.hub.counts ?? null;
  }

  of(machine: WatchedMachine): WatchHub {
    if (this.#current?.machine !== machine) {
      const hub = new WatchHub(this.#options, { ...this.#dependencies, machine });
      this.#current = { machine, hub };
    }
    return this.#current.hub;
  }
}
