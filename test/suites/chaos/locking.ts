import { setTimeout as sleep } from "node:timers/promises";
import { etcdserverpb, v3electionpb, v3lockpb } from "../../../src/gen/proto.js";
import type { LockAttempt } from "./lock-check.ts";
import { type ClientDependencies, RoamingClient } from "./roaming-client.ts";

const CLIENTS_OF_LOCK = 3;
/** The leasing clients count their ids from 1. */
const FIRST_LEASE = 1_000_000_000;
const TTL_S = 3;
/** A call may wait for longer than its lease lives. */
const REQUEST_TIMEOUT_MS = 5000;
const HOLD_MS_MAX = 200;
const RETRY_MS = 100;
/** One holder in this many never releases its lock, as if it had crashed. */
const CRASHES_ONE_IN = 30;

interface Call {
  readonly path: string;
  readonly request: Uint8Array;
}

/** Lock and Campaign make the same promise with different messages. */
interface LockService {
  readonly name: string;
  readonly acquire: (name: Buffer, lease: number) => Call;
  readonly readGrant: (response: Buffer) => { readonly revision: number; readonly release: Call };
}

const SERVICES: readonly LockService[] = [
  {
    name: "lock",
    acquire: (name, lease) => ({
      path: "/v3lockpb.Lock/Lock",
      request: v3lockpb.LockRequest.encode({ name, lease }).finish(),
    }),
    readGrant: (response) => {
      const { header, key } = v3lockpb.LockResponse.decode(response);
      const request = v3lockpb.UnlockRequest.encode({ key }).finish();
      return {
        revision: header?.revision ?? 0,
        release: { path: "/v3lockpb.Lock/Unlock", request },
      };
    },
  },
  {
    name: "election",
    acquire: (name, lease) => ({
      path: "/v3electionpb.Election/Campaign",
      request: v3electionpb.CampaignRequest.encode({ name, lease }).finish(),
    }),
    readGrant: (response) => {
      const { header, leader = null } = v3electionpb.CampaignResponse.decode(response);
      const request = v3electionpb.ResignRequest.encode({ leader }).finish();
      return {
        revision: header?.revision ?? 0,
        release: { path: "/v3electionpb.Election/Resign", request },
      };
    },
  },
];

type Attempt = { -readonly [Field in keyof LockAttempt]: LockAttempt[Field] };

export interface LockResult {
  readonly attempts: number;
  readonly granted: number;
  /** The number of calls whose lease was revoked before they were granted. */
  readonly revokedFirst: number;
}

/**
 * Clients that compete for a lock and for an election. Some lose their lease before or during
 * their call, and some never release what they hold.
 */
export class LockingClients {
  readonly #dependencies: ClientDependencies;
  readonly #attempts: Attempt[] = [];
  #nextLease = FIRST_LEASE;
  #isStopped = false;

  constructor(dependencies: ClientDependencies) {
    this.#dependencies = dependencies;
  }

  get attempts(): readonly LockAttempt[] {
    return this.#attempts;
  }

  get result(): LockResult {
    const attempts = this.#attempts;
    return {
      attempts: attempts.length,
      granted: attempts.filter(({ grant }) => grant !== null).length,
      revokedFirst: attempts.filter(
        ({ grant, revokedRevision }) => grant === null && revokedRevision < Infinity,
      ).length,
    };
  }

  /** Resolves after `stop`, once every client has finished its attempt. */
  async run(): Promise<void> {
    await Promise.all(
      SERVICES.flatMap((service) =>
        Array.from({ length: CLIENTS_OF_LOCK }, () => this.#runClient(service)),
      ),
    );
  }

  stop(): void {
    this.#isStopped = true;
  }

  async #runClient(service: LockService): Promise<void> {
    const options = { timeoutMs: REQUEST_TIMEOUT_MS };
    // The lease has a connection of its own, which often leads to another member.
    const locks = new RoamingClient(options, this.#dependencies);
    const leases = new RoamingClient(options, this.#dependencies);
    while (!this.#isStopped) {
      const attempt = await this.#grantLease(service.name, leases);
      if (attempt !== null) {
        this.#attempts.push(attempt);
        await this.#compete(attempt, { service, locks, leases });
      }
      await sleep(this.#dependencies.random(RETRY_MS));
    }
    locks.close();
    leases.close();
  }

  async #compete(
    attempt: Attempt,
    parts: {
      readonly service: LockService;
      readonly locks: RoamingClient;
      readonly leases: RoamingClient;
    },
  ): Promise<void> {
    const { service, locks, leases } = parts;
    const { random } = this.#dependencies;
    const acquire = async (): Promise<Call | null> => {
      const { path, request } = service.acquire(Buffer.from(attempt.name), attempt.lease);
      attempt.sentMs = performance.now();
      const answer = await locks.ask(path, request);
      if (answer.kind !== "answered") {
        return null;
      }
      const { revision, release } = service.readGrant(answer.message);
      attempt.grant = { answeredMs: performance.now(), revision };
      return release;
    };
    const plan = random(10);
    if (plan === 0) {
      await this.#revoke(attempt, leases);
      await acquire();
      return;
    }
    if (plan <= 3) {
      const revoking = sleep(random(HOLD_MS_MAX)).then(() => this.#revoke(attempt, leases));
      await Promise.all([acquire(), revoking]);
      return;
    }
    const release = await acquire();
    if (release !== null) {
      await this.#renew(attempt, leases);
      await sleep(random(HOLD_MS_MAX));
      if (random(CRASHES_ONE_IN) === 0) {
        return;
      }
      attempt.releasedMs = performance.now();
      await locks.ask(release.path, release.request);
    }
    await this.#revoke(attempt, leases);
  }

  async #grantLease(name: string, client: RoamingClient): Promise<Attempt | null> {
    const lease = this.#nextLease++;
    const sentMs = performance.now();
    const request = etcdserverpb.LeaseGrantRequest.encode({ ID: lease, TTL: TTL_S }).finish();
    const answer = await client.ask("/etcdserverpb.Lease/LeaseGrant", request);
    if (answer.kind !== "answered") {
      return null;
    }
    return {
      name,
      lease,
      sentMs: Infinity,
      grant: null,
      promisedUntilMs: sentMs + TTL_S * 1000,
      releasedMs: Infinity,
      goneMs: Infinity,
      revokedRevision: Infinity,
    };
  }

  async #renew(attempt: Attempt, client: RoamingClient): Promise<void> {
    const sentMs = performance.now();
    const request = etcdserverpb.LeaseKeepAliveRequest.encode({ ID: attempt.lease }).finish();
    const answer = await client.ask("/etcdserverpb.Lease/LeaseKeepAlive", request);
    if (answer.kind !== "answered") {
      return;
    }
    const { TTL } = etcdserverpb.LeaseKeepAliveResponse.decode(answer.message);
    if (TTL > 0) {
      attempt.promisedUntilMs = sentMs + TTL * 1000;
    }
  }

  async #revoke(attempt: Attempt, client: RoamingClient): Promise<void> {
    attempt.releasedMs = Math.min(attempt.releasedMs, performance.now());
    const request = etcdserverpb.LeaseRevokeRequest.encode({ ID: attempt.lease }).finish();
    const answer = await client.ask("/etcdserverpb.Lease/LeaseRevoke", request);
    if (answer.kind === "answered") {
      const { header } = etcdserverpb.LeaseRevokeResponse.decode(answer.message);
      attempt.goneMs = performance.now();
      attempt.revokedRevision = header?.revision ?? Infinity;
    }
  }
}
