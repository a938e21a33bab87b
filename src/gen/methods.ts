// Generated from src/proto by scripts/gen.mjs: change that and run npm run gen.
import { etcdserverpb, v3electionpb, v3lockpb, grpc, raft } from "./proto.js";

/** A gRPC method. `Request` and `Response` are the codecs of its messages. */
interface Method<Shape, Request, Response> {
  readonly name: string;
  /** The method's path, as `/package.Service/Method`. */
  readonly path: string;
  readonly shape: Shape;
  readonly request: Request;
  readonly response: Response;
}

export const AUTH: {
  readonly name: string;
  readonly AuthEnable: Method<"unary", typeof etcdserverpb.AuthEnableRequest, typeof etcdserverpb.AuthEnableResponse>;
  readonly AuthDisable: Method<"unary", typeof etcdserverpb.AuthDisableRequest, typeof etcdserverpb.AuthDisableResponse>;
  readonly AuthStatus: Method<"unary", typeof etcdserverpb.AuthStatusRequest, typeof etcdserverpb.AuthStatusResponse>;
  readonly Authenticate: Method<"unary", typeof etcdserverpb.AuthenticateRequest, typeof etcdserverpb.AuthenticateResponse>;
  readonly UserAdd: Method<"unary", typeof etcdserverpb.AuthUserAddRequest, typeof etcdserverpb.AuthUserAddResponse>;
  readonly UserGet: Method<"unary", typeof etcdserverpb.AuthUserGetRequest, typeof etcdserverpb.AuthUserGetResponse>;
  readonly UserList: Method<"unary", typeof etcdserverpb.AuthUserListRequest, typeof etcdserverpb.AuthUserListResponse>;
  readonly UserDelete: Method<"unary", typeof etcdserverpb.AuthUserDeleteRequest, typeof etcdserverpb.AuthUserDeleteResponse>;
  readonly UserChangePassword: Method<"unary", typeof etcdserverpb.AuthUserChangePasswordRequest, typeof etcdserverpb.AuthUserChangePasswordResponse>;
  readonly UserGrantRole: Method<"unary", typeof etcdserverpb.AuthUserGrantRoleRequest, typeof etcdserverpb.AuthUserGrantRoleResponse>;
  readonly UserRevokeRole: Method<"unary", typeof etcdserverpb.AuthUserRevokeRoleRequest, typeof etcdserverpb.AuthUserRevokeRoleResponse>;
  readonly RoleAdd: Method<"unary", typeof etcdserverpb.AuthRoleAddRequest, typeof etcdserverpb.AuthRoleAddResponse>;
  readonly RoleGet: Method<"unary", typeof etcdserverpb.AuthRoleGetRequest, typeof etcdserverpb.AuthRoleGetResponse>;
  readonly RoleList: Method<"unary", typeof etcdserverpb.AuthRoleListRequest, typeof etcdserverpb.AuthRoleListResponse>;
  readonly RoleDelete: Method<"unary", typeof etcdserverpb.AuthRoleDeleteRequest, typeof etcdserverpb.AuthRoleDeleteResponse>;
  readonly RoleGrantPermission: Method<"unary", typeof etcdserverpb.AuthRoleGrantPermissionRequest, typeof etcdserverpb.AuthRoleGrantPermissionResponse>;
  readonly RoleRevokePermission: Method<"unary", typeof etcdserverpb.AuthRoleRevokePermissionRequest, typeof etcdserverpb.AuthRoleRevokePermissionResponse>;
} = {
  name: "etcdserverpb.Auth",
  AuthEnable: { name: "AuthEnable", path: "/etcdserverpb.Auth/AuthEnable", shape: "unary", request: etcdserverpb.AuthEnableRequest, response: etcdserverpb.AuthEnableResponse },
  AuthDisable: { name: "AuthDisable", path: "/etcdserverpb.Auth/AuthDisable", shape: "unary", request: etcdserverpb.AuthDisableRequest, response: etcdserverpb.AuthDisableResponse },
  AuthStatus: { name: "AuthStatus", path: "/etcdserverpb.Auth/AuthStatus", shape: "unary", request: etcdserverpb.AuthStatusRequest, response: etcdserverpb.AuthStatusResponse },
  Authenticate: { name: "Authenticate", path: "/etcdserverpb.Auth/Authenticate", shape: "unary", request: etcdserverpb.AuthenticateRequest, response: etcdserverpb.AuthenticateResponse },
  UserAdd: { name: "UserAdd", path: "/etcdserverpb.Auth/UserAdd", shape: "unary", request: etcdserverpb.AuthUserAddRequest, response: etcdserverpb.AuthUserAddResponse },
  UserGet: { name: "UserGet", path: "/etcdserverpb.Auth/UserGet", shape: "unary", request: etcdserverpb.AuthUserGetRequest, response: etcdserverpb.AuthUserGetResponse },
  UserList: { name: "UserList", path: "/etcdserverpb.Auth/UserList", shape: "unary", request: etcdserverpb.AuthUserListRequest, response: etcdserverpb.AuthUserListResponse },
  UserDelete: { name: "UserDelete", path: "/etcdserverpb.Auth/UserDelete", shape: "unary", request: etcdserverpb.AuthUserDeleteRequest, response: etcdserverpb.AuthUserDeleteResponse },
  UserChangePassword: { name: "UserChangePassword", path: "/etcdserverpb.Auth/UserChangePassword", shape: "unary", request: etcdserverpb.AuthUserChangePasswordRequest, response: etcdserverpb.AuthUserChangePasswordResponse },
  UserGrantRole: { name: "UserGrantRole", path: "/etcdserverpb.Auth/UserGrantRole", shape: "unary", request: etcdserverpb.AuthUserGrantRoleRequest, response: etcdserverpb.AuthUserGrantRoleResponse },
  UserRevokeRole: { name: "UserRevokeRole", path: "/etcdserverpb.Auth/UserRevokeRole", shape: "unary", request: etcdserverpb.AuthUserRevokeRoleRequest, response: etcdserverpb.AuthUserRevokeRoleResponse },
  RoleAdd: { name: "RoleAdd", path: "/etcdserverpb.Auth/RoleAdd", shape: "unary", request: etcdserverpb.AuthRoleAddRequest, response: etcdserverpb.AuthRoleAddResponse },
  RoleGet: { name: "RoleGet", path: "/etcdserverpb.Auth/RoleGet", shape: "unary", request: etcdserverpb.AuthRoleGetRequest, response: etcdserverpb.AuthRoleGetResponse },
  RoleList: { name: "RoleList", path: "/etcdserverpb.Auth/RoleList", shape: "unary", request: etcdserverpb.AuthRoleListRequest, response: etcdserverpb.AuthRoleListResponse },
  RoleDelete: { name: "RoleDelete", path: "/etcdserverpb.Auth/RoleDelete", shape: "unary", request: etcdserverpb.AuthRoleDeleteRequest, response: etcdserverpb.AuthRoleDeleteResponse },
  RoleGrantPermission: { name: "RoleGrantPermission", path: "/etcdserverpb.Auth/RoleGrantPermission", shape: "unary", request: etcdserverpb.AuthRoleGrantPermissionRequest, response: etcdserverpb.AuthRoleGrantPermissionResponse },
  RoleRevokePermission: { name: "RoleRevokePermission", path: "/etcdserverpb.Auth/RoleRevokePermission", shape: "unary", request: etcdserverpb.AuthRoleRevokePermissionRequest, response: etcdserverpb.AuthRoleRevokePermissionResponse },
};

export const KV: {
  readonly name: string;
  readonly Range: Method<"unary", typeof etcdserverpb.RangeRequest, typeof etcdserverpb.RangeResponse>;
  readonly RangeStream: Method<"server_stream", typeof etcdserverpb.RangeRequest, typeof etcdserverpb.RangeStreamResponse>;
  readonly Put: Method<"unary", typeof etcdserverpb.PutRequest, typeof etcdserverpb.PutResponse>;
  readonly DeleteRange: Method<"unary", typeof etcdserverpb.DeleteRangeRequest, typeof etcdserverpb.DeleteRangeResponse>;
  readonly Txn: Method<"unary", typeof etcdserverpb.TxnRequest, typeof etcdserverpb.TxnResponse>;
  readonly Compact: Method<"unary", typeof etcdserverpb.CompactionRequest, typeof etcdserverpb.CompactionResponse>;
} = {
  name: "etcdserverpb.KV",
  Range: { name: "Range", path: "/etcdserverpb.KV/Range", shape: "unary", request: etcdserverpb.RangeRequest, response: etcdserverpb.RangeResponse },
  RangeStream: { name: "RangeStream", path: "/etcdserverpb.KV/RangeStream", shape: "server_stream", request: etcdserverpb.RangeRequest, response: etcdserverpb.RangeStreamResponse },
  Put: { name: "Put", path: "/etcdserverpb.KV/Put", shape: "unary", request: etcdserverpb.PutRequest, response: etcdserverpb.PutResponse },
  DeleteRange: { name: "DeleteRange", path: "/etcdserverpb.KV/DeleteRange", shape: "unary", request: etcdserverpb.DeleteRangeRequest, response: etcdserverpb.DeleteRangeResponse },
  Txn: { name: "Txn", path: "/etcdserverpb.KV/Txn", shape: "unary", request: etcdserverpb.TxnRequest, response: etcdserverpb.TxnResponse },
  Compact: { name: "Compact", path: "/etcdserverpb.KV/Compact", shape: "unary", request: etcdserverpb.CompactionRequest, response: etcdserverpb.CompactionResponse },
};

export const LEASE: {
  readonly name: string;
  readonly LeaseGrant: Method<"unary", typeof etcdserverpb.LeaseGrantRequest, typeof etcdserverpb.LeaseGrantResponse>;
  readonly LeaseRevoke: Method<"unary", typeof etcdserverpb.LeaseRevokeRequest, typeof etcdserverpb.LeaseRevokeResponse>;
  readonly LeaseKeepAlive: Method<"bidi_stream", typeof etcdserverpb.LeaseKeepAliveRequest, typeof etcdserverpb.LeaseKeepAliveResponse>;
  readonly LeaseTimeToLive: Method<"unary", typeof etcdserverpb.LeaseTimeToLiveRequest, typeof etcdserverpb.LeaseTimeToLiveResponse>;
  readonly LeaseLeases: Method<"unary", typeof etcdserverpb.LeaseLeasesRequest, typeof etcdserverpb.LeaseLeasesResponse>;
} = {
  name: "etcdserverpb.Lease",
  LeaseGrant: { name: "LeaseGrant", path: "/etcdserverpb.Lease/LeaseGrant", shape: "unary", request: etcdserverpb.LeaseGrantRequest, response: etcdserverpb.LeaseGrantResponse },
  LeaseRevoke: { name: "LeaseRevoke", path: "/etcdserverpb.Lease/LeaseRevoke", shape: "unary", request: etcdserverpb.LeaseRevokeRequest, response: etcdserverpb.LeaseRevokeResponse },
  LeaseKeepAlive: { name: "LeaseKeepAlive", path: "/etcdserverpb.Lease/LeaseKeepAlive", shape: "bidi_stream", request: etcdserverpb.LeaseKeepAliveRequest, response: etcdserverpb.LeaseKeepAliveResponse },
  LeaseTimeToLive: { name: "LeaseTimeToLive", path: "/etcdserverpb.Lease/LeaseTimeToLive", shape: "unary", request: etcdserverpb.LeaseTimeToLiveRequest, response: etcdserverpb.LeaseTimeToLiveResponse },
  LeaseLeases: { name: "LeaseLeases", path: "/etcdserverpb.Lease/LeaseLeases", shape: "unary", request: etcdserverpb.LeaseLeasesRequest, response: etcdserverpb.LeaseLeasesResponse },
};

export const WATCH: {
  readonly name: string;
  readonly Watch: Method<"bidi_stream", typeof etcdserverpb.WatchRequest, typeof etcdserverpb.WatchResponse>;
} = {
  name: "etcdserverpb.Watch",
  Watch: { name: "Watch", path: "/etcdserverpb.Watch/Watch", shape: "bidi_stream", request: etcdserverpb.WatchRequest, response: etcdserverpb.WatchResponse },
};

export const CLUSTER: {
  readonly name: string;
  readonly MemberAdd: Method<"unary", typeof etcdserverpb.MemberAddRequest, typeof etcdserverpb.MemberAddResponse>;
  readonly MemberRemove: Method<"unary", typeof etcdserverpb.MemberRemoveRequest, typeof etcdserverpb.MemberRemoveResponse>;
  readonly MemberUpdate: Method<"unary", typeof etcdserverpb.MemberUpdateRequest, typeof etcdserverpb.MemberUpdateResponse>;
  readonly MemberPromote: Method<"unary", typeof etcdserverpb.MemberPromoteRequest, typeof etcdserverpb.MemberPromoteResponse>;
  readonly MemberList: Method<"unary", typeof etcdserverpb.MemberListRequest, typeof etcdserverpb.MemberListResponse>;
} = {
  name: "etcdserverpb.Cluster",
  MemberAdd: { name: "MemberAdd", path: "/etcdserverpb.Cluster/MemberAdd", shape: "unary", request: etcdserverpb.MemberAddRequest, response: etcdserverpb.MemberAddResponse },
  MemberRemove: { name: "MemberRemove", path: "/etcdserverpb.Cluster/MemberRemove", shape: "unary", request: etcdserverpb.MemberRemoveRequest, response: etcdserverpb.MemberRemoveResponse },
  MemberUpdate: { name: "MemberUpdate", path: "/etcdserverpb.Cluster/MemberUpdate", shape: "unary", request: etcdserverpb.MemberUpdateRequest, response: etcdserverpb.MemberUpdateResponse },
  MemberPromote: { name: "MemberPromote", path: "/etcdserverpb.Cluster/MemberPromote", shape: "unary", request: etcdserverpb.MemberPromoteRequest, response: etcdserverpb.MemberPromoteResponse },
  MemberList: { name: "MemberList", path: "/etcdserverpb.Cluster/MemberList", shape: "unary", request: etcdserverpb.MemberListRequest, response: etcdserverpb.MemberListResponse },
};

export const MAINTENANCE: {
  readonly name: string;
  readonly Alarm: Method<"unary", typeof etcdserverpb.AlarmRequest, typeof etcdserverpb.AlarmResponse>;
  readonly Status: Method<"unary", typeof etcdserverpb.StatusRequest, typeof etcdserverpb.StatusResponse>;
  readonly Defragment: Method<"unary", typeof etcdserverpb.DefragmentRequest, typeof etcdserverpb.DefragmentResponse>;
  readonly Hash: Method<"unary", typeof etcdserverpb.HashRequest, typeof etcdserverpb.HashResponse>;
  readonly HashKV: Method<"unary", typeof etcdserverpb.HashKVRequest, typeof etcdserverpb.HashKVResponse>;
  readonly Snapshot: Method<"server_stream", typeof etcdserverpb.SnapshotRequest, typeof etcdserverpb.SnapshotResponse>;
  readonly MoveLeader: Method<"unary", typeof etcdserverpb.MoveLeaderRequest, typeof etcdserverpb.MoveLeaderResponse>;
  readonly Downgrade: Method<"unary", typeof etcdserverpb.DowngradeRequest, typeof etcdserverpb.DowngradeResponse>;
} = {
  name: "etcdserverpb.Maintenance",
  Alarm: { name: "Alarm", path: "/etcdserverpb.Maintenance/Alarm", shape: "unary", request: etcdserverpb.AlarmRequest, response: etcdserverpb.AlarmResponse },
  Status: { name: "Status", path: "/etcdserverpb.Maintenance/Status", shape: "unary", request: etcdserverpb.StatusRequest, response: etcdserverpb.StatusResponse },
  Defragment: { name: "Defragment", path: "/etcdserverpb.Maintenance/Defragment", shape: "unary", request: etcdserverpb.DefragmentRequest, response: etcdserverpb.DefragmentResponse },
  Hash: { name: "Hash", path: "/etcdserverpb.Maintenance/Hash", shape: "unary", request: etcdserverpb.HashRequest, response: etcdserverpb.HashResponse },
  HashKV: { name: "HashKV", path: "/etcdserverpb.Maintenance/HashKV", shape: "unary", request: etcdserverpb.HashKVRequest, response: etcdserverpb.HashKVResponse },
  Snapshot: { name: "Snapshot", path: "/etcdserverpb.Maintenance/Snapshot", shape: "server_stream", request: etcdserverpb.SnapshotRequest, response: etcdserverpb.SnapshotResponse },
  MoveLeader: { name: "MoveLeader", path: "/etcdserverpb.Maintenance/MoveLeader", shape: "unary", request: etcdserverpb.MoveLeaderRequest, response: etcdserverpb.MoveLeaderResponse },
  Downgrade: { name: "Downgrade", path: "/etcdserverpb.Maintenance/Downgrade", shape: "unary", request: etcdserverpb.DowngradeRequest, response: etcdserverpb.DowngradeResponse },
};

export const ELECTION: {
  readonly name: string;
  readonly Campaign: Method<"unary", typeof v3electionpb.CampaignRequest, typeof v3electionpb.CampaignResponse>;
  readonly Proclaim: Method<"unary", typeof v3electionpb.ProclaimRequest, typeof v3electionpb.ProclaimResponse>;
  readonly Leader: Method<"unary", typeof v3electionpb.LeaderRequest, typeof v3electionpb.LeaderResponse>;
  readonly Observe: Method<"server_stream", typeof v3electionpb.LeaderRequest, typeof v3electionpb.LeaderResponse>;
  readonly Resign: Method<"unary", typeof v3electionpb.ResignRequest, typeof v3electionpb.ResignResponse>;
} = {
  name: "v3electionpb.Election",
  Campaign: { name: "Campaign", path: "/v3electionpb.Election/Campaign", shape: "unary", request: v3electionpb.CampaignRequest, response: v3electionpb.CampaignResponse },
  Proclaim: { name: "Proclaim", path: "/v3electionpb.Election/Proclaim", shape: "unary", request: v3electionpb.ProclaimRequest, response: v3electionpb.ProclaimResponse },
  Leader: { name: "Leader", path: "/v3electionpb.Election/Leader", shape: "unary", request: v3electionpb.LeaderRequest, response: v3electionpb.LeaderResponse },
  Observe: { name: "Observe", path: "/v3electionpb.Election/Observe", shape: "server_stream", request: v3electionpb.LeaderRequest, response: v3electionpb.LeaderResponse },
  Resign: { name: "Resign", path: "/v3electionpb.Election/Resign", shape: "unary", request: v3electionpb.ResignRequest, response: v3electionpb.ResignResponse },
};

export const LOCK: {
  readonly name: string;
  readonly Lock: Method<"unary", typeof v3lockpb.LockRequest, typeof v3lockpb.LockResponse>;
  readonly Unlock: Method<"unary", typeof v3lockpb.UnlockRequest, typeof v3lockpb.UnlockResponse>;
} = {
  name: "v3lockpb.Lock",
  Lock: { name: "Lock", path: "/v3lockpb.Lock/Lock", shape: "unary", request: v3lockpb.LockRequest, response: v3lockpb.LockResponse },
  Unlock: { name: "Unlock", path: "/v3lockpb.Lock/Unlock", shape: "unary", request: v3lockpb.UnlockRequest, response: v3lockpb.UnlockResponse },
};

export const HEALTH: {
  readonly name: string;
  readonly Check: Method<"unary", typeof grpc.health.v1.HealthCheckRequest, typeof grpc.health.v1.HealthCheckResponse>;
  readonly List: Method<"unary", typeof grpc.health.v1.HealthListRequest, typeof grpc.health.v1.HealthListResponse>;
  readonly Watch: Method<"server_stream", typeof grpc.health.v1.HealthCheckRequest, typeof grpc.health.v1.HealthCheckResponse>;
} = {
  name: "grpc.health.v1.Health",
  Check: { name: "Check", path: "/grpc.health.v1.Health/Check", shape: "unary", request: grpc.health.v1.HealthCheckRequest, response: grpc.health.v1.HealthCheckResponse },
  List: { name: "List", path: "/grpc.health.v1.Health/List", shape: "unary", request: grpc.health.v1.HealthListRequest, response: grpc.health.v1.HealthListResponse },
  Watch: { name: "Watch", path: "/grpc.health.v1.Health/Watch", shape: "server_stream", request: grpc.health.v1.HealthCheckRequest, response: grpc.health.v1.HealthCheckResponse },
};

export const SERVER_REFLECTION: {
  readonly name: string;
  readonly ServerReflectionInfo: Method<"bidi_stream", typeof grpc.reflection.v1.ServerReflectionRequest, typeof grpc.reflection.v1.ServerReflectionResponse>;
} = {
  name: "grpc.reflection.v1.ServerReflection",
  ServerReflectionInfo: { name: "ServerReflectionInfo", path: "/grpc.reflection.v1.ServerReflection/ServerReflectionInfo", shape: "bidi_stream", request: grpc.reflection.v1.ServerReflectionRequest, response: grpc.reflection.v1.ServerReflectionResponse },
};

export const ADMIN: {
  readonly name: string;
  readonly Status: Method<"unary", typeof raft.v1.StatusRequest, typeof raft.v1.StatusResponse>;
  readonly Bootstrap: Method<"unary", typeof raft.v1.BootstrapRequest, typeof raft.v1.BootstrapResponse>;
  readonly Join: Method<"unary", typeof raft.v1.JoinRequest, typeof raft.v1.JoinResponse>;
  readonly Restart: Method<"unary", typeof raft.v1.RestartRequest, typeof raft.v1.RestartResponse>;
  readonly Recover: Method<"unary", typeof raft.v1.RecoverRequest, typeof raft.v1.RecoverResponse>;
  readonly GiveUpRecovery: Method<"unary", typeof raft.v1.RecoverRequest, typeof raft.v1.RecoverResponse>;
  readonly ReadAccess: Method<"unary", typeof raft.v1.ReadAccessRequest, typeof raft.v1.AccessPage>;
  readonly CarryAccess: Method<"unary", typeof raft.v1.CarryAccessRequest, typeof raft.v1.CarryAccessResponse>;
  readonly AddLearnerNode: Method<"unary", typeof raft.v1.AddLearnerNodeRequest, typeof raft.v1.MembershipResponse>;
  readonly AddNode: Method<"unary", typeof raft.v1.AddNodeRequest, typeof raft.v1.MembershipResponse>;
  readonly RemoveNode: Method<"unary", typeof raft.v1.RemoveNodeRequest, typeof raft.v1.MembershipResponse>;
  readonly TransferLeadership: Method<"unary", typeof raft.v1.TransferLeadershipRequest, typeof raft.v1.TransferLeadershipResponse>;
  readonly SetAuthMode: Method<"unary", typeof raft.v1.SetAuthModeRequest, typeof raft.v1.SetAuthModeResponse>;
  readonly ContinueAfterLoss: Method<"unary", typeof raft.v1.ContinueAfterLossRequest, typeof raft.v1.ContinueAfterLossResponse>;
  readonly Snapshot: Method<"unary", typeof raft.v1.SnapshotRequest, typeof raft.v1.SnapshotResponse>;
  readonly HashState: Method<"unary", typeof raft.v1.HashStateRequest, typeof raft.v1.HashStateResponse>;
} = {
  name: "raft.v1.Admin",
  Status: { name: "Status", path: "/raft.v1.Admin/Status", shape: "unary", request: raft.v1.StatusRequest, response: raft.v1.StatusResponse },
  Bootstrap: { name: "Bootstrap", path: "/raft.v1.Admin/Bootstrap", shape: "unary", request: raft.v1.BootstrapRequest, response: raft.v1.BootstrapResponse },
  Join: { name: "Join", path: "/raft.v1.Admin/Join", shape: "unary", request: raft.v1.JoinRequest, response: raft.v1.JoinResponse },
  Restart: { name: "Restart", path: "/raft.v1.Admin/Restart", shape: "unary", request: raft.v1.RestartRequest, response: raft.v1.RestartResponse },
  Recover: { name: "Recover", path: "/raft.v1.Admin/Recover", shape: "unary", request: raft.v1.RecoverRequest, response: raft.v1.RecoverResponse },
  GiveUpRecovery: { name: "GiveUpRecovery", path: "/raft.v1.Admin/GiveUpRecovery", shape: "unary", request: raft.v1.RecoverRequest, response: raft.v1.RecoverResponse },
  ReadAccess: { name: "ReadAccess", path: "/raft.v1.Admin/ReadAccess", shape: "unary", request: raft.v1.ReadAccessRequest, response: raft.v1.AccessPage },
  CarryAccess: { name: "CarryAccess", path: "/raft.v1.Admin/CarryAccess", shape: "unary", request: raft.v1.CarryAccessRequest, response: raft.v1.CarryAccessResponse },
  AddLearnerNode: { name: "AddLearnerNode", path: "/raft.v1.Admin/AddLearnerNode", shape: "unary", request: raft.v1.AddLearnerNodeRequest, response: raft.v1.MembershipResponse },
  AddNode: { name: "AddNode", path: "/raft.v1.Admin/AddNode", shape: "unary", request: raft.v1.AddNodeRequest, response: raft.v1.MembershipResponse },
  RemoveNode: { name: "RemoveNode", path: "/raft.v1.Admin/RemoveNode", shape: "unary", request: raft.v1.RemoveNodeRequest, response: raft.v1.MembershipResponse },
  TransferLeadership: { name: "TransferLeadership", path: "/raft.v1.Admin/TransferLeadership", shape: "unary", request: raft.v1.TransferLeadershipRequest, response: raft.v1.TransferLeadershipResponse },
  SetAuthMode: { name: "SetAuthMode", path: "/raft.v1.Admin/SetAuthMode", shape: "unary", request: raft.v1.SetAuthModeRequest, response: raft.v1.SetAuthModeResponse },
  ContinueAfterLoss: { name: "ContinueAfterLoss", path: "/raft.v1.Admin/ContinueAfterLoss", shape: "unary", request: raft.v1.ContinueAfterLossRequest, response: raft.v1.ContinueAfterLossResponse },
  Snapshot: { name: "Snapshot", path: "/raft.v1.Admin/Snapshot", shape: "unary", request: raft.v1.SnapshotRequest, response: raft.v1.SnapshotResponse },
  HashState: { name: "HashState", path: "/raft.v1.Admin/HashState", shape: "unary", request: raft.v1.HashStateRequest, response: raft.v1.HashStateResponse },
};

export const CHECKS: {
  readonly name: string;
  readonly StartScrub: Method<"unary", typeof raft.v1.StartCheckRequest, typeof raft.v1.StartCheckResponse>;
  readonly StartComparison: Method<"unary", typeof raft.v1.StartCheckRequest, typeof raft.v1.StartCheckResponse>;
} = {
  name: "raft.v1.Checks",
  StartScrub: { name: "StartScrub", path: "/raft.v1.Checks/StartScrub", shape: "unary", request: raft.v1.StartCheckRequest, response: raft.v1.StartCheckResponse },
  StartComparison: { name: "StartComparison", path: "/raft.v1.Checks/StartComparison", shape: "unary", request: raft.v1.StartCheckRequest, response: raft.v1.StartCheckResponse },
};

export const MEMBER_CHECKS: {
  readonly name: string;
  readonly FetchValues: Method<"unary", typeof raft.v1.FetchValuesRequest, typeof raft.v1.FetchValuesResponse>;
  readonly HashAt: Method<"unary", typeof raft.v1.HashAtRequest, typeof raft.v1.HashAtResponse>;
  readonly ReportComparison: Method<"unary", typeof raft.v1.ReportComparisonRequest, typeof raft.v1.ReportComparisonResponse>;
  readonly Exchange: Method<"unary", typeof raft.v1.ExchangeRequest, typeof raft.v1.ExchangeResponse>;
} = {
  name: "raft.v1.MemberChecks",
  FetchValues: { name: "FetchValues", path: "/raft.v1.MemberChecks/FetchValues", shape: "unary", request: raft.v1.FetchValuesRequest, response: raft.v1.FetchValuesResponse },
  HashAt: { name: "HashAt", path: "/raft.v1.MemberChecks/HashAt", shape: "unary", request: raft.v1.HashAtRequest, response: raft.v1.HashAtResponse },
  ReportComparison: { name: "ReportComparison", path: "/raft.v1.MemberChecks/ReportComparison", shape: "unary", request: raft.v1.ReportComparisonRequest, response: raft.v1.ReportComparisonResponse },
  Exchange: { name: "Exchange", path: "/raft.v1.MemberChecks/Exchange", shape: "unary", request: raft.v1.ExchangeRequest, response: raft.v1.ExchangeResponse },
};

export const ROWS: {
  readonly name: string;
  readonly Browse: Method<"unary", typeof raft.v1.BrowseRequest, typeof raft.v1.BrowseResponse>;
  readonly ListFailedTimers: Method<"unary", typeof raft.v1.ListFailedTimersRequest, typeof raft.v1.ListFailedTimersResponse>;
  readonly ResolveTimer: Method<"unary", typeof raft.v1.ResolveTimerRequest, typeof raft.v1.ResolveTimerResponse>;
} = {
  name: "raft.v1.Rows",
  Browse: { name: "Browse", path: "/raft.v1.Rows/Browse", shape: "unary", request: raft.v1.BrowseRequest, response: raft.v1.BrowseResponse },
  ListFailedTimers: { name: "ListFailedTimers", path: "/raft.v1.Rows/ListFailedTimers", shape: "unary", request: raft.v1.ListFailedTimersRequest, response: raft.v1.ListFailedTimersResponse },
  ResolveTimer: { name: "ResolveTimer", path: "/raft.v1.Rows/ResolveTimer", shape: "unary", request: raft.v1.ResolveTimerRequest, response: raft.v1.ResolveTimerResponse },
};

export const MANAGED_USERS: {
  readonly name: string;
  readonly PutUser: Method<"unary", typeof raft.v1.PutUserRequest, typeof raft.v1.PutUserResponse>;
  readonly RestrictUser: Method<"unary", typeof raft.v1.RestrictUserRequest, typeof raft.v1.RestrictUserResponse>;
  readonly DeleteUser: Method<"unary", typeof raft.v1.DeleteUserRequest, typeof raft.v1.DeleteUserResponse>;
  readonly DeleteTenantData: Method<"unary", typeof raft.v1.DeleteTenantDataRequest, typeof raft.v1.DeleteTenantDataResponse>;
  readonly SuspendTenant: Method<"unary", typeof raft.v1.SuspendTenantRequest, typeof raft.v1.SuspendTenantResponse>;
  readonly FenceTenant: Method<"unary", typeof raft.v1.FenceTenantRequest, typeof raft.v1.FenceTenantResponse>;
  readonly ListUsers: Method<"unary", typeof raft.v1.ListUsersRequest, typeof raft.v1.ListUsersResponse>;
  readonly SetDefaultLimits: Method<"unary", typeof raft.v1.SetDefaultLimitsRequest, typeof raft.v1.SetDefaultLimitsResponse>;
} = {
  name: "raft.v1.ManagedUsers",
  PutUser: { name: "PutUser", path: "/raft.v1.ManagedUsers/PutUser", shape: "unary", request: raft.v1.PutUserRequest, response: raft.v1.PutUserResponse },
  RestrictUser: { name: "RestrictUser", path: "/raft.v1.ManagedUsers/RestrictUser", shape: "unary", request: raft.v1.RestrictUserRequest, response: raft.v1.RestrictUserResponse },
  DeleteUser: { name: "DeleteUser", path: "/raft.v1.ManagedUsers/DeleteUser", shape: "unary", request: raft.v1.DeleteUserRequest, response: raft.v1.DeleteUserResponse },
  DeleteTenantData: { name: "DeleteTenantData", path: "/raft.v1.ManagedUsers/DeleteTenantData", shape: "unary", request: raft.v1.DeleteTenantDataRequest, response: raft.v1.DeleteTenantDataResponse },
  SuspendTenant: { name: "SuspendTenant", path: "/raft.v1.ManagedUsers/SuspendTenant", shape: "unary", request: raft.v1.SuspendTenantRequest, response: raft.v1.SuspendTenantResponse },
  FenceTenant: { name: "FenceTenant", path: "/raft.v1.ManagedUsers/FenceTenant", shape: "unary", request: raft.v1.FenceTenantRequest, response: raft.v1.FenceTenantResponse },
  ListUsers: { name: "ListUsers", path: "/raft.v1.ManagedUsers/ListUsers", shape: "unary", request: raft.v1.ListUsersRequest, response: raft.v1.ListUsersResponse },
  SetDefaultLimits: { name: "SetDefaultLimits", path: "/raft.v1.ManagedUsers/SetDefaultLimits", shape: "unary", request: raft.v1.SetDefaultLimitsRequest, response: raft.v1.SetDefaultLimitsResponse },
};

export const ARCHIVE: {
  readonly name: string;
  readonly Observe: Method<"unary", typeof raft.v1.ObserveRequest, typeof raft.v1.ObserveResponse>;
} = {
  name: "raft.v1.Archive",
  Observe: { name: "Observe", path: "/raft.v1.Archive/Observe", shape: "unary", request: raft.v1.ObserveRequest, response: raft.v1.ObserveResponse },
};

export const BACKUPS: {
  readonly name: string;
  readonly CatchUp: Method<"unary", typeof raft.v1.CatchUpRequest, typeof raft.v1.CatchUpResponse>;
  readonly SaveBackup: Method<"server_stream", typeof raft.v1.SaveBackupRequest, typeof raft.v1.SaveBackupResponse>;
} = {
  name: "raft.v1.Backups",
  CatchUp: { name: "CatchUp", path: "/raft.v1.Backups/CatchUp", shape: "unary", request: raft.v1.CatchUpRequest, response: raft.v1.CatchUpResponse },
  SaveBackup: { name: "SaveBackup", path: "/raft.v1.Backups/SaveBackup", shape: "server_stream", request: raft.v1.SaveBackupRequest, response: raft.v1.SaveBackupResponse },
};

export const CLIENT: {
  readonly name: string;
  readonly OpenSession: Method<"unary", typeof raft.v1.OpenSessionRequest, typeof raft.v1.OpenSessionResponse>;
  readonly Propose: Method<"unary", typeof raft.v1.ProposeRequest, typeof raft.v1.ProposeResponse>;
  readonly ProposeStream: Method<"bidi_stream", typeof raft.v1.ProposeRequest, typeof raft.v1.ProposeResponse>;
  readonly Query: Method<"unary", typeof raft.v1.QueryRequest, typeof raft.v1.QueryResponse>;
  readonly LiveQuery: Method<"server_stream", typeof raft.v1.LiveQueryRequest, typeof raft.v1.QueryResponse>;
  readonly Members: Method<"unary", typeof raft.v1.MembersRequest, typeof raft.v1.MembersResponse>;
  readonly ListCalls: Method<"unary", typeof raft.v1.ListCallsRequest, typeof raft.v1.ListCallsResponse>;
} = {
  name: "raft.v1.Client",
  OpenSession: { name: "OpenSession", path: "/raft.v1.Client/OpenSession", shape: "unary", request: raft.v1.OpenSessionRequest, response: raft.v1.OpenSessionResponse },
  Propose: { name: "Propose", path: "/raft.v1.Client/Propose", shape: "unary", request: raft.v1.ProposeRequest, response: raft.v1.ProposeResponse },
  ProposeStream: { name: "ProposeStream", path: "/raft.v1.Client/ProposeStream", shape: "bidi_stream", request: raft.v1.ProposeRequest, response: raft.v1.ProposeResponse },
  Query: { name: "Query", path: "/raft.v1.Client/Query", shape: "unary", request: raft.v1.QueryRequest, response: raft.v1.QueryResponse },
  LiveQuery: { name: "LiveQuery", path: "/raft.v1.Client/LiveQuery", shape: "server_stream", request: raft.v1.LiveQueryRequest, response: raft.v1.QueryResponse },
  Members: { name: "Members", path: "/raft.v1.Client/Members", shape: "unary", request: raft.v1.MembersRequest, response: raft.v1.MembersResponse },
  ListCalls: { name: "ListCalls", path: "/raft.v1.Client/ListCalls", shape: "unary", request: raft.v1.ListCallsRequest, response: raft.v1.ListCallsResponse },
};

export const HOLDS: {
  readonly name: string;
  readonly Hold: Method<"unary", typeof raft.v1.HoldRequest, typeof raft.v1.HoldResponse>;
  readonly Release: Method<"unary", typeof raft.v1.ReleaseHoldRequest, typeof raft.v1.ReleaseHoldResponse>;
  readonly List: Method<"unary", typeof raft.v1.ListHoldsRequest, typeof raft.v1.ListHoldsResponse>;
} = {
  name: "raft.v1.Holds",
  Hold: { name: "Hold", path: "/raft.v1.Holds/Hold", shape: "unary", request: raft.v1.HoldRequest, response: raft.v1.HoldResponse },
  Release: { name: "Release", path: "/raft.v1.Holds/Release", shape: "unary", request: raft.v1.ReleaseHoldRequest, response: raft.v1.ReleaseHoldResponse },
  List: { name: "List", path: "/raft.v1.Holds/List", shape: "unary", request: raft.v1.ListHoldsRequest, response: raft.v1.ListHoldsResponse },
};

export const MEMBER_HOLDS: {
  readonly name: string;
  readonly Exchange: Method<"unary", typeof raft.v1.ExchangeHoldsRequest, typeof raft.v1.ExchangeHoldsResponse>;
} = {
  name: "raft.v1.MemberHolds",
  Exchange: { name: "Exchange", path: "/raft.v1.MemberHolds/Exchange", shape: "unary", request: raft.v1.ExchangeHoldsRequest, response: raft.v1.ExchangeHoldsResponse },
};

export const LEASES: {
  readonly name: string;
  readonly Times: Method<"unary", typeof raft.v1.LeaseTimesRequest, typeof raft.v1.LeaseTimesResponse>;
} = {
  name: "raft.v1.Leases",
  Times: { name: "Times", path: "/raft.v1.Leases/Times", shape: "unary", request: raft.v1.LeaseTimesRequest, response: raft.v1.LeaseTimesResponse },
};

export const SPACES: {
  readonly name: string;
  readonly Describe: Method<"unary", typeof raft.v1.DescribeSpaceRequest, typeof raft.v1.DescribeSpaceResponse>;
  readonly Close: Method<"unary", typeof raft.v1.CloseSpaceRequest, typeof raft.v1.SpaceChangeResponse>;
  readonly Copy: Method<"unary", typeof raft.v1.CopyToSpaceRequest, typeof raft.v1.SpaceChangeResponse>;
  readonly Open: Method<"unary", typeof raft.v1.OpenSpaceRequest, typeof raft.v1.SpaceChangeResponse>;
} = {
  name: "raft.v1.Spaces",
  Describe: { name: "Describe", path: "/raft.v1.Spaces/Describe", shape: "unary", request: raft.v1.DescribeSpaceRequest, response: raft.v1.DescribeSpaceResponse },
  Close: { name: "Close", path: "/raft.v1.Spaces/Close", shape: "unary", request: raft.v1.CloseSpaceRequest, response: raft.v1.SpaceChangeResponse },
  Copy: { name: "Copy", path: "/raft.v1.Spaces/Copy", shape: "unary", request: raft.v1.CopyToSpaceRequest, response: raft.v1.SpaceChangeResponse },
  Open: { name: "Open", path: "/raft.v1.Spaces/Open", shape: "unary", request: raft.v1.OpenSpaceRequest, response: raft.v1.SpaceChangeResponse },
};

export const TRANSPORT: {
  readonly name: string;
  readonly Messages: Method<"bidi_stream", typeof raft.v1.MessagesRequest, typeof raft.v1.MessagesResponse>;
  readonly SendSnapshot: Method<"bidi_stream", typeof raft.v1.SendSnapshotRequest, typeof raft.v1.SendSnapshotResponse>;
} = {
  name: "raft.v1.Transport",
  Messages: { name: "Messages", path: "/raft.v1.Transport/Messages", shape: "bidi_stream", request: raft.v1.MessagesRequest, response: raft.v1.MessagesResponse },
  SendSnapshot: { name: "SendSnapshot", path: "/raft.v1.Transport/SendSnapshot", shape: "bidi_stream", request: raft.v1.SendSnapshotRequest, response: raft.v1.SendSnapshotResponse },
};

export const USAGE: {
  readonly name: string;
  readonly MeasureActivity: Method<"unary", typeof raft.v1.MeasureActivityRequest, typeof raft.v1.MeasureActivityResponse>;
  readonly CountPrefixes: Method<"unary", typeof raft.v1.CountPrefixesRequest, typeof raft.v1.CountPrefixesResponse>;
} = {
  name: "raft.v1.Usage",
  MeasureActivity: { name: "MeasureActivity", path: "/raft.v1.Usage/MeasureActivity", shape: "unary", request: raft.v1.MeasureActivityRequest, response: raft.v1.MeasureActivityResponse },
  CountPrefixes: { name: "CountPrefixes", path: "/raft.v1.Usage/CountPrefixes", shape: "unary", request: raft.v1.CountPrefixesRequest, response: raft.v1.CountPrefixesResponse },
};

export const VOLUMES: {
  readonly name: string;
  readonly Describe: Method<"unary", typeof raft.v1.DescribeVolumeRequest, typeof raft.v1.DescribeVolumeResponse>;
  readonly Enrol: Method<"unary", typeof raft.v1.EnrolVolumeRequest, typeof raft.v1.EnrolVolumeResponse>;
  readonly Promote: Method<"unary", typeof raft.v1.ChangeMemberRequest, typeof raft.v1.ChangeMemberResponse>;
  readonly Remove: Method<"unary", typeof raft.v1.ChangeMemberRequest, typeof raft.v1.ChangeMemberResponse>;
} = {
  name: "raft.v1.Volumes",
  Describe: { name: "Describe", path: "/raft.v1.Volumes/Describe", shape: "unary", request: raft.v1.DescribeVolumeRequest, response: raft.v1.DescribeVolumeResponse },
  Enrol: { name: "Enrol", path: "/raft.v1.Volumes/Enrol", shape: "unary", request: raft.v1.EnrolVolumeRequest, response: raft.v1.EnrolVolumeResponse },
  Promote: { name: "Promote", path: "/raft.v1.Volumes/Promote", shape: "unary", request: raft.v1.ChangeMemberRequest, response: raft.v1.ChangeMemberResponse },
  Remove: { name: "Remove", path: "/raft.v1.Volumes/Remove", shape: "unary", request: raft.v1.ChangeMemberRequest, response: raft.v1.ChangeMemberResponse },
};
