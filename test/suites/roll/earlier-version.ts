import assert from "node:assert/strict";
import { rm, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { connect } from "../../../src/client/index.ts";
import { WAIT_MAX_MS } from "../../support/patience.ts";
import { poll } from "../../support/poll.ts";
import { RaftNodeProcess } from "../../support/raft-node-process.ts";
import { runRaftctl } from "../../support/raftctl-child.ts";
import { withRestoredNode } from "../../support/restored-node.ts";
import { createTempFolder } from "../../support/temp-folder.ts";

/** Version 3 has an index, and none of the earlier code. Its timer is the first to set `rung`. */
function moduleOf(version: number): string {
  return `
import { pathToFileURL } from "node:url";
const { defineStateMachine, defineTable, defineTimer } = await import(new URL("../define/index.js", pathToFileURL(process.argv[1])));
const jobs = defineTable("jobs").indexed(${version === 3 ? '{ byVersion: { on: ["version"] } }' : "{}"});
const ring = defineTimer("ring", (_input, { rows, timers, now, version }) =>
  ${version === 3 ? 'rows.put("rung", version)' : 'timers.set(ring, "a", { at: now + 200 })'});
export default defineStateMachine({
  version: ${version},
  tables: [jobs],
  timers: [ring],
  commands: {
    add(key, { rows, timers, now, version }) {
      jobs.put(rows, key, { version });
      ${version === 3 ? "return [...jobs.byVersion.entries(rows)]" : 'timers.set(ring, "a", { at: now })'};
    },
  },
  queries: { rung: (_input, { rows }) => rows.get("rung") },
});`;
}

/**
 * A release saves backups of the versions 1 and 2 of a definition, with a timer that is due. This
 * release restores each with version 3, which must be in force before the first timer and command.
 *
 * @throws Error if it is not.
 */
export async function restoreEarlierVersion(
  released: string,
  report: (line: string) => void,
): Promise<void> {
  const folder = await createTempFolder("raft-earlier-version-");
  const argsOf = async (version: number): Promise<readonly string[]> => {
    await writeFile(join(folder, `${version}.mjs`), moduleOf(version));
    return [`--state-machine=${join(folder, `${version}.mjs`)}`];
  };
  try {
    for (const version of [1, 2]) {
      const source = join(folder, `${version}.snapshot`);
      const node = await RaftNodeProcess.start({ program: released, args: await argsOf(version) });
      try {
        await node.lead();
        await add(node, "saved");
        await runRaftctl(["snapshot", "save", source, `--endpoint=${node.addresses.client}`], {
          folder,
          program: join(dirname(released), "raftctl.js"),
        });
      } finally {
        await node.close();
      }
      const restore = { source, folder, args: await argsOf(3), options: [] };
      await withRestoredNode(restore, async (restored) => {
        assert.deepEqual(await add(restored, "restored"), [
          ["saved", { version }],
          ["restored", { version: 3 }],
        ]);
        using client = connect([restored.addresses.client], { timeoutMs: WAIT_MAX_MS });
        const rung = async (): Promise<unknown> =>
          JSON.parse(String(await client.query('{"query": "rung"}')));
        assert.equal(await poll("the restored timer has run", rung), 3);
      });
    }
    report("backups of two earlier versions of a definition were restored with the newest alone");
  } finally {
    await rm(folder, { recursive: true });
  }
}

async function add(node: RaftNodeProcess, key: string): Promise<unknown> {
  using client = connect([node.addresses.client], { timeoutMs: WAIT_MAX_MS });
  const command = JSON.stringify({ command: "add", input: key });
  return JSON.parse(String(await client.session().propose(command)));
}
