import { raft } from "../../src/gen/proto.js";
import { clientMethod } from "../../src/grpc/unary-client.ts";
import type { SecretClient } from "./secret-client.ts";

const { v1 } = raft;
const SPACES = "raft.v1.Spaces";
const response = v1.SpaceChangeResponse;
const CLOSE = clientMethod(SPACES, "Close", { request: v1.CloseSpaceRequest, response });
const OPEN = clientMethod(SPACES, "Open", { request: v1.OpenSpaceRequest, response });

/** Closes a cluster that was never closed, as the mirror of a whole RaftCluster does. */
export async function closeAsStandby(root: SecretClient): Promise<void> {
  await root.call(CLOSE, { state: "target", copiesUsers: true });
}

/** Opens a cluster after `closeAsStandby`. */
export async function openStandby(root: SecretClient): Promise<void> {
  await root.call(OPEN, { attempt: 1 });
}
