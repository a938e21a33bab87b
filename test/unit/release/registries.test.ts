import { rm, writeFile } from "node:fs/promises";
import { delimiter, join } from "node:path";
import { expect, it, onTestFinished, vi } from "vitest";
import { fetchNode } from "../../../scripts/release/plugin.ts";
import { Registry } from "../../../scripts/release/registry.ts";
import { createTempFolder } from "../../support/temp-folder.ts";

const DENY = "echo 'requested access to the resource is denied' >&2; exit 1";

/** Replaces a program with a shell script for one test, and returns the script's folder. */
async function replaceProgram(name: string, script: string): Promise<string> {
  const folder = await createTempFolder("release-programs-");
  await writeFile(join(folder, name), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  vi.stubEnv("PATH", [folder, process.env["PATH"]].join(delimiter));
  onTestFinished(async () => {
    vi.unstubAllEnvs();
    await rm(folder, { recursive: true });
  });
  return folder;
}

function registry(isFirstRelease: boolean): Registry {
  // This is not a valid host name, so even the real skopeo would connect to nothing.
  return new Registry("no host/team", { isPlain: false, isFirstRelease });
}

it("takes a denied package for an absent one only in the first release", async () => {
  await replaceProgram("skopeo", DENY);

  expect(() => registry(false).digestOf("raftcluster:1")).toThrow("add --first-release");
  expect(registry(true).digestOf("raftcluster:1")).toBeNull();
});

it("stops the first release too if the registry fails", async () => {
  await replaceProgram("skopeo", "echo 'connection refused' >&2; exit 1");

  expect(() => registry(true).digestOf("raftcluster:1")).toThrow("connection refused");
});

it("notices a published package that needs a login", async () => {
  await replaceProgram("skopeo", `case "$*" in *--no-creds*private*) ${DENY};; esac; echo {}`);

  expect(registry(false).needsLogin("private:1")).toBe(true);
  expect(registry(false).needsLogin("public:1")).toBe(false);
});

it.each(["x64", "arm64"])("refuses a Node.js for %s with another hash", async (architecture) => {
  const folder = await replaceProgram(
    "npm",
    `cd "\${3#*=}" && mkdir -p package/bin && echo other >package/bin/node &&
     tar -czf "$(echo "$4" | tr @ -).tgz" package`,
  );

  expect(() => fetchNode(architecture, folder)).toThrow(/SHA-256 \w{64}, but .* pins \w{64}/);
});
