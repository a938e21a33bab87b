import assert from "node:assert/strict";
import { poll } from "../../../support/poll.ts";
import { startLink } from "../links.ts";
import { RaftStore } from "../raft-store.ts";
import { revisionOf, watchFrom } from "../records.ts";
import { RunningMirror } from "../running-mirror.ts";
import { outcomeOf, report, type Scene } from "../scene.ts";
import { missingAt, pauseText, writeTo } from "../writers.ts";

/** Cuts a standby off from its source, promotes it, and then lets the source return. */
export async function lostSource(scene: Scene): Promise<void> {
  const source = await RaftStore.start(scene, { name: "east", size: 1 });
  const target = await RaftStore.start(scene, { name: "west", size: 3 });
  const link = await startLink(scene, () => source.client.address);
  const args = [`--from-secret=${source.secret}`];
  const mirror = new RunningMirror(scene, { from: [link.address], target, args });
  await mirror.catchUp();
  const atSource = writeTo(scene, source, "source");
  const atTarget = writeTo(scene, target, "target");
  await atSource.untilMore(50);
  await mirror.catchUp();

  link.blackHole();
  const cutMs = Date.now();
  await atSource.untilMore();
  await atSource.stop();
  const lastRevision = await revisionOf(source.client);
  assert.equal(atTarget.acknowledged.length, 0);
  const { caughtUpAt, position } = await mirror.promote("--source-is-gone");
  await atTarget.untilMore();
  await atTarget.stop();

  const caughtUpMs = Date.parse(caughtUpAt);
  assert.ok(caughtUpMs <= cutMs, `${caughtUpAt} is after the cut`);
  const lost = await missingAt(target.client, atSource.acknowledged);
  assert.ok(lost.length > 0);
  assert.deepEqual(
    lost.filter(({ atMs }) => atMs < caughtUpMs),
    [],
  );
  assert.ok((await revisionOf(target.client)) > position + 1_000_000_000);
  for (const revision of [position, position + 1, lastRevision + 1]) {
    const { canceled, compactRevision } = await watchFrom(target.client, revision);
    assert.ok(canceled && compactRevision > lastRevision, `a watch resumes at ${revision}`);
  }

  link.heal();
  await mirror.until({ reason: "SourceWritten", isSourceWritten: true });
  await poll("the source is fenced", async () => {
    const outcome = await outcomeOf(source.client.put("returned", ""));
    return outcome instanceof Error && outcome.message.includes("not supported for learner");
  });
  report(pauseText([...atSource.acknowledged, ...atTarget.acknowledged]));
  report(`${lost.length} writes were lost; caughtUpAt was ${cutMs - caughtUpMs} ms before the cut`);
}
