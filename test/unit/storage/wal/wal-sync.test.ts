import { appendFileSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { WalSync } from "../../../../src/storage/wal/wal-sync.ts";

describe("sync of a write-ahead log from outside", () => {
  let folder: string;
  let wal: WalSync;

  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), "wal-sync-"));
    wal = new WalSync(folder);
  });

  afterEach(() => {
    wal.leave();
    rmSync(folder, { recursive: true, force: true });
  });

  const writeTo =
    (name: string): (() => void) =>
    () =>
      appendFileSync(join(folder, name), "record");

  it("covers what goes to the newest file, and nothing that goes to another one", async () => {
    expect(wal.runWrite(writeTo("000009.log"))).toBe(false);
    writeTo("000010.log")();
    writeTo("000011.sst")();

    wal.follow();

    expect(wal.runWrite(writeTo("000010.log"))).toBe(true);
    await wal.sync();
    expect(wal.runWrite(writeTo("000012.log"))).toBe(false);
    wal.follow();
    expect(wal.runWrite(writeTo("000012.log"))).toBe(true);
  });

  it("ends a sync that has begun when the file is left", async () => {
    writeTo("000010.log")();
    wal.follow();
    expect(wal.runWrite(writeTo("000010.log"))).toBe(true);
    const synced = wal.sync();

    wal.leave();

    await expect(synced).resolves.toBeUndefined();
    expect(wal.runWrite(writeTo("000010.log"))).toBe(false);
  });

  it("covers nothing where no file can be opened", () => {
    rmSync(folder, { recursive: true });

    wal.follow();

    expect(wal.runWrite(() => undefined)).toBe(false);
  });
});
