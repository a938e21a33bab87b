import { describe, expect, it } from "vitest";
import { CLUSTER_PARTY, createParty, GUESTS, type Party } from "../../../src/fairness/party.ts";
import {
  ConnectionShares,
  CROWDED_LOGIN_MS,
  LOGIN_MS,
} from "../../../src/grpc/connection-shares.ts";
import { RequestMemory } from "../../../src/grpc/request-memory.ts";
import { RpcError } from "../../../src/grpc/rpc-error.ts";
import { ManualClock } from "../../support/manual-clock.ts";
import { fakeFairness } from "../../support/service-fakes.ts";

const ANN = createParty("user", "ann");
const BOB = createParty("user", "bob");

/** A port of 160 connections, of which users can have 150. */
function openPort({ isLoginRequired = true, tlsConnectionsMax = 160 } = {}): {
  readonly clock: ManualClock;
  readonly dismissed: readonly string[];
  /** Opens connections that each make a call for `party`, and returns how many were served. */
  readonly connect: (count: number, party: Party | null) => number;
} {
  const clock = new ManualClock();
  const dismissed: string[] = [];
  const shares = new ConnectionShares(
    { connectionsMax: 160, tlsConnectionsMax },
    {
      fairness: fakeFairness(clock),
      isLoginRequired: () => isLoginRequired,
      hasSeveralUsers: () => true,
    },
  );
  const isServed = (party: Party | null): boolean => {
    const connection = shares.open(() => void dismissed.push(party?.name ?? "nobody"));
    connection.secured();
    try {
      connection.assign(party ?? connection.party);
      return true;
    } catch (error) {
      expect(error).toBeInstanceOf(RpcError);
      return false;
    }
  };
  const connect = (count: number, party: Party | null): number =>
    Array.from({ length: count }, () => isServed(party)).filter(Boolean).length;
  return { clock, dismissed, connect };
}

describe("the connections of the client port", () => {
  it("are never all held by one user, who gives some back when another needs them", () => {
    const { connect, dismissed } = openPort();
    expect(connect(121, ANN)).toBe(120);
    expect(dismissed).toHaveLength(1);

    expect(connect(50, BOB)).toBe(50);

    expect(dismissed.length).toBeGreaterThan(20);
    expect(new Set(dismissed)).toEqual(new Set(["ann"]));
  });

  it("are shared within the lower limit of TLS connections", () => {
    expect(openPort({ tlsConnectionsMax: 32 }).connect(40, ANN)).toBe(24);
  });

  it("are never taken from the cluster itself", () => {
    const { connect, dismissed } = openPort();
    expect(connect(155, CLUSTER_PARTY)).toBe(155);
    expect(connect(1, ANN)).toBe(1);
    expect(dismissed).toEqual([]);
  });

  it("are left alone if no login is required", () => {
    const { connect, dismissed, clock } = openPort({ isLoginRequired: false });
    expect(connect(160, null)).toBe(160);
    clock.advance(2 * LOGIN_MS);
    expect(dismissed).toEqual([]);
  });

  it("have time to log in, and then share a small allowance", () => {
    const { connect, dismissed, clock } = openPort();
    connect(100, null);
    clock.advance(LOGIN_MS - 1000);
    expect(dismissed).toEqual([]);
    clock.advance(1000);
    expect(dismissed).toHaveLength(100 - 9);
  });

  it("have less time on a full port, and do not evict users before they log in", () => {
    const { connect, dismissed, clock } = openPort();
    connect(120, ANN);
    connect(40, GUESTS);
    clock.advance(CROWDED_LOGIN_MS);
    expect(new Set(dismissed)).toEqual(new Set([GUESTS.name]));
  });
});

describe("the memory for requests", () => {
  it("is never all held by one user", () => {
    const fairness = fakeFairness(new ManualClock());
    const memory = new RequestMemory({ bytesMax: 1_000_000 }, { name: "memory", fairness });
    const holds = Array.from({ length: 8 }, () => memory.share(ANN, 100_000));

    expect(() => memory.share(ANN, 100_000)).toThrow("left for ann (800000 of 1000000 bytes");
    expect(() => memory.resizeShare(holds[0]!, 200_000)).toThrow("left for ann");
    expect(memory.share(BOB, 100_000)?.amount).toBe(100_000);
  });
});

it.each([
  { who: "a user with neighbours", party: ANN, isRequired: true, isShared: true, waits: true },
  { who: "a guest", party: GUESTS, isRequired: true, isShared: false, waits: true },
  { who: "the only user", party: ANN, isRequired: true, isShared: false, waits: false },
  { who: "the cluster", party: CLUSTER_PARTY, isRequired: true, isShared: true, waits: false },
  {
    who: "a client that needs no login",
    party: null,
    isRequired: false,
    isShared: true,
    waits: false,
  },
])("makes a burst of $who wait: $waits", ({ party, isRequired, isShared, waits }) => {
  using shares = new ConnectionShares(
    { connectionsMax: 160, tlsConnectionsMax: 160 },
    {
      fairness: fakeFairness(new ManualClock()),
      isLoginRequired: () => isRequired,
      hasSeveralUsers: () => isShared,
    },
  );
  const connection = shares.open(() => undefined);
  connection.assign(party ?? connection.party);

  const verdicts = Array.from({ length: 100 }, () => connection.mayContinue?.(() => undefined));

  expect(verdicts.includes(false)).toBe(waits);
});
