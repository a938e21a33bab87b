import { KIB, MIB } from "./byte-units.ts";
import { type Attempt, type StandardStream, writeWithoutWaiting } from "./standard-streams.ts";

/** How many bytes of the oldest lines are kept while the log cannot be written. */
const WAITING_BYTES_MAX = MIB;
/**
 * How many bytes of the newest lines are kept as well, because they say why a process has ended.
 * The very last line is kept whatever its size.
 */
const LATEST_BYTES_MAX = 8 * KIB;
const RETRY_MS = { busy: 10, failed: 1000 } as const;
/** At an exit, a reader that takes nothing for this long is given up. */
const EXIT_STALL_MS = 5000;
/** At an exit, a slow reader gets older lines for this long, and then only the newest ones. */
const EXIT_BACKLOG_MS = 2000;
const EXIT_MS_MAX = 15_000;
const ENCODER = new TextEncoder();

/** Turns a JSON log line into the text that is written. */
export type LineFormat = (line: string) => string;

/**
 * Writes log lines without ever waiting or throwing, so that neither a pipe that nobody reads nor a
 * full disk under the log can stop the program. A line is written before `write` returns if that is
 * possible. Otherwise it is kept and tried again. If too many lines wait, those between the oldest
 * and the newest are dropped, and a notice takes their place.
 */
export class LogOutput {
  /** The format of the notice about dropped lines. */
  noticeFormat: LineFormat = (line) => line;
  readonly #attempt: (bytes: Uint8Array) => Attempt;
  /** The lines that are written next. The first may be the rest of a partly written line. */
  readonly #waiting = new Lines();
  /** The newest lines, which came while `#waiting` was full. */
  readonly #latest = new Lines();
  #unreportedCount = 0;
  #droppedCount = 0;
  #writtenBytes = 0;
  #isRetryDue = false;

  constructor(attempt: (bytes: Uint8Array) => Attempt) {
    this.#attempt = attempt;
  }

  get droppedCount(): number {
    return this.#droppedCount;
  }

  write(line: string): void {
    // A small Buffer is part of a shared slab, which a line that has to wait must not retain.
    const bytes = this.#waiting.count === 0 ? Buffer.from(line) : ENCODER.encode(line);
    const hasRoom =
      this.#latest.count === 0 && this.#waiting.bytes + bytes.length <= WAITING_BYTES_MAX;
    (hasRoom ? this.#waiting : this.#latest).add(bytes);
    this.#writeOrRetry();
    this.#trimLatest();
  }

  /**
   * Writes the remaining lines before the process ends. It yields whenever the caller should pause
   * for the reader, and it ends within EXIT_MS_MAX whatever the reader does.
   */
  *finish(now: () => number): Generator<void, void> {
    const startMs = now();
    let firstProgressMs = Number.POSITIVE_INFINITY;
    let lastProgressMs = startMs;
    let isBacklogDropped = false;
    for (let before = this.#writtenBytes; this.#writeAll() === "busy"; yield) {
      if (this.#writtenBytes > before) {
        before = this.#writtenBytes;
        lastProgressMs = now();
        firstProgressMs = Math.min(firstProgressMs, lastProgressMs);
      }
      if (now() - lastProgressMs >= EXIT_STALL_MS || now() - startMs >= EXIT_MS_MAX) {
        return;
      }
      if (!isBacklogDropped && now() - firstProgressMs >= EXIT_BACKLOG_MS) {
        isBacklogDropped = true;
        this.#dropBacklog();
      }
    }
  }

  #writeOrRetry(): void {
    const obstacle = this.#writeAll();
    if (obstacle !== null && !this.#isRetryDue) {
      this.#isRetryDue = true;
      setTimeout(() => {
        this.#isRetryDue = false;
        this.#writeOrRetry();
      }, RETRY_MS[obstacle]).unref();
    }
  }

  /** Writes as much as the log takes now. Returns what stopped it, or null if nothing is left. */
  #writeAll(): keyof typeof RETRY_MS | null {
    for (let line = this.#next(); line !== undefined; line = this.#next()) {
      const result = this.#attempt(line);
      if (typeof result === "string") {
        return result;
      }
      this.#writtenBytes += result;
      this.#waiting.remove(result);
    }
    return null;
  }

  #next(): Uint8Array | undefined {
    if (this.#waiting.count === 0 && this.#latest.count > 0) {
      if (this.#unreportedCount > 0) {
        // Whoever reads the audit log must be able to see where lines are missing.
        this.#waiting.add(this.#notice());
        this.#unreportedCount = 0;
      }
      for (const line of this.#latest.take(0)) {
        this.#waiting.add(line);
      }
    }
    return this.#waiting.first;
  }

  #notice(): Uint8Array {
    const msg = "log lines were dropped because the log could not be written";
    const record = { level: "error", time: new Date().toISOString(), count: this.#unreportedCount };
    return ENCODER.encode(this.noticeFormat(`${JSON.stringify({ ...record, msg })}\n`));
  }

  #trimLatest(): void {
    while (this.#latest.bytes > LATEST_BYTES_MAX && this.#latest.count > 1) {
      this.#latest.remove();
      this.#countDropped(1);
    }
  }

  /** Keeps only the newest lines, and the first one, which may be partly written or a notice. */
  #dropBacklog(): void {
    const backlog = this.#waiting.take(1);
    if (this.#unreportedCount > 0) {
      this.#countDropped(backlog.length);
      return;
    }
    for (const line of [...backlog, ...this.#latest.take(0)]) {
      this.#latest.add(line);
    }
    this.#trimLatest();
  }

  #countDropped(count: number): void {
    this.#unreportedCount += count;
    this.#droppedCount += count;
  }
}

/** A queue of lines that knows their total size. */
class Lines {
  bytes = 0;
  readonly #lines: Uint8Array[] = [];

  get count(): number {
    return this.#lines.length;
  }

  get first(): Uint8Array | undefined {
    return this.#lines[0];
  }

  add(line: Uint8Array): void {
    this.#lines.push(line);
    this.bytes += line.length;
  }

  /** Removes this many bytes from the start of the first line, by default all of them. */
  remove(count: number = this.first?.length ?? 0): void {
    const { first } = this;
    this.bytes -= count;
    if (first === undefined || count === first.length) {
      this.#lines.shift();
    } else {
      this.#lines[0] = first.subarray(count);
    }
  }

  /** Removes and returns all lines from the position `start` on. */
  take(start: number): readonly Uint8Array[] {
    const taken = this.#lines.splice(start);
    this.bytes -= taken.reduce((sum, { length }) => sum + length, 0);
    return taken;
  }
}

const outputs = new Map<StandardStream, LogOutput>();

/** Returns the process's only log on a stream. Two would mix the parts of their lines. */
export function logOutputOf(stream: StandardStream): LogOutput {
  if (outputs.size === 0) {
    process.once("exit", finishLogs);
  }
  const output = outputs.get(stream) ?? new LogOutput(writeWithoutWaiting(stream));
  outputs.set(stream, output);
  return output;
}

/** Returns how many log lines this process has dropped. */
export function countDroppedLines(): number {
  return [...outputs.values()].reduce((sum, { droppedCount }) => sum + droppedCount, 0);
}

/**
 * Blocks until the waiting lines are written, or their reader is given up. This happens by itself
 * at an exit, but a process that replaces itself with `execve` must call it.
 */
export function finishLogs(): void {
  let unfinished = [...outputs.values()].map((output) => output.finish(() => performance.now()));
  for (;;) {
    unfinished = unfinished.filter((steps) => steps.next().done !== true);
    if (unfinished.length === 0) {
      return;
    }
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, RETRY_MS.busy);
  }
}
