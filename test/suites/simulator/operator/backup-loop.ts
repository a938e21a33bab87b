import { setMaxListeners } from "node:events";
import { BackupReconciler } from "../../../../src/operator/backup/backup-reconciler.ts";
import { OwnSchedules } from "../../../../src/operator/backup/copied-backups.ts";
import { ScheduleReconciler } from "../../../../src/operator/backup/schedule-reconciler.ts";
import type { ClusterKey } from "../../../../src/operator/crd/names.ts";
import { HostError } from "../../../../src/operator/crd/host-error.ts";
import type { KubeClient } from "../../../../src/operator/kube-runtime/kube-client.ts";
import type { Reconciler } from "../../../../src/operator/kube-runtime/main-loop.ts";
import type { World } from "../world.ts";
import { KEY } from "./api-state.ts";
import type { Calendar } from "./calendar.ts";
import type { KubeApi } from "./kube-api.ts";
import type { OperatorWire } from "./operator-wire.ts";

const RETRY_MS = 5000;

/**
 * What one life of an operator does for backups: the real reconcilers, one object after another. It
 * ends with the wire, whose calls are never answered then.
 */
export class BackupLoop {
  readonly #wire: OperatorWire;
  readonly #kube: KubeApi;
  readonly #calendar: Calendar;
  readonly #world: World;
  readonly #backups: Reconciler;
  readonly #schedules: Reconciler;
  /** Never aborted. */
  readonly #signal = new AbortController().signal;
  #isWorking = false;
  #isDirty = false;
  #wakeAtUs = Infinity;

  constructor(dependencies: {
    readonly wire: OperatorWire;
    readonly client: KubeClient;
    readonly kube: KubeApi;
    readonly calendar: Calendar;
    readonly world: World;
  }) {
    const { client, calendar } = dependencies;
    this.#wire = dependencies.wire;
    this.#kube = dependencies.kube;
    this.#calendar = calendar;
    this.#world = dependencies.world;
    setMaxListeners(0, this.#signal);
    const nowMs = (): number => calendar.nowMs;
    const events = { record: () => undefined };
    const own = new OwnSchedules();
    this.#backups = new BackupReconciler({ client, events, nowMs, defaultImage: "node:2", own });
    this.#schedules = new ScheduleReconciler({ client, nowMs, own });
  }

  /** Or sooner, where it is due sooner. */
  wakeAfter(delayUs: number): void {
    const atUs = this.#world.nowUs + Math.max(1, delayUs);
    if (this.#wakeAtUs <= atUs) {
      return;
    }
    this.#wakeAtUs = atUs;
    this.#wire.schedule(Math.max(1, delayUs), () => {
      if (this.#wakeAtUs === atUs) {
        this.#wakeAtUs = Infinity;
        this.#work();
      }
    });
  }

  #work(): void {
    if (this.#isWorking) {
      this.#isDirty = true;
      return;
    }
    this.#isWorking = true;
    this.#pass().then(
      (requeueAfterMs) => {
        this.#isWorking = false;
        if (this.#isDirty) {
          this.#isDirty = false;
          this.wakeAfter(0);
        } else if (requeueAfterMs < Infinity) {
          this.wakeAfter(this.#calendar.toUs(requeueAfterMs));
        }
      },
      (error: unknown) => {
        if (!this.#wire.isDead) {
          this.#world.violate("operator-runs", `a backup's reconciler failed: ${String(error)}`);
        }
      },
    );
  }

  /** Returns when the next one is due. */
  async #pass(): Promise<number> {
    let requeueAfterMs = await this.#reconcile(this.#schedules, KEY);
    for (const { metadata } of this.#kube.list("raftbackups")) {
      const key = { namespace: KEY.namespace, name: metadata.name };
      requeueAfterMs = Math.min(requeueAfterMs, await this.#reconcile(this.#backups, key));
    }
    return requeueAfterMs;
  }

  async #reconcile(reconciler: Reconciler, key: ClusterKey): Promise<number> {
    try {
      const { requeueAfterMs } = await reconciler.reconcile(key, this.#signal);
      return requeueAfterMs ?? Infinity;
    } catch (error) {
      if (error instanceof HostError) {
        return RETRY_MS;
      }
      throw error;
    }
  }
}
