import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import {
  callAt,
  fillingFor,
  OPERATION_NAMES,
  OPERATIONS,
  type Operation,
  type Work,
} from "../../bench/cluster/calls.ts";

/** Unless told how many: so many that each known key has been used in every kind of call. */
function callsOf(work: Work, { run = 1, count = 0 } = {}) {
  const enough = work.known * work.calls.length * (work.hasNewKeys ? 2 : 1);
  return Array.from({ length: count || enough }, (_, number) => {
    const call = callAt(work, { run, number });
    return { ...call, key: `${call.run}/${call.first}` };
  });
}

function isKnown({ run }: { readonly run: number }): boolean {
  return run === 0;
}

function distinct(calls: readonly { readonly key: string }[]): number {
  return new Set(calls.map(({ key }) => key)).size;
}

describe("what the load generators do", () => {
  it("overwrites every known key, and writes as many new ones", () => {
    const { known } = OPERATIONS.put;
    const calls = callsOf(OPERATIONS.put);
    const fresh = calls.filter((call) => !isKnown(call));

    expect(calls.every(({ kind }) => kind === "put")).toBe(true);
    expect(fresh).toHaveLength(known);
    expect(distinct(fresh)).toBe(known);
    expect(distinct(calls.filter(isKnown))).toBe(known);
  });

  it("writes new keys that no run before has written", () => {
    const first = new Set(callsOf(OPERATIONS.put).map(({ key }) => key));
    const again = callsOf(OPERATIONS.mixed, { run: 2 }).filter(({ key }) => first.has(key));

    expect(again.every(isKnown)).toBe(true);
  });

  it("mixes gets with as many puts, of which half are of new keys", () => {
    const { known } = OPERATIONS.mixed;
    const puts = callsOf(OPERATIONS.mixed).filter(({ kind }) => kind === "put");

    expect(puts).toHaveLength(2 * known);
    expect(puts.filter(isKnown)).toHaveLength(known);
  });

  it.each(OPERATION_NAMES)("uses all that exists and nothing else, for %s", (name: Operation) => {
    const work = OPERATIONS[name];
    const { known, keysPerCall } = work;
    for (const kind of new Set(work.calls)) {
      const found = callsOf(work).filter((call) => call.kind === kind && isKnown(call));

      expect(distinct(found)).toBe(known - keysPerCall + 1);
      expect(Math.min(...found.map(({ first }) => first))).toBe(0);
      expect(Math.max(...found.map(({ first }) => first))).toBe(known - keysPerCall);
    }
  });

  it.each(OPERATION_NAMES)("writes every known key once before, for %s", (name: Operation) => {
    const { known, calls } = OPERATIONS[name];
    const filling = callsOf(fillingFor(OPERATIONS[name]), { run: 0, count: known });

    expect(distinct(filling)).toBe(known);
    expect(filling.every(({ kind }) => kind === (calls.includes("renew") ? "grant" : "put"))).toBe(
      true,
    );
  });

  it("is the same in Go", () => {
    const source = readFileSync("test/bench/cluster/go/main.go", "utf8");
    const stride = callAt(OPERATIONS.get, { run: 1, number: 1 }).first;

    expect(/stride\s+= (\d+)/.exec(source)?.[1]).toBe(String(stride));
  });
});
