import type { MemberBook } from "../../storage/types.ts";
import type { OutgoingSecurity } from "../../tls/secure-socket.ts";
import type { Logger } from "../../utils/logger.ts";

/**
 * Host names of pods as the operator creates them:
 * `<cluster>-<ordinal>.<cluster>-peers.<namespace>.svc`.
 */
const POD_HOST = /^(.+)-\d+\.\1-peers\.([^.:]+)\.svc(?:\.|:|$)/;

/**
 * Returns why this volume must not be started under the advertised address, or null if it may.
 *
 * A copied volume holds the member addresses of the original cluster. A node that is started on it
 * would connect to those members, which could not tell it from the original node. So this is
 * checked before the Raft node runs. A changed address counts as a copy unless `volumeMayMove`.
 * Between pods their names decide instead, because the operator records a move within a RaftCluster
 * and a pod cannot be given the option.
 *
 * If the address may have changed, `storeIdAt` is asked whether the original still runs at the old
 * one. This node must not describe its own volume yet, because that address may still lead to it.
 */
export async function whyCopied(
  facts: {
    readonly nodeId: number;
    readonly advertisePeerAddress: string | null;
    readonly book: Pick<MemberBook, "members">;
    readonly volumeMayMove: boolean;
  },
  storeIdAt: (address: string) => Promise<string | null>,
): Promise<string | null> {
  const { nodeId, advertisePeerAddress: advertised, book, volumeMayMove } = facts;
  const own = book.members.find((member) => member.nodeId === nodeId);
  // A cluster of one has no other members that a copy could deceive, so it may always start.
  const isAlone = book.members.length === 1;
  if (own === undefined || own.address === "" || own.address === advertised || isAlone) {
    return null;
  }
  const whose = `this volume belongs to node ${nodeId} at ${own.address}`;
  const readOut = "read its data with raftctl member read and write them to a new cluster";
  if (advertised !== null) {
    const [before, now] = [raftClusterOf(own.address), raftClusterOf(advertised)];
    const arePods = before !== null && now !== null;
    if (arePods ? before !== now : !volumeMayMove) {
      const move = arePods
        ? ""
        : ". If you have moved this member yourself, start it with the option moved-volume=start and record its new address with the admin call AddLearnerNode";
      return `${whose}, and is started as ${advertised}: a copy under another name would connect to the members of the original cluster and be mistaken for that node, so it is not started. Start it under the name that it was made with, or ${readOut}${move}`;
    }
  }
  return (await storeIdAt(own.address)) === own.storeId
    ? `${whose}, which is running there: this copy would be mistaken for that node, so it is not started. Delete the copy, or ${readOut}`
    : null;
}

/** Returns the id of the volume on which the member at `address` runs, or null if none responds. */
export async function askStoreId(
  address: string,
  dependencies: {
    readonly authorization: string;
    readonly security: OutgoingSecurity;
    readonly logger: Logger;
  },
): Promise<string | null> {
  // The gRPC client is loaded lazily, so that it does not delay a usual start.
  const { describeVolume } = await import("../../api/admin/describe-volume.ts");
  try {
    const { signal } = new AbortController();
    return (await describeVolume(address, { ...dependencies, signal })).storeId;
  } catch (err) {
    dependencies.logger.info("no other process runs this member at its address", { address, err });
    return null;
  }
}

/** Returns the namespace and name of the RaftCluster, or null if the address is not a pod's. */
function raftClusterOf(address: string): string | null {
  const match = POD_HOST.exec(address);
  return match === null ? null : `${match[2]}/${match[1]}`;
}
