import { expect, it } from "vitest";
import { LoopTasks } from "../../../src/core/loop-tasks.ts";
import { RaftError } from "../../../src/core/errors.ts";
import { rejection } from "../../support/node-harness.ts";

it("tasks run in order, one after another, when the run loop gets to them", async () => {
  const tasks = new LoopTasks();
  const events: string[] = [];
  const first = tasks.add(async () => {
    events.push("first begins");
    await Promise.resolve();
    events.push("first ends");
    return 1;
  });
  const second = tasks.add(() => events.push("second"));
  expect(events).toEqual([]);

  await tasks.run();

  expect(await first).toBe(1);
  expect(await second).toBe(3);
  expect(events).toEqual(["first begins", "first ends", "second"]);
});

it("a task that is refused tells its caller only, any other error ends the turn as well", async () => {
  const tasks = new LoopTasks();
  const refusal = new RaftError("no", { code: "RAFT", reason: "transferRefused" });
  const broken = new Error("a bad disk");
  const refused = rejection(tasks.add(() => Promise.reject(refusal)));
  const fatal = rejection(tasks.add(() => Promise.reject(broken)));

  expect(await rejection(tasks.run())).toBe(broken);
  expect([await refused, await fatal]).toEqual([refusal, broken]);
});

it("no more than 16 wait, and a stop answers all of them", async () => {
  const tasks = new LoopTasks();
  const waiting = Array.from({ length: 16 }, () => rejection(tasks.add(() => 0)));

  expect(await rejection(tasks.add(() => 0))).toMatchObject({ detail: { reason: "queueFull" } });
  tasks.stop(null);

  expect(await Promise.all(waiting)).toMatchObject(waiting.map(() => ({ code: "STOPPED" })));
  expect(await rejection(tasks.add(() => 0))).toMatchObject({ code: "STOPPED" });
});
