import { type ChildProcess, fork } from "node:child_process";
import { once } from "node:events";
import { fileURLToPath } from "node:url";
import type { MemberOptions, MemberStatus } from "../../../src/index.ts";
import { createDeferred, type Deferred } from "../../../src/utils/deferred.ts";
import { programEnvironment } from "../../support/programs.ts";
import { reportUnexpectedExit } from "../../support/unexpected-exits.ts";

const PROGRAM = fileURLToPath(new URL("program.mjs", import.meta.url));

export interface ProgramOptions extends Omit<MemberOptions, "stateMachine"> {
  /** The fee of each version of the application, from version 1 on. */
  readonly fees: readonly number[];
}

interface Calls {
  readonly status: (input: null) => MemberStatus;
  readonly backup: (file: string) => void;
  readonly remove: (nodeId: number) => void;
  readonly leave: (input: null) => void;
  readonly close: (input: null) => void;
  readonly rows: (input: null) => readonly (readonly [string, number])[];
  readonly write: (isOn: boolean) => void;
}

type Message =
  | { readonly kind: "started" }
  | { readonly kind: "acknowledged"; readonly key: string }
  | { readonly kind: "refused" | "warning" | "ended"; readonly text: string }
  // The program's results are not checked, so they fit the type of every call.
  | { readonly kind: "result"; readonly id: number; readonly result: never }
  | { readonly kind: "failure"; readonly id: number; readonly text: string };

/** One run of `program.mjs`. Any warning, end or exit that was not asked for fails the test. */
export class MemberProcess {
  readonly #child: ChildProcess;
  readonly #exited: Promise<unknown>;
  readonly #pending = new Map<number, Deferred<never>>();
  #lastId = 0;
  #mayExit = false;
  /** It is null while the member starts. */
  start: { readonly refusal: string | null } | null = null;

  constructor(options: ProgramOptions, acknowledged: (key: string) => void) {
    const settings = { execArgv: ["--no-warnings"], env: programEnvironment() };
    this.#child = fork(PROGRAM, [JSON.stringify(options)], settings);
    // Unlike `exit`, this event follows the last message.
    this.#exited = once(this.#child, "close").then(([code, signal]) => {
      if (!this.#mayExit) {
        reportUnexpectedExit(`${options.address} has exited with ${code ?? signal}`);
      }
    });
    this.#child.on("message", (message: Message) => {
      switch (message.kind) {
        case "started":
          this.start = { refusal: null };
          break;
        case "refused":
          this.#mayExit = true;
          this.start = { refusal: message.text };
          break;
        case "acknowledged":
          acknowledged(message.key);
          break;
        case "warning":
        case "ended":
          reportUnexpectedExit(`${options.address} reports: ${message.text}`);
          break;
        case "result":
          this.#pending.get(message.id)?.resolve(message.result);
          this.#pending.delete(message.id);
          break;
        case "failure":
          this.#pending.get(message.id)?.reject(new Error(`${options.address}: ${message.text}`));
          this.#pending.delete(message.id);
          break;
      }
    });
  }

  async call<Name extends keyof Calls>(
    name: Name,
    input: Parameters<Calls[Name]>[0],
  ): Promise<ReturnType<Calls[Name]>> {
    const id = (this.#lastId += 1);
    const answer = createDeferred<never>();
    this.#pending.set(id, answer);
    this.#child.send({ id, name, input });
    return await answer.promise;
  }

  async kill(): Promise<void> {
    this.#mayExit = true;
    this.#child.kill("SIGKILL");
    await this.#exited;
  }
}
