import { createHash } from "node:crypto";
import type { VolumeDescription } from "../../api/admin/describe-volume.ts";
import { INITIAL_SNAPSHOT_INDEX } from "../../core/members/initial-cluster-state.ts";
import type { MemberAddress } from "../../storage/types.ts";
import type { Founder } from "./founder.ts";

/** Members of 0.7.0 have this id unless their options name another. */
const CLUSTER_ID_OF_0_7 = "raftcluster";

export type FoundingPlan =
  /** This member begins a new cluster together with the given members. */
  | {
      readonly kind: "found";
      readonly clusterId: string;
      readonly nodeId: number;
      readonly members: readonly MemberAddress[];
    }
  /** The cluster exists already. This member joins it, and the leader will send the state. */
  | { readonly kind: "join"; readonly clusterId: string; readonly nodeId: number }
  /**
   * The cluster exists and does not know this member, which needs a node id above `highestNodeId`.
   * The leader is at one of the `addresses`.
   */
  | {
      readonly kind: "enrol";
      readonly clusterId: string;
      readonly highestNodeId: number;
      readonly addresses: readonly string[];
    }
  /** `problem` is set if the wait may last until somebody corrects the options. */
  | { readonly kind: "wait"; readonly problem?: string }
  | { readonly kind: "refuse"; readonly reason: string };

export interface FoundingFacts
  extends Pick<Founder, "address" | "peers" | "founders" | "clusterId" | "storeId" | "isRestored"> {
  /** True if a member of some cluster had called this address before the peers were asked. */
  readonly wasDialled: boolean;
  /** True once such a member has had enough time to call. */
  readonly hasListened: boolean;
}

type Answers = ReadonlyMap<string, VolumeDescription>;
type Cluster = NonNullable<VolumeDescription["cluster"]>;

/**
 * Decides how a member whose volume belongs to no cluster starts, from what its peers report about
 * their volumes. A cluster begins only if every peer has answered, and none has a cluster. A member
 * with a restored backup then begins it alone, and the others join. If all volumes are empty, the
 * members begin it together.
 */
export function planFounding(self: FoundingFacts, answers: Answers): FoundingPlan {
  const { address, peers } = self;
  const clusters = [...answers.values()]
    .flatMap(({ cluster }) => cluster ?? [])
    .sort((left, right) => right.book.configurationIndex - left.book.configurationIndex);
  const [newest] = clusters;
  if (newest !== undefined) {
    const reason = whyNotJoin(self, { newest, answers });
    return reason === null ? planExisting(self, newest) : { kind: "refuse", reason };
  }
  const restored = peers.find((peer) => answers.get(peer)?.isRestored === true);
  if (restored !== undefined && self.isRestored) {
    return {
      kind: "refuse",
      reason: `both ${address} and ${restored} have a restored backup: keep it in one folder, and start the other members with empty folders`,
    };
  }
  if (restored !== undefined || peers.some((peer) => !answers.has(peer))) {
    return { kind: "wait" };
  }
  // A peer that has just begun the cluster calls too, but it has reported that cluster by now.
  if (self.wasDialled) {
    return {
      kind: "refuse",
      reason: `${address} begins no new cluster, because a member of an existing one has called it: to join that cluster, name its members in peers; to replace it, stop all its members first`,
    };
  }
  if (!self.hasListened) {
    return { kind: "wait" };
  }
  return self.isRestored ? planNew(self, new Map()) : planTogether(self, answers);
}

function planTogether(self: FoundingFacts, answers: Answers): FoundingPlan {
  const own = self.founders.join(", ");
  for (const [peer, { founders }] of answers) {
    // Such a peer founds its cluster without this member, which can join afterwards.
    if (founders.length > 0 && founders.join(", ") !== own) {
      return {
        kind: "wait",
        problem: `${self.address} would begin a cluster of ${own}, but ${peer} one of ${founders.join(", ")}: give all first members the same peers`,
      };
    }
  }
  return planNew(self, answers);
}

/** The node ids follow the order of the addresses, so that every founder gets the same result. */
function planNew(self: FoundingFacts, others: Answers): FoundingPlan {
  const members = [self.address, ...others.keys()].sort().map((address, at) => ({
    nodeId: at + 1,
    address,
    storeId: others.get(address)?.storeId ?? self.storeId,
  }));
  const descriptions = [...others.values()];
  const ids = [self.clusterId, ...descriptions.map(({ wantedClusterId }) => wantedClusterId)];
  const [wanted, rival] = new Set(ids.filter((id) => id !== null));
  if (rival !== undefined) {
    return {
      kind: "refuse",
      reason: `the first members have different values of clusterId, ${wanted} and ${rival}: give all the same one, or none`,
    };
  }
  const hasOlder = descriptions.some(({ founders }) => founders.length === 0);
  return {
    kind: "found",
    clusterId: wanted ?? (hasOlder ? CLUSTER_ID_OF_0_7 : clusterIdOf(members)),
    nodeId: members.findIndex(({ address }) => address === self.address) + 1,
    members,
  };
}

/** Volumes have random ids, so no two clusters get the same result. */
function clusterIdOf(members: readonly MemberAddress[]): string {
  const storeIds = members.map(({ storeId }) => storeId).join("\n");
  return createHash("sha256").update(storeIds).digest("hex").slice(0, 32);
}

function whyNotJoin(
  self: FoundingFacts,
  { newest, answers }: { readonly newest: Cluster; readonly answers: Answers },
): string | null {
  const { address } = self;
  for (const [peer, { cluster, founders }] of answers) {
    if (cluster === null) {
      continue;
    }
    if (self.isRestored) {
      return `${address} has a restored backup, with which only a new cluster can begin, but ${peer} belongs to cluster ${cluster.clusterId}: start the other members with empty folders, or empty this folder to join that cluster`;
    }
    if (self.clusterId !== null && cluster.clusterId !== self.clusterId) {
      return `the peers of ${address} belong to cluster ${cluster.clusterId}, but this member is configured for cluster ${self.clusterId}`;
    }
    if (cluster.clusterId !== newest.clusterId) {
      return `the peers of ${address} belong to two clusters, ${newest.clusterId} and ${cluster.clusterId}, which ${peer} has: stop the members of the outdated one`;
    }
    if (founders.length === 1 && newest.book.members.length === 1) {
      return `${address} cannot join, because ${peer} would begin a second cluster if it lost its folder: restart ${peer} with peers that name another member, such as ${address}`;
    }
  }
  return null;
}

function planExisting(self: FoundingFacts, { clusterId, book }: Cluster): FoundingPlan {
  const own = book.members.find(({ address }) => address === self.address);
  if (own === undefined) {
    const addresses = book.members.map(({ address }) => address);
    // A peer that is still joining knows no members yet.
    return addresses.length === 0
      ? { kind: "wait" }
      : { kind: "enrol", clusterId, highestNodeId: book.highestNodeId, addresses };
  }
  if (own.storeId !== self.storeId) {
    return {
      kind: "refuse",
      reason: `the cluster knows ${self.address} as node ${own.nodeId} on another volume, and this folder is new: start the member with its own folder or, if that is lost, remove node ${own.nodeId} first, with member.remove(${own.nodeId}) on another member or node.removePeer(${own.nodeId}) on the leader`,
    };
  }
  return book.configurationIndex === INITIAL_SNAPSHOT_INDEX
    ? { kind: "found", clusterId, nodeId: own.nodeId, members: book.members }
    : { kind: "join", clusterId, nodeId: own.nodeId };
}
