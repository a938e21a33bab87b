import { closeSync, constants, openSync, writeSync } from "node:fs";
import type { Logger } from "../utils/logger.ts";
import { oneLine } from "../utils/one-line.ts";
import { errorCode } from "../utils/thrown.ts";

/** Kubernetes copies the content of this file to the pod's status. */
export const TERMINATION_FILE = "/dev/termination-log";
/** Kubernetes reads at most this many bytes of a termination message. */
const BYTES_MAX = 4096;

/**
 * Writes why this process ends to the container's termination log, which Kubernetes shows in the
 * pod's status. Does nothing if that file does not exist.
 */
export function writeTerminationMessage(
  message: string,
  options: { readonly logger: Logger; readonly path?: string },
): void {
  const { logger, path = TERMINATION_FILE } = options;
  const buffer = new Uint8Array(BYTES_MAX);
  // `encodeInto` truncates the message without splitting a character.
  const { written } = new TextEncoder().encodeInto(oneLine(message), buffer);
  try {
    const file = openSync(path, constants.O_WRONLY | constants.O_TRUNC);
    try {
      writeSync(file, buffer, 0, written);
    } finally {
      closeSync(file);
    }
  } catch (error) {
    if (errorCode(error) !== "ENOENT") {
      logger.warn("the termination message was not written", { path, error });
    }
  }
}
