import type { CommandOutcome } from "../../../../src/client/client-error.ts";
import { rowKey } from "../../../../src/state-machine/rows/row-layout.ts";
import type { Simulation } from "../simulation.ts";
import { type Effect, effectKey } from "./group-rules.ts";

/**
 * The commands that clients proposed to a row-based state machine, and what they were told. In the
 * end it checks `once`: no command took effect twice; one that was answered did, and one that was
 * certainly not done did not.
 */
export class Effects {
  readonly #simulation: Simulation;
  /** By the command's id. */
  readonly #outcomes: CommandOutcome[] = [];

  constructor(dependencies: { readonly simulation: Simulation }) {
    this.#simulation = dependencies.simulation;
  }

  /** Returns the id for a new command. */
  begin(): number {
    return this.#outcomes.push("unknown") - 1;
  }

  end(id: number, outcome: CommandOutcome): void {
    this.#outcomes[id] = outcome;
  }

  /** All members have the same rows by now. */
  check(): void {
    const view = this.#simulation.leader?.storage.stateView();
    if (view === undefined) {
      return;
    }
    try {
      for (const [id, outcome] of this.#outcomes.entries()) {
        const row = view.get(rowKey(effectKey(id)));
        const times = row === null ? 0 : (JSON.parse(Buffer.from(row).toString()) as Effect).times;
        const isRight = outcome === "unknown" ? times <= 1 : times === (outcome === "done" ? 1 : 0);
        if (!isRight) {
          const sentence = `command ${id} took effect ${times} times, and its client knows the outcome as ${outcome}`;
          this.#simulation.world.violate("once", sentence);
        }
      }
    } finally {
      view.close();
    }
  }
}
