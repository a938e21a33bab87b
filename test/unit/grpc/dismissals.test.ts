import { describe, expect, it } from "vitest";
import { type CallerConnection, unsharedConnection } from "../../../src/grpc/connection-shares.ts";
import { Dismissals } from "../../../src/grpc/dismissals.ts";
import { ManualClock } from "../../support/manual-clock.ts";

function setup() {
  const clock = new ManualClock();
  const dismissals = new Dismissals({ clock });
  const dismissed: CallerConnection[] = [];
  const open = (): CallerConnection => {
    const connection = unsharedConnection();
    dismissals.add(connection, () => void dismissed.push(connection));
    return connection;
  };
  const round = (isRefusing = true): number => {
    clock.advance(250);
    dismissals.follow(isRefusing);
    return dismissed.length;
  };
  return { clock, dismissals, dismissed, open, round };
}

describe("the dismissal of clients", () => {
  it("asks a hundred connections at a time, beginning with those whose calls have failed", () => {
    const { clock, dismissals, dismissed, open, round } = setup();
    Array.from({ length: 249 }, open);
    const last = open();
    clock.advance(1000);

    expect(round()).toBe(100);
    dismissals.callFailed(last);

    expect([round(), round(), round()]).toEqual([200, 250, 250]);
    expect(dismissed[100]).toBe(last);
  });

  it("asks a new connection only if a call has failed, and not within its first second", () => {
    const { dismissals, open, round } = setup();
    round();
    open();
    dismissals.callFailed(open());

    expect(Array.from({ length: 6 }, () => round())).toEqual([0, 0, 0, 1, 1, 1]);
  });

  it("leaves clients alone while the member serves", () => {
    const { clock, dismissals, open, round } = setup();
    dismissals.callFailed(open());
    clock.advance(1000);

    expect(round(false)).toBe(0);
  });
});
