/**
 * The HTTP paths, after `/v3/`, that etcd's gateway uses for each gRPC method. If this node does
 * not serve a method's service, the path responds with UNIMPLEMENTED.
 */
const ROUTES: Readonly<Record<string, Readonly<Record<string, readonly string[]>>>> = {
  "etcdserverpb.KV": {
    Range: ["kv/range"],
    // This path is our addition. etcd's gateway does not offer RangeStream.
    RangeStream: ["kv/rangestream"],
    Put: ["kv/put"],
    DeleteRange: ["kv/deleterange"],
    Txn: ["kv/txn"],
    Compact: ["kv/compaction"],
  },
  "etcdserverpb.Watch": { Watch: ["watch"] },
  "etcdserverpb.Lease": {
    LeaseGrant: ["lease/grant"],
    LeaseRevoke: ["lease/revoke", "kv/lease/revoke"],
    LeaseKeepAlive: ["lease/keepalive"],
    LeaseTimeToLive: ["lease/timetolive", "kv/lease/timetolive"],
    LeaseLeases: ["lease/leases", "kv/lease/leases"],
  },
  "etcdserverpb.Cluster": {
    MemberAdd: ["cluster/member/add"],
    MemberRemove: ["cluster/member/remove"],
    MemberUpdate: ["cluster/member/update"],
    MemberList: ["cluster/member/list"],
    MemberPromote: ["cluster/member/promote"],
  },
  "etcdserverpb.Maintenance": {
    Alarm: ["maintenance/alarm"],
    Status: ["maintenance/status"],
    Defragment: ["maintenance/defragment"],
    Hash: ["maintenance/hash"],
    HashKV: ["maintenance/hashkv"],
    Snapshot: ["maintenance/snapshot"],
    MoveLeader: ["maintenance/transfer-leadership"],
    Downgrade: ["maintenance/downgrade"],
  },
  "etcdserverpb.Auth": {
    AuthEnable: ["auth/enable"],
    AuthDisable: ["auth/disable"],
    AuthStatus: ["auth/status"],
    Authenticate: ["auth/authenticate"],
    UserAdd: ["auth/user/add"],
    UserGet: ["auth/user/get"],
    UserList: ["auth/user/list"],
    UserDelete: ["auth/user/delete"],
    UserChangePassword: ["auth/user/changepw"],
    UserGrantRole: ["auth/user/grant"],
    UserRevokeRole: ["auth/user/revoke"],
    RoleAdd: ["auth/role/add"],
    RoleGet: ["auth/role/get"],
    RoleList: ["auth/role/list"],
    RoleDelete: ["auth/role/delete"],
    RoleGrantPermission: ["auth/role/grant"],
    RoleRevokePermission: ["auth/role/revoke"],
  },
  "v3lockpb.Lock": { Lock: ["lock/lock"], Unlock: ["lock/unlock"] },
  "v3electionpb.Election": {
    Campaign: ["election/campaign"],
    Proclaim: ["election/proclaim"],
    Leader: ["election/leader"],
    Observe: ["election/observe"],
    Resign: ["election/resign"],
  },
};

/** Maps each HTTP path after `/v3/` to its gRPC path, `/PACKAGE.SERVICE/METHOD`. */
export const METHOD_PATHS: ReadonlyMap<string, string> = new Map(
  Object.entries(ROUTES).flatMap(([service, methods]) =>
    Object.entries(methods).flatMap(([method, paths]) =>
      paths.map((path) => [path, `/${service}/${method}`] as const),
    ),
  ),
);
