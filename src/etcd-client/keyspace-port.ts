import { SPACES } from "../gen/methods.ts";
import { toCopyRequest } from "../api/keyspaces/keyspace-messages.ts";
import { RPC_CODE } from "../grpc/rpc-error.ts";
import type { KeyspaceRequest } from "../model/keyspaces.ts";
import { assertNever } from "../utils/assert.ts";
import { unless } from "./call-failure.ts";
import type { PinnedConnection } from "./pinned-connection.ts";

type Connection = Pick<PinnedConnection, "call">;

/** Returns the cluster's new revision, or null if the entry is outdated. @throws EtcdError */
export async function applyToKeyspace(
  connection: Connection,
  command: KeyspaceRequest,
): Promise<number | null> {
  return (await unless([RPC_CODE.ABORTED], send(connection, command)))?.revision ?? null;
}

function send(connection: Connection, command: KeyspaceRequest): Promise<{ revision: number }> {
  const { identity = "" } = command;
  switch (command.type) {
    case "closeSpace":
      return connection.call(SPACES.Close, { ...command, identity });
    case "copyToSpace":
      return connection.call(SPACES.Copy, toCopyRequest(command));
    case "openSpace":
      return connection.call(SPACES.Open, { ...command, identity });
    default:
      return assertNever(command);
  }
}
