import type { MemberChecks } from "../../api/integrity/integrity-port.ts";
import type { RemoteMember } from "../../api/integrity/remote-checks.ts";
import type { NodeId } from "../../raft/types.ts";
import type { Storage } from "../../storage/types.ts";
import type { OutgoingSecurity } from "../../tls/secure-socket.ts";

export interface MemberPeersDependencies {
  readonly storage: Pick<Storage, "identity" | "memberBook">;
  /** The address at which the transport has last reached a member, if it has. */
  readonly reachedAddressOf: (nodeId: NodeId) => string | null;
  readonly authorization: () => string;
  readonly security: () => OutgoingSecurity;
}

/**
 * Returns a client for each other member, by node id. The clients fetch copies of damaged values
 * and exchange state hashes.
 */
export function memberPeers(dependencies: MemberPeersDependencies): Map<NodeId, MemberChecks> {
  const { storage, reachedAddressOf, authorization, security } = dependencies;
  const identity = storage.identity();
  if (identity.kind === "unassigned") {
    return new Map();
  }
  const others = storage.memberBook().members.filter(({ nodeId }) => nodeId !== identity.nodeId);
  return new Map(
    others.map(({ nodeId, address }) => [
      nodeId,
      lazyChecks({
        clusterId: identity.clusterId,
        nodeId,
        address: reachedAddressOf(nodeId) ?? address,
        authorization: authorization(),
        security: security(),
      }),
    ]),
  );
}

/** The client library is loaded at the first call, so that it does not delay a node's start. */
function lazyChecks(member: RemoteMember): MemberChecks {
  const load = async (): Promise<MemberChecks> =>
    (await import("../../api/integrity/remote-checks.ts")).remoteChecks(member);
  return {
    fetchValues: async (wanted, call) => await (await load()).fetchValues(wanted, call),
    hashAt: async (index, call) => await (await load()).hashAt(index, call),
    report: async (report, call) => await (await load()).report(report, call),
  };
}
