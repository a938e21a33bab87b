/**
 * What releases 0.2.0 to 0.4.0 export in addition to the names in exports.js.
 *
 * @import * as raft from "raftcluster"
 * @typedef {[
 *   raft.ClientSession, raft.CommandContext, raft.CommandOutcome, raft.ConnectOptions,
 *   raft.ConnectTls, raft.MemberOptions, raft.RaftClient, raft.ReadableRows, raft.RequestLimits,
 *   raft.RowBounds, raft.RowRules, raft.Rows, raft.RulesVersions, raft.SnapshotOptions,
 *   raft.StateMachineCore
 * ]} Types
 */

export { Member, RaftClientError, connect, rowStateMachine, startMember } from "raftcluster";
