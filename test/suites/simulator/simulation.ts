import { Abandonment } from "./abandonment.ts";
import { initialClusterState } from "../../../src/node.ts";
import type { LogIndex, NodeId } from "../../../src/raft/index.ts";
import type { NodeMetrics } from "../../../src/core/node-metrics.ts";
import { type Application, createKvApplication } from "./application.ts";
import { ChangeWatch } from "./change-watch.ts";
import { Checks } from "./checks/check.ts";
import type { Configurations } from "./checks/configurations.ts";
import type { Ledger } from "./checks/ledger.ts";
import { createLogChecks, type LogChecks } from "./checks/log-checks.ts";
import { Coverage } from "./coverage.ts";
import { createDamageApplication } from "./damage/damage-application.ts";
import { DamageWatch } from "./damage/damage-watch.ts";
import { createAlarmApplication } from "./definition/alarm-application.ts";
import { DefinitionWatch } from "./definition/definition-watch.ts";
import { type SimStorage, SimVolume } from "./disk.ts";
import { LeaseWatch } from "./lease-client.ts";
import { SimNetwork } from "./network.ts";
import { type Life, SimProcess } from "./node.ts";
import { PLACES_MAX, type SimOptions } from "./options.ts";
import { createSilentMetrics } from "./silent-metrics.ts";
import { RoleWatch } from "./role-watch.ts";
import { Effects } from "./rows/effects.ts";
import { createRowApplication } from "./rows/row-application.ts";
import type { World } from "./world.ts";

export const CLUSTER_ID = "cluster-1";

/**
 * Everything that one seed makes: the world, its processes, network and disks, and whoever watches
 * them.
 */
export class Simulation {
  readonly options: SimOptions;
  readonly world: World;
  readonly coverage: Coverage = new Coverage();
  readonly checks: Checks = new Checks({ ignores: (life) => this.isFormer(life) });
  readonly network: SimNetwork;
  readonly abandonment: Abandonment = new Abandonment({ simulation: this });
  readonly leases: LeaseWatch = new LeaseWatch({ simulation: this });
  readonly watch: ChangeWatch = new ChangeWatch({ simulation: this });
  readonly damage: DamageWatch;
  /** This is null unless the state machine is from `defineStateMachine`. */
  readonly definition: DefinitionWatch | null;
  readonly application: Application;
  readonly effects: Effects = new Effects({ simulation: this });
  readonly processes: readonly SimProcess[];
  readonly metrics: NodeMetrics = createSilentMetrics();
  /** The process in which the present step happens. */
  touched: Life | null = null;
  #restorations = 0;
  #logChecks: LogChecks;
  /** Null before the first member. */
  #clusterId: string | null = null;
  /** Of clusters that lost their quorum and were replaced by a new one. */
  readonly #formerClusterIds = new Set<string>();
  readonly #succeeded: ((storage: SimStorage) => void)[] = [];
  /** A majority may be lost for good: then a person must help, whatever volumes are there. */
  hasLostQuorum = false;
  haveFaultsEnded = false;
  /** Whether members of this cluster are told to serve nobody. */
  isAbandoned: (clusterId: string) => boolean = () => false;
  /** What the cluster's first members start from. */
  readonly initial: ReturnType<typeof initialClusterState>;

  constructor(options: SimOptions, dependencies: { readonly world: World }) {
    this.options = options;
    this.world = dependencies.world;
    this.damage = new DamageWatch({ simulation: this });
    this.application = createApplication(options);
    this.network = new SimNetwork(options.network, { simulation: this });
    this.processes = Array.from(
      { length: PLACES_MAX },
      (_, place) => new SimProcess({ place }, { simulation: this }),
    );
    for (const { address, place } of this.processes) {
      this.network.registerAddress(address, place);
    }
    this.initial = this.#describeInitial();
    const { metadata, memberBook } = this.initial;
    this.#logChecks = createLogChecks({ ...metadata, memberBook }, this);
    this.checks.addAll(this.#logChecks.all);
    this.checks.add(new RoleWatch({ trace: this.world.trace }));
    this.definition =
      options.stateMachine === "definition" ? new DefinitionWatch({ simulation: this }) : null;
    this.checks.addAll(this.definition === null ? [] : [this.definition]);
  }

  get ledger(): Ledger {
    return this.#logChecks.ledger;
  }

  get configurations(): Configurations {
    return this.#logChecks.configurations;
  }

  /**
   * How often all volumes were stopped and came back as they were at some time. What was sent
   * before reaches nobody after it.
   */
  get restorations(): number {
    return this.#restorations;
  }

  /** Nothing runs: from now on only what clients see counts. */
  beginAnew(): void {
    this.#restorations += 1;
    this.checks.clear();
  }

  /** There is, or was, a member. */
  get hasBegun(): boolean {
    return this.#clusterId !== null;
  }

  /** How often acknowledged writes may have been lost, through no fault of any member. */
  get losses(): number {
    return this.#restorations + this.#formerClusterIds.size;
  }

  /** Called when a new cluster has taken the place of one without a quorum. */
  onSuccession(callback: (first: SimStorage) => void): void {
    this.#succeeded.push(callback);
  }

  /**
   * A process has this store open. If it is the first of another cluster, then that one has taken
   * the former one's place, and its log begins with what is applied here.
   */
  meet(storage: SimStorage): void {
    const identity = storage.identity();
    const { confState } = storage.initialState();
    if (
      identity.kind === "unassigned" ||
      identity.clusterId === this.#clusterId ||
      this.#formerClusterIds.has(identity.clusterId) ||
      confState.voters.length === 0
    ) {
      return;
    }
    const former = this.#clusterId;
    this.#clusterId = identity.clusterId;
    const metadata = storage.snapshot()?.metadata;
    if (former === null || metadata === undefined) {
      return;
    }
    this.#formerClusterIds.add(former);
    this.checks.removeAll(this.#logChecks.all);
    this.#logChecks = createLogChecks({ ...metadata, memberBook: storage.memberBook() }, this);
    this.checks.addAll(this.#logChecks.all);
    for (const callback of this.#succeeded) {
      callback(storage);
    }
  }

  /** A new cluster has taken its place. */
  isReplaced(clusterId: string): boolean {
    return this.#formerClusterIds.has(clusterId);
  }

  isFormer({ parts }: Life): boolean {
    return parts !== null && this.isReplaced(parts.clusterId);
  }

  /** After each step. */
  checkTouched(): void {
    const life = this.touched;
    this.touched = null;
    if (life !== null && !life.isDead) {
      if (this.isFormer(life) && this.abandonment.leadsOn(life)) {
        this.world.violate(
          "old-cluster-silent",
          `node ${life.nodeId} leads ${life.parts?.clusterId}, which was replaced by ${this.#clusterId}, and can reach that`,
        );
      }
      this.checks.stepped(life);
    }
  }

  process(place: number): SimProcess {
    const found = this.processes[place];
    if (found === undefined) {
      throw new RangeError(`there is no place ${place}`);
    }
    return found;
  }

  /**
   * The process on whose volume the member lives, running or not; null where that volume is lost.
   */
  processOf(nodeId: NodeId): SimProcess | null {
    return this.processes.find((process) => process.nodeId === nodeId) ?? null;
  }

  /** Lives that run a node which may serve. */
  get lives(): readonly Life[] {
    return this.processes.flatMap(({ assignedLife }) =>
      assignedLife === null || assignedLife.isWithdrawn || this.isFormer(assignedLife)
        ? []
        : [assignedLife],
    );
  }

  /** The one that leads in the highest term; null where none does. */
  get leader(): Life | null {
    let best: { readonly life: Life; readonly term: number } | null = null;
    for (const life of this.lives) {
      if (life.parts?.node.isLeader() === true) {
        const { term } = life.storage.initialState().hardState;
        if (best === null || term > best.term) {
          best = { life, term };
        }
      }
    }
    return best?.life ?? null;
  }

  createVolume(storeId: string): SimVolume {
    return new SimVolume(
      // Of every second place, in every seed.
      { storeId, isSmall: Number(storeId.split("-")[1]) % 2 === 1, ...this.options.disk },
      { random: this.world.random(`volume-${storeId}`) },
    );
  }

  /**
   * The first members start on volumes that have their identities; the spare places stay empty.
   * Without an operator only.
   */
  startFirstMembers(): void {
    const initial = this.initial;
    for (const process of this.processes.slice(0, this.options.voters)) {
      const nodeId = process.place + 1;
      process.volume.assign({ clusterId: CLUSTER_ID, nodeId, initial });
      process.start();
    }
  }

  /**
   * True where a configuration change was made that is neither in force nor ruled out. Where
   * volumes were set back, nobody knows any more, and no member comes or goes.
   */
  get isConfigurationOpen(): boolean {
    return this.#restorations === 0 && this.configurations.isOpen(this.ledger.lastIndex);
  }

  /**
   * Whether the member, running or not, has the newest configuration in force, as far as it has
   * written, or beyond the reach of a crash.
   */
  knowsConfiguration(nodeId: NodeId, how: "written" | "durable"): boolean {
    const image = this.processOf(nodeId)?.volume[how] ?? null;
    return image !== null && image.state.applied.index >= this.configurations.latest.index;
  }

  /** How far the cluster is known to have come. */
  get committedIndex(): LogIndex {
    return this.#restorations === 0
      ? this.ledger.lastIndex
      : Math.max(
          0,
          ...this.lives.flatMap((life) => (life.isDiverged ? [] : [life.storage.appliedIndex()])),
        );
  }

  #describeInitial(): ReturnType<typeof initialClusterState> {
    const members = this.processes
      .slice(0, this.options.operator && !this.options.operatorAdopts ? 1 : this.options.voters)
      .map((process) => process.peerAddress(process.place + 1));
    const initial = initialClusterState(...members);
    const { formatVersion } = this.options;
    return formatVersion === undefined
      ? initial
      : { ...initial, memberBook: { ...initial.memberBook, formatVersion } };
  }
}

function createApplication(options: SimOptions): Application {
  if (options.stateMachine === "rows") {
    return createRowApplication(options);
  }
  if (options.stateMachine === "definition") {
    return createAlarmApplication(options);
  }
  return options.damage === null ? createKvApplication(options) : createDamageApplication(options);
}
