import { afterEach, describe, expect, it } from "vitest";
import { RaftError } from "../../../../src/core/errors.ts";
import type { NodeStatus } from "../../../../src/core/node-status.ts";
import { FormatSwitch } from "../../../../src/process/chores/format-switch.ts";
import { SILENT_LOGGER } from "../../../../src/utils/logger.ts";
import { ManualClock } from "../../../support/manual-clock.ts";

const HOUR_MS = 3_600_000;

describe("the use of a new storage format", () => {
  const switches: FormatSwitch[] = [];

  afterEach(() => {
    switches.splice(0).forEach((other) => other[Symbol.dispose]());
  });

  /** A leader with two others, of which each knows a version or is not connected. */
  class Leader {
    readonly clock = new ManualClock();
    readonly begun: number[] = [];
    readonly known = new Map<number, number | null>([
      [1, 7],
      [2, 7],
      [3, 7],
    ]);
    isLeader = true;
    used = 6;
    usable = 7;
    refusal: Error | null = null;

    constructor(delayMs: number) {
      const node = {
        isLeader: () => this.isLeader,
        status: () => {
          const formats = { used: this.used, usable: this.usable, known: this.known };
          return { formats } as unknown as NodeStatus;
        },
        useFormat: async (version: number) => {
          this.begun.push(version);
          if (this.refusal !== null) {
            throw this.refusal;
          }
          this.used = version;
        },
      };
      const dependencies = { node, clock: this.clock, logger: SILENT_LOGGER };
      switches.push(new FormatSwitch({ version: 7, delayMs }, dependencies));
    }

    async pass(ms: number): Promise<void> {
      this.clock.advance(ms);
      await new Promise((resolve) => {
        setImmediate(resolve);
      });
    }
  }

  it("goes as far as the owner's limit allows, and further once that is lifted", async () => {
    const leader = Object.assign(new Leader(0), { used: 4, usable: 6 });
    await leader.pass(1000);

    leader.usable = 7;
    await leader.pass(1000);

    expect(leader.begun).toEqual([6, 7]);
  });

  it("begins a day after the last member without it was seen, once", async () => {
    const leader = new Leader(24 * HOUR_MS);
    await leader.pass(23 * HOUR_MS);
    leader.known.set(3, 6);
    await leader.pass(1000);
    // A restart says nothing about its program.
    leader.known.set(3, null);
    await leader.pass(HOUR_MS);
    leader.known.set(3, 7);
    await leader.pass(22 * HOUR_MS);
    expect(leader.begun).toEqual([]);

    await leader.pass(HOUR_MS);
    await leader.pass(HOUR_MS);
    expect(leader.begun).toEqual([7]);
  });

  it("begins at once on request, by the leader alone", async () => {
    const leader = new Leader(0);
    leader.isLeader = false;
    await leader.pass(HOUR_MS);
    expect(leader.begun).toEqual([]);

    leader.isLeader = true;
    await leader.pass(1000);
    expect(leader.begun).toEqual([7]);
  });

  it("is tried again later if a member is missing", async () => {
    const leader = new Leader(0);
    leader.refusal = new RaftError("node 3 does not respond", {
      code: "STATE_MACHINE",
      rejection: "FAILED_PRECONDITION",
    });
    await leader.pass(1000);
    await leader.pass(1000);
    expect(leader.begun).toEqual([7]);

    leader.refusal = null;
    await leader.pass(30_000);
    expect(leader.begun).toEqual([7, 7]);
    expect(leader.used).toBe(7);
  });
});
