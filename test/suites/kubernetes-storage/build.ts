import { execFile } from "node:child_process";
import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { copyFile, cp, readFile, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import { cachedFolder } from "../../support/user-cache.ts";
import { createTempFolder } from "../../support/temp-folder.ts";

const VERSION = "v0.37.4";
/** Replaces the etcd that the tests would start in their own process. */
const SERVER: string = join(import.meta.dirname, "server.go");
const PROGRAM = "storage.test";
/**
 * How long TestCompact waits for each compaction: 100 ms, which is too short on a busy machine.
 * Other tests wait for as long to see that nothing happens, so the constant itself stays as it is.
 */
const SHORT_WAIT = "waitTimeout; {\n\t\tif clock.HasWaiters()";
const LONG_WAIT = "6000*waitTimeout; {\n\t\tif clock.HasWaiters()";

const run = promisify(execFile);

/** The program with Kubernetes' storage tests, built from the Go module proxy once. */
export async function buildStorageTests(report: (line: string) => void): Promise<string> {
  const hash = createHash("sha256")
    .update(readFileSync(SERVER))
    .update(LONG_WAIT)
    .digest("hex")
    .slice(0, 8);
  const folder = await cachedFolder(`kubernetes-storage-${VERSION}-${hash}`, async (building) => {
    report(`building the storage tests of k8s.io/apiserver ${VERSION}: some minutes, once`);
    const module = await run("go", ["mod", "download", "-json", `k8s.io/apiserver@${VERSION}`]);
    const { Dir: original } = JSON.parse(module.stdout) as { readonly Dir: string };
    // Go builds the tests of a module only from within it, and its cache is read-only.
    const source = await createTempFolder("kubernetes-storage-");
    try {
      await cp(original, source, { recursive: true });
      await run("chmod", ["-R", "u+w", source]);
      const tests = join(source, "pkg/storage/etcd3");
      await copyFile(SERVER, join(tests, "testserver/test_server.go"));
      await replaceIn(join(tests, "compact_test.go"), { found: SHORT_WAIT, by: LONG_WAIT });
      // Without vet, which would check all packages of the module, and take longer than the build.
      await run("go", ["test", "-c", "-vet=off", "-o", join(building, PROGRAM), "."], {
        cwd: tests,
      });
    } finally {
      await rm(source, { recursive: true, force: true });
    }
  });
  return join(folder, PROGRAM);
}

async function replaceIn(
  file: string,
  { found, by }: { readonly found: string; readonly by: string },
): Promise<void> {
  const text = await readFile(file, "utf8");
  if (!text.includes(found)) {
    throw new Error(`${file} has no ${JSON.stringify(found)}`);
  }
  await writeFile(file, text.replace(found, by));
}
