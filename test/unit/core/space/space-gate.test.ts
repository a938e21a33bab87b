import { describe, expect, it } from "vitest";
import type { SpaceRefusal, TightestVolume } from "../../../../src/core/space/cluster-space.ts";
import { SMALL_BYTES_MAX } from "../../../../src/core/space/small-writes.ts";
import { SpaceGate } from "../../../../src/core/space/space-gate.ts";
import type { SpaceRequest, SpaceUse } from "../../../../src/core/space/volume-space.ts";
import { ManualClock } from "../../../support/manual-clock.ts";
import { MIB } from "../../../../src/utils/byte-units.ts";

const REFUSAL: SpaceRefusal = { reason: "full", isSettling: false, isCrowded: false };
const LARGE = new Uint8Array(SMALL_BYTES_MAX + 1);
const SMALL = new Uint8Array(SMALL_BYTES_MAX);
const DELETION = new Uint8Array([1, ...LARGE]);
const COMPACTION = new Uint8Array([2, ...LARGE]);

class Gate {
  readonly clock = new ManualClock();
  readonly asked: SpaceUse[] = [];
  refusals: Partial<Record<SpaceUse, SpaceRefusal>> = {};
  isRunning = true;
  readonly #volume: TightestVolume = { freeBytes: 60 * MIB, marginBytes: 64 * MIB, members: 3 };
  readonly gate = new SpaceGate({
    space: {
      whyNotWrite: ({ use }: SpaceRequest) => {
        this.asked.push(use);
        return this.refusals[use] ?? null;
      },
      tightest: () => this.#volume,
    },
    stateMachine: {
      freesSpace: ([kind]: Uint8Array) => kind !== 0,
      compacts: ([kind]: Uint8Array) => kind === 2,
    },
    proposals: { pendingBytes: 0 },
    clock: this.clock,
  });

  /** "passed" or the error, with how long it took. */
  async pass(data: Uint8Array, client = "client"): Promise<readonly [string, number]> {
    const beginMs = this.clock.now();
    const outcomes: string[] = [];
    const checkRunning = (): void => {
      if (!this.isRunning) {
        throw new Error("stopped");
      }
    };
    void this.gate
      .pass(data, { deadlineMs: beginMs + 10_000, client, checkRunning })
      .then(
        () => "passed",
        (error: { readonly detail?: { readonly reason?: string }; readonly message: string }) =>
          error.detail?.reason ?? error.message,
      )
      .then((outcome) => outcomes.push(outcome));
    for (;;) {
      await new Promise(setImmediate);
      const [outcome] = outcomes;
      if (outcome !== undefined) {
        return [outcome, this.clock.now() - beginMs];
      }
      this.clock.advance(100);
    }
  }
}

describe("a proposal on a nearly full volume", () => {
  it("is judged by what it does to the space", async () => {
    const gate = new Gate();

    for (const data of [LARGE, SMALL, DELETION, COMPACTION]) {
      expect(await gate.pass(data)).toEqual(["passed", 0]);
    }

    const uses = gate.asked.filter((use, at) => use !== gate.asked[at - 1]);
    expect(uses).toEqual(["grow", "growSlightly", "grow", "delete", "compact"]);
  });

  it("is refused soon if no space will be free, and at half of its time if some might be", async () => {
    const gate = new Gate();
    gate.refusals = { grow: REFUSAL };
    expect(await gate.pass(LARGE)).toEqual(["noSpace", 800]);

    gate.refusals = { grow: { ...REFUSAL, isSettling: true } };
    expect(await gate.pass(LARGE)).toEqual(["noSpace", 5000]);
  });

  it("is told to come again if only the proposals before it take the space", async () => {
    const gate = new Gate();
    gate.refusals = { grow: { ...REFUSAL, isSettling: true, isCrowded: true } };

    expect(await gate.pass(LARGE)).toEqual(["queueFull", 5000]);
  });

  it("passes while large ones are refused if it is small, until there are too many", async () => {
    const gate = new Gate();
    gate.refusals = { grow: REFUSAL };
    let passed = 0;
    while ((await gate.pass(SMALL))[1] === 0) {
      passed += 1;
    }

    expect(passed).toBeGreaterThan(10);
    expect((await gate.pass(SMALL))[0]).toBe("passed");
    gate.refusals = { grow: REFUSAL, growSlightly: REFUSAL };
    expect((await gate.pass(SMALL))[0]).toBe("noSpace");
  });

  it("gets the reason why the node stops, if it does meanwhile", async () => {
    const gate = new Gate();
    gate.refusals = { grow: REFUSAL };
    gate.isRunning = false;

    expect(await gate.pass(LARGE)).toEqual(["stopped", 100]);
  });
});
