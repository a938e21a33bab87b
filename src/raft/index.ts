export {
  ConfChangeDecodeError,
  decodeConfChange,
  encodeConfChange,
} from "./conf-change-codec.ts";
export { whyNotValidRaftConfig, DEFAULT_RAFT_CONFIG, type RaftConfig } from "./config.ts";
export type { RaftDependencies, RaftLogger } from "./dependencies.ts";
export { DivergedError, type Divergence } from "./divergence.ts";
export type { Message, MessageOf, MessageType } from "./message.ts";
export type { ProgressStatus, Shortfall } from "./progress.ts";
export { hasQuorum } from "./quorum.ts";
export { type Proposal, RawNode } from "./raw-node.ts";
export type {
  AppendReady,
  LightReady,
  ReadState,
  Ready,
  RoleName,
  SoftState,
} from "./ready.ts";
export type {
  DropReason,
  ProposeResult,
  StepResult,
} from "./results.ts";
export type { RaftStatus } from "./status.ts";
export type {
  EntriesResult,
  InitialState,
  LogReadFailure,
  RaftStorage,
  TermResult,
} from "./storage.ts";
export {
  checkSafeInteger,
  type ConfChange,
  type ConfChangeRequest,
  type ConfChangeSingle,
  type ConfChangeTransition,
  type ConfChangeType,
  type ConfChangeV2,
  type ConfState,
  EMPTY_BYTES,
  EMPTY_CONF_STATE,
  type Entry,
  type EntryId,
  type EntryType,
  type HardState,
  INITIAL_HARD_STATE,
  type LogIndex,
  type NodeId,
  type Snapshot,
  type SnapshotMetadata,
  type Term,
} from "./types.ts";
