import { open } from "node:fs/promises";
import { isRecord } from "../../../utils/json.ts";
import { errorCode } from "../../../utils/thrown.ts";

/** One line of a log, with the fields of a member's JSON line. */
export interface LogLine {
  /** The member that has written the line, or `raftctl`. */
  readonly source: string;
  /** In ISO format. A line without a time, such as a stack trace, has that of the line before. */
  readonly time: string;
  readonly level: string;
  readonly msg: string;
  readonly [field: string]: unknown;
}

/** Logs are trimmed at half this size, so more only exists if the trimming fails. */
const READ_BYTES_MAX = 32 * 1024 * 1024;
const NEWLINE = 0x0a;
/** An event of the process that runs the cluster, with `!` for a warning. */
const EVENT = /^(\d{4}-\d\d-\d\dT[\d:]{8})Z (! )?(.*)$/;

/** Reads a log file that is still being written, and may be emptied or replaced meanwhile. */
export class LogReader {
  readonly #path: string;
  readonly #source: string;
  #position = { inode: 0, offset: 0 };
  #time = "";
  #hasRead = false;

  constructor(path: string, source: string) {
    this.#path = path;
    this.#source = source;
  }

  /**
   * Returns the complete lines that were added since the last call. The first call begins with the
   * part that was moved to another file when the log was trimmed.
   */
  async read(): Promise<readonly LogLine[]> {
    const earlier = this.#hasRead ? [] : await this.#readFile(`${this.#path}.1`);
    this.#hasRead = true;
    return [...earlier, ...(await this.#readFile(this.#path))];
  }

  async #readFile(path: string): Promise<readonly LogLine[]> {
    const file = await open(path).catch((error: unknown) => {
      if (errorCode(error) === "ENOENT") {
        return null;
      }
      throw error;
    });
    if (file === null) {
      return [];
    }
    try {
      const { ino, size, birthtime } = await file.stat();
      const { inode, offset } = this.#position;
      const start = Math.max(ino === inode && offset <= size ? offset : 0, size - READ_BYTES_MAX);
      const { buffer, bytesRead } = await file.read(Buffer.alloc(size - start), {
        position: start,
      });
      const length = buffer.subarray(0, bytesRead).lastIndexOf(NEWLINE) + 1;
      this.#position = { inode: ino, offset: start + length };
      this.#time ||= birthtime.toISOString();
      const lines = buffer.toString("utf8", 0, length).split("\n");
      return lines.filter((text) => text !== "").map((text) => this.#parse(text));
    } finally {
      await file.close();
    }
  }

  #parse(text: string): LogLine {
    const [, second, warning, event] = EVENT.exec(text) ?? [];
    const fields =
      second === undefined
        ? (parseObject(text) ?? {})
        : { time: `${second}.000Z`, level: warning === undefined ? "info" : "warn", msg: event };
    const { time, level, msg } = fields;
    this.#time = typeof time === "string" ? time : this.#time;
    return {
      ...fields,
      source: this.#source,
      time: this.#time,
      level: typeof level === "string" ? level : "info",
      msg: typeof msg === "string" ? msg : text,
    };
  }
}

function parseObject(text: string): Readonly<Record<string, unknown>> | null {
  try {
    const value: unknown = text.startsWith("{") ? JSON.parse(text) : null;
    return isRecord(value) ? value : null;
  } catch (error) {
    // A line that a crash has cut off is shown as it is.
    if (error instanceof SyntaxError) {
      return null;
    }
    throw error;
  }
}
