import { GeneratorProcess } from "../generator-process.ts";
import type { Subject } from "../subject.ts";

/** Either a number of writes without pauses, or a time in which writes arrive at random. */
export type Phase =
  { readonly writes: number } | { readonly rate: number; readonly seconds: number };

/** The writes and events are counted from the start of the generator. */
interface Observed {
  readonly latenciesMs: readonly number[];
  readonly writes: number;
  readonly events: number;
}

/** The load generator of ../go/everyday on one store. Its watches stay open between the phases. */
export class EverydayLoad implements AsyncDisposable {
  readonly subject: Subject;
  readonly #process: GeneratorProcess<Phase, Observed>;

  constructor(generator: string, subject: Subject) {
    const endpoints = subject.members().map(({ endpoint }) => endpoint);
    this.subject = subject;
    this.#process = new GeneratorProcess(generator, subject.name, { endpoints });
  }

  /** Returns the latency of each write in ms. */
  async run(phase: Phase): Promise<readonly number[]> {
    const observed = await this.#process.run(phase);
    checkEvents(this.subject.name, observed);
    return observed.latenciesMs;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#process[Symbol.asyncDispose]();
  }
}

/** Each write matches exactly one watch. A store that dropped events would look too cheap. */
export function checkEvents(name: string, { writes, events }: Omit<Observed, "latenciesMs">): void {
  if (events !== writes) {
    throw new Error(`${name} has sent ${events} events for ${writes} writes`);
  }
}

/** Makes everyday writes one after the other, so that new members behave like old processes. */
export async function preheat(generator: string, subject: Subject, writes: number): Promise<void> {
  console.error(`${subject.name}: preheating with ${writes} writes`);
  await using load = new EverydayLoad(generator, subject);
  await load.run({ writes });
}
