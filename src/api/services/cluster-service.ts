import { CLUSTER } from "../../gen/methods.ts";
import { type RpcMethod, type RpcService, unaryMethod } from "../../grpc/rpc.ts";
import { RPC_CODE, RpcError } from "../../grpc/rpc-error.ts";
import { listMembers } from "./member-list.ts";
import type { NodeAccess } from "../node-access.ts";
import type { ProcessControl } from "../process-control.ts";
import { ResponseHeaders } from "../response-header.ts";
import type { ServiceRegistration } from "../service-environment.ts";
import { toEtcdStatus } from "../status.ts";

export interface ClusterServiceDependencies {
  readonly access: NodeAccess;
  readonly control: Pick<ProcessControl, "status">;
}

export const registration: ServiceRegistration = {
  port: "client",
  isEtcd: true,
  create: createClusterService,
};

/** The service `etcdserverpb.Cluster`. */
export function createClusterService(dependencies: ClusterServiceDependencies): RpcService {
  const { access, control } = dependencies;
  const headers = new ResponseHeaders();
  return {
    name: CLUSTER.name,
    toStatus: toEtcdStatus,
    methods: [
      unaryMethod(CLUSTER.MemberList, async ({ linearizable }, context) => {
        const { node } = access.running();
        if (linearizable) {
          await node.read({ deadlineMs: context.deadlineMs });
        }
        return {
          // As in etcd, the header of a member list has no revision.
          header: headers.create(node, { revision: 0, term: null }),
          members: listMembers(node.status(), access.transport().introductions(), {
            // Clients may switch to the URLs in the member list, so the client URLs get the
            // scheme of the current request. That way a TLS client is never redirected to
            // plaintext.
            client: context.header(":scheme") === "https" ? "https" : "http",
            peer: control.status().tls.policy.peers === "Off" ? "http" : "https",
          }),
        };
      }),
      ...[CLUSTER.MemberAdd, CLUSTER.MemberRemove, CLUSTER.MemberUpdate, CLUSTER.MemberPromote].map(
        ({ name }) => refusal(name, control),
      ),
    ],
  };
}

/**
 * Returns a method that always refuses a membership change on the client port. The Kubernetes
 * operator would undo such a change, or treat it as a failure. Without an operator, every client
 * could remove members, because this port requires no token. Also, etcd's requests do not name the
 * data volume of a new member, so a node whose volume was wiped could return as the old member.
 */
function refusal(name: string, control: Pick<ProcessControl, "status">): RpcMethod {
  return {
    kind: "unary",
    name,
    call: async () => {
      const { scaleCommand } = control.status();
      throw new RpcError(
        RPC_CODE.FAILED_PRECONDITION,
        scaleCommand === null
          ? `${name} is not accepted at the client port: scale the RaftCluster, and its operator changes the members; without an operator, use AddLearnerNode, AddNode and RemoveNode of raft.v1.Admin at the admin port, with the cluster's token`
          : `${name} is not accepted, because an operator manages the members of this cluster: scale its RaftCluster with ${scaleCommand}`,
      );
    },
  };
}
