import { isDeepStrictEqual } from "node:util";
import type { ClusterEvent } from "../crd/api-types.ts";
import type { ClusterKey } from "../crd/names.ts";
import type { EventSubject } from "../kube-runtime/event-recorder.ts";
import { setFinalizer } from "../kube-runtime/finalizer.ts";
import { keepRecord } from "../kube-runtime/keep-record.ts";
import { RAFT_CLUSTERS, RAFT_MIRRORS } from "../kube-runtime/kube-kinds.ts";
import type { Reconciler } from "../kube-runtime/main-loop.ts";
import { toRaftCluster } from "../kubernetes-host/raft-cluster.ts";
import { hasStarted, judgeTarget } from "./judge-target.ts";
import { keepPod, type MirrorPodDependencies, stopPod } from "./mirror-pod.ts";
import { isChanging, mirrorEvent, mirrorStatus } from "./mirror-status.ts";
import {
  mirrorRecordOf,
  type RaftMirror,
  toRaftMirror,
  withRecordedPromotion,
} from "./raft-mirror.ts";

/** How often a mirror is polled that follows its source or has a problem. Each poll is a write. */
const STEADY_MS = 10_000;
const CHANGING_MS = 2000;

type Outcome = Awaited<ReturnType<Reconciler["reconcile"]>>;

export interface MirrorReconcilerDependencies extends MirrorPodDependencies {
  readonly events: { record(subject: EventSubject, event: ClusterEvent): void };
  /** Returns the current time in milliseconds since 1970. */
  readonly nowMs: () => number;
}

/**
 * Runs the pod of each RaftMirror and reports its state. The operator takes no part in a promotion,
 * which is requested and recorded in the target's log.
 */
export class MirrorReconciler implements Reconciler {
  readonly #dependencies: MirrorReconcilerDependencies;

  constructor(dependencies: MirrorReconcilerDependencies) {
    this.#dependencies = dependencies;
  }

  async reconcile({ namespace, name }: ClusterKey, signal: AbortSignal): Promise<Outcome> {
    const { client } = this.#dependencies;
    const { items } = await client.list(RAFT_MIRRORS, { namespace }, signal);
    const mirrors = items.map(toRaftMirror).map(withRecordedPromotion);
    const mirror = mirrors.find(({ metadata }) => metadata.name === name);
    if (mirror === undefined) {
      return { requeueAfterMs: null };
    }
    if (mirror.metadata.deletionTimestamp !== undefined) {
      return await this.#finalize(mirror, signal);
    }
    const found = await client.get(
      { kind: RAFT_CLUSTERS, namespace, name: mirror.spec.clusterName },
      signal,
    );
    const cluster = found && toRaftCluster(found);
    const clusterID = cluster?.status?.clusterID;
    const verdict = judgeTarget(mirror, { cluster, mirrors });
    if (verdict.kind === "blocked") {
      if (hasStarted(mirror)) {
        await stopPod(mirror, client, signal);
      }
      return await this.#report(mirror, { report: verdict.report, clusterID }, signal);
    }
    const holding = { kind: RAFT_MIRRORS, object: mirror, isHeld: true };
    const held = withRecordedPromotion(toRaftMirror(await setFinalizer(client, holding, signal)));
    const report = await keepPod(held, verdict.target, this.#dependencies, signal);
    return await this.#report(held, { report, clusterID }, signal);
  }

  /**
   * Keeps a deleted RaftMirror until its pod is gone. People who go back to the source lift its
   * fence as soon as `kubectl delete` returns, and a pod that still ran would fence it again.
   */
  async #finalize(mirror: RaftMirror, signal: AbortSignal): Promise<Outcome> {
    const { client } = this.#dependencies;
    const left = await stopPod(mirror, client, signal);
    if (left === null) {
      await setFinalizer(client, { kind: RAFT_MIRRORS, object: mirror, isHeld: false }, signal);
      return { requeueAfterMs: null };
    }
    const message = `waiting until ${left} is gone; if the pod's Kubernetes node is switched off for good, delete the pod with --force`;
    return await this.#report(
      mirror,
      { report: { reason: "Deleting", message }, clusterID: undefined },
      signal,
    );
  }

  async #report(
    mirror: RaftMirror,
    facts: Parameters<typeof mirrorStatus>[1],
    signal: AbortSignal,
  ): Promise<Outcome> {
    const { client, events, nowMs } = this.#dependencies;
    const status = mirrorStatus(mirror, facts, nowMs());
    const fields = mirrorRecordOf({ ...mirror, status });
    const { metadata } =
      hasStarted(mirror) && mirror.metadata.deletionTimestamp === undefined
        ? await keepRecord(client, { kind: RAFT_MIRRORS, object: mirror, fields }, signal)
        : mirror;
    if (!isDeepStrictEqual(status, mirror.status)) {
      const ref = { kind: RAFT_MIRRORS, namespace: mirror.metadata.namespace, name: metadata.name };
      await client.replaceStatus(ref, { metadata, status }, signal);
    }
    const event = mirrorEvent(mirror, facts.report);
    if (event !== null) {
      events.record(mirror, event);
    }
    return { requeueAfterMs: isChanging(facts.report.reason) ? CHANGING_MS : STEADY_MS };
  }
}
