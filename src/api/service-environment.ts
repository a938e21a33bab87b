import type { RpcService } from "../grpc/rpc.ts";
import type { Clock } from "../utils/clock.ts";
import type { AdminToken } from "./admin-token.ts";
import type { AnonymousCalls } from "./auth/auth-status.ts";
import type { EtcdRelease } from "./etcd-version.ts";
import type { IntegrityPort } from "./integrity/integrity-port.ts";
import type { NodeAccess } from "./node-access.ts";
import type { ProcessControl } from "./process-control.ts";
import type { RangeBudget } from "./limits/range-budget.ts";
import type { UserMeters } from "./tenants/user-meters.ts";
import type { WatchHubs } from "./watch/watch-hubs.ts";

/** What the process gives to every service. */
export interface ServiceEnvironment extends NodeAccess {
  readonly control: ProcessControl;
  readonly integrity: IntegrityPort;
  readonly clock: Clock;
  readonly adminToken: Pick<AdminToken, "accepts" | "authorization">;
  /** The program's. */
  readonly version: string;
  /** False if the cluster runs a state machine of its user. */
  readonly isKv: boolean;
  /** Null if the option is not set. */
  readonly advertisePeerAddress: string | null;
  readonly requestTimeoutMs: number;
  readonly requestBytesMax: number;
  readonly streamProposalsMax: number;
  /** For reads of a single key, so that they do not wait for lists. */
  readonly keyBudget: RangeBudget;
  readonly rangeBudget: RangeBudget;
  /** For ranges that are read while they are sent, so that short lists do not wait for them. */
  readonly longRangeBudget: RangeBudget;
  /** The largest answer with the value of a single key. */
  readonly keyAnswerBytesMax: number;
  /** The memory that one range may take while it is read. */
  readonly rangeReadBytesMax: number;
  readonly watchHubs: WatchHubs;
  readonly anonymousCalls: AnonymousCalls;
  readonly meters: Pick<UserMeters, "of">;
  /** The release of etcd that all members follow now. */
  etcdRelease(): EtcdRelease;
}

/**
 * Says which port serves a service and how to create the service. Each `services/*-service.ts`
 * exports one as `registration`, which must be listed in `services/services.ts`.
 */
export interface ServiceRegistration {
  readonly port: "client" | "admin" | "peer";
  /**
   * A service of etcd: served only with the default state machine, and it refuses clients that
   * require a leader while none is known.
   */
  readonly isEtcd?: true;
  /** Also served by the admin port, for the state of a member that was withdrawn from service. */
  readonly readsWithdrawn?: true;
  readonly create: (environment: ServiceEnvironment) => RpcService;
}
