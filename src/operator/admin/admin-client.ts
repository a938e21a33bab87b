import { ADMIN, CHECKS, MANAGED_USERS } from "../../gen/methods.ts";
import { raft } from "../../gen/proto.js";
import { RPC_CODE } from "../../grpc/rpc-error.ts";
import {
  type ChannelSecurity,
  type ClientMethod,
  callUnary,
  isCallError,
  openChannel,
  tokenMetadata,
} from "../../grpc/unary-client.ts";
import { decodePolicy, UnknownPolicyError } from "../../tls/policy-messages.ts";
import type { TlsPolicy } from "../../tls/policy.ts";
import { type RevokedName, revokedNamesIn } from "../../tls/revoked-names.ts";
import type { AuthMode } from "../crd/api-types.ts";
import type { ClosedAs } from "../crd/closed-cluster.ts";
import { isMetricsKey } from "../../model/metrics-key.ts";
import type { HistoryBounds } from "../crd/compaction.ts";
import type { UserLimits } from "../crd/user-limits.ts";
import { encodeSettings, type MemberSettings } from "./member-settings.ts";
import {
  accessFrom,
  type AccessPage,
  carriedAccessFrom,
  type CarryAccessCall,
  type NodeAccess,
  type NodeCarriedAccess,
  type ReadAccessCall,
} from "./node-access.ts";
import {
  decodeAuth,
  encodeAuthMode,
  memberAuthFrom,
  type NodeAuth,
  type NodeMemberAuth,
} from "./node-auth.ts";
import { decodeIntegrity, type NodeIntegrity } from "./node-integrity.ts";
import { machineFrom, type NodeMachine } from "./node-machine.ts";
import { credentialsFrom, type NodeCredentials } from "./node-credentials.ts";
import { decodeShortfall, type Shortfall } from "./shortfall.ts";

const v1 = raft.v1;

/** A member of the cluster, as listed in the Raft configuration that a node has applied. */
export interface NodeMember {
  readonly nodeId: number;
  readonly address: string;
  readonly storeId: string;
  readonly role: "Voter" | "Learner";
  /**
   * The highest log index that is replicated to this member. Only the leader knows it; other nodes
   * report 0.
   */
  readonly matchIndex: number;
  readonly recentlyActive: boolean;
  /** Whether a snapshot is being sent to this member. Only the leader knows this. */
  readonly receivingSnapshot: boolean;
  /**
   * How this member fails to keep up with the leader. It is absent if the member keeps up, and in
   * the status of a follower.
   */
  readonly shortfall?: Shortfall;
}

/**
 * The status that a node reports about itself. A node that is stopping and has no cluster id yet
 * causes an error instead of being reported as "Unassigned", because it may restart in any state.
 * The status of a member that is too old must be readable too, and may lack `tls`, `credentials`,
 * `integrity` and `auth`.
 */
export type NodeStatus =
  | {
      readonly state: "Unassigned";
      /** Set if the volume was restored, and the node can begin a cluster with it. */
      readonly holdsClients?: true;
      readonly memberAuth?: NodeMemberAuth;
      /** Set while the node tries its state machine on a restored volume. */
      readonly isCheckingRestore?: true;
      /** Why the node cannot begin a cluster with its restored volume. */
      readonly restoreRefusal?: string;
      /** It is absent unless the node can begin its cluster with the old cluster's access. */
      readonly carriedAccess?: NodeCarriedAccess;
      readonly storeId: string;
      readonly version: string;
      /** The newest format that the node's release supports. */
      readonly formatVersionMax: number;
      readonly tls?: NodeTls;
      readonly credentials?: NodeCredentials;
    }
  | {
      readonly state: "Assigned";
      readonly stopping: boolean;
      readonly storeId: string;
      readonly clusterId: string;
      readonly nodeId: number;
      readonly leading: boolean;
      readonly leaderId: number | null;
      readonly term: number;
      readonly commitIndex: number;
      readonly appliedIndex: number;
      readonly members: readonly NodeMember[];
      /**
       * The log index of the node's Raft configuration. It is null until a leader has sent this
       * node a configuration.
       */
      readonly configurationIndex: number | null;
      readonly highestNodeId: number;
      readonly joint: boolean;
      /**
       * Whether the Raft log may hold a membership change that this node's reported member list
       * does not show yet. Only the leader knows this.
       */
      readonly changePending: boolean;
      /**
       * The id of the node that leadership is being transferred to, if any. Only the leader knows
       * this.
       */
      readonly leadTransfereeId: number | null;
      readonly ready: boolean;
      readonly notReadyReason: string;
      /** Set while the node keeps its client port closed until the operator admits the clients. */
      readonly holdsClients?: true;
      /** Why the node refuses writes for lack of disk space. Empty while there is space. */
      readonly spaceShortage: string;
      /** The size of the node's files. It is absent if the node has no disk. */
      readonly diskBytes?: number;
      /** The size of its files at which the node refuses writes. It is absent if unknown. */
      readonly diskLimitBytes?: number;
      /** The disk format that the cluster uses. It is absent if the node does not report it. */
      readonly formatVersion?: number;
      /** The highest format that this node would switch to, given its release and its limit. */
      readonly formatAllowed: number;
      /** The newest format that the node's release supports. */
      readonly formatVersionMax: number;
      /** How many old revisions of keys the node keeps, by age and by count. */
      readonly historyBounds?: HistoryBounds;
      /** The secret for the ids in the node's metrics. It is absent if they show names. */
      readonly metricsKey?: string;
      /** Why the node should be restarted when the cluster can spare it, or an empty string. */
      readonly restartReason: string;
      /**
       * The cluster ids that were chosen for recoveries from quorum loss that were then cancelled.
       * The node will never start a cluster with one of these ids.
       */
      readonly givenUpClusterIds?: readonly string[];
      /** The index and term of the last log entry, and the revision of the key-value store. */
      readonly lastIndex: number;
      readonly lastTerm: number;
      readonly revision: number;
      readonly version: string;
      /**
       * Set if the node has stopped for good because its committed entries differ from the
       * majority's.
       */
      readonly divergence?: {
        readonly index: number;
        readonly committedIndex: number;
        /**
         * Set if the Raft logs agree, but this node's state has a different hash than the other
         * members'.
         */
        readonly stateDiffers?: true;
      };
      /** The results of the node's data integrity checks. */
      readonly integrity?: NodeIntegrity;
      /** It is absent with the key-value store. */
      readonly machine?: NodeMachine;
      readonly tls?: NodeTls;
      readonly credentials?: NodeCredentials;
      /** The node's authentication state. It is absent with a custom state machine. */
      readonly auth?: NodeAuth;
      /** It takes the place of `auth` with a custom state machine. */
      readonly memberAuth?: NodeMemberAuth;
      /** Why a mirror has closed the whole cluster. It is absent if the cluster is open. */
      readonly closedAs?: ClosedAs;
      /** It is absent unless the users and fences can be read from this member. */
      readonly access?: NodeAccess;
    };

/** The TLS state that a node reports. */
export interface NodeTls {
  /** The TLS policy that the node currently enforces. */
  readonly policy: TlsPolicy;
  /** SHA-256 of the certificate in use; null if there is none. */
  readonly certificate: string | null;
  /**
   * The SHA-256 fingerprints of the CAs against which the node verifies the certificates of other
   * members. The CAs for client certificates are listed separately.
   */
  readonly trusted: readonly string[];
  readonly clientAuthorities: readonly string[];
  /**
   * Whether the node accepts an intermediate CA as a trust anchor. Otherwise it needs the root
   * certificate of each CA.
   */
  readonly trustsIntermediates: boolean;
  /** The client certificates that the node refuses. It is absent if its image cannot do that. */
  readonly revokedNames?: readonly RevokedName[];
  /** Why the node could not load the current certificate files, or null if it uses them. */
  readonly problem: string | null;
}

export type AssignedNodeStatus = Extract<NodeStatus, { state: "Assigned" }>;

export interface AdminTarget {
  /** `host:port` of the node's admin port. */
  readonly address: string;
  readonly token: string;
  /** The TLS settings for the connection. Without them, the connection uses plaintext. */
  readonly security?: ChannelSecurity | null;
}

export interface AdminCallOptions {
  readonly deadlineMs: number;
  readonly signal: AbortSignal;
}

export type StatusCallOptions = AdminCallOptions & MemberSettings;

export interface BootstrapCall {
  readonly clusterId: string;
  readonly nodeId: number;
  readonly storeId: string;
  readonly peerAddress: string;
  /** The least strict mode with which the cluster begins. Without it, the node's options decide. */
  readonly authMode?: AuthMode;
}

/** The request that gives a new, empty node its node id in an existing cluster. */
export interface JoinCall {
  readonly clusterId: string;
  readonly nodeId: number;
  readonly storeId: string;
}

/**
 * Tells one surviving member of a cluster that has permanently lost its quorum to start a new
 * cluster.
 */
export interface RecoverCall {
  readonly clusterId: string;
  readonly abandonedClusterId: string;
  readonly storeId: string;
  /** Asks to raise the revision. */
  readonly raise?: { readonly highestKnown: number };
}

/**
 * Every membership change carries the index of the Raft configuration that it was planned on. The
 * leader refuses the change if the configuration has changed since.
 */
interface FencedCall {
  readonly configurationIndex: number;
  readonly nodeId: number;
}

export interface AddLearnerNodeCall extends FencedCall {
  readonly storeId: string;
  readonly peerAddress: string;
}

export interface AddNodeCall extends FencedCall {
  /** The id of a voter that is removed in the same configuration change, or null. */
  readonly replacesNodeId: number | null;
}

export type RemoveNodeCall = FencedCall;

/** Asks the leader to transfer leadership to the voter `nodeId`. */
export type TransferLeadershipCall = FencedCall;

export interface SetAuthModeCall {
  /**
   * The authentication mode that the cluster must enforce. Null keeps the current mode and lets
   * clients change it.
   */
  readonly mode: AuthMode | null;
  /**
   * The shell command with which a user changes the authentication mode through the operator. The
   * node suggests it in the error when a client tries to change the mode directly.
   */
  readonly command: string;
  /** Sets or, with null, removes the mode of one node that runs a custom state machine. */
  readonly forMember?: true;
}

/**
 * The calls that the operator makes to a node's admin port. This is an interface so that the
 * operator's decisions can be tested without a network. Every call may be repeated. After an
 * UNREACHABLE error it is unknown whether the call took effect, and the node's next status shows
 * it.
 */
export interface AdminApi {
  /**
   * Returns the node's status, and sends it the settings in `options`.
   *
   * @throws AdminError
   */
  status(target: AdminTarget, options: StatusCallOptions): Promise<NodeStatus>;
  /**
   * Creates a new cluster with this node as its only member. The call is idempotent.
   *
   * @throws AdminError REFUSED if the node's volume has another cluster id, node id or store id;
   * UNREACHABLE if it is unknown whether the call took effect.
   */
  bootstrap(target: AdminTarget, call: BootstrapCall, options: AdminCallOptions): Promise<void>;
  /**
   * Gives a new, empty node its cluster id and node id in an existing cluster.
   *
   * @throws AdminError REFUSED if the node's volume has another cluster id, node id or store id.
   */
  join(target: AdminTarget, call: JoinCall, options: AdminCallOptions): Promise<void>;
  /**
   * Makes a surviving member of a cluster that has lost its quorum start a new cluster with its
   * data. The node restarts afterwards. The call is idempotent.
   *
   * @throws AdminError REFUSED if the node has a leader, or another cluster id or store id.
   */
  recover(target: AdminTarget, call: RecoverCall, options: AdminCallOptions): Promise<void>;
  /**
   * Cancels a recovery from quorum loss: the node permanently refuses a `recover` call with the
   * same arguments. The call is idempotent.
   *
   * @throws AdminError REFUSED if the node has begun the new cluster.
   */
  giveUpRecovery(target: AdminTarget, call: RecoverCall, options: AdminCallOptions): Promise<void>;
  /** Reads a page of a member's users and fences. @throws AdminError */
  readAccess(
    target: AdminTarget,
    call: ReadAccessCall,
    options: AdminCallOptions,
  ): Promise<AccessPage>;
  /** Passes such a page on to the node of a restored volume. @throws AdminError */
  carryAccess(target: AdminTarget, call: CarryAccessCall, options: AdminCallOptions): Promise<void>;
  /**
   * Restarts the node inside its container, if the node still reports a reason to be restarted. The
   * call does not wait for the restart.
   *
   * @throws AdminError
   */
  restart(target: AdminTarget, options: AdminCallOptions): Promise<void>;
  /**
   * Starts a scrub (a full check of the node's stored data). The node's status reports its progress
   * and result under this id. The call is idempotent.
   *
   * @throws AdminError
   */
  startScrub(target: AdminTarget, id: string, options: AdminCallOptions): Promise<void>;
  /**
   * Sets the authentication mode of the whole cluster. Any member accepts the call, and it is
   * idempotent.
   *
   * @throws AdminError REFUSED if the cluster cannot have the mode yet.
   */
  setAuthMode(target: AdminTarget, call: SetAuthModeCall, options: AdminCallOptions): Promise<void>;
  /**
   * Sets the limits for users that have none of their own, for the whole cluster. Any member
   * accepts the call, and it is idempotent.
   */
  setDefaultLimits(
    target: AdminTarget,
    limits: UserLimits,
    options: AdminCallOptions,
  ): Promise<void>;
  /**
   * Adds a node as a learner, with a ConfChange. This call must go to the leader, as must
   * `addNode`, `removeNode` and `transferLeadership`.
   *
   * @throws AdminError REFUSED if the node does not lead, the configuration has changed, or the
   * change would cost the quorum.
   */
  addLearnerNode(
    target: AdminTarget,
    call: AddLearnerNodeCall,
    options: AdminCallOptions,
  ): Promise<void>;
  /** Promotes a learner with a ConfChange, or with a ConfChangeV2 if it replaces a voter. */
  addNode(target: AdminTarget, call: AddNodeCall, options: AdminCallOptions): Promise<void>;
  /** Removes a voter or a learner with a ConfChange. */
  removeNode(target: AdminTarget, call: RemoveNodeCall, options: AdminCallOptions): Promise<void>;
  /** Transfers leadership to another voter, and returns once that voter is the leader. */
  transferLeadership(
    target: AdminTarget,
    call: TransferLeadershipCall,
    options: AdminCallOptions,
  ): Promise<void>;
}

/** An open connection to one node. */
export interface AdminConnection extends Disposable {
  /**
   * Returns the node's status.
   *
   * @throws AdminError
   */
  status(options: AdminCallOptions): Promise<NodeStatus>;
}

export type AdminErrorDetail =
  /**
   * The node did not respond in time, or its response does not show whether the call took effect.
   */
  | { readonly code: "UNREACHABLE"; readonly address: string }
  /**
   * The node refused the call, for example because its volume has another cluster id, node id or
   * store id than the call expects.
   */
  | { readonly code: "REFUSED"; readonly address: string; readonly grpcCode: number }
  /** The admin token is wrong or missing. */
  | { readonly code: "UNAUTHENTICATED"; readonly address: string }
  /**
   * The node's response to an admin call is invalid, for example because it has an id above 2^53 or
   * an unknown state.
   */
  | { readonly code: "INVALID_ANSWER"; readonly address: string; readonly field: string };

export class AdminError extends Error {
  override readonly name = "AdminError";
  readonly detail: AdminErrorDetail;

  constructor(message: string, detail: AdminErrorDetail, options?: ErrorOptions) {
    super(message, options);
    this.detail = detail;
  }

  get code(): AdminErrorDetail["code"] {
    return this.detail.code;
  }
}

type Channel = ReturnType<typeof openChannel>;

const UNAUTHENTICATED: number = RPC_CODE.UNAUTHENTICATED;
const REFUSALS: ReadonlySet<number> = new Set([
  RPC_CODE.ALREADY_EXISTS,
  RPC_CODE.FAILED_PRECONDITION,
  RPC_CODE.INVALID_ARGUMENT,
  RPC_CODE.PERMISSION_DENIED,
  RPC_CODE.UNIMPLEMENTED,
]);

/**
 * `raft.v1.Admin` over gRPC. Each call opens its own channel and closes it afterwards: a replaced
 * pod has a new address under the same name, and a cached channel would keep using the old one.
 * Calls are too rare to need a cache. To ask one node repeatedly, use `connect`.
 */
export class AdminClient implements AdminApi {
  /**
   * Opens a connection for repeated status calls. It only works while the node keeps its IP
   * address.
   */
  connect(target: AdminTarget): AdminConnection {
    const channel = open(target);
    return {
      status: async (options) =>
        statusFrom(
          await callOn(channel, target, ADMIN.Status, { claimBytes: 0 }, options),
          target.address,
        ),
      [Symbol.dispose]: () => channel.close(),
    };
  }

  async status(target: AdminTarget, options: StatusCallOptions): Promise<NodeStatus> {
    const { deadlineMs: _deadlineMs, signal: _signal, ...settings } = options;
    const answer = await call(target, ADMIN.Status, encodeSettings(settings), options);
    return statusFrom(answer, target.address);
  }

  async bootstrap(
    target: AdminTarget,
    request: BootstrapCall,
    options: AdminCallOptions,
  ): Promise<void> {
    const authMode = encodeAuthMode(request.authMode ?? null);
    await call(target, ADMIN.Bootstrap, { ...request, authMode }, options);
  }

  async join(target: AdminTarget, request: JoinCall, options: AdminCallOptions): Promise<void> {
    await call(target, ADMIN.Join, request, options);
  }

  async recover(
    target: AdminTarget,
    request: RecoverCall,
    options: AdminCallOptions,
  ): Promise<void> {
    await call(target, ADMIN.Recover, request, options);
  }

  async giveUpRecovery(
    target: AdminTarget,
    request: RecoverCall,
    options: AdminCallOptions,
  ): Promise<void> {
    await call(target, ADMIN.GiveUpRecovery, request, options);
  }

  async readAccess(
    target: AdminTarget,
    request: ReadAccessCall,
    options: AdminCallOptions,
  ): Promise<AccessPage> {
    return await call(target, ADMIN.ReadAccess, request, options);
  }

  async carryAccess(
    target: AdminTarget,
    request: CarryAccessCall,
    options: AdminCallOptions,
  ): Promise<void> {
    await call(target, ADMIN.CarryAccess, request, options);
  }

  async restart(target: AdminTarget, options: AdminCallOptions): Promise<void> {
    await call(target, ADMIN.Restart, {}, options);
  }

  async startScrub(target: AdminTarget, id: string, options: AdminCallOptions): Promise<void> {
    await call(target, CHECKS.StartScrub, { id }, options);
  }

  async setAuthMode(
    target: AdminTarget,
    { mode, ...request }: SetAuthModeCall,
    options: AdminCallOptions,
  ): Promise<void> {
    await call(target, ADMIN.SetAuthMode, { ...request, mode: encodeAuthMode(mode) }, options);
  }

  async setDefaultLimits(
    target: AdminTarget,
    limits: UserLimits,
    options: AdminCallOptions,
  ): Promise<void> {
    await call(target, MANAGED_USERS.SetDefaultLimits, { limits }, options);
  }

  async addLearnerNode(
    target: AdminTarget,
    request: AddLearnerNodeCall,
    options: AdminCallOptions,
  ): Promise<void> {
    await call(target, ADMIN.AddLearnerNode, request, options);
  }

  async addNode(
    target: AdminTarget,
    { replacesNodeId, ...request }: AddNodeCall,
    options: AdminCallOptions,
  ): Promise<void> {
    await call(target, ADMIN.AddNode, { ...request, replacesNodeId: replacesNodeId ?? 0 }, options);
  }

  async removeNode(
    target: AdminTarget,
    request: RemoveNodeCall,
    options: AdminCallOptions,
  ): Promise<void> {
    await call(target, ADMIN.RemoveNode, request, options);
  }

  async transferLeadership(
    target: AdminTarget,
    request: TransferLeadershipCall,
    options: AdminCallOptions,
  ): Promise<void> {
    await call(target, ADMIN.TransferLeadership, request, options);
  }
}

/**
 * Makes one unary gRPC call to a node's admin port, on a channel of its own.
 *
 * @throws AdminError
 */
export async function call<Request, Response>(
  target: AdminTarget,
  method: ClientMethod<Request, Response>,
  request: Request,
  options: AdminCallOptions,
): Promise<Response> {
  const channel = open(target);
  try {
    return await callOn(channel, target, method, request, options);
  } finally {
    channel.close();
  }
}

function open({ address, security }: AdminTarget): Channel {
  return openChannel(address, {
    isShared: false,
    answerBytesMax: 4 * 1024 * 1024,
    security: security ?? null,
  });
}

async function callOn<Request, Response>(
  channel: Channel,
  { address, token }: AdminTarget,
  method: ClientMethod<Request, Response>,
  request: Request,
  { deadlineMs, signal }: AdminCallOptions,
): Promise<Response> {
  try {
    const deadline = Date.now() + deadlineMs;
    return await callUnary(channel, {
      method,
      request,
      deadline,
      signal,
      metadata: tokenMetadata(token),
    });
  } catch (error) {
    throw isCallError(error) ? adminErrorFrom(error, method.name, address) : error;
  }
}

/** Converts the error of a failed call; works for any transport with gRPC's codes. */
export function adminErrorFrom(
  error: Error & { readonly code: number; readonly details: string },
  method: string,
  address: string,
): AdminError {
  const message = `${method} of the node at ${address} failed: ${error.details}`;
  if (error.code === UNAUTHENTICATED) {
    return new AdminError(message, { code: "UNAUTHENTICATED", address }, { cause: error });
  }
  if (REFUSALS.has(error.code)) {
    return new AdminError(
      message,
      { code: "REFUSED", address, grpcCode: error.code },
      { cause: error },
    );
  }
  return new AdminError(message, { code: "UNREACHABLE", address }, { cause: error });
}

function invalid(address: string, field: string, found: string): AdminError {
  return new AdminError(
    `the node at ${address} sent an invalid admin response: ${field} is ${found}`,
    { code: "INVALID_ANSWER", address, field },
  );
}

/**
 * Validates a node's status response and converts it. Ids and indexes above 2^53 - 1 are refused,
 * because they would silently become wrong numbers.
 */
export function statusFrom(answer: raft.v1.StatusResponse, address: string): NodeStatus {
  const number = (field: string, value: number): number => {
    if (!Number.isSafeInteger(value) || value < 0) {
      throw invalid(address, field, String(value));
    }
    return value;
  };
  if (answer.storeId === "") {
    throw invalid(address, "store_id", "empty");
  }
  const memberAuth = memberAuthFrom(answer, (mode) => invalid(address, "member_auth", `${mode}`));
  if (answer.clusterId === "") {
    if (answer.state !== v1.NodeState.UNASSIGNED) {
      throw invalid(address, "cluster_id", `empty in state ${answer.state}`);
    }
    const { storeId, version, formatVersionMax } = answer;
    return {
      state: "Unassigned",
      storeId,
      ...memberAuth,
      ...(answer.holdsClients ? { holdsClients: true } : {}),
      ...(answer.isCheckingRestore ? { isCheckingRestore: true } : {}),
      ...(answer.restoreRefusal === "" ? {} : { restoreRefusal: answer.restoreRefusal }),
      ...carriedAccessFrom(answer),
      version,
      formatVersionMax,
      ...tlsFrom(answer, address),
      ...credentialsFrom(answer),
    };
  }
  if (answer.state !== v1.NodeState.RUNNING && answer.state !== v1.NodeState.STOPPING) {
    throw invalid(address, "state", String(answer.state));
  }
  const leaderId = number("leader_id", answer.leaderId);
  const leadTransfereeId = number("lead_transferee_id", answer.leadTransfereeId);
  const configurationIndex = number("configuration_index", answer.configurationIndex);
  const { divergence, historyBounds, closedAs } = answer;
  const auth = decodeAuth(answer, (mode) => invalid(address, "auth.mode", String(mode)));
  return {
    state: "Assigned",
    stopping: answer.state === v1.NodeState.STOPPING,
    storeId: answer.storeId,
    clusterId: answer.clusterId,
    nodeId: number("node_id", answer.nodeId),
    leading: answer.role === v1.Role.LEADER,
    leaderId: leaderId === 0 ? null : leaderId,
    term: number("term", answer.term),
    commitIndex: number("commit_index", answer.commitIndex),
    appliedIndex: number("applied_index", answer.appliedIndex),
    members: answer.members.map((member) => memberFrom(member, address, number)),
    configurationIndex: configurationIndex === 0 ? null : configurationIndex,
    highestNodeId: number("highest_node_id", answer.highestNodeId),
    joint: answer.joint,
    changePending: answer.changePending,
    leadTransfereeId: leadTransfereeId === 0 ? null : leadTransfereeId,
    ready: answer.ready,
    notReadyReason: answer.notReadyReason,
    ...(answer.holdsClients ? { holdsClients: true } : {}),
    spaceShortage: answer.spaceShortage,
    ...(answer.diskBytes === 0 ? {} : { diskBytes: number("disk_bytes", answer.diskBytes) }),
    ...(answer.diskLimitBytes === 0 ? {} : { diskLimitBytes: answer.diskLimitBytes }),
    ...(answer.formatVersionUsed === 0 ? {} : { formatVersion: answer.formatVersionUsed }),
    formatVersionMax: answer.formatVersionMax,
    formatAllowed: Math.min(answer.formatVersionMax, answer.formatVersionLimit || Infinity),
    ...(isMetricsKey(answer.metricsKey) ? { metricsKey: answer.metricsKey } : {}),
    restartReason: answer.restartReason,
    ...(answer.givenUpClusterIds.length === 0
      ? {}
      : { givenUpClusterIds: answer.givenUpClusterIds }),
    lastIndex: number("last_index", answer.lastIndex),
    lastTerm: number("last_term", answer.lastTerm),
    revision: number("revision", answer.revision),
    ...(historyBounds === null || historyBounds === undefined
      ? {}
      : {
          historyBounds: {
            maxAgeSeconds: historyBounds.maxAgeSeconds ?? 0,
            maxRevisions: historyBounds.maxRevisions ?? 0,
          },
        }),
    version: answer.version,
    ...tlsFrom(answer, address),
    ...credentialsFrom(answer),
    ...(closedAs === "target" || closedAs === "fenced" ? { closedAs } : {}),
    ...(auth === null ? {} : { auth }),
    ...accessFrom(answer),
    ...machineFrom(answer),
    ...memberAuth,
    ...(answer.integrity ? { integrity: decodeIntegrity(answer.integrity) } : {}),
    ...(divergence === null || divergence === undefined
      ? {}
      : {
          divergence: {
            index: number("divergence.index", divergence.index ?? 0),
            committedIndex: number("divergence.committed_index", divergence.committedIndex ?? 0),
            ...(divergence.stateDiffers === true ? { stateDiffers: true } : {}),
          },
        }),
  };
}

function tlsFrom({ tls }: raft.v1.StatusResponse, address: string): { readonly tls?: NodeTls } {
  if (tls?.policy === null || tls?.policy === undefined) {
    return {};
  }
  const revokedNames = tls.revokedNames ? revokedNamesIn(tls.revokedNames.names) : undefined;
  if (revokedNames === null) {
    throw invalid(address, "tls.revoked_names", "an invalid list");
  }
  try {
    return {
      tls: {
        ...(revokedNames && { revokedNames }),
        policy: decodePolicy(tls.policy),
        certificate: tls.certificate || null,
        trusted: tls.trusted ?? [],
        clientAuthorities: tls.clientAuthorities ?? [],
        trustsIntermediates: tls.trustsIntermediates ?? false,
        problem: tls.problem || null,
      },
    };
  } catch (error) {
    throw error instanceof UnknownPolicyError ? invalid(address, "tls", error.message) : error;
  }
}

function memberFrom(
  member: raft.v1.Member.$Properties,
  address: string,
  number: (field: string, value: number) => number,
): NodeMember {
  const nodeId = number("members.node_id", member.nodeId ?? 0);
  if (nodeId === 0) {
    throw invalid(address, "members.node_id", "0");
  }
  const shortfall = decodeShortfall(member.pace);
  return {
    nodeId,
    address: member.address ?? "",
    storeId: member.storeId ?? "",
    // In a joint configuration there are also voters that are about to leave; they still count as
    // voters.
    role: member.learner === true ? "Learner" : "Voter",
    matchIndex: number("members.match_index", member.matchIndex ?? 0),
    recentlyActive: member.recentlyActive ?? false,
    receivingSnapshot: member.receivingSnapshot ?? false,
    ...(shortfall === null ? {} : { shortfall }),
  };
}
