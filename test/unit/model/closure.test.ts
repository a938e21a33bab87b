import { expect, it } from "vitest";
import {
  CLOSED_REASONS,
  type Closure,
  closureOf,
  entriesFor,
  isOpen,
  storedClosure,
  withReason,
} from "../../../src/model/closure.ts";
import { reportedReasons } from "../../../src/model/closure-texts.ts";

const FENCE = { name: "move", mark: 7, fence: 3 };
const PLAN = '{"kind":"mirror","stage":{"fence":2}}';
const FENCED_PLAN = JSON.stringify({ kind: "fence", ...FENCE, before: PLAN });

/** A keyspace receives either a mirror's copy or a restore, and has any of the other reasons. */
const CLOSURES: readonly Closure[] = Array.from({ length: 2 ** CLOSED_REASONS.length }, (_, bits) =>
  CLOSED_REASONS.filter((_reason, at) => (bits >> at) & 1),
)
  .filter((reasons) => !(reasons.includes("copying") && reasons.includes("incomplete")))
  .flatMap((reasons) => [
    { reasons, fence: null, identity: null, plan: "" },
    { reasons, fence: reasons.includes("fenced") ? FENCE : null, identity: "0a1b", plan: PLAN },
  ]);

it("stores every combination of reasons, and is open only without any", () => {
  for (const closure of CLOSURES) {
    expect(closureOf(storedClosure(closure))).toEqual(closure);
    expect(isOpen(storedClosure(closure))).toBe(closure.reasons.length === 0);
  }
});

it("keeps all other reasons after each entry that ends one", () => {
  for (const closure of CLOSURES) {
    for (const ended of closure.reasons) {
      const position = { space: "t/", attempt: 1, step: 0, ...storedClosure(closure) };
      const [first, last = first] = entriesFor(position, withReason(closure, ended, false));
      const others = closure.reasons.filter((reason) => reason !== ended);
      for (const entry of [first, last]) {
        expect(closureOf({ state: "open", ...entry }).reasons).toEqual(others);
      }
      expect(last.type).toBe(others.length === 0 ? "openSpace" : "closeSpace");
    }
  }
});

it.each([
  ["fenced", `suspension${PLAN}`, ["suspended"]],
  ["fenced", FENCED_PLAN, ["fenced"]],
  ["target", PLAN, ["copying"]],
  ["target", `tenant restore${PLAN}`, ["incomplete"]],
  ["target", `tenant restoresuspension${PLAN}`, ["incomplete", "suspended"]],
] as const)(
  "reads and writes the gate %s %s as it has always been stored",
  (state, plan, reasons) => {
    const closure = closureOf({ state, plan });

    expect(closure).toMatchObject({ reasons, plan: PLAN });
    expect(storedClosure(closure)).toEqual({ state, plan });
  },
);

it.each([`suspension${PLAN}`, FENCED_PLAN])("leaves open what was opened with %s", (plan) => {
  expect(closureOf({ state: "open", plan })).toMatchObject({ reasons: [], plan: PLAN });
});

it("understands the status of older and of newer members", () => {
  expect(reportedReasons({ closedAs: "target", closedReasons: [] })).toEqual(["copying"]);
  expect(reportedReasons({ closedAs: "" })).toEqual([]);
  expect(reportedReasons({ closedReasons: ["suspended", "later"] })).toEqual(["suspended"]);
});
