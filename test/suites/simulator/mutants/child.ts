import { spawn } from "node:child_process";

export interface ChildOutcome {
  /** Null where it was killed: for being late, or because nobody waits for it any more. */
  readonly code: number | null;
  /** The signal that ended it, if any. */
  readonly signal: NodeJS.Signals | null;
  readonly isLate: boolean;
  readonly stdout: string;
  readonly stderr: string;
}

const OUTPUT_BYTES_MAX = 4 * 1024 * 1024;

/**
 * Runs a program to its end, or kills it with all that it has started when its time is over. With
 * `reportsProgress`, that time begins anew whenever the program prints something.
 */
export async function runChild(
  command: { readonly file: string; readonly args: readonly string[]; readonly folder: string },
  options: {
    readonly timeoutMs: number;
    readonly reportsProgress?: boolean;
    readonly signal: AbortSignal;
  },
): Promise<ChildOutcome> {
  return await new Promise((resolve, reject) => {
    // A group of its own, so that its own children end with it.
    const child = spawn(command.file, command.args, {
      cwd: command.folder,
      stdio: ["ignore", "pipe", "pipe"],
      detached: true,
    });
    let stdout = "";
    let stderr = "";
    let isLate = false;
    child.stdout.setEncoding("utf8").on("data", (text: string) => {
      stdout = (stdout + text).slice(-OUTPUT_BYTES_MAX);
      if (options.reportsProgress === true && !isLate) {
        timer.refresh();
      }
    });
    child.stderr.setEncoding("utf8").on("data", (text: string) => {
      stderr = (stderr + text).slice(-OUTPUT_BYTES_MAX);
    });
    const timer = setTimeout(() => {
      isLate = true;
      killGroup(child.pid);
    }, options.timeoutMs);
    const abort = (): void => killGroup(child.pid);
    options.signal.addEventListener("abort", abort, { once: true });
    const release = (): void => {
      clearTimeout(timer);
      options.signal.removeEventListener("abort", abort);
    };
    child.on("error", (error) => {
      release();
      reject(error);
    });
    child.on("close", (code, signal) => {
      release();
      resolve({ code, signal, isLate, stdout, stderr });
    });
  });
}

/**
 * Node.js ends the output of an uncaught error with its own version, which explains nothing. It
 * puts an error without a stack in brackets, and the simulator's errors have no stack.
 */
const ERROR_LINE = /^\[?(?:\w*Error|FATAL ERROR)\b.*$/m;
const UNSETTLED_AWAIT_EXIT_CODE = 13;

/** Says how a program ended that should have given a result, and why, as far as that is known. */
export function describeEnd({ code, signal, stderr }: ChildOutcome): string {
  const how = signal === null ? `exited with code ${code}` : `was killed by ${signal}`;
  if (code === UNSETTLED_AWAIT_EXIT_CODE) {
    return `${how}: it waited for a promise that nothing could settle`;
  }
  const why = ERROR_LINE.exec(stderr)?.[0] ?? lastLine(stderr);
  return why === "" ? `${how} and printed no error` : `${how}: ${why}`;
}

export function lastLine(text: string): string {
  return text.trimEnd().split("\n").at(-1) ?? "";
}

function killGroup(pid: number | undefined): void {
  if (pid === undefined) {
    return;
  }
  try {
    process.kill(-pid, "SIGKILL");
  } catch (error) {
    // It has ended by itself in this very moment.
    if (!(error instanceof Error) || Reflect.get(error, "code") !== "ESRCH") {
      throw error;
    }
  }
}
