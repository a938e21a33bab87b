import type { MemberAddress, MemberBook } from "../../storage/types.ts";

/**
 * Host names of pods as the operator creates them:
 * `<cluster>-<ordinal>.<cluster>-peers.<namespace>.svc`.
 */
const POD_HOST = /^(.+)-\d+\.\1-peers\.([^.:]+)\.svc(?:\.|:|$)/;

/**
 * Returns the reason why this volume must not be started here, or null if it may be. The member
 * book on a copied volume holds the addresses of the original cluster. A copy that was started
 * under another name would connect to the original's members as one of them, and they could not
 * tell the two apart. So this is checked before any connection is opened: by the cluster's name in
 * the address or, for addresses without names, by `movesAllowed`, which is false where every volume
 * keeps its address.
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
  // A cluster of one connects to nobody.
  const isAlone = book.members.length === 1;
  return isAlone || (movesAllowed && !isOtherCluster(own, advertised))
    ? null
    : `this volume belongs to node ${nodeId} at ${own.address}, and is started as ${advertised}: a copy under another name would connect to the members of the original cluster and be mistaken for that node, so it is not started. Start it under the name that it was made with, or read its data with raftctl member read and write them to a new cluster`;
}

function isOtherCluster(own: MemberAddress, advertised: string): boolean {
  const [before, now] = [POD_HOST.exec(own.address), POD_HOST.exec(advertised)];
  return before !== null && now !== null && (before[1] !== now[1] || before[2] !== now[2]);
}
