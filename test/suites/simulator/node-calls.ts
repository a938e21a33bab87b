import { RaftError } from "../../../src/core/errors.ts";
import { isValueDamaged } from "../../../src/storage/values/damage-reports.ts";
import type { Random } from "../../support/random.ts";
import type { AssignedParts, Life } from "./node.ts";
import type { Simulation } from "./simulation.ts";

/** How a request ended, as its client sees it. */
export type Outcome<T> =
  | { readonly kind: "answered"; readonly value: T }
  /** It certainly did not happen. */
  | { readonly kind: "refused"; readonly reason: string }
  | { readonly kind: "unknown"; readonly reason: string };

/** Calls of one program to the nodes that run. */
export class NodeCalls {
  readonly #client: number;
  readonly #simulation: Simulation;
  readonly #random: Random;

  constructor(
    options: { readonly client: number },
    dependencies: { readonly simulation: Simulation; readonly random: Random },
  ) {
    this.#client = options.client;
    this.#simulation = dependencies.simulation;
    this.#random = dependencies.random;
  }

  /** At some node, in its own time; a dead or silent one leaves the outcome unknown. */
  async ask<T>(
    text: string,
    call: (parts: AssignedParts, deadlineMs: number, life: Life) => Promise<T>,
  ): Promise<Outcome<T>> {
    const { world, options, lives } = this.#simulation;
    if (lives.length === 0) {
      return { kind: "refused", reason: "no node runs" };
    }
    // Also who leads no more and does not know it: what he says would be of yesterday.
    const leaders = this.#random.chance(30)
      ? lives.filter(({ parts }) => parts?.node.isLeader() === true)
      : [];
    const life = this.#random.pick(leaders.length > 0 ? leaders : lives);
    const { timeoutMs } = options.clients;
    world.trace.emit({
      kind: "client",
      client: this.#client,
      place: life.process.place,
      step: "asked",
      text,
    });
    return await new Promise<Outcome<T>>((resolve, reject) => {
      const timer = world.schedule(timeoutMs * 1500, () => {
        resolve({ kind: "unknown", reason: "no answer came" });
      });
      const settle = (outcome: Outcome<T>): void => {
        if (!life.isDead) {
          timer[Symbol.dispose]();
          resolve(outcome);
        }
      };
      life.schedule(0, () => {
        const { parts } = life;
        if (parts === null) {
          settle({ kind: "refused", reason: "the node has no identity yet" });
          return;
        }
        call(parts, life.clock.now() + timeoutMs, life).then(
          (value) => settle({ kind: "answered", value }),
          (error: unknown) => {
            if (error instanceof RaftError) {
              settle(outcomeOf(error));
            } else if (isValueDamaged(error)) {
              life.integrity?.readFailed(error);
              settle({ kind: "refused", reason: "a value is damaged" });
            } else if (!life.isDead) {
              reject(error instanceof Error ? error : new Error("a call failed", { cause: error }));
            }
          },
        );
      });
    });
  }
}

/** docs/using/errors.md: only one code leaves it open. */
function outcomeOf(error: RaftError): Exclude<Outcome<never>, { readonly kind: "answered" }> {
  return error.code === "OUTCOME_UNKNOWN"
    ? { kind: "unknown", reason: error.message }
    : { kind: "refused", reason: `${error.code}: ${error.message}` };
}
