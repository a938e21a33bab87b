import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Worker } from "node:worker_threads";
import type { Progress } from "./progress-reporter.ts";
import { Tally } from "./tally.ts";
import { TestRun } from "./test-run.ts";

const REPORT_EVERY_MS = 60_000;

export interface StressOptions {
  /** Test files, or folders of them. */
  readonly files: readonly string[];
  /** How often each file runs. */
  readonly times: number;
  /** Busy loops beside the tests. */
  readonly busy: number;
  /** How many files run at the same time. */
  readonly atOnce: number;
  /** Whether the processes of the tests are paused at random. */
  readonly pauses: boolean;
  readonly stopAtFailure: boolean;
}

/** Several test runs at the same time, each over all files in an order of its own. */
export class Stress {
  readonly #options: StressOptions;
  readonly #startMs = performance.now();
  readonly #folder = mkdtempSync(join(tmpdir(), "raft-stress-"));
  readonly #tally = new Tally();
  readonly #running = new Set<TestRun>();
  readonly #realTime = new Set<string>();
  readonly #skipped = new Set<string>();
  #started = 0;
  #failedRuns = 0;
  #fileCount = 0;
  #isStopped = false;

  constructor(options: StressOptions) {
    this.#options = options;
  }

  /** Whether all files ran as often as they should, and passed. */
  async run(): Promise<boolean> {
    const { busy, atOnce, times } = this.#options;
    // Threads of this process: however it ends, they end with it.
    const loops = Array.from({ length: busy }, () => new Worker("for (;;) {}", { eval: true }));
    const report = setInterval(() => this.#say(this.#progress()), REPORT_EVERY_MS);
    await Promise.all(Array.from({ length: Math.min(atOnce, times) }, () => this.#runSerially()));
    clearInterval(report);
    await Promise.all(loops.map((loop) => loop.terminate()));

    console.log(`\n${this.#tally.table().join("\n")}\n`);
    if (this.#options.pauses) {
      const names = [...this.#realTime].toSorted();
      console.log([`Tests that opted out of pauses: ${names.length}`, ...names].join("\n  "));
    }
    // `.ci/run` collects these lines, and fails if a test was skipped without a good reason.
    [...this.#skipped].toSorted().forEach((name) => console.log(`SKIPPED ${name}`));
    this.#say(`${this.#progress()}, beside ${busy} busy loops`);
    if (this.#failedRuns === 0) {
      rmSync(this.#folder, { recursive: true });
    }
    return this.#failedRuns === 0 && !this.#isStopped;
  }

  stop(): void {
    this.#isStopped = true;
    this.#running.forEach((run) => run.stop());
  }

  async #runSerially(): Promise<void> {
    while (this.#started < this.#options.times && !this.#isStopped) {
      this.#started += 1;
      await this.#runAllFiles(this.#started);
    }
  }

  async #runAllFiles(number: number): Promise<void> {
    const outputFile = join(this.#folder, `run-${number}.log`);
    const { files, atOnce, times, pauses } = this.#options;
    const run = new TestRun({
      files,
      workers: Math.max(1, Math.floor(atOnce / times)),
      pauses,
      seed: number,
      stopAtFailure: this.#options.stopAtFailure,
      outputFile,
      onProgress: (progress) => this.#hear(number, progress),
    });
    this.#running.add(run);
    const code = await run.ended;
    this.#running.delete(run);
    if (code === 0 || this.#isStopped) {
      rmSync(outputFile);
      return;
    }
    this.#failedRuns += 1;
    this.#say(`run ${number} failed; all that it printed: ${outputFile}`);
    if (this.#options.stopAtFailure) {
      this.stop();
    }
  }

  #hear(number: number, progress: Progress): void {
    if (progress.kind === "start") {
      this.#fileCount = progress.files;
      return;
    }
    const { file, ms, failures, realTime, skipped } = progress;
    if (file !== null) {
      this.#tally.add(file, { ms, failed: failures.length > 0 });
      realTime.forEach((name) => this.#realTime.add(`${file} > ${name}`));
      skipped.forEach((name) => this.#skipped.add(`${file} > ${name}`));
      if (this.#options.pauses) {
        const result = failures.length > 0 ? "failed" : "passed";
        this.#say(`${result} in ${(ms / 1000).toFixed(1)} s: ${file}`);
      }
    }
    for (const failure of failures) {
      this.#say(`FAILED in run ${number}: ${file ?? "outside of the tests"}\n${failure}\n`);
    }
  }

  #progress(): string {
    const { done, failed } = this.#tally;
    return `${done} of ${this.#fileCount * this.#options.times} done, ${failed} failed`;
  }

  #say(text: string): void {
    const minutes = (performance.now() - this.#startMs) / 60_000;
    console.log(`${minutes.toFixed(1).padStart(5)} min  ${text}`);
  }
}
