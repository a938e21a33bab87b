import { setImmediate as nextTurn } from "node:timers/promises";
import { expect, it, onTestFinished } from "vitest";
import { SharedNode } from "./shared-node.ts";

it("never undoes a revocation or a deletion that races with a cap", async () => {
  const shared = await SharedNode.start({ hasUsers: true });
  onTestFinished(() => shared.close());
  const { users } = shared;
  const name = "ann";
  // The caps are sent one by one, so that some arrive while the change is in the log but has not
  // been applied. A cap that loses the race is refused, and the operator would send it again.
  const capDuring = async (change: Promise<unknown>, highest: number): Promise<void> => {
    const calls = [change];
    for (let watches = highest; watches > highest - 20; watches -= 1) {
      calls.push(Promise.allSettled([users.restrict({ name, maxLimits: { watches } })]));
      await nextTurn();
    }
    await Promise.all(calls);
  };
  for (let round = 0; round < 20; round += 1) {
    await users.put({ name, revocation: "old" });
    await users.restrict({ name, maxLimits: { watches: 90 } });
    await users.restrict({ name, maxLimits: { watches: 100 } });
    expect((await users.list(name)).users).toMatchObject([{ limits: { watches: 90 } }]);

    await capDuring(users.put({ name, revocation: "new" }), 80);
    expect((await users.list(name)).users).toMatchObject([{ revocation: "new" }]);

    await capDuring(users.delete(name), 40);
    expect((await users.list(name)).users).toEqual([]);
  }
  await expect(users.restrict({ name, narrowsRanges: true, ranges: [{}] })).rejects.toThrow(
    "ranges[0] must have a key",
  );
});
