import { expect, it } from "vitest";
import { eventually } from "../../../support/eventually.ts";
import { fakeContext } from "../../../support/service-fakes.ts";
import { LockDriver } from "./lock-driver.ts";

it("reads the queue of a lock in one of its user's turns for lists", async () => {
  const driver = await LockDriver.create();
  for (const name of ["ann", "bob"]) {
    await driver.kv.done({ type: "auth", change: { type: "userAdd", name, hash: null } });
  }
  const ann = { kind: "user", name: "ann", revision: 9 } as const;
  const list = async () => await driver.meters.of(ann)?.work.affordList(0, fakeContext({}));
  const turns = [await list(), await list(), await list()];

  const waiting = driver.lock(1, "first", ann);
  await eventually(() => expect(driver.keys).toEqual(["first/1"]));
  await driver.lock(2, "second", { ...ann, name: "bob" }).answer;
  expect(waiting.state.answer).toBeNull();

  turns[0]?.[Symbol.dispose]();
  await waiting.answer;
});
