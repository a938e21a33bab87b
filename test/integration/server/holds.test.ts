import { rm } from "node:fs/promises";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { eventually } from "../../support/eventually.ts";
import { fetchPage } from "../../support/fetch-page.ts";
import { RaftCluster, USUAL_ELECTIONS } from "../../support/raft-cluster.ts";
import { startRaftctl } from "../../support/raftctl-child.ts";
import { createTempFolder } from "../../support/temp-folder.ts";
import { UserClient } from "../../support/user-client.ts";

it("keeps the history for a dead archiver through restarts, elections and a client's compaction", async () => {
  const cluster = await RaftCluster.bootstrap({
    elections: USUAL_ELECTIONS,
    args: ["--compaction-max-revisions=1000"],
  });
  const folder = await createTempFolder("holds-");
  onTestFinished(async () => {
    await cluster.close();
    await rm(folder, { recursive: true, force: true, maxRetries: 10 });
  });
  const metric = async (nodeId: number, name: string): Promise<number> => {
    const page = await fetchPage(`http://${cluster.node(nodeId).addresses.http}/metrics`);
    return Number(new RegExp(`^raft_kv_${name} (\\S+)$`, "m").exec(await page.text())?.[1]);
  };
  /** Archives until the last revision can be restored, and returns what the archiver printed. */
  const archive = async (nodeId: number, until: () => Promise<void>): Promise<string> => {
    const { client } = cluster.node(nodeId).addresses;
    const args = ["archive", join(folder, "archive/"), `--endpoint=${client}`, "--timeout=120"];
    const { child, finished: ended } = startRaftctl([...args, "--listen=127.0.0.1:0"], { folder });
    onTestFinished(() => void child.kill("SIGKILL"));
    let notes = "";
    child.stderr?.on("data", (text: string) => (notes += text));
    await eventually(async () => {
      const status = await (await fetchPage(/http:\S+\/status/.exec(notes)?.[0] ?? "")).json();
      expect(status).toMatchObject({
        reason: "Archiving",
        revision: await metric(nodeId, "revision"),
      });
      await until();
    });
    child.kill("SIGTERM");
    return (await ended).stdout;
  };
  await cluster.put(1, "before", "1");
  await archive(1, async () => expect(await metric(1, "history_holds")).toBe(1));

  // Only the volume of the first member knows the hold now, and the others join later.
  await cluster.kill(1);
  await cluster.start(1);
  await cluster.add(2);
  await cluster.add(3);
  const client = new UserClient(cluster.node(2).addresses.client);
  onTestFinished(() => client.close());
  await eventually(async () => {
    while ((await metric(2, "revision")) < 1200) {
      await Promise.all(Array.from({ length: 100 }, (_, at) => client.put(`k${at}`, "v")));
    }
  });
  await eventually(async () => expect(await metric(2, "history_holds")).toBe(1));
  await cluster.kill(1);
  await cluster.put(2, "under a new leader", "1");
  const leader = await cluster.leader();
  await eventually(async () => expect(await metric(leader, "held_revisions")).toBeGreaterThan(100));

  await client.compact(await metric(2, "revision"));

  const printed = await archive(leader, async () =>
    expect(await metric(leader, "held_revisions")).toBe(0),
  );
  expect(printed).not.toContain("timeline");
});
