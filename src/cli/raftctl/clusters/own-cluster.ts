import { AdminClient, AdminError } from "../../../operator/admin/admin-client.ts";
import { ADMIN_PORT } from "../../../operator/crd/names.ts";
import { parseHostPort } from "../../../utils/host-port.ts";
import type { AdminEndpoint } from "./local-clusters.ts";
import type { OwnNode } from "../shell/own-node.ts";

type Access = Pick<AdminEndpoint, "token" | "security">;

/**
 * Asks the node in whose pod raftctl runs for the admin endpoints of all members. Returns only that
 * node's own endpoint if it knows no members or does not respond.
 */
export async function adminsOfCluster(
  { adminAddress }: OwnNode,
  access: Access,
  options: { readonly deadlineMs: number; readonly signal: AbortSignal },
): Promise<readonly AdminEndpoint[]> {
  const own = { ...access, name: adminAddress, address: adminAddress, peerAddress: null };
  const port = parseHostPort(adminAddress)?.port ?? ADMIN_PORT;
  try {
    const status = await new AdminClient().status(own, options);
    if (status.state === "Unassigned" || status.members.length === 0) {
      return [own];
    }
    return status.members.map(({ address }) => {
      const host = address.slice(0, address.lastIndexOf(":"));
      const name = host.split(".")[0] ?? host;
      return { ...access, name, address: `${host}:${port}`, peerAddress: address };
    });
  } catch (error) {
    if (error instanceof AdminError) {
      return [own];
    }
    throw error;
  }
}
