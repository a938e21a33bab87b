import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { createWriteStream } from "node:fs";
import process from "node:process";
import { fileURLToPath } from "node:url";
import type { Progress } from "./progress-reporter.ts";

const VITEST = fileURLToPath(new URL("../../../node_modules/vitest/vitest.mjs", import.meta.url));
const CONFIG = fileURLToPath(new URL("vitest.config.ts", import.meta.url));

export interface TestRunOptions {
  readonly files: readonly string[];
  /** Decides the order of the files. */
  readonly seed: number;
  /** How many files run at the same time. */
  readonly workers: number;
  readonly pauses: boolean;
  readonly stopAtFailure: boolean;
  /** Gets all that the run prints. */
  readonly outputFile: string;
  onProgress(progress: Progress): void;
}

/** One run of vitest over all files. */
export class TestRun {
  readonly #child: ChildProcess;
  /** The exit code; null if a signal ended it. */
  readonly ended: Promise<number | null>;

  constructor(options: TestRunOptions) {
    const args = [VITEST, "run", `--config=${CONFIG}`, `--sequence.seed=${options.seed}`];
    const bail = options.stopAtFailure ? ["--bail=1"] : [];
    const child = spawn(process.execPath, [...args, ...bail, ...options.files], {
      env: {
        ...process.env,
        RAFT_PAUSES: String(options.pauses),
        RAFT_STRESS_WORKERS: String(options.workers),
      },
      stdio: ["ignore", "pipe", "pipe", "ipc"],
    });
    this.#child = child;
    const output = createWriteStream(options.outputFile);
    child.stdout?.pipe(output, { end: false });
    child.stderr?.pipe(output, { end: false });
    child.on("message", (progress: Progress) => options.onProgress(progress));
    this.ended = once(child, "close").then(async ([code]: (number | null)[]) => {
      output.end();
      await once(output, "close");
      return code ?? null;
    });
  }

  /** What its tests have started ends too: a process of its own sees to that. */
  stop(): void {
    this.#child.kill("SIGTERM");
  }
}
