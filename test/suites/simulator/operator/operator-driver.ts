import type { FakeObject } from "../../../support/fake-api-objects.ts";
import type { MembershipDriver } from "../membership.ts";
import { PLACES_MAX } from "../options.ts";
import { CLUSTER_ID, type Simulation } from "../simulation.ts";
import { ApiServer } from "./api-server.ts";
import { firstOrdinalOf, KEY } from "./api-state.ts";
import { Backups } from "./backups.ts";
import { Calendar } from "./calendar.ts";
import { InPlaceRestore } from "./in-place-restore.ts";
import { Jobs } from "./jobs.ts";
import { KubeApi } from "./kube-api.ts";
import { OperatorChecks } from "./operator-checks.ts";
import { OperatorClock } from "./operator-clock.ts";
import { drawOperatorOptions, type OperatorOptions } from "./operator-options.ts";
import { SimOperatorProcess } from "./operator-process.ts";
import { Pods } from "./pods.ts";
import { QuorumLoss } from "./quorum-loss.ts";
import { Replacements } from "./replacements.ts";
import { Restoration } from "./restoration.ts";
import { User } from "./user.ts";
import { VolumeGrowth } from "./volume-growth.ts";
import { Zones } from "./zones.ts";

/** The old and the new cluster need places side by side, and only one of them succeeds another. */
const FOR_RESTORES = { replicasMax: 3, quorumLossTicks: Infinity } as const;
/** A lost status would forget a change of the StorageClass, which the run expects to end. */
function forStorage({ userWeights }: OperatorOptions): Partial<OperatorOptions> {
  return { ...FOR_RESTORES, userWeights: { ...userWeights, recreate: 0, wipeStatus: 0 } };
}

function withoutScaling({ userWeights, replicas }: OperatorOptions): Partial<OperatorOptions> {
  return { replicasMax: replicas, userWeights: { ...userWeights, scale: 0, roll: 4 } };
}

/**
 * Members come and go by the real operator: an API server, pods and volumes, operators that die,
 * people that change their minds.
 */
export function createOperatorDriver(
  simulation: Simulation,
  overrides: Partial<OperatorOptions> = {},
): OperatorDriver {
  return new OperatorDriver(overrides, { simulation });
}

export class OperatorDriver implements MembershipDriver {
  readonly options: OperatorOptions;
  readonly api: ApiServer;
  readonly pods: Pods;
  readonly #simulation: Simulation;
  readonly #checks: OperatorChecks;
  readonly #operators: readonly SimOperatorProcess[];
  readonly #user: User;
  readonly #growth: VolumeGrowth;
  readonly #replacements: Replacements | null;
  readonly #quorumLoss: QuorumLoss;
  readonly #restoration: Restoration;
  readonly #backups: Backups;
  readonly #inPlace: InPlaceRestore;
  readonly #kube: KubeApi;
  readonly #jobs: Jobs;
  readonly #zones: Zones;
  #isGoingOn = false;

  constructor(
    overrides: Partial<OperatorOptions>,
    dependencies: { readonly simulation: Simulation },
  ) {
    const { simulation } = dependencies;
    const random = simulation.world.random("operator-options");
    const drawn = drawOperatorOptions(random, simulation.options.voters);
    const options = {
      ...drawn,
      ...(simulation.options.restoresInPlace === true && FOR_RESTORES),
      ...(simulation.options.replacesFor !== undefined && forStorage(drawn)),
    };
    const keepsSize = simulation.options.zones?.keepsSize === true;
    this.options = { ...options, ...(keepsSize && withoutScaling(options)), ...overrides };
    this.#simulation = simulation;
    // The members of a larger cluster would find no places in a row beside its abandoned volumes.
    const membersMax = Math.max(this.options.replicas, this.options.replicasMax);
    this.api = new ApiServer({ hasStartOrdinals: 2 * membersMax <= PLACES_MAX });
    this.#checks = new OperatorChecks({ simulation, api: this.api });
    this.pods = new Pods({ api: this.api, simulation, checks: this.#checks });
    const calendar = new Calendar({ simulation });
    const clock = new OperatorClock(this.options, { simulation });
    const { api, pods } = this;
    const served = { simulation, api, pods, checks: this.#checks, clock };
    const kube = new KubeApi({ now: () => calendar.now }, served);
    this.#replacements =
      simulation.options.replacesMembers === true ? new Replacements(served) : null;
    const parts = { ...served, kube, calendar, replacements: this.#replacements };
    this.#kube = kube;
    this.#operators = Array.from(
      { length: this.options.operators },
      (_, at) => new SimOperatorProcess({ ...this.options, name: `operator-${at + 1}` }, parts),
    );
    this.#quorumLoss = new QuorumLoss(parts);
    this.#restoration = new Restoration(parts);
    this.#backups = new Backups(parts);
    this.#inPlace = new InPlaceRestore(parts);
    const programs = {
      restore: (job: FakeObject) => this.#inPlace.fill(job) ?? this.#restoration.fill(job),
      backup: (job: FakeObject) => this.#backups.save(job),
    };
    this.#jobs = new Jobs({ programs }, parts);
    this.#user = new User(this.options, {
      ...parts,
      quorumLoss: this.#quorumLoss,
      restoration: this.#restoration,
    });
    this.#growth = new VolumeGrowth(parts);
    this.#zones = new Zones(parts);
  }

  begin(): void {
    const { coverage, checks, options } = this.#simulation;
    coverage.add("operatorSeeds");
    this.#simulation.isAbandoned = (clusterId) =>
      this.api.state.abandoned.split("\n").includes(clusterId);
    if (options.restoresInPlace !== true) {
      this.#simulation.onSuccession((first) => this.#checks.recovery.succeeded(first));
    }
    checks.add(this.#checks);
    this.pods.start();
    this.#zones.start();
    if (options.operatorAdopts) {
      this.#makeOldCluster();
    } else if (this.options.restores) {
      this.#restoration.start();
    }
    this.#jobs.start();
    if (options.restoresInPlace === true) {
      this.#inPlace.start();
      if (options.stateMachine === "kv") {
        this.#checks.inPlace.changes.start(() => this.#inPlace.mayGoOn);
      }
    }
    if (this.options.backupMeanTicks < Infinity) {
      this.#backups.start(this.options);
    }
    this.#user.start();
    this.#replacements?.start();
    this.#growth.start(this.options.growthMeanTicks);
    this.#quorumLoss.start(this.options.quorumLossTicks);
    for (const operator of this.#operators) {
      operator.start();
    }
  }

  /** Nothing happens to pods and members any more, until all faults are over. */
  calm(): void {
    this.#user.rest();
    this.#replacements?.rest();
    this.#growth.rest();
    this.#zones.rest();
    this.#quorumLoss.rest();
    this.#restoration.rest();
    this.#backups.rest();
    this.#inPlace.rest();
    this.#jobs.hold();
    this.pods.hold();
    for (const operator of this.#operators) {
      operator.hold();
    }
  }

  /** Asked only once all faults are over: then operators, controllers and people go on. */
  findUnsettled(): string | null {
    if (!this.#isGoingOn) {
      this.#isGoingOn = true;
      this.pods.goOn();
      this.#user.goOn();
      this.#zones.goOn();
      this.#quorumLoss.goOn();
      this.#restoration.goOn();
      this.#backups.goOn();
      this.#inPlace.goOn();
      this.#jobs.goOn();
      for (const operator of this.#operators) {
        operator.goOn();
      }
    }
    const unsettled =
      this.#inPlace.findUnsettled() ??
      this.#findUnready() ??
      this.#findWrongMembers() ??
      this.#growth.findUnsettled() ??
      this.#backups.findUnsettled() ??
      this.#replacements?.findUnsettled() ??
      null;
    if (unsettled === null) {
      this.#checks.restore.settled(this.#kube.list("secrets"));
    }
    return unsettled;
  }

  mayLoseVolume(place: number): boolean {
    return this.#user.mayLoseVolume(place);
  }

  loseVolume(place: number): void {
    this.#user.loseVolume(place);
  }

  #findUnready(): string | null {
    const { cluster } = this.api.state;
    const ready = cluster?.status?.conditions?.find(({ type }) => type === "Ready");
    if (cluster === null || ready === undefined) {
      return "the resource does not exist, or nobody has looked at it";
    }
    if (ready.status !== "True") {
      return `the resource is not Ready: ${ready.reason}: ${ready.message}`;
    }
    const { generation } = cluster.metadata;
    if (cluster.status?.observedGeneration !== generation) {
      return `generation ${generation} of the resource was not looked at`;
    }
    const { operation } = cluster.status;
    return operation === undefined ? null : `an operation has no end: ${JSON.stringify(operation)}`;
  }

  #findWrongMembers(): string | null {
    const { cluster, set, pods } = this.api.state;
    const { voters, learners } = this.#simulation.configurations.latest.confState;
    const places = voters
      .map((voter) => this.#simulation.processOf(voter)?.place ?? -1)
      .sort((left, right) => left - right);
    const replicas = cluster?.spec.replicas ?? 0;
    const first = firstOrdinalOf(set);
    const skipsPlaces =
      !this.api.hasStartOrdinals && (cluster?.status?.abandoned?.volumes.length ?? 0) > 0;
    const wanted = skipsPlaces ? places : Array.from({ length: replicas }, (_, at) => first + at);
    const isRight = places.length === replicas && places.join(" ") === wanted.join(" ");
    if (!isRight || learners.length > 0) {
      return `the voters are at places ${places.join(", ")} with ${learners.length} learners, asked for are ${replicas} of ${KEY.name}`;
    }
    const size = skipsPlaces ? Math.max(...places) + 1 : replicas;
    return set?.size === size && pods.size === size
      ? null
      : `the StatefulSet has ${set?.size} and there are ${pods.size} pods, needed are ${size}`;
  }

  /**
   * The volumes of a cluster that was made before, whose resource somebody has deleted and now
   * makes anew.
   */
  #makeOldCluster(): void {
    const { initial, processes, options } = this.#simulation;
    this.#checks.exists(initial.metadata.confState.voters);
    for (const process of processes.slice(0, options.voters)) {
      this.pods.addClaim(process.place);
      process.volume.assign({ clusterId: CLUSTER_ID, nodeId: process.place + 1, initial });
      process.start();
    }
  }
}
