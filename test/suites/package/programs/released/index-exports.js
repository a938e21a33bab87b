/**
 * What release 0.6.0 exports in addition to the names of the earlier releases.
 *
 * @import * as raft from "raftcluster"
 * @import * as define from "raftcluster/define"
 * @import * as testing from "raftcluster/testing"
 * @typedef {[
 *   raft.Log, raft.Page<string>, raft.PageOptions,
 *   define.Context, define.Log, define.Page<string>, define.PageOptions, define.ReadableRows,
 *   define.ReadContext, define.RowBounds, define.Rows, define.StandardSchema,
 *   define.StateMachineDefinition, define.Table<string>, define.Timer<string>, define.Timers,
 *   testing.LogLine, testing.TestLimits
 * ]} Types
 */

export {
  ApplicationError,
  defineStateMachine,
  defineTable,
  defineTimer,
  since,
  validated,
} from "raftcluster/define";
