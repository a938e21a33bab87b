/** The requests that put an entry of a later format than the first into the log. */
import {
  FORMAT_VERSION_KEYSPACES,
  FORMAT_VERSION_LEASES,
} from "../../../src/model/format-versions.ts";
import type { GrpcAnswer } from "../../support/grpc-channel.ts";
import { checkLongLease, grantLongLease } from "./long-lease.ts";
import type { RollingCluster } from "./rolling-cluster.ts";
import { TenantCopy } from "./tenant-copy.ts";

interface NewerRequest {
  readonly name: string;
  readonly format: number;
  readonly send: (nodeId: number) => Promise<GrpcAnswer>;
}

/**
 * Sends each request up to a format version to a running member, and checks that format's use. Each
 * round, counted from 1, makes its own tenant and lease. Returns a check of what must stay stored.
 */
export async function sendNewerRequests(
  cluster: RollingCluster,
  { formatMax, round }: { readonly formatMax: number; readonly round: number },
): Promise<() => Promise<void>> {
  const tenant = new TenantCopy(cluster, round);
  const requests: readonly NewerRequest[] = [
    { name: "Compact", format: 2, send: (id) => cluster.compact(id) },
    { name: "Txn over many keys", format: 5, send: (id) => cluster.countManyKeys(id) },
    { name: "DeleteRange of many keys", format: 6, send: (id) => cluster.deleteManyKeys(id) },
    { name: "Txn of many operations", format: 8, send: (id) => cluster.putManyKeys(id) },
    { name: "UserAdd", format: 11, send: (id) => cluster.addUser(id) },
    { name: "PutUser", format: 13, send: (id) => cluster.putTenant(id) },
    { name: "PutUser for a copy", format: 13, send: (id) => tenant.declare(id) },
    { name: "Txn that compares many keys", format: 14, send: (id) => cluster.compareManyKeys(id) },
    { name: "Spaces.Close", format: 15, send: (id) => tenant.close(id) },
    { name: "Spaces.Copy", format: 15, send: (id) => tenant.copy(id) },
    { name: "Spaces.Open", format: 15, send: (id) => tenant.open(id) },
    // The lease comes last, because some releases switch to a much newer format for it.
    { name: "LeaseGrant", format: 4, send: (id) => grantLongLease(cluster, id, round) },
  ];
  for (const { name, format, send } of requests.filter((one) => one.format <= formatMax)) {
    await cluster.until(`${name} is done`, async () => {
      return (await send(cluster.anyRunning())).kind === "answered";
    });
    await cluster.until(`${name} has begun the use of format version ${format}`, async () => {
      return (await cluster.formatVersionUsed()) >= format;
    });
  }
  return async () => {
    if (formatMax >= FORMAT_VERSION_LEASES) {
      await checkLongLease(cluster, round);
    }
    if (formatMax >= FORMAT_VERSION_KEYSPACES) {
      await tenant.check();
    }
  };
}
