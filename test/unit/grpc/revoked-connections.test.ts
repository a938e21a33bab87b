import { beforeEach, expect, it } from "vitest";
import { revocationsOf } from "../../../src/api/auth/callers.ts";
import { type CallerConnection, unsharedConnection } from "../../../src/grpc/connection-shares.ts";
import { RevokedConnections } from "../../../src/grpc/revoked-connections.ts";
import { ManualClock } from "../../support/manual-clock.ts";
import { KvDriver } from "../../support/kv-driver.ts";

let clock: ManualClock;
let connections: RevokedConnections;
let revoked: string | null;
let checks: number;
let closed: string[];

beforeEach(() => {
  clock = new ManualClock();
  revoked = null;
  checks = 0;
  closed = [];
  connections = new RevokedConnections(
    {
      ...revocationsOf(() => null),
      users: () => revoked,
      isRevoked: (identity) => {
        checks += 1;
        return identity.kind === "client" && identity.name === revoked;
      },
    },
    { clock },
  );
});

function connect(name: string): CallerConnection {
  const connection = unsharedConnection();
  const identity = { kind: "client", name, notBeforeSeconds: 0 } as const;
  connections.add(connection, { identity, dismiss: () => void closed.push(name) });
  return connection;
}

function closedWithin(ms: number): readonly string[] {
  clock.advance(ms);
  return closed.splice(0);
}

it("closes a revoked connection at once, and the next one only after a pause", () => {
  connect("ann");
  connect("bob");
  revoked = "ann";
  expect(closedWithin(1000)).toEqual(["ann"]);

  connect("ann");
  expect(closedWithin(9000)).toEqual([]);
  expect(closedWithin(1000)).toEqual(["ann"]);
});

it("checks no connection while the users stay the same", () => {
  revoked = "bob";
  connect("ann");
  clock.advance(1000);
  checks = 0;
  clock.advance(1000);
  expect(checks).toBe(0);

  connect("bob");
  expect(closedWithin(10_000)).toEqual(["bob"]);
});

it("spreads many connections over several seconds", () => {
  for (let count = 0; count < 70; count += 1) {
    connect("ann");
  }
  revoked = "ann";

  expect([closedWithin(1000).length, closedWithin(1000).length]).toEqual([50, 20]);
});

it("leaves connections alone that log in with a token, or are already closed", () => {
  connections.noteCall(connect("ann"), { get: (name) => (name === "token" ? "a.b.c" : null) });
  connections.remove(connect("ann"));
  revoked = "ann";

  expect(closedWithin(60_000)).toEqual([]);
});

it("makes a client with an untrusted certificate reconnect, but only if it needs a login", async () => {
  const driver = new KvDriver();
  const identity = { kind: "invalid", problem: "an unknown CA" } as const;
  using port = new RevokedConnections(
    revocationsOf(() => driver.machine.auth.state),
    { clock },
  );
  port.add(unsharedConnection(), { identity, dismiss: (reason) => void closed.push(reason) });
  expect(closedWithin(60_000)).toEqual([]);

  for (const change of [
    { type: "userAdd", name: "root", hash: "h" },
    { type: "userGrantRole", name: "root", role: "root" },
    { type: "enable" },
  ] as const) {
    await driver.applyAs({ kind: "cluster" }, { type: "auth", change });
  }
  expect(closedWithin(1000)).toEqual(["an unknown CA"]);
});
