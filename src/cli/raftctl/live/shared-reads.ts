import { HostError } from "../../../operator/crd/host-error.ts";
import { pause } from "../../../utils/pause.ts";
import { CliError } from "../shell/cli-error.ts";
import type { Reply } from "./live-state.ts";

/**
 * How long after the start of a read a request still waits for it. A browser opens only six
 * connections for all its tabs, so no request may stay open for long.
 */
const HOLD_MS = 200;
/** A result counts as current for this long beyond its interval, which covers a silent member. */
const GRACE_MS = 6000;
/** A result is forgotten once nobody has asked for it for this long. */
const KEPT_MS = 30_000;
const QUESTIONS_MAX = 128;

export interface Question<T> {
  /** The cluster is read at most this often. */
  readonly everyMs: number;
  /** True if no earlier result may be returned, because the view has just been opened. */
  readonly isFirst?: boolean;
  /** Gets the last successful result, if any. @throws CliError, HostError */
  readonly read: (previous: T | null) => Promise<T>;
}

interface Entry<T> {
  askedAtMs: number;
  startedAtMs: number;
  /** It is null unless a read is running. It resolves when the read ends or has taken too long. */
  holding: Promise<void> | null;
  previous: T | null;
  result: { readonly unixMs: number; readonly value: T } | { readonly sentence: string } | null;
}

/**
 * Reads the cluster once for all browser tabs that ask the same question, and replies at once with
 * what is known and how old that is. Nothing is read while nobody asks.
 */
export class SharedReads<T> {
  readonly #entries = new Map<string, Entry<T>>();
  readonly #dependencies: ReadsDependencies;

  constructor(dependencies: ReadsDependencies) {
    this.#dependencies = dependencies;
  }

  async ask(id: string, question: Question<T>): Promise<Reply<T>> {
    const { unixMs } = this.#dependencies;
    const entry = this.#entryOf(id);
    if (entry === null) {
      return { kind: "problem", sentence: "too many other reads are waiting for the cluster" };
    }
    if (question.isFirst === true) {
      entry.result = null;
    }
    // The wall clock is used because it also counts the time for which a laptop has slept.
    const isDue = Math.abs(unixMs() - entry.startedAtMs) >= question.everyMs;
    if (entry.holding === null && (entry.result === null || isDue)) {
      this.#start(entry, question);
    }
    await entry.holding;
    const { result } = entry;
    if (result === null) {
      return { kind: "waiting" };
    }
    if ("sentence" in result) {
      return { kind: "problem", ...result };
    }
    const currentForMs = question.everyMs + GRACE_MS - Math.abs(unixMs() - result.unixMs);
    return { kind: "answer", ...result, currentForMs };
  }

  #start(entry: Entry<T>, { read }: Question<T>): void {
    const { unixMs, signal, failed } = this.#dependencies;
    const ended = new AbortController();
    entry.startedAtMs = unixMs();
    entry.holding = pause(HOLD_MS, ended.signal);
    void read(entry.previous)
      .then(
        (value) => {
          entry.previous = value;
          entry.result = { unixMs: unixMs(), value };
        },
        (error: unknown) => {
          if (error instanceof CliError || error instanceof HostError) {
            entry.result = { sentence: error.message };
          } else if (!signal.aborted) {
            failed(error);
          }
        },
      )
      .finally(() => {
        entry.holding = null;
        ended.abort();
      });
  }

  /** Returns null if there is no room for another question. */
  #entryOf(id: string): Entry<T> | null {
    const entries = this.#entries;
    const nowMs = this.#dependencies.unixMs();
    for (const [other, { askedAtMs, holding }] of entries) {
      const needsRoom = entries.size >= QUESTIONS_MAX && !entries.has(id);
      if (holding === null && (needsRoom || nowMs - askedAtMs > KEPT_MS)) {
        entries.delete(other);
      }
    }
    const known = entries.get(id);
    if (known === undefined && entries.size >= QUESTIONS_MAX) {
      return null;
    }
    const entry = known ?? {
      askedAtMs: 0,
      startedAtMs: 0,
      holding: null,
      previous: null,
      result: null,
    };
    entry.askedAtMs = nowMs;
    // The map begins with the question that has gone unasked for the longest time.
    entries.delete(id);
    entries.set(id, entry);
    return entry;
  }
}

export interface ReadsDependencies {
  readonly unixMs: () => number;
  /** It aborts when the program ends, after which the errors of reads are ignored. */
  readonly signal: AbortSignal;
  /** Called with any unexpected error, which means a bug. */
  readonly failed: (error: unknown) => void;
}
