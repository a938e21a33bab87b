import { writeSync } from "node:fs";
import { errorCode } from "./thrown.ts";

const STANDARD_ERROR = 2;
/**
 * How many bytes of log lines are buffered while the log's disk is full. Later lines are dropped.
 */
const WAITING_BYTES_MAX = 2 ** 20;
const RETRY_MS = 10;
const FULL_RETRY_MS = 1000;

/**
 * Writes log lines to standard error synchronously, because the last line before an exit is the
 * most important one. Never throws: a full disk under the log must not end the program or change
 * its exit code. Lines that cannot be written are kept, and tried again every second.
 */
export class LogOutput {
  /** The lines that are not written yet. The first may be the rest of a partly written line. */
  readonly #waiting: Uint8Array[] = [];
  #waitingBytes = 0;
  #dropped = 0;
  #isRetryDue = false;
  readonly #tryWrite: typeof tryWrite;

  constructor(write: typeof tryWrite = tryWrite) {
    this.#tryWrite = write;
  }

  write(line: string): void {
    if (this.#dropped > 0) {
      // The notice about dropped lines belongs where they are missing, which is before this line.
      this.#writeWaiting();
      this.#settle();
    }
    const bytes = Buffer.from(line);
    this.#waiting.push(bytes);
    this.#waitingBytes += bytes.length;
    this.#writeWaiting();
    if (this.#waitingBytes > WAITING_BYTES_MAX && this.#waiting.length > 1) {
      this.#waiting.pop();
      this.#waitingBytes -= bytes.length;
      this.#dropped += 1;
    }
    this.#settle();
  }

  #settle(): void {
    if (this.#waiting.length > 0 && !this.#isRetryDue) {
      this.#isRetryDue = true;
      setTimeout(() => {
        this.#isRetryDue = false;
        this.#writeWaiting();
        this.#settle();
      }, FULL_RETRY_MS).unref();
    } else if (this.#dropped > 0 && this.#waiting.length === 0) {
      // Whoever reads the audit log must be able to see that it has a gap.
      const msg = "log lines were dropped because the log could not be written";
      const notice = { level: "error", time: new Date().toISOString(), count: this.#dropped, msg };
      this.#dropped = 0;
      this.write(`${JSON.stringify(notice)}\n`);
    }
  }

  #writeWaiting(): void {
    for (let [first] = this.#waiting; first !== undefined; [first] = this.#waiting) {
      const written = this.#tryWrite(first);
      if (written === null) {
        return;
      }
      this.#waitingBytes -= written;
      if (written === first.length) {
        this.#waiting.shift();
      } else {
        this.#waiting[0] = first.subarray(written);
      }
    }
  }
}

/** The number of bytes written; null if the log cannot be written now. */
function tryWrite(bytes: Uint8Array): number | null {
  try {
    return writeSync(STANDARD_ERROR, bytes);
  } catch (error) {
    if (errorCode(error) !== "EAGAIN") {
      // Writing to standard error failed, for example because its disk is full. The error is
      // ignored, because the log is the only place where it could be reported.
      return null;
    }
    // Standard error is a full pipe. Wait briefly for its reader, and let the caller retry.
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, RETRY_MS);
    return 0;
  }
}
