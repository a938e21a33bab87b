import { mkdtemp, rm } from "node:fs/promises";
import { join } from "node:path";
import { RpcError } from "../../../src/grpc/rpc-error.ts";
import { type Attempt, LedgerWriter, type Outcome } from "../../support/ledger-writer.ts";
import { poll } from "../../support/poll.ts";
import type { Running } from "../../support/raftctl-child.ts";
import { createTempFolder } from "../../support/temp-folder.ts";

export type Scenario = (scene: Scene) => Promise<void>;

/** Ends a scenario that needs a program which this machine lacks. */
export class Skipped extends Error {}

/** Owns the processes and files of one scenario. */
export class Scene implements AsyncDisposable {
  readonly folder: string;
  /** What the commands of the scenario have printed, to explain a failure. */
  readonly output: string[] = [];
  readonly #cleanups: (() => unknown)[] = [];
  readonly #isVerbose: boolean;

  private constructor(folder: string, isVerbose: boolean) {
    this.#isVerbose = isVerbose;
    this.folder = folder;
  }

  static async create(isVerbose: boolean): Promise<Scene> {
    return new Scene(await createTempFolder("raft-mirror-"), isVerbose);
  }

  async newFolder(name: string): Promise<string> {
    return await mkdtemp(join(this.folder, `${name}-`));
  }

  /** Registers work for the end of the scenario. The last one to be registered runs first. */
  defer(cleanup: () => unknown): void {
    this.#cleanups.unshift(cleanup);
  }

  /** Starts a writer that stops at the end of the scenario at the latest. */
  writer(prefix: string, write: (attempt: Attempt) => Promise<Outcome>): LedgerWriter {
    const writer = new LedgerWriter(write, { prefix, pauseMs: 25 });
    this.defer(() => writer[Symbol.asyncDispose]());
    return writer;
  }

  /** Keeps the output of a command, and kills the command at the end of the scenario. */
  adopt(name: string, { child, finished }: Running): void {
    for (const stream of [child.stdout, child.stderr]) {
      stream?.on("data", (text: string) => {
        const line = `${name}: ${text.trimEnd()}`;
        this.output.push(line);
        if (this.#isVerbose) {
          report(line);
        }
      });
    }
    this.defer(async () => {
      child.kill("SIGKILL");
      await finished;
    });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const cleanup of this.#cleanups) {
      await cleanup();
    }
    await rm(this.folder, { recursive: true, force: true });
  }
}

export function report(line: string): void {
  console.log(`      ${line}`);
}

/** Returns the result of a call, or the gRPC error with which it failed. */
export async function outcomeOf<T>(call: Promise<T>): Promise<T | RpcError> {
  try {
    return await call;
  } catch (error) {
    if (error instanceof RpcError) {
      return error;
    }
    throw error;
  }
}

/** Repeats a call until it succeeds, because a busy machine can cause an election at any time. */
export async function retried<T>(what: string, call: () => Promise<T>): Promise<T> {
  let failure = "";
  const ask = async (): Promise<{ readonly outcome: T } | null> => {
    const outcome = await outcomeOf(call());
    if (outcome instanceof RpcError) {
      failure = outcome.message;
      return null;
    }
    return { outcome };
  };
  return (await poll(what, ask, { everyMs: 100, explain: () => `: ${failure}` })).outcome;
}
