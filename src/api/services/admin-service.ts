import { ADMIN } from "../../gen/methods.ts";
import { raft } from "../../gen/proto.js";
import type { NodeStatus } from "../../node.ts";
import {
  checkAuthMode,
  setAuthModeMethod,
  toAuthStatus,
  toMemberAuthStatus,
} from "../auth/auth-mode.ts";
import type { MemberAuth } from "../auth/member-auth.ts";
import { createAccessMethods, toAccessFields } from "../admin/access-methods.ts";
import { compactLogMethod } from "../admin/compact-log.ts";
import { continueAfterLossMethod } from "../admin/continue-after-loss.ts";
import { hashStateMethod } from "../admin/hash-state.ts";
import {
  checkIdentityRequest,
  checkPeerAddress,
  checkRecoveryRequest,
} from "../identity-request.ts";
import { toIntegrityMessage } from "../integrity/integrity-messages.ts";
import type { IntegrityPort } from "../integrity/integrity-port.ts";
import type { MachinePort } from "../integrity/machine-port.ts";
import { createMembershipMethods } from "../admin/membership-methods.ts";
import { decodeSettings } from "../member-settings.ts";
import type { NodeAccess } from "../node-access.ts";
import { type RpcService, unaryMethod } from "../../grpc/rpc.ts";
import { RPC_CODE, RpcError } from "../../grpc/rpc-error.ts";
import { FORMAT_VERSIONS } from "../../model/format-versions.ts";
import { toTlsStatus } from "../tls-messages.ts";
import type { ProcessControl, ProcessStatus } from "../process-control.ts";
import type { ServiceEnvironment, ServiceRegistration } from "../service-environment.ts";
import { toRaftStatus } from "../status.ts";
import { tokenId } from "../../utils/accepted-tokens.ts";
import type { AdminTokens, TokenSet } from "../admin-token.ts";

export interface AdminServiceOptions {
  readonly version: string;
  readonly formatVersions: { readonly min: number; readonly max: number };
  /** The peer address to use if a Bootstrap request has none, or null if the option is not set. */
  readonly advertisePeerAddress: string | null;
  readonly requestBytesMax?: number;
}

interface AdminServiceDependencies {
  readonly control: ProcessControl;
  readonly access: NodeAccess;
  /** If this is omitted, the status has no information about integrity checks. */
  readonly integrity?: Pick<IntegrityPort, "status">;
  /** If this is omitted, the status has no information about a custom state machine. */
  readonly customMachine?: () => Pick<MachinePort, "status"> | null;
  /** If this is omitted, the status has no information about rotations. */
  readonly adminToken?: Pick<AdminTokens, "tokens">;
  readonly memberAuth?: MemberAuth | undefined;
}

const NODE_STATES = {
  unassigned: raft.v1.NodeState.UNASSIGNED,
  running: raft.v1.NodeState.RUNNING,
  stopping: raft.v1.NodeState.STOPPING,
} as const;

const ROLES = {
  follower: raft.v1.Role.FOLLOWER,
  preCandidate: raft.v1.Role.PRE_CANDIDATE,
  candidate: raft.v1.Role.CANDIDATE,
  leader: raft.v1.Role.LEADER,
} as const satisfies Readonly<Record<NodeStatus["role"], raft.v1.Role>>;

const PACES = {
  none: raft.v1.Pace.PACE_KEEPING_UP,
  silent: raft.v1.Pace.PACE_SILENT,
  stalled: raft.v1.Pace.PACE_STALLED,
  behind: raft.v1.Pace.PACE_BEHIND,
} as const;

export const registration: ServiceRegistration = {
  port: "admin",
  create: (environment) => createAdminService(...partsOf(environment)),
};

function partsOf(environment: ServiceEnvironment): [AdminServiceOptions, AdminServiceDependencies] {
  return [
    {
      version: environment.version,
      formatVersions: FORMAT_VERSIONS,
      advertisePeerAddress: environment.advertisePeerAddress,
      requestBytesMax: environment.requestBytesMax,
    },
    {
      control: environment.control,
      access: environment,
      integrity: environment.integrity,
      customMachine: environment.customMachine,
      adminToken: environment.adminToken,
      memberAuth: environment.memberAuth,
    },
  ];
}

/** The service `raft.v1.Admin`. */
export function createAdminService(
  options: AdminServiceOptions,
  dependencies: AdminServiceDependencies,
): RpcService {
  const { control } = dependencies;
  const bootstrap = async (request: raft.v1.BootstrapRequest): Promise<object> => {
    const identity = checkIdentityRequest(request);
    const address = request.peerAddress === "" ? options.advertisePeerAddress : request.peerAddress;
    if (address === null) {
      throw new RpcError(
        RPC_CODE.INVALID_ARGUMENT,
        "peer_address is missing, and this node was started without --advertise-peer-address",
      );
    }
    const authMode = checkAuthMode("auth_mode", request.authMode);
    await control.bootstrap({ ...identity, peerAddress: checkPeerAddress(address), authMode });
    return {};
  };
  const join = async (request: raft.v1.JoinRequest): Promise<object> => {
    await control.join(checkIdentityRequest(request));
    return {};
  };
  return {
    name: ADMIN.name,
    toStatus: toRaftStatus,
    methods: [
      unaryMethod(ADMIN.Status, async (request) => {
        await control.configure(decodeSettings(request));
        return describeMember(options, dependencies);
      }),
      unaryMethod(ADMIN.Bootstrap, bootstrap),
      unaryMethod(ADMIN.Join, join),
      unaryMethod(ADMIN.Restart, async () => {
        control.restart();
        return {};
      }),
      unaryMethod(ADMIN.Recover, async (request) => {
        await control.recover(checkRecoveryRequest(request));
        return {};
      }),
      unaryMethod(ADMIN.GiveUpRecovery, async (request) => {
        await control.giveUpRecovery(checkRecoveryRequest(request));
        return {};
      }),
      ...createAccessMethods(control),
      ...createMembershipMethods(dependencies),
      setAuthModeMethod(dependencies),
      continueAfterLossMethod(dependencies),
      compactLogMethod(dependencies),
      hashStateMethod(dependencies),
    ],
  };
}

/** Returns the member's whole status, as the admin port reports it. */
export function statusOfMember(environment: ServiceEnvironment): raft.v1.StatusResponse.$Shape {
  return describeMember(...partsOf(environment));
}

function describeMember(
  options: AdminServiceOptions,
  dependencies: AdminServiceDependencies,
): raft.v1.StatusResponse.$Shape {
  const { control, integrity, adminToken } = dependencies;
  const status = control.status();
  const checks = status.identity.kind === "assigned" ? integrity?.status() : undefined;
  const machine = dependencies.customMachine?.()?.status();
  return {
    ...toStatusResponse(status, options),
    ...(machine && {
      machine: {
        ...machine,
        writeDifferences: [...machine.writeDifferences],
        indexes: [...machine.indexes],
        calls: machine.calls.map((call) => ({ ...call, outcomes: [...call.outcomes] })),
      },
    }),
    ...(checks === undefined ? {} : { integrity: toIntegrityMessage(checks) }),
    memberAuth: dependencies.memberAuth
      ? toMemberAuthStatus(dependencies.memberAuth.status())
      : null,
    credentials: adminToken ? toCredentialsStatus(adminToken.tokens(), status) : null,
  };
}

function toStatusResponse(
  status: ProcessStatus,
  options: AdminServiceOptions,
): raft.v1.StatusResponse.$Shape {
  const { identity, node, readiness, divergence } = status;
  return {
    state: NODE_STATES[status.state],
    storeId: identity.storeId,
    clusterId: identity.kind === "assigned" ? identity.clusterId : "",
    nodeId: identity.kind === "assigned" ? identity.nodeId : 0,
    version: options.version,
    formatVersionMin: options.formatVersions.min,
    formatVersionMax: options.formatVersions.max,
    formatVersionLimit: status.formatLimit ?? 0,
    ready: readiness.ready,
    notReadyReason: readiness.ready ? "" : readiness.reason,
    diskBytes: status.diskBytes,
    diskLimitBytes: status.diskLimitBytes ?? 0,
    spaceShortage: status.spaceShortage ?? "",
    historyBounds: status.historyBounds,
    metricsKey: status.metricsKey ?? "",
    restartReason: status.restartReason ?? "",
    givenUpClusterIds: [...status.givenUpClusterIds],
    holdsClients: status.holdsClients ?? false,
    isCheckingRestore: status.isCheckingRestore ?? false,
    restoreRefusal: status.restoreRefusal ?? "",
    ...toAccessFields(status, options.requestBytesMax),
    tls: toTlsStatus(status.tls),
    lastTerm: status.lastTerm,
    revision: status.revision ?? 0,
    canRaiseRevision: status.revision !== null,
    ...(status.auth === null ? {} : { auth: toAuthStatus(status.auth) }),
    closedAs: status.auth?.closedAs ?? "",
    ...(node === null ? {} : toNodeFields(node)),
    ...(divergence === null
      ? {}
      : {
          divergence: {
            index: divergence.index,
            committedIndex: divergence.committed,
            ...(divergence.stateDiffers === true ? { stateDiffers: true } : {}),
          },
        }),
  };
}

function toCredentialsStatus(
  { current, others }: TokenSet,
  { tls: { distrustedConnections }, outdatedStreams = 0 }: ProcessStatus,
): raft.v1.CredentialsStatus.$Shape {
  return { tokenIds: [current, ...others].map(tokenId), distrustedConnections, outdatedStreams };
}

function toNodeFields(node: NodeStatus): raft.v1.StatusResponse.$Shape {
  const { confState, memberBook, incomingSnapshot } = node;
  return {
    role: ROLES[node.role],
    leaderId: node.leader ?? 0,
    term: node.term,
    commitIndex: node.commit,
    appliedIndex: node.applied,
    firstIndex: node.firstIndex,
    lastIndex: node.lastIndex,
    leadTransfereeId: node.leadTransferee ?? 0,
    configurationIndex: memberBook.configurationIndex,
    highestNodeId: memberBook.highestNodeId,
    joint: confState.votersOutgoing.length > 0,
    changePending: node.isChangePending,
    formatVersionUsed: node.formats.used,
    formatVersionKnownByAll: node.formats.knownByAll,
    members: toMembers(node),
    ...(incomingSnapshot === null
      ? {}
      : {
          incomingSnapshot: {
            fromNodeId: incomingSnapshot.from,
            index: incomingSnapshot.index,
            bytesReceived: incomingSnapshot.bytesReceived,
          },
        }),
  };
}

/**
 * Lists the members of the committed Raft configuration, each with its peer address, volume id and
 * replication progress.
 */
function toMembers(node: NodeStatus): raft.v1.Member.$Shape[] {
  const { confState, memberBook, progress, formats } = node;
  const ids = new Set([
    ...confState.voters,
    ...confState.votersOutgoing,
    ...confState.learners,
    ...confState.learnersNext,
  ]);
  return [...ids]
    .sort((left, right) => left - right)
    .map((nodeId) => {
      const entry = memberBook.members.find((member) => member.nodeId === nodeId);
      const known = progress?.find((peer) => peer.id === nodeId);
      return {
        nodeId,
        address: entry?.address ?? "",
        storeId: entry?.storeId ?? "",
        voter: confState.voters.includes(nodeId),
        learner: confState.learners.includes(nodeId),
        matchIndex: known?.match ?? 0,
        recentlyActive: known?.recentActive ?? false,
        receivingSnapshot: known?.state === "snapshot",
        formatVersionMax: formats.known.get(nodeId) ?? 0,
        pace:
          known === undefined ? raft.v1.Pace.PACE_UNSPECIFIED : PACES[known.shortfall ?? "none"],
      };
    });
}
