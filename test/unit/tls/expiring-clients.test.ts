import { Socket } from "node:net";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { ExpiringClients } from "../../../src/tls/expiring-clients.ts";
import { DAY_MS } from "../../../src/tls/expiry.ts";
import { SILENT_LOGGER } from "../../../src/utils/logger.ts";
import { ManualClock } from "../../support/manual-clock.ts";

let clock: ManualClock;
let clients: ExpiringClients;
let warnings: unknown[];

beforeEach(() => {
  vi.useFakeTimers({ toFake: ["Date"], now: 0 });
  clock = new ManualClock();
  warnings = [];
  const warn = (_text: string, fields: unknown): void => void warnings.push(fields);
  clients = new ExpiringClients({ clock, logger: { ...SILENT_LOGGER, warn } });
});

afterEach(() => void vi.useRealTimers());

function connect(
  name: string | null,
  { endDay = 90, lifeDays = 90, address = "::ffff:10.0.0.1" } = {},
): Socket {
  const socket = Object.defineProperty(new Socket(), "remoteAddress", { value: address });
  const notAfterMs = endDay * DAY_MS;
  clients.add(socket, { name, notBeforeMs: notAfterMs - lifeDays * DAY_MS, notAfterMs });
  return socket;
}

function goToDay(day: number): void {
  vi.setSystemTime(day * DAY_MS);
}

it.each([
  { lifeDays: 730, dueDay: 716 },
  { lifeDays: 90, dueDay: 76 },
  { lifeDays: 30, dueDay: 25 },
])("asks once, on day $dueDay of $lifeDays, for the current certificate", (one) => {
  const socket = connect("app", { endDay: one.lifeDays, lifeDays: one.lifeDays });

  goToDay(one.dueDay - 0.01);
  expect(clients.takeDue(10)).toHaveLength(0);
  goToDay(one.dueDay);
  expect(clients.takeDue(10).map((taken) => taken === socket)).toEqual([true]);
  expect([clients.takeDue(10), clients.list(), warnings]).toEqual([[], [], []]);
});

it("reports only the client that comes back with its old certificate, and lets it stay", () => {
  goToDay(76);
  connect("app", { endDay: 150, address: "10.0.0.2" });
  connect("app");
  connect("app");

  const client = { user: "app", address: "10.0.0.1" };
  expect(clients.list()).toEqual([{ ...client, expiresAtMs: 90 * DAY_MS }]);
  expect(warnings).toEqual([{ ...client, expiresAt: "1970-04-01T00:00:00.000Z" }]);
  goToDay(91);
  clock.advance(15 * DAY_MS);
  expect([clients.takeDue(10).length, clients.list().length]).toEqual([0, 1]);
});

it("reports a client that has left until a scrape can have seen it", () => {
  clients.remove(connect(null, { endDay: 1 }));

  clock.advance(119_000);
  expect(clients.list()).toMatchObject([{ user: "" }]);
  clock.advance(1000);
  expect(clients.list()).toEqual([]);
});

it("paces the reconnections, and forgets closed connections", () => {
  clients.remove(connect("gone"));
  for (const name of ["a", "b", "c", "d", "e"]) {
    connect(name);
  }
  connect("later", { endDay: 100 });

  goToDay(76);
  expect([1, 2, 3, 4].map(() => clients.takeDue(2).length)).toEqual([2, 2, 1, 0]);
  goToDay(86);
  expect(clients.takeDue(2)).toHaveLength(1);
});

it("ends each connection once when its certificate expires, whatever its lifetime", () => {
  goToDay(80);
  connect("late");
  connect("short", { lifeDays: 1 });
  connect("renewed", { endDay: 150 });

  goToDay(90);
  expect(clients.takeExpired(1)).toHaveLength(0);
  goToDay(90.01);
  expect([1, 2, 3].map(() => clients.takeExpired(1).length)).toEqual([1, 1, 0]);
  goToDay(151);
  expect(clients.takeExpired(1)).toHaveLength(1);
});

it("counts a short-lived certificate only for the earliest expiry", () => {
  expect(clients.earliestExpiryMs()).toBeNull();
  connect("long");
  const short = [1, 0.01].map((endDay) => connect("short", { endDay, lifeDays: 1 }));

  expect(clients.earliestExpiryMs()).toBe(0.01 * DAY_MS);
  goToDay(0.99);
  expect([clients.takeDue(10).length, clients.list()]).toEqual([0, []]);
  for (const socket of short) {
    clients.remove(socket);
  }
  expect(clients.earliestExpiryMs()).toBe(90 * DAY_MS);
});

it("reports and logs at most 100 clients, and reports the most urgent", () => {
  for (let at = 1000; at > 0; at -= 1) {
    connect(`user-${at}`, { endDay: at / 100 });
  }

  expect(clients.list().map(({ user }) => user)).toEqual(
    Array.from({ length: 100 }, (_, at) => `user-${at + 1}`),
  );
  expect(warnings).toHaveLength(100);
});
