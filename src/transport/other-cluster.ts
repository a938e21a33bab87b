/**
 * The error text with which every release refuses a stream from a node of another cluster. The
 * refused node recognises the situation by searching for this text, so it must not change.
 */
export const OTHER_CLUSTER = "the address now belongs to another cluster";
/**
 * A part of the error text with which a node of any release refuses its peers' streams while a
 * disaster recovery is replacing its cluster. The refused peers recognise the situation by
 * searching for this text, so it must not change.
 */
export const REPLACED_CLUSTER = "lost its quorum and was replaced by a new one";

/**
 * Takes the error text with which a peer has refused this node's stream, and returns true if it
 * says that the peer is, or will soon be, in another cluster.
 */
export function isElsewhere(refusal: string): boolean {
  return refusal.includes(OTHER_CLUSTER) || refusal.includes(REPLACED_CLUSTER);
}
