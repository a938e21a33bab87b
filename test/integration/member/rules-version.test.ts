import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { type Member, type RowRules, startMember } from "../../../src/index.ts";
import { eventually } from "../../support/eventually.ts";
import { freeAddress } from "../../support/free-port.ts";
import { PATIENT_CALL, propose } from "./patient-calls.ts";

const sample = async (name: string): Promise<RowRules> =>
  await import(
    new URL(`../../suites/package/programs/released/job-queue/${name}`, import.meta.url).href
  );
const FIRST = await sample("queue.js");
const SECOND = { ...(await sample("queue-2.js")), oldestVersion: 1 };

let folder = "";
let peers: readonly string[] = [];
let members: Member[] = [];

beforeEach(async () => {
  folder = mkdtempSync(join(tmpdir(), "rules-"));
  peers = [await freeAddress(), await freeAddress(), await freeAddress()];
  members = await Promise.all([0, 1, 2].map((at) => start(at, FIRST)));
});
afterEach(async () => {
  await Promise.all(members.splice(0).map((member) => member.close().catch(() => undefined)));
  rmSync(folder, { recursive: true, force: true });
});

async function start(at: number, stateMachine: RowRules): Promise<Member> {
  return await startMember({
    folder: join(folder, String(at)),
    address: peers[at] ?? "",
    peers,
    stateMachine,
    nodeOptions: { "tick-ms": "20" },
  });
}

async function restart(at: number, stateMachine: RowRules): Promise<void> {
  await members[at]?.close();
  members[at] = await start(at, stateMachine);
}

/**
 * Finishes a job and tries to delete its record, each by another member. Returns whether the
 * cluster has done so; if not, it must have refused as the old rules do.
 */
async function forgets(): Promise<boolean> {
  const [first, second, third] = members as [Member, Member, Member];
  const id = String(await propose(first, { add: "sweep" }));
  await propose(second, { take: { worker: "ann", now: 1, until: 2 } });
  await propose(third, { finish: { worker: "ann", id, result: "swept" } });
  const refusal = await propose(first, { forget: id }).then(
    () => null,
    (error: Error) => error.message,
  );
  const record = [`done/${id}`, { job: "sweep", result: "swept" }];

  const records = await Promise.all(
    members.map((member) => member.query(`done/${id}`, PATIENT_CALL)),
  );
  expect(records).toEqual(members.map(() => (refusal === null ? [] : [record])));
  expect([null, "a command is add, take or finish"]).toContain(refusal);
  return refusal === null;
}

describe("a command of new rules", () => {
  it.each([
    { order: "upwards", restarts: [0, 1, 2] },
    { order: "downwards", restarts: [2, 1, 0] },
    { order: "with one put back on the way", restarts: [1, -1, 0, 2, 1] },
  ])("works once every member knows them: restarted $order", async ({ restarts }) => {
    for (const at of restarts) {
      // Before each restart at least one member has the old module.
      expect(await forgets()).toBe(false);
      await restart(Math.abs(at), at < 0 ? FIRST : SECOND);
    }

    await eventually(async () => expect(await forgets()).toBe(true));

    await members[1]?.close();
    await expect(start(1, FIRST)).rejects.toThrow(/uses version 2 .* knows up to 1/);
    members[1] = await start(1, SECOND);
    expect(await forgets()).toBe(true);
  });
});

it("ends a member that joins without the code in force, and says what it lacks", async () => {
  for (const at of [0, 1, 2]) {
    await restart(at, SECOND);
  }
  await eventually(async () => expect(await forgets()).toBe(true));
  peers = [...peers, await freeAddress()];

  const joiner = await start(3, FIRST);

  await expect(joiner.ended).rejects.toThrow(/uses version 2 .* knows up to 1/);
  expect(await forgets()).toBe(true);
});
