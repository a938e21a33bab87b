import { Registry } from "prom-client";
import { DivergedError } from "../raft/index.ts";
import type { IdentityAssignment, StoreIdentity } from "../storage/types.ts";
import type { KvStateMachine } from "../state-machine/kv/kv-state-machine.ts";
import { MachineCallMetrics } from "./hosting/call-metrics.ts";
import type { MachineDependencies } from "./machines/machine-kind.ts";
import { SessionMetrics } from "../state-machine/sessions/session-metrics.ts";
import { TransportMetrics } from "../transport/transport-metrics.ts";
import type { NodeTls } from "../tls/node-tls.ts";
import { parseHostPort } from "../utils/host-port.ts";
import { NodeMetrics } from "../core/node-metrics.ts";
import { sendsClientsAway } from "../core/serving-watch.ts";
import { applySettings, type MemberSettings } from "../api/member-settings.ts";
import { AnonymousCalls, authStatusOf } from "../api/auth/auth-status.ts";
import type {
  CarriedAccess,
  MemberDivergence,
  ProcessControl,
  ProcessStatus,
  ReadinessResult,
} from "../api/process-control.ts";
import { AssignedNode } from "./assigned-node.ts";
import {
  checkVolume,
  type FoundingRequest,
  type IdentityRequest,
  type RecoveryRequest,
  needsIdentity,
} from "../api/identity-request.ts";
import { removeAccessFile } from "./identity/carried-access.ts";
import { ClientAccess } from "./identity/client-access.ts";
import { CLIENTS_BARRED, ClientBar } from "./identity/client-bar.ts";
import { askStoreId, whyCopied } from "./identity/copied-volume.ts";
import { handOverLeadership } from "./hand-over.ts";
import { checkSameOrigin, lastTermOf } from "./identity/identity-checks.ts";
import { type Beginning, RestoredStart } from "./identity/restored-start.ts";
import { corruptionIn, endedRepairWait, forOnlyVoter } from "./integrity/damage-report.ts";
import type { Integrity } from "./integrity/integrity.ts";
import { whyPlanAgain } from "./memory/memory-plan.ts";
import { newClusterState } from "./identity/new-cluster.ts";
import type { NodeProcessOptions } from "./options.ts";
import { ClientAdmission } from "./ports/client-admission.ts";
import type { Ports } from "./ports/ports.ts";
import { introductionOf, type ListeningAddresses } from "./ports/listening-addresses.ts";
import { type ProcessOutcome, failedOutcome, unansweredOutcome } from "./process-outcome.ts";
import {
  type Ending,
  isEnding,
  type ProcessState,
  toEnding,
  toWithdrawn,
  type WithdrawalCause,
  withdrawalOf,
  withoutAbandonment,
} from "./process-state.ts";
import {
  createIntegrity,
  createPorts,
  createTls,
  type NodeProcessDependencies,
  type ProcessParts,
} from "./process-wiring.ts";
import { type NodeCondition, Readiness, runningCondition } from "./readiness.ts";
import { Retirement } from "./retirement.ts";
import type { RecoverableStorage } from "./identity/recover-storage.ts";
import { ABANDONED } from "./identity/recovery-refusal.ts";
import {
  giveUpRecovery,
  type RecoveringProcess,
  recoverMember,
} from "./identity/requested-recovery.ts";
import { diskLimitOf, quotaBytesOf, spaceShortageOf, spareBytesOf } from "./space-status.ts";
import { RPC_CODE, RpcError } from "../grpc/rpc-error.ts";
import { OwnerSettings } from "./settings/owner-settings.ts";

/**
 * Manages the life cycle of one node, from its open store to its shutdown. `runNode` handles the
 * signals, and process-state.ts defines how withdrawal and shutdown combine.
 *
 *     unassigned --Bootstrap, Join--> starting --> running --> stopping
 *     (assigned before: begins at starting; stopping is reached from everywhere)
 *     starting --the volume is a copy under another name--> withdrawn
 *     running --its committed entries are not the majority's--> withdrawn
 *     running --its state is not the majority's, or too damaged to go on--> withdrawn
 *     running --its cluster was replaced by a new one--> withdrawn
 *     running, withdrawn --Recover--> stopping, to start again in a new cluster
 *
 * The client port is open only while the node is a member of a cluster, so that clients with
 * several endpoints use the others at any other time. A withdrawn node serves only its admin port,
 * so that its data can be read out. A fatal error closes the gRPC ports before anything else, so
 * that nothing is acknowledged after it.
 */
export class NodeProcess implements ProcessControl {
  readonly #options: NodeProcessOptions;
  readonly #dependencies: NodeProcessDependencies;
  readonly #storage: RecoverableStorage;
  readonly tls: NodeTls;
  readonly #ports: Ports;
  readonly #integrity: Integrity;
  readonly #readiness: Readiness;
  readonly #nodeMetrics: NodeMetrics;
  readonly #transportMetrics: TransportMetrics;
  readonly #machineMetrics: Pick<MachineDependencies, "sessionMetrics" | "callMetrics">;
  readonly #readinessTimer: Disposable;
  readonly #outcome: Promise<ProcessOutcome>;
  #settle: (outcome: ProcessOutcome) => void = () => undefined;
  readonly retirement = new Retirement();
  #assigned: AssignedNode | null = null;
  /** True while the Raft node may apply entries. It outlasts a withdrawal by the last batch. */
  #isNodeRunning = false;
  #state: ProcessState = { kind: "active" };
  /** The number of the client port, or null until `start` has reserved it. */
  #clientPort: number | null = null;
  readonly #admission: ClientAdmission;
  readonly #anonymousCalls = new AnonymousCalls();
  readonly #clients: ClientAccess;
  readonly #settings: OwnerSettings;
  readonly #bar: ClientBar;
  readonly #restored: RestoredStart;
  /**
   * The queue that runs the admin calls Bootstrap, Join and Recover one at a time, each together
   * with the start of the Raft node that follows it.
   */
  #identityChanges: Promise<void> = Promise.resolve();

  constructor(options: NodeProcessOptions, dependencies: NodeProcessDependencies) {
    this.#options = options;
    this.#bar = new ClientBar(options, {
      ...dependencies,
      node: () => (this.#isNodeRunning ? (this.#assigned?.node ?? null) : null),
    });
    this.#restored = new RestoredStart(options, dependencies);
    const hasTenants = (): boolean => (this.#kv()?.auth.state.tenants.size ?? 0) > 0;
    this.#settings = new OwnerSettings(options, { ...dependencies, hasTenants });
    this.#dependencies = dependencies;
    this.#storage = dependencies.storage;
    this.#outcome = new Promise((resolve) => {
      this.#settle = resolve;
    });
    const electionTimeoutMs = options.electionTicks * options.tickMs;
    this.#readiness = new Readiness({
      clock: dependencies.clock,
      condition: () => this.#condition(),
    });
    this.tls = createTls(options, { ...dependencies, assigned: () => this.#assigned });
    const memberAuth = dependencies.kind.createMemberAuth(options, dependencies);
    const hasOperator = (): boolean => this.#settings.scaleCommand !== null;
    this.#clients = new ClientAccess(options, {
      ...dependencies,
      memberAuth,
      tls: this.tls,
      hasOperator,
    });
    const registry = new Registry();
    this.#nodeMetrics = new NodeMetrics({ registry, clock: dependencies.clock });
    this.#transportMetrics = new TransportMetrics({ registry });
    this.#machineMetrics = {
      sessionMetrics: new SessionMetrics({ registry }),
      callMetrics: new MachineCallMetrics({ registry }),
    };
    const parts: ProcessParts = {
      ...dependencies,
      registry,
      tls: this.tls,
      assigned: () => this.#assigned,
      running: () => this.running(),
    };
    this.#integrity = createIntegrity(options, {
      ...parts,
      withdraw: (sentence) => {
        this.#withdraw(sentence);
        void this.#assigned?.node.close();
      },
      changed: () => this.#followIntegrity(),
    });
    this.#ports = createPorts(options, {
      ...parts,
      control: this,
      diskTime: this.#nodeMetrics.diskTime,
      integrity: this.#integrity,
      anonymousCalls: this.#anonymousCalls,
      memberAuth,
      readiness: this.#readiness,
      withdrawnNode: () => this.#withdrawnNode(),
      hasDiverged: () => this.#divergence() !== null,
      kv: () => this.#kv(),
      metricsKey: () => this.#settings.metricsKey.key,
    });
    this.#admission = new ClientAdmission({
      ...dependencies,
      ports: this.#ports,
      canServe: () => this.#canServe(),
      isEnding: () => isEnding(this.#state),
      opening: () => this.#clients.warnIfOpen(this.#kv()?.auth.state.mode),
      failed: (error) => this.#fail(error),
    });
    this.#readinessTimer = dependencies.clock.every(
      // With the default timers, this is a multiple of the tick, which shares its wake-ups.
      Math.max(50, Math.floor(electionTimeoutMs / 5)),
      () => {
        this.#ports.publishReadiness();
        const serving = this.#assigned?.node.leadership().serving;
        this.#ports.moveClientsOn(serving !== undefined && sendsClientsAway(serving));
        void this.#followMembership();
        void this.#followAbandonment();
      },
    );
  }

  /** Resolves when the process has ended; never rejects. */
  get outcome(): Promise<ProcessOutcome> {
    return this.#outcome;
  }

  /** The node with its state machine, even if it is withdrawn or closed. */
  get assigned(): AssignedNode | null {
    return this.#assigned;
  }

  get requiresLogin(): boolean {
    return this.#clients.rules.authMode === "Require";
  }

  readiness(): ReadinessResult {
    return this.#readiness.check();
  }

  /**
   * Opens the ports and, if the volume already belongs to a cluster, starts the Raft node.
   *
   * @throws ListenError, ConfigurationError, or whatever the node throws while it reads its data.
   * The process is closed then.
   */
  async start(): Promise<ListeningAddresses> {
    try {
      // Bootstrap waits in the same queue, so it sees the result of this check.
      this.#identityChanges = this.#restored.check();
      await this.#apply(this.#settings.remembered);
      await this.tls.storeOption();
      await this.#clients.start();
      const addresses = await this.#ports.open();
      this.#clientPort = parseHostPort(addresses.client)?.port ?? null;
      this.#dependencies.crashPoint("after-listen");
      const identity = this.#storage.identity();
      const unopened = corruptionIn(this.#dependencies.openError);
      if (unopened !== null) {
        this.#integrity.stopForDamage(unopened.message);
      } else if (identity.kind === "assigned") {
        await this.#startNode(identity).catch((error: unknown) => {
          if (!this.#stopIfDamaged(error)) {
            throw error;
          }
        });
        await this.#followMembership();
      }
      this.#ports.publishReadiness();
      return addresses;
    } catch (error) {
      await this.#close();
      throw error;
    }
  }

  status(): ProcessStatus {
    const identity = this.#storage.identity();
    return {
      state: isEnding(this.#state)
        ? "stopping"
        : identity.kind === "assigned"
          ? "running"
          : "unassigned",
      identity,
      node: this.#assigned?.node.status() ?? null,
      readiness: this.#readiness.check(),
      diskBytes: this.#storage.usage().diskBytes,
      diskLimitBytes: diskLimitOf(this.#storage),
      spaceShortage: spaceShortageOf(this.#storage),
      quotaBytes: quotaBytesOf(this.#storage),
      spareBytes: spareBytesOf(this.#storage),
      divergence: this.#divergence(),
      scaleCommand: this.#settings.scaleCommand,
      suspendedTenants: this.#settings.suspendedTenants,
      historyBounds: this.#settings.history.bounds,
      restartReason: this.#restartReason(),
      tls: this.tls.status(),
      lastTerm: lastTermOf(this.#storage),
      revision: this.#kv()?.revision() ?? null,
      auth: authStatusOf(this.#kv()?.auth.state, this.#anonymousCalls),
      givenUpClusterIds: this.#dependencies.abandoned.givenUp,
      earlierClusterIds: this.#dependencies.abandoned.earlier,
      formatLimit: this.#settings.formatLimit.version,
      metricsKey: this.#settings.metricsKey.key,
      outdatedStreams: this.#assigned?.transport.outdatedStreams ?? 0,
      holdsClients: this.#bar.isBarred && this.#restored.isFit,
      isCheckingRestore: this.#restored.isChecking,
      restoreRefusal: this.#restored.refusal,
      access: this.#divergence() ? null : (this.#assigned?.access(!this.#isNodeRunning) ?? null),
      carriedAccess: this.#bar.isBarred ? (this.#restored.carrier?.status ?? null) : null,
    };
  }

  /** Every operator sends its scale command, which the node also remembers after a restart. */
  get runsWithoutOperator(): boolean {
    return this.#isNodeRunning && this.#settings.scaleCommand === null;
  }

  #kv(): KvStateMachine | null {
    return this.#assigned?.served.kv ?? null;
  }

  async carryAccess(storeId: string, access: CarriedAccess): Promise<void> {
    await this.#serially(async () => {
      checkVolume(this.#storage.identity(), storeId);
      await this.#restored.carry(access);
    });
  }

  #restartReason(): string | null {
    const { memory, memoryLimitBytes } = this.#dependencies;
    return isEnding(this.#state) ? null : whyPlanAgain(memory.limitBytes, memoryLimitBytes());
  }

  async configure(settings: MemberSettings): Promise<void> {
    await Promise.all([this.#apply(settings), this.#settings.stored.add(settings)]);
  }

  async #apply(settings: MemberSettings): Promise<void> {
    const { abandoned } = this.#dependencies;
    if (settings.scaleCommand !== null) {
      this.tls.leaveToOperator();
    }
    await applySettings(settings, {
      claimBytes: (bytes) => this.#storage.claimVolume?.(bytes),
      peerPlaces: (places) => this.#assigned?.transport.setPeerPlaces(places),
      ...this.#settings.effects,
      revokedNames: (names) => this.#settings.revocations.add(names, this.tls),
      tlsPolicy: (policy) => this.tls.setPolicy(policy),
      abandonedClusterIds: (clusterIds) => abandoned.set(clusterIds),
      checkSchedule: (schedule) => this.#integrity.setSchedule(schedule),
      replacedClusterId: (clusterId) => this.#noteReplaced(clusterId),
      admittedClusterId: (clusterId) => this.#admitClientsOf(clusterId),
      admission: (told) => this.#bar.follow(told).then(() => void this.#followMembership()),
    });
  }

  #noteReplaced(clusterId: string): void {
    this.#dependencies.abandoned.add(clusterId);
    void this.#followAbandonment();
  }

  async #admitClientsOf(clusterId: string): Promise<void> {
    const identity = this.#storage.identity();
    if (this.#bar.isBarred && identity.kind === "assigned" && identity.clusterId === clusterId) {
      await this.#bar.endRestore();
      await this.#followMembership();
    }
  }

  async bootstrap(request: FoundingRequest): Promise<void> {
    const initial = newClusterState(request, this.#dependencies.kind, this.#settings);
    await this.#assign(request, {
      name: "bootstrap",
      initial,
      authMode: request.authMode,
    });
  }

  async join(request: IdentityRequest): Promise<void> {
    await this.#assign(request, { name: "join", initial: null, authMode: null });
  }

  /** Begins a cluster together with other members, which must be given the same initial state. */
  async found(
    request: IdentityRequest,
    initial: NonNullable<IdentityAssignment["initial"]>,
  ): Promise<void> {
    await this.#assign(request, { name: "bootstrap", initial, authMode: null });
  }

  /**
   * Closes whatever a fatal error left open, for a program that continues without this node. Errors
   * are only logged, because a store that has failed may also fail to close.
   */
  async release(): Promise<void> {
    const { logger } = this.#dependencies;
    await this.#close().catch((error: unknown) => {
      logger.warn("the node did not close cleanly", { error });
    });
  }

  restart(): void {
    const reason = this.#restartReason();
    if (reason !== null) {
      this.#startAgain(reason);
    }
  }

  #startAgain(reason: string): void {
    this.#dependencies.logger.info("restarting", { reason });
    this.#shutDown("restarting").catch((error: unknown) => this.#fail(error));
  }

  async recover(request: RecoveryRequest): Promise<void> {
    await this.#serially(() => recoverMember(request, this.#recovering()));
  }

  async giveUpRecovery(request: RecoveryRequest): Promise<void> {
    await this.#serially(() => giveUpRecovery(request, this.#recovering()));
  }

  #recovering(): RecoveringProcess {
    return {
      ...this.#dependencies,
      dataDir: this.#options.dataDir,
      checkNotEnding: () => this.#checkNotEnding(),
      facts: () => ({
        isAbandoned: this.#isAbandoned(),
        withdrawn: withdrawalOf(this.#state)?.sentence ?? null,
        leaderlessMs: this.#readiness.leaderlessMs(),
        electionTimeoutMs: this.#options.electionTicks * this.#options.tickMs,
      }),
      halt: async (sentence) => {
        this.#withdraw(sentence, { isRecovering: true });
        await this.#integrity.close();
        await this.#assigned?.node.close();
      },
      fail: (error) => this.#fail(error),
      restart: (reason) => this.#startAgain(reason),
    };
  }

  #checkNotEnding(): void {
    if (isEnding(this.#state)) {
      throw new RpcError(RPC_CODE.UNAVAILABLE, "this node is stopping");
    }
  }

  /**
   * Takes this member out of service as soon as its cluster is known to be abandoned (replaced by a
   * new one in a disaster recovery), even if the old members still form a majority. If the
   * abandonment is revoked, the process restarts to serve again.
   */
  async #followAbandonment(): Promise<void> {
    const identity = this.#storage.identity();
    const isAbandoned =
      identity.kind === "assigned" && this.#dependencies.abandoned.has(identity.clusterId);
    if (isAbandoned === this.#isAbandoned() || this.#assigned === null || isEnding(this.#state)) {
      return;
    }
    if (isAbandoned) {
      this.#withdraw(ABANDONED, { isAbandoned });
      await this.#assigned.node.close();
    } else {
      this.#state = withoutAbandonment(this.#state);
      this.#startAgain("the cluster of this member may serve again");
    }
  }

  /**
   * Stops gracefully: hands over the leadership, answers the pending requests, and then closes
   * everything. It may be called more than once. `outcome` resolves when the process has ended.
   */
  async stop(): Promise<void> {
    await this.#shutDown("stopping");
  }

  async #shutDown(ending: Ending): Promise<void> {
    const hasBegun = isEnding(this.#state);
    this.#state = toEnding(this.#state, ending);
    if (hasBegun) {
      return;
    }
    const { logger, clock } = this.#dependencies;
    logger.info("stopping", { graceMs: this.#options.shutdownGraceMs });
    this.#ports.publishReadiness();
    await handOverLeadership(this.#assigned?.node ?? null, this.#options, this.#dependencies);
    const isDrained = await new Promise<boolean>((resolve) => {
      const timer = clock.after(this.#options.shutdownGraceMs, () => resolve(false));
      this.#ports.drain().then(
        () => {
          timer[Symbol.dispose]();
          resolve(true);
        },
        (error: unknown) => this.#fail(error),
      );
    });
    try {
      this.#dependencies.crashPoint("before-close");
      await this.#close();
    } catch (error) {
      this.#fail(error);
      return;
    }
    if (this.#state.kind === "restarting") {
      this.#settle({ kind: "restarting" });
      return;
    }
    this.#settle(isDrained ? { kind: "stopped" } : unansweredOutcome(this.#options));
  }

  #followIntegrity(): void {
    const index = this.#integrity.outvotedAt;
    if (index !== null && this.#divergence() === null && this.#assigned !== null) {
      const { node } = this.#assigned;
      const divergence = { index, committed: node.status().commit, stateDiffers: true } as const;
      this.#withdraw(
        `two comparisons found that this member's state at index ${index} differs from that of a majority of the voters, so it serves nobody: read its data with raftctl member read, then run raftctl member replace --accept-data-loss`,
        { divergence },
      );
      void node.close();
    }
    this.#ports.publishReadiness();
    void this.#followMembership();
  }

  #condition(): NodeCondition {
    if (isEnding(this.#state)) {
      return { kind: "stopping" };
    }
    if (this.#state.kind === "withdrawn") {
      return { kind: "withdrawn", sentence: this.#state.withdrawal.sentence };
    }
    if (this.#storage.identity().kind === "unassigned") {
      return { kind: "unassigned" };
    }
    if (this.#assigned === null) {
      return { kind: "starting" };
    }
    const bar = this.#bar.isBarred ? CLIENTS_BARRED : null;
    return runningCondition(this.#assigned.node, this.#integrity.whyUnready(), bar);
  }

  /**
   * Returns the running node. It is also available during a graceful stop, because clients continue
   * to send requests until they are told to use another node.
   *
   * @throws RpcError UNAVAILABLE with the reason why no node runs.
   */
  running(): AssignedNode {
    if (this.#assigned === null || withdrawalOf(this.#state) !== null) {
      const result = this.#readiness.check();
      throw new RpcError(
        RPC_CODE.UNAVAILABLE,
        result.ready ? "this node is starting" : result.reason,
      );
    }
    return this.#assigned;
  }

  #withdrawnNode(): AssignedNode {
    if (this.#assigned === null || withdrawalOf(this.#state) === null) {
      throw new RpcError(
        RPC_CODE.FAILED_PRECONDITION,
        "this member is running: read its data through the client port",
      );
    }
    return this.#assigned;
  }

  async #assign(request: IdentityRequest, step: Beginning): Promise<void> {
    await this.#serially(async () => await this.#assignNow(request, step));
  }

  async #serially(change: () => Promise<void>): Promise<void> {
    const queued = this.#identityChanges.then(change);
    // A failed Bootstrap, Join or Recover call must not fail the next one in the queue.
    this.#identityChanges = queued.catch(() => undefined);
    await queued;
  }

  async #assignNow(request: IdentityRequest, step: Beginning): Promise<void> {
    const { crashPoint, logger } = this.#dependencies;
    this.#checkNotEnding();
    if (needsIdentity(this.#storage.identity(), request)) {
      const { clusterId, nodeId } = request;
      const floor = this.#clients.foundingMode(step.authMode);
      const initial = await this.#restored.begin(step, floor, this.#settings);
      if (step.name === "bootstrap") {
        await this.#clients.found(step.authMode);
      }
      crashPoint(`before-${step.name}`);
      try {
        await this.#storage.assign({ clusterId, nodeId, initial });
        crashPoint(`after-${step.name}-durable`);
        await this.#startNode({ clusterId, nodeId });
        await this.#followMembership();
      } catch (error) {
        this.#fail(error);
        throw error;
      }
      logger.info("identity assigned", { by: step.name, ...request });
    } else {
      checkSameOrigin(request, { step: step.name, storage: this.#storage });
    }
    crashPoint(`before-${step.name}-answer`);
  }

  async #startNode(
    identity: Pick<Extract<StoreIdentity, { readonly kind: "assigned" }>, "nodeId" | "clusterId">,
  ): Promise<void> {
    const { clock, logger, memory, crashPoint, adminToken } = this.#dependencies;
    const { nodeId, clusterId } = identity;
    await removeAccessFile(this.#options.dataDir);
    const call = { authorization: adminToken.authorization(), security: this.tls.outgoing() };
    const volume = { ...this.#options, nodeId, book: this.#storage.memberBook() };
    const copied = await whyCopied(volume, (address) => askStoreId(address, { ...call, logger }));
    const assigned = await AssignedNode.create(
      { ...this.#options, identity: { nodeId, clusterId } },
      {
        kind: this.#dependencies.kind,
        storage: this.#storage,
        memory,
        clock,
        logger: logger.child({ nodeId, clusterId }),
        metrics: this.#nodeMetrics,
        transportMetrics: this.#transportMetrics,
        ...this.#machineMetrics,
        introduction: () => introductionOf(this.#options, this.#clientPort),
        historyBounds: () => this.#settings.history.bounds,
        holdPolicy: () => this.#settings.history.holdPolicy,
        formatLimit: () => this.#settings.formatLimit.version,
        rulesLimit: () => this.#settings.rulesLimit,
        isAbandoned: (id) => this.#dependencies.abandoned.isReplaced(id),
        abandoned: () => this.#noteReplaced(clusterId),
        authorization: () => adminToken.authorization(),
        accepts: (authorization) => adminToken.accepts(authorization),
        security: () => this.tls.outgoing(),
        admitted: (stream) => this.#clients.follow(stream),
        clientRules: () => this.#clients.rules,
        areClientsBarred: () => this.#bar.isBarred,
        crashPoint,
        peersChanged: () => void this.#followMembership(),
        repairs: this.#integrity.repairs,
        applyWatch: this.#dependencies.applyWatch,
        failed: (error) => this.#readFailed(error),
      },
    );
    this.#assigned = assigned;
    this.#integrity.start(assigned);
    if (this.#dependencies.abandoned.has(clusterId)) {
      this.#withdraw(ABANDONED, { isAbandoned: true });
    } else if (this.#integrity.outvotedAt !== null) {
      this.#followIntegrity();
    } else if (copied === null) {
      this.#isNodeRunning = true;
      const run = assigned.run().finally(() => (this.#isNodeRunning = false));
      run.catch((error: unknown) => this.#nodeStopped(error));
    } else {
      this.#withdraw(copied);
    }
    crashPoint("after-start");
  }

  /**
   * Handles the error that ended the Raft node. If its committed entries differ from the
   * majority's, the process keeps running to report that: a restart would only find the same again,
   * and the admin port must serve the data.
   */
  #nodeStopped(error: unknown): void {
    if (error instanceof DivergedError) {
      this.#withdraw(error.message, { divergence: error.divergence });
    } else if (!endedRepairWait(error) && !this.#stopIfDamaged(error)) {
      this.#fail(error);
    }
  }

  /**
   * Takes the member out of service and returns true if `error` means that it is too damaged to
   * continue. The process keeps running to report the damage, so that the member can be replaced.
   * Returns false for any other error, and for the only voter, which cannot be replaced.
   */
  #stopIfDamaged(error: unknown): boolean {
    const corruption = corruptionIn(error);
    if (corruption === null || this.#integrity.isOnlyVoter) {
      return false;
    }
    this.#integrity.stopForDamage(corruption.message);
    return true;
  }

  /**
   * Handles a failed read of the store. Corruption is only recorded, and fails just the reads that
   * need the damaged rows, because every block that is returned is verified. Other errors are
   * fatal.
   */
  #readFailed(error: unknown): void {
    const corruption = corruptionIn(error);
    if (corruption === null) {
      this.#fail(error);
    } else {
      this.#integrity.noteDamage(corruption.message);
    }
  }

  #divergence(): MemberDivergence | null {
    return withdrawalOf(this.#state)?.divergence ?? null;
  }

  #isAbandoned(): boolean {
    return withdrawalOf(this.#state)?.isAbandoned === true;
  }

  #withdraw(sentence: string, cause: WithdrawalCause = {}): void {
    this.#state = toWithdrawn(this.#state, sentence, cause);
    this.#dependencies.logger.error("this member is withdrawn from service", { sentence });
    this.#ports.publishReadiness();
    if (cause.isRecovering !== true) {
      this.retirement.note({ code: cause.isAbandoned ? "ABANDONED" : "WITHDRAWN", sentence });
    }
    void this.#followMembership();
  }

  /** Notices a removal, and opens or closes the client port as `ClientAdmission.follow` does. */
  #followMembership(): Promise<void> {
    this.#integrity.noteMember();
    this.retirement.noteIfRemoved(this.#assigned?.node);
    return this.#admission.follow();
  }

  #canServe(): boolean {
    return (
      withdrawalOf(this.#state) === null &&
      this.retirement.cause === null &&
      !this.#integrity.isUnfit &&
      !this.#bar.isBarred &&
      this.#assigned?.node.isMember() === true &&
      // The first snapshot makes a node a member on disk shortly before its users are loaded.
      (this.#kv()?.appliedIndex() !== 0 || this.#storage.isStateMissing?.() === true)
    );
  }

  /**
   * Ends the process after a fatal error. Only the first error becomes the outcome, because later
   * ones are its consequences.
   */
  #fail(error: unknown): void {
    this.#state = toEnding(this.#state, "stopping");
    this.#readinessTimer[Symbol.dispose]();
    this.#ports.cut();
    const outcome = failedOutcome(error);
    this.#dependencies.logger.error("fatal error", { error });
    const { message } = outcome;
    this.#settle({
      ...outcome,
      message: this.#integrity.isOnlyVoter ? forOnlyVoter(message) : message,
    });
  }

  async #close(): Promise<void> {
    this.#state = toEnding(this.#state, "stopping");
    this.#readinessTimer[Symbol.dispose]();
    this.#ports.cut();
    this.#restored.stop();
    await this.#identityChanges;
    // The Raft run loop may be waiting for a damaged value to be repaired, so the repairs are shut
    // down first.
    await this.#integrity.close();
    await this.#assigned?.close();
    await this.#dependencies.abandoned.settled();
    await Promise.all([this.#settings.close(), this.#bar.close()]);
    await this.#storage.close();
    await this.#ports.close();
  }
}
