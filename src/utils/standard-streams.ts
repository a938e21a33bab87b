import { writeSync } from "node:fs";
import { errorCode } from "./thrown.ts";

export type StandardStream = "stdout" | "stderr";

const DESCRIPTORS: Readonly<Record<StandardStream, number>> = { stdout: 1, stderr: 2 };

/**
 * The number of bytes that one write has written, or why it wrote none. "busy" means that the
 * reader has not made room yet. "failed" means, for example, that the disk is full.
 */
export type Attempt = number | "busy" | "failed";

/** Returns a function that writes to the stream synchronously, but never waits for its reader. */
export function writeWithoutWaiting(name: StandardStream): (bytes: Uint8Array) => Attempt {
  const stream = process[name];
  const setBlocking = blockingSwitchOf(stream);
  return (bytes) => {
    // The mode is set for every write, because all processes that have inherited a pipe share it.
    // Starting a child process is enough to make the pipe block again.
    setBlocking(false);
    try {
      return writeSync(DESCRIPTORS[name], bytes);
    } catch (error) {
      // The error itself is not kept, because the log is the only place where it could be reported.
      return errorCode(error) === "EAGAIN" ? "busy" : "failed";
    } finally {
      if (stream.isTTY) {
        // Node.js and other programs expect a terminal to block.
        setBlocking(true);
      }
    }
  };
}

/**
 * Node.js has no public way to set O_NONBLOCK, so this uses the stream's handle. A stream to a file
 * has no handle, and no reader to wait for either.
 */
function blockingSwitchOf(stream: object): (isBlocking: boolean) => void {
  const handle: unknown = Reflect.get(stream, "_handle");
  const set: unknown = handle instanceof Object ? Reflect.get(handle, "setBlocking") : undefined;
  return typeof set === "function" ? (isBlocking) => set.call(handle, isBlocking) : () => undefined;
}
