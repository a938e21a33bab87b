import { addAbortListener } from "node:events";
import { constants, createReadStream, createWriteStream, open } from "node:fs";
import { stat } from "node:fs/promises";
import { Socket } from "node:net";
import { addAbortSignal, type Readable, type Writable } from "node:stream";
import { promisify } from "node:util";
import { errorCode, errorText } from "../../../utils/thrown.ts";
import { EXIT_CODE } from "../../exit-codes.ts";
import { CliError } from "../shell/cli-error.ts";
import { usage } from "../shell/command-line.ts";
import type { CommandContext } from "../shell/context.ts";
import { pause } from "../../../utils/pause.ts";

const STANDARD_INPUT = /^(-|\/dev\/stdin|\/(dev|proc\/self)\/fd\/0)$/;
const STANDARD_OUTPUT = /^(-|\/dev\/stdout|\/(dev|proc\/self)\/fd\/1)$/;
/**
 * Matches the paths of open file descriptors. They are written like pipes even if they lead to a
 * regular file, because the shell has opened that file and it must not be replaced.
 */
const DESCRIPTOR = /^\/(dev\/stderr|(dev|proc\/self)\/fd\/\d+)$/;
const READER_POLL_MS = 50;

const openDescriptor = promisify(open);

type PipeContext = Pick<CommandContext, "terminal" | "signal">;

/** The writing end of a pipe, or a device. Disposing closes it, so that its reader ends. */
export interface OutputPipe extends Disposable {
  readonly name: string;
  /** Waits until the bytes are written. @throws CliError */
  write(bytes: Uint8Array): Promise<void>;
}

export function isStandardOutput(path: string): boolean {
  return STANDARD_OUTPUT.test(path);
}

/** Opens `-`, a pipe or a device for reading. Returns null for any other path. @throws CliError */
export async function openInputPipe(
  { terminal, signal }: PipeContext,
  path: string,
): Promise<{ readonly name: string; readonly pieces: Readable } | null> {
  if (STANDARD_INPUT.test(path)) {
    if (terminal.inputIsTerminal || terminal.openInput === undefined) {
      throw usage(`${path} means standard input, which is a terminal: pipe a snapshot into it`);
    }
    return { name: "standard input", pieces: addAbortSignal(signal, terminal.openInput()) };
  }
  const kind = await kindOf(path);
  if (kind === "file") {
    return null;
  }
  const pieces =
    kind === "pipe"
      ? new Socket({
          fd: await openDescriptor(path, constants.O_RDONLY | constants.O_NONBLOCK),
          writable: false,
        })
      : createReadStream(path, { fd: await openDescriptor(path, "r") });
  return { name: path, pieces: addAbortSignal(signal, pieces) };
}

/** Opens `-`, a pipe or a device for writing. Returns null for any other path. @throws CliError */
export async function openOutputPipe(
  context: PipeContext,
  path: string,
): Promise<OutputPipe | null> {
  const { terminal, signal } = context;
  if (isStandardOutput(path)) {
    if (terminal.outputIsTerminal === true || terminal.openOutput === undefined) {
      throw usage(`${path} means standard output, which is a terminal: redirect it or use a pipe`);
    }
    if (terminal.mixesOutputs?.() === true) {
      throw usage(
        "standard error goes to the same place as standard output, so messages would damage the snapshot: remove 2>&1, or redirect standard error to another file",
      );
    }
    return outputPipe("standard output", { stream: terminal.openOutput(), signal });
  }
  const kind = await kindOf(path);
  if (kind === "file" && !DESCRIPTOR.test(path)) {
    return null;
  }
  const stream =
    kind === "pipe"
      ? new Socket({ fd: await waitForReader(context, path), readable: false })
      : createWriteStream(path, { fd: await openDescriptor(path, "a") });
  return outputPipe(path, { stream, signal });
}

/**
 * Classifies a path by how it must be opened. On Linux, a named pipe is used without blocking,
 * because Ctrl-C cannot end a blocked call. Other systems do not report the end of a pipe reliably
 * in that mode, so there it counts as a "device".
 */
async function kindOf(path: string): Promise<"file" | "pipe" | "device"> {
  try {
    const found = await stat(path);
    if (found.isFile() || found.isDirectory()) {
      return "file";
    }
    if (found.isSocket()) {
      throw usage(`${path} is a socket: give a file, a pipe, or - for the standard stream`);
    }
    return found.isFIFO() && process.platform === "linux" ? "pipe" : "device";
  } catch (error) {
    if (errorCode(error) === "ENOENT") {
      return "file";
    }
    throw error;
  }
}

async function waitForReader({ terminal, signal }: PipeContext, path: string): Promise<number> {
  for (let waitedMs = 0; ; waitedMs += READER_POLL_MS) {
    signal.throwIfAborted();
    try {
      return await openDescriptor(path, constants.O_WRONLY | constants.O_NONBLOCK);
    } catch (error) {
      if (errorCode(error) !== "ENXIO") {
        throw error;
      }
    }
    if (waitedMs === 1000) {
      terminal.note(`waiting for a program to read from ${path}`);
    }
    await pause(READER_POLL_MS, signal);
  }
}

function outputPipe(
  name: string,
  { stream, signal }: { readonly stream: Writable; readonly signal: AbortSignal },
): OutputPipe {
  // The "error" event can be ignored, because each error also reaches the callback of the write
  // that caused it.
  addAbortSignal(signal, stream).on("error", () => {});
  return {
    name,
    write: async (bytes) => {
      const error = await new Promise((resolve) => {
        // Stop waiting when the signal aborts. Standard output cannot be destroyed, so a write to
        // it would otherwise wait for a stalled reader.
        const abortion = addAbortListener(signal, resolve);
        stream.write(bytes, (failure) => {
          abortion[Symbol.dispose]();
          resolve(failure);
        });
      });
      signal.throwIfAborted();
      if (error instanceof Error) {
        const reason = errorCode(error) === "EPIPE" ? "its reader has ended" : errorText(error);
        throw new CliError(`the snapshot in ${name} is incomplete: ${reason}`, EXIT_CODE.io);
      }
    },
    [Symbol.dispose]: () => {
      stream.destroy();
    },
  };
}
