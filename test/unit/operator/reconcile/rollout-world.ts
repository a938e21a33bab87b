import type { RaftCluster, RaftClusterSpec } from "../../../../src/operator/crd/api-types.ts";
import { TEMPLATE_INPUT_HASH_ANNOTATION } from "../../../../src/operator/crd/names.ts";
import { ROLLOUT_NOW, withSpecInForce } from "../../../../src/operator/crd/rollout.ts";
import type { HostObservation, WorkloadRequest } from "../../../../src/operator/facts/host.ts";
import { buildPodTemplate } from "../../../../src/operator/kubernetes-host/manifests/pod-template.ts";
import { ClusterReconciler } from "../../../../src/operator/reconcile/cluster-reconciler.ts";
import { Fleet } from "../../../../src/operator/reconcile/fleet.ts";
import { SILENT_LOGGER } from "../../../../src/utils/logger.ts";
import { FakeWorld, KEY, makeSpec } from "./fake-world.ts";
import { everyViolation, Killed, SIGNAL } from "./scaling-world.ts";

export const GOOD = "raftcluster:1";
/** The simulated time from a pod's deletion or crash until its member is ready again. */
export const START_SECONDS = 15;

interface Template {
  readonly image: string;
  readonly hash: string;
  readonly memory: unknown;
}

interface Process extends Template {
  startMs: number;
  readonly createdMs: number;
  restarts: number;
}

function templateOf(cluster: RaftCluster, image: string): Template {
  const { metadata, spec } = buildPodTemplate(cluster, image);
  const memory = spec.containers[0]?.resources?.limits?.["memory"];
  return { image, hash: metadata.annotations[TEMPLATE_INPUT_HASH_ANNOTATION] ?? "", memory };
}

/**
 * A cluster whose pods come from real templates and take time to start. The images "late" and
 * "leader" crash after 45 seconds and as the leader, "missing" cannot be pulled, and "slow" never
 * gets ready. A memory limit of 1Mi kills any image.
 */
export class RolloutWorld extends FakeWorld {
  readonly #clock: { readonly nowMs: number };
  readonly #processes = new Map<string, Process>();
  #template: Template | null = null;
  /** The ordinals that have ever had a pod of each image. */
  readonly reached: Map<string, Set<number>> = new Map();
  readonly leaders: string[] = [];

  constructor(
    clock: { readonly nowMs: number },
    metadata: { readonly namespace: string; readonly name: string; readonly uid: string },
    spec: Partial<RaftClusterSpec>,
  ) {
    super(makeSpec({ replicas: 3, image: GOOD, ...spec }));
    this.#clock = clock;
    const cluster = this.current();
    const status = { observedGeneration: -1, rollout: {} };
    this.cluster = { ...cluster, metadata: { ...cluster.metadata, ...metadata }, status };
  }

  get phase(): string | undefined {
    return this.current().status?.rollout?.phase;
  }

  get images(): readonly (string | undefined)[] {
    this.runPods();
    return [...this.pods]
      .toSorted(([one], [other]) => one - other)
      .map(([, { uid }]) => this.#processes.get(uid)?.image);
  }

  skipWaiting(generation: number = this.current().metadata.generation): void {
    const cluster = this.current();
    const annotations = { [ROLLOUT_NOW]: String(generation) };
    this.cluster = { ...cluster, metadata: { ...cluster.metadata, annotations } };
  }

  /** Replaces a pod, as a drain does. */
  evict(ordinal: number): void {
    this.pods.delete(ordinal);
    this.scaleByHand(this.workload?.size ?? 0);
    this.runPods();
  }

  crash(ordinal: number): void {
    const process = this.#processes.get(this.pods.get(ordinal)?.uid ?? "");
    if (process !== undefined) {
      process.restarts += 1;
      process.startMs = this.#clock.nowMs + START_SECONDS * 1000;
      this.starting.add(ordinal);
    }
  }

  /** Does what the kubelets have done since the last call. */
  runPods(): void {
    const { nowMs } = this.#clock;
    for (const [ordinal, { uid }] of this.pods) {
      const startMs =
        nowMs +
        (this.current().status?.phase === "Running" || this.phase ? START_SECONDS * 1000 : 0);
      const process =
        this.#processes.get(uid) ??
        (this.#template && { ...this.#template, startMs, createdMs: nowMs, restarts: 0 });
      if (process === null) {
        continue;
      }
      this.#processes.set(uid, process);
      const { image, memory } = process;
      this.reached.set(image, (this.reached.get(image) ?? new Set<number>()).add(ordinal));
      const ranMs = nowMs - process.startMs;
      const leads = this.theRaft().leaderId === this.volumes.get(ordinal)?.identity?.nodeId;
      const dies =
        memory === "1Mi" || (image === "late" ? ranMs >= 45_000 : image === "leader" && leads);
      if (ranMs >= 0 && dies) {
        this.crash(ordinal);
      }
      const isDown = nowMs < process.startMs || image === "missing" || image === "slow";
      this.starting[isDown ? "add" : "delete"](ordinal);
      this.problems.set(ordinal, image === "missing" ? "ImagePullBackOff" : "ContainerCreating");
    }
    const leader = this.current().status?.leader?.podName;
    if (leader !== undefined && leader !== this.leaders.at(-1)) {
      this.leaders.push(leader);
    }
  }

  override ensure(cluster: RaftCluster, request: WorkloadRequest): Promise<void> {
    this.runPods();
    this.#template = templateOf(cluster, request.image);
    return super.ensure(cluster, request);
  }

  override async observe(): Promise<HostObservation | null> {
    this.runPods();
    const seen = await super.observe();
    if (seen === null || seen.workload === null) {
      return seen;
    }
    const { cluster, workload } = seen;
    const wanted = templateOf(
      cluster,
      withSpecInForce(cluster).spec.image ?? cluster.status?.image ?? GOOD,
    );
    const pods = seen.pods.flatMap((pod) => {
      const process = this.#processes.get(pod.uid);
      if (process === undefined) {
        return [];
      }
      const { hash, restarts, startMs, createdMs } = process;
      return {
        ...pod,
        inputHash: hash,
        upToDate: hash === wanted.hash,
        outdatedBy: hash === wanted.hash ? null : ("spec" as const),
        createdAt: new Date(createdMs).toISOString(),
        runsSince: pod.running ? new Date(startMs).toISOString() : null,
        restarts,
        ...(restarts > 0 && { lastExit: { code: 1, reason: "exit code 1 (Error): it broke" } }),
      };
    });
    const upToDate = templateOf(cluster, workload.image).hash === this.#template?.hash;
    return { ...seen, pods, workload: { ...workload, upToDate } };
  }
}

interface Managed {
  readonly reconciler: ClusterReconciler;
  dueMs: number;
}

/** One operator with its default settings, which manages clusters in simulated time. */
export class SimulatedFleet {
  nowMs: number = Date.parse("2027-01-01T00:00:00Z");
  readonly worlds: RolloutWorld[] = [];
  crashPoint: (name: string) => void = () => undefined;
  /** What the operator's watch shows, which is up to a second behind. */
  #watched: readonly RaftCluster[] = [];
  #fleet = this.#newFleet();
  readonly #managed = new Map<RolloutWorld, Managed>();

  async add(spec: Partial<RaftClusterSpec> = {}, namespace = "default"): Promise<RolloutWorld> {
    const name = `demo${this.worlds.length === 0 ? "" : this.worlds.length}`;
    const world = new RolloutWorld(this, { namespace, name, uid: name }, spec);
    this.worlds.push(world);
    for (let pass = 0; pass < 20 && !world.condition("Ready").startsWith("True"); pass += 1) {
      await this.#operatorOf(world).reconciler.reconcile(KEY, SIGNAL);
    }
    return world;
  }

  async pass(seconds: number): Promise<void> {
    const endMs = this.nowMs + seconds * 1000;
    await this.until(() => this.nowMs >= endMs, seconds);
  }

  /** Lets time pass until something holds, and returns how many seconds that took. */
  async until(isReached: () => boolean, secondsMax = 1000): Promise<number> {
    // A test changes the clusters between two calls, and the watch reports that at once.
    for (const managed of this.#managed.values()) {
      managed.dueMs = 0;
    }
    for (let seconds = 1; seconds <= secondsMax; seconds += 1) {
      this.#watched = this.worlds.map((world) => world.current());
      for (const world of this.worlds) {
        await this.#reconcileIfDue(world);
      }
      this.nowMs += 1000;
      if (isReached()) {
        return seconds;
      }
    }
    throw new Error(`not reached: ${JSON.stringify(this.worlds[0]?.current().status, null, 1)}`);
  }

  get violations(): readonly string[] {
    return this.worlds.flatMap(everyViolation);
  }

  restartOperator(): void {
    this.#managed.clear();
    this.#fleet = this.#newFleet();
  }

  async #reconcileIfDue(world: RolloutWorld): Promise<void> {
    const managed = this.#operatorOf(world);
    if (managed.dueMs > this.nowMs) {
      return;
    }
    try {
      const { requeueAfterMs } = await managed.reconciler.reconcile(KEY, SIGNAL);
      managed.dueMs = this.nowMs + (requeueAfterMs ?? Infinity);
    } catch (error) {
      if (!(error instanceof Killed)) {
        throw error;
      }
      this.#watched = this.worlds.map((one) => one.current());
      this.restartOperator();
    }
  }

  #newFleet(): Fleet {
    return new Fleet({ rolloutsMax: 20 }, { clusters: () => this.#watched, now: () => this.nowMs });
  }

  #operatorOf(world: RolloutWorld): Managed {
    const managed = this.#managed.get(world) ?? {
      dueMs: 0,
      reconciler: new ClusterReconciler(
        { defaultImage: GOOD, transientMs: 0 },
        {
          host: world,
          admin: world,
          logger: SILENT_LOGGER,
          now: () => this.nowMs,
          newClusterId: () => crypto.randomUUID(),
          crashPoint: (name) => this.crashPoint(name),
          rollouts: { canarySeconds: 120, askFleet: (...question) => this.#fleet.ask(...question) },
        },
      ),
    };
    this.#managed.set(world, managed);
    return managed;
  }
}

export function isReady(world: RolloutWorld): boolean {
  const { metadata, status } = world.current();
  return (
    status?.observedGeneration === metadata.generation &&
    world.condition("Ready").startsWith("True")
  );
}
