import { codeOf, failedCall, unless } from "../../etcd-client/call-failure.ts";
import { AUTH, CLUSTER, KV, LEASE, MAINTENANCE } from "../../gen/methods.ts";
import { RPC_CODE } from "../../grpc/rpc-error.ts";
import { exportedRevisionOf } from "../../model/export-mark.ts";
import type { EtcdPort } from "../ports.ts";
import type { GrpcStore } from "./grpc-store.ts";
import type { MemberLink } from "./member-link.ts";

const { PERMISSION_DENIED, UNKNOWN } = RPC_CODE;

/** Finds out what a mirror must know about an etcd, without adding an entry to its log. */
export async function examineEtcd(store: GrpcStore): Promise<EtcdPort> {
  const { link } = store;
  return {
    isBehindProxy: await isBehindProxy(store),
    // Unlike listing the alarms, asking for the status adds no entry to etcd's log.
    corruptMembers: async () =>
      (await link.read("root", MAINTENANCE.Status, {})).errors.flatMap((text) => {
        const [, id] = /memberID:\s*(\d+)\s+alarm:\s*CORRUPT/.exec(text) ?? [];
        return id === undefined ? [] : [Number(id)];
      }),
    requiresLogin: () => requiresLogin(link),
    exportedRevision: async () =>
      exportedRevisionOf((await link.read("root", AUTH.AuthStatus, {})).authRevision),
    leaseTimes: async (ID) => {
      const { grantedTTL, TTL } = await link.read("keys", LEASE.LeaseTimeToLive, { ID });
      return { grantedMs: 1000 * grantedTTL, leftMs: 1000 * TTL };
    },
  };
}

/** Returns true if etcd has issued a login token, which it does only with authentication on. */
export async function hasLoggedIn(link: MemberLink): Promise<boolean> {
  return await link.repeat(({ root }) => Promise.resolve(root.metadata.get("token").length > 0));
}

async function requiresLogin(link: MemberLink): Promise<boolean> {
  const { security = null } = await link.side.options();
  if (await hasLoggedIn(link)) {
    return true;
  }
  // Without a token, only the name in a client certificate can have logged the mirror in.
  return security === null
    ? false
    : ((await unless([PERMISSION_DENIED], link.read("root", AUTH.AuthStatus, {})))?.enabled ??
        true);
}

/**
 * `etcd grpc-proxy` normally lists itself as the only member, without an id. It can be set to list
 * the real members, but it also drops the gRPC status of etcd's errors.
 */
async function isBehindProxy({ link, range }: GrpcStore): Promise<boolean> {
  const listed = await unless([PERMISSION_DENIED], link.read("root", CLUSTER.MemberList, {}));
  if (listed !== null && listed.members.every(({ ID }) => (ID ?? 0) === 0)) {
    return true;
  }
  const request = { key: range.key, countOnly: true, revision: Number.MAX_SAFE_INTEGER };
  return await link.repeat(async ({ keys }) => {
    try {
      await keys.call(KV.Range, request);
      return false;
    } catch (error) {
      if (failedCall(error)?.error.details.includes("future revision") !== true) {
        throw error;
      }
      return codeOf(error) === UNKNOWN;
    }
  });
}
