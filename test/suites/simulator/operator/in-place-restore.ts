import { EXIT_CODE } from "../../../../src/cli/exit-codes.ts";
import { OrderedRows } from "../../../../src/model/ordered-rows.ts";
import type { RaftCluster } from "../../../../src/operator/crd/api-types.ts";
import { claimOrdinal, podOrdinal } from "../../../../src/operator/crd/names.ts";
import {
  activeRestore,
  isIrreversible,
  RESTORE,
  type RestoreRequest,
} from "../../../../src/operator/crd/restore.ts";
import { listAt, textAt } from "../../../../src/utils/json.ts";
import type { FakeObject } from "../../../support/fake-api-objects.ts";
import type { Random } from "../../../support/random.ts";
import type { Simulation } from "../simulation.ts";
import type { ApiServer } from "./api-server.ts";
import { KEY } from "./api-state.ts";
import type { PodEnd } from "./jobs.ts";
import type { Pods } from "./pods.ts";

const GOOD = "old/good.snapshot";
const DAMAGED = "old/damaged.snapshot";
/** The time between two looks of the person who restores the cluster. */
const LOOK_TICKS = 4;
const REPORT = { revision: 1, backupRevision: 1 };

/**
 * A person who does what `kubectl raft restore` does until one restore is complete. Some attempts
 * name a damaged backup, and some are cancelled. A pod is only confirmed to be down if it is.
 */
export class InPlaceRestore {
  readonly #simulation: Simulation;
  readonly #api: ApiServer;
  readonly #pods: Pods;
  readonly #random: Random;
  #phase: "unused" | "faults" | "held" | "settling" = "unused";
  #request: RestoreRequest | null = null;
  #count = 0;
  #rows = OrderedRows.EMPTY;

  constructor(dependencies: {
    readonly simulation: Simulation;
    readonly api: ApiServer;
    readonly pods: Pods;
  }) {
    this.#simulation = dependencies.simulation;
    this.#api = dependencies.api;
    this.#pods = dependencies.pods;
    this.#random = dependencies.simulation.world.random("in-place-restore");
  }

  start(): void {
    this.#phase = "faults";
    this.#look();
  }

  /** Whether the faults or a restore still go on, and no restored cluster has begun. */
  get mayGoOn(): boolean {
    const { cluster } = this.#api.state;
    const { restore, clusterID } = cluster?.status ?? {};
    const isRestoring =
      this.#phase === "settling" && cluster !== null && activeRestore(cluster) !== null;
    const hasBegun = restore !== undefined && restore.clusterID === clusterID;
    return (this.#phase === "faults" || isRestoring) && !hasBegun;
  }

  rest(): void {
    this.#phase = this.#phase === "unused" ? "unused" : "held";
  }

  goOn(): void {
    this.#phase = this.#phase === "unused" ? "unused" : "settling";
  }

  findUnsettled(): string | null {
    const restore = this.#api.state.cluster?.status?.restore;
    const isOver =
      restore?.id === this.#request?.id &&
      activeRestore({ status: { ...(restore && { restore }) } }) === null;
    return this.#request === null || isOver ? null : `a restore has no end: ${restore?.message}`;
  }

  /** Does what `raftctl snapshot restore --in-place` does. Returns null for any other Job. */
  fill(job: FakeObject): PodEnd | null {
    const pod = listAt(job, "spec", "template", "spec", "containers")[0];
    const args = listAt(pod, "args").map(String);
    if (!args.some((arg) => arg.startsWith("--in-place="))) {
      return null;
    }
    const [ordinal = -1] = listAt(job, "spec", "template", "spec", "volumes").flatMap(
      (one) =>
        claimOrdinal(KEY.name, textAt(one, "persistentVolumeClaim", "claimName") ?? "") ?? [],
    );
    if (args[2]?.endsWith(DAMAGED) === true) {
      return { exitCode: EXIT_CODE.configuration, message: "raftctl: the file is damaged" };
    }
    if (this.#api.state.claims.get(ordinal)?.isTerminating !== false) {
      return { exitCode: EXIT_CODE.failure, message: "raftctl: the volume is gone" };
    }
    const { volume, life } = this.#simulation.process(ordinal);
    if (volume.identity.kind === "assigned" || life !== null) {
      return { exitCode: EXIT_CODE.configuration, message: "raftctl: /data is not empty" };
    }
    if (!volume.isFilled) {
      volume.fill(this.#rows);
    }
    const { stateMachine } = this.#simulation.options;
    const report = { ...REPORT, ...(stateMachine !== "kv" && { stateMachine }) };
    return { exitCode: EXIT_CODE.ok, message: JSON.stringify(report) };
  }

  #look(): void {
    const { cluster } = this.#api.state;
    if (this.#phase !== "held" && cluster !== null) {
      this.#act(cluster);
    }
    const { world, options } = this.#simulation;
    world.schedule(LOOK_TICKS * options.tickMs * 1000, () => this.#look());
  }

  #act(cluster: RaftCluster): void {
    const { restore } = cluster.status ?? {};
    if (restore?.id !== this.#request?.id) {
      return;
    }
    const active = activeRestore(cluster);
    const request = this.#request;
    if (active === null || request === null) {
      this.#pods.unreachable.clear();
      if (restore?.phase !== "Complete" && this.#count < 4) {
        this.#begin(cluster);
      }
      return;
    }
    if (this.#phase === "faults" && !isIrreversible(active) && this.#random.chance(3)) {
      this.#tell("cancels the restore");
      this.#api.setAnnotation(cluster, RESTORE, null);
    } else if (RESTORE in (cluster.metadata.annotations ?? {}) && active.storeID !== undefined) {
      // A request that changed at every look would make each of the operator's writes conflict.
      const down = (active.unreachable ?? []).filter(
        (name) => request.down?.includes(name) !== true && this.#switchOff(name),
      );
      if (request.confirm === undefined || down.length > 0) {
        this.#tell(`confirms the restore; down are: ${down.join(", ")}`);
        this.#ask({
          ...request,
          confirm: active.clusterID,
          down: [...(request.down ?? []), ...down],
        });
      }
    }
  }

  #begin({ metadata, status }: RaftCluster): void {
    const { clusterID } = status ?? {};
    const rows = this.#simulation.leader?.volume.written?.rows;
    const isSteady =
      (status?.members?.length ?? 0) > 0 &&
      status?.operation === undefined &&
      !this.#simulation.isConfigurationOpen;
    if (clusterID === undefined || metadata.deletionTimestamp !== undefined || !rows || !isSteady) {
      return;
    }
    // From now on the status must stay, because only it tells which of the volumes are in use.
    this.#simulation.hasLostQuorum = true;
    this.#count += 1;
    const path = this.#phase === "faults" && this.#random.chance(15) ? DAMAGED : GOOD;
    this.#rows = rows;
    // A member that the operator cannot reach goes on serving until its machine is switched off.
    if (this.#random.chance(50)) {
      const { ordinal } = this.#random.pick(status?.members ?? []);
      this.#tell(`sees the admin port of place ${ordinal} become unreachable`);
      this.#pods.unreachable.add(ordinal);
    }
    this.#tell(`asks to restore ${path}`);
    const from = { source: { volume: { claimName: "backups" } }, path };
    this.#ask({ id: `r${this.#count}`, clusterID, from });
  }

  /** Sometimes switches the machine of a pod off, which then stays off until the switch is over. */
  #switchOff(name: string): boolean {
    const ordinal = podOrdinal(KEY.name, name);
    if (ordinal === null || !this.#random.chance(this.#phase === "faults" ? 15 : 100)) {
      return false;
    }
    this.#tell(`switches the machine of ${name} off`);
    this.#pods.unreachable.delete(ordinal);
    this.#pods.keepOff(ordinal, () => {
      const { cluster } = this.#api.state;
      const active = cluster && activeRestore(cluster);
      return active !== null && active.phase !== "Opening";
    });
    return true;
  }

  #ask(request: RestoreRequest): void {
    this.#request = request;
    this.#api.annotate({ [RESTORE]: JSON.stringify(request) });
  }

  #tell(text: string): void {
    this.#simulation.world.trace.emit({ kind: "operator", text: `user ${text}` });
  }
}
