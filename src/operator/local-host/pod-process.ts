import type { ClusterEvent } from "../crd/api-types.ts";
import { type ChildProcess, spawn } from "node:child_process";
import { closeSync } from "node:fs";
import { dirname } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { type BackoffOptions, exponentialMs } from "../../utils/backoff.ts";
import { assertNever } from "../../utils/assert.ts";
import type { Clock } from "../../utils/clock.ts";
import { readCommandNote } from "../../utils/failed-command.ts";
import { errorText } from "../../utils/thrown.ts";
import type { EventReason } from "../crd/reasons.ts";
import { diskProblem } from "./disk-space.ts";
import { lastWords, logEnd } from "./last-words.ts";
import type { PodFailure, PodRecord } from "./local-store.ts";
import { openLog } from "./log-file.ts";
import { identify, isRunning, signalProcess } from "./process-identity.ts";
import type { ProcessIdentity } from "./process-identity.ts";

export interface PodProcessOptions {
  readonly podName: string;
  readonly environment: Readonly<Record<string, string>>;
  /** The file to which the process's standard output and standard error are appended. */
  readonly logFile: string;
  /** The folder in which the process may leave a note about a command that has killed it. */
  readonly dataFolder?: string;
}

export interface PodProcessDependencies {
  readonly clock: Clock;
  /**
   * Returns program and arguments. Called before each start, because the ports may have changed.
   */
  readonly command: (start: {
    readonly isFirst: boolean;
  }) => Promise<readonly [string, ...string[]]>;
  /**
   * Reports an event about the node process to the user, such as its start or an unexpected exit.
   */
  readonly event: (event: ClusterEvent) => void;
  /**
   * Called when a process has started or has exited on its own. The caller must persist this, so
   * that other programs can find the process or the reason for its exit.
   */
  readonly record: (run: Pick<PodRecord, "process" | "restarts" | "failure">) => void;
  /** Called when the process's state has changed, so that the cluster is reconciled again. */
  readonly changed: () => void;
}

/**
 * ```
 * idle -> running (start, adopt) -> backoff (died) -> running (after the delay)
 * any -> stopping (stop) -> stopped (process gone)
 * ```
 */
type State =
  | { readonly kind: "idle" }
  | {
      readonly kind: "running";
      readonly process: ProcessIdentity;
      readonly sinceMs: number;
      readonly since: Date;
    }
  | { readonly kind: "backoff"; readonly problem: string; readonly timer: Disposable }
  | { readonly kind: "stopping"; readonly done: Promise<void> }
  | { readonly kind: "stopped" };

const BACKOFF: BackoffOptions = { baseMs: 200, maxMs: 10_000 };
/**
 * A process that ran this long has started successfully, so the next restart uses the shortest
 * delay.
 */
const RAN_WELL_MS = 10_000;
/** Polling interval for processes that are not children of this one. */
const ADOPTED_POLL_MS = 200;
const STOP_POLL_MS = 20;

/**
 * A Raft node's child process, which stands in for a Kubernetes pod in a local cluster. It is
 * restarted with increasing delays whenever it dies.
 */
export class PodProcess {
  readonly #options: PodProcessOptions;
  readonly #dependencies: PodProcessDependencies;
  #state: State = { kind: "idle" };
  #restarts = 0;
  /**
   * The last time that this pod's process exited unexpectedly or could not be started. It is reset
   * to null once a restarted process has run for 10 seconds (`RAN_WELL_MS`).
   */
  #failure: PodFailure | null = null;
  #isPreparing = false;
  /**
   * The timer for the running process. It polls whether a process taken over from an earlier run of
   * this program is still alive, or clears the last failure once a restarted process has run long
   * enough.
   */
  #watch: Disposable | null = null;

  constructor(options: PodProcessOptions, dependencies: PodProcessDependencies) {
    this.#options = options;
    this.#dependencies = dependencies;
  }

  /**
   * How often the pod's process was restarted since it last ran for at least 10 seconds
   * (`RAN_WELL_MS`).
   */
  get restarts(): number {
    return this.#ranWell() ? 0 : this.#restarts;
  }

  /** How the process last failed, or null if it has run well since. */
  get failure(): PodFailure | null {
    return this.#ranWell() ? null : this.#failure;
  }

  get running(): boolean {
    return this.#state.kind === "running";
  }

  /** When the running process was started or adopted, in RFC 3339. */
  get runsSince(): string | null {
    return this.#state.kind === "running" ? this.#state.since.toISOString() : null;
  }

  get process(): ProcessIdentity | null {
    return this.#state.kind === "running" ? this.#state.process : null;
  }

  /** Why the process is not running, or null if it is. */
  get problem(): string | null {
    switch (this.#state.kind) {
      case "running":
        return null;
      case "backoff":
        return this.#state.problem;
      case "idle":
        return "it is not started";
      case "stopping":
        return "it is being stopped";
      case "stopped":
        return "it is stopped";
      default:
        return assertNever(this.#state);
    }
  }

  start(): void {
    if (!this.#maySpawn() || this.#isPreparing) {
      return;
    }
    this.#isPreparing = true;
    this.#dependencies
      .command({ isFirst: this.#state.kind === "idle" })
      .then((command) => {
        if (this.#maySpawn()) {
          this.#spawn(command);
        }
      })
      .catch((error: unknown) => {
        this.#died({ problem: `cannot be started: ${errorText(error)}`, exitCode: null });
      })
      .finally(() => {
        this.#isPreparing = false;
      });
  }

  #maySpawn(): boolean {
    return this.#state.kind === "idle" || this.#state.kind === "backoff";
  }

  #spawn([program, ...args]: readonly [string, ...string[]]): void {
    const { environment, logFile, podName, dataFolder } = this.#options;
    const log = openLog(logFile);
    const from = logEnd(logFile);
    let child: ChildProcess;
    try {
      // The node process is started in its own session, so that Ctrl-C in the terminal reaches only
      // this program, which then stops its children in order.
      child = spawn(program, args, {
        detached: true,
        stdio: ["ignore", log, log],
        env: { ...environment },
      });
    } finally {
      closeSync(log);
    }
    child.once("error", ({ message }) =>
      this.#died({ problem: `cannot be started: ${message}`, exitCode: null }),
    );
    const identity = child.pid === undefined ? null : identify(child.pid);
    if (identity === null) {
      // The child process that was just spawned is not running. If it has no pid, it could not be
      // started, and its "error" event reports that. If it has a pid, it died at once, and its
      // "exit" event gives the reason.
      child.once("exit", (code, signal) =>
        this.#died(describeExit({ code, signal, logFile, from, dataFolder })),
      );
      return;
    }
    this.#report("Normal", "Started", `${podName} runs as process ${identity.pid}`);
    this.#state = {
      kind: "running",
      process: identity,
      sinceMs: this.#dependencies.clock.now(),
      since: new Date(),
    };
    child.once("exit", (code, signal) => {
      if (this.#state.kind === "running" && this.#state.process.pid === identity.pid) {
        this.#died(describeExit({ code, signal, logFile, from, dataFolder }));
      }
    });
    this.#record(identity);
    if (this.#failure !== null) {
      this.#watch = this.#dependencies.clock.after(RAN_WELL_MS, () => {
        this.#failure = null;
        this.#record(identity);
      });
    }
    this.#dependencies.changed();
  }

  #record(process: ProcessIdentity | null): void {
    this.#dependencies.record({ process, restarts: this.#restarts, failure: this.#failure });
  }

  /**
   * Resumes supervising a node process that an earlier run of this program started and left
   * running.
   */
  adopt(process: ProcessIdentity): void {
    const { clock } = this.#dependencies;
    const { podName, logFile } = this.#options;
    const from = logEnd(logFile);
    this.#report("Normal", "Adopted", `${podName} continues as process ${process.pid}`);
    this.#state = { kind: "running", process, sinceMs: clock.now(), since: new Date() };
    const watch = clock.every(ADOPTED_POLL_MS, () => {
      if (!isRunning(process)) {
        watch[Symbol.dispose]();
        if (this.#state.kind === "running") {
          const why = reasonIn(logFile, from);
          this.#died({ problem: `ended${why}`, exitCode: null });
        }
      }
    });
    this.#watch = watch;
  }

  /** Sends SIGTERM, and SIGKILL after `graceMs`; resolves when the process is gone. Idempotent. */
  stop(graceMs: number): Promise<void> {
    if (this.#state.kind === "stopping") {
      return this.#state.done;
    }
    const process = this.process;
    if (this.#state.kind === "backoff") {
      this.#state.timer[Symbol.dispose]();
    }
    this.#watch?.[Symbol.dispose]();
    if (process === null) {
      this.#state = { kind: "stopped" };
      return Promise.resolve();
    }
    const done = endProcess(process, graceMs).then(() => {
      this.#state = { kind: "stopped" };
      this.#dependencies.changed();
    });
    this.#state = { kind: "stopping", done };
    return done;
  }

  /**
   * Stops supervising the node process without ending it. The process keeps running, but is no
   * longer restarted if it dies.
   */
  abandon(): void {
    if (this.#state.kind === "backoff") {
      this.#state.timer[Symbol.dispose]();
    }
    this.#watch?.[Symbol.dispose]();
    this.#state = { kind: "stopped" };
  }

  #ranWell(): boolean {
    const { clock } = this.#dependencies;
    return this.#state.kind === "running" && clock.now() - this.#state.sinceMs >= RAN_WELL_MS;
  }

  #report(type: ClusterEvent["type"], reason: EventReason, message: string): void {
    this.#dependencies.event({ type, reason, action: "RunProcess", message });
  }

  #died({ problem, exitCode }: Omit<PodFailure, "times">): void {
    const { clock, changed } = this.#dependencies;
    if (this.#state.kind === "stopping" || this.#state.kind === "stopped") {
      return;
    }
    this.#watch?.[Symbol.dispose]();
    if (this.#ranWell()) {
      this.#failure = null;
      this.#restarts = 0;
    }
    const times = (this.#failure?.times ?? 0) + 1;
    this.#failure = { problem, exitCode, times };
    this.#record(null);
    const delayMs = exponentialMs(BACKOFF, times - 1);
    const { podName } = this.#options;
    this.#report("Warning", "Exited", `${podName} ${problem}; it restarts in ${delayMs} ms`);
    this.#state = {
      kind: "backoff",
      problem,
      timer: clock.after(delayMs, () => {
        this.#restarts += 1;
        this.start();
      }),
    };
    changed();
  }
}

/** Ends a process, whoever started it; resolves when it is gone. */
export async function endProcess(process: ProcessIdentity, graceMs: number): Promise<void> {
  signalProcess(process, "SIGTERM");
  const endMs = performance.now() + graceMs;
  let killed = false;
  while (isRunning(process)) {
    if (!killed && performance.now() >= endMs) {
      signalProcess(process, "SIGKILL");
      killed = true;
    }
    await sleep(STOP_POLL_MS);
  }
}

function describeExit(exit: {
  readonly code: number | null;
  readonly signal: string | null;
  readonly logFile: string;
  /** The offset in the log file at which this process's output begins. */
  readonly from: number;
  readonly dataFolder: string | undefined;
}): Omit<PodFailure, "times"> {
  const { code, signal, logFile, from, dataFolder } = exit;
  const note = signal === null || dataFolder === undefined ? null : readCommandNote(dataFolder);
  const problem =
    signal === null
      ? `exited with code ${code}${code === 0 ? ` (see ${logFile})` : reasonIn(logFile, from)}`
      : `killed by ${signal}${note === null ? "" : `: ${note}`}`;
  return { problem, exitCode: code };
}

/**
 * Returns the suffix for a message about a process's exit: the reason from its log, or else a
 * pointer to the log file.
 */
function reasonIn(logFile: string, from: number): string {
  const words = lastWords(logFile, from) ?? diskProblem(dirname(logFile));
  return words === null ? ` (see ${logFile})` : `: ${words}`;
}
