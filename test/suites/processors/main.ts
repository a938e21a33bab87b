/**
 * `npm run processors -- [x64] [arm64]`: whether nodes work with the RocksDB that this project
 * compiles itself: for any x86-64 processor, and for arm64, which is emulated. Both unless one is
 * named. Each gets a fresh clone, which runs the tests of the native code and a cluster. The one
 * for x86-64 also runs all other storage and damage tests and the soak test, and its speed is
 * measured next to that of the prebuilt binary.
 *
 * Exit codes: 0, 1 where something failed, 64 for a wrong name.
 */
import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type Architecture, Clone, COMPILERS } from "./clone.ts";

/** Titles, and modules with their arguments. */
type Steps = Readonly<Record<string, string>>;

const VITEST = "node_modules/vitest/vitest.mjs run";
/** These test the native code: RocksDB's writes, syncs and recovery, checksums and compression. */
const NATIVE_CODE_TESTS = [
  "unit/storage/",
  "integration/damage/store-checks.test.ts",
  "integration/storage/atomic-batches.test.ts",
  "integration/storage/compression.test.ts",
  "integration/storage/crash.test.ts",
  "integration/storage/damage.test.ts",
  "integration/storage/failed-sync.test.ts",
  "integration/storage/rocksdb-storage.test.ts",
  "integration/storage/sync.test.ts",
  "integration/storage/torn-write.test.ts",
  "integration/storage/value-files.test.ts",
  "integration/storage/worker-batch-writer.test.ts",
].map((path) => `test/${path}`);

const EVERYWHERE: Steps = { "the limit of the manifest": "test/suites/processors/manifest.ts" };
const STEPS: Readonly<Record<Architecture, Steps>> = {
  x64: {
    "the storage tests": `${VITEST} test/unit/storage test/integration/storage`,
    "the damage tests": `${VITEST} test/integration/damage`,
    ...EVERYWHERE,
    "the demo": "dist/cli/raftctl.js demo",
    "the soak test": "test/suites/soak/main.ts --kills=200 --snapshot-mib=256",
    'the speed: "ours" is the prebuilt binary, "ours 2" the compiled one':
      "test/bench/cluster/main.ts --no-etcd --by=node --only=put,get --clients=1,64 --program=test/suites/processors/prebuilt-node.mjs --program=dist/cli/raft-node.js",
  },
  // The emulator is at least twenty times slower. The tests with large data would take hours, the
  // demo would exceed its own time limits, and neither a soak test nor a speed would say anything.
  arm64: {
    "the tests of the native code": `${VITEST} ${NATIVE_CODE_TESTS.join(" ")}`,
    ...EVERYWHERE,
    "a cluster that is scaled under writes": `${VITEST} test/integration/local/three-members.test.ts`,
  },
};

const known = Object.keys(COMPILERS) as readonly Architecture[];
const names = process.argv.slice(2);
const wrong = names.find((name) => !known.some((one) => one === name));

function tryOn(architecture: Architecture, folder: string): void {
  // Vitest ignores a path that matches nothing, as long as another one does.
  const missing = NATIVE_CODE_TESTS.find((path) => !existsSync(path));
  if (missing !== undefined) {
    throw new Error(`${missing} does not exist. Correct NATIVE_CODE_TESTS.`);
  }
  console.log(`== ${architecture}: packages, and RocksDB unless it was compiled before`);
  const clone = Clone.make(architecture, folder);
  for (const [title, command] of Object.entries(STEPS[architecture])) {
    console.log(`== ${architecture}: ${title}`);
    clone.run(command.split(" "));
  }
}

if (wrong !== undefined) {
  console.error(`processors: found ${JSON.stringify(wrong)}, known are ${known.join(" and ")}`);
  process.exitCode = 64;
} else {
  const root = mkdtempSync(join(tmpdir(), "raftcluster-processors-"));
  try {
    for (const name of known.filter((one) => names.length === 0 || names.includes(one))) {
      tryOn(name, join(root, name));
    }
    console.log("processors: passed");
  } catch (error) {
    // The program that failed has said why.
    console.error(`processors: FAILED: ${error instanceof Error ? error.message : String(error)}`);
    process.exitCode = 1;
  } finally {
    rmSync(root, { recursive: true, force: true });
  }
}
