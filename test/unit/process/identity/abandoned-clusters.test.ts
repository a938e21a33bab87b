import { rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it } from "vitest";
import { AbandonedClusters } from "../../../../src/process/identity/abandoned-clusters.ts";
import { SILENT_LOGGER } from "../../../../src/utils/logger.ts";
import { ManualClock } from "../../../support/manual-clock.ts";
import { createTempFolder } from "../../../support/temp-folder.ts";

let folder = "";
beforeEach(async () => {
  folder = await createTempFolder("abandoned-");
});
afterEach(async () => {
  await rm(folder, { recursive: true });
});

function open(clock = new ManualClock()): AbandonedClusters {
  return new AbandonedClusters(
    { adminTokenFile: join(folder, "token"), dataDir: join(folder, "data") },
    { clock, logger: SILENT_LOGGER },
  );
}

it("follows the list beside the token", async () => {
  const clock = new ManualClock();
  const abandoned = open(clock);
  expect(abandoned.has("a")).toBe(false);

  await writeFile(join(folder, "abandoned-clusters"), "a\nb\n");
  clock.advance(1000);
  expect(abandoned.has("a")).toBe(true);

  await writeFile(join(folder, "abandoned-clusters"), "b\n");
  clock.advance(1000);
  expect(abandoned.has("a")).toBe(false);
});

it("remembers what the operator told until that takes it back", async () => {
  const before = open();
  before.set(["a"]);
  expect(before.has("a")).toBe(true);
  await before.settled();

  const after = open();
  expect(after.has("a")).toBe(true);
  after.set([]);
  await after.settled();
  expect(open().has("a")).toBe(false);
});

it("never forgets what a member of the new cluster said", async () => {
  const before = open();
  before.add("a");
  before.set([]);
  await before.settled();

  expect(open().has("a")).toBe(true);
});

it("tells callers of the cluster that this node has left, but serves in its own", async () => {
  await open().leave("a");

  const after = open();
  expect(after.isReplaced("a")).toBe(true);
  expect(after.has("a")).toBe(false);
});

it("starts with a damaged file, for others know the same", async () => {
  const before = open();
  before.set(["a"]);
  await before.settled();
  await writeFile(join(folder, "data", "abandoned-clusters.json"), "{");

  expect(open().has("a")).toBe(false);
});
