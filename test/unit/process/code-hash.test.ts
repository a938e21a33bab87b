import { describe, expect, it } from "vitest";
import { defineStateMachine, defineTimer, since } from "../../../src/index.ts";
import { codeHashOf } from "../../../src/process/hosting/code-hash.ts";

const create = (): never => {
  throw new Error("hashing must not create the state machine");
};
const hashOf = (source: object): Promise<string> =>
  codeHashOf({ kind: "function", create, source });

describe("the hash of an embedded member's code", () => {
  it("follows the text of nested functions, and not their order", async () => {
    const hash = await hashOf({ commands: { add: () => 1, take: () => 2 } });
    expect(hash).toMatch(/^[0-9a-f]{12}$/);
    expect(await hashOf({ commands: { take: () => 2, add: () => 1 } })).toBe(hash);
    expect(await hashOf({ commands: { add: () => 1, take: () => 3 } })).not.toBe(hash);
  });

  it("covers the wrapped commands and the timers of a definition", async () => {
    const [one, two] = [(): number => 1, (): number => 2];
    const hashWith = (command: () => number, timer: () => number): Promise<string> =>
      hashOf(
        defineStateMachine({
          version: 2,
          commands: { add: since(2, command) },
          queries: {},
          timers: [defineTimer("expire", timer)],
        }),
      );
    const hashes = [hashWith(one, one), hashWith(two, one), hashWith(one, two), hashWith(one, one)];
    expect(new Set(await Promise.all(hashes)).size).toBe(3);
  });

  it("covers the methods of a class", async () => {
    class Rules {
      apply(): number {
        return 1;
      }
    }
    class OtherRules {
      apply(): number {
        return 2;
      }
    }
    expect(await hashOf(new Rules())).not.toBe(await hashOf(new OtherRules()));
  });

  it("ignores what a schema caches, and survives cycles", async () => {
    const input = { "~standard": {} };
    const source: Record<string, object> = { add: { input, run: () => 1 } };
    source["self"] = source;
    const hash = await hashOf(source);
    Object.assign(input, { compiled: () => true });
    expect(await hashOf(source)).toBe(hash);
  });
});
