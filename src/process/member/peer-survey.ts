import {
  askPeerMode,
  describeVolume,
  type VolumeDescription,
} from "../../api/admin/describe-volume.ts";
import type { MemberAccess } from "../../api/member-channel.ts";

export interface PeerAnswer extends VolumeDescription {
  /** True if the peer was asked whether it encrypts its own connections, and does not. */
  readonly sendsPlaintext: boolean;
}

/**
 * Asks a peer about its volume, for a new member that has yet to learn whether its cluster uses
 * TLS. The admin token is sent in plaintext only to a peer that says that it does the same, so a
 * wrong certificate never makes a new cluster fall back to plaintext.
 */
export async function surveyPeer(peer: string, secure: MemberAccess): Promise<PeerAnswer> {
  const plain = { ...secure, security: { kind: "plaintext" } } as const;
  const [byTls] = await Promise.allSettled([askPeerMode(peer, secure)]);
  if (byTls.status === "fulfilled") {
    return { ...(await describeVolume(peer, secure)), sendsPlaintext: byTls.value === "Off" };
  }
  const [byPlaintext] = await Promise.allSettled([askPeerMode(peer, plain)]);
  if (byPlaintext.status === "rejected" || byPlaintext.value !== "Off") {
    throw byTls.reason;
  }
  return { ...(await describeVolume(peer, plain)), sendsPlaintext: true };
}

/**
 * Returns true if a new member must use plaintext. A peer that sends plaintext may have no usable
 * certificate, and so may the members of its cluster that were not asked. Once a cluster exists,
 * only its members count.
 */
export function needsPlaintext(peers: readonly PeerAnswer[]): boolean {
  const members = peers.filter(({ cluster }) => cluster !== null);
  return (members.length > 0 ? members : peers).some(({ sendsPlaintext }) => sendsPlaintext);
}
