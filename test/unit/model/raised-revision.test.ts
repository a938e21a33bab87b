import { describe, expect, it } from "vitest";
import { COPIED_REVISION_MAX } from "../../../src/model/keyspaces.ts";
import { raisedRevision } from "../../../src/model/raised-revision.ts";

const nowMs = Date.parse("2027-03-10T14:31:59Z");

describe("raisedRevision", () => {
  it("is a billion above the highest known revision, however early the clock is", () => {
    expect(raisedRevision({ highestKnown: 7, nowMs: 0 })).toBe(1_000_000_007);
    expect(raisedRevision({ highestKnown: 1e14, nowMs })).toBe(1e14 + 1e9);
  });

  it("is above all that a busy cluster has written since an earlier restore", () => {
    const written = raisedRevision({ highestKnown: 7, nowMs }) + 2 * 50_000;
    expect(raisedRevision({ highestKnown: 7, nowMs: nowMs + 2000 })).toBeGreaterThan(written);
  });

  it("is above a cluster that was restored twice, although nobody knows its revision", () => {
    const first = raisedRevision({ highestKnown: 7, nowMs });
    const second = raisedRevision({ highestKnown: first + 9, nowMs: nowMs + 60_000 });
    expect(second).toBeGreaterThan(first + 9);
    for (const highestKnown of [7, first + 9]) {
      expect(raisedRevision({ highestKnown, nowMs: nowMs + 120_000 })).toBeGreaterThan(
        second + 1e6,
      );
    }
  });

  it("stays within the revisions that a log entry may have", () => {
    const highestKnown = COPIED_REVISION_MAX - 5;
    expect(raisedRevision({ highestKnown, nowMs })).toBe(COPIED_REVISION_MAX);
  });

  it("leaves room for mirrors and further recoveries, however late the clock is", () => {
    const revision = raisedRevision({ highestKnown: 7, nowMs: Date.parse("9999-01-01") });
    expect(COPIED_REVISION_MAX - revision).toBeGreaterThan(3e13);
  });
});
