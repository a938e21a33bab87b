import { existsSync, mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it, vi } from "vitest";
import { settingsFrom } from "../../../../src/api/member-settings.ts";
import { parseNodeOptions } from "../../../../src/process/options.ts";
import { StoredSettings } from "../../../../src/process/settings/stored-settings.ts";
import { ManualClock } from "../../../support/manual-clock.ts";
import { createTestFolder } from "../../../support/test-folder.ts";

const NONE = settingsFrom({});
const ALL = settingsFrom({
  scaleCommand: "kubectl scale",
  historyBounds: { maxAgeSeconds: 3600, maxRevisions: 5000 },
  historyBoundsAreDefault: true,
  holdPolicy: { maxLagSeconds: 7200, removedArchiverHost: "demo-archive-" },
  checkSchedule: { intervalSeconds: 0, bytesPerSecond: 50_000_000 },
  suspendedTenants: { keyPrefixes: ["tenants/team-a/app/"] },
});

async function prepare() {
  const folder = await createTestFolder("settings-");
  const clock = new ManualClock();
  const logger = { info: vi.fn<() => void>(), warn: vi.fn<() => void>() };
  const open = (...more: readonly string[]): StoredSettings => {
    const args = [`--data-dir=${folder}`, "--admin-token-file=token", ...more];
    const parsed = parseNodeOptions({ args, environment: {} });
    if (parsed.kind !== "run") {
      throw new Error(JSON.stringify(parsed));
    }
    return new StoredSettings(parsed.options, { clock, logger });
  };
  return { open, clock, warn: logger.warn, path: join(folder, "settings.json") };
}

it("keeps what the calls for a paused cluster leave out, but no addresses of pods", async () => {
  const { open, warn } = await prepare();
  await open().add(ALL);
  const peerPlaces = [{ address: "localhost:1", foundAt: "127.0.0.1:1" }];
  await open().add(settingsFrom({ scaleCommand: "other", peerPlaces }));

  expect(open().current).toEqual({ ...ALL, scaleCommand: "other" });
  expect(warn).not.toHaveBeenCalled();
});

it("writes nothing for calls that change nothing, also after a restart", async () => {
  const { open, path } = await prepare();
  const first = open();
  await first.add(NONE);
  expect(existsSync(path)).toBe(false);
  await first.add(ALL);
  const restarted = open();
  rmSync(path);

  await Promise.all([first.add(ALL), restarted.add(NONE), restarted.add(ALL)]);

  expect(existsSync(path)).toBe(false);
});

it.each<[string, (text: string) => string]>([
  ["is cut off", (text) => text.slice(0, 40)],
  ["holds no object", () => "null"],
  ["has a limit that no request may have", (text) => text.replace(":5000}", ":5}")],
  ["lacks a number", (text) => text.replace("maxLagSeconds", "maxLagSecondr")],
])("ignores and then replaces a file that %s", async (_name, damage) => {
  const { open, path, warn } = await prepare();
  await open().add(ALL);
  writeFileSync(path, damage(readFileSync(path, "utf8")));

  const restarted = open();
  expect(restarted.current).toEqual(NONE);
  await restarted.add(ALL);

  expect(open().current).toEqual(ALL);
  expect(warn).toHaveBeenCalledOnce();
});

it.each(["--advertise-peer-address=copy:1", "--compaction-max-revisions=9000000"])(
  "ignores the file if the member is now started with %s",
  async (option) => {
    const { open } = await prepare();
    await open().add(ALL);

    expect(open(option).current).toEqual(NONE);
  },
);

it("starts with an unreadable file, and leaves no timer behind", async () => {
  const { open, path, clock } = await prepare();
  mkdirSync(path);
  const settings = open();
  await settings.add(ALL);
  await settings.close();

  expect(clock.timerCount).toBe(0);
});

it.skipIf(!existsSync("/dev/full"))(
  "keeps the old file on a full disk, and stores the new one later (needs /dev/full)",
  async () => {
    const { open, path, clock } = await prepare();
    const settings = open();
    await settings.add(ALL);
    // The next write fails with ENOSPC, and removes this link.
    symlinkSync("/dev/full", `${path}.${process.pid}.tmp`);
    const changed = { ...ALL, scaleCommand: "other" };
    await settings.add(changed);
    await settings.add(changed);
    expect(open().current).toEqual(ALL);

    clock.advance(10_000);
    await settings.close();

    expect(open().current).toEqual(changed);
  },
);
