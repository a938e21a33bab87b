import {
  checkStateKept,
  DEFAULT_RAFT_NODE_LIMITS,
  RaftNode,
  type RaftNodeOptions,
} from "../../../src/node.ts";
import { DivergedError, type LogIndex, type NodeId } from "../../../src/raft/index.ts";
import { Lessor, type LessorDependencies } from "../../../src/api/lease/lessor.ts";
import { createApplicationParts } from "../../../src/process/chores/application-parts.ts";
import { KvCompactor } from "../../../src/process/chores/kv-compactor.ts";
import { KvSweeper } from "../../../src/process/chores/kv-sweeper.ts";
import { RulesSwitch } from "../../../src/process/chores/rules-switch.ts";
import type { Application } from "../../../src/process/hosting/application.ts";
import { FORMAT_VERSIONS } from "../../../src/model/format-versions.ts";
import { type HistoryBounds, isBounded } from "../../../src/state-machine/kv/history-window.ts";
import { KvStateMachine } from "../../../src/state-machine/kv/kv-state-machine.ts";
import { hideSessionRows } from "../../../src/state-machine/sessions/session-rows.ts";
import { SessionStateMachine } from "../../../src/state-machine/sessions/session-state-machine.ts";
import type { RulesVersions } from "../../../src/state-machine/types.ts";
import {
  type ApplyOperations,
  type ClusterRecovery,
  type IdentityAssignment,
  type PersistOperations,
  StorageError,
  type StoreIdentity,
} from "../../../src/storage/types.ts";
import { type Logger, SILENT_LOGGER } from "../../../src/utils/logger.ts";
import { MemberIntegrity } from "./damage/member-integrity.ts";
import type { SimProcess } from "./node.ts";
import type { SimStorage, SimVolume, StorageObserver, VolumeUser } from "./disk.ts";
import { slowDown } from "./slow-machine.ts";
import { createTraceLogger } from "./trace-logger.ts";
import { SimTransport } from "./transport.ts";
import type { Simulation } from "./simulation.ts";
import { type Scheduler, SimClock } from "./world.ts";

/** The downgrade window is far shorter than in the product, because a run lasts seconds. */
const NEW_FORMATS_AFTER_MS = 2000;

/** A task of a process; null after it was cancelled. */
export interface Task {
  run: (() => void) | null;
}

/** Thrown to stop the code of a process that has died. */
class ProcessDied extends Error {
  override readonly name = "ProcessDied";
}

/** The parts of a process whose volume has an identity. */
export interface AssignedParts {
  readonly nodeId: NodeId;
  readonly clusterId: string;
  readonly node: RaftNode;
  readonly machine: SessionStateMachine;
  /** What the sessions are wrapped around, if it is the default state machine. */
  readonly kv: KvStateMachine | null;
  /** Null if the rules of the state machine never change. */
  readonly rules: RulesVersions | null;
  /** What stamps the commands. It is null unless the run has a definition. */
  readonly application: Application | null;
  /** Null in a run without leases. */
  readonly lessor: Lessor | null;
  readonly transport: SimTransport;
}

/**
 * One run of a process, from its start to its death. Its scheduled tasks end with it, and wait
 * while it is paused.
 */
export class Life implements Scheduler, VolumeUser, StorageObserver {
  readonly process: SimProcess;
  /** 1 for the first life of the process. */
  readonly number: number;
  readonly version: number;
  readonly volume: SimVolume;
  readonly storage: SimStorage;
  readonly clock: SimClock;
  /** Null in a run without damage. */
  readonly integrity: MemberIntegrity | null;
  readonly #simulation: Simulation;
  #parts: AssignedParts | null = null;
  #isDead = false;
  #isDiverged = false;
  #isWithdrawn = false;
  /** True once the node applies no more entries. */
  hasNodeEnded = false;
  #housekeeping: readonly Disposable[] = [];
  readonly #deathWatchers = new Set<() => void>();
  /** Of the simulation, when this life began. */
  readonly restorations: number;

  constructor(
    options: { readonly process: SimProcess; readonly number: number },
    dependencies: { readonly simulation: Simulation },
  ) {
    const { simulation } = dependencies;
    this.process = options.process;
    this.number = options.number;
    this.version = options.process.version;
    this.volume = options.process.volume;
    this.#simulation = simulation;
    this.restorations = simulation.restorations;
    this.storage = this.volume.open(this, this);
    const random = simulation.world.random(`clock-${this.process.place}`);
    const drift = simulation.options.clockDriftPercent / 100;
    this.clock = new SimClock(
      { rate: 1 + (random.unit() * 2 - 1) * drift, startMs: random.below(1_000_000) },
      { world: simulation.world, scheduler: this },
    );
    this.integrity =
      simulation.options.damage === null ? null : new MemberIntegrity(this, { simulation });
  }

  get isDead(): boolean {
    return this.#isDead;
  }

  /** Its node has stopped for good; the process goes on, to tell it. */
  get isDiverged(): boolean {
    return this.#isDiverged;
  }

  /** Null while the volume has no identity. */
  get parts(): AssignedParts | null {
    return this.#parts;
  }

  get nodeId(): NodeId | null {
    return this.#parts?.nodeId ?? null;
  }

  schedule(delayUs: number, run: () => void): Disposable {
    const task: Task = { run };
    this.#simulation.world.schedule(delayUs, () => this.dispatch(task));
    return {
      [Symbol.dispose]: () => {
        task.run = null;
      },
    };
  }

  async sleep(delayUs: number): Promise<void> {
    await new Promise<void>((resolve) => {
      this.schedule(delayUs, resolve);
    });
  }

  /**
   * Runs the node where the volume has an identity. Called once at the start, and once more when an
   * identity is given.
   */
  begin(): void {
    const identity = this.volume.identity;
    if (identity.kind === "assigned" && this.#parts === null) {
      try {
        this.#parts = this.#createParts(identity);
      } catch (error) {
        // What is stored contradicts itself: it never starts again.
        this.#fail(error);
        return;
      }
      this.#simulation.meet(this.storage);
      this.#simulation.checks.started(this);
      this.#parts.node.run().then(
        () => {
          this.hasNodeEnded = true;
        },
        (error: unknown) => this.#fail(error),
      );
      this.integrity?.repair.start();
      this.followAbandonment();
    }
  }

  /** True while its node is stopped because a new cluster has taken the place of its own. */
  get isWithdrawn(): boolean {
    return this.#isWithdrawn;
  }

  /**
   * Stops the node once its cluster is abandoned. If the cluster goes on after all, the process
   * starts again.
   */
  followAbandonment(): void {
    const parts = this.#parts;
    const { abandonment } = this.#simulation;
    if (parts === null || abandonment.isKnownTo(this, parts.clusterId) === this.#isWithdrawn) {
      return;
    }
    if (this.#isWithdrawn) {
      this.process.crash("its cluster may serve again");
      this.process.restartAfterFailure();
      return;
    }
    this.#isWithdrawn = true;
    this.schedule(0, () => {
      parts.node.close().catch((error: unknown) => this.#fail(error));
    });
  }

  /** A member of the cluster that has replaced its own refuses it, which it never forgets. */
  hearOfSuccessor(): void {
    this.#simulation.abandonment.hear(this);
    this.schedule(0, () => this.followAbandonment());
  }

  /** Bootstrap or Join: durable when it resolves, and the node runs. */
  async assign(assignment: IdentityAssignment): Promise<void> {
    await this.storage.assign(assignment);
    this.begin();
  }

  /** Like a real process, this one ends if the write fails, because its node has been stopped. */
  async recover(recovery: ClusterRecovery): Promise<void> {
    try {
      await this.storage.recover(recovery);
    } catch (error) {
      this.#fail(error);
      throw error;
    }
  }

  die(): void {
    this.#isDead = true;
    for (const task of this.#housekeeping) {
      task[Symbol.dispose]();
    }
    this.#parts?.lessor?.[Symbol.dispose]();
    for (const watcher of this.#deathWatchers) {
      watcher();
    }
  }

  /** Calls back when the process dies, unless it is disposed before. */
  onDeath(callback: () => void): Disposable {
    this.#deathWatchers.add(callback);
    return { [Symbol.dispose]: () => this.#deathWatchers.delete(callback) };
  }

  persisting(operations: PersistOperations): void {
    this.#simulation.checks.persisting(this, operations);
  }

  persisted(operations: PersistOperations): void {
    const { trace } = this.#simulation.world;
    const { hardState } = this.storage.initialState();
    trace.emit({
      kind: "persisted",
      nodeId: this.nodeId ?? 0,
      term: hardState.term,
      vote: hardState.vote,
      commit: hardState.commit,
      firstIndex: operations.entries[0]?.index ?? 0,
      lastIndex: operations.entries.at(-1)?.index ?? 0,
      snapshotIndex: operations.snapshot?.metadata.index ?? 0,
      isSynced: operations.mustSync,
    });
    if (operations.snapshot !== null) {
      this.#simulation.coverage.add("snapshotInstalls");
    }
    this.#simulation.checks.persisted(this, operations);
  }

  applying(operations: ApplyOperations): void {
    this.#simulation.checks.applying(this, operations);
  }

  applied(operations: ApplyOperations): void {
    const { trace } = this.#simulation.world;
    const nodeId = this.nodeId ?? 0;
    trace.emit({ kind: "applied", nodeId, index: operations.appliedIndex });
    if (operations.confState !== null) {
      const { configurationIndex } = this.storage.memberBook();
      const { confState } = operations;
      trace.emit({ kind: "configuration", nodeId, index: configurationIndex, confState });
    }
    this.#simulation.checks.applied(this, operations);
  }

  compacted(index: LogIndex): void {
    this.#simulation.world.trace.emit({ kind: "compacted", nodeId: this.nodeId ?? 0, index });
  }

  gaveUp(): void {
    this.#simulation.coverage.add("statesGivenUp");
    this.#simulation.world.trace.emit({
      kind: "phase",
      name: `node ${this.nodeId ?? 0} has given up its state`,
    });
  }

  /** Now, or when the process goes on. */
  dispatch(task: Task): void {
    if (this.#isDead || task.run === null) {
      return;
    }
    if (this.process.isPaused) {
      this.process.hold(task);
      return;
    }
    this.#simulation.touched = this;
    task.run();
  }

  #fail(error: unknown): void {
    if (this.#isDead) {
      return;
    }
    if (error instanceof DivergedError && this.restorations > 0) {
      this.#isDiverged = true;
      this.#simulation.coverage.add("diverged");
      this.#simulation.world.trace.emit({
        kind: "phase",
        name: `node ${this.nodeId} has diverged: ${error.message}`,
      });
      return;
    }
    if (error instanceof StorageError && isInjected(error)) {
      this.process.crash(`stopped by itself: ${error.message}`);
      this.process.restartAfterFailure();
      return;
    }
    this.#simulation.world.violate(
      "node-runs",
      `node ${this.nodeId} stopped by itself, which no fault explains: ${String(error)}`,
    );
  }

  #createParts(identity: Extract<StoreIdentity, { readonly kind: "assigned" }>): AssignedParts {
    const { world, options, network, metrics } = this.#simulation;
    const { nodeId, clusterId } = identity;
    const store = {
      view: () => {
        if (this.#parts !== null) {
          checkStateKept(this.storage);
        }
        return this.storage.stateView();
      },
    };
    const inner = this.#simulation.application.createStateMachine(this, {
      store: hideSessionRows(store),
    });
    const machine = new SessionStateMachine({ limits: options.sessionLimits }, { store, inner });
    slowDown(machine, { life: this, simulation: this.#simulation });
    const transport = new SimTransport(
      {
        peer: this.process.peerAddress(nodeId),
        clusterId,
        looksForPeers: options.operator,
      },
      { life: this, network },
    );
    const random = world.random(`node-${this.process.place}-${this.number}`);
    const turns = world.random(`turns-${this.process.place}-${this.number}`);
    const { turnMeanUs } = options;
    const logger = world.trace.isRead ? createTraceLogger(this, world.trace) : SILENT_LOGGER;
    const node = new RaftNode(this.#nodeOptions(nodeId, clusterId), {
      storage: this.storage,
      stateMachine: machine,
      transport,
      clock: this.clock,
      random: (bound) => random.below(bound),
      // A run lasts seconds, and its clusters live through as many elections as others in days.
      unixMs: () => world.nowUs,
      logger,
      metrics,
      crashPoint: (name) => this.#passCrashPoint(name),
      yieldToIo:
        turnMeanUs === 0
          ? () => Promise.resolve()
          : () => this.sleep(turns.exponential(turnMeanUs)),
    });
    const rules = inner.rulesVersions ?? null;
    const shared = { nodeId, clusterId, node, machine, rules, transport, application: null };
    const { definition } = this.#simulation;
    if (definition !== null) {
      const { application, chores } = createApplicationParts(
        { keepsOwnStore: false, newFormatsAfterMs: NEW_FORMATS_AFTER_MS },
        {
          node,
          rules,
          rows: inner.rowInspection ?? null,
          formatUsed: () => this.storage.memberBook().formatVersion ?? FORMAT_VERSIONS.min,
          knownBy: (peer) => transport.rulesVersionOf(peer),
          wallMs: definition.clocks.of(this),
          random: () => 0.5,
          clock: this.clock,
          logger,
        },
      );
      this.#housekeeping = chores;
      return { ...shared, application, kv: null, lessor: null };
    }
    if (!(inner instanceof KvStateMachine)) {
      this.#housekeeping = this.#createRulesSwitch(rules, { node, transport, logger });
      return { ...shared, kv: null, lessor: null };
    }
    if (options.compacts) {
      this.#housekeeping = [
        new KvSweeper({ node, machine: inner, clock: this.clock, logger }),
        ...this.#createCompactor({ node, machine: inner, logger }),
      ];
    }
    this.#simulation.watch.follow(this, inner);
    const lessor = options.leases ? this.#createLessor({ node, machine: inner, logger }) : null;
    return { ...shared, kv: inner, lessor };
  }

  #createRulesSwitch(
    rules: RulesVersions | null,
    parts: {
      readonly node: RaftNode;
      readonly transport: SimTransport;
      readonly logger: Logger;
    },
  ): readonly RulesSwitch[] {
    if (rules === null) {
      return [];
    }
    const { transport } = parts;
    const propose: RaftNode["propose"] = async (data, call) => {
      const done = await parts.node.propose(data, call);
      this.#simulation.coverage.add("rulesSwitches");
      return done;
    };
    const node = {
      isLeader: () => parts.node.isLeader(),
      status: () => parts.node.status(),
      propose,
    };
    const knownBy = (nodeId: NodeId): number | null => transport.rulesVersionOf(nodeId);
    return [new RulesSwitch({ ...parts, node, rules, knownBy, clock: this.clock })];
  }

  #createCompactor(parts: {
    readonly node: RaftNode;
    readonly machine: KvStateMachine;
    readonly logger: Logger;
  }): readonly KvCompactor[] {
    const { options, coverage } = this.#simulation;
    const { historyBounds } = options;
    if (!isBounded(historyBounds)) {
      return [];
    }
    const propose: RaftNode["propose"] = async (data, call) => {
      const done = await parts.node.propose(data, call);
      coverage.add("ownCompactions");
      return done;
    };
    const node = { isLeader: () => parts.node.isLeader(), propose };
    const bounds = (): HistoryBounds => historyBounds;
    const formatVersion = (): number => parts.node.status().formats.used;
    return [new KvCompactor({ ...parts, node, bounds, formatVersion, clock: this.clock })];
  }

  #createLessor(dependencies: Omit<LessorDependencies, "clock">): Lessor {
    const { options, leases } = this.#simulation;
    dependencies.machine.leases().observe({
      granted: () => undefined,
      revoked: (id) => leases.ended(id),
      replaced: () => undefined,
    });
    return new Lessor(
      { electionTimeoutMs: (options.raft.electionTicks ?? 10) * options.tickMs },
      { ...dependencies, clock: this.clock },
    );
  }

  #nodeOptions(nodeId: NodeId, clusterId: string): RaftNodeOptions {
    const { options } = this.#simulation;
    const raft = this.version > 1 ? { ...options.raft, ...options.raftUpgraded } : options.raft;
    return {
      nodeId,
      clusterId,
      tickMs: options.tickMs,
      raft,
      limits: { ...DEFAULT_RAFT_NODE_LIMITS, ...options.limits },
      logRetainEntries: options.logRetainEntries,
      logRetainBytes: options.logRetainBytes,
      mayGiveUpState: true,
    };
  }

  #passCrashPoint(name: string): void {
    if (this.#isDead) {
      throw new ProcessDied("the process is dead");
    }
    if (this.process.armedCrashPoint === name) {
      this.process.crash(`at ${name}`);
      this.process.restartAfterFailure();
      throw new ProcessDied(`the process died at ${name}`);
    }
  }
}

/** Errors that only the simulated disk throws. */
function isInjected(error: StorageError): boolean {
  return error.code === "WRITE_FAILED" || error.code === "DISK_FULL";
}
