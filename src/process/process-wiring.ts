import { registerRuntimeMetrics } from "./runtime-metrics.ts";
import type { ApplyWatch } from "../core/apply-watch.ts";
import type { Registry } from "prom-client";
import type { KvStateMachine } from "../state-machine/kv/kv-state-machine.ts";
import { NodeTls } from "../tls/node-tls.ts";
import type { Clock } from "../utils/clock.ts";
import type { Logger } from "../utils/logger.ts";
import type { AdminTokens } from "../api/admin-token.ts";
import { MetricsIds } from "../api/tenants/metrics-ids.ts";
import { reportedMeters } from "../api/tenants/user-metrics.ts";
import type { AnonymousCalls } from "../api/auth/auth-status.ts";
import { createLogins, memberRevocations, revocationsOf } from "../api/auth/callers.ts";
import type { MemberAuth } from "../api/auth/member-auth.ts";
import { createEtcdRegistry } from "../api/gateway/etcd-metrics.ts";
import { createGateway } from "../api/gateway/gateway.ts";
import { createPipelines } from "../api/pipeline/pipelines.ts";
import { createPortServices } from "../api/services/port-services.ts";
import type { ProcessControl } from "../api/process-control.ts";
import type { FounderPort, ServiceEnvironment } from "../api/service-environment.ts";
import { NOT_DONE_TRAILER } from "../api/status.ts";
import { isShared } from "../api/tenants/work-share.ts";
import { AuditLog } from "../api/tracing/audit-log.ts";
import type { Tracing } from "../api/tracing/call-tracer.ts";
import { SlowLog } from "../api/tracing/slow-log.ts";
import { Activity } from "../api/usage/activity.ts";
import { CallMetrics } from "../grpc/call-metrics.ts";
import { METHOD_PRICES } from "../api/services/method-prices.ts";
import { ClientMemory } from "../grpc/client-memory.ts";
import type { AbandonedClusters } from "./identity/abandoned-clusters.ts";
import { isNewMember } from "./identity/identity-checks.ts";
import type { RecoverableStorage } from "./identity/recover-storage.ts";
import type { MachineKind } from "./machines/machine-kind.ts";
import { registerHoldMetrics } from "./holds/hold-metrics.ts";
import type { AssignedNode } from "./assigned-node.ts";
import { registerMachineMetrics } from "./hosting/machine-metrics.ts";
import { IntegrityNotes } from "./integrity/integrity-notes.ts";
import { Integrity, type IntegrityDependencies } from "./integrity/integrity.ts";
import { memberPeers } from "./integrity/member-peers.ts";
import { memberHosts } from "./ports/member-hosts.ts";
import { type MemoryPlan, shareRangeBytes } from "./memory/memory-plan.ts";
import type { NodeProcessOptions } from "./options.ts";
import { Ports } from "./ports/ports.ts";
import { reportFairness } from "./fairness-metrics.ts";
import { createRangeBudgets } from "./memory/range-budgets.ts";
import { ownNames } from "./ports/own-names.ts";
import type { Readiness } from "./readiness.ts";
import { createProcessMetrics, createWatchHubs } from "./service-parts.ts";
import { publicStatus } from "../api/admin/public-status.ts";
import { statusOfMember } from "../api/services/admin-service.ts";

/**
 * The share of the memory limit for clients' requests that are not answered yet. Clients' streaming
 * calls get a separate share of the same size. Both limit the bytes of messages, which are
 * outside the heap.
 */
const REQUESTS_MEMORY_SHARE = 0.1;
const REQUESTS_BYTES_MAX = 64 * 1024 * 1024;

export interface NodeProcessDependencies {
  readonly kind: MachineKind;
  /** Names a command that stops a custom state machine. A program that embeds a member has none. */
  readonly applyWatch?: ApplyWatch | undefined;
  /** An open store. The process owns it from now on and closes it. */
  readonly storage: RecoverableStorage;
  /**
   * If this is set, the database is too damaged to be opened, and `storage` is an empty stand-in
   * that only has the member's ids.
   */
  readonly openError?: unknown;
  /** The results of earlier integrity checks. By default, they are read from the data folder. */
  readonly notes?: IntegrityNotes;
  /** Only an embedded member has this, because it finds its cluster without an operator. */
  readonly founder?: FounderPort & { readonly knownPeers: ReadonlySet<string> };
  readonly adminToken: AdminTokens;
  /** True for an embedded member without a token file, whose admin token anybody can know. */
  readonly hasPublicToken?: boolean;
  readonly abandoned: AbandonedClusters;
  readonly memory: MemoryPlan;
  /** Returns the current memory limit, which may differ from the one that `memory` is based on. */
  readonly memoryLimitBytes: () => number;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Receives the audit log at the level `info`. The default is `logger`. */
  readonly auditLogger?: Logger;
  readonly version: string;
  readonly crashPoint: (name: string) => void;
}

/** What a `NodeProcess` shares with the components that are created for it. */
export interface ProcessParts extends NodeProcessDependencies {
  readonly registry: Registry;
  readonly tls: NodeTls;
  /**
   * Returns this process's Raft node even if it was taken out of service, or null if it has not
   * been created yet.
   */
  readonly assigned: () => AssignedNode | null;
  /**
   * Returns the running node.
   *
   * @throws RpcError UNAVAILABLE if the node was taken out of service or has not been created yet.
   */
  readonly running: () => AssignedNode;
}

interface PortParts extends ProcessParts {
  readonly control: ProcessControl;
  readonly diskTime: Tracing["diskTime"];
  readonly integrity: Integrity;
  readonly anonymousCalls: AnonymousCalls;
  readonly memberAuth: MemberAuth | undefined;
  readonly readiness: Pick<Readiness, "check">;
  /**
   * Returns a node that was taken out of service, so that its data can still be read.
   *
   * @throws RpcError FAILED_PRECONDITION unless the node exists and is out of service.
   */
  readonly withdrawnNode: () => AssignedNode;
  readonly hasDiverged: () => boolean;
  /** Returns the keys and users that the API reports on, or null if there are none. */
  readonly kv: () => KvStateMachine | null;
  readonly metricsKey: () => string;
}

export function createTls(
  options: NodeProcessOptions,
  parts: NodeProcessDependencies & Pick<ProcessParts, "assigned">,
): NodeTls {
  const { storage, founder, assigned } = parts;
  // Each member may have a certificate for its own name alone, and a new member must reach its
  // peers before it has their names in its member list.
  const others = () => [
    ...(founder?.knownPeers ?? []),
    ...(assigned()?.transport.peerAddresses ?? []),
  ];
  return new NodeTls(
    {
      certificateDir: options.tlsDir,
      dataDir: options.dataDir,
      peerMode: options.peerTls,
      clientMode: options.clientTls,
      isNew: isNewMember(storage),
    },
    { ...parts, memberHosts: () => memberHosts(options, storage, others()) },
  );
}

/** Creates the component that finds and repairs damaged data, and connects it to the peers. */
export function createIntegrity(
  options: NodeProcessOptions,
  parts: ProcessParts & Pick<IntegrityDependencies, "withdraw" | "changed">,
): Integrity {
  const { storage, adminToken, logger, notes, tls, assigned } = parts;
  return new Integrity(options.checks, {
    ...parts,
    notes: notes ?? new IntegrityNotes(options, { logger }),
    peers: () =>
      memberPeers({
        storage,
        reachedAddressOf: (nodeId) => assigned()?.transport.reachedAddressOf(nodeId) ?? null,
        authorization: () => adminToken.authorization(),
        security: () => tls.outgoing(),
      }),
  });
}

/** Creates the ports of a process with all their services. The ports are not opened yet. */
export function createPorts(options: NodeProcessOptions, parts: PortParts): Ports {
  const { clock, logger, version, adminToken, memory, registry, storage, tls } = parts;
  const { assigned, running, control, integrity, anonymousCalls, hasDiverged, kv } = parts;
  if (options.ignored.length > 0) {
    const fields = { options: options.ignored };
    logger.warn("these options have no effect, because they are for the key-value store", fields);
  }
  const shares = shareRangeBytes({
    rangeBytes: memory.rangeBytes,
    requestBytesMax: options.limits.requestBytesMax,
  });
  const fairness = reportFairness({ registry, clock, logger });
  const leaseCount = (): number => kv()?.leases().size ?? 0;
  const trailers = { [NOT_DONE_TRAILER]: "true" };
  const clients = new ClientMemory(
    { ...memory.clients, methodPrices: METHOD_PRICES },
    { fairness, logger, leaseCount, trailers },
  );
  const watchHubs = createWatchHubs({ ...options, ...shares, memory }, { fairness, clients });
  const sampling = registerRuntimeMetrics(registry, clock);
  const metricsIds = new MetricsIds({
    key: parts.metricsKey,
    auth: () => kv()?.auth.state ?? null,
  });
  const metrics = createProcessMetrics({
    metricsIds,
    registry,
    storage,
    kv,
    hasDiverged,
    tls,
    watchHubs,
    clients,
    version,
  });
  registerHoldMetrics(registry, () => assigned()?.machine.shown.holds ?? null);
  const customMachine = () => assigned()?.machine.shown.observer ?? null;
  registerMachineMetrics(registry, () => customMachine()?.status() ?? null);
  const meters = reportedMeters({ registry, fairness, metricsIds, machine: kv });
  const activity = new Activity({ clock, meters, hubs: watchHubs });
  const { retiredTokens, ...logins } = createLogins({ ...parts, running: () => running().served });
  const { memberAuth } = parts;
  const host: ServiceEnvironment = {
    memberAuth,
    running: () => running().served,
    transport: () => running().transport,
    control,
    integrity,
    customMachine,
    clock,
    adminToken,
    ...logins,
    version,
    isKv: parts.kind.hasKeys,
    founder: parts.founder,
    advertisePeerAddress: options.advertisePeerAddress,
    requestTimeoutMs: options.requestTimeoutMs,
    requestBytesMax: options.limits.requestBytesMax,
    streamProposalsMax: options.limits.streamProposalsMax,
    ...createRangeBudgets(shares, { fairness, metrics }),
    fairness,
    hubs: watchHubs,
    anonymousCalls,
    meters,
    metricsIds,
    activity,
  };
  // The services that read data out of a member that was taken out of service get that member's
  // node in place of a running one. They need no further guard: its Raft node is stopped, so calls
  // that need more than the stored state fail by themselves.
  const withdrawn: ServiceEnvironment = { ...host, running: () => parts.withdrawnNode().served };
  const calls = new CallMetrics({ registry });
  const etcdRegistry = createEtcdRegistry(registry, calls);
  const audit = new AuditLog({ clock, logger: parts.auditLogger ?? logger });
  const tracing = {
    slowMs: options.slowRequestMs,
    auditedPrefixes: options.auditedPrefixes.map((prefix) => Buffer.from(prefix)),
    slow: new SlowLog({ clock, logger }),
    audit,
    clock,
    diskTime: parts.diskTime,
    activity,
    meters,
    machine: kv,
  };
  const pipelines = createPipelines(host, {
    tracing,
    token: adminToken,
    peerMode: () => tls.peerMode,
  });
  return new Ports(options, {
    services: createPortServices(host, { withdrawn, pipelines }),
    healthSteps: pipelines.health,
    clientHttp: createGateway({
      audit,
      host,
      registry: etcdRegistry,
      isOwnName: ownNames(options, {
        hosts: () => memberHosts(options, storage),
        tls,
      }),
    }),
    readiness: () => parts.readiness.check(),
    health: host,
    status: () => publicStatus(statusOfMember(host)),
    version,
    registry,
    etcdRegistry,
    metrics: calls,
    onClosed: () => {
      sampling[Symbol.dispose]();
      audit.flush();
    },
    sharing: {
      fairness,
      isLoginRequired: () => kv()?.auth.state.mode === "Require",
      onOpened: (counts) => {
        meters.connections = counts;
      },
      hasSeveralUsers: () => {
        const state = kv()?.auth.state;
        return state !== undefined && isShared(state);
      },
    },
    revocations:
      memberAuth === undefined
        ? revocationsOf(() => kv()?.auth.state ?? null)
        : memberRevocations(memberAuth.setting),
    retiredTokens,
    tls,
    clientRequestsBytesMax: Math.min(
      REQUESTS_BYTES_MAX,
      Math.floor(memory.limitBytes * REQUESTS_MEMORY_SHARE),
    ),
    clientPlan: memory.clients,
    clients,
    clock,
    logger,
  });
}
