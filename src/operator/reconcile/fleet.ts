import type { RaftCluster, RaftClusterStatus } from "../crd/api-types.ts";
import { hasFailed } from "../crd/rollout.ts";

/** A cluster as the operator's watch has last reported it. */
export interface FleetMember {
  readonly metadata: {
    readonly uid: string;
    readonly name: string;
    readonly namespace?: string;
    readonly deletionTimestamp?: string;
  };
  readonly status?: Pick<RaftClusterStatus, "rollout">;
}

export interface FleetDependencies {
  /** Returns all clusters, or null while the watch may be missing changes. */
  readonly clusters: () => readonly FleetMember[] | null;
  /** Returns the present time, as Unix time in milliseconds. */
  readonly now: () => number;
}

/** How long a place is reserved for a cluster until the watch shows that its rollout has begun. */
const RESERVED_MS = 60_000;

/**
 * Decides which clusters may begin with a new image. One cluster begins, and each success admits
 * one more at a time. The counts come from the clusters' statuses, so they survive the operator.
 */
export class Fleet {
  readonly #rolloutsMax: number;
  readonly #dependencies: FleetDependencies;
  /** The places that were granted lately, by the cluster's uid. */
  readonly #reserved = new Map<string, { readonly image: string; readonly untilMs: number }>();

  constructor(options: { readonly rolloutsMax: number }, dependencies: FleetDependencies) {
    this.#rolloutsMax = options.rolloutsMax;
    this.#dependencies = dependencies;
  }

  /** Returns why a cluster must not begin with this image yet, or reserves a place for it. */
  ask({ metadata: own }: RaftCluster, image: string): string | null {
    const nowMs = this.#dependencies.now();
    const clusters = this.#dependencies.clusters();
    // The message has no counts, because each change would rewrite every waiting cluster's status.
    const waiting = `other clusters try the image ${image} first`;
    if (clusters === null) {
      return waiting;
    }
    const others = clusters.flatMap(({ metadata, status: { rollout } = {} }) =>
      rollout?.phase === undefined ||
      rollout.phase === "Queued" ||
      rollout.image !== image ||
      metadata.uid === own.uid ||
      metadata.deletionTimestamp !== undefined
        ? []
        : [{ ...rollout, metadata }],
    );
    const failed = others.filter((other) => hasFailed(other) && other.testsImage === true);
    if (failed.length > 0) {
      const neighbour = failed.find(({ metadata }) => metadata.namespace === own.namespace);
      const where = neighbour ? `the cluster ${neighbour.metadata.name}` : "another namespace";
      return `the image ${image} has failed in ${where}, so no further cluster gets it`;
    }
    const begun = new Set(others.map(({ metadata }) => metadata.uid));
    for (const [uid, place] of this.#reserved) {
      if (uid === own.uid || place.untilMs <= nowMs || (place.image === image && begun.has(uid))) {
        this.#reserved.delete(uid);
      }
    }
    const running = others.filter(
      ({ phase, admittedUntil = "" }) =>
        (phase === "Canary" || phase === "Rolling") && Date.parse(admittedUntil) > nowMs,
    );
    const reserved = [...this.#reserved.values()].filter((place) => place.image === image);
    const successes = others.filter(({ phase }) => phase === "Complete").length;
    if (running.length + reserved.length >= Math.min(1 + successes, this.#rolloutsMax)) {
      return waiting;
    }
    this.#reserved.set(own.uid, { image, untilMs: nowMs + RESERVED_MS });
    return null;
  }
}
