import type { FormatRequest } from "../core/members/format-agreement.ts";
import type { MembershipRequest } from "../core/members/membership.ts";
import type { PendingProposal } from "../core/requests/proposals.ts";
import type { LogIndex, Message, MessageOf } from "../raft/index.ts";
import type { PeerAddress } from "../transport/types.ts";

/**
 * An input from outside that waits in the MessageRouter for the run loop. Proposals, reads,
 * leadership transfers and received snapshots are not among them: they wait in their own classes,
 * where they can also expire.
 */
export type ApplicationInput =
  /** A Raft message from a peer whose identity the transport has checked. */
  | { readonly kind: "raftProtocol"; readonly message: Message }
  /**
   * A membership change. It is validated when the run loop handles it, against the configuration in
   * force at that time.
   */
  | {
      readonly kind: "configChange";
      readonly proposal: PendingProposal;
      readonly request: MembershipRequest | FormatRequest;
      readonly configurationIndex: LogIndex;
    }
  /** A proposal that this node forwarded to its leader but that the transport could not send. */
  | { readonly kind: "proposalUnsent"; readonly message: MessageOf<"propose"> }
  | { readonly kind: "peerDiscovery"; readonly peer: PeerAddress };
