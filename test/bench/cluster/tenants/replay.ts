import { type ChildProcessByStdio, spawn } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";
import type { Readable, Writable } from "node:stream";
import type { KeyPair } from "../../../../src/operator/cluster-certificates/issue.ts";
import type { Model } from "./model.ts";

interface Command {
  readonly add?: readonly (KeyPair & { readonly prefix: string })[];
  readonly warmUpCalls?: number;
  readonly seconds: number;
}

interface Observed {
  readonly latenciesMs: readonly number[];
  readonly failures: number;
  readonly events: number;
  readonly notifications: number;
}

/** The load generator of ../go/tenants. Its tenants keep calling between the commands. */
export class Replay implements AsyncDisposable {
  readonly #child: ChildProcessByStdio<Writable, Readable, null>;
  readonly #lines: AsyncIterator<string>;
  readonly #closed: Promise<unknown>;

  constructor(program: string, setting: { endpoints: readonly string[]; model: Model }) {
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
      throw new Error("the load generator has ended; see its message above");
    }
    return JSON.parse(line.value) as Observed;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#child.kill();
    await this.#closed;
  }
}
