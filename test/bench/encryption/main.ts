/**
 * `npm run bench:encryption`: writes and reads snapshots of two sizes, with and without encryption.
 * Each step runs in a process of its own, so that its peak memory can be measured.
 */
import { execFileSync } from "node:child_process";
import { rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { generateIdentity } from "age-encryption";
import { BackupEncryption } from "../../../src/backup/encryption/backup-encryption.ts";
import { EncryptedDestination } from "../../../src/backup/encryption/encrypted-destination.ts";
import { FolderDestination } from "../../../src/backup/folder-destination.ts";
import { openOwnSnapshot } from "../../../src/snapshot-files/own-snapshot.ts";
import { largeSnapshot } from "../../support/large-snapshot.ts";
import { createTempFolder } from "../../support/temp-folder.ts";

const SIZES_MIB = [128, 1024];

async function measure([folder = "", mode, size, step]: readonly string[]): Promise<void> {
  const keyPath = mode === "encrypted" ? join(folder, "key") : null;
  const encryption = await BackupEncryption.open({ keyPath, recipients: [] });
  const stored = new FolderDestination(folder);
  const destination = new EncryptedDestination(stored, { encryption, folder: null });
  const before = process.cpuUsage();
  await (step === "write"
    ? destination.write("snapshot", largeSnapshot(Number(size)))
    : openOwnSnapshot({ name: "snapshot", read: () => destination.read("snapshot") }));
  const { user, system } = process.cpuUsage(before);
  const speed = Math.round(Number(size) / ((user + system) / 1e6));
  const peak = Math.round(process.resourceUsage().maxRSS / 1024);
  process.stdout.write(
    `${size} MiB, ${mode}, ${step}: ${speed} MiB per CPU second, peak ${peak} MiB\n`,
  );
}

async function measureAll(): Promise<void> {
  const folder = await createTempFolder("bench-encryption-");
  try {
    await writeFile(join(folder, "key"), await generateIdentity());
    for (const size of SIZES_MIB) {
      for (const mode of ["plain", "encrypted"]) {
        for (const step of ["write", "read"]) {
          const args = [...process.argv.slice(1), folder, mode, String(size), step];
          execFileSync(process.execPath, [...process.execArgv, ...args], { stdio: "inherit" });
        }
        await rm(join(folder, "snapshot"));
      }
    }
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}

await (process.argv.length > 2 ? measure(process.argv.slice(2)) : measureAll());
