import { World } from "../mirror/world.ts";
import type { EXCEPTIONS } from "./model.ts";

const LOSSES_APART_MS = 1500;

/** A program awaits this before each of its changes. It never resolves if the program dies. */
export type Checkpoint = () => Promise<void>;

export interface Program {
  readonly name: string;
  readonly percent: number;
  readonly mayPause: boolean;
  /** True if the program never sleeps, but yields to the event loop as real time passes. */
  readonly isInstant?: boolean;
}

/** Adds interruptions and coverage to the world of the simulated mirrors. */
export class TenantWorld extends World {
  /** The situations and exceptions that this run has met. */
  readonly covered: Set<string> = new Set();
  /** Nothing is interrupted while this is true. */
  isCalm = true;
  #end = (): void => undefined;
  /** This resolves when the run is over. */
  readonly ended: Promise<void> = new Promise((resolve) => {
    this.#end = resolve;
  });
  #counter = 0;
  #lastLossMs = 0;
  readonly #held: (() => Promise<void>)[] = [];

  override async play(script: () => Promise<void>): Promise<void> {
    await super.play(script);
    this.#end();
  }

  /** Returns a name that no other call has returned. */
  unique(kind: string): string {
    this.#counter += 1;
    return `${kind}${this.#counter}`;
  }

  excuse(exception: keyof typeof EXCEPTIONS): void {
    this.covered.add(exception);
  }

  interrupts(name: string, percent: number): boolean {
    const isInterrupted = !this.isCalm && this.random.chance(percent);
    if (isInterrupted) {
      this.note(`  ${name} is interrupted`);
      this.covered.add(`interrupted ${name}`);
    }
    return isInterrupted;
  }

  /**
   * Runs a program until it ends or is interrupted, which happens at the given percentage of its
   * checkpoints. It then dies, or if it may pause, perhaps goes on at the next `resume`.
   */
  async run(
    { name, percent, mayPause, isInstant = false }: Program,
    program: (checkpoint: Checkpoint) => Promise<void>,
  ): Promise<void> {
    let onStopped = (): void => undefined;
    const untilStopped = async (start: () => void): Promise<void> => {
      const stopped = new Promise<void>((resolve) => {
        onStopped = resolve;
        start();
      });
      await (isInstant ? this.instantly(stopped) : stopped);
    };
    const checkpoint = async (): Promise<void> => {
      if (!this.interrupts(name, percent)) {
        return;
      }
      await new Promise<void>((goOn) => {
        if (mayPause && this.random.chance(30)) {
          this.#held.push(async () => {
            this.note(`  ${name} goes on`);
            await untilStopped(goOn);
          });
        }
        onStopped();
      });
    };
    await untilStopped(() => this.spawn(program(checkpoint).then(() => onStopped())));
  }

  /**
   * Waits until a further command may raise a revision. The revision follows from the time, and no
   * real command is so quick that it raises one within a second of the last.
   */
  async beforeLoss(): Promise<void> {
    await this.time.sleep(Math.max(1, this.#lastLossMs + LOSSES_APART_MS - this.time.now()));
    this.#lastLossMs = this.time.now();
  }

  /** Keeps the time from advancing until the work is done, so that a seed stays repeatable. */
  async instantly<Result>(work: Promise<Result>): Promise<Result> {
    const pending = new Set([work]);
    const hold = async (): Promise<void> => {
      while (pending.size > 0) {
        await this.time.sleep(0);
      }
    };
    this.spawn(hold());
    return await work.finally(() => pending.clear());
  }

  async resume(): Promise<void> {
    for (const goOn of this.#held.splice(0)) {
      await this.beforeLoss();
      await goOn();
    }
  }
}
