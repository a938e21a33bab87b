import { KV, LEASE, MAINTENANCE } from "../../gen/methods.ts";
import { TENANT_HEADER } from "../../api/auth/named-tenant.ts";
import { codeOf, unless } from "../../etcd-client/call-failure.ts";
import { RPC_CODE } from "../../grpc/rpc-error.ts";
import { BEHIND_PROXY } from "../fences.ts";
import { leaseOfRow } from "../lease-rows.ts";
import type { Source, SourceControl } from "../ports.ts";
import { MirrorProblem } from "../problems.ts";
import { type ClientAccess, type CopiedLease, WHOLE_KEYSPACE } from "../../model/keyspaces.ts";
import { tooOldText } from "../../model/too-old.ts";
import type { Int64 } from "../../utils/bytes.ts";
import { etcdAlarms } from "./etcd-alarms.ts";
import { examineEtcd, hasLoggedIn } from "./etcd-port.ts";
import { GrpcStore } from "./grpc-store.ts";
import { GrpcSourceWatch } from "./grpc-watch.ts";
import type { MemberLink } from "./member-link.ts";

/** Earlier versions of etcd can lose watch events, or report progress before sending them. */
const ETCD_VERSION_MIN = "3.5.18";
/** The versions of etcd on which the fence has been tested. */
const FENCED_VERSIONS = ["3.5", "3.6", "3.7"];
/**
 * Each lease needs a call, so this many leases are read in one round trip. A tenant gets fewer,
 * because its rate limit refuses calls that would wait too long.
 */
const LEASE_CALLS_AT_ONCE = { etcd: 256, tenant: 32 };
const LEASE_ROWS_AT_ONCE = 5000;
/** A server that accepts the mirror in plaintext is at most this strict. */
const WITHOUT_TLS: ClientAccess = { clientTls: "Allow", clientCertificates: "None" };

/** What a mirror can do with a server, given its software and the mirror's permissions. */
interface Server extends Pick<Source, "control" | "hasUsers" | "authMode" | "earlierClusterIds"> {
  readonly isEtcd: boolean;
  readonly space: string;
}

/** Connects to a mirror's source, and finds out what it is. It changes nothing there. */
export async function connectSource(link: MemberLink, prefix: string): Promise<Source> {
  const store = new GrpcStore(link, prefix);
  const { tenant } = link.side;
  const { header, version } = await link.read("root", MAINTENANCE.Status, {});
  const server = await examine(store, version);
  const etcd = server.isEtcd ? await examineEtcd(store) : null;
  const isBehindProxy = etcd?.isBehindProxy === true;
  const { endpoints } = await link.side.options();
  const text = [
    ...(prefix === "" ? [] : [`the prefix ${JSON.stringify(prefix)}`]),
    ...(tenant === "" ? [] : [`the tenant ${tenant}`]),
    `${server.isEtcd ? `etcd ${version}` : "the RaftCluster"} ${isBehindProxy ? "behind a gRPC proxy " : ""}at ${endpoints[0]}`,
  ].join(" of ");
  const control =
    prefix === ""
      ? server.control
      : unfenced("a fence would also stop the keys outside the prefix");
  const hasUsers = server.hasUsers && prefix === "";
  return {
    id: { clusterId: header?.clusterId ?? 0, space: server.space, prefix },
    earlierClusterIds: server.earlierClusterIds,
    text,
    control: isBehindProxy ? unfenced(BEHIND_PROXY) : control,
    etcd,
    hasUsers,
    authMode: server.authMode,
    isConsecutive: server.isEtcd && prefix === "",
    access: () => accessOf(store, server),
    gate: async () => (server.control.kind === "gate" ? (await store.describe()).gate : null),
    revision: () => store.revision(),
    record: (key, revision) => store.record(key, revision),
    pages: (revision, after) => store.pages(revision, after),
    count: (revision) => store.count(revision),
    leaseIds: () => store.leaseIds(),
    users: () => store.users(),
    leases: (ids) => (hasUsers ? leasesWithOwners(store, ids) : leasesOneByOne(link, ids, server)),
    watch: (firstRevision) =>
      new GrpcSourceWatch(store, { firstRevision, isFragmented: !server.isEtcd }),
  };
}

async function examine(store: GrpcStore, version: string): Promise<Server> {
  const { link } = store;
  const { UNIMPLEMENTED, PERMISSION_DENIED } = RPC_CODE;
  const facts = await unless([UNIMPLEMENTED, PERMISSION_DENIED], store.describe());
  if (facts !== null) {
    const { space, authMode, earlierClusterIds } = facts;
    const control = { kind: "gate", keyspace: store } as const;
    const hasUsers = space === WHOLE_KEYSPACE;
    return { isEtcd: false, space, authMode, control, hasUsers, earlierClusterIds };
  }
  const plain = {
    isEtcd: false,
    space: await tenantPrefix(store),
    authMode: (await hasLoggedIn(link)) ? "Require" : "Off",
    hasUsers: false,
  };
  try {
    await store.users();
  } catch (error) {
    if (codeOf(error) === PERMISSION_DENIED) {
      return { ...plain, control: unfenced("the mirror is not logged in as root there") };
    }
    if (codeOf(error) === UNIMPLEMENTED) {
      return { ...plain, isEtcd: true, control: controlOfEtcd(link, version) };
    }
    throw error;
  }
  throw new MirrorProblem("SourceUnsupported", tooOldText("the source"));
}

/** A RaftCluster reports its settings to root. For others, the mirror's connection shows some. */
async function accessOf(store: GrpcStore, server: Server): Promise<ClientAccess> {
  const { security = null } = await store.link.side.options();
  const isPlaintext = security === null;
  if (server.control.kind === "gate") {
    const { authMode, clientTls, clientCertificates } = await store.describe();
    return clientTls === undefined || clientCertificates === undefined
      ? { authMode, ...(isPlaintext && WITHOUT_TLS) }
      : { authMode, clientTls, clientCertificates };
  }
  if (isPlaintext) {
    return { ...(server.isEtcd && { authMode: server.authMode }), ...WITHOUT_TLS };
  }
  // Over TLS, a certificate may have logged the mirror in. No port of etcd accepts plaintext too.
  return server.isEtcd ? { clientTls: "Require" } : {};
}

/** A server without tenants ignores the header that names one, and would return all its keys. */
async function tenantPrefix({ link, range }: GrpcStore): Promise<string> {
  const request = { key: range.key, countOnly: true };
  const trailers = await link.repeat(({ keys }) => keys.trailersOf(KV.Range, request));
  const [prefix = WHOLE_KEYSPACE] = trailers.get(TENANT_HEADER);
  if (link.side.tenant !== "" && prefix === WHOLE_KEYSPACE) {
    throw new MirrorProblem("SourceRefused", "the source has no tenants, so name a prefix instead");
  }
  return prefix.toString();
}

function controlOfEtcd(link: MemberLink, version: string): SourceControl {
  if (version.localeCompare(ETCD_VERSION_MIN, "en", { numeric: true }) < 0) {
    throw new MirrorProblem("SourceUnsupported", `the source reports the version ${version}`);
  }
  return FENCED_VERSIONS.some((tested) => version.startsWith(`${tested}.`))
    ? { kind: "alarm", alarms: etcdAlarms(link) }
    : unfenced(`the fence has not been tested on etcd ${version}`);
}

function unfenced(why: string): SourceControl {
  return { kind: "none", why };
}

async function leasesWithOwners(
  store: GrpcStore,
  ids: readonly Int64[],
): Promise<readonly CopiedLease[]> {
  const leases: CopiedLease[] = [];
  for (let at = 0; at < ids.length; at += LEASE_ROWS_AT_ONCE) {
    leases.push(...(await store.leaseRows(ids.slice(at, at + LEASE_ROWS_AT_ONCE))).map(leaseOfRow));
  }
  return leases;
}

async function leasesOneByOne(
  link: MemberLink,
  ids: readonly Int64[],
  { isEtcd }: Server,
): Promise<readonly CopiedLease[]> {
  const leases: CopiedLease[] = [];
  const read = async (id: Int64): Promise<void> => {
    // An expired lease that a fence keeps alive has a negative TTL, but still its granted one.
    const { grantedTTL: ttl } = await link.read("keys", LEASE.LeaseTimeToLive, { ID: id });
    if (ttl > 0) {
      leases.push({ id, ttl, owner: 0 });
    }
  };
  const atOnce = LEASE_CALLS_AT_ONCE[isEtcd ? "etcd" : "tenant"];
  for (let at = 0; at < ids.length; at += atOnce) {
    await Promise.all(ids.slice(at, at + atOnce).map(read));
  }
  return leases;
}
