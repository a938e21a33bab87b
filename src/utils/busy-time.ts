/** Adds up the time in which at least one operation runs. */
export class BusyTime {
  #finishedMs = 0;
  #sinceMs = 0;
  #runningCount = 0;

  get isBusy(): boolean {
    return this.#runningCount > 0;
  }

  begin(nowMs: number): void {
    this.#sinceMs = this.isBusy ? this.#sinceMs : nowMs;
    this.#runningCount += 1;
  }

  end(nowMs: number): void {
    this.#finishedMs = this.#runningCount === 1 ? this.totalMs(nowMs) : this.#finishedMs;
    this.#runningCount -= 1;
  }

  /** The total includes the running operation, so that one that hangs shows before it ends. */
  totalMs(nowMs: number): number {
    return this.#finishedMs + this.runningMs(nowMs);
  }

  /** How long the running operation has taken so far; 0 between operations. */
  runningMs(nowMs: number): number {
    return this.isBusy ? nowMs - this.#sinceMs : 0;
  }
}
