import { expect, it } from "vitest";
import { consume, openLater, relay, type RelayHooks } from "../../../src/utils/relay.ts";

const BROKEN = new Error("broken");

function setup(map: RelayHooks<number, number>["map"], failsAt = 0) {
  const log: unknown[] = [];
  async function* source(): AsyncIterable<number> {
    try {
      for (const item of [1, 2, 3]) {
        if (item === failsAt) {
          throw BROKEN;
        }
        log.push(`read ${item}`);
        yield item;
      }
    } finally {
      log.push("closed");
    }
  }
  const items = relay(source, {
    map,
    failed: (cause) => new Error("converted", { cause }),
    ended: () => void log.push("ended"),
  });
  const read = async (last = 0): Promise<void> => {
    for await (const item of items) {
      log.push(item);
      if (item === last) {
        break;
      }
    }
  };
  return { log, read, items };
}

it("converts each item, and reads the next one only when it is requested", async () => {
  const { log, read } = setup((item) => (item === 2 ? Promise.resolve(20) : item * 10));

  await read();
  await read();

  expect(log).toEqual(["read 1", 10, "read 2", 20, "read 3", 30, "closed", "ended"]);
});

it("closes its source when its reader leaves", async () => {
  const { log, read } = setup((item) => item);

  await read(1);

  expect(log).toEqual(["read 1", 1, "closed", "ended"]);
});

it.each([
  { why: "its source fails", map: (item: number) => item, failsAt: 1 },
  { why: "a conversion rejects", map: () => Promise.reject(BROKEN), failsAt: 0 },
  {
    why: "a conversion throws",
    map: () => {
      throw BROKEN;
    },
    failsAt: 0,
  },
])("ends once with the converted error if $why", async ({ map, failsAt }) => {
  const { log, read } = setup(map, failsAt);

  await expect(read()).rejects.toMatchObject({ message: "converted", cause: BROKEN });
  await read();

  expect(log.filter((entry) => entry !== "read 1")).toEqual(["closed", "ended"]);
});

it("fails and ends if its source cannot be opened", async () => {
  let ends = 0;
  const open = (): never => {
    throw BROKEN;
  };
  const items = relay(open, { map: String, ended: () => void (ends += 1) });

  await expect(items[Symbol.asyncIterator]().next()).rejects.toBe(BROKEN);
  expect(ends).toBe(1);
});

it("closes a source that was opened later if its consumer fails", async () => {
  const { items, log } = setup((item) => item);
  const later = openLater(() => Promise.resolve(items));

  const consuming = consume(later, (item) => (item === 2 ? Promise.reject(BROKEN) : null));

  await expect(consuming).rejects.toBe(BROKEN);
  expect(log).toEqual(["read 1", "read 2", "closed", "ended"]);
});
