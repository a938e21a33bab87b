import { Server, ServerCredentials, type sendUnaryData } from "@grpc/grpc-js";
import { ADMIN } from "../../../src/gen/methods.ts";
import { raft } from "../../../src/gen/proto.js";
import { ADMIN_PORT, peerAddress } from "../../../src/operator/crd/names.ts";
import { definitionOf } from "../../support/service-definition.ts";

const { NodeState, Role } = raft.v1;

/** Loopback addresses, of which every pod has its own: all nodes listen on the same port. */
export function podAddress(cluster: number, ordinal: number): string {
  return `127.${1 + ordinal}.${Math.floor(cluster / 250)}.${1 + (cluster % 250)}`;
}

/** The admin port of a node in a cluster that is well. Node 1 leads. */
export async function serveNode(node: {
  readonly clusterName: string;
  readonly address: string;
  readonly ordinal: number;
  readonly size: number;
}): Promise<Server> {
  const answer = statusOf(node);
  const server = new Server();
  server.addService(definitionOf(ADMIN.Status), {
    Status: (_call: unknown, done: sendUnaryData<unknown>) => done(null, answer),
  });
  await new Promise<void>((resolve, reject) => {
    const place = `${node.address}:${ADMIN_PORT}`;
    server.bindAsync(place, ServerCredentials.createInsecure(), (error) =>
      error === null ? resolve() : reject(error),
    );
  });
  return server;
}

function statusOf({
  clusterName,
  ordinal,
  size,
}: Pick<
  Parameters<typeof serveNode>[0],
  "clusterName" | "ordinal" | "size"
>): raft.v1.IStatusResponse {
  const cluster = { namespace: "default", name: clusterName };
  return {
    state: NodeState.RUNNING,
    storeId: `store-${ordinal}`,
    clusterId: `id-of-${clusterName}`,
    nodeId: ordinal + 1,
    role: ordinal === 0 ? Role.LEADER : Role.FOLLOWER,
    leaderId: 1,
    term: 2,
    commitIndex: 10,
    appliedIndex: 10,
    members: Array.from({ length: size }, (_, member) => ({
      nodeId: member + 1,
      address: peerAddress(cluster, member),
      storeId: `store-${member}`,
      voter: true,
      matchIndex: 10,
      recentlyActive: true,
    })),
    configurationIndex: 5,
    highestNodeId: size,
    ready: true,
    version: "0.1.0",
  };
}
