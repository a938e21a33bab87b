import { randomUUID } from "node:crypto";
import { link, mkdir, readFile, readdir, rm, truncate, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { HostError } from "../crd/host-error.ts";
import { identify, isRunning } from "./process-identity.ts";
import type { ProcessIdentity } from "./process-identity.ts";
import { errorCode } from "../../utils/thrown.ts";

/** The content of a lock file. The file is empty once the lock is released. */
interface LockFile {
  readonly holder: ProcessIdentity | null;
}

const RETRY_MS = 20;

/**
 * An exclusive lock between processes on one machine, which a killed process cannot keep. It is a
 * sequence of numbered files, and the highest one is the lock's state. If that is released or its
 * holder is dead, a process takes the lock by linking the next number, which only one can do. The
 * highest file is never removed and no number is reused, so a process that has read an old state
 * cannot win.
 */
export class FileLock {
  readonly #folder: string;
  readonly #what: string;
  #held: number | null = null;

  /**
   * Creates a lock whose files are kept in `folder`. `what` describes what a process does while it
   * holds the lock, and is used in error messages.
   */
  constructor(options: { readonly folder: string; readonly what: string }) {
    this.#folder = options.folder;
    this.#what = options.what;
  }

  /** The process that holds the lock, possibly this one; null if it is free. */
  async holder(): Promise<ProcessIdentity | null> {
    const highest = await this.#highest();
    return highest === 0 ? null : await this.#readHolder(highest);
  }

  /**
   * Takes the lock, waiting up to `waitMs` for it.
   *
   * @throws HostError UNAVAILABLE with the holder's pid if the lock is not free by then.
   */
  async acquire(options: { readonly waitMs: number; readonly signal: AbortSignal }): Promise<void> {
    await mkdir(this.#folder, { recursive: true, mode: 0o700 });
    const endMs = performance.now() + options.waitMs;
    for (;;) {
      options.signal.throwIfAborted();
      const held = await this.#tryNext();
      if (held !== null) {
        this.#held = held;
        return;
      }
      if (performance.now() >= endMs) {
        const holder = await this.holder();
        const who = holder === null ? "another process" : `process ${holder.pid}`;
        throw new HostError(`${who} is ${this.#what}: stop it first, or wait`, {
          code: "UNAVAILABLE",
          retryAfterMs: null,
        });
      }
      await sleep(RETRY_MS, undefined, { signal: options.signal });
    }
  }

  /**
   * Releases the lock, and is idempotent. It only truncates a file, so that a full disk cannot keep
   * the lock held forever.
   */
  async release(): Promise<void> {
    const held = this.#held;
    if (held === null) {
      return;
    }
    this.#held = null;
    try {
      await truncate(this.#path(held));
    } catch (error) {
      // A missing lock file is not an error. The program that ran this local cluster before may
      // just have deleted the cluster's folder, which includes the lock files.
      if (errorCode(error) !== "ENOENT") {
        throw error;
      }
    }
  }

  async #tryNext(): Promise<number | null> {
    const highest = await this.#highest();
    if (highest > 0 && (await this.#readHolder(highest)) !== null) {
      return null;
    }
    const mine = highest + 1;
    if (!(await this.#linkOwn(mine))) {
      return null;
    }
    const numbers = await this.#numbers();
    if (numbers.some((number) => number > mine)) {
      await rm(this.#path(mine), { force: true });
      return null;
    }
    for (const number of numbers.filter((other) => other < mine)) {
      await rm(this.#path(number), { force: true });
    }
    return mine;
  }

  /**
   * Tries to create the lock file with this number, naming this process as its holder. Returns
   * false if another process was first.
   */
  async #linkOwn(number: number): Promise<boolean> {
    const temporary = join(this.#folder, `candidate.${randomUUID()}`);
    try {
      const holder = identify(process.pid);
      await writeFile(temporary, JSON.stringify({ holder } satisfies LockFile));
      await link(temporary, this.#path(number));
      return true;
    } catch (error) {
      if (errorCode(error) === "EEXIST") {
        return false;
      }
      throw error;
    } finally {
      await rm(temporary, { force: true });
    }
  }

  async #readHolder(number: number): Promise<ProcessIdentity | null> {
    let text: string;
    try {
      text = await readFile(this.#path(number), "utf8");
    } catch (error) {
      if (errorCode(error) === "ENOENT") {
        return null;
      }
      throw error;
    }
    const holder = parseHolder(text);
    return holder !== null && isRunning(holder) ? holder : null;
  }

  async #highest(): Promise<number> {
    return Math.max(0, ...(await this.#numbers()));
  }

  async #numbers(): Promise<readonly number[]> {
    try {
      const names = await readdir(this.#folder);
      return names.flatMap((name) => {
        const match = /^lock\.(\d+)$/.exec(name);
        return match === null ? [] : [Number(match[1])];
      });
    } catch (error) {
      if (errorCode(error) === "ENOENT") {
        return [];
      }
      throw error;
    }
  }

  #path(number: number): string {
    return join(this.#folder, `lock.${number}`);
  }
}

/**
 * Returns the process that a lock file names as its holder, or null if the lock is released. A lock
 * file only appears under its final name once it is completely written. Invalid JSON therefore
 * means that a power failure damaged the file, and that its holder is gone too. Earlier versions of
 * this program released a lock by writing a holder of null.
 */
function parseHolder(text: string): ProcessIdentity | null {
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch (error) {
    if (error instanceof SyntaxError) {
      return null;
    }
    throw error;
  }
  if (typeof value !== "object" || value === null || !("holder" in value)) {
    return null;
  }
  const { holder } = value;
  if (typeof holder !== "object" || holder === null) {
    return null;
  }
  return "pid" in holder &&
    "startTime" in holder &&
    typeof holder.pid === "number" &&
    typeof holder.startTime === "string"
    ? { pid: holder.pid, startTime: holder.startTime }
    : null;
}
