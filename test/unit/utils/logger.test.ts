import fs from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { afterEach, describe, expect, it } from "vitest";
import { createLogger } from "../../../src/utils/logger.ts";
import { eventually } from "../../support/eventually.ts";
import { systemError } from "../../support/system-errors.ts";

const STANDARD_ERROR = 2;
const { writeSync } = fs;

/** Replaces the file behind standard error until the test ends. */
class LogFile {
  /** The code of the error that each write gets; null while writes succeed. */
  failure: "ENOSPC" | "EAGAIN" | null = null;
  bytesPerWriteMax = Number.POSITIVE_INFINITY;
  readonly #parts: Uint8Array[] = [];

  constructor() {
    const replaced = (descriptor: number, data: unknown, ...rest: readonly unknown[]): number =>
      descriptor === STANDARD_ERROR && data instanceof Uint8Array
        ? this.#write(data)
        : Reflect.apply(writeSync, fs, [descriptor, data, ...rest]);
    Object.assign(fs, { writeSync: replaced });
    syncBuiltinESMExports();
  }

  messages(): readonly unknown[] {
    const lines = Buffer.concat(this.#parts).toString().split("\n");
    expect(lines.pop()).toBe("");
    return lines.map((line) => JSON.parse(line).msg);
  }

  #write(data: Uint8Array): number {
    const { failure } = this;
    if (failure !== null) {
      // A pipe has room again after a moment, a disk does not.
      this.failure = failure === "EAGAIN" ? null : failure;
      throw systemError(failure, "write");
    }
    const part = data.slice(0, this.bytesPerWriteMax);
    this.#parts.push(part);
    return part.length;
  }
}

describe("the logger", () => {
  afterEach(() => {
    fs.writeSync = writeSync;
    syncBuiltinESMExports();
  });

  it("does not throw while the log's disk is full, and writes the lines once there is space", () => {
    const file = new LogFile();
    const logger = createLogger({ level: "info", name: "test" });
    logger.info("before");

    file.failure = "ENOSPC";
    logger.error("the first error");
    logger.error("its consequence");
    file.failure = null;
    logger.info("after");

    expect(file.messages()).toEqual(["before", "the first error", "its consequence", "after"]);
  });

  it("keeps the first lines of a disk that stays full, and logs again afterwards", () => {
    const file = new LogFile();
    const logger = createLogger({ level: "info", name: "test" });

    file.failure = "ENOSPC";
    logger.error("the first error");
    for (let count = 0; count < 40; count += 1) {
      logger.info("a long line", { text: "x".repeat(100_000) });
    }
    file.failure = null;
    logger.info("after");

    const messages = file.messages();
    expect(messages[0]).toBe("the first error");
    expect(messages.at(-1)).toBe("after");
    expect(messages.length).toBeLessThan(15);
  });

  it("writes a line once a full pipe has room, and the rest of a line that was cut", async () => {
    const file = new LogFile();
    file.failure = "EAGAIN";
    file.bytesPerWriteMax = 7;

    createLogger({ level: "info", name: "test" }).info("stopped");

    await eventually(() => expect(file.messages()).toEqual(["stopped"]));
  });

  it("writes the message even if a field cannot be serialized", () => {
    const file = new LogFile();
    const error = Object.defineProperty(new Error("the cause"), "detail", {
      enumerable: true,
      get: () => {
        throw new Error("no detail");
      },
    });

    createLogger({ level: "info", name: "test" }).error("node failed", { error });

    expect(file.messages()).toEqual(["node failed"]);
  });
});
