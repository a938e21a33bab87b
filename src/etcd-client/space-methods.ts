import { raft } from "../gen/proto.js";
import { type ClientMethod, clientMethod } from "../grpc/unary-client.ts";
import type { Int64 } from "../utils/bytes.ts";

export const DESCRIBE_SPACE: ClientMethod<
  raft.v1.DescribeSpaceRequest.$Properties,
  raft.v1.DescribeSpaceResponse
> = clientMethod("raft.v1.Spaces", "Describe", {
  request: raft.v1.DescribeSpaceRequest,
  response: raft.v1.DescribeSpaceResponse,
});
export const CLOSE_SPACE: ClientMethod<
  raft.v1.CloseSpaceRequest.$Properties,
  raft.v1.SpaceChangeResponse
> = clientMethod("raft.v1.Spaces", "Close", {
  request: raft.v1.CloseSpaceRequest,
  response: raft.v1.SpaceChangeResponse,
});
export const COPY_TO_SPACE: ClientMethod<
  raft.v1.CopyToSpaceRequest.$Properties,
  raft.v1.SpaceChangeResponse
> = clientMethod("raft.v1.Spaces", "Copy", {
  request: raft.v1.CopyToSpaceRequest,
  response: raft.v1.SpaceChangeResponse,
});
export const OPEN_SPACE: ClientMethod<
  raft.v1.OpenSpaceRequest.$Properties,
  raft.v1.SpaceChangeResponse
> = clientMethod("raft.v1.Spaces", "Open", {
  request: raft.v1.OpenSpaceRequest,
  response: raft.v1.SpaceChangeResponse,
});
export const OBSERVE: ClientMethod<raft.v1.ObserveRequest.$Shape, raft.v1.ObserveResponse> =
  clientMethod("raft.v1.Archive", "Observe", {
    request: raft.v1.ObserveRequest,
    response: raft.v1.ObserveResponse,
  });

/** Encodes lease ids for the field `leases` of an Observe request. */
export function packLeaseIds(ids: readonly Int64[]): Uint8Array {
  const bytes = Buffer.alloc(8 * ids.length);
  ids.forEach((id, at) => bytes.writeBigInt64BE(BigInt(id), 8 * at));
  return bytes;
}
