import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { listClusters } from "../../src/cli/raftctl/clusters/local-clusters.ts";
import { logFolder } from "../../src/operator/local-host/local-host.ts";
import { findByArgument } from "../../src/operator/local-host/process-identity.ts";
import { errorCode } from "../../src/utils/thrown.ts";
import { reportUnexpectedExit } from "./unexpected-exits.ts";

const LOOK_EVERY_MS = 250;
const LAST_LINES = 15;

export function lastLines(text: string): string {
  return text.trimEnd().split("\n").slice(-LAST_LINES).join("\n");
}

function logOf(folder: string, name: string): string {
  const file = join(logFolder(folder), `${name}.log`);
  return existsSync(file) ? lastLines(readFileSync(file, "utf8")) : "";
}

/**
 * Reports the exits in a folder of local clusters that no test has asked for. Members and detached
 * supervisors are not children of the test, so their exits only show in the clusters' files. The
 * exit of a member shows only while a supervisor runs, which records it.
 */
export class LocalExits implements AsyncDisposable {
  /** The names of the members that may exit, such as `it-0`. */
  readonly allowedMembers: Set<string> = new Set();
  readonly #root: string;
  readonly #timer: NodeJS.Timeout;
  readonly #reports = new Map<string, Disposable>();
  /** The pid of each cluster's detached supervisor at the last look, by the cluster's folder. */
  #supervisors = new Map<string, number>();
  readonly #holders = new Map<number, boolean>();
  #stopsRunning = 0;
  #looking: Promise<void> | null = null;

  constructor(root: string) {
    this.#root = root;
    this.#timer = setInterval(() => {
      this.#looking ??= this.#look().finally(() => (this.#looking = null));
    }, LOOK_EVERY_MS).unref();
  }

  /** Lets supervisors exit until a command that stops or deletes a cluster has ended. */
  async during(stop: Promise<unknown>): Promise<void> {
    this.#stopsRunning += 1;
    await Promise.allSettled([stop]);
    // A look that has begun may still have seen the supervisor.
    await this.#looking;
    this.#supervisors.clear();
    this.#stopsRunning -= 1;
  }

  /** Reports the first exit of each process. */
  report(who: string, how: string): void {
    if (!this.#reports.has(who)) {
      this.#reports.set(who, reportUnexpectedExit(`${who} has exited unexpectedly: ${how}`));
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    clearInterval(this.#timer);
    await this.#looking;
    this.#reports.forEach((report) => report[Symbol.dispose]());
  }

  async #look(): Promise<void> {
    const clusters = await listClusters(this.#root, "default").catch((error: unknown) => {
      // A cluster's files may be deleted while they are read.
      if (errorCode(error) === "ENOENT") {
        return [];
      }
      throw error;
    });
    const supervisors = new Map<string, number>();
    for (const { key, folder, state, runBy } of clusters) {
      for (const { ordinal, failure } of state.pods) {
        const name = `${key.name}-${ordinal}`;
        if (failure && !this.allowedMembers.has(name)) {
          this.report(`member ${name}`, `${failure.problem}\n${logOf(folder, name)}`);
        }
      }
      const before = this.#supervisors.get(folder);
      if (before !== undefined && before !== runBy && this.#stopsRunning === 0) {
        this.report(
          `raftctl local up (pid ${before})`,
          `its log ends\n${logOf(folder, "raftctl")}`,
        );
      }
      if (runBy !== null && this.#isDetached(runBy)) {
        supervisors.set(folder, runBy);
      }
    }
    this.#supervisors = supervisors;
  }

  /** Short commands hold a cluster's lock too, but only a detached supervisor names the folder. */
  #isDetached(pid: number): boolean {
    // The search reads the command lines of all processes, so it is made only once for each.
    const isDetached =
      this.#holders.get(pid) ?? findByArgument(this.#root).some((found) => found.pid === pid);
    this.#holders.set(pid, isDetached);
    return isDetached;
  }
}
