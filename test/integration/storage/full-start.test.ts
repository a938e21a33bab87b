import { execFileSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import { cp, mkdir, readdir, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import process from "node:process";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { FULL_VOLUME_EVENTS } from "../../../src/storage/space/full-volume.ts";
import { NOTHING } from "../../compliance/storage.ts";
import {
  entryWith,
  filesIn,
  get,
  open,
  openMember,
  putAll,
  rowOf,
  VALUE_BYTES,
  VALUES_PER_FILE,
} from "../../support/value-store.ts";
import { MIB } from "../../../src/utils/byte-units.ts";
import { createTempFolder } from "../../support/temp-folder.ts";

const canMount = process.getuid?.() === 0 && process.platform === "linux";

const KEYS = Array.from({ length: 2 * VALUES_PER_FILE }, (_, at) => `key ${at}`);
const ROUNDS = 8;

describe.skipIf(!canMount)("a completely full volume (needs root on Linux)", () => {
  const value = randomBytes(VALUE_BYTES);
  const unapplied = randomBytes(MIB);
  let scratch: string;
  let volume: string;
  let folder: string;

  // The volume is that of a killed member. Its newest rows are only in the write-ahead log, its
  // last file is needed only by the log, and it has no reserve.
  beforeEach(async () => {
    scratch = await createTempFolder("raft-full-start-");
    volume = join(scratch, "volume");
    folder = join(volume, "data");
    await mkdir(volume);
    execFileSync("mount", ["-t", "tmpfs", "-o", "size=32m", "tmpfs", volume]);
    const storage = await openMember(join(scratch, "source"));
    for (let round = 1; round <= ROUNDS; round += 1) {
      await putAll(storage, {
        keys: KEYS,
        value: round === ROUNDS ? value : randomBytes(VALUE_BYTES),
      });
    }
    await storage.compact(storage.lastIndex());
    await storage.writeBatch({
      ...NOTHING,
      entries: [entryWith(storage.lastIndex() + 1, unapplied)],
    });
    await cp(join(scratch, "source"), folder, {
      recursive: true,
      filter: (name) => !name.includes("reserve"),
    });
    await storage.close();
    await mkdir(join(volume, "tmp"));
    await fillUp(volume);
  });

  afterEach(async () => {
    vi.unstubAllEnvs();
    execFileSync("umount", ["--lazy", volume]);
    await rm(scratch, { recursive: true, force: true });
  });

  it.each([
    ["another volume", (): string => scratch],
    ["the same volume", (): string => join(volume, "tmp")],
    ["no writable volume, as in a pod", (): string => join(scratch, "missing")],
  ])("starts after deleting only unused value files, with TMPDIR on %s", async (_, temporary) => {
    vi.stubEnv("TMPDIR", temporary());
    const before = await filesIn(folder);
    const warnings: string[] = [];
    const storage = await open(folder, { warnings });

    expect(warnings).toContain(FULL_VOLUME_EVENTS.unusedFilesDeleted);
    expect(await filesIn(folder)).toEqual(before.slice(-3));
    expect(KEYS.filter((key) => !get(storage, key).equals(rowOf(value)))).toEqual([]);
    const read = storage.entries(storage.lastIndex(), storage.lastIndex() + 1, 2 * MIB);
    const [entry] = read.kind === "entries" ? read.entries : [];
    expect(unapplied.equals(entry?.data.subarray(-MIB) ?? Buffer.of())).toBe(true);
    await storage.close();
    const left = [...(await readdir(scratch)), ...(await readdir(join(volume, "tmp")))];
    expect(left.filter((name) => name.startsWith("raft-full-volume-"))).toEqual([]);
  });

  it("loses no file to a second process that tries to open it", async () => {
    await rm(folder, { recursive: true });
    await rm(join(volume, "ballast"));
    const running = await openMember(folder);
    await putAll(running, { keys: [...KEYS, ...KEYS], value });
    await running.compact(running.lastIndex());
    const before = await filesIn(folder);
    await writeFile(join(folder, "reserve"), "the running member may still need this space");
    await fillUp(volume);

    const warnings: string[] = [];
    await expect(open(folder, { warnings })).rejects.toMatchObject({ code: "LOCKED" });
    expect(await filesIn(folder)).toEqual(before);
    expect([await readdir(folder), warnings]).toEqual([expect.arrayContaining(["reserve"]), []]);
    await rm(join(volume, "ballast"));
    await running.close();
  });
});

async function fillUp(volume: string): Promise<void> {
  const writing = writeFile(join(volume, "ballast"), new Uint8Array(32 * MIB));
  await expect(writing).rejects.toMatchObject({ code: "ENOSPC" });
}
