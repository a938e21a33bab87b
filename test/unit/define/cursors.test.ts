import { Buffer } from "node:buffer";
import { afterEach, describe, expect, it, vi } from "vitest";
import { pageOf, type Position } from "../../../src/state-machine/definition/page.ts";
import { isIndexValue } from "../../../src/state-machine/rows/index-spec.ts";
import { Random } from "../../support/random.ts";
import { sized } from "../../support/test-size.ts";

const REFUSAL = "INVALID_ARGUMENT: after must be the next of an earlier page of jobs";

/** Returns where a page with this cursor begins, or its refusal. */
function outcomeOf(json: Buffer | string, valueCount: number): Position | string | null {
  let position: Position | null = null;
  const entries = (after: Position | null): [] => {
    position = after;
    return [];
  };
  try {
    pageOf(
      { name: "jobs", bounds: [], valueCount, valuesOf: () => [], entries },
      { after: Buffer.from(json).toString("base64url") },
    );
    return position;
  } catch (error) {
    const { code, message } = error as Error & { code: string };
    return `${code}: ${message}`;
  }
}

/** Release 0.6.0 parses every cursor, and its members may run in the same cluster. */
function releasedOutcomeOf(json: Buffer, valueCount: number): Position | string {
  let parts: unknown;
  try {
    parts = JSON.parse(json.toString());
  } catch {
    return REFUSAL;
  }
  const [owner, key, ...values]: readonly unknown[] = Array.isArray(parts) ? parts : [];
  const isValid = owner === "jobs" && typeof key === "string" && values.length === valueCount;
  return isValid && values.every(isIndexValue) ? { key, values } : REFUSAL;
}

afterEach(() => void vi.restoreAllMocks());

describe("a cursor from a client", () => {
  it.each([
    ["nested arrays", `${"[".repeat(500_000)}0${"]".repeat(500_000)}`],
    ["nested objects", `${'{"34":'.repeat(200_000)}0${"}".repeat(200_000)}`],
    ["objects that are never closed", '{ "34":'.repeat(200_000)],
    ["many values after a valid start", `["jobs","a",1${",{}".repeat(400_000)}]`],
    ["one value too many", '["jobs","a",1,2]'],
  ])("is refused without being parsed if it has %s", (_name, json) => {
    const parse = vi.spyOn(JSON, "parse");

    const outcome = outcomeOf(json, 1);

    expect(parse.mock.calls.length).toBe(0);
    expect(outcome).toBe(REFUSAL);
  });

  it("may have a long key, a long number and any amount of whitespace", () => {
    const [key, space] = ['[{,"\\'.repeat(100_000), " \n\t\r".repeat(50_000)];
    const parts = ['"jobs"', JSON.stringify(key), `1.${"0".repeat(100_000)}`];

    const outcome = outcomeOf(`${space}[${space}${parts.join(`${space},`)}]${space}`, 1);

    expect(outcome).toEqual({ key, values: [1] });
  });

  it("has the same outcome as on release 0.6.0", () => {
    const random = new Random(1);
    const values = ['"a"', '"[,{"', '"\\\\"', '"\\","', '"\\u005b"', '""', "-1.5E+3", "0", "1e400"];
    // The last three are not valid UTF-8, which a parser replaces inside a string.
    const strays = [...'[]{},:"\\ \n0e'.split(""), "null", "[]", "\xff", "\xe2\x82", "\xf0"];
    let accepted = 0;
    const rounds = sized({ short: 5000, full: 200_000 });
    for (let round = 0; round < rounds; round += 1) {
      const valueCount = random.below(9);
      const parts = Array.from({ length: valueCount + 1 }, () => random.pick(values));
      let text = `["jobs",${parts.join(",")}]`;
      for (let count = random.below(3); count > 0; count -= 1) {
        const at = random.below(text.length + 1);
        text = text.slice(0, at) + random.pick(strays) + text.slice(at + random.below(2));
      }
      const json = Buffer.from(text, "latin1");
      const expected = releasedOutcomeOf(json, valueCount);

      expect(outcomeOf(json, valueCount), text).toEqual(expected);
      accepted += expected === REFUSAL ? 0 : 1;
    }
    expect(accepted).toBeGreaterThan(rounds / 10);
  });
});
