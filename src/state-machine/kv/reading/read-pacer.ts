import { IterationAllowance } from "../../../utils/iteration-allowance.ts";

/**
 * A read as a generator of short steps. A step may yield a promise that the next step must wait
 * for.
 */
export type ReadSteps<Answer> = Generator<Promise<void> | void, Answer, void>;

/**
 * The first steps of a read, up to this number, run without yielding to the event loop. A short
 * list request needs no more.
 */
const STEPS_AT_FIRST = 4;
/**
 * How many steps all reads together may run without yielding, in one iteration of the event loop.
 */
const STEPS_PER_ITERATION = 8 * STEPS_AT_FIRST;

/**
 * Runs long reads step by step, and yields to the event loop in between, so that they do not block
 * other work. All paused reads resume together, so that their responses share one write to each
 * client. A short list does not pause at all.
 */
export class ReadPacer {
  readonly #steps: IterationAllowance;

  constructor(dependencies: { readonly yieldToIo: () => Promise<void> }) {
    this.#steps = new IterationAllowance({ units: STEPS_PER_ITERATION }, dependencies);
  }

  /**
   * Runs a read to its end and returns its result. `check` is called after each pause, and may
   * throw to abort the read.
   */
  async finish<Answer>(steps: ReadSteps<Answer>, check: () => void): Promise<Answer> {
    for (let taken = 1; ; taken += 1) {
      const step = steps.next();
      if (step.done === true) {
        return step.value;
      }
      if (step.value !== undefined) {
        await step.value;
        check();
      } else if (taken >= STEPS_AT_FIRST || !this.#steps.take(1)) {
        await this.#steps.renewal();
        check();
      }
    }
  }
}
