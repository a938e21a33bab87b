import { describe, expect, it, vi } from "vitest";
import { CLUSTER_PARTY, createParty, GUESTS, type Party } from "../../../src/fairness/party.ts";
import { type CallCharge, ClientMemory } from "../../../src/grpc/client-memory.ts";
import { type CallPrice, CLIENT_PRICES } from "../../../src/grpc/client-prices.ts";
import { type Arriving, RequestMemory } from "../../../src/grpc/request-memory.ts";
import { RPC_CODE, RpcError } from "../../../src/grpc/rpc-error.ts";
import { KIB } from "../../../src/utils/byte-units.ts";
import { SILENT_LOGGER } from "../../../src/utils/logger.ts";
import { ManualClock } from "../../support/manual-clock.ts";
import { fakeFairness } from "../../support/service-fakes.ts";

/** The budget holds 1,000 things of this size, of which 900 may last. */
const UNIT = 13 * KIB;
const [ANN, BOB] = [createParty("user", "ann"), createParty("user", "bob")];
const ANYBODY = createParty("connection", "a connection");

function createMemory() {
  const fairness = fakeFairness(new ManualClock());
  const state = { leaseCount: 0, evicted: [] as string[], refusal: null as RpcError | null };
  const clients = new ClientMemory(
    { bytesMax: 1000 * UNIT, tlsConnectionBytes: 3 * UNIT },
    { fairness, logger: SILENT_LOGGER, leaseCount: () => state.leaseCount, trailers: {} },
  );
  const requests = new RequestMemory({ bytesMax: 0 }, { name: "requests", fairness, clients });
  /** Opens calls as the server does, until one is refused. */
  const fill = (kind: CallPrice["kind"], party: Party, countMax = 2000): CallCharge[] => {
    const opened: CallCharge[] = [];
    let charge: CallCharge | null = null;
    try {
      while (opened.length < countMax && (charge = requests.admit(kind, UNIT)) !== null) {
        charge.assign(party, kind === "renewal");
        if (kind === "stream") {
          charge.setEvictable(() => state.evicted.push(party.name));
        }
        opened.push(charge);
        charge = null;
      }
    } catch (error) {
      charge?.release();
      if (!(error instanceof RpcError)) {
        throw error;
      }
      state.refusal = error;
    }
    return opened;
  };
  const connect = () =>
    Array.from({ length: 2000 }, () => clients.openConnection()).filter(Boolean);
  return { clients, requests, state, fill, connect };
}

describe("the memory for clients", () => {
  it.each([
    ["stream", RPC_CODE.UNAVAILABLE],
    ["waiter", RPC_CODE.RESOURCE_EXHAUSTED],
  ] as const)("keeps a reserve when it refuses a %s", (kind, code) => {
    const { clients, state, fill, connect } = createMemory();

    const lasting = fill(kind, ANYBODY);
    expect([lasting.length, state.refusal?.code]).toEqual([900, code]);
    const opened = [...lasting, ...connect(), ...fill("renewal", ANYBODY)];
    expect(opened).toHaveLength(950);
    const calls = fill("call", ANYBODY);
    expect([calls.length, state.refusal?.code]).toEqual([43, RPC_CODE.RESOURCE_EXHAUSTED]);

    for (const charge of [...opened, ...calls, ...calls]) {
      charge?.release();
    }
    expect(clients.bytes).toBe(0);
  });

  it("admits renewals, but no streams, during a flood of calls", () => {
    const { fill } = createMemory();

    expect(fill("call", ANYBODY)).toHaveLength(993);
    expect(fill("stream", ANYBODY)).toHaveLength(0);
    expect(fill("renewal", ANYBODY)).toHaveLength(7);
  });

  it.each([
    { kind: "call", party: ANN, count: 800 },
    { kind: "stream", party: ANN, count: 720 },
    { kind: "call", party: GUESTS, count: 62 },
    { kind: "stream", party: GUESTS, count: 56 },
  ] as const)("limits each $kind of $party.name to a share", ({ kind, party, count }) => {
    const { fill, state } = createMemory();

    const opened = fill(kind, party);
    expect(opened).toHaveLength(count);
    expect(state.refusal?.message).toContain(`is left for ${party.name}`);
    opened.pop()?.release();
    expect(fill(kind, party)).toHaveLength(1);
    expect(fill(kind, BOB, 100)).toHaveLength(100);
  });

  it("ends streams of the largest user for another user, but not for guests", () => {
    const { fill, connect, state } = createMemory();
    fill("stream", ANN);
    connect();

    expect([fill("stream", GUESTS).length, state.evicted]).toEqual([0, []]);
    expect(fill("stream", BOB, 10)).toHaveLength(10);
    expect(new Set(state.evicted)).toEqual(new Set(["ann"]));
  });

  it("gives the cluster a stream when clients get none", () => {
    const { fill } = createMemory();
    fill("stream", ANYBODY);

    expect(fill("stream", CLUSTER_PARTY, 1)).toHaveLength(1);
  });

  it("charges a connection for TLS and for what it holds", () => {
    const { clients, fill, connect } = createMemory();
    const [first, second] = [clients.openConnection(), clients.openConnection()];

    expect([first?.secure(), first?.hold(UNIT), clients.bytes]).toEqual([true, true, 5 * UNIT]);
    connect();
    expect([second?.secure(), second?.hold(500 * UNIT)]).toEqual([false, false]);
    expect(fill("call", ANYBODY)).toHaveLength(43);
  });

  it("gives leases the room of newcomers, but not the reserve", () => {
    const { fill, state } = createMemory();
    state.leaseCount = (100 * UNIT) / CLIENT_PRICES.lease;
    const streams = fill("stream", ANYBODY);
    expect(streams).toHaveLength(800);

    state.leaseCount *= 2;
    streams.pop()?.release();

    expect(fill("stream", ANYBODY)).toHaveLength(0);
    expect(fill("renewal", ANYBODY)).toHaveLength(50);
  });

  it("ends the oldest incomplete request for a new call", () => {
    const { requests, fill } = createMemory();
    const stalled = fill("call", ANYBODY).map((charge) => {
      const giveUp = vi.fn(() => charge.release());
      const request: Arriving = { older: null, newer: null, giveUp };
      requests.enter(request);
      return giveUp;
    });

    expect(fill("call", ANYBODY, 1)).toHaveLength(1);
    expect(stalled.slice(0, 2).map(({ mock }) => mock.calls.length)).toEqual([1, 0]);
  });
});
