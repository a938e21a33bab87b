import { Random } from "../../../support/random.ts";
import { VirtualTime } from "../../../support/virtual-time.ts";

/** How long something may take once the faults have ended. It outlasts all pauses and delays. */
const PROGRESS_MS = 120_000;
const POLL_MS = 100;

export interface MirrorViolation {
  readonly check: string;
  readonly sentence: string;
}

/** The time, the random numbers and the findings of one simulated run. */
export class World {
  readonly time: VirtualTime = new VirtualTime();
  readonly random: Random;
  readonly trace: string[] = [];
  violation: MirrorViolation | null = null;
  /** Multiplies the probability of each fault. With 0, there are no faults. */
  faultRate = 0;
  /** While there are faults, the clocks of pods jump by up to this much in both directions. */
  clockErrorMs = 0;
  readonly #startMs = this.time.now();

  constructor(seed: number) {
    this.random = new Random(seed);
  }

  note(text: string): void {
    if (this.violation === null) {
      this.trace.push(`${((this.time.now() - this.#startMs) / 1000).toFixed(3)} ${text}`);
    }
  }

  /** Ends the run with a violation of the named check, unless the condition holds. */
  expect(holds: boolean, check: string, sentence: string): void {
    this.violation ??= holds ? null : { check, sentence };
  }

  hasFault(percent: number): boolean {
    return this.random.chance(percent * this.faultRate);
  }

  /** Lets work go on in the background, where any error is a violation. */
  spawn(work: Promise<unknown>): void {
    work.catch((error: unknown) => {
      this.expect(false, "mirror-runs", (error instanceof Error && error.stack) || String(error));
    });
  }

  /** Repeats work in the background, with random pauses of the given mean. */
  repeat(meanMs: number, work: () => unknown): void {
    const loop = async (): Promise<never> => {
      for (;;) {
        await this.time.sleep(Math.ceil(this.random.exponential(meanMs)));
        await work();
      }
    };
    this.spawn(loop());
  }

  /** Returns true as soon as the condition holds, or false once the time is over. */
  async waitFor(
    condition: () => boolean | Promise<boolean>,
    limitMs: number,
    pollMs: number = POLL_MS,
  ): Promise<boolean> {
    for (const endMs = this.time.now() + limitMs; this.time.now() < endMs;) {
      if (await condition()) {
        return true;
      }
      await this.time.sleep(pollMs);
    }
    return false;
  }

  async eventually(what: string, condition: () => boolean | Promise<boolean>): Promise<void> {
    const holds = await this.waitFor(condition, PROGRESS_MS);
    this.expect(holds, "mirror-progress", `without faults, it never happened that ${what}`);
  }

  /** Lets the time pass until the script has ended or a check is violated. */
  async play(script: () => Promise<void>): Promise<void> {
    const running = new Set([script]);
    this.spawn(script().then(() => running.clear()));
    while (running.size > 0 && this.violation === null) {
      await this.time.advance(1000);
    }
  }
}
