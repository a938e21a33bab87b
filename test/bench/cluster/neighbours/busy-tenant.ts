import { setMaxListeners } from "node:events";
import { SystemClock } from "../../../../src/utils/clock.ts";
import { pause } from "../../../../src/utils/pause.ts";
import { type Access, Client, failedCall, times } from "./client.ts";

/** A careless client sets no deadline, so this one is longer than any row. */
const TIMEOUT_MS = 3_600_000;
const RETRY_MS = 100;

/** The clients of the tenant that causes the load, and the count of what they have achieved. */
export class BusyTenant {
  readonly #access: Access;
  readonly #clients: Client[] = [];
  readonly #stopping = new AbortController();
  #done = 0;
  #failures = 0;

  constructor(access: Access) {
    this.#access = access;
    setMaxListeners(0, this.#stopping.signal);
  }

  get done(): number {
    return this.#done;
  }

  get failures(): number {
    return this.#failures;
  }

  get isStopped(): boolean {
    return this.#stopping.signal.aborted;
  }

  /** Returns a client with a connection of its own, which is closed by `stop`. */
  connect(access: Partial<Access> = {}): Client {
    const client = new Client({ ...this.#access, ...access }, { timeoutMs: TIMEOUT_MS });
    this.#clients.push(client);
    if (this.isStopped) {
      client.close();
    }
    return client;
  }

  count(done: number): void {
    this.#done += this.isStopped ? 0 : done;
  }

  /** Runs `work` until it succeeds or the tenant is stopped. */
  async retry(work: () => Promise<unknown>): Promise<void> {
    while (!this.isStopped) {
      try {
        await work();
        return;
      } catch (error) {
        failedCall(error);
        this.#failures += this.isStopped ? 0 : 1;
        await this.pause(RETRY_MS);
      }
    }
  }

  /** Each worker repeats `work` until the tenant is stopped. */
  async repeat(workers: number, work: (worker: number) => Promise<unknown>): Promise<void> {
    await Promise.all(
      times(workers, async (worker) => {
        while (!this.isStopped) {
          await this.retry(() => work(worker));
        }
      }),
    );
  }

  /** Waits for this long, or until the tenant is stopped. */
  async pause(ms: number = TIMEOUT_MS): Promise<void> {
    await pause(ms, this.#stopping.signal, new SystemClock());
  }

  stop(): void {
    this.#stopping.abort();
    for (const client of this.#clients) {
      client.close();
    }
  }
}
