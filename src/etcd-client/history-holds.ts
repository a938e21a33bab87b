import { createHash } from "node:crypto";
import { hostname } from "node:os";
import { HOLDS } from "../gen/methods.ts";
import { RPC_CODE } from "../grpc/rpc-error.ts";
import { failedCall } from "./call-failure.ts";
import type { PinnedConnection } from "./pinned-connection.ts";

/** Returns the name of a reader's hold. `destination` tells it from other readers of its kind. */
export function holdName(prefix: string, destination: string): string {
  return `${prefix}${createHash("sha256").update(destination).digest("hex").slice(0, 8)}`;
}

/**
 * Creates or renews a hold on a cluster's history, or releases it if there are no revisions.
 * Returns why the member refuses that, or null. It also returns null for a server without holds,
 * such as an etcd.
 *
 * @throws EtcdError for other failures, such as an outage.
 */
export async function holdHistory(
  member: PinnedConnection,
  { name, revisions }: { readonly name: string; readonly revisions: readonly number[] },
): Promise<string | null> {
  const host = hostname().replaceAll(/[^\w.-]/g, "-");
  try {
    await (revisions.length === 0
      ? member.call(HOLDS.Release, { name })
      : member.call(HOLDS.Hold, { name, host, revisions: [...revisions] }));
    return null;
  } catch (error) {
    const { code, details = "" } = failedCall(error)?.error ?? {};
    const is = (wanted: number): boolean => code === wanted;
    if (is(RPC_CODE.UNIMPLEMENTED)) {
      return null;
    }
    if (is(RPC_CODE.PERMISSION_DENIED)) {
      return "it is not logged in as root";
    }
    if (is(RPC_CODE.RESOURCE_EXHAUSTED)) {
      return details;
    }
    throw error;
  }
}
