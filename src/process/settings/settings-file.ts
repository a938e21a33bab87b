import { readFileSync } from "node:fs";
import type { Clock } from "../../utils/clock.ts";
import { writeDurably } from "../../utils/durable-file.ts";
import type { Logger } from "../../utils/logger.ts";
import { errorCode, errorText } from "../../utils/thrown.ts";

const RETRY_MS = 10_000;

export interface SettingsFileDependencies {
  readonly clock: Pick<Clock, "after">;
  readonly logger: Pick<Logger, "info" | "warn">;
}

/**
 * A file beside the database that carries settings over a restart. Trouble with it never stops the
 * member, because a setting such as a shorter history may be what frees a full volume.
 */
export class SettingsFile {
  readonly #path: string;
  readonly #dependencies: SettingsFileDependencies;
  /** The text that the file has or is about to get, or null if it has no usable one. */
  #text: string | null = null;
  #writing = Promise.resolve();
  #retry: Disposable | null = null;
  #isFailing = false;
  #isClosed = false;

  constructor(path: string, dependencies: SettingsFileDependencies) {
    this.#path = path;
    this.#dependencies = dependencies;
  }

  /**
   * Returns null if the file is missing, or if `parse` throws. Returns `ifUnreadable` for an error
   * of the file system, which says nothing about the settings.
   */
  read<Value>(parse: (text: string) => Value, ifUnreadable: Value | null = null): Value | null {
    let text: string | null = null;
    try {
      text = readFileSync(this.#path, "utf8");
      const value = parse(text);
      this.#text = text;
      return value;
    } catch (error) {
      if (errorCode(error) === "ENOENT") {
        return null;
      }
      const fields = { path: this.#path, error: errorText(error) };
      this.#dependencies.logger.warn("stored settings are ignored", fields);
      return text === null ? ifUnreadable : null;
    }
  }

  /**
   * Resolves after the first attempt to write a new text, and repeats a failed write in the
   * background. An unchanged text neither touches the disk nor waits for it, so a member whose disk
   * hangs still reports its status.
   */
  async store(text: string): Promise<void> {
    if (text !== this.#text && !this.#isClosed) {
      this.#text = text;
      await this.#enqueue(text);
    }
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    this.#retry?.[Symbol.dispose]();
    await this.#writing;
  }

  #enqueue(text: string): Promise<void> {
    this.#retry?.[Symbol.dispose]();
    this.#writing = this.#writing.then(() => this.#write(text));
    return this.#writing;
  }

  async #write(text: string): Promise<void> {
    const { clock, logger } = this.#dependencies;
    this.#retry?.[Symbol.dispose]();
    try {
      await writeDurably(this.#path, text);
      this.#isFailing = false;
    } catch (error) {
      if (!this.#isFailing) {
        const fields = { path: this.#path, error: errorText(error) };
        logger.warn("settings are in force, but cannot be stored for the next start yet", fields);
      }
      this.#isFailing = true;
      if (!this.#isClosed) {
        this.#retry = clock.after(RETRY_MS, () => void this.#enqueue(text));
      }
    }
  }
}
