/** Adds up the time of operations that run one after another. */
export class BusyTime {
  #finishedMs = 0;
  #sinceMs = 0;
  #isBusy = false;

  get isBusy(): boolean {
    return this.#isBusy;
  }

  begin(nowMs: number): void {
    this.#sinceMs = nowMs;
    this.#isBusy = true;
  }

  end(nowMs: number): void {
    this.#finishedMs = this.totalMs(nowMs);
    this.#isBusy = false;
  }

  /** The total includes the running operation, so that one that hangs shows before it ends. */
  totalMs(nowMs: number): number {
    return this.#finishedMs + this.runningMs(nowMs);
  }

  /** How long the running operation has taken so far; 0 between operations. */
  runningMs(nowMs: number): number {
    return this.#isBusy ? nowMs - this.#sinceMs : 0;
  }
}
