import { spawn, spawnSync } from "node:child_process";
import { readFile, rm } from "node:fs/promises";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { isWalSync, isWalWrite, parseStrace } from "../../suites/durability/strace-log.ts";
import { builtLibrary } from "../../support/programs.ts";
import { createTempFolder } from "../../support/temp-folder.ts";

const LOG_FILE = /\d+\.log/;
const CHILD = fileURLToPath(new URL("./writer-child.mjs", import.meta.url));
/** This may build the sources, which must not count towards the time limit of a mutant's test. */
const LIBRARY = builtLibrary();
const ACKNOWLEDGED = 60;
/** RocksDB begins a new file of its log every fifty entries or so. */
const ENTRY_BYTES = "80000";
const hasStrace = spawnSync("strace", ["-V"]).status === 0;

// A killed process loses nothing that the kernel has: only the system calls show what a power
// failure would take.
describe.runIf(hasStrace)("RocksDbStorage under strace (needs strace)", () => {
  let folder: string;

  beforeEach(async () => {
    folder = await createTempFolder("raft-storage-");
  });

  afterEach(() => rm(folder, { recursive: true, force: true }));

  it.each(["thread", "worker"])(
    "syncs each file of its write-ahead log that a batch went to before it says that it is durable, written in the %s",
    async (form) => {
      const trace = join(folder, "trace");
      const args = ["-f", "-yy", "-e", "trace=write,fsync,fdatasync", "-o", trace];
      const node = [process.execPath, CHILD, LIBRARY, join(folder, "store"), form, ENTRY_BYTES];
      const child = spawn("strace", [...args, ...node], {
        stdio: ["ignore", "pipe", "inherit"],
        // A group of its own: whoever is traced ends with its tracer.
        detached: true,
      });
      let acknowledged = 0;
      for await (const _ of createInterface({ input: child.stdout })) {
        acknowledged += 1;
        if (acknowledged === ACKNOWLEDGED) {
          process.kill(-(child.pid ?? 0), "SIGTERM");
        }
      }

      const unsynced = new Set<string>();
      const files = new Set<string>();
      const unsyncedAt: string[][] = [];
      for (const call of parseStrace(await readFile(trace, "utf8"))) {
        const file = LOG_FILE.exec(call.text)?.[0] ?? "";
        if (isWalWrite(call)) {
          files.add(file);
          unsynced.add(file);
        } else if (isWalSync(call) && call.result.startsWith("0")) {
          unsynced.delete(file);
        } else if (call.name === "write" && call.text.includes('"acked ')) {
          unsyncedAt.push([...unsynced]);
        }
      }
      expect(unsyncedAt.length).toBeGreaterThanOrEqual(ACKNOWLEDGED);
      expect(unsyncedAt.flat()).toEqual([]);
      expect(files.size).toBeGreaterThan(2);
    },
  );
});
