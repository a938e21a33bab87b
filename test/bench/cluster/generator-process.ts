import { type ChildProcessByStdio, spawn } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";
import type { Readable, Writable } from "node:stream";

/** A load generator that reads a setting, and then answers each command with a line of JSON. */
export class GeneratorProcess<Command, Observed> implements AsyncDisposable {
  readonly #storeName: string;
  readonly #child: ChildProcessByStdio<Writable, Readable, null>;
  readonly #lines: AsyncIterator<string>;
  readonly #closed: Promise<unknown>;

  constructor(program: string, storeName: string, setting: object) {
    this.#storeName = storeName;
    this.#child = spawn(program, { stdio: ["pipe", "pipe", "inherit"] });
    this.#closed = once(this.#child, "close");
    this.#lines = createInterface(this.#child.stdout)[Symbol.asyncIterator]();
    this.#child.stdin.on("error", (error) => console.error(`load generator: ${error.message}`));
    this.#child.stdin.write(JSON.stringify(setting));
  }

  get pid(): number {
    return this.#child.pid ?? 0;
  }

  async run(command: Command): Promise<Observed> {
    this.#child.stdin.write(JSON.stringify(command));
    const line = await this.#lines.next();
    if (line.done === true) {
      throw new Error(`the load generator of ${this.#storeName} has ended; see its message above`);
    }
    return JSON.parse(line.value) as Observed;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#child.kill();
    await this.#closed;
  }
}
