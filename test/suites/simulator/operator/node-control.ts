import { WITHOUT_TLS } from "../../../support/service-fakes.ts";
import { CLUSTER_PARTY } from "../../../../src/fairness/party.ts";
import { FORMAT_VERSIONS } from "../../../../src/model/format-versions.ts";
import { initialClusterState } from "../../../../src/node.ts";
import type { MemberSettings } from "../../../../src/api/member-settings.ts";
import { createAdminService } from "../../../../src/api/services/admin-service.ts";
import { toRaftStatus } from "../../../../src/api/status.ts";
import type {
  CarriedAccess,
  MemberAccess,
  ProcessControl,
  ProcessStatus,
} from "../../../../src/api/process-control.ts";
import {
  checkVolume,
  type IdentityRequest,
  type RecoveryRequest,
  needsIdentity,
} from "../../../../src/api/identity-request.ts";
import { AccessCarrier } from "../../../../src/process/identity/carried-access.ts";
import { planRecovery } from "../../../../src/process/identity/recovery-plan.ts";
import { whyNotStartRestored } from "../../../../src/process/identity/identity-checks.ts";
import {
  ABANDONED,
  checkGivingUp,
  whyNotRecovered,
} from "../../../../src/process/identity/recovery-refusal.ts";
import type { RunningNode } from "../../../../src/api/node-access.ts";
import {
  type NodeCondition,
  Readiness,
  runningCondition,
} from "../../../../src/process/readiness.ts";
import type { RpcContext, RpcService } from "../../../../src/grpc/rpc.ts";
import { RPC_CODE, RpcError } from "../../../../src/grpc/rpc-error.ts";
import { UNBOUNDED_HISTORY } from "../../../../src/state-machine/kv/history-window.ts";
import type { IdentityAssignment } from "../../../../src/storage/types.ts";
import type { Life } from "../node.ts";
import type { Simulation } from "../simulation.ts";
import type { OperatorChecks } from "./operator-checks.ts";
import { fakeAccess } from "../../../support/fake-access.ts";
import { wholeAnswer } from "../../../support/whole-answer.ts";

/** This limit is so low that a few dozen users need several pages. */
const REQUEST_BYTES_MAX = 4096;

/**
 * What a node process wires around its node, without its ports: the admin service of one life, and
 * how it stops.
 */
export class NodeControl implements ProcessControl {
  readonly #life: Life;
  readonly #simulation: Simulation;
  readonly #checks: OperatorChecks;
  readonly #service: RpcService;
  readonly #readiness: Readiness;
  readonly #carrier: AccessCarrier;
  #isCarrierLoaded = false;
  #isStopping = false;
  #assignments: Promise<void> = Promise.resolve();

  constructor(dependencies: {
    readonly life: Life;
    readonly simulation: Simulation;
    readonly checks: OperatorChecks;
  }) {
    const { life, simulation } = dependencies;
    this.#life = life;
    this.#simulation = simulation;
    this.#checks = dependencies.checks;
    const file = this.#checks.inPlace.accessFileOf(life);
    this.#carrier = new AccessCarrier({ storage: life.storage, file });
    this.#readiness = new Readiness({ clock: life.clock, condition: () => this.#condition() });
    this.#service = createAdminService(
      {
        version: "0.1.0",
        formatVersions: FORMAT_VERSIONS,
        advertisePeerAddress: null,
        requestBytesMax: REQUEST_BYTES_MAX,
      },
      { control: this, access: { ...fakeAccess({}), running: () => this.#running() } },
    );
  }

  /** @throws RpcError as the admin port answers; never settles once the process is dead. */
  async call(method: string, request: Uint8Array, deadlineMs: number): Promise<Uint8Array> {
    const found = this.#service.methods.find(({ name }) => name === method);
    if (found?.kind !== "unary") {
      throw new RpcError(RPC_CODE.UNIMPLEMENTED, `there is no method ${method}`);
    }
    if (!this.#isCarrierLoaded && this.#life.volume.isFilled) {
      await this.#carrier.load();
      this.#isCarrierLoaded = true;
    }
    const ended = new AbortController();
    const context: RpcContext = {
      deadlineMs: this.#life.clock.now() + deadlineMs,
      signal: ended.signal,
      stopping: NEVER.signal,
      peer: "127.0.0.1:50000",
      identity: null,
      caller: null,
      party: CLUSTER_PARTY,
      header: () => null,
      setTrailer: () => undefined,
      onEnd: () => undefined,
      endUnread: () => undefined,
    };
    const timer = this.#life.clock.after(deadlineMs, () => {
      ended.abort(new RpcError(RPC_CODE.DEADLINE_EXCEEDED, "the deadline has passed"));
    });
    try {
      return await wholeAnswer(await found.call(request, context));
    } catch (error) {
      throw toRaftStatus(error);
    } finally {
      timer[Symbol.dispose]();
    }
  }

  get isReady(): boolean {
    return this.#readiness.check().ready;
  }

  /**
   * The other settings concern what is not simulated, such as addresses and the size of volumes.
   */
  async configure({ abandonedClusterIds, replacedClusterId }: MemberSettings): Promise<void> {
    if (abandonedClusterIds !== null) {
      this.#simulation.abandonment.tell(this.#life, abandonedClusterIds);
      this.#life.schedule(0, () => this.#life.followAbandonment());
    }
    if (replacedClusterId !== null && this.#life.parts?.clusterId === replacedClusterId) {
      this.#life.hearOfSuccessor();
    }
  }

  async recover(request: RecoveryRequest): Promise<void> {
    await this.#serially(async () => await this.#recoverNow(request));
  }

  async giveUpRecovery(request: RecoveryRequest): Promise<void> {
    await this.#serially(async () => {
      checkGivingUp(request, this.#life.storage.identity());
      this.#simulation.abandonment.giveUp(this.#life, request.clusterId);
    });
  }

  /** Simulated processes have no memory limit, and so never a reason. */
  restart(): void {}

  status(): ProcessStatus {
    const identity = this.#life.storage.identity();
    const assigned = identity.kind === "assigned";
    const isKv = this.#simulation.options.stateMachine === "kv";
    this.#checks.recovery.asked(this.#life);
    return {
      state: this.#isStopping ? "stopping" : assigned ? "running" : "unassigned",
      identity,
      node: this.#life.parts?.node.status() ?? null,
      readiness: this.#readiness.check(),
      diskBytes: 0,
      divergence: null,
      spaceShortage: null,
      quotaBytes: null,
      spareBytes: null,
      scaleCommand: null,
      historyBounds: UNBOUNDED_HISTORY,
      restartReason: null,
      tls: WITHOUT_TLS,
      lastTerm: 0,
      revision: null,
      auth: null,
      holdsClients: this.#life.volume.isFilled,
      access: this.#access(),
      carriedAccess: this.#life.volume.isFilled && isKv ? this.#carrier.status : null,
      givenUpClusterIds: this.#simulation.abandonment.givenUpBy(this.#life),
    };
  }

  #access(): MemberAccess | null {
    const { parts, hasNodeEnded: isFrozen } = this.#life;
    const appliedIndex = parts?.kv?.appliedIndex() ?? 0;
    return parts?.kv && appliedIndex > 0 && !parts.node.status().isStateMissing
      ? { state: parts.kv.auth.state, appliedIndex, isFrozen }
      : null;
  }

  async carryAccess(storeId: string, access: CarriedAccess): Promise<void> {
    await this.#serially(async () => {
      checkVolume(this.#life.storage.identity(), storeId);
      await this.#carrier.carry(access);
    });
  }

  async bootstrap(request: IdentityRequest & { readonly peerAddress: string }): Promise<void> {
    const { nodeId, storeId, peerAddress: address } = request;
    await this.#assign(request, initialClusterState({ nodeId, address, storeId }));
  }

  async join(request: IdentityRequest): Promise<void> {
    await this.#assign(request, null);
  }

  /** Hands leadership over, waiting no longer than for an election. */
  async stop(): Promise<void> {
    this.#isStopping = true;
    const deadlineMs = this.#life.clock.now() + this.#electionMs;
    await this.#life.parts?.node.handOverLeadership({ deadlineMs });
  }

  get #electionMs(): number {
    const { options } = this.#simulation;
    return (options.raft.electionTicks ?? 10) * options.tickMs;
  }

  #condition(): NodeCondition {
    if (this.#isStopping) {
      return { kind: "stopping" };
    }
    if (this.#life.isWithdrawn) {
      return { kind: "withdrawn", sentence: ABANDONED };
    }
    const { parts, storage } = this.#life;
    if (parts === null) {
      return { kind: storage.identity().kind === "unassigned" ? "unassigned" : "starting" };
    }
    return runningCondition(parts.node);
  }

  #running(): RunningNode {
    const { parts } = this.#life;
    if (parts === null || this.#isStopping) {
      throw new RpcError(RPC_CODE.UNAVAILABLE, "this node is starting or stopping");
    }
    return fakeAccess({ node: parts.node }).running();
  }

  async #assign(request: IdentityRequest, initial: IdentityAssignment["initial"]): Promise<void> {
    await this.#serially(async () => await this.#assignNow(request, initial));
  }

  /** One after another, as in a node process. */
  async #serially(change: () => Promise<void>): Promise<void> {
    const queued = this.#assignments.then(change);
    this.#assignments = queued.catch(() => undefined);
    await queued;
  }

  /** The process starts again with its new identity. */
  async #recoverNow(request: RecoveryRequest): Promise<void> {
    const { storage, process, isWithdrawn } = this.#life;
    const identity = storage.identity();
    checkVolume(identity, request.storeId);
    if (identity.kind === "assigned" && identity.clusterId === request.clusterId) {
      return;
    }
    if (this.#isStopping) {
      throw new RpcError(RPC_CODE.UNAVAILABLE, "this node is stopping");
    }
    const refusal = whyNotRecovered(request, storage, {
      isAbandoned: isWithdrawn,
      withdrawn: null,
      leaderlessMs: this.#readiness.leaderlessMs(),
      electionTimeoutMs: this.#electionMs,
      givenUpClusterIds: this.#simulation.abandonment.givenUpBy(this.#life),
    });
    if (refusal !== null) {
      throw new RpcError(RPC_CODE.FAILED_PRECONDITION, refusal);
    }
    this.#checks.recovery.recovering(request, storage);
    await this.#life.parts?.node.close();
    const nowMs = this.#simulation.world.nowUs / 1000;
    const raise = request.raise === undefined ? null : { ...request.raise, nowMs };
    await this.#life.recover(planRecovery(storage, { clusterId: request.clusterId, raise }));
    this.#simulation.meet(storage);
    this.#isStopping = true;
    this.#life.schedule(this.#simulation.options.tickMs * 1000, () => {
      process.crash("it begins a new cluster");
      process.restartAfterFailure();
    });
  }

  async #assignNow(
    request: IdentityRequest,
    initial: IdentityAssignment["initial"],
  ): Promise<void> {
    if (this.#isStopping) {
      throw new RpcError(RPC_CODE.UNAVAILABLE, "this node is stopping");
    }
    const { storage, volume } = this.#life;
    if (needsIdentity(storage.identity(), request)) {
      const { clusterId, nodeId } = request;
      const step = initial === null ? "join" : "bootstrap";
      const refusal = volume.isFilled
        ? whyNotStartRestored(step, { misfit: null, isShared: false })
        : null;
      if (refusal !== null) {
        throw new RpcError(RPC_CODE.FAILED_PRECONDITION, refusal);
      }
      this.#checks.assigning(request, step);
      if (step === "bootstrap") {
        this.#checks.restore.bootstrapping(this.#life);
        this.#checks.inPlace.bootstrapping(this.#life, clusterId);
      }
      const rows = this.#carrier.status.carried && this.#carrier.rowsFor("Off");
      await this.#life.assign({
        clusterId,
        nodeId,
        initial: initial && rows ? { ...initial, rows } : initial,
      });
      if (step === "bootstrap") {
        this.#checks.inPlace.bootstrapped(this.#life, clusterId);
      }
    } else if (initial !== null && storage.initialState().confState.voters.length === 0) {
      throw new RpcError(
        RPC_CODE.FAILED_PRECONDITION,
        `this volume joined cluster ${request.clusterId} as node ${request.nodeId} and waits for its leader`,
      );
    }
  }
}

const NEVER = new AbortController();
