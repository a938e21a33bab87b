import type { FormatRequest } from "../core/members/format-agreement.ts";
import type { MembershipRequest } from "../core/members/membership.ts";
import type { PendingProposal } from "../core/requests/proposals.ts";
import type { LogIndex, Message, MessageOf } from "../raft/index.ts";
import type { PeerAddress } from "../transport/types.ts";

/**
 * What reaches a node from outside and waits in its router. Proposals, reads, transfers and staged
 * snapshots wait in the objects that opened them, where they can also expire.
 */
export type ApplicationInput =
  /** From a peer whose identity the transport has checked. */
  | { readonly kind: "raftProtocol"; readonly message: Message }
  /** A membership change. It is decided when its turn comes, on the configuration in force then. */
  | {
      readonly kind: "configChange";
      readonly proposal: PendingProposal;
      readonly request: MembershipRequest | FormatRequest;
      readonly configurationIndex: LogIndex;
    }
  /** A proposal that this node forwarded to its leader but that the transport could not send. */
  | { readonly kind: "proposalUnsent"; readonly message: MessageOf<"propose"> }
  | { readonly kind: "peerDiscovery"; readonly peer: PeerAddress };
