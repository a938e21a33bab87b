import type {
  AddPeerRequest,
  ProposalResult,
  RaftNode,
  RemovePeerRequest,
  RequestOptions,
} from "../node.ts";

/** The parts of RaftNode that services use. A service always gives a deadline. */
export type ServedNode = Pick<
  RaftNode,
  | "status"
  | "position"
  | "leadership"
  | "appliedState"
  | "query"
  | "addLearner"
  | "transferLeadership"
  | "compactLog"
  | "hashState"
  | "reclaimSpace"
  | "useFormat"
> & {
  propose(data: Uint8Array, options: RequestOptions): Promise<ProposalResult>;
  read(options: RequestOptions): Promise<number>;
  addPeer(request: AddPeerRequest): Promise<number>;
  removePeer(request: RemovePeerRequest): Promise<number>;
};

/**
 * Returns the node as the services see it. Their proposals and reads fail at once while the member
 * cannot serve, because a client can turn to another member. A program that embeds the node, and
 * the member's own chores, have nowhere else to go, so their requests keep waiting.
 * A service prepares its own commands, because only it knows their callers.
 */
export function servedNodeOf(node: RaftNode): ServedNode {
  return {
    propose: (data, { deadlineMs, signal, client, failsFast = true, onLateResult, premise }) =>
      node.propose(data, {
        deadlineMs,
        signal,
        client,
        failsFast,
        onLateResult,
        premise,
        isPrepared: true,
      }),
    read: ({ deadlineMs, signal, failsFast = true }) =>
      node.read({ deadlineMs, signal, failsFast }),
    query: (request, options) => node.query(request, options),
    status: () => node.status(),
    position: () => node.position(),
    leadership: () => node.leadership(),
    appliedState: () => node.appliedState(),
    addLearner: (request) => node.addLearner(request),
    addPeer: (request) => node.addPeer(request),
    removePeer: (request) => node.removePeer(request),
    transferLeadership: (request) => node.transferLeadership(request),
    compactLog: () => node.compactLog(),
    hashState: (options) => node.hashState(options),
    reclaimSpace: () => node.reclaimSpace(),
    useFormat: (version, options) => node.useFormat(version, options),
  };
}
