import { setTimeout as sleep } from "node:timers/promises";
import { etcdserverpb } from "../../../src/gen/proto.js";
import { poll } from "../../support/poll.ts";
import type { GrpcAnswer } from "../../support/grpc-channel.ts";
import { pause } from "./faults.ts";
import type { LeaseHistory, LeaseRecord } from "./lease-check.ts";
import { type ClientDependencies, RoamingClient } from "./roaming-client.ts";
import type { Change, WriteLog } from "./write-log.ts";

const CLIENTS = 6;
/** The first of them keep every lease alive to the end. */
const KEEPERS = 2;
const KEYS_OF_LEASE = 3;
const TTL_S_MIN = 2;
const TTL_S_MAX = 4;
const REQUEST_TIMEOUT_MS = 2000;
const LOOK_MS = 250;
const RETRY_MS = 50;
/** How often the others keep a lease alive before they let it end. */
const RENEWALS = [0, 1, 5, 20];

const pb = etcdserverpb;
const NOT_FOUND = 5;

export interface LeasingDependencies extends ClientDependencies {
  readonly writes: WriteLog;
}

export interface LeaseResult {
  readonly granted: number;
  readonly renewals: number;
  readonly revoked: number;
  /** Seen to be gone, by themselves or revoked. */
  readonly gone: number;
}

class ClientLease implements LeaseHistory {
  readonly id: number;
  readonly ttlMs: number;
  readonly keys: number = KEYS_OF_LEASE;
  readonly records: LeaseRecord[] = [];

  constructor(id: number, ttlMs: number) {
    this.id = id;
    this.ttlMs = ttlMs;
  }

  /** The first of its keys, and the first key behind them all. */
  get range(): { readonly key: Buffer; readonly rangeEnd: Buffer } {
    return { key: Buffer.from(`lease-${this.id}-`), rangeEnd: Buffer.from(`lease-${this.id}.`) };
  }

  get isGone(): boolean {
    return this.records.some(({ kind }) => kind === "gone");
  }
}

/**
 * Clients that take leases with keys, keep some of them alive, revoke some, and let the others end.
 */
export class LeasingClients {
  readonly #dependencies: LeasingDependencies;
  readonly #leases = new Map<number, ClientLease>();
  readonly #lettingEnd = new AbortController();
  #untilMs = Infinity;

  constructor(dependencies: LeasingDependencies) {
    this.#dependencies = dependencies;
  }

  get histories(): readonly LeaseHistory[] {
    return [...this.#leases.values()];
  }

  get result(): LeaseResult {
    const count = (kind: LeaseRecord["kind"]): number =>
      this.histories.filter(({ records }) => records.some((record) => record.kind === kind)).length;
    const renewals = this.histories.flatMap(({ records }) =>
      records.filter(({ kind }) => kind === "renewed").slice(1),
    );
    return {
      granted: count("renewed"),
      renewals: renewals.length,
      revoked: count("revoked"),
      gone: count("gone"),
    };
  }

  /** Resolves after `finish` or `stop`. */
  async run(): Promise<void> {
    await Promise.all(Array.from({ length: CLIENTS }, (_, at) => this.#runClient(at < KEEPERS)));
  }

  /**
   * Nobody keeps a lease alive any more: resolves when there is none, or when the time is over. The
   * history then tells of those that are left.
   */
  async finish({ withinMs }: { readonly withinMs: number }): Promise<void> {
    this.#untilMs = performance.now() + withinMs;
    this.#lettingEnd.abort();
    const client = this.#connect();
    const isDone = async (): Promise<boolean> => {
      const sentMs = performance.now();
      const left = await this.#list(client);
      const isOver = sentMs > this.#untilMs;
      if (left?.ids.length === 0 || isOver) {
        for (const id of left?.ids ?? []) {
          const { revision } = left!;
          this.#leases.get(id)?.records.push({ kind: "alive", sentMs, revision });
        }
        return true;
      }
      return false;
    };
    // The time limit is `#untilMs`, because the check of the histories names the leases left.
    await poll("all leases end", isDone, { waitMs: Infinity, everyMs: LOOK_MS }).finally(() =>
      client.close(),
    );
  }

  stop(): void {
    this.#untilMs = 0;
    this.#lettingEnd.abort();
  }

  async #runClient(isKeeper: boolean): Promise<void> {
    const { random } = this.#dependencies;
    const client = this.#connect();
    while (!this.#lettingEnd.signal.aborted) {
      const ttlS = TTL_S_MIN + random(TTL_S_MAX - TTL_S_MIN + 1);
      // The client chooses the id: so it knows the lease also where the answer is lost.
      const lease = new ClientLease(this.#leases.size + 1, ttlS * 1000);
      this.#leases.set(lease.id, lease);
      if (await this.#grant(client, lease, ttlS)) {
        await this.#putKeys(client, lease);
        const renewals = isKeeper ? Infinity : (RENEWALS[random(RENEWALS.length)] ?? 0);
        await this.#keepAlive(client, { lease, renewals });
        await this.#untilGone(client, lease);
      } else {
        await sleep(LOOK_MS);
      }
    }
    client.close();
  }

  async #grant(client: RoamingClient, lease: ClientLease, ttlS: number): Promise<boolean> {
    const sentMs = performance.now();
    const request = pb.LeaseGrantRequest.encode({ ID: lease.id, TTL: ttlS }).finish();
    const answer = await client.ask("/etcdserverpb.Lease/LeaseGrant", request);
    if (answer.kind !== "answered") {
      this.#mayBeRenewed(lease);
      return false;
    }
    const ttlMs = pb.LeaseGrantResponse.decode(answer.message).TTL * 1000;
    lease.records.push({ kind: "renewed", sentMs, ttlMs });
    return true;
  }

  async #putKeys(client: RoamingClient, lease: ClientLease): Promise<void> {
    const changes: readonly Change[] = Array.from({ length: lease.keys }, (_, at) => ({
      key: `lease-${lease.id}-${at}`,
      value: `of ${lease.id}`,
    }));
    const request = pb.TxnRequest.encode({
      success: changes.map(({ key, value }) => ({
        requestPut: { key: Buffer.from(key), value: Buffer.from(value ?? ""), lease: lease.id },
      })),
    }).finish();
    const answer = await client.ask("/etcdserverpb.KV/Txn", request);
    if (answer.kind === "answered") {
      const revision = pb.TxnResponse.decode(answer.message).header?.revision ?? 0;
      this.#dependencies.writes.add({ revision, changes });
      lease.records.push({ kind: "keysPut", revision });
    } else if (answer.kind === "failed" && answer.code === NOT_FOUND) {
      this.#gone(lease, 0);
    }
  }

  /** At its end the lease has its time again, is revoked, or is gone. */
  async #keepAlive(
    client: RoamingClient,
    { lease, renewals }: { readonly lease: ClientLease; readonly renewals: number },
  ): Promise<void> {
    const { random } = this.#dependencies;
    const { signal } = this.#lettingEnd;
    let pauseMs = lease.ttlMs / 4;
    for (let done = 0; done < renewals && !lease.isGone;) {
      await pause(pauseMs, signal);
      if (signal.aborted) {
        return;
      }
      const isRenewed = await this.#renew(client, lease);
      if (isRenewed) {
        done += 1;
        await this.#readKeys(client, lease);
      }
      pauseMs = isRenewed ? lease.ttlMs / 4 : RETRY_MS;
    }
    if (renewals > 0 && random(3) === 0 && !lease.isGone) {
      lease.records.push({ kind: "revoked" });
      const request = pb.LeaseRevokeRequest.encode({ ID: lease.id }).finish();
      await client.ask("/etcdserverpb.Lease/LeaseRevoke", request);
    }
  }

  /** False where it is not known whether the lease has its time again. */
  async #renew(client: RoamingClient, lease: ClientLease): Promise<boolean> {
    const sentMs = performance.now();
    const request = pb.LeaseKeepAliveRequest.encode({ ID: lease.id }).finish();
    const answer = await client.ask("/etcdserverpb.Lease/LeaseKeepAlive", request);
    if (answer.kind !== "answered") {
      this.#mayBeRenewed(lease);
      return false;
    }
    const { TTL, header } = pb.LeaseKeepAliveResponse.decode(answer.message);
    if (TTL <= 0) {
      this.#gone(lease, header?.revision ?? 0);
    } else {
      lease.records.push({ kind: "renewed", sentMs, ttlMs: TTL * 1000 });
    }
    return true;
  }

  /** Looks until the lease is gone, and then whether its keys are. */
  async #untilGone(client: RoamingClient, lease: ClientLease): Promise<void> {
    while (!lease.isGone && performance.now() < this.#untilMs) {
      const sentMs = performance.now();
      const request = pb.LeaseTimeToLiveRequest.encode({ ID: lease.id }).finish();
      const answer = await client.ask("/etcdserverpb.Lease/LeaseTimeToLive", request);
      if (answer.kind === "answered") {
        const { TTL, header } = pb.LeaseTimeToLiveResponse.decode(answer.message);
        const revision = header?.revision ?? 0;
        if (TTL < 0) {
          this.#gone(lease, revision);
          break;
        }
        lease.records.push({ kind: "alive", sentMs, revision });
      }
      await sleep(LOOK_MS);
    }
    while (!(await this.#readKeys(client, lease)) && performance.now() < this.#untilMs) {
      await sleep(LOOK_MS);
    }
  }

  /** False where no member has answered. */
  async #readKeys(client: RoamingClient, lease: ClientLease): Promise<boolean> {
    const request = pb.RangeRequest.encode({ ...lease.range, keysOnly: true }).finish();
    const answer = await client.ask("/etcdserverpb.KV/Range", request);
    if (answer.kind !== "answered") {
      return false;
    }
    const { kvs, header } = pb.RangeResponse.decode(answer.message);
    lease.records.push({
      kind: "keysRead",
      found: kvs.length,
      answeredMs: performance.now(),
      revision: header?.revision ?? 0,
    });
    return true;
  }

  async #list(
    client: RoamingClient,
  ): Promise<{ readonly ids: readonly number[]; readonly revision: number } | null> {
    const request = pb.LeaseLeasesRequest.encode({}).finish();
    const answer: GrpcAnswer = await client.ask("/etcdserverpb.Lease/LeaseLeases", request);
    if (answer.kind !== "answered") {
      return null;
    }
    const { leases, header } = pb.LeaseLeasesResponse.decode(answer.message);
    const revision = header?.revision ?? 0;
    // The ends of leases have revisions that no client was told of by a write.
    this.#dependencies.writes.sawRevision(revision);
    return { ids: leases.map(({ ID }) => Number(ID)), revision };
  }

  #gone(lease: ClientLease, revision: number): void {
    lease.records.push({ kind: "gone", answeredMs: performance.now(), revision });
  }

  #mayBeRenewed(lease: ClientLease): void {
    const { ttlMs } = lease;
    lease.records.push({ kind: "mayBeRenewed", answeredMs: performance.now(), ttlMs });
  }

  #connect(): RoamingClient {
    return new RoamingClient({ timeoutMs: REQUEST_TIMEOUT_MS }, this.#dependencies);
  }
}
