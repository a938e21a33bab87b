import { setTimeout as delay } from "node:timers/promises";
import { poll } from "../../../support/poll.ts";
import type { etcdserverpb as pb } from "../../../../src/gen/proto.js";
import { quantile } from "../statistics.ts";
import { type Access, Client, failedCall } from "./client.ts";
import { type Measure, type QuietFigures, ReadOrder } from "./verdict.ts";

export interface QuietOrder {
  /** The quiet tenant's access to the member that the busy tenant uses. */
  readonly access: Access;
  /** Every other get goes to this member, where a stale read would show. */
  readonly follower: string;
  readonly seconds: number;
  /** A tenant that connects, logs in and opens a watch near the end, or null. */
  readonly newcomer: Access | null;
}

/** A put, a get and a list begin this often, which is well within the manual's limits. */
const EVERY_MS = 25;
/** A call or an event that takes longer than this is an error. */
const DEADLINE = { timeoutMs: 5000 };
/** Code that is not compiled yet would raise the p99 alone, and with it the target. */
const WARM_UP_ROUNDS = 40;
/** The newcomer arrives after this part of the time, when the load has built up. */
const NEWCOMER_AT = 0.8;
const FOLDER = "own";

/** Measures a tenant with little to do. `onReady` is called just before the measurement begins. */
export async function measureQuiet(order: QuietOrder, onReady: () => void): Promise<QuietFigures> {
  using near = new Client(order.access, DEADLINE);
  using far = new Client({ ...order.access, address: order.follower }, DEADLINE);
  const tenant = new QuietTenant(near, far);
  await tenant.prepare();
  onReady();
  return await tenant.measure(order);
}

class QuietTenant {
  readonly #near: Client;
  readonly #far: Client;
  readonly #key: Buffer;
  readonly #order = new ReadOrder();
  readonly #latencies: Record<Measure, number[]> = { put: [], get: [], list: [], event: [] };
  readonly #errors: string[] = [];
  /** When each put began whose event has not arrived yet, by the value that it wrote. */
  readonly #awaited = new Map<string, number>();

  constructor(near: Client, far: Client) {
    this.#near = near;
    this.#far = far;
    this.#key = near.key(`${FOLDER}/key`);
  }

  async prepare(): Promise<void> {
    const watch = await this.#near.watchUntil({ key: this.#key }, (response) => {
      this.#noteEvents(response);
      return response.created;
    });
    void watch.ended.then((why) => this.#errors.push(`the watch ended: ${why}`));
    for (let round = 0; round < WARM_UP_ROUNDS; round += 1) {
      await this.#near.put({ key: this.#key });
      await Promise.all([this.#read(this.#far, false), this.#read(this.#near, true)]);
    }
  }

  /** Each call begins at its time, so that a stall counts once for each call that it delays. */
  async measure({ seconds, newcomer }: QuietOrder): Promise<QuietFigures> {
    const startMs = performance.now();
    const calls = newcomer === null ? [] : [this.#arrive(newcomer, NEWCOMER_AT * seconds * 1000)];
    for (let round = 0; round * EVERY_MS < seconds * 1000; round += 1) {
      await delay(Math.max(0, startMs + round * EVERY_MS - performance.now()));
      calls.push(
        this.#time("put", () => this.#put(String(round))),
        this.#time("get", () => this.#read(round % 2 === 0 ? this.#near : this.#far, false)),
        this.#time("list", () => this.#read(this.#near, true)),
      );
    }
    const endMs = performance.now() + DEADLINE.timeoutMs;
    await Promise.all(calls);
    await poll(
      "all events have arrived or are overdue",
      () => this.#awaited.size === 0 || performance.now() >= endMs,
      { everyMs: EVERY_MS },
    );
    for (const sentMs of this.#awaited.values()) {
      this.#latencies.event.push(performance.now() - sentMs);
      this.#errors.push("an event did not arrive");
    }
    const p99 = (measure: Measure): number | null =>
      this.#latencies[measure].length === 0 ? null : quantile(this.#latencies[measure], 0.99);
    return {
      p99Ms: { put: p99("put"), get: p99("get"), list: p99("list"), event: p99("event") },
      errors: this.#errors.length,
      firstError: this.#errors[0] ?? null,
      staleReads: this.#order.staleReads,
    };
  }

  async #time(measure: Measure, call: () => Promise<void>): Promise<void> {
    const startMs = performance.now();
    try {
      await call();
    } catch (error) {
      this.#errors.push(`${measure}: ${failedCall(error).message}`);
    }
    this.#latencies[measure].push(performance.now() - startMs);
  }

  async #put(value: string): Promise<void> {
    this.#awaited.set(value, performance.now());
    try {
      const { header } = await this.#near.put({ key: this.#key, value: Buffer.from(value) });
      this.#order.notePut(header?.revision ?? 0);
    } catch (error) {
      // A put that has failed may never have an event.
      this.#awaited.delete(value);
      throw error;
    }
  }

  async #read(client: Client, isList: boolean): Promise<void> {
    await this.#order.check(async () => {
      const { kvs } = await client.get(isList ? client.range(FOLDER) : { key: this.#key });
      return kvs[0]?.modRevision ?? 0;
    });
  }

  #noteEvents({ events }: pb.WatchResponse): void {
    for (const { kv } of events) {
      const value = Buffer.from(kv?.value ?? []).toString();
      const sentMs = this.#awaited.get(value);
      if (sentMs !== undefined) {
        this.#awaited.delete(value);
        this.#latencies.event.push(performance.now() - sentMs);
      }
    }
  }

  async #arrive(access: Access, afterMs: number): Promise<void> {
    await delay(afterMs);
    try {
      using stranger = new Client(access, DEADLINE);
      using client = new Client({ ...access, headers: await stranger.logIn("newcomer") }, DEADLINE);
      await client.watchUntil({ key: client.key("key") }, ({ created }) => created);
    } catch (error) {
      this.#errors.push(`a new client: ${failedCall(error).message}`);
    }
  }
}
