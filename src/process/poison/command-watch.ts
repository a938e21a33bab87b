import { Worker } from "node:worker_threads";
import type { ApplyWatch } from "../../core/apply-watch.ts";
import { keepLoopsInterruptible } from "../../state-machine/rows/interruptible.ts";
import type { Storage } from "../../storage/types.ts";
import {
  type CommandRange,
  commandsIn,
  commandsText,
  FAILED_COMMAND_ADVICE,
  readCommandNote,
} from "../../utils/failed-command.ts";
import { mayBeDebugged } from "../../utils/debugging.ts";
import { finishLogs } from "../../utils/log-output.ts";
import type { Logger } from "../../utils/logger.ts";
import { failedOutcome } from "../process-outcome.ts";
import { APPLIED_MESSAGE, ENTRY_MESSAGE, type EntryRecord, sealEntry } from "./entry-record.ts";
import { HeapGuard } from "./heap-guard.ts";
import { LastNote } from "./last-note.ts";
import { CHECK_HEAP, END_HUNG, type WatchdogData, WatchdogMemory } from "./watchdog-memory.ts";

/** EX_SOFTWARE, as after any other failure of a state machine. */
const HUNG_EXIT_CODE = 70;

export interface CommandWatchDependencies {
  readonly storage: Pick<Storage, "entries" | "appliedIndex" | "lastIndex">;
  /** Returns the current admin token. */
  readonly token: () => string;
  readonly logger: Logger;
}

/**
 * Makes a `raft-node` with a custom state machine say which command has stopped it:
 * - If `apply` throws, the error names the command.
 * - If `apply` never ends, the watchdog's thread names the command and ends the process.
 * - If the process dies without a word, as when it runs out of memory, it meets the same command
 *   after its restart. It therefore leaves a note before each command that was in its log then.
 *
 * The start after that logs the entry that the note names.
 */
export class CommandWatch implements ApplyWatch {
  readonly #logger: Logger;
  readonly #memory = new WatchdogMemory();
  readonly queries: HeapGuard;
  readonly #note: LastNote;
  /** The index of the last command that the previous run has blamed, until it is applied. */
  #blamed: number | null = null;
  #last = 0;
  #hasNote = false;
  #hasWarned = false;

  constructor(
    options: { readonly dataDir: string; readonly commandTimeoutSeconds: number },
    dependencies: CommandWatchDependencies,
  ) {
    const { dataDir, commandTimeoutSeconds: timeoutSeconds } = options;
    this.#logger = dependencies.logger;
    this.queries = new HeapGuard({ memory: this.#memory, logger: this.#logger });
    this.#note = new LastNote(dataDir, (error) => this.#warnOnce(error));
    const note = readCommandNote(dataDir);
    if (note !== null) {
      this.#reportPrevious(note, dependencies);
    }
    if (timeoutSeconds > 0 && !mayBeDebugged()) {
      this.#startWatchdog({ memory: this.#memory.buffer, dataDir, timeoutSeconds });
    }
  }

  begin(commands: CommandRange, mayHaveFailed: boolean): void {
    if (mayHaveFailed) {
      this.#hasNote = true;
      this.#note.write(
        `the process died while it applied ${commandsText(commands)}, probably for lack of memory; ${FAILED_COMMAND_ADVICE}`,
      );
    }
    this.#last = commands.last;
    this.#memory.begin(commands.first, commands.last);
  }

  end(): void {
    if (this.#memory.end() || this.#hasNote) {
      this.#hasNote = false;
      this.#note.clear();
    }
    if (this.#blamed !== null && this.#last >= this.#blamed) {
      this.#logApplied(this.#blamed);
    }
  }

  failed(error: Error): void {
    this.#memory.end();
    const { reason, message } = failedOutcome(error);
    if (reason === "software") {
      this.#note.write(message);
    } else {
      // A damaged volume or a module that is too old is not the command's fault.
      this.#note.clear();
    }
  }

  #reportPrevious(failure: string, { storage, token }: CommandWatchDependencies): void {
    const commands = commandsIn(failure);
    if (commands === null || commands.last <= storage.appliedIndex()) {
      this.#note.clear();
      this.#logApplied(commands?.last ?? 0);
      return;
    }
    const { first, last: index } = commands;
    this.#blamed = index;
    this.#hasNote = true;
    if (first !== index || index > storage.lastIndex()) {
      return;
    }
    try {
      const read = storage.entries(index, index + 1, Infinity);
      for (const { term, data } of read.kind === "entries" ? read.entries : []) {
        const sealed = sealEntry(data, token());
        const record = { index, term, bytes: data.length, failure, sealed } satisfies EntryRecord;
        this.#logger.error(ENTRY_MESSAGE, record);
      }
    } catch (error) {
      this.#logger.warn("the command that stopped this member cannot be read", { index, error });
    }
    // The command may hang the process before a slow reader has taken such a long line.
    finishLogs();
  }

  /** The record has the level of the one that it revokes, so that no log level hides only one. */
  #logApplied(index: number): void {
    this.#blamed = null;
    this.#logger.error(APPLIED_MESSAGE, { index });
  }

  #startWatchdog(workerData: WatchdogData): void {
    keepLoopsInterruptible();
    // The watchdog has this function called in the middle of whatever the main thread is running.
    Reflect.set(globalThis, Symbol.for(END_HUNG), (sentence: string): never => {
      const { stack } = new Error("the main thread was interrupted here");
      this.#logger.error("node failed", { reason: "software", sentence, stack });
      finishLogs();
      return process.exit(HUNG_EXIT_CODE);
    });
    Reflect.set(globalThis, Symbol.for(CHECK_HEAP), () => this.queries.check());
    const program = import.meta.url.endsWith(".ts")
      ? "./watchdog-thread.dev.mjs"
      : "../process/poison/watchdog-thread.js";
    const worker = new Worker(new URL(program, import.meta.url), { workerData });
    worker.on("error", (error) => this.#logger.warn("the watchdog has failed", { error }));
    worker.unref();
  }

  #warnOnce(error: unknown): void {
    if (!this.#hasWarned) {
      this.#hasWarned = true;
      this.#logger.warn("no note can be left about a command that stops this member", { error });
    }
  }
}
