import { isIP } from "node:net";
import type { etcdserverpb } from "../../gen/proto.js";
import type { NodeStatus } from "../../node.ts";
import type { Introduction } from "../../transport/types.ts";
import { formatHostPort, parseHostPort } from "../../utils/host-port.ts";

export type UrlScheme = "http" | "https";

type MemberStatus = Pick<NodeStatus, "nodeId" | "confState" | "memberBook">;
type Introductions = ReadonlyMap<number, Introduction>;

/**
 * The members in the committed configuration as etcd lists them. The member book has their peer
 * addresses. Each member reports its own client address to the others.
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

/** The same members, each with its addresses. `client` is null if it is not known. */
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
  /** Of the peer port. */
  readonly address: string;
  readonly introduction: Introduction | undefined;
}

/** The name that the member has given itself, else the first label of its host name. */
function nameOf(nodeId: number, { address, introduction }: MemberAddresses): string {
  if (introduction !== undefined && introduction.name !== "") {
    return introduction.name;
  }
  const host = parseHostPort(address)?.host ?? "";
  return host === "" || isIP(host) !== 0 ? `node-${nodeId}` : (host.split(".")[0] ?? host);
}

/** Null if it is not known. An address without a host is on the host of the peer port. */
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
 * For a member that has not reported its client address: one of an older release, or one that has
 * been away since this node started. If it has the same peer port as this node, on another host, it
 * also has the same client port, as in Kubernetes.
 */
function clientAddressLike(own: MemberAddresses, address: string): string | null {
  const client = parseHostPort(clientAddressOf(own) ?? "");
  const ownPeer = parseHostPort(own.address);
  const peer = parseHostPort(address);
  return client === null || ownPeer === null || peer === null || peer.port !== ownPeer.port
    ? null
    : formatHostPort({ host: peer.host, port: client.port });
}
