import { describe, expect, it } from "vitest";
import {
  decodeOpenResult,
  encodeOpenSession,
  encodeStamped,
} from "../../../../src/state-machine/sessions/session-envelope.ts";
import {
  decodeResult,
  encodeResult,
  toStoredResult,
} from "../../../../src/state-machine/sessions/session-rows.ts";
import { request, SessionDriver, showResult } from "../../../support/session-driver.ts";

const ENDED = /^FAILED_PRECONDITION: session \d+ is not known/;

function callerOf(driver: SessionDriver, caller: string | null) {
  const apply = async (proposal: Uint8Array) =>
    (await driver.apply([encodeStamped({ timeMs: 1, caller, hasChecks: true }, proposal)]))[0];
  return {
    open: async (nonce = 7): Promise<number> => {
      const opened = await apply(encodeOpenSession(nonce));
      return opened?.kind === "applied" ? decodeOpenResult(opened.result) : 0;
    },
    ask: async (...given: Parameters<typeof request>) => showResult(await apply(request(...given))),
  };
}

describe("a session of format version 18", () => {
  it.each(["bob", null])("is unknown to the caller %j, also after a snapshot", async (name) => {
    const driver = new SessionDriver();
    const [ann, other] = [callerOf(driver, "ann"), callerOf(driver, name)];
    const id = await ann.open();
    const first = await ann.ask(id, 1, "a");
    await driver.move();
    const before = driver.rows();

    expect(await other.ask(id, 1, "a")).toMatch(ENDED);
    expect(await other.ask(id, 100, "b", 99)).toMatch(ENDED);
    expect(await driver.ask(id, 2, "b")).toMatch(ENDED);

    expect(driver.rows()).toEqual(before);
    expect(await ann.ask(id, 1, "a")).toBe(first);
    expect(await ann.ask(id, 2, "a")).not.toMatch(/^FAILED/);
  });

  it("does not end the sessions from before the switch", async () => {
    const driver = new SessionDriver();
    const id = await driver.open();

    expect(await callerOf(driver, "ann").ask(id, 1, "a")).not.toMatch(/^FAILED/);
  });

  it("has an id of its own that follows from the entry, and is a safe integer", async () => {
    const [lost, restored] = [new SessionDriver(), new SessionDriver()];
    const ann = callerOf(lost, "ann");

    // With the index added, the second nonce leads to the same number as the first.
    const ids = [await ann.open(2 ** 52 - 2), await ann.open(2 ** 52 - 3)];
    ids.push(await callerOf(restored, "ann").open(12_345));

    expect(ids).toEqual([2 ** 53 - 1, 2 ** 52, 2 ** 52 + 12_346]);
  });

  it("is not pushed out by another caller's sessions or results", async () => {
    const limits = { sessionsMax: 4, sessionResultsMax: 2, resultsMax: 4 };
    const driver = new SessionDriver({ limits });
    const [ann, bob] = [callerOf(driver, "ann"), callerOf(driver, "bob")];
    const id = await ann.open();
    const first = await ann.ask(id, 1, "a");

    for (let count = 0; count < 20; count += 1) {
      const flood = await bob.open();
      for (let sequence = 1; sequence <= count % 3; sequence += 1) {
        expect(await bob.ask(flood, sequence, "b")).not.toMatch(ENDED);
      }
    }

    expect(await ann.ask(id, 1, "a")).toBe(first);
  });
});

describe("the stored result of a refusal", () => {
  const refusal = { kind: "rejected", code: "NOT_FOUND", message: "€".repeat(5000) } as const;
  const stored = (...given: Parameters<typeof toStoredResult>) =>
    decodeResult(encodeResult(1, toStoredResult(...given))).result;

  it("is cut from format version 18 on, and so stays a refusal", () => {
    expect(stored(refusal)).toEqual({ kind: "notKept", bytes: 15_000 });
    expect(stored(refusal, { hasChecks: true })).toEqual({ ...refusal, message: "€".repeat(2730) });
  });

  it("still says that an idempotency key's command was done", () => {
    const done = { ...refusal, message: "done", session: "result-not-kept" } as const;

    expect(stored(done, { hasChecks: true })).toEqual(done);
    expect(stored(done)).toEqual({ ...refusal, message: "done" });
  });
});
