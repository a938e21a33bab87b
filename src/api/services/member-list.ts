import { isIP } from "node:net";
import type { etcdserverpb } from "../../gen/proto.js";
import type { NodeStatus } from "../../node.ts";
import type { Introduction } from "../../transport/types.ts";
import { formatHostPort, parseHostPort } from "../../utils/host-port.ts";

export type UrlScheme = "http" | "https";

type MemberStatus = Pick<NodeStatus, "nodeId" | "confState" | "memberBook">;
type Introductions = ReadonlyMap<number, Introduction>;

/**
 * Lists the members of the committed configuration in etcd's format. Peer addresses come from the
 * replicated list of members, and each member reports its own client address to the others.
 */
export function listMembers(
  status: MemberStatus,
  introductions: Introductions,
  schemes: { readonly client: UrlScheme; readonly peer: UrlScheme },
): etcdserverpb.Member.$Shape[] {
  return locateMembers(status, introductions).map(({ nodeId, client, ...addresses }) => ({
    ID: nodeId,
    name: nameOf(nodeId, addresses),
    peerURLs: addresses.address === "" ? [] : [`${schemes.peer}://${addresses.address}`],
    clientURLs: client === null ? [] : [`${schemes.client}://${client}`],
    isLearner: status.confState.learners.includes(nodeId),
  }));
}

/**
 * Lists the members of the committed configuration with their addresses. `client` is null if a
 * member's client address is not known.
 */
export function locateMembers(
  { nodeId: ownId, confState, memberBook }: MemberStatus,
  introductions: Introductions,
): readonly (MemberAddresses & { readonly nodeId: number; readonly client: string | null })[] {
  const { voters, votersOutgoing, learners, learnersNext } = confState;
  const addressOf = (nodeId: number): string =>
    memberBook.members.find((member) => member.nodeId === nodeId)?.address ?? "";
  const own = { address: addressOf(ownId), introduction: introductions.get(ownId) };
  const ids = new Set([...voters, ...votersOutgoing, ...learners, ...learnersNext]);
  return [...ids]
    .sort((left, right) => left - right)
    .map((nodeId) => {
      const address = addressOf(nodeId);
      const introduction = introductions.get(nodeId);
      const client =
        introduction === undefined
          ? clientAddressLike(own, address)
          : clientAddressOf({ address, introduction });
      return { nodeId, address, introduction, client };
    });
}

interface MemberAddresses {
  /** The address of the member's peer port. */
  readonly address: string;
  readonly introduction: Introduction | undefined;
}

/**
 * Returns the name that a member has reported, or else the first label of its host name, or else
 * `node-ID`.
 */
function nameOf(nodeId: number, { address, introduction }: MemberAddresses): string {
  if (introduction !== undefined && introduction.name !== "") {
    return introduction.name;
  }
  const host = parseHostPort(address)?.host ?? "";
  return host === "" || isIP(host) !== 0 ? `node-${nodeId}` : (host.split(".")[0] ?? host);
}

/**
 * Returns the client address that a member has reported, or null if there is none. If the member
 * reported only a port, the host of its peer address is used.
 */
function clientAddressOf({ address, introduction }: MemberAddresses): string | null {
  const reported = introduction?.clientAddress ?? "";
  const port = /^:(\d+)$/.exec(reported)?.[1];
  if (port === undefined) {
    return reported === "" ? null : reported;
  }
  const peer = parseHostPort(address);
  return peer === null ? null : formatHostPort({ host: peer.host, port: Number(port) });
}

/**
 * Guesses the client address of a member that has not reported one, because it runs an older
 * release or has been unreachable since this node started. If it has the same peer port as this
 * node, it is assumed to have the same client port too, as in Kubernetes.
 */
function clientAddressLike(own: MemberAddresses, address: string): string | null {
  const client = parseHostPort(clientAddressOf(own) ?? "");
  const ownPeer = parseHostPort(own.address);
  const peer = parseHostPort(address);
  return client === null || ownPeer === null || peer === null || peer.port !== ownPeer.port
    ? null
    : formatHostPort({ host: peer.host, port: client.port });
}
