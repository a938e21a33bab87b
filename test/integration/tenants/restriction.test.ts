import { expect, it, onTestFinished } from "vitest";
import { SharedNode } from "./shared-node.ts";

it("never undoes a revocation or a deletion that races with a cap", async () => {
  const shared = await SharedNode.start({ hasUsers: true });
  onTestFinished(() => shared.close());
  const { users } = shared;
  const name = "ann";
  // A cap that loses the race is refused, and the operator would send it again.
  const cap = (...all: number[]) =>
    Promise.allSettled(all.map((watches) => users.restrict({ name, maxLimits: { watches } })));
  for (let round = 0; round < 20; round += 1) {
    await users.put({ name, revocation: "old" });
    await users.restrict({ name, maxLimits: { watches: 9 } });
    await users.restrict({ name, maxLimits: { watches: 10 } });
    expect((await users.list(name)).users).toMatchObject([{ limits: { watches: 9 } }]);

    await Promise.all([cap(8), users.put({ name, revocation: "new" }), cap(7, 6, 5)]);
    expect((await users.list(name)).users).toMatchObject([{ revocation: "new" }]);

    await Promise.all([cap(4), users.delete(name), cap(3, 2, 1)]);
    expect((await users.list(name)).users).toEqual([]);
  }
  await expect(users.restrict({ name, narrowsRanges: true, ranges: [{}] })).rejects.toThrow(
    "ranges[0] must have a key",
  );
});
