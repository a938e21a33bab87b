import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { CLIENT } from "../../../src/gen/methods.ts";
import { ENTRY_MESSAGE } from "../../../src/process/poison/entry-record.ts";
import { commandsIn, readCommandNote } from "../../../src/utils/failed-command.ts";
import {
  type RaftNodeProcess,
  type RaftNodeProcessOptions,
} from "../../support/raft-node-process.ts";
import { dataFolder, newFolder, spawnNode, startNode } from "../../support/test-members.ts";
import { bootstrap, bytes, TestClient } from "./grpc-client.ts";

/** Starts a member, and sends it a harmless command and then one that runs `poison`. */
async function poisoned(poison: string, options: RaftNodeProcessOptions) {
  const folder = await newFolder();
  const module = join(folder, "rules.mjs");
  writeFileSync(
    module,
    `export const query = () => null, trialRuns = false;
     export function apply(command) { if (command === "bad") misbehave(); }
     function misbehave() { ${poison} }`,
  );
  const args = [`--state-machine=${module}`, ...(options.args ?? [])];
  const same = { ...options, folder, args };
  const first = await startNode(same);
  first.expectExit();
  const start = async (): Promise<RaftNodeProcess> => {
    const node = await spawnNode(same);
    node.expectExit();
    return node;
  };
  const admin = new TestClient(first.addresses.admin);
  const client = new TestClient(first.addresses.client);
  onTestFinished(() => [admin, client].forEach((one) => one.close()));
  await bootstrap(admin);
  const { index } = await client.unary(CLIENT.Propose, { data: bytes('"good"') });
  await expect(client.unary(CLIENT.Propose, { data: bytes('"bad"') })).rejects.toThrow(/./);
  return { first, start, folder, goodIndex: index };
}

describe("a command that stops a member", () => {
  it("is named with the place of its endless loop, and logged at the next start", async () => {
    const args = ["--command-timeout-seconds=2"];
    const { first, start, goodIndex } = await poisoned("for (;;);", { args });

    expect((await first.exited).code).toBe(70);
    const { sentence, stack } = await first.line("node failed");
    expect(sentence).toMatch(/^the state machine hangs/);
    expect(stack).toContain("misbehave");
    const index = commandsIn(String(sentence))?.first;
    expect(index).toBeGreaterThan(goodIndex);
    expect(await (await start()).line(ENTRY_MESSAGE)).toMatchObject({ index, failure: sentence });
  });

  it("is named after a restart if the process dies without a word", async () => {
    const { first, start, folder, goodIndex } = await poisoned(
      'process.kill(process.pid, "SIGKILL");',
      {},
    );
    await first.exited;

    const second = await start();
    await second.exited;

    const note = readCommandNote(dataFolder(folder)) ?? "";
    expect(note).toMatch(/^the process died while it applied the command at index/);
    expect(commandsIn(note)?.first).toBeGreaterThan(goodIndex);
  });
});
