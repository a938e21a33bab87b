import type { CommandContext } from "../shell/context.ts";
import { LiveScreen } from "../shell/live-screen.ts";
import { fit } from "../status/member-table.ts";
import type { ReportProgress } from "./check-calls.ts";

const LOG_INTERVAL_MS = 5000;

interface Part {
  readonly phase: string;
  readonly text: string;
  readonly isDone: boolean;
}

/**
 * Shows what each part of `raftctl check` is doing. A terminal gets lines that are redrawn in
 * place. A log gets a line for each new phase, and one for each unfinished part every few seconds.
 */
export class CheckProgress implements Disposable {
  readonly #terminal: CommandContext["terminal"];
  readonly #parts = new Map<string, Part>();
  readonly #live: LiveScreen | null;
  readonly #timer: Disposable | null;

  constructor({
    terminal,
    clock,
    command,
  }: Pick<CommandContext, "terminal" | "clock" | "command">) {
    this.#terminal = terminal;
    // With --json there is no live display, because standard output must contain only the JSON
    // document.
    const screen = command.flags.has("json") ? null : terminal.screen;
    this.#live = screen === null ? null : new LiveScreen({ screen });
    this.#timer = screen === null ? clock.every(LOG_INTERVAL_MS, () => this.#logAll()) : null;
  }

  reporter(name: string): ReportProgress {
    return (phase, detail = "") =>
      this.#set(name, {
        phase,
        text: detail === "" ? phase : `${phase}: ${detail}`,
        isDone: false,
      });
  }

  finish(name: string, text: string): void {
    this.#set(name, { phase: text, text, isDone: true });
  }

  /** Clears the progress lines on a terminal, because the results are printed next. */
  [Symbol.dispose](): void {
    this.#timer?.[Symbol.dispose]();
    this.#live?.draw([]);
    this.#live?.[Symbol.dispose]();
  }

  #set(name: string, part: Part): void {
    const isNewPhase = this.#parts.get(name)?.phase !== part.phase;
    this.#parts.set(name, part);
    if (this.#live !== null) {
      const columns = (this.#terminal.screen?.columns ?? 1) - 1;
      this.#live.draw([...this.#parts].map(([each, { text }]) => fit(`${each}: ${text}`, columns)));
    } else if (isNewPhase) {
      this.#log(name, part);
    }
  }

  #logAll(): void {
    for (const [name, part] of this.#parts) {
      if (!part.isDone) {
        this.#log(name, part);
      }
    }
  }

  #log(name: string, { text }: Part): void {
    this.#terminal.note(fit(`${name}: ${text}`, null));
  }
}
