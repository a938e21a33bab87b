// oxlint-disable-next-line import/no-unassigned-import -- it must run before any library
import "./state-machine/rows/at-import.ts";

export {
  ApplicationError,
  type ClientSession,
  type CommandOptions,
  type CommandOutcome,
  connect,
  type ConnectOptions,
  type ConnectTls,
  createClient,
  type QueryOptions,
  type RaftClient,
  RaftClientError,
  type Received,
  type RequestLimits,
  type StateMachineClient,
  type WatchingClient,
} from "./client/index.ts";
export {
  type DefaultNodeDependencies,
  defaultNodeDependencies,
} from "./core/default-dependencies.ts";
export {
  type ProposalDropReason,
  RaftError,
  type RaftErrorCode,
  type RaftErrorDetail,
} from "./core/errors.ts";
export {
  type AddLearnerRequest,
  type AddPeerRequest,
  type CallOptions,
  DEFAULT_RAFT_NODE_OPTIONS,
  type IncomingSnapshot,
  initialClusterState,
  type Leadership,
  type MembershipCall,
  type NodeStatus,
  type ProposalResult,
  RaftNode,
  type RaftNodeDependencies,
  type RaftNodeLimits,
  type RaftNodeOptions,
  type RemovePeerRequest,
  type RequestOptions,
  type Serving,
  type StateHash,
  type TransferLeadershipRequest,
} from "./node.ts";
export {
  type ConfChange,
  type ConfChangeRequest,
  type ConfChangeSingle,
  type ConfChangeTransition,
  type ConfChangeType,
  type ConfChangeV2,
  type ConfState,
  type EntriesResult,
  type Entry,
  type EntryId,
  type EntryType,
  type HardState,
  type InitialState,
  type LogIndex,
  type LogReadFailure,
  type Message,
  type MessageOf,
  type MessageType,
  type NodeId,
  type ProgressStatus,
  type RaftConfig,
  type RaftStorage,
  type RoleName,
  type Snapshot,
  type SnapshotMetadata,
  type Term,
  type TermResult,
} from "./raft/index.ts";
export {
  listenForPeers,
  type ListenOptions,
  type PeerNetwork,
} from "./process/member/listen-for-peers.ts";
export { Member } from "./process/member/member.ts";
export { type MemberEndedCode, MemberEndedError } from "./process/member/member-ended-error.ts";
export type { MemberOptions } from "./process/member/member-options.ts";
export type { MemberStatus } from "./process/member/member-status.ts";
export { startMember } from "./process/member/start-member.ts";
export { ConfigurationError } from "./process/process-outcome.ts";
export {
  type StateMachineErrorCode,
  type StateMachineErrorDetail,
  StateMachineError,
} from "./state-machine/errors.ts";
export { defineStateMachine, since, validated } from "./state-machine/definition/define.ts";
export type { Item, Page, PageOptions } from "./state-machine/definition/page.ts";
export type { Index, IndexBounds } from "./state-machine/definition/table-index.ts";
export { defineTable, type IndexedTable, type Table } from "./state-machine/definition/table.ts";
export { defineTimer } from "./state-machine/definition/timer.ts";
export type {
  Context,
  ReadContext,
  StandardSchema,
  StateMachineDefinition,
  Timer,
  Timers,
} from "./state-machine/definition/types.ts";
export { HeldChunks } from "./state-machine/held-chunks.ts";
export type { KvStateMachineOptions } from "./state-machine/kv/kv-options.ts";
export { KvStateMachine } from "./state-machine/kv/kv-state-machine.ts";
export type {
  CommandContext,
  Log,
  QueryContext,
  ReadableRows,
  RowBounds,
  RowRules,
  Rows,
  RowTimers,
  StampedContext,
  StampedRowRules,
} from "./state-machine/rows/types.ts";
export {
  decodeOpenResult,
  encodeOpenSession,
  encodePlainProposal,
  encodeSessionProposal,
  type SessionRequest,
} from "./state-machine/sessions/session-envelope.ts";
export { hideSessionRows } from "./state-machine/sessions/session-rows.ts";
export { SessionStateMachine } from "./state-machine/sessions/session-state-machine.ts";
export type { SessionLimits } from "./state-machine/sessions/session-table.ts";
export type {
  Command,
  CommandRejection,
  CommandResult,
  CreateStateMachine,
  ProposalRefusal,
  RulesVersions,
  SnapshotOptions,
  Stamp,
  StateBatch,
  VersionRange,
  StateMachine,
  StateMachineCore,
  StateStage,
  StateStore,
} from "./state-machine/types.ts";
export {
  MemoryStorage,
  type MemoryStorageDependencies,
  type MemoryStorageOptions,
} from "./storage/memory/memory-storage.ts";
export {
  DEFAULT_ROCKSDB_STORAGE_OPTIONS,
  type RocksDbStorageDependencies,
  type RocksDbStorageOptions,
} from "./storage/rocksdb-options.ts";
export { RocksDbStorage } from "./storage/rocksdb-storage.ts";
export {
  type ApplyOperations,
  EMPTY_MEMBER_BOOK,
  type IdentityAssignment,
  type LogSizesView,
  type MemberAddress,
  type MemberBook,
  type PersistOperations,
  type StagedSnapshot,
  type StagedState,
  type Storage,
  StorageError,
  type StorageErrorCode,
  type StorageErrorDetail,
  type StoreIdentity,
} from "./storage/types.ts";
export {
  MemoryNetwork,
  type MemoryNetworkDependencies,
  type MemoryNetworkOptions,
  MemoryTransport,
} from "./transport/memory-transport.ts";
export {
  type PeerAddress,
  type PeerIdentity,
  type PeerMessage,
  SNAPSHOT_CHUNK_BYTES_MAX,
  type SnapshotTransfer,
  type Transport,
  type TransportReceiver,
} from "./transport/types.ts";
export { type Clock, SystemClock } from "./utils/clock.ts";
export type { KeyValue, KeyValueView, KeyValueWrite, ScanRange } from "./model/key-value.ts";
export { ListenError } from "./utils/listen.ts";
export { createLogger, type Logger, type LogLevel } from "./utils/logger.ts";
export { NodeMetrics, type ProposalOutcome } from "./core/node-metrics.ts";
