/**
 * The text with which every release refuses a caller from another cluster. Peers match it, so it
 * must not change.
 */
export const OTHER_CLUSTER = "the address now belongs to another cluster";
/**
 * A part of the error text with which every release refuses peers while a disaster recovery is
 * replacing its own cluster. Peers match it, so it must not change.
 */
export const REPLACED_CLUSTER = "lost its quorum and was replaced by a new one";

/**
 * Returns true if a peer's refusal says that the peer is, or will soon be, in another cluster.
 * Earlier releases do not say whether that cluster has replaced this node's cluster.
 */
export function isElsewhere(refusal: string): boolean {
  return refusal.includes(OTHER_CLUSTER) || refusal.includes(REPLACED_CLUSTER);
}
