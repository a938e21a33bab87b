import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";

export interface CommandResult {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

export interface Command {
  readonly program: string;
  readonly args: readonly string[];
  readonly input?: string;
  readonly environment?: Readonly<Record<string, string>>;
  /** The program is killed after this time, and the result has code 124, as with timeout(1). */
  readonly timeoutMs?: number;
}

/** Runs a program to its end and returns its exit code and output, even if it fails. */
export function runCommand(command: Command): Promise<CommandResult> {
  return new Promise((resolve, reject) => {
    const child = spawn(command.program, command.args, {
      stdio: ["pipe", "pipe", "pipe"],
      env: { ...process.env, ...command.environment },
    });
    let stdout = "";
    let stderr = "";
    let expired = false;
    const timer = setTimeout(() => {
      expired = true;
      child.kill("SIGKILL");
    }, command.timeoutMs ?? 120_000);
    child.stdout.setEncoding("utf8").on("data", (text: string) => (stdout += text));
    child.stderr.setEncoding("utf8").on("data", (text: string) => (stderr += text));
    child.on("error", (error) => {
      clearTimeout(timer);
      reject(error);
    });
    child.on("close", (code) => {
      clearTimeout(timer);
      resolve({ code: expired ? 124 : (code ?? 1), stdout, stderr });
    });
    // A program may end without reading its input; only its exit code matters.
    child.stdin.on("error", () => undefined);
    child.stdin.end(command.input ?? "");
  });
}

/** Returns its output, or throws an error with all of it. */
export async function mustRun(
  command: Command & {
    /** Return what it writes to standard error too. */
    readonly withErrors?: boolean;
  },
): Promise<string> {
  const { code, stdout, stderr } = await runCommand(command);
  if (code !== 0) {
    const line = [command.program, ...command.args].join(" ");
    throw new Error(`${line}: exit code ${code}\n${stderr.trim()}\n${stdout.trim()}`.trim());
  }
  return command.withErrors === true ? stdout + stderr : stdout;
}

/** Returns a handle that kills a newly started process, and waits for its exit, on disposal. */
export function killedOnDispose(child: ChildProcess): AsyncDisposable {
  const exited = once(child, "exit");
  return {
    [Symbol.asyncDispose]: async () => {
      child.kill("SIGKILL");
      await exited;
    },
  };
}
