import { setImmediate as nextTurn } from "node:timers/promises";
import { Metadata } from "@grpc/grpc-js";
import { describe, expect, it, onTestFinished } from "vitest";
import { NOT_DONE_TRAILER } from "../../../src/api/status.ts";
import { checkConnectOptions } from "../../../src/client/connect.ts";
import type { MemberCall, MemberChannel, MemberStream } from "../../../src/client/environment.ts";
import { MemberClient } from "../../../src/client/member-client.ts";
import { CLIENT } from "../../../src/gen/methods.ts";
import { raft } from "../../../src/gen/proto.js";
import { RPC_CODE } from "../../../src/grpc/rpc-error.ts";
import type { CallError } from "../../../src/grpc/unary-client.ts";
import { ManualClock } from "../../support/manual-clock.ts";

const ADDRESSES = ["a:1", "b:1", "c:1", "d:1", "e:1"];
const STEP_MS = 10;

function refusal(code: number): CallError {
  const metadata = new Metadata();
  metadata.set(NOT_DONE_TRAILER, "true");
  return Object.assign(new Error("refused"), { code, details: "refused", metadata });
}

/** Five members on a simulated network. At first, none of them knows a leader. */
class Outage {
  readonly #clock = new ManualClock();
  readonly client: MemberClient;
  /** The code with which each member refuses requests. A member that is not listed serves. */
  readonly refusals = new Map<string, number>(ADDRESSES.map((one) => [one, RPC_CODE.UNAVAILABLE]));
  readonly channels: { readonly address: string; isReady: boolean; isClosed: boolean }[] = [];
  /** These members answer nothing on a new connection. */
  readonly frozen = new Set<string>();
  /** The connection to these members breaks while they handle a request. */
  readonly breaking = new Set<string>();
  /** The address that received the last request. */
  asked = "";

  constructor() {
    this.client = new MemberClient(checkConnectOptions(ADDRESSES, { timeoutMs: Infinity }), {
      clock: this.#clock,
      random: () => 0.999,
      open: (address) => this.#open(address),
    });
    onTestFinished(() => this.client.close());
  }

  async pass(durationMs: number): Promise<void> {
    for (let passedMs = 0; passedMs < durationMs; passedMs += STEP_MS) {
      await nextTurn();
      this.#clock.advance(STEP_MS);
    }
  }

  /** Lets time pass until the work is done, and returns how much it took. */
  async timeOf(work: Promise<unknown>): Promise<number> {
    const startMs = this.#clock.now();
    const ended = work.then(() => true);
    while (!(await Promise.race([ended, this.pass(STEP_MS)]))) {
      expect(this.#clock.now() - startMs).toBeLessThan(60_000);
    }
    return this.#clock.now() - startMs;
  }

  /** Lets a query fail for 20 s, and stops just after the client has moved to another member. */
  async lastLong(): Promise<{ readonly query: Promise<Buffer> }> {
    const query = this.client.query("q");
    await this.pass(20_000);
    const before = this.asked;
    for (let passedMs = 0; this.asked === before; passedMs += STEP_MS) {
      expect(passedMs).toBeLessThan(5000);
      await this.pass(STEP_MS);
    }
    return { query };
  }

  /** Makes all members serve, except the one that the client uses. */
  endElsewhere(code: number): void {
    this.refusals.clear();
    this.refusals.set(this.asked, code);
  }

  #open(address: string): MemberChannel {
    const state = { address, isReady: !this.frozen.has(address), isClosed: false };
    const isFrozen = !state.isReady;
    this.channels.push(state);
    const serve = (): void => {
      this.asked = address;
      state.isReady &&= !this.breaking.has(address);
      const code = this.refusals.get(address);
      if (code !== undefined) {
        throw refusal(code);
      }
    };
    return {
      get isReady() {
        return state.isReady;
      },
      call: async <Request, Response>({ method, deadlineMs }: MemberCall<Request, Response>) => {
        await Promise.resolve();
        if (isFrozen) {
          await new Promise<void>((resolve) => {
            this.#clock.after(deadlineMs - this.#clock.now(), resolve);
          });
          throw refusal(RPC_CODE.DEADLINE_EXCEEDED);
        }
        if (method.path === CLIENT.Members.path) {
          const leaderId = this.refusals.has(address) ? 0 : 1;
          return new raft.v1.MembersResponse({ leaderId }) as Response;
        }
        serve();
        return { result: Buffer.from(address) } as Response;
      },
      listen: async <Request, Response>({ onResponse }: MemberStream<Request, Response>) => {
        await (isFrozen ? new Promise(() => undefined) : Promise.resolve());
        serve();
        onResponse({ result: Buffer.from(address) } as Response);
      },
      close: () => {
        state.isClosed = true;
      },
    };
  }
}

describe("a client whose cluster has no leader", () => {
  it.each([
    ["queries", (client: MemberClient) => client.query("q")],
    ["live queries", (client: MemberClient) => client.watch("q").next()],
  ])("opens few connections for many %s, and closes them all", async (_kind, ask) => {
    const outage = new Outage();
    const requests: Promise<unknown>[] = [];
    while (requests.length < 50) {
      requests.push(ask(outage.client));
      await outage.pass(STEP_MS);
    }
    await outage.pass(10_000);
    const before = outage.channels.length;

    await outage.pass(20_000);

    // There are five searches among four members, and live queries add a connection after each.
    expect(outage.channels.length - before).toBeGreaterThanOrEqual(4 * 4);
    expect(outage.channels.length - before).toBeLessThanOrEqual(6 * 5);
    outage.client.close();
    await Promise.allSettled(requests);
    await outage.pass(STEP_MS);
    expect(outage.channels.filter(({ isClosed }) => !isClosed)).toEqual([]);
  });

  it("finds a new leader within 5 s if its own member stays cut off", async () => {
    const outage = new Outage();
    const { query } = await outage.lastLong();

    outage.endElsewhere(RPC_CODE.UNAVAILABLE);

    expect(await outage.timeOf(query)).toBeLessThanOrEqual(5000);
  });

  it("leaves a damaged member at once, before the request runs out of attempts", async () => {
    const outage = new Outage();
    const { query } = await outage.lastLong();

    outage.endElsewhere(RPC_CODE.DATA_LOSS);

    expect(await outage.timeOf(query)).toBeLessThanOrEqual(1100);
  });

  it("leaves a broken connection at once", async () => {
    const outage = new Outage();
    const { query } = await outage.lastLong();

    outage.endElsewhere(RPC_CODE.UNAVAILABLE);
    for (const channel of outage.channels) {
      channel.isReady = false;
    }

    expect(await outage.timeOf(query)).toBeLessThanOrEqual(600);
  });

  it("searches among the other members if a connection breaks during a request", async () => {
    const outage = new Outage();
    const { query } = await outage.lastLong();
    const broken = outage.asked;
    const before = outage.channels.length;

    outage.endElsewhere(RPC_CODE.UNAVAILABLE);
    outage.breaking.add(broken);
    await outage.timeOf(query);

    const dialed = outage.channels.slice(before).map(({ address }) => address);
    expect(dialed.toSorted()).toEqual(ADDRESSES.filter((one) => one !== broken));
  });

  it("does not wait for a frozen member once the others have elected a leader", async () => {
    const outage = new Outage();
    outage.frozen.add("e:1");
    const query = outage.client.query("q");
    await outage.pass(100);

    outage.refusals.clear();

    expect(await outage.timeOf(query)).toBeLessThanOrEqual(500);
  });

  it("moves a live query that connects to a member that has just frozen", async () => {
    const outage = new Outage();
    outage.refusals.clear();
    await outage.timeOf(outage.client.query("q"));
    const frozen = outage.asked;
    outage.frozen.add(frozen);

    const first = outage.client.watch("q").next();

    expect(await outage.timeOf(first)).toBeLessThanOrEqual(5100);
    expect(ADDRESSES.filter((one) => one !== frozen)).toContain(String((await first).value));
  });

  it("moves quickly again once it has been served for a while", async () => {
    const outage = new Outage();
    const { query } = await outage.lastLong();
    outage.refusals.clear();
    await outage.timeOf(query);
    await outage.pass(10_000);

    for (let move = 0; move < 3; move += 1) {
      outage.endElsewhere(RPC_CODE.UNAVAILABLE);
      expect(await outage.timeOf(outage.client.query("q"))).toBeLessThanOrEqual(200);
    }
  });
});
