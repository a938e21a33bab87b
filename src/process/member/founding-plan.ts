import type { VolumeDescription } from "../../api/admin/describe-volume.ts";
import { INITIAL_SNAPSHOT_INDEX } from "../../core/members/initial-cluster-state.ts";
import type { MemberAddress } from "../../storage/types.ts";

export type FoundingPlan =
  /** This member begins a new cluster together with the given members. */
  | { readonly kind: "found"; readonly nodeId: number; readonly members: readonly MemberAddress[] }
  /** The cluster exists already. This member joins it, and the leader will send the state. */
  | { readonly kind: "join"; readonly nodeId: number }
  /**
   * The cluster exists and does not know this member, which must ask the leader for a node id. The
   * leader is at one of the `addresses`.
   */
  | { readonly kind: "enrol"; readonly addresses: readonly string[] }
  | { readonly kind: "wait" }
  | { readonly kind: "refuse"; readonly reason: string };

/**
 * Decides how a member with an empty volume starts, from what its peers report about their volumes.
 * If all volumes are empty, the members begin a cluster together. Their node ids follow the order
 * of their addresses, so that every member gets the same result. This is safe because nothing can
 * have been committed without a volume that belongs to the cluster.
 */
export function planFounding(
  self: {
    readonly clusterId: string;
    readonly address: string;
    readonly storeId: string;
    readonly peers: readonly string[];
  },
  answers: ReadonlyMap<string, VolumeDescription>,
): FoundingPlan {
  const { address, storeId, peers } = self;
  const clusters = [...answers.values()]
    .flatMap(({ cluster }) => cluster ?? [])
    .sort((left, right) => right.book.configurationIndex - left.book.configurationIndex);
  const [newest] = clusters;
  if (newest !== undefined) {
    return planExisting(self, newest);
  }
  if (peers.some((peer) => !answers.has(peer))) {
    return { kind: "wait" };
  }
  const members = [address, ...peers].sort().map((peer, at) => ({
    nodeId: at + 1,
    address: peer,
    storeId: answers.get(peer)?.storeId ?? storeId,
  }));
  return {
    kind: "found",
    nodeId: members.findIndex((one) => one.address === address) + 1,
    members,
  };
}

function planExisting(
  self: Parameters<typeof planFounding>[0],
  { clusterId, book }: NonNullable<VolumeDescription["cluster"]>,
): FoundingPlan {
  if (clusterId !== self.clusterId) {
    return {
      kind: "refuse",
      reason: `the peers of ${self.address} belong to cluster ${clusterId}, but this member is configured for cluster ${self.clusterId}`,
    };
  }
  const own = book.members.find(({ address }) => address === self.address);
  if (own === undefined) {
    const addresses = book.members.map(({ address }) => address);
    return { kind: "enrol", addresses };
  }
  if (own.storeId !== self.storeId) {
    return {
      kind: "refuse",
      reason: `the cluster knows ${self.address} as node ${own.nodeId} on another volume, and this folder is new: start the member with its own folder or, if that is lost, call removePeer for node ${own.nodeId} on another member first`,
    };
  }
  return book.configurationIndex === INITIAL_SNAPSHOT_INDEX
    ? { kind: "found", nodeId: own.nodeId, members: book.members }
    : { kind: "join", nodeId: own.nodeId };
}
