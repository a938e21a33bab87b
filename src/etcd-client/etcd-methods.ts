/** The methods of etcd's gRPC API that raftctl calls. */
import { etcdserverpb as pb } from "../gen/proto.js";
import { type ClientMethod, clientMethod } from "../grpc/unary-client.ts";

const KV = "etcdserverpb.KV";
const LEASE = "etcdserverpb.Lease";
const MAINTENANCE = "etcdserverpb.Maintenance";
const AUTH = "etcdserverpb.Auth";

export const RANGE: ClientMethod<pb.IRangeRequest, pb.RangeResponse> = clientMethod(KV, "Range", {
  request: pb.RangeRequest,
  response: pb.RangeResponse,
});
export const RANGE_STREAM: ClientMethod<pb.IRangeRequest, pb.RangeStreamResponse> = clientMethod(
  KV,
  "RangeStream",
  {
    request: pb.RangeRequest,
    response: pb.RangeStreamResponse,
  },
);
export const PUT: ClientMethod<pb.IPutRequest, pb.PutResponse> = clientMethod(KV, "Put", {
  request: pb.PutRequest,
  response: pb.PutResponse,
});
export const DELETE: ClientMethod<pb.IDeleteRangeRequest, pb.DeleteRangeResponse> = clientMethod(
  KV,
  "DeleteRange",
  {
    request: pb.DeleteRangeRequest,
    response: pb.DeleteRangeResponse,
  },
);
export const TXN: ClientMethod<pb.ITxnRequest, pb.TxnResponse> = clientMethod(KV, "Txn", {
  request: pb.TxnRequest,
  response: pb.TxnResponse,
});
export const COMPACT: ClientMethod<pb.ICompactionRequest, pb.CompactionResponse> = clientMethod(
  KV,
  "Compact",
  {
    request: pb.CompactionRequest,
    response: pb.CompactionResponse,
  },
);

export const GRANT: ClientMethod<pb.ILeaseGrantRequest, pb.LeaseGrantResponse> = clientMethod(
  LEASE,
  "LeaseGrant",
  {
    request: pb.LeaseGrantRequest,
    response: pb.LeaseGrantResponse,
  },
);
export const REVOKE: ClientMethod<pb.ILeaseRevokeRequest, pb.LeaseRevokeResponse> = clientMethod(
  LEASE,
  "LeaseRevoke",
  {
    request: pb.LeaseRevokeRequest,
    response: pb.LeaseRevokeResponse,
  },
);
export const KEEP_ALIVE: ClientMethod<pb.ILeaseKeepAliveRequest, pb.LeaseKeepAliveResponse> =
  clientMethod(LEASE, "LeaseKeepAlive", {
    request: pb.LeaseKeepAliveRequest,
    response: pb.LeaseKeepAliveResponse,
  });
export const TIME_TO_LIVE: ClientMethod<pb.ILeaseTimeToLiveRequest, pb.LeaseTimeToLiveResponse> =
  clientMethod(LEASE, "LeaseTimeToLive", {
    request: pb.LeaseTimeToLiveRequest,
    response: pb.LeaseTimeToLiveResponse,
  });
export const LEASES: ClientMethod<pb.ILeaseLeasesRequest, pb.LeaseLeasesResponse> = clientMethod(
  LEASE,
  "LeaseLeases",
  {
    request: pb.LeaseLeasesRequest,
    response: pb.LeaseLeasesResponse,
  },
);

export const ALARM: ClientMethod<pb.IAlarmRequest, pb.AlarmResponse> = clientMethod(
  MAINTENANCE,
  "Alarm",
  {
    request: pb.AlarmRequest,
    response: pb.AlarmResponse,
  },
);
export const STATUS: ClientMethod<pb.IStatusRequest, pb.StatusResponse> = clientMethod(
  MAINTENANCE,
  "Status",
  {
    request: pb.StatusRequest,
    response: pb.StatusResponse,
  },
);
export const HASH_KV: ClientMethod<pb.IHashKVRequest, pb.HashKVResponse> = clientMethod(
  MAINTENANCE,
  "HashKV",
  {
    request: pb.HashKVRequest,
    response: pb.HashKVResponse,
  },
);
export const SNAPSHOT: ClientMethod<pb.ISnapshotRequest, pb.SnapshotResponse> = clientMethod(
  MAINTENANCE,
  "Snapshot",
  {
    request: pb.SnapshotRequest,
    response: pb.SnapshotResponse,
  },
);

export const AUTHENTICATE: ClientMethod<pb.IAuthenticateRequest, pb.AuthenticateResponse> =
  clientMethod(AUTH, "Authenticate", {
    request: pb.AuthenticateRequest,
    response: pb.AuthenticateResponse,
  });
export const AUTH_STATUS: ClientMethod<pb.IAuthStatusRequest, pb.AuthStatusResponse> = clientMethod(
  AUTH,
  "AuthStatus",
  { request: pb.AuthStatusRequest, response: pb.AuthStatusResponse },
);
