import { createDeferred } from "../utils/deferred.ts";
import { toError } from "../utils/thrown.ts";
import { RaftError } from "./errors.ts";

const TASKS_WAITING_MAX = 16;

interface Task {
  readonly run: () => Promise<void>;
  readonly reject: (error: Error) => void;
}

/**
 * A queue of tasks that must not overlap with the node's writes, such as opening the applied state
 * in order to hash it. The run loop runs them between two of its iterations, when nothing is being
 * written and everything applied is visible.
 */
export class LoopTasks {
  #waiting: Task[] = [];
  #stopped: RaftError | null = null;

  get isAnyWaiting(): boolean {
    return this.#waiting.length > 0;
  }

  /**
   * Queues a task for the run loop, and resolves with its result. The task must be short. Any error
   * that is not a RaftError is fatal to the node.
   *
   * @throws RaftError PROPOSAL_DROPPED (queueFull) if too many tasks wait, STOPPED.
   */
  async add<T>(task: () => T | Promise<T>): Promise<T> {
    if (this.#stopped !== null) {
      throw this.#stopped;
    }
    if (this.#waiting.length >= TASKS_WAITING_MAX) {
      throw new RaftError(
        `${TASKS_WAITING_MAX} maintenance requests are already waiting on this node: try again later`,
        { code: "PROPOSAL_DROPPED", reason: "queueFull" },
      );
    }
    const { promise, resolve, reject } = createDeferred<T>();
    this.#waiting.push({
      run: async () => {
        resolve(await task());
      },
      reject,
    });
    return await promise;
  }

  /**
   * Runs all queued tasks, one after the other.
   *
   * @throws a task's error, unless it is a RaftError.
   */
  async run(): Promise<void> {
    for (let task = this.#waiting.shift(); task !== undefined; task = this.#waiting.shift()) {
      try {
        await task.run();
      } catch (error) {
        task.reject(toError(error));
        if (!(error instanceof RaftError)) {
          throw error;
        }
      }
    }
  }

  stop(cause: Error | null): void {
    const options = cause === null ? {} : { cause };
    this.#stopped = new RaftError("the node stopped", { code: "STOPPED" }, options);
    for (const { reject } of this.#waiting.splice(0)) {
      reject(this.#stopped);
    }
  }
}
