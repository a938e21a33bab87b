import { constants, ftruncateSync, openSync, writeSync } from "node:fs";
import { commandNotePath } from "../../utils/failed-command.ts";
import { oneLine } from "../../utils/one-line.ts";
import { errorCode } from "../../utils/thrown.ts";
import { TERMINATION_FILE } from "../termination-message.ts";

/** Every note is padded to this length, so that one write replaces the previous one. */
const NOTE_CHARACTERS = 400;

/**
 * A sentence that outlasts a sudden end of the process, such as running out of memory. It is kept
 * in the data folder for the next start and for a local cluster's supervisor, and in the
 * container's termination message for Kubernetes. It is not synced, because only the process dies.
 */
export class LastNote {
  readonly #dataDir: string;
  readonly #failed: (error: unknown) => void;
  readonly #open = new Map<string, number>();

  /** `failed` gets the errors of writes, which must not stop a member that could go on. */
  constructor(dataDir: string, failed: (error: unknown) => void) {
    this.#dataDir = dataDir;
    this.#failed = failed;
    this.#tryTo(() =>
      this.#open.set(TERMINATION_FILE, openSync(TERMINATION_FILE, constants.O_WRONLY)),
    );
  }

  write(sentence: string): void {
    const text = oneLine(sentence, NOTE_CHARACTERS).padEnd(NOTE_CHARACTERS);
    this.#change((file) => writeSync(file, text, 0));
  }

  clear(): void {
    this.#change((file) => ftruncateSync(file));
  }

  #change(change: (file: number) => void): void {
    const path = commandNotePath(this.#dataDir);
    if (!this.#open.has(path)) {
      const flags = constants.O_WRONLY | constants.O_CREAT;
      this.#tryTo(() => this.#open.set(path, openSync(path, flags, 0o600)));
    }
    for (const file of this.#open.values()) {
      this.#tryTo(() => change(file));
    }
  }

  #tryTo(action: () => void): void {
    try {
      action();
    } catch (error) {
      // There is no termination message outside Kubernetes.
      if (errorCode(error) !== "ENOENT") {
        this.#failed(error);
      }
    }
  }
}
