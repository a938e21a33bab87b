import { isIP } from "node:net";
import { ADMIN } from "../../gen/methods.ts";
import { raft } from "../../gen/proto.js";
import type { NodeStatus } from "../../node.ts";
import { setAuthModeMethod, toAuthStatus, toMemberAuthStatus } from "../auth/auth-mode.ts";
import type { MemberAuth } from "../auth/member-auth.ts";
import { checkBound } from "../limits/bounded-field.ts";
import { checkAdvisedCommand } from "../limits/advised-command.ts";
import { createAccessMethods, toAccessFields } from "../admin/access-methods.ts";
import { compactLogMethod } from "../admin/compact-log.ts";
import { hashStateMethod } from "../admin/hash-state.ts";
import {
  checkAbandoned,
  checkClusterId,
  checkIdentityRequest,
  checkPeerAddress,
  checkRecoveryRequest,
} from "../identity-request.ts";
import { checkSchedule, toIntegrityMessage } from "../integrity/integrity-messages.ts";
import type { IntegrityPort } from "../integrity/integrity-port.ts";
import type { MachinePort } from "../integrity/machine-port.ts";
import { createMembershipMethods } from "../admin/membership-methods.ts";
import type { NodeAccess } from "../node-access.ts";
import { type RpcService, unaryMethod } from "../../grpc/rpc.ts";
import { RPC_CODE, RpcError } from "../../grpc/rpc-error.ts";
import {
  HISTORY_AGE_SECONDS_MAX,
  HISTORY_AGE_SECONDS_MIN,
  HISTORY_REVISIONS_MAX,
  HISTORY_REVISIONS_MIN,
  type HistoryBounds,
} from "../../state-machine/kv/history-window.ts";
import {
  type HoldPolicy,
  READER_LAG_SECONDS_MAX,
  READER_LAG_SECONDS_MIN,
} from "../../model/history-holds.ts";
import type { PeerPlace } from "../../transport/types.ts";
import { FORMAT_VERSIONS } from "../../model/format-versions.ts";
import { parseHostPort } from "../../utils/host-port.ts";
import { checkTlsPolicy, toTlsStatus } from "../admin/tls-messages.ts";
import type { ProcessControl, ProcessStatus } from "../process-control.ts";
import type { ServiceRegistration } from "../service-environment.ts";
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

/**
 * The smallest accepted size of a PersistentVolumeClaim. `--disk-limit-mb` has the same minimum.
 */
const CLAIM_BYTES_MIN = 64 * 1024 * 1024;
/** The most peer addresses that a Status request may list. No cluster has this many members. */
const PLACES_MAX = 64;
const FOUND_AT_LENGTH_MAX = 60;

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
  create: (environment) =>
    createAdminService(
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
    ),
};

/** The service `raft.v1.Admin`. */
export function createAdminService(
  options: AdminServiceOptions,
  dependencies: {
    readonly control: ProcessControl;
    readonly access: NodeAccess;
    /** If this is omitted, the status has no information about integrity checks. */
    readonly integrity?: Pick<IntegrityPort, "status" | "setSchedule">;
    /** If this is omitted, the status has no information about a custom state machine. */
    readonly customMachine?: () => Pick<MachinePort, "status"> | null;
    /** If this is omitted, the status has no information about rotations. */
    readonly adminToken?: Pick<AdminTokens, "tokens">;
    readonly memberAuth?: MemberAuth | undefined;
  },
): RpcService {
  const { control, integrity, adminToken } = dependencies;
  const bootstrap = async (request: raft.v1.BootstrapRequest): Promise<object> => {
    const identity = checkIdentityRequest(request);
    const address = request.peerAddress === "" ? options.advertisePeerAddress : request.peerAddress;
    if (address === null) {
      throw new RpcError(
        RPC_CODE.INVALID_ARGUMENT,
        "peer_address is missing, and this node was started without --advertise-peer-address",
      );
    }
    await control.bootstrap({ ...identity, peerAddress: checkPeerAddress(address) });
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
        const { claimBytes, peerPlaces, scaleCommand, historyBounds, tlsPolicy } = request;
        const abandoned = checkAbandoned(request.abandonedClusters);
        const { replacedClusterId, admittedClusterId } = request;
        if (replacedClusterId !== "") {
          checkClusterId(replacedClusterId, "replaced_cluster_id");
        }
        const places = checkPlaces(peerPlaces);
        const command = checkAdvisedCommand("scale_command", scaleCommand);
        const bounds = checkHistoryBounds(historyBounds);
        const holdPolicy = request.holdPolicy ? checkHoldPolicy(request.holdPolicy) : null;
        const policy = checkTlsPolicy(tlsPolicy);
        const schedule = checkSchedule(request.checkSchedule);
        if (claimBytes > 0) {
          control.claimVolume(checkClaim(claimBytes));
        }
        if (places.length > 0) {
          control.setPeerPlaces(places);
        }
        if (command !== "") {
          control.setScaleCommand(command);
        }
        if (bounds !== null) {
          control.setHistoryBounds(bounds, { areDefault: request.historyBoundsAreDefault });
        }
        if (holdPolicy !== null) {
          control.setHoldPolicy?.(holdPolicy);
        }
        if (policy !== null) {
          control.setTlsPolicy(policy);
        }
        if (abandoned !== null) {
          control.setAbandonedClusters(abandoned);
        }
        if (schedule !== null) {
          integrity?.setSchedule(schedule);
        }
        if (replacedClusterId !== "") {
          control.noteReplaced?.(replacedClusterId);
        }
        if (admittedClusterId !== "") {
          await control.admitClientsOf?.(admittedClusterId);
        }
        const status = control.status();
        const checks = status.identity.kind === "assigned" ? integrity?.status() : undefined;
        const machine = dependencies.customMachine?.()?.status();
        return {
          ...toStatusResponse(status, options),
          ...(machine && {
            machine: { ...machine, writeDifferences: [...machine.writeDifferences] },
          }),
          ...(checks === undefined ? {} : { integrity: toIntegrityMessage(checks) }),
          memberAuth: dependencies.memberAuth
            ? toMemberAuthStatus(dependencies.memberAuth.status())
            : null,
          credentials: adminToken ? toCredentialsStatus(adminToken.tokens(), status) : null,
        };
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
      compactLogMethod(dependencies),
      hashStateMethod(dependencies),
    ],
  };
}

function checkClaim(bytes: number): number {
  if (!Number.isSafeInteger(bytes) || bytes < CLAIM_BYTES_MIN) {
    throw new RpcError(
      RPC_CODE.INVALID_ARGUMENT,
      `claim_bytes must be 0 or an integer from ${CLAIM_BYTES_MIN} to 2^53 - 1, found ${bytes}`,
    );
  }
  return bytes;
}

function checkHistoryBounds(
  message: raft.v1.HistoryBounds.$Properties | null | undefined,
): HistoryBounds | null {
  return message === null || message === undefined
    ? null
    : {
        maxAgeSeconds: checkBound("history_bounds.max_age_seconds", message.maxAgeSeconds, {
          min: HISTORY_AGE_SECONDS_MIN,
          max: HISTORY_AGE_SECONDS_MAX,
        }),
        maxRevisions: checkBound("history_bounds.max_revisions", message.maxRevisions, {
          min: HISTORY_REVISIONS_MIN,
          max: HISTORY_REVISIONS_MAX,
        }),
      };
}

function checkHoldPolicy(message: raft.v1.HoldPolicy.$Properties): HoldPolicy {
  return {
    maxLagSeconds: checkBound("hold_policy.max_lag_seconds", message.maxLagSeconds, {
      min: READER_LAG_SECONDS_MIN,
      max: READER_LAG_SECONDS_MAX,
    }),
    removedArchiverHost: message.removedArchiverHost ?? "",
  };
}

function checkPlaces(places: readonly raft.v1.PeerPlace.$Properties[]): readonly PeerPlace[] {
  if (places.length > PLACES_MAX) {
    throw new RpcError(
      RPC_CODE.INVALID_ARGUMENT,
      `peer_places must be at most ${PLACES_MAX}, found ${places.length}`,
    );
  }
  return places.map((place) => {
    const address = place.address ?? "";
    const foundAt = place.foundAt ?? "";
    const found = foundAt.length > FOUND_AT_LENGTH_MAX ? null : parseHostPort(foundAt);
    if (found === null || found.port === 0 || isIP(found.host) === 0) {
      throw new RpcError(
        RPC_CODE.INVALID_ARGUMENT,
        `found_at of peer_places must be an IP address and a port, such as 10.0.0.7:2380 or [fd00::7]:2380, found ${JSON.stringify(foundAt.slice(0, 100))}`,
      );
    }
    return { address: checkPeerAddress(address), foundAt };
  });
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
    ready: readiness.ready,
    notReadyReason: readiness.ready ? "" : readiness.reason,
    diskBytes: status.diskBytes,
    spaceShortage: status.spaceShortage ?? "",
    historyBounds: status.historyBounds,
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
  { tls: { distrustedConnections } }: ProcessStatus,
): raft.v1.CredentialsStatus.$Shape {
  return { tokenIds: [current, ...others].map(tokenId), distrustedConnections };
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
