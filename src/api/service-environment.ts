import type { FairBudget, FairBudgetDependencies } from "../fairness/fair-budget.ts";
import type { RpcService } from "../grpc/rpc.ts";
import type { Clock } from "../utils/clock.ts";
import type { AdminTokens } from "./admin-token.ts";
import type { AnonymousCalls } from "./auth/auth-status.ts";
import type { Callers } from "./auth/callers.ts";
import type { MemberAuth } from "./auth/member-auth.ts";
import type { Tokens } from "./auth/tokens.ts";
import type { IntegrityPort } from "./integrity/integrity-port.ts";
import type { MachinePort } from "./integrity/machine-port.ts";
import type { NodeAccess } from "./node-access.ts";
import type { ProcessControl } from "./process-control.ts";
import type { MetricsIds } from "./tenants/metrics-ids.ts";
import type { UserMeters } from "./tenants/user-meters.ts";
import type { Activity } from "./usage/activity.ts";
import type { WatchHubs } from "./watch/watch-hubs.ts";

/** What the peer port needs of a member that finds its cluster by asking its peers. */
export interface FounderPort {
  /** The sorted addresses with which the member would found a cluster, including its own. */
  readonly founders: readonly string[];
  /** The cluster id in the member's options, or null if they have none. */
  readonly clusterId: string | null;
  /** True if the volume was filled from a backup, and belonged to no cluster at the start. */
  readonly isRestored: boolean;
  /** Is called whenever a member of any cluster opens a stream of messages to this one. */
  noteDial(): void;
}

/**
 * The settings and shared objects that the node's process passes to every gRPC service when it
 * creates the service.
 */
export interface ServiceEnvironment extends NodeAccess {
  readonly control: ProcessControl;
  readonly integrity: IntegrityPort;
  /** Returns null with the key-value store, and while the node belongs to no cluster. */
  readonly customMachine: () => MachinePort | null;
  readonly clock: Clock;
  readonly adminToken: AdminTokens;
  readonly tokens: Pick<Tokens, "issue">;
  readonly callers: Pick<Callers, "identify">;
  /** Authenticates the clients of a custom state machine. The key-value store has none. */
  readonly memberAuth?: MemberAuth | undefined;
  /** The version of this program. */
  readonly version: string;
  /** True for the built-in key-value state machine, and false for a custom state machine. */
  readonly isKv: boolean;
  /** Only a member that `startMember` runs inside another program has this. */
  readonly founder?: FounderPort | undefined;
  /** The value of `--advertise-peer-address`, or null if that option is not set. */
  readonly advertisePeerAddress: string | null;
  readonly requestTimeoutMs: number;
  readonly requestBytesMax: number;
  readonly streamProposalsMax: number;
  /**
   * The memory budget for single-key reads. It is separate so that they do not wait for range
   * reads.
   */
  readonly keyBudget: FairBudget;
  readonly rangeBudget: FairBudget;
  /**
   * The memory budget for large range reads, which are read from the store while they are sent. It
   * is separate so that small range reads do not wait for large ones.
   */
  readonly longRangeBudget: FairBudget;
  /** The size of the largest response that holds the value of a single key. */
  readonly keyAnswerBytesMax: number;
  /** The memory that one key range may take while it is read. */
  readonly rangeReadBytesMax: number;
  readonly hubs: WatchHubs;
  readonly anonymousCalls: AnonymousCalls;
  readonly meters: Pick<UserMeters, "of" | "partyOf" | "valueBytes">;
  readonly metricsIds: MetricsIds;
  readonly activity: Pick<Activity, "measure">;
  /** What a service needs to create a `FairBudget` of its own. */
  readonly fairness: FairBudgetDependencies;
}

/**
 * Says which port serves a service and how to create the service. Each `services/*-service.ts`
 * exports one as `registration`, which must be listed in `services/services.ts`.
 */
export interface ServiceRegistration {
  readonly port: "client" | "admin" | "peer";
  /**
   * Marks a service that is served only with the key-value state machine, as etcd's services are.
   * While no leader is known, such a service refuses clients that require a leader.
   */
  readonly isEtcd?: true;
  /** Marks a service that is served only with a custom state machine. */
  readonly isCustom?: true;
  /**
   * Marks a service that the admin port serves too, so that a member's data can still be read after
   * the member has stopped serving clients, for example because it differs from the majority's.
   */
  readonly readsWithdrawn?: true;
  /** A service declares the parts of the environment that it needs, and is given all of it. */
  readonly create: (
    environment: ServiceEnvironment & { readonly access: NodeAccess },
  ) => RpcService;
}
