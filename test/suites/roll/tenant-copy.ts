/** The log entries with which a mirror closes, fills and opens a tenant. */
import { raft } from "../../../src/gen/proto.js";
import { RPC_CODE } from "../../../src/grpc/rpc-error.ts";
import type { GrpcAnswer } from "../../support/grpc-channel.ts";
import type { RollingCluster } from "./rolling-cluster.ts";

type Send = (cluster: RollingCluster, nodeId: number) => Promise<GrpcAnswer>;

const { CloseSpaceRequest, CopyToSpaceRequest, OpenSpaceRequest } = raft.v1;
const keyspace = "copied/";
const kv = { key: Buffer.from("key"), createRevision: 2, modRevision: 50_000_000, version: 7 };
const OPENED_AT = 60_000_000;

function sender(method: string, message: { finish(): Uint8Array }): Send {
  const bytes = message.finish();
  return async (cluster, nodeId) => {
    const answer = await cluster.call(nodeId, `/raft.v1.Spaces/${method}`, { finish: () => bytes });
    // A request is outdated if it was applied before and only its response was lost.
    const isRepeated = answer.kind === "failed" && answer.code === RPC_CODE.ABORTED;
    return isRepeated ? { kind: "answered", message: Buffer.alloc(0) } : answer;
  };
}

export const declareTenant: Send = (cluster, nodeId) =>
  cluster.putTenant(nodeId, "copied", keyspace);
export const closeTenant: Send = sender(
  "Close",
  CloseSpaceRequest.encode({ space: keyspace, state: "target" }),
);
export const copyToTenant: Send = sender(
  "Copy",
  CopyToSpaceRequest.encode({ space: keyspace, attempt: 1, part: "whole", changes: [{ kv }] }),
);
export const openTenant: Send = sender(
  "Open",
  OpenSpaceRequest.encode({ space: keyspace, attempt: 1, step: 1, revision: OPENED_AT }),
);

/** Checks that every member has the copied record, and later writes at the raised revision. */
export async function checkCopied(cluster: RollingCluster): Promise<void> {
  for (const nodeId of cluster.members) {
    const [row] = await cluster.read(nodeId, keyspace);
    if (row?.modRevision !== kv.modRevision || row.version !== kv.version) {
      throw new Error(`node ${nodeId} has this copied record: ${JSON.stringify(row)}`);
    }
    const written = await cluster.read(nodeId, "roll/");
    if (!written.some(({ modRevision }) => Number(modRevision) > OPENED_AT)) {
      throw new Error(`opening the tenant has not raised the revision of node ${nodeId}`);
    }
  }
}
