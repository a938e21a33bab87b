import { TRANSPORT } from "../../gen/methods.ts";
import { TransportError, type TransportErrorDetail } from "../../transport/transport-error.ts";
import { PEER_FORMAT_MIN } from "../../model/format-versions.ts";
import { assertNever } from "../../utils/assert.ts";
import type { RpcService } from "../../grpc/rpc.ts";
import { RPC_CODE, type RpcCode, RpcError } from "../../grpc/rpc-error.ts";
import type { NodeAccess } from "../node-access.ts";
import type { FounderPort, ServiceRegistration } from "../service-environment.ts";
import { toRaftStatus } from "../status.ts";

export const registration: ServiceRegistration = {
  port: "peer",
  create: createPeerService,
};

/**
 * `raft.v1.Transport`: passes the calls of the peer port to the transport, which decodes them
 * itself.
 */
export function createPeerService({
  access,
  founder,
}: {
  readonly access: Pick<NodeAccess, "transport">;
  readonly founder?: FounderPort | undefined;
}): RpcService {
  return {
    name: TRANSPORT.name,
    toStatus: (error) =>
      toRaftStatus(
        error instanceof TransportError
          ? new RpcError(transportStatus(error.detail), error.message, { cause: error })
          : error,
      ),
    methods: [
      {
        kind: "stream",
        name: TRANSPORT.Messages.name,
        call: (requests, context) => {
          founder?.noteDial();
          return access.transport().serveMessages(requests, context);
        },
      },
      {
        kind: "stream",
        name: TRANSPORT.SendSnapshot.name,
        call: (requests, context) => access.transport().serveSnapshot(requests, context),
      },
    ],
  };
}

function transportStatus(detail: TransportErrorDetail): RpcCode {
  switch (detail.code) {
    case "MALFORMED":
      return RPC_CODE.INVALID_ARGUMENT;
    case "WRONG_IDENTITY":
    case "REMOVED":
    case "STALE_STREAM":
      return RPC_CODE.FAILED_PRECONDITION;
    case "NEWER_FORMAT":
      // After a permanent refusal, a member before 0.7.0 forgets this node's IP address, and then
      // crashes as soon as this node's name does not resolve, as when its pod is replaced.
      return detail.max < PEER_FORMAT_MIN ? RPC_CODE.UNAVAILABLE : RPC_CODE.UNIMPLEMENTED;
    case "NOT_RUNNING":
    case "CALL_FAILED":
      return RPC_CODE.UNAVAILABLE;
    case "SUPERSEDED":
    case "SNAPSHOT_FAILED":
      return RPC_CODE.ABORTED;
    case "SILENT":
      return RPC_CODE.DEADLINE_EXCEEDED;
    case "TOO_MANY":
      return RPC_CODE.RESOURCE_EXHAUSTED;
    default:
      return assertNever(detail);
  }
}
