import type { AdminTokens } from "../../api/admin-token.ts";
import type { MemberAuth } from "../../api/auth/member-auth.ts";
import type { snapshotFile } from "../../api/maintenance/snapshot-file.ts";
import type { RunningNode } from "../../api/node-access.ts";
import type { ApplyWatch } from "../../core/apply-watch.ts";
import type { RaftNodeDependencies } from "../../core/node-dependencies.ts";
import { FORMAT_VERSION_FIRST } from "../../model/format-versions.ts";
import type { HoldPolicy } from "../../model/history-holds.ts";
import type { RaftNode } from "../../node.ts";
import type { HistoryBounds } from "../../state-machine/kv/history-window.ts";
import type { ValueRepairs } from "../../state-machine/kv/kv-state-machine.ts";
import type { SessionMetrics } from "../../state-machine/sessions/session-metrics.ts";
import type { RulesVersions, StateMachine, StateStore } from "../../state-machine/types.ts";
import type { Storage } from "../../storage/types.ts";
import type { OutgoingSecurity } from "../../tls/secure-socket.ts";
import type { GrpcTransport } from "../../transport/grpc-transport.ts";
import type { Clock } from "../../utils/clock.ts";
import type { Logger } from "../../utils/logger.ts";
import type { NodeHolds } from "../holds/node-holds.ts";
import type { MachineCallMetrics } from "../hosting/call-metrics.ts";
import type { MachineObserver } from "../hosting/machine-observer.ts";
import type { RulesLimit } from "../hosting/rules-choice.ts";
import type { RaisedNumber } from "../identity/recover-storage.ts";
import type { RestoreCheck } from "../identity/restored-start.ts";
import type { CheckedMachine } from "../integrity/integrity.ts";
import type { MemoryPlan } from "../memory/memory-plan.ts";
import type { NodeProcessOptions } from "../options.ts";

/**
 * Everything in which a member with the key-value store differs from one with a custom state
 * machine. A process chooses its kind once, with `kindOf`, and never asks which one it has.
 *
 *     MachineKind --create--> CreatedMachine --start--> HostedMachine
 *     (no cluster yet)        (no Raft node yet)
 */
export interface MachineKind extends RestoreCheck {
  /** The services of the etcd API use this to refuse the calls that they cannot serve. */
  readonly hasKeys: boolean;
  readonly hasValueFiles: boolean;
  /**
   * The newest format that this kind uses. Unless its owner has set a lower limit, a new or
   * restored cluster begins with it, and an older one switches to it after the downgrade window.
   */
  readonly baseFormatVersion: number;
  readonly raised: RaisedNumber;
  /**
   * Loads what the state machine needs, so that a mistake shows before the member has a cluster.
   */
  load(): Promise<void>;
  /** Creates what names a command that stops the process, if the machine can have such commands. */
  watchCommands(
    options: NodeProcessOptions,
    parts: { readonly storage: Storage; readonly token: () => string; readonly logger: Logger },
  ): Promise<ApplyWatch | undefined>;
  /** Returns undefined if the state machine keeps the users and their mode in its own state. */
  createMemberAuth(
    options: NodeProcessOptions,
    parts: { readonly adminToken: AdminTokens; readonly logger: Logger },
  ): MemberAuth | undefined;
  /**
   * Creates the state machine, and finishes a restore or a recovery that was waiting for it.
   *
   * @throws ConfigurationError if a module cannot be used, and whatever the machine throws while it
   * reads its rows or the log.
   */
  create(options: AssignedOptions, dependencies: MachineDependencies): Promise<CreatedMachine>;
  /** Passes the state of a member that does not run to `save`. */
  snapshot<T>(
    from: StoppedState,
    save: (pieces: AsyncIterable<Uint8Array>) => Promise<T>,
  ): Promise<T>;
}

export type AssignedOptions = NodeProcessOptions & {
  readonly identity: { readonly nodeId: number; readonly clusterId: string };
};

export interface MachineDependencies {
  readonly storage: Storage;
  readonly memory: MemoryPlan;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly sessionMetrics: SessionMetrics;
  readonly callMetrics: MachineCallMetrics;
  /** How much history of the key-value store is kept. */
  readonly historyBounds: () => HistoryBounds;
  readonly holdPolicy: () => HoldPolicy;
  readonly rulesLimit?: (() => RulesLimit) | undefined;
  /** Returns true while the member waits for the operator to admit its clients. */
  readonly areClientsBarred?: () => boolean;
  /** The `authorization` header for calls to peers. */
  readonly authorization: () => string;
  /** Whether calls to peers use TLS. */
  readonly security: () => OutgoingSecurity;
  readonly applyWatch?: ApplyWatch | undefined;
  /**
   * Repairs damaged stored values with copies from other members. It is null if the store has no
   * values that can be damaged.
   */
  readonly repairs: ValueRepairs | null;
  /** Called when a read of the store has failed for a reason that no repair can remove. */
  readonly failed: (error: unknown) => void;
}

/** What the transport and the Raft node are created from. */
export interface CreatedMachine {
  /** It is wrapped in the layer of client sessions, unless it keeps its own store. */
  readonly stateMachine: StateMachine;
  /** The versions of the user's code, or null if that code is not versioned. */
  readonly rulesVersions: RulesVersions | null;
  readonly guards: Pick<RaftNodeDependencies, "applyWatch" | "whyUntrusted" | "prepareProposal">;
  /** Begins the periodic work that the machine needs beside its node. */
  start(parts: {
    readonly node: RaftNode;
    readonly transport: GrpcTransport;
  }): Promise<HostedMachine>;
}

/** A state machine with its node. Disposing of it ends its periodic work. */
export interface HostedMachine extends CheckedMachine, Disposable {
  readonly served: Omit<RunningNode, "node">;
  /** The parts that the metrics and the admin port report on, as far as this kind has them. */
  readonly shown: { readonly holds?: NodeHolds; readonly observer?: MachineObserver };
  /** Begins the work that may only be done while the Raft node runs. */
  whileRunning(): Disposable | undefined;
}

export interface StoppedState {
  readonly store: StateStore;
  readonly header: Pick<
    Parameters<typeof snapshotFile>[0],
    "program" | "clusterId" | "formatVersion"
  >;
  readonly signal: AbortSignal;
}

export function formatUsedBy(storage: Pick<Storage, "memberBook">): number {
  return storage.memberBook().formatVersion ?? FORMAT_VERSION_FIRST;
}
