/** The entry point `raftcluster/client`. It loads no native code. */
export { ApplicationError } from "../state-machine/definition/wire.ts";
export { type CommandOutcome, RaftClientError } from "./client-error.ts";
export { connect, type ConnectOptions, type ConnectTls } from "./connect.ts";
export { createClient } from "./create-client.ts";
export type { CommandOptions, QueryOptions, Received, StateMachineClient } from "./typed-client.ts";
export type { ClientSession, RaftClient, RequestLimits, WatchingClient } from "./types.ts";
