import { rm } from "node:fs/promises";
import { dirname, join } from "node:path";
import { connect } from "../../../src/client/index.ts";
import { WAIT_MAX_MS } from "../../support/patience.ts";
import { RaftNodeProcess } from "../../support/raft-node-process.ts";
import { runRaftctl } from "../../support/raftctl-child.ts";
import { withRestoredNode } from "../../support/restored-node.ts";
import { createTempFolder } from "../../support/temp-folder.ts";

/**
 * A release saves a backup of its sample `counter.js`, and this version restores it. The restored
 * cluster starts with a newer format than the backup has, and must go on counting from there.
 *
 * @throws Error if the restored counter is wrong.
 */
export async function restoreOldCounter(
  { released, args }: { readonly released: string; readonly args: readonly string[] },
  report: (line: string) => void,
): Promise<void> {
  const folder = await createTempFolder("raft-old-counter-");
  const source = join(folder, "counter.snapshot");
  const node = await RaftNodeProcess.start({ program: released, args });
  try {
    await node.lead();
    await add(node, 5);
    await runRaftctl(["snapshot", "save", source, `--endpoint=${node.addresses.client}`], {
      folder,
      program: join(dirname(released), "raftctl.js"),
    });
    const restore = { source, folder, args, options: [] };
    const count = await withRestoredNode(restore, (restored) => add(restored, 2));
    if (count !== "7") {
      throw new Error(`a counter of 5 was restored and raised by 2, but is ${count}`);
    }
    report("a backup of the release's own state machine was restored");
  } finally {
    await node.close();
    await rm(folder, { recursive: true });
  }
}

/** Returns the counter's new value. */
async function add(node: RaftNodeProcess, amount: number): Promise<string> {
  using client = connect([node.addresses.client], { timeoutMs: WAIT_MAX_MS });
  return String(await client.session().propose(JSON.stringify({ counter: "a", add: amount })));
}
