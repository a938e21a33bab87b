/** Runs tests where they may replace the system's DNS server and mount file systems. */
import { execFileSync, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { text } from "node:stream/consumers";
import { fileURLToPath } from "node:url";
import { describe, expect, it, onTestFinished } from "vitest";

const IS_INSIDE = "RAFT_TEST_PRIVATE_SYSTEM";
const VITEST = fileURLToPath(new URL("../../node_modules/vitest/vitest.mjs", import.meta.url));
const UNSHARE_ARGUMENTS = [
  ...(process.getuid?.() === 0 ? [] : ["--map-root-user"]),
  ..."--net --mount --pid --fork --kill-child --mount-proc sh -c".split(" "),
  'ip link set lo up && exec "$@"',
  "sh",
];

/**
 * Declares the tests of the file at `url`, which must have no others. A second Vitest runs them in
 * namespaces of their own, whose only network is loopback. This one reports them as a single test.
 */
export function describeInPrivateSystem(name: string, url: string, declare: () => void): void {
  if (process.env[IS_INSIDE] !== undefined) {
    describe(name, declare);
    return;
  }
  const isPossible = spawnSync("unshare", [...UNSHARE_ARGUMENTS, "true"]).status === 0;
  // Each test inside has the usual timeout.
  it.skipIf(!isPossible)(`${name} (needs root on Linux)`, { timeout: 0 }, async () => {
    const command = [process.execPath, VITEST, "run", "--bail=1", fileURLToPath(url)];
    const child = spawn("unshare", [...UNSHARE_ARGUMENTS, ...command], {
      stdio: ["ignore", "pipe", "pipe"],
      env: { ...process.env, [IS_INSIDE]: "1" },
    });
    onTestFinished(() => void child.kill("SIGKILL"));
    const [[code], ...output] = await Promise.all([
      once(child, "exit"),
      text(child.stdout),
      text(child.stderr),
    ]);
    expect(code, output.join("")).toBe(0);
  });
}

/** Mounts something at `target` until the test has finished. */
export function mountForTest(source: readonly string[], target: string): void {
  if (process.env[IS_INSIDE] === undefined) {
    throw new Error(`${target} may be mounted only within describeInPrivateSystem`);
  }
  execFileSync("mount", [...source, target]);
  onTestFinished(() => void execFileSync("umount", ["--lazy", target]));
}
