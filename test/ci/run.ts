import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";
import { stripVTControlCharacters } from "node:util";
import { CLUSTER_SCRIPT } from "../../scripts/tools.mjs";
import { errorCode } from "../../src/utils/thrown.ts";
import {
  describeResult,
  isSkip,
  namesFailure,
  type StepResult,
  whyNotComplete,
} from "./results.ts";
import type { Stage, Step } from "./table.ts";
import { TOOLS_FOLDER, type Tool, type ToolName } from "./tools.ts";

const TAIL_LINES = 100;
const NAMED_LINES_MAX = 10;
/** A step hangs after this many times its usual time, plus the time that a new machine builds. */
const PATIENCE = 3;
const COLD_MINUTES = 12;
const INSTALL_MINUTES_MAX = 45;
const EXIT_TIMED_OUT = 124;

export interface RunOptions {
  readonly tools: Readonly<Record<ToolName, Tool>>;
  /** Whether a step fails if it skips tests that it could have run. */
  readonly isStrict: boolean;
  readonly print: (line: string) => void;
  /** Ends the running steps, and starts no more. */
  readonly signal: AbortSignal;
}

interface Job {
  readonly name: string;
  readonly usualMinutes: number | null;
  readonly command: string;
}

/** Runs stages, after installing what they need, and collects the results. */
export class Run {
  readonly results: StepResult[] = [];
  readonly #options: RunOptions;
  readonly #isInstalled = new Map<ToolName, boolean>();

  constructor(options: RunOptions) {
    this.#options = options;
  }

  async stages(stages: readonly Stage[]): Promise<void> {
    const { print } = this.#options;
    for (const { lanes, isEssential } of stages) {
      // No step starts while a tool is being built, so what it finds never depends on a race.
      for (const name of lanes.flat().flatMap(({ needs }) => needs)) {
        await this.#install(name);
      }
      // The first lane prints as it goes, and the output of the others follows it.
      const later = lanes.map((): string[] => []);
      await Promise.all(
        lanes.map(async (steps, at) => {
          for (const step of steps) {
            await this.#step(step, at === 0 ? print : (line) => void later[at]?.push(line));
          }
        }),
      );
      for (const line of later.flat()) {
        print(line);
      }
      if (isEssential && this.results.some(({ failure }) => failure !== null)) {
        print("\nThe remaining steps are not run.");
        return;
      }
    }
  }

  async #install(name: ToolName): Promise<void> {
    if (this.#isInstalled.has(name) || this.#options.signal.aborted) {
      return;
    }
    const { probe, install } = this.#options.tools[name];
    const script =
      probe === undefined ? install : `(${probe}) 2>/dev/null || { (${install}) && (${probe}); }`;
    const job = { name: `install ${name}`, usualMinutes: null, command: script };
    const result = await this.#execute(job, () => undefined);
    // An installer that gives up says so, but may exit with 0 for the sake of other callers.
    const failure = result.failure ?? result.skips[0] ?? null;
    this.#isInstalled.set(name, failure === null);
    // A tool that was there already is not worth a line.
    if (failure !== null || result.minutes >= 0.1) {
      this.#record({ ...result, failure, skips: [] }, this.#options.print);
    }
  }

  async #step({ name, minutes, command, needs }: Step, print: RunOptions["print"]): Promise<void> {
    if (this.#options.signal.aborted) {
      return;
    }
    const missing = needs.filter((tool) => this.#isInstalled.get(tool) !== true);
    if (missing.length > 0) {
      const failure = `${missing.join(" and ")} could not be installed`;
      this.#record(
        { name, minutes: 0, usualMinutes: minutes, failure, skips: [], named: [], tail: "" },
        print,
      );
      return;
    }
    print(`\n== ${name}: ${command}`);
    const job = { name, usualMinutes: minutes, command };
    const result = await this.#execute(job, print);
    if (needs.includes("cluster")) {
      // The cluster is outside the step's process group, so a killed step leaves it behind.
      spawnSync(CLUSTER_SCRIPT, ["reap"], { stdio: "inherit" });
    }
    const failure =
      result.failure ?? (this.#options.isStrict ? whyNotComplete(result.skips) : null);
    this.#record({ ...result, failure }, print);
  }

  async #execute(job: Job, print: RunOptions["print"]): Promise<StepResult> {
    const { name, usualMinutes, command } = job;
    const { signal } = this.#options;
    const limit =
      usualMinutes === null ? INSTALL_MINUTES_MAX : usualMinutes * PATIENCE + COLD_MINUTES;
    const startMs = performance.now();
    const script = `mkdir -p "${TOOLS_FOLDER}"; PATH=${TOOLS_FOLDER}:$PATH\n${command}`;
    // `timeout` passes its signals on to the whole process group of the step.
    const child = spawn("timeout", ["--kill-after=60", `${limit}m`, "bash", "-c", script], {
      detached: true,
      stdio: ["ignore", "pipe", "pipe"],
    });
    const stop = (): void => void child.kill("SIGTERM");
    signal.addEventListener("abort", stop);
    const tail: string[] = [];
    const skips: string[] = [];
    const named: string[] = [];
    for (const input of [child.stdout, child.stderr]) {
      let previous = "";
      createInterface({ input }).on("line", (line) => {
        print(line);
        tail.push(line);
        tail.splice(0, tail.length - TAIL_LINES);
        const text = stripVTControlCharacters(line);
        if (isSkip(text)) {
          skips.push(text.trim());
        }
        if ([text, previous].some(namesFailure) && named.length < NAMED_LINES_MAX) {
          named.push(text);
        }
        previous = text;
      });
    }
    // A process that the step left behind may hold the pipes open for ever.
    child.once("exit", () => {
      setTimeout(() => {
        child.stdout.destroy();
        child.stderr.destroy();
      }, 10_000).unref();
    });
    await once(child, "close");
    killGroup(child.pid);
    signal.removeEventListener("abort", stop);
    const failure = signal.aborted ? "interrupted" : describeExit(child, limit);
    const minutes = (performance.now() - startMs) / 60_000;
    return { name, minutes, usualMinutes, failure, skips, named, tail: tail.join("\n") };
  }

  #record(result: StepResult, print: RunOptions["print"]): void {
    this.results.push(result);
    print(describeResult(result));
  }
}

/** Ends what has outlived the command of a step, for example by ignoring SIGTERM. */
function killGroup(leader: number | undefined): void {
  try {
    if (leader !== undefined) {
      process.kill(-leader, "SIGKILL");
    }
  } catch (error) {
    if (errorCode(error) !== "ESRCH") {
      throw error;
    }
  }
}

function describeExit(
  { exitCode, signalCode }: { exitCode: number | null; signalCode: string | null },
  limitMinutes: number,
): string | null {
  if (exitCode === EXIT_TIMED_OUT) {
    return `killed after ${limitMinutes} minutes`;
  }
  return exitCode === 0 ? null : `exit ${exitCode ?? signalCode}`;
}
