import { type ChildProcess, spawn } from "node:child_process";
import type { Kubernetes } from "./kubernetes.ts";

const RETRY_MS = 500;

/** Hands over each line that `kubectl get --watch` prints, until it is disposed. */
export class KubectlWatch {
  readonly #command: Kubernetes["command"];
  readonly #args: readonly string[];
  readonly #onLine: (line: string) => void;
  #child: ChildProcess | null = null;

  /** `args`: what to get. `template`: the JSONPath of a line. */
  constructor(
    { command }: Pick<Kubernetes, "command">,
    { args, template }: { readonly args: readonly string[]; readonly template: string },
    onLine: (line: string) => void,
  ) {
    this.#command = command;
    this.#args = ["get", ...args, "--watch", "-o", `jsonpath=${template}{"\\n"}`];
    this.#onLine = onLine;
    this.#follow();
  }

  [Symbol.dispose](): void {
    const child = this.#child;
    this.#child = null;
    child?.kill();
  }

  /** A watch ends after some minutes by itself. */
  #follow(): void {
    const { program, environment } = this.#command;
    const child = spawn(program, this.#args, {
      stdio: ["ignore", "pipe", "ignore"],
      env: { ...process.env, ...environment },
    });
    this.#child = child;
    let rest = "";
    child.stdout.setEncoding("utf8").on("data", (text: string) => {
      const lines = (rest + text).split("\n");
      rest = lines.pop() ?? "";
      for (const line of lines) {
        this.#onLine(line);
      }
    });
    child.on("close", () => {
      // While the API server is down, kubectl ends at once.
      setTimeout(() => {
        if (this.#child === child) {
          this.#follow();
        }
      }, RETRY_MS).unref();
    });
  }
}
