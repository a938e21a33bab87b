import { RECOVER_FROM } from "../../../../src/operator/crd/api-types.ts";
import { formatRecoverFrom } from "../../../../src/operator/crd/recovery-request.ts";
import { whyNotRecoverable } from "../../../../src/core/members/cluster-recovery.ts";
import type { Random } from "../../../support/random.ts";
import type { SimProcess } from "../node.ts";
import type { Simulation } from "../simulation.ts";
import type { ApiServer } from "./api-server.ts";
import { KEY } from "./api-state.ts";
import type { Pods } from "./pods.ts";

/** Between two looks of the person who recovers the cluster. */
const LOOK_TICKS = 15;

export interface QuorumLossDependencies {
  readonly simulation: Simulation;
  readonly api: ApiServer;
  readonly pods: Pods;
}

/**
 * Once in a run, a majority is lost: disks die, and machines are away for so long that a person
 * takes them for lost. The person then does what `kubectl raft recover` does, and in the end
 * releases the volumes that the old cluster has left.
 *
 * Some requests name no pod as down, which tests the invariant `silence-is-no-loss`: no recovery
 * begins while a voter has its volume, has not run since the request, and was not named.
 */
export class QuorumLoss {
  readonly #simulation: Simulation;
  readonly #api: ApiServer;
  readonly #pods: Pods;
  readonly #random: Random;
  readonly #haste: Random;
  readonly #tickUs: number;
  /** The voters that were not running at the last request, and that it did not name. */
  #unnamed: readonly { home: SimProcess; lives: number; storeId: string }[] = [];
  /** `held`: nothing happens. `settling`: no more losses, and the old volumes are released. */
  #phase: "faults" | "held" | "settling" = "faults";

  constructor(dependencies: QuorumLossDependencies) {
    this.#simulation = dependencies.simulation;
    this.#api = dependencies.api;
    this.#pods = dependencies.pods;
    this.#random = dependencies.simulation.world.random("quorum-loss");
    this.#haste = dependencies.simulation.world.random("quorum-loss-haste");
    this.#tickUs = dependencies.simulation.options.tickMs * 1000;
  }

  /** From then on the survivors are all that is left, so nothing else may be lost. */
  get hasStruck(): boolean {
    return this.#simulation.hasLostQuorum;
  }

  /** `afterTicks`: on average; infinity: never. */
  start(afterTicks: number): void {
    // Without a check of the quorum, a leader that is left alone leads for ever.
    if (afterTicks === Infinity || this.#simulation.options.raft.checkQuorum === false) {
      return;
    }
    this.#simulation.world.schedule(this.#random.exponential(afterTicks * this.#tickUs), () => {
      if (this.#phase === "faults" && !this.#strike()) {
        this.start(LOOK_TICKS);
      }
    });
  }

  rest(): void {
    this.#phase = "held";
  }

  goOn(): void {
    this.#phase = "settling";
  }

  /** False where the cluster is not steady, so that it would be unclear what it has lost. */
  #strike(): boolean {
    const { configurations, isConfigurationOpen, coverage } = this.#simulation;
    const { cluster } = this.#api.state;
    const { voters, votersOutgoing } = configurations.latest.confState;
    const homes = voters.flatMap((voter) => this.#simulation.processOf(voter) ?? []);
    const isSteady =
      cluster?.status?.clusterID !== undefined &&
      cluster.metadata.deletionTimestamp === undefined &&
      cluster.status.operation === undefined &&
      votersOutgoing.length === 0 &&
      !isConfigurationOpen;
    if (!isSteady || voters.length < 2 || homes.length < voters.length) {
      return false;
    }
    this.#simulation.hasLostQuorum = true;
    coverage.add("lostQuorums");
    this.#api.watch(() => this.#checkUnnamed());
    for (const home of this.#random.take(homes, Math.ceil(voters.length / 2))) {
      this.#lose(home);
    }
    this.#look();
    return true;
  }

  #lose(home: SimProcess): void {
    if (this.#random.chance(60)) {
      this.#tell(`sees the disk of place ${home.place} die`);
      home.crash("its disk died");
      home.replaceVolume();
      home.restartAfterFailure();
    } else {
      const ticks = this.#random.exponential(400);
      this.#tell(`sees the machine of place ${home.place} die for ${Math.ceil(ticks)} ticks`);
      this.#pods.killMachine(home.place, ticks * this.#tickUs);
    }
  }

  #look(): void {
    if (this.#phase !== "held") {
      this.#askForRecovery();
    }
    if (this.#phase === "settling") {
      this.#releaseVolumes();
    }
    this.#simulation.world.schedule(LOOK_TICKS * this.#tickUs, () => this.#look());
  }

  #askForRecovery(): void {
    const { cluster } = this.#api.state;
    const { voters } = this.#simulation.configurations.latest.confState;
    const survivors = voters.flatMap((voter) => {
      const life = this.#simulation.processOf(voter)?.assignedLife ?? null;
      return life !== null && whyNotRecoverable(life.storage) === null ? [life] : [];
    });
    const isOver =
      cluster === null ||
      this.#simulation.losses > 0 ||
      cluster.status?.recovery !== undefined ||
      cluster.metadata.annotations?.[RECOVER_FROM] !== undefined;
    if (isOver || survivors.length === 0 || survivors.length > voters.length / 2) {
      return;
    }
    const { process, volume } = this.#random.pick(survivors);
    const away = this.#simulation.processes.filter(({ life }) => life === null);
    const isHasty = this.#haste.chance(25);
    this.#unnamed = voters
      .flatMap((voter) => this.#simulation.processOf(voter) ?? [])
      .filter((home) => isHasty && away.includes(home))
      .map((home) => ({ home, lives: home.lives, storeId: home.volume.storeId }));
    const survivor = formatRecoverFrom({
      clusterId: cluster.status?.clusterID ?? "",
      podName: `${KEY.name}-${process.place}`,
      storeId: volume.storeId,
      keepsRevision: false,
      down: isHasty ? [] : away.map(({ place }) => `${KEY.name}-${place}`),
    });
    this.#tell(`asks to recover from ${survivor}`);
    this.#api.annotate({ [RECOVER_FROM]: survivor });
  }

  #checkUnnamed(): void {
    const silent = this.#unnamed.find(
      ({ home, lives, storeId }) => home.lives === lives && home.volume.storeId === storeId,
    );
    if (silent !== undefined && this.#api.state.cluster?.status?.recovery !== undefined) {
      this.#simulation.world.violate(
        "silence-is-no-loss",
        `a recovery begins although place ${silent.home.place} has its volume, has not responded, and was not named`,
      );
    }
  }

  /** As the manual says: "by deleting its claim and its pod". */
  #releaseVolumes(): void {
    for (const { ordinal, uid } of this.#api.state.cluster?.status?.abandoned?.volumes ?? []) {
      const claim = this.#api.state.claims.get(ordinal);
      const pod = this.#api.state.pods.get(ordinal);
      if (claim?.uid === uid && !claim.isTerminating) {
        this.#tell(`releases ${claim.name}`);
        this.#api.putClaim({ ...claim, isTerminating: true });
        if (pod !== undefined) {
          this.#pods.terminate(pod);
        }
      }
    }
  }

  #tell(text: string): void {
    this.#simulation.world.trace.emit({ kind: "operator", text: `user ${text}` });
  }
}
