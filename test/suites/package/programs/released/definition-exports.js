/**
 * What release 0.5.0 exports in addition to the names in exports.js and later-exports.js.
 *
 * @import * as raft from "raftcluster"
 * @import * as client from "raftcluster/client"
 * @import * as testing from "raftcluster/testing"
 * @typedef {[
 *   raft.CallOptions, raft.CommandOptions, raft.Context, raft.Leadership, raft.PeerIdentity,
 *   raft.QueryContext, raft.QueryOptions, raft.ReadContext, raft.Received<string>, raft.RowTimers,
 *   raft.Serving, raft.Stamp, raft.StampedContext, raft.StampedRowRules, raft.StandardSchema,
 *   raft.StateMachineClient<raft.StateMachineDefinition>, raft.Table<string>, raft.Timer<string>,
 *   raft.Timers, raft.WatchingClient,
 *   client.ClientSession, client.CommandOptions, client.CommandOutcome, client.ConnectOptions,
 *   client.ConnectTls, client.QueryOptions, client.RaftClient, client.Received<string>,
 *   client.RequestLimits, client.StateMachineClient<raft.StateMachineDefinition>,
 *   client.WatchingClient,
 *   testing.TestCluster<raft.StateMachineDefinition>, testing.TestClusterOptions
 * ]} Types
 */

export {
  ApplicationError,
  createClient,
  defineStateMachine,
  defineTable,
  defineTimer,
  since,
  validated,
} from "raftcluster";
export {
  ApplicationError as ApplicationErrorOfClient,
  RaftClientError,
  connect,
  createClient as createClientOfClient,
} from "raftcluster/client";
export { NondeterminismError, createTestCluster } from "raftcluster/testing";
