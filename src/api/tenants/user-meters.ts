import type { FairBudgetDependencies } from "../../fairness/fair-budget.ts";
import { CLUSTER_PARTY, createParty, GUESTS, type Party } from "../../fairness/party.ts";
import type { ConnectionCounts } from "../../grpc/connection-shares.ts";
import type { WriteResponse } from "../../grpc/rpc.ts";
import { RPC_CODE, RpcError } from "../../grpc/rpc-error.ts";
import type { AuthState } from "../../state-machine/kv/auth/auth-state.ts";
import { NO_LIMITS, type UserLimits } from "../../state-machine/kv/commands/managed-change.ts";
import type { KvStateMachine } from "../../state-machine/kv/kv-state-machine.ts";
import type { Caller } from "../../model/caller.ts";
import { DeadlineTimers } from "../../utils/deadline.ts";
import { CallLimit, type CallLimitDependencies } from "./call-limit.ts";
import { RecentRenewals } from "./recent-renewals.ts";
import { isShared, UserWork, WorkShares } from "./work-share.ts";

/**
 * How many more streams than watches a user may have open. The extra streams are for leases and
 * locks, and for watches that will be refused.
 */
const OTHER_STREAMS_MAX = 500;

/** What a limit or a shared budget has done to a call. */
export type HeldBack = "delayed" | "refused";

interface UserMeterDependencies extends CallLimitDependencies {
  readonly shares: WorkShares;
}

/** Tracks one user's calls, watches and streams at this member, together with the user's limits. */
export class UserMeter {
  readonly party: Party;
  readonly calls: CallLimit;
  readonly work: UserWork;
  readonly renewals: RecentRenewals;
  watches = 0;
  readonly refusals: { storage: number; watches: number } = { storage: 0, watches: 0 };
  readonly heldBack: Record<HeldBack, number> = { delayed: 0, refused: 0 };
  #limits = NO_LIMITS;
  #streams = 0;
  #renewalStreams = 0;

  constructor(name: string, dependencies: UserMeterDependencies) {
    this.party = createParty("user", `user ${JSON.stringify(name)}`);
    this.calls = new CallLimit(dependencies);
    this.work = new UserWork(this.party, dependencies.shares);
    this.renewals = new RecentRenewals(dependencies);
  }

  get limits(): UserLimits {
    return this.#limits;
  }

  noteHeldBack(how: HeldBack): void {
    this.heldBack[how] += 1;
  }

  /** Charges the bytes of a response against both the user's rate limit and its share. */
  chargeResponse(bytes: number): void {
    this.calls.charge(bytes);
    this.work.chargeBytes(bytes);
  }

  /** Charges the responses of a `writingMethod`, which do not pass through the pipeline. */
  chargeWrites(write: WriteResponse): WriteResponse {
    return (response) => {
      this.chargeResponse(response.byteLength);
      return write(response);
    };
  }

  setLimits(limits: UserLimits): void {
    this.#limits = limits;
    this.calls.setRate(limits.callsPerSecond);
  }

  /**
   * Returns why the user may not open another watch, or null if it may. A refusal is counted in
   * `refusals`.
   */
  whyNotWatch(): string | null {
    const max = this.#limits.watches;
    if (max === 0 || this.watches < max) {
      return null;
    }
    this.refusals.watches += 1;
    this.noteHeldBack("refused");
    return `etcdserver: too many watches: this user may have ${max} at each member`;
  }

  /**
   * Counts an open stream until the result is disposed of. Streams are limited because each takes
   * memory, even without a watch. Only other keep-alive streams can keep out a keep-alive stream,
   * so that a client that leaks watches does not make the user lose its leases.
   *
   * @throws RpcError RESOURCE_EXHAUSTED
   */
  openStream({ isRenewal }: { readonly isRenewal: boolean }): Disposable {
    const max = this.#limits.watches + OTHER_STREAMS_MAX;
    if (this.#limits.watches > 0 && (isRenewal ? this.#renewalStreams : this.#streams) >= max) {
      this.refusals.watches += 1;
      const sentence = `etcdserver: too many streams: this user may have ${max} at each member`;
      throw new RpcError(RPC_CODE.RESOURCE_EXHAUSTED, sentence);
    }
    this.#streams += 1;
    this.#renewalStreams += Number(isRenewal);
    return {
      [Symbol.dispose]: () => {
        this.#streams -= 1;
        this.#renewalStreams -= Number(isRenewal);
      },
    };
  }
}

export interface UserMetersDependencies {
  /** Returns the key-value state machine, or null while this node does not run one. */
  readonly machine: () => Pick<
    KvStateMachine,
    "auth" | "storedBytes" | "storedKeys" | "valueBytes"
  > | null;
  readonly fairness: FairBudgetDependencies;
}

export interface UserReading {
  readonly name: string;
  readonly meter: UserMeter;
  /**
   * The bytes that the user stores, or null unless the user is a tenant whose bytes are counted.
   */
  readonly storedBytes: number | null;
  readonly keys: number | null;
  readonly connections: number;
}

/**
 * Holds the usage counters and limits (`UserMeter`) of each user that has called this member or
 * appears in its metrics.
 */
export class UserMeters {
  /** The client port replaces these counts with its own whenever it opens. */
  connections: ConnectionCounts = { all: () => 0, of: () => 0 };
  readonly #dependencies: UserMetersDependencies & UserMeterDependencies;
  readonly #meters = new Map<string, UserMeter>();
  /**
   * The users and roles as they were when each user's limits were last copied from them. A
   * different object means that the limits must be copied again.
   */
  #state: AuthState | null = null;

  constructor(dependencies: UserMetersDependencies) {
    const { fairness } = dependencies;
    const timers = new DeadlineTimers({ stepMs: 20 }, fairness);
    const hasSeveralUsers = (): boolean => this.#state !== null && isShared(this.#state);
    const shares = new WorkShares({ fairness, hasSeveralUsers });
    this.#dependencies = { ...dependencies, clock: fairness.clock, timers, shares };
  }

  /**
   * Returns the caller's usage counters and limits, or null if the caller is not an existing user.
   */
  of(caller: Caller | null): UserMeter | null {
    if (caller?.kind !== "user") {
      return null;
    }
    const state = this.#follow();
    return state?.users.has(caller.name) === true ? this.#meterOf(caller.name, state) : null;
  }

  /**
   * Returns on whose account the caller uses shared budgets, or null if each of its connections is
   * a party of its own because the cluster does not require a login.
   */
  partyOf(caller: Caller | null): Party | null {
    if (caller === null || (caller.kind === "anonymous" && this.#follow()?.mode !== "Require")) {
      return null;
    }
    // A custom state machine has no users, and its named callers must not count as guests.
    if (caller.kind === "user" && this.#follow() === null) {
      return null;
    }
    return caller.kind === "cluster" ? CLUSTER_PARTY : (this.of(caller)?.party ?? GUESTS);
  }

  /**
   * Returns the current usage of all users that the Kubernetes operator manages, and of other users
   * that have a limit.
   */
  read(): readonly UserReading[] {
    const state = this.#follow();
    const machine = this.#dependencies.machine();
    if (state === null || machine === null) {
      return [];
    }
    return [...state.users].flatMap(([name, { managed }]) => {
      const { watches, callsPerSecond } = state.limitsOf(name);
      if (managed === undefined && watches + callsPerSecond === 0) {
        return [];
      }
      const tenant = state.tenantOf(name);
      const storedBytes = tenant === null ? null : machine.storedBytes(tenant.prefix);
      const keys = tenant === null ? null : machine.storedKeys(tenant.prefix);
      const meter = this.#meterOf(name, state);
      return [{ name, meter, storedBytes, keys, connections: this.connections.of(meter.party) }];
    });
  }

  /** Returns the size of a stored key's value, by which the cost of returning it is foreseen. */
  valueBytes(key: Uint8Array): number {
    return this.#dependencies.machine()?.valueBytes(key) ?? 0;
  }

  /** Returns the meters of all users that have called this member, by name. */
  all(): ReadonlyMap<string, UserMeter> {
    this.#follow();
    return this.#meters;
  }

  #meterOf(name: string, state: AuthState): UserMeter {
    let meter = this.#meters.get(name);
    if (meter === undefined) {
      meter = new UserMeter(name, this.#dependencies);
      meter.setLimits(state.limitsOf(name));
      this.#meters.set(name, meter);
    }
    return meter;
  }

  #follow(): AuthState | null {
    const state = this.#dependencies.machine()?.auth.state ?? null;
    if (state !== null && state !== this.#state) {
      this.#state = state;
      for (const [name, meter] of this.#meters) {
        if (state.users.has(name)) {
          meter.setLimits(state.limitsOf(name));
        } else {
          this.#meters.delete(name);
        }
      }
    }
    return state;
  }
}
