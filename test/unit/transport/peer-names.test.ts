import { describe, expect, it } from "vitest";
import { PeerNames } from "../../../src/transport/peer-names.ts";
import { ManualClock } from "../../support/manual-clock.ts";
import { settle } from "../../support/node-harness.ts";
import { failedLookup } from "../../support/system-errors.ts";

type Found = (error: Error | null, addresses?: { address: string; family: number }[]) => void;

/** DNS that answers when the test says so. */
function createNames(lookupsMax = 2) {
  const clock = new ManualClock();
  const asked: string[] = [];
  const open: Found[] = [];
  const names = new PeerNames({
    clock,
    resolver: {
      lookupsMax,
      probe: async (name) => name.startsWith("healthy"),
      lookup: (name, found) => {
        asked.push(name);
        open.push(found);
      },
    },
  });
  const results: string[] = [];
  const find = (name: string, lastHost: string | null = null): { isWanted: boolean } => {
    const connection = { isWanted: true };
    const lookup = names.lookupFor({ lastHost, isWanted: () => connection.isWanted });
    lookup(name, {}, (error, address) => {
      const found = typeof address === "string" ? address : "several addresses";
      results.push(`${name} ${error === null ? found : error.message}`);
    });
    return connection;
  };
  const answer = (result: string | [Error], at = 0): void => {
    const [found] = open.splice(at, 1);
    if (Array.isArray(result)) {
      found?.(...result);
    } else {
      found?.(null, [{ address: result, family: 4 }]);
    }
  };
  return { clock, asked, results, find, answer };
}

describe("the names of peers", () => {
  it("are looked up one at a time, and once for all who wait for the same", () => {
    const { asked, results, find, answer } = createNames();

    for (const name of ["a", "b", "c", "a"]) {
      find(name);
    }
    expect(asked).toEqual(["a"]);
    answer("10.0.0.1");
    expect(asked).toEqual(["a", "b"]);
    answer(failedLookup("ENOTFOUND", "b"));
    answer("10.0.0.3");

    expect(results).toEqual([
      "a 10.0.0.1",
      "a 10.0.0.1",
      "b getaddrinfo ENOTFOUND b",
      "c 10.0.0.3",
    ]);
  });

  it.each([2, 5])("keep one of %i threads for names whose probe succeeds", async (lookupsMax) => {
    const { clock, asked, results, find, answer } = createNames(lookupsMax);
    const silent = ["a", "b", "c", "d", "e"];
    const healthy = ["healthy-1", "healthy-2"];

    for (const name of [...silent, ...healthy]) {
      find(name);
    }
    clock.advance(250);
    await settle();
    expect(asked).toHaveLength(lookupsMax);
    answer("10.0.0.1", -1);
    answer("10.0.0.2", -1);

    expect(asked).toEqual([...silent.slice(0, lookupsMax - 1), ...healthy]);
    expect(results).toEqual(["healthy-1 10.0.0.1", "healthy-2 10.0.0.2"]);
  });

  it("keep their place in the queue between two connection attempts", () => {
    const { asked, find, answer } = createNames();

    find("a");
    find("b").isWanted = false;
    find("c");
    answer(failedLookup("EAI_AGAIN", "a"));

    expect(asked).toEqual(["a", "b"]);
  });

  it("give way to the last known address when DNS is silent or has none", () => {
    const { clock, asked, results, find, answer } = createNames();

    find("a", "10.0.0.9");
    find("b", "fd00::9");
    expect(results).toEqual([]);
    clock.advance(250);
    expect(results).toEqual(["a 10.0.0.9", "b fd00::9"]);
    clock.advance(10_000);
    answer(failedLookup("EAI_AGAIN", "a"));
    find("a", "10.0.0.9");
    answer(failedLookup("EAI_AGAIN", "a"));

    expect(results).toEqual(["a 10.0.0.9", "b fd00::9", "a 10.0.0.9"]);
    // Nobody waited for the second one any more.
    expect(asked).toEqual(["a", "a"]);
  });

  it("serve the next connection where the answer came too late for the one that asked", async () => {
    const { clock, asked, results, find, answer } = createNames();

    find("a", "10.0.0.9");
    clock.advance(1000);
    answer("10.0.0.1");
    find("a", "10.0.0.9");
    await settle();
    expect(results).toEqual(["a 10.0.0.9", "a 10.0.0.1"]);

    find("a").isWanted = false;
    answer("10.0.0.2");
    clock.advance(60_000);
    find("a");
    answer("10.0.0.3");

    expect(results).toEqual(["a 10.0.0.9", "a 10.0.0.1", "a 10.0.0.3"]);
    expect(asked).toEqual(["a", "a", "a"]);
  });
});
