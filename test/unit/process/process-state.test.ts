import { describe, expect, it } from "vitest";
import {
  type ProcessState,
  toEnding,
  toWithdrawn,
  withdrawalOf,
  withoutAbandonment,
} from "../../../src/process/process-state.ts";

const ACTIVE: ProcessState = { kind: "active" };
const divergence = { index: 7, committed: 9, stateDiffers: true } as const;

describe("the state of a node process", () => {
  it("keeps a divergence and an abandonment when a later reason is given", () => {
    const diverged = toWithdrawn(ACTIVE, "diverged", { divergence });
    const abandoned = toWithdrawn(diverged, "abandoned", { isAbandoned: true });

    expect(toWithdrawn(abandoned, "damaged")).toEqual({
      kind: "withdrawn",
      withdrawal: { sentence: "damaged", divergence, isAbandoned: true },
    });
  });

  it("stays withdrawn when the abandonment is revoked", () => {
    const abandoned = toWithdrawn(ACTIVE, "abandoned", { isAbandoned: true });

    expect(withoutAbandonment(abandoned)).toEqual({
      kind: "withdrawn",
      withdrawal: { sentence: "abandoned", divergence: null, isAbandoned: false },
    });
  });

  it.each(["stopping", "restarting"] as const)(
    "is both withdrawn and %s in either order",
    (kind) => {
      const withdrawal = { sentence: "diverged", divergence, isAbandoned: false };
      const withdrawnFirst = toEnding(toWithdrawn(ACTIVE, "diverged", { divergence }), kind);
      const endingFirst = toWithdrawn(toEnding(ACTIVE, kind), "diverged", { divergence });

      expect(withdrawnFirst).toEqual({ kind, withdrawal });
      expect(endingFirst).toEqual({ kind, withdrawal });
    },
  );

  it("is not withdrawn by a graceful stop", () => {
    expect(withdrawalOf(toEnding(ACTIVE, "stopping"))).toBeNull();
  });

  it("restarts if both a stop and a restart were requested", () => {
    expect(toEnding(toEnding(ACTIVE, "stopping"), "restarting").kind).toBe("restarting");
    expect(toEnding(toEnding(ACTIVE, "restarting"), "stopping").kind).toBe("restarting");
  });
});
