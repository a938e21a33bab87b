import { spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";
import { expect, it, onTestFinished } from "vitest";
import { freeAddress } from "../../support/free-port.ts";
import { poll } from "../../support/poll.ts";
import { builtLibrary } from "../../support/programs.ts";
import { createTestFolder } from "../../support/test-folder.ts";

const PROGRAM = fileURLToPath(new URL("../../../samples/plain-nodes/node.js", import.meta.url));

async function start(args: readonly string[]) {
  const child = spawn(process.execPath, [PROGRAM, ...args], { stdio: ["pipe", "pipe", "inherit"] });
  const exited = once(child, "exit");
  onTestFinished(async () => {
    child.kill("SIGKILL");
    await exited;
  });
  const lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
  const next = async (): Promise<string> => String((await lines.next()).value);
  expect(await next()).toMatch(/^node \d runs/);
  const type = async (line: string): Promise<string> => {
    child.stdin.write(`${line}\n`);
    return await next();
  };
  /** A plain node has no sessions, so an addition whose outcome is unknown may have counted. */
  const total = async (line: string): Promise<number> => {
    const [, digits] = await poll("a total", async () => /^total = (\d+)$/.exec(await type(line)));
    return Number(digits);
  };
  return { child, exited, type, total };
}

it("runs three plain nodes in three processes, which outlast the crash of one", async () => {
  builtLibrary();
  const folder = await createTestFolder("plain-nodes-");
  const peers = [await freeAddress(), await freeAddress(), await freeAddress()];
  const startAt = (at: number) => start([join(folder, `${at}`), peers[at] ?? "", ...peers]);
  const [first, second, third] = await Promise.all([startAt(0), startAt(1), startAt(2)]);

  const before = await first.total("5");
  expect(before).toBeGreaterThanOrEqual(5);
  expect(await third.total("")).toBeGreaterThanOrEqual(before);

  first.child.kill("SIGKILL");
  await first.exited;
  const after = await second.total("1000");
  expect(after).toBeGreaterThanOrEqual(before + 1000);
  const restarted = await startAt(0);
  expect(await restarted.total("")).toBeGreaterThanOrEqual(after);

  restarted.child.stdin.end();
  expect(await restarted.exited).toEqual([0, null]);
});
