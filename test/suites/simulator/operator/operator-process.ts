import { setMaxListeners } from "node:events";
import { AdminError } from "../../../../src/operator/admin/admin-client.ts";
import { KubernetesRestores } from "../../../../src/operator/backup/kubernetes-restores.ts";
import { activeRestore } from "../../../../src/operator/crd/restore.ts";
import { ClusterReconciler } from "../../../../src/operator/reconcile/cluster-reconciler.ts";
import { HostError } from "../../../../src/operator/crd/host-error.ts";
import { SILENT_LOGGER } from "../../../../src/utils/logger.ts";
import type { ClusterEvent, RaftCluster } from "../../../../src/operator/crd/api-types.ts";
import type { KubeClient } from "../../../../src/operator/kube-runtime/kube-client.ts";
import type { Random } from "../../../support/random.ts";
import { PLACES_MAX } from "../options.ts";
import type { Simulation } from "../simulation.ts";
import type { ApiServer } from "./api-server.ts";
import { KEY } from "./api-state.ts";
import { BackupLoop } from "./backup-loop.ts";
import type { Calendar } from "./calendar.ts";
import type { KubeApi } from "./kube-api.ts";
import { LOOK_MS, type OperatorClock } from "./operator-clock.ts";
import type { OperatorOptions } from "./operator-options.ts";
import { OperatorWire } from "./operator-wire.ts";
import type { Pods } from "./pods.ts";
import type { Replacements } from "./replacements.ts";
import { SimAdmin } from "./sim-admin.ts";
import { SimulatedHost } from "./simulated-host.ts";
import { createKubeClient } from "./sim-kube-client.ts";

const RETRY_FIRST_MS = 200;
const RETRY_MAX_MS = 20_000;
/** Steps that an operator takes before it is killed at the edge of one, at most. */
const STEPS_TO_DEATH_MAX = 12;
/** Roughly. Each may be lost, and most steps fail with any of theirs. */
const KUBE_CALLS_PER_STEP = 5;
/** Of the crash points that it passes for the first time. */
const FATAL_POINTS_PERCENT = 25;

/** Any number of requests may be under way. */
function createFence(): AbortController {
  const fence = new AbortController();
  setMaxListeners(0, fence.signal);
  return fence;
}

class OperatorDied extends Error {
  override readonly name = "OperatorDied";
}

export interface OperatorProcessDependencies {
  readonly simulation: Simulation;
  readonly api: ApiServer;
  readonly pods: Pods;
  readonly replacements: Replacements | null;
  readonly kube: KubeApi;
  readonly clock: OperatorClock;
  readonly calendar: Calendar;
}

interface OperatorLife {
  readonly wire: OperatorWire;
  readonly reconciler: ClusterReconciler;
  /** Null in a run without backups. */
  readonly backups: BackupLoop | null;
  /** Aborted when the Lease is lost. */
  fence: AbortController;
  isWorking: boolean;
  isDirty: boolean;
  failures: number;
  wakeAtUs: number;
}

/**
 * One process of the operator: the real reconciler, woken by watch events that may be lost and by
 * its own timers, killed between any two things that it does.
 */
export class SimOperatorProcess {
  readonly #options: OperatorOptions & { readonly name: string };
  readonly #dependencies: OperatorProcessDependencies;
  readonly #random: Random;
  readonly #tickUs: number;
  readonly #place: number | null;
  #life: OperatorLife;
  #isCalm = false;
  #stepsToDeath = Infinity;
  /** Crash points at which it has died, or was spared. */
  readonly #pointsPassed = new Set<string>();
  readonly #pointRandom: Random;
  #lives = 0;
  /** The phase of the restore or replacement in which the present step has begun, or null. */
  #phase: string | null = null;

  constructor(
    options: OperatorOptions & { readonly name: string },
    dependencies: OperatorProcessDependencies,
  ) {
    const { simulation } = dependencies;
    this.#options = options;
    this.#dependencies = dependencies;
    this.#random = simulation.world.random(`operator-${options.name}`);
    this.#pointRandom = simulation.world.random(`points-${options.name}`);
    this.#tickUs = simulation.options.tickMs * 1000;
    this.#place = this.#random.chance(70) ? this.#random.below(PLACES_MAX) : null;
    this.#life = this.#createLife();
  }

  start(): void {
    this.#dependencies.api.watch(() => this.#noticed());
    this.#dependencies.kube.objects.onEvent(() => this.#noticedBackup());
    this.#wakeAfter(this.#life, 0);
    this.#planDeath();
    this.#planPause();
  }

  /** Nothing of it happens any more, not even what is on its way, until `goOn`. */
  hold(): void {
    this.#isCalm = true;
    this.#stepsToDeath = Infinity;
    this.#life.wire.cut();
    this.#life.wire.die();
  }

  /** It starts anew, and nothing befalls it any more. */
  goOn(): void {
    this.#life = this.#createLife();
    this.#life.wire.calm();
    this.#wakeAfter(this.#life, 0);
  }

  #createLife(): OperatorLife {
    const { simulation, pods, kube, calendar, clock } = this.#dependencies;
    const { world } = simulation;
    const { wireDelayTicks, wireLossPercent, staleMeanTicks } = this.#options;
    this.#lives += 1;
    const name = `${this.#options.name}.${this.#lives}`;
    const random = this.#random;
    const wire = new OperatorWire(
      {
        delayMeanUs: wireDelayTicks * this.#tickUs,
        lossPercent: wireLossPercent,
        timeoutUs: 5 * LOOK_MS * this.#dependencies.clock.usPerMs,
      },
      { world, random },
    );
    const crashPoint = (point: string): void => this.#passCrashPoint(wire, point);
    const lossPercent = wireLossPercent / KUBE_CALLS_PER_STEP;
    const staleMeanUs = this.#isCalm ? 0 : staleMeanTicks * this.#tickUs;
    const caller = { name, seen: null };
    const connect = (): KubeClient =>
      createKubeClient(
        { staleMeanUs, lossPercent },
        { wire, kube, world, random, caller, crashPoint },
      );
    const events = {
      record: (_subject: unknown, { reason, message }: ClusterEvent): void =>
        world.trace.emit({ kind: "operator", text: `${name} ${reason}: ${message}` }),
    };
    const host = new SimulatedHost({ client: connect(), events, clock, caller });
    const admin = new SimAdmin(
      { name, usPerMs: this.#dependencies.clock.usPerMs, place: this.#place },
      { wire, pods, simulation, replacements: this.#dependencies.replacements },
    );
    const reconciler = new ClusterReconciler(
      { defaultImage: "raftcluster:1" },
      {
        host,
        admin,
        ...(simulation.options.restoresInPlace === true && {
          restores: new KubernetesRestores({ client: connect(), users: () => [] }),
        }),
        logger: SILENT_LOGGER,
        now: () => clock.unixMs,
        newClusterId: () => `cluster-${random.below(1_000_000_000)}`,
        crashPoint,
      },
    );
    const backups =
      this.#options.backupMeanTicks === Infinity
        ? null
        : new BackupLoop({ wire, client: connect(), kube, calendar, world });
    backups?.wakeAfter(this.#tickUs);
    return {
      wire,
      reconciler,
      backups,
      fence: createFence(),
      isWorking: false,
      isDirty: false,
      failures: 0,
      wakeAtUs: Infinity,
    };
  }

  /** A watch event; it may be lost, and is never early. */
  #noticed(): void {
    if (this.#isCalm || !this.#random.chance(this.#options.watchLossPercent)) {
      this.#wakeAfter(this.#life, this.#random.exponential(this.#tickUs / 10));
    }
  }

  /** Watches of backups lose nothing: a Job that ends is looked at only then, or much later. */
  #noticedBackup(): void {
    this.#life.backups?.wakeAfter(this.#tickUs / 10);
  }

  /** Or sooner, where it is due sooner. */
  #wakeAfter(life: OperatorLife, delayUs: number): void {
    const { world } = this.#dependencies.simulation;
    const atUs = world.nowUs + delayUs;
    if (life.wakeAtUs <= atUs || life.wire.isDead) {
      return;
    }
    life.wakeAtUs = atUs;
    life.wire.schedule(delayUs, () => {
      if (life.wakeAtUs === atUs) {
        life.wakeAtUs = Infinity;
        this.#work(life);
      }
    });
  }

  #work(life: OperatorLife): void {
    if (life.isWorking) {
      life.isDirty = true;
      return;
    }
    life.isWorking = true;
    const { fence } = life;
    life.reconciler.reconcile(KEY, fence.signal).then(
      ({ requeueAfterMs }) => {
        life.failures = 0;
        this.#end(
          life,
          requeueAfterMs === null ? Infinity : requeueAfterMs * this.#dependencies.clock.usPerMs,
        );
      },
      (error: unknown) => this.#failed(life, fence, error),
    );
  }

  #failed(life: OperatorLife, fence: AbortController, error: unknown): void {
    if (life.wire.isDead) {
      return;
    }
    // What a host or a node refuses now, it may do later.
    const isRefusal = error instanceof HostError || error instanceof AdminError;
    if (!isRefusal && !fence.signal.aborted) {
      const text = error instanceof Error ? (error.stack ?? error.message) : String(error);
      this.#dependencies.simulation.world.violate(
        "operator-runs",
        `operator ${this.#options.name} failed: ${text}`,
      );
    }
    const delayMs = Math.min(RETRY_MAX_MS, RETRY_FIRST_MS * 2 ** life.failures);
    life.failures += 1;
    this.#end(life, delayMs * this.#dependencies.clock.usPerMs);
  }

  #end(life: OperatorLife, requeueAfterUs: number): void {
    life.isWorking = false;
    if (life.isDirty) {
      life.isDirty = false;
      this.#wakeAfter(life, 0);
    } else if (requeueAfterUs < Infinity) {
      this.#wakeAfter(life, requeueAfterUs);
    }
  }

  #passCrashPoint(wire: OperatorWire, name: string): void {
    const { cluster } = this.#dependencies.api.state;
    if (name.startsWith("operator-before-")) {
      this.#phase = cluster && this.#phaseOf(cluster);
    }
    // One kind of step serves several phases, and the operator should die in each.
    const isOfPhase = this.#phase !== null && name.startsWith("operator-");
    const point = isOfPhase ? `${name} in ${this.#phase}` : name;
    if (wire.isDead) {
      throw new OperatorDied("the operator is dead");
    }
    this.#stepsToDeath -= 1;
    // It dies once at every step of such a phase, even after the other faults have ended.
    const isNew = isOfPhase && !name.endsWith("write-status") && !this.#pointsPassed.has(point);
    if (isNew) {
      this.#pointsPassed.add(point);
    }
    if (isNew || this.#stepsToDeath <= 0 || this.#isFatal(point)) {
      this.#die(point);
      throw new OperatorDied(`the operator died at ${point}`);
    }
  }

  /** Names the part of a restore or of a replacement in which every step kills, or returns null. */
  #phaseOf(cluster: RaftCluster): string | null {
    const { replacesFor } = this.#dependencies.simulation.options;
    const { replacements, operation } = cluster.status ?? {};
    const isReplacing = (replacements?.volumeChange ?? replacements?.failedDisk) !== undefined;
    return replacesFor !== undefined && isReplacing
      ? `${operation?.type ?? "a pause"} for ${replacesFor}`
      : (activeRestore(cluster)?.phase ?? null);
  }

  /** Asked once of each, so that rare steps kill as often as common ones. */
  #isFatal(point: string): boolean {
    if (
      this.#isCalm ||
      this.#options.crashMeanTicks === Infinity ||
      this.#pointsPassed.has(point)
    ) {
      return false;
    }
    this.#pointsPassed.add(point);
    return this.#pointRandom.chance(FATAL_POINTS_PERCENT);
  }

  #die(at: string): void {
    const { simulation } = this.#dependencies;
    const { world, coverage } = simulation;
    this.#stepsToDeath = Infinity;
    this.#life.wire.die();
    coverage.add("operatorCrashes");
    world.trace.emit({ kind: "operator", text: `${this.#options.name} is killed ${at}` });
    const wasCalm = this.#isCalm;
    world.schedule(this.#random.exponential(2 * this.#tickUs), () => {
      if (wasCalm) {
        this.goOn();
      } else if (!this.#isCalm) {
        this.#life = this.#createLife();
        this.#wakeAfter(this.#life, 0);
      }
    });
  }

  /** Half of the deaths come at the edge of a step, the others at any time. */
  #planDeath(): void {
    const { crashMeanTicks } = this.#options;
    if (crashMeanTicks === Infinity) {
      return;
    }
    const delayUs = this.#random.exponential(crashMeanTicks * this.#tickUs);
    this.#dependencies.simulation.world.schedule(delayUs, () => {
      if (this.#isCalm) {
        return;
      }
      if (!this.#life.wire.isDead) {
        if (this.#random.chance(50)) {
          this.#die("in the middle");
        } else {
          this.#stepsToDeath = this.#random.between(1, STEPS_TO_DEATH_MAX);
        }
      }
      this.#planDeath();
    });
  }

  /**
   * It sleeps through whatever happens, and goes on with what it has seen; or it loses its Lease
   * and breaks off.
   */
  #planPause(): void {
    const { pauseMeanTicks } = this.#options;
    if (pauseMeanTicks === Infinity) {
      return;
    }
    const { world } = this.#dependencies.simulation;
    world.schedule(this.#random.exponential(pauseMeanTicks * this.#tickUs), () => {
      if (this.#isCalm) {
        return;
      }
      const life = this.#life;
      if (this.#random.chance(70)) {
        const ticks = this.#random.exponential(15);
        world.trace.emit({
          kind: "operator",
          text: `${this.#options.name} sleeps ${Math.ceil(ticks)} ticks`,
        });
        life.wire.pause(ticks * this.#tickUs);
      } else {
        world.trace.emit({ kind: "operator", text: `${this.#options.name} loses its Lease` });
        life.fence.abort(new Error("the Lease is lost"));
        life.fence = createFence();
      }
      this.#planPause();
    });
  }
}
