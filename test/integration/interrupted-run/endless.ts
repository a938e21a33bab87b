import { rename, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { it } from "vitest";
import { createNodeFolder, RaftNodeProcess } from "../../support/raft-node-process.ts";
import { SteppedCluster } from "../local/stepped-cluster.ts";

/** Where to say what runs, once all does. */
const REPORT = process.env["INTERRUPTED_RUN_REPORT"] ?? "";

it("has nodes of every kind, and does not end", async () => {
  const child = await RaftNodeProcess.spawn({ folder: await createNodeFolder() });
  await child.listening();
  const paused = await RaftNodeProcess.spawn({ folder: await createNodeFolder() });
  await paused.listening();
  paused.kill("SIGSTOP");
  const cluster = await SteppedCluster.create();
  await cluster.setReplicas(1);
  // Its operator is gone, its node goes on in a session of its own.
  await cluster.operate();
  const pids = [child.pid, paused.pid, (await cluster.pids())[0]];
  await writeFile(`${REPORT}.new`, JSON.stringify({ folder: tmpdir(), pids }));
  await rename(`${REPORT}.new`, REPORT);
  await new Promise(() => undefined);
});
