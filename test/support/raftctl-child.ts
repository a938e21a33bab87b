import { type ChildProcess, spawn } from "node:child_process";
import { join } from "node:path";
import { localEnvironment } from "./local-environment.ts";
import { commandOf } from "./programs.ts";

/** Only the end of a long output is kept, so that an archiver can run for hours. */
const OUTPUT_CHARACTERS_MAX = 256 * 1024;

export interface RaftctlOptions {
  /** Stands in for the home folder and the temporary folder. */
  readonly folder: string;
  /** The file with the token of the cluster at `--endpoints`. */
  readonly tokenFile?: string;
  /** The age identity file with which backups are encrypted and decrypted. */
  readonly encryptionKey?: string | undefined;
  /** Another build of `raftctl`. The default is this package's. */
  readonly program?: string;
}

export interface Finished {
  /** Null if a signal ended the program. */
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

export interface Running {
  readonly child: ChildProcess;
  readonly finished: Promise<Finished>;
  /** Returns what the program has written so far, by default to its standard output. */
  printed(stream?: "stdout" | "stderr"): string;
}

/** Starts a program without input, and collects the end of its output. */
export function startProgram(
  [file, ...args]: readonly [string, ...string[]],
  env: NodeJS.ProcessEnv,
  charactersMax: number = OUTPUT_CHARACTERS_MAX,
): Running {
  const child = spawn(file, args, { stdio: ["ignore", "pipe", "pipe"], env });
  const output = { stdout: "", stderr: "" };
  for (const name of ["stdout", "stderr"] as const) {
    child[name].setEncoding("utf8").on("data", (text: string) => {
      output[name] = (output[name] + text).slice(-charactersMax);
    });
  }
  const finished = new Promise<Finished>((resolve, reject) => {
    child.once("error", reject);
    child.once("close", (code) => resolve({ code, ...output }));
  });
  return { child, finished, printed: (stream = "stdout") => output[stream] };
}

/** Starts `raftctl` as a client of members that run already. It sees no cluster of the user. */
export function startRaftctl(args: readonly string[], options: RaftctlOptions): Running {
  const { folder, tokenFile = "", program, encryptionKey } = options;
  const command =
    program === undefined ? commandOf("raftctl") : ([process.execPath, program] as const);
  return startProgram([...command, ...args], {
    PATH: process.env["PATH"],
    HOME: folder,
    TMPDIR: folder,
    ...localEnvironment(join(folder, "local-clusters")),
    RAFT_ADMIN_TOKEN_FILE: tokenFile,
    RAFT_ENCRYPTION_KEY: encryptionKey,
  });
}

/**
 * Returns what the command printed.
 *
 * @throws Error with its message if it fails.
 */
export async function runRaftctl(
  args: readonly string[],
  options: RaftctlOptions,
): Promise<string> {
  const { code, stdout, stderr } = await startRaftctl(args, options).finished;
  if (code !== 0) {
    throw new Error(`raftctl ${args.join(" ")} exited with ${code}: ${stderr.trim()}`);
  }
  return stdout;
}
