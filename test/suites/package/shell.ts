import { type ChildProcess, spawn } from "node:child_process";
import { poll } from "../../support/poll.ts";

export interface Outcome {
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

export interface RunningProgram {
  /**
   * Resolves once either output holds the text.
   *
   * @throws Error with all output where the program ends or the time is over before.
   */
  saw(text: string): Promise<void>;
  /** Sends SIGTERM and waits for the end. */
  stop(): Promise<Outcome>;
}

/** Runs programs as somebody would who works in one folder. */
export class Shell {
  readonly #cwd: string;
  readonly #environment: NodeJS.ProcessEnv;

  constructor(options: { readonly cwd: string; readonly environment: NodeJS.ProcessEnv }) {
    this.#cwd = options.cwd;
    this.#environment = options.environment;
  }

  /** Waits for its end, whatever it is. */
  async ask(line: string): Promise<Outcome> {
    return await this.#spawn(line).outcome;
  }

  /** Returns what it printed. @throws Error with all output where it fails. */
  async run(line: string): Promise<string> {
    const { code, stdout, stderr } = await this.ask(line);
    if (code !== 0) {
      throw new Error(`${line}\nended with ${code}:\n${stdout}${stderr}`);
    }
    return stdout;
  }

  /** Leaves it running. `line` is one program with its arguments. */
  start(line: string): RunningProgram {
    const { child, outcome, output } = this.#spawn(`exec ${line}`);
    return {
      saw: async (text) => {
        const isOver = (): boolean => output().includes(text) || child.exitCode !== null;
        await poll(`${line} says "${text}"`, isOver, { explain: () => `\n${output()}` });
        if (!output().includes(text)) {
          throw new Error(`${line}\ndid not say "${text}":\n${output()}`);
        }
      },
      stop: async () => {
        child.kill("SIGTERM");
        return await outcome;
      },
    };
  }

  #spawn(line: string): {
    readonly child: ChildProcess;
    readonly outcome: Promise<Outcome>;
    readonly output: () => string;
  } {
    const child = spawn("/bin/sh", ["-c", line], {
      cwd: this.#cwd,
      env: this.#environment,
      stdio: ["ignore", "pipe", "pipe"],
    });
    let stdout = "";
    let stderr = "";
    child.stdout.setEncoding("utf8").on("data", (text: string) => {
      stdout += text;
    });
    child.stderr.setEncoding("utf8").on("data", (text: string) => {
      stderr += text;
    });
    const outcome = new Promise<Outcome>((resolve, reject) => {
      child.once("error", reject);
      child.once("close", (code) => resolve({ code, stdout, stderr }));
    });
    return { child, outcome, output: () => stdout + stderr };
  }
}
