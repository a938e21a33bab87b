import { type ChildProcessByStdio, spawn } from "node:child_process";
import type { Readable } from "node:stream";
import { createInterface } from "node:readline";
import { commandOf } from "../../support/programs.ts";

/** `raftctl ui`, as people start it. */
export class LivePage implements AsyncDisposable {
  readonly address: string;
  readonly #child: ChildProcessByStdio<null, Readable, null>;

  private constructor(address: string, child: ChildProcessByStdio<null, Readable, null>) {
    this.address = address;
    this.#child = child;
  }

  static async open(
    environment: NodeJS.ProcessEnv,
    args: readonly string[] = [],
    [program, ...first]: readonly [string, ...string[]] = commandOf("raftctl"),
  ): Promise<LivePage> {
    const child = spawn(program, [...first, "ui", "--no-open", ...args], {
      env: environment,
      stdio: ["ignore", "pipe", "inherit"],
    });
    for await (const line of createInterface({ input: child.stdout })) {
      return new LivePage(line, child);
    }
    throw new Error("raftctl ui ended without an address");
  }

  signal(signal: NodeJS.Signals): void {
    this.#child.kill(signal);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.close();
  }

  /** As Ctrl-C does. Returns the exit code. */
  async close(): Promise<number | null> {
    if (this.#child.exitCode !== null) {
      return this.#child.exitCode;
    }
    const ended = new Promise<number | null>((resolve) => this.#child.once("exit", resolve));
    this.#child.kill("SIGINT");
    // A test that has failed may have left the process frozen.
    this.#child.kill("SIGCONT");
    return await ended;
  }
}
