import { World } from "../mirror/world.ts";
import type { EXCEPTIONS } from "./model.ts";

/** A program awaits this before each of its changes. It never resolves if the program dies. */
export type Checkpoint = () => Promise<void>;

/** Adds interruptions and coverage to the world of the simulated mirrors. */
export class TenantWorld extends World {
  /** The situations and exceptions that this run has met. */
  readonly covered: Set<string> = new Set();
  /** Nothing is interrupted while this is true. */
  isCalm = true;
  #counter = 0;
  readonly #held: (() => Promise<void>)[] = [];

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
    { name, percent, mayPause }: { name: string; percent: number; mayPause: boolean },
    program: (checkpoint: Checkpoint) => Promise<void>,
  ): Promise<void> {
    let onStopped = (): void => undefined;
    const untilStopped = (start: () => void): Promise<void> =>
      new Promise((resolve) => {
        onStopped = resolve;
        start();
      });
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

  async resume(): Promise<void> {
    for (const goOn of this.#held.splice(0)) {
      await goOn();
    }
  }
}
