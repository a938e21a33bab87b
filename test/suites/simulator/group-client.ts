import type { Random } from "../../support/random.ts";
import type { History } from "./history.ts";
import type { GroupInput, GroupOutput } from "./kv-model.ts";
import type { Outcome } from "./node-calls.ts";
import type { Simulation } from "./simulation.ts";

/** How a client sends requests to the state machine of the run. */
export interface GroupRequests {
  /** The answer is null if the request took effect and its result is lost. */
  send(input: GroupInput): Promise<Outcome<GroupOutput | null>>;
}

/** Writes and reads groups of keys, and notes in the history what came of each request. */
export class GroupClient {
  readonly #number: number;
  readonly #atOnceMax: number;
  readonly #simulation: Simulation;
  readonly #history: History;
  readonly #random: Random;
  readonly #requests: GroupRequests;

  constructor(
    options: { readonly number: number; readonly atOnceMax: number },
    dependencies: {
      readonly simulation: Simulation;
      readonly history: History;
      readonly random: Random;
      readonly requests: GroupRequests;
    },
  ) {
    this.#number = options.number;
    this.#atOnceMax = options.atOnceMax;
    this.#simulation = dependencies.simulation;
    this.#history = dependencies.history;
    this.#random = dependencies.random;
    this.#requests = dependencies.requests;
  }

  async request(): Promise<void> {
    const count = this.#atOnceMax === 1 ? 1 : this.#random.between(1, this.#atOnceMax);
    await Promise.all(Array.from({ length: count }, () => this.#requestOne()));
  }

  async #requestOne(): Promise<void> {
    const input = this.#history.draw(this.#random);
    const asked = this.#history.ask(input);
    const outcome = await this.#requests.send(input);
    const { coverage, world } = this.#simulation;
    if (outcome.kind === "answered") {
      coverage.add("clientAnswers");
      asked.answered(outcome.value);
      const { problem } = this.#history;
      if (problem !== null) {
        world.violate(problem.check, problem.sentence);
      }
    } else if (outcome.kind === "unknown") {
      coverage.add("clientUnknown");
      asked.unknown();
    } else {
      coverage.add("clientRefused");
      asked.refused();
    }
    world.trace.emit({
      kind: "client",
      client: this.#number,
      place: -1,
      step: outcome.kind,
      text: outcome.kind === "answered" ? JSON.stringify(outcome.value) : outcome.reason,
    });
  }
}
