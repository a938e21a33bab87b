import { describe, expect, it } from "vitest";
import { type SmallWrite, SmallWrites } from "../../../../src/core/space/small-writes.ts";
import { KIB, MIB } from "../../../../src/utils/byte-units.ts";

const MINUTE_MS = 60_000;
const MARGIN_BYTES = 128 * MIB;
/** Each counts as a KiB, and all members together may use a sixteenth of the margin. */
const ALLOWANCE = MARGIN_BYTES / 16 / 4 / KIB;

/** One of four members while this share of the margin is free. */
class Member {
  readonly writes = new SmallWrites();
  freeShare = 0.9;
  nowMs = 1000;

  ask(client: string): SmallWrite | null {
    const write = { client };
    return this.writes.enter(write) ? write : null;
  }

  take(write: SmallWrite): boolean {
    const volume = {
      freeBytes: MARGIN_BYTES * this.freeShare,
      marginBytes: MARGIN_BYTES,
      members: 4,
    };
    const isTaken = this.writes.take(write, volume, { nowMs: this.nowMs });
    if (isTaken) {
      this.writes.leave(write);
    }
    return isTaken;
  }

  /** How many of a client that never pauses are accepted, with a look each 100 ms. */
  flood(minutes: number): number {
    let accepted = 0;
    for (const endMs = this.nowMs + minutes * MINUTE_MS; this.nowMs < endMs; this.nowMs += 100) {
      for (;;) {
        const write = this.ask("flood");
        if (write === null || !this.take(write)) {
          if (write !== null) {
            this.writes.leave(write);
          }
          break;
        }
        accepted += 1;
      }
    }
    return accepted;
  }
}

describe("small writes on a full volume", () => {
  it("are accepted at a rate that spreads the allowance over five minutes", () => {
    const member = new Member();
    const burst = ALLOWANCE / 16;

    expect(member.flood(5)).toBeCloseTo(ALLOWANCE + burst, -2);
    expect(member.flood(5)).toBeCloseTo(ALLOWANCE, -2);
  });

  it("never use more than the allowance until space is freed, and leave some for every later write", () => {
    const member = new Member();
    member.freeShare = 0.7;

    const first = member.flood(5);
    const rest = member.flood(20);

    expect(first).toBeLessThan(0.7 * ALLOWANCE);
    expect(rest).toBeGreaterThan(0);
    expect(first + rest).toBeLessThanOrEqual(ALLOWANCE);
    member.freeShare = 0.8;
    expect(member.flood(5)).toBeCloseTo(ALLOWANCE, -2);
  });

  it("are served round-robin: a client that wrote long ago comes before one that writes all the time", () => {
    const member = new Member();
    member.flood(1);
    const waiting = Array.from({ length: 8 }, () => member.ask("flood"));
    const compactor = member.ask("apiserver");
    member.nowMs += 1000;

    expect(waiting).not.toContain(null);
    expect(member.take(waiting[0] as SmallWrite)).toBe(false);
    expect(member.take(compactor as SmallWrite)).toBe(true);
    expect(member.take(waiting[1] as SmallWrite)).toBe(false);
    expect(member.take(waiting[0] as SmallWrite)).toBe(true);
  });

  it("of one client cannot take all places to wait", () => {
    const member = new Member();
    const places = Array.from({ length: 300 }, () => member.ask("flood"));

    expect(places.filter((place) => place !== null)).toHaveLength(8);
    expect(member.ask("apiserver")).not.toBeNull();
  });
});
