import { expect, it } from "vitest";
import { yieldToIo } from "../../../src/utils/clock.ts";
import { IterationAllowance } from "../../../src/utils/iteration-allowance.ts";

it("lets the last piece of work exceed it, and carries no debt into the next iteration", async () => {
  const allowance = new IterationAllowance({ units: 10 });
  const take = (): boolean[] => [9, 100, 1].map((units) => allowance.take(units));

  expect(take()).toEqual([true, true, false]);
  await allowance.renewal();
  expect(take()).toEqual([true, true, false]);
});

it("counts each owner separately, and is renewed once although nobody waits", async () => {
  let renewals = 0;
  const onRenewed = (): void => {
    renewals += 1;
  };
  const allowance = new IterationAllowance({ unitsPerOwner: 2 }, { yieldToIo, onRenewed });
  const usedUp = (): boolean[] => [1, 2].map((id) => allowance.isUsedUpBy({ id }));
  for (const id of [1, 2, 1]) {
    allowance.spend(1, { id });
  }
  expect(usedUp()).toEqual([true, false]);

  await yieldToIo();
  await yieldToIo();

  expect(usedUp()).toEqual([false, false]);
  expect(renewals).toBe(1);
});
