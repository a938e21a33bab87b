/**
 * Who may call a method:
 * - `open`: everybody.
 * - `watch`: everybody may open the stream; each watch is checked when it is created.
 * - `user`: every authenticated user.
 * - `keys`: every authenticated user, and the method itself checks the permissions for the keys,
 *   leases or roles that the request names.
 * - `tenant`: root, and also tenants, for whom the method behaves differently.
 * - `root`: users with the role root, and the cluster itself. The mode Allow also admits anonymous
 *   clients, unless the store holds data of tenants.
 * - `unconfined`: like `root`, but the mode Allow always admits anonymous clients, because the
 *   method touches no keys or itself keeps them away from the data of tenants.
 */
export type MethodRule = "open" | "watch" | "user" | "keys" | "tenant" | "unconfined" | "root";

const RULES: Readonly<Record<string, Readonly<Record<string, MethodRule>>>> = {
  "etcdserverpb.KV": {
    Range: "keys",
    RangeStream: "keys",
    Put: "keys",
    DeleteRange: "keys",
    Txn: "keys",
    Compact: "tenant",
  },
  "etcdserverpb.Watch": { Watch: "watch" },
  "etcdserverpb.Lease": {
    LeaseGrant: "user",
    LeaseRevoke: "keys",
    LeaseKeepAlive: "keys",
    LeaseTimeToLive: "keys",
    LeaseLeases: "keys",
  },
  "etcdserverpb.Cluster": { MemberList: "user" },
  // The Alarm method itself requires root for every action except listing alarms.
  "etcdserverpb.Maintenance": { Status: "user", Alarm: "user", Defragment: "unconfined" },
  "etcdserverpb.Auth": {
    Authenticate: "open",
    AuthStatus: "open",
    UserGet: "keys",
    RoleGet: "keys",
  },
  "v3lockpb.Lock": { Lock: "keys", Unlock: "keys" },
  "v3electionpb.Election": {
    Campaign: "keys",
    Proclaim: "keys",
    Leader: "keys",
    Observe: "keys",
    Resign: "keys",
  },
  "raft.v1.Client": {
    Members: "user",
    Propose: "unconfined",
    ProposeStream: "unconfined",
    Query: "unconfined",
  },
  "grpc.health.v1.Health": { Check: "open", Watch: "open", List: "open" },
  "grpc.reflection.v1.ServerReflection": { ServerReflectionInfo: "user" },
  "grpc.reflection.v1alpha.ServerReflection": { ServerReflectionInfo: "user" },
};

/** Returns who may call a method. A method that `RULES` does not list needs root. */
export function ruleOf(service: string, method: string): MethodRule {
  return RULES[service]?.[method] ?? "root";
}
