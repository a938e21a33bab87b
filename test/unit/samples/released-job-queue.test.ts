import { beforeEach, describe, expect, it } from "vitest";
import type { RowRules } from "../../../src/state-machine/rows/types.ts";
import { RowsDriver } from "../state-machine/rows/rows-driver.ts";

const FILE = new URL("../../suites/package/programs/released/job-queue/queue.js", import.meta.url);
const queue: RowRules = await import(FILE.href);

let driver: RowsDriver;
beforeEach(() => {
  driver = new RowsDriver(queue);
});

async function apply(command: unknown): Promise<unknown> {
  const [result] = await driver.apply(command);
  return result;
}
const add = (job: unknown): Promise<unknown> => apply({ add: job });
const take = (worker: string, now: number, until = now + 10): Promise<unknown> =>
  apply({ take: { worker, now, until } });
const finish = (worker: string, id: unknown, result: unknown): Promise<unknown> =>
  apply({ finish: { worker, id, result } });

describe("the job queue of release 0.5.0", () => {
  it("gives each job to one worker, the oldest first, and keeps the results", async () => {
    const first = await add("a");
    const second = await add({ mail: 5 });

    expect(await take("ann", 1)).toEqual({ id: first, job: "a" });
    expect(await take("bob", 1)).toEqual({ id: second, job: { mail: 5 } });
    expect(await take("ann", 1)).toBeNull();
    expect(await finish("bob", second, "sent")).toBe(true);
    expect(await driver.query("done/")).toEqual([
      [`done/${String(second)}`, { job: { mail: 5 }, result: "sent" }],
    ]);
    expect(await driver.query("open/")).toEqual([
      [`open/${String(first)}`, { job: "a", worker: "ann", until: 11 }],
    ]);
  });

  it("gives a job to another worker after its time, and then records only that one's result", async () => {
    const id = await add("a");
    await take("ann", 1);

    expect(await take("bob", 10)).toBeNull();
    expect(await take("bob", 11)).toEqual({ id, job: "a" });
    expect(await finish("ann", id, "late")).toBe(false);
    expect(await finish("bob", id, "in time")).toBe(true);
    expect(await finish("bob", id, "again")).toBe(false);
    expect(await driver.query()).toEqual([[`done/${String(id)}`, { job: "a", result: "in time" }]]);
  });

  it("records a late result if nobody else has taken the job", async () => {
    const id = await add("a");
    await take("ann", 1);

    expect(await finish("ann", id, "late")).toBe(true);
    expect(await take("bob", 100)).toBeNull();
  });

  it("does not finish a job that nobody has taken", async () => {
    const id = await add("a");

    expect(await apply({ finish: { id } })).toBe(false);
    expect(await finish("ann", id, "done")).toBe(false);
    expect(await take("ann", 1)).toEqual({ id, job: "a" });
  });

  it.each([{}, null, { take: {} }, { take: { worker: "ann", now: 5, until: 5 } }])(
    "refuses %j",
    async (command) => {
      await add("a");

      expect(await apply(command)).toEqual(expect.stringMatching(/^[A-Z_]+: /));
    },
  );
});
