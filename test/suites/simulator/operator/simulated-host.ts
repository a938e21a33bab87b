import type { RaftCluster } from "../../../../src/operator/crd/api-types.ts";
import { restoreSnapshot } from "../../../../src/operator/backup/restore-snapshot.ts";
import type { HostObservation } from "../../../../src/operator/facts/host.ts";
import {
  KubernetesHost,
  type KubernetesHostDependencies,
} from "../../../../src/operator/kubernetes-host/kubernetes-host.ts";
import type { OperatorClock } from "./operator-clock.ts";

/**
 * The real host for Kubernetes, in simulated time. Its clusters have no certificates: to issue one
 * takes real time, by which no seed could be repeated.
 */
export class SimulatedHost extends KubernetesHost {
  readonly #caller: { seen: RaftCluster | null };

  constructor(
    dependencies: Pick<KubernetesHostDependencies, "client" | "events"> & {
      readonly clock: OperatorClock;
      /** Of the client: it says what the operator knows of the resource. */
      readonly caller: { seen: RaftCluster | null };
    },
  ) {
    const { client, events, clock } = dependencies;
    super(
      { adminDial: "podName", operatorNamespace: null },
      {
        client,
        events,
        clock: { now: () => clock.unixMs },
        unixMs: () => clock.unixMs,
        newToken: () => "token",
        hasSeen: () => false,
        restoreSnapshot,
      },
    );
    this.#caller = dependencies.caller;
  }

  override async observe(
    ...request: Parameters<KubernetesHost["observe"]>
  ): Promise<HostObservation | null> {
    const seen = await super.observe(...request);
    this.#caller.seen = seen?.cluster ?? null;
    return seen === null ? null : { ...seen, securesByDefault: false };
  }

  override async writeStatus(
    ...request: Parameters<KubernetesHost["writeStatus"]>
  ): Promise<RaftCluster> {
    this.#caller.seen = await super.writeStatus(...request);
    return this.#caller.seen;
  }
}
