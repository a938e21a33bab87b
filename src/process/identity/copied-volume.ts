import type { MemberAddress, MemberBook } from "../../storage/types.ts";

/**
 * Host names of pods as the operator creates them:
 * `<cluster>-<ordinal>.<cluster>-peers.<namespace>.svc`.
 */
const POD_HOST = /^(.+)-\d+\.\1-peers\.([^.:]+)\.svc(?:\.|:|$)/;

/**
 * Returns why this volume must not be started under the advertised address, or null if it may.
 *
 * A copied volume holds the member addresses of the original cluster. A node that is started on it
 * under another address would connect to those members, which could not tell it from the original
 * node. So this is checked before any connection is opened. A changed address counts as a copy if
 * its host name belongs to another cluster. If `movesAllowed` is false, which is meant for setups
 * in which a volume never changes its address, every changed address counts as a copy.
 */
export function whyCopied(facts: {
  readonly nodeId: number;
  readonly advertised: string | null;
  readonly book: Pick<MemberBook, "members">;
  readonly movesAllowed: boolean;
}): string | null {
  const { nodeId, advertised, book, movesAllowed } = facts;
  const own = book.members.find((member) => member.nodeId === nodeId);
  if (
    own === undefined ||
    own.address === "" ||
    advertised === null ||
    own.address === advertised
  ) {
    return null;
  }
  // A volume that is started under another address may be a copy, which would pose as the original
  // node to the other members. A cluster of one has no other members, so it may always start.
  const isAlone = book.members.length === 1;
  return isAlone || (movesAllowed && !isOtherCluster(own, advertised))
    ? null
    : `this volume belongs to node ${nodeId} at ${own.address}, and is started as ${advertised}: a copy under another name would connect to the members of the original cluster and be mistaken for that node, so it is not started. Start it under the name that it was made with, or read its data with raftctl member read and write them to a new cluster`;
}

function isOtherCluster(own: MemberAddress, advertised: string): boolean {
  const [before, now] = [POD_HOST.exec(own.address), POD_HOST.exec(advertised)];
  return before !== null && now !== null && (before[1] !== now[1] || before[2] !== now[2]);
}
