import {
  AUTH,
  CLIENT,
  CLUSTER,
  ELECTION,
  HEALTH,
  KV,
  LEASE,
  LOCK,
  MAINTENANCE,
  SERVER_REFLECTION,
  WATCH,
} from "../../gen/methods.ts";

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

type ServiceRules = Readonly<Partial<Record<string, MethodRule>>>;

/** Returns an entry of `RULES`. The compiler checks that the service has the methods. */
function rulesOf<Service extends { readonly name: string }>(
  service: Service,
  rules: Partial<Record<keyof Service, MethodRule>>,
): [string, ServiceRules] {
  return [service.name, rules];
}

const RULES: ReadonlyMap<string, ServiceRules> = new Map([
  rulesOf(KV, {
    Range: "keys",
    RangeStream: "keys",
    Put: "keys",
    DeleteRange: "keys",
    Txn: "keys",
    Compact: "tenant",
  }),
  rulesOf(WATCH, { Watch: "watch" }),
  rulesOf(LEASE, {
    LeaseGrant: "user",
    LeaseRevoke: "keys",
    LeaseKeepAlive: "keys",
    LeaseTimeToLive: "keys",
    LeaseLeases: "keys",
  }),
  rulesOf(CLUSTER, { MemberList: "user" }),
  // The Alarm method itself requires root for every action except listing alarms.
  rulesOf(MAINTENANCE, { Status: "user", Alarm: "user", Defragment: "unconfined" }),
  rulesOf(AUTH, {
    Authenticate: "open",
    AuthStatus: "open",
    UserGet: "keys",
    RoleGet: "keys",
  }),
  rulesOf(LOCK, { Lock: "keys", Unlock: "keys" }),
  rulesOf(ELECTION, {
    Campaign: "keys",
    Proclaim: "keys",
    Leader: "keys",
    Observe: "keys",
    Resign: "keys",
  }),
  rulesOf(CLIENT, {
    Members: "user",
    Propose: "unconfined",
    ProposeStream: "unconfined",
    Query: "unconfined",
  }),
  rulesOf(HEALTH, { Check: "open", Watch: "open", List: "open" }),
  rulesOf(SERVER_REFLECTION, { ServerReflectionInfo: "user" }),
  rulesOf(
    { ...SERVER_REFLECTION, name: "grpc.reflection.v1alpha.ServerReflection" },
    { ServerReflectionInfo: "user" },
  ),
]);

/** Returns who may call a method. A method that `RULES` does not list needs root. */
export function ruleOf(service: string, method: string): MethodRule {
  return RULES.get(service)?.[method] ?? "root";
}
