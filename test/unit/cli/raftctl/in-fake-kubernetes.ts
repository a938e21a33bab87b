import { rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { onTestFinished, vi } from "vitest";
import { run } from "../../../../src/cli/raftctl/main.ts";
import { SystemClock } from "../../../../src/utils/clock.ts";
import { FakeApiServer } from "../../../support/fake-api-server.ts";
import { createTempFolder } from "../../../support/temp-folder.ts";

/** The Kubernetes of the kubeconfig, until the test ends. */
export async function startServer(): Promise<FakeApiServer> {
  const server = new FakeApiServer();
  await server.start();
  const folder = await createTempFolder("raftctl-kubeconfig-");
  onTestFinished(async () => {
    vi.unstubAllEnvs();
    await server.stop();
    await rm(folder, { recursive: true });
  });
  const file = join(folder, "kubeconfig");
  await writeFile(file, server.kubeConfig().exportConfig());
  vi.stubEnv("KUBECONFIG", file);
  return server;
}

/** The exit code, and all that was printed. */
export function runRaftctl(...args: readonly string[]): Promise<readonly [number, string]> {
  return runRaftctlWith({}, args);
}

export async function runRaftctlWith(
  settings: { readonly environment?: Record<string, string>; readonly signal?: AbortSignal },
  args: readonly string[],
): Promise<readonly [number, string]> {
  const lines: string[] = [];
  const code = await run(
    {
      program: "raftctl",
      invocation: "raftctl",
      args,
      environment: {},
      signal: new AbortController().signal,
      nodeCommand: ["/no/such/node"],
      ...settings,
    },
    {
      clock: new SystemClock(),
      terminal: {
        out: (line) => lines.push(line),
        outBytes: () => undefined,
        note: (line) => lines.push(line),
        readInput: () => Promise.resolve(new Uint8Array()),
        inputIsTerminal: false,
        screen: null,
      },
    },
  );
  return [code, lines.join("\n")];
}
