import { StateMachineError } from "../../../src/state-machine/errors.ts";
import type { ClientLoop } from "./client-loop.ts";
import { createClients } from "./clients.ts";
import type { CoverageCounts } from "./coverage.ts";
import { DamageDriver } from "./damage/damage-driver.ts";
import { Nemesis } from "./faults.ts";
import { findNotServing, GrayFailure } from "./gray-failure.ts";
import { History } from "./history.ts";
import { Liveness } from "./liveness.ts";
import { Administrator, type MembershipDriver } from "./membership.ts";
import { createOperatorDriver } from "./operator/operator-driver.ts";
import type { SimOptions } from "./options.ts";
import { optionsOf, type Profile } from "./profiles.ts";
import { Simulation } from "./simulation.ts";
import type { TraceRecord } from "./trace.ts";
import { runOutsidePromises, type Violation, World } from "./world.ts";

/** All that one run depends on: the same twice is the same run. */
export interface RunDescription {
  readonly seed: number;
  /** Under faults; what follows until all agree comes on top. */
  readonly steps: number;
  /** In place of the one that the seed draws. */
  readonly profile?: Profile;
  /** In place of what the seed draws. */
  readonly overrides?: Partial<SimOptions>;
  /** Numbers of faults that do not come. */
  readonly skippedFaults?: readonly number[];
  /** Numbers of clients that ask nothing; the first is 1. */
  readonly skippedClients?: readonly number[];
}

export interface RunResult {
  readonly description: RunDescription;
  readonly options: SimOptions;
  /** Null where every check held. */
  readonly violation: Violation | null;
  readonly steps: number;
  readonly simulatedUs: number;
  readonly traceHash: number;
  readonly coverage: CoverageCounts;
  /** Numbers of the faults that came. */
  readonly faults: readonly number[];
  readonly operations: number;
}

export type TraceListener = (record: TraceRecord) => void;

export const DEFAULT_STEPS = 3000;
/** A healthy cluster that needs more than this to agree does not agree. */
const HEALING_STEPS_MAX = 300_000;
/** Looking whether all is well is much work for one step. */
const LOOK_EVERY_STEPS = 20;

/** Simulates one seed from its first event to the last check. */
export async function simulate(
  description: RunDescription,
  options: { readonly listener?: TraceListener } = {},
): Promise<RunResult> {
  return await runOutsidePromises(() => new Run(description, options.listener ?? null).perform());
}

class Run {
  readonly #description: RunDescription;
  readonly #world: World;
  readonly #simulation: Simulation;
  readonly #membership: MembershipDriver;
  readonly #damage: DamageDriver | null;
  readonly #nemesis: Nemesis;
  readonly #history: History;
  readonly #clients: readonly ClientLoop[];
  readonly #liveness: Liveness;

  constructor(description: RunDescription, listener: TraceListener | null) {
    this.#description = description;
    this.#world = new World({ seed: description.seed });
    if (listener !== null) {
      this.#world.trace.listen(listener);
    }
    const { seed, profile, overrides } = description;
    const options = { ...optionsOf(seed, profile), ...overrides };
    const simulation = new Simulation(options, { world: this.#world });
    this.#simulation = simulation;
    this.#membership = createMembership(simulation);
    this.#damage =
      options.damage === null
        ? null
        : new DamageDriver({ simulation, membership: this.#membership });
    this.#history = new History(options.clients);
    // Writes that only lost members had are gone.
    simulation.onSuccession(() => this.#history.beginAnew());
    this.#nemesis = new Nemesis(
      { skipped: description.skippedFaults ?? [] },
      { simulation, membership: this.#membership, history: this.#history, damage: this.#damage },
    );
    this.#clients = createClients(
      { skipped: description.skippedClients ?? [] },
      { simulation, history: this.#history },
    );
    this.#liveness = new Liveness({
      simulation,
      membership: this.#membership,
      clients: this.#clients,
      history: this.#history,
    });
  }

  perform(): RunResult {
    const unhandled = (reason: unknown): void => {
      this.#world.violate("no-lost-error", `nobody awaited what failed: ${String(reason)}`);
    };
    process.on("unhandledRejection", unhandled);
    const { stackTraceLimit } = Error;
    // Where an error comes from matters to readers of a trace only, and costs as much as all of a
    // step.
    Error.stackTraceLimit = this.#world.trace.isRead ? stackTraceLimit : 0;
    try {
      this.#underFaults();
      this.#heal();
      this.#lookBack();
      this.#checkServing();
    } catch (error) {
      // The checks read the members' rows themselves. Any other error is the simulator's own.
      if (!(error instanceof StateMachineError)) {
        const what = error instanceof Error ? error.stack : String(error);
        throw new Error(
          `the simulation of seed ${this.#description.seed} failed at step ${this.#world.steps} (--trace adds the stack): ${what}`,
          { cause: error },
        );
      }
      this.#world.violate("replicas-equal", `a member could not be read: ${error.message}`);
    } finally {
      process.off("unhandledRejection", unhandled);
      Error.stackTraceLimit = stackTraceLimit;
    }
    return {
      description: this.#description,
      options: this.#simulation.options,
      violation: this.#world.violation,
      steps: this.#world.steps,
      simulatedUs: this.#world.nowUs,
      traceHash: this.#world.trace.hash,
      coverage: this.#simulation.coverage.counts,
      faults: this.#nemesis.done,
      operations: this.#history.operations.length,
    };
  }

  #underFaults(): void {
    this.#world.trace.emit({ kind: "phase", name: "under faults" });
    this.#membership.begin();
    this.#nemesis.start();
    this.#damage?.start();
    for (const client of this.#clients) {
      client.start();
    }
    while (this.#world.steps < this.#description.steps && this.#step()) {
      // The step is all.
    }
    this.#nemesis.stop();
    this.#simulation.haveFaultsEnded = true;
  }

  #heal(): void {
    if (this.#world.violation !== null) {
      return;
    }
    this.#membership.calm();
    this.#damage?.calm();
    for (const client of this.#clients) {
      client.stop();
    }
    // The only good copy of a damaged value may be outside of the majority.
    if (this.#damage === null && this.#liveness.beginMajority()) {
      this.#await("available", this.#liveness.availableWithinUs, () =>
        this.#liveness.findUnavailable(),
      );
    }
    if (this.#world.violation !== null) {
      return;
    }
    this.#liveness.beginAll();
    const damage = this.#damage;
    const findUnconverged = (): string | null => this.#liveness.findUnconverged();
    const goals: readonly (readonly [string, () => string | null])[] =
      damage === null
        ? [["converged", findUnconverged]]
        : [
            ["damage-repaired", () => damage.findUnrepaired()],
            ["converged", findUnconverged],
            ["damage-repaired", () => damage.findUnscrubbed()],
            ["comparison-ends", () => damage.findUncompared()],
            ["converged", findUnconverged],
          ];
    for (const [check, findLack] of goals) {
      this.#await(check, this.#liveness.convergedWithinUs, findLack);
    }
    const { definition } = this.#simulation;
    if (definition !== null) {
      const withinUs = this.#liveness.convergedWithinUs;
      this.#await("timer-fires", withinUs, () => definition.findUnfired());
      this.#await("live-query-current", withinUs, () => definition.findOutdatedQuery());
      this.#await("converged", withinUs, findUnconverged);
      definition.end();
    }
  }

  #lookBack(): void {
    if (this.#world.violation === null) {
      this.#liveness.checkReplicas();
      this.#simulation.effects.check();
      this.#liveness.beginFinalReads();
      this.#await("available", this.#liveness.availableWithinUs, () =>
        this.#liveness.areFinalReadsDone ? null : "the last reads are not answered",
      );
    }
    // Also after another violation: what it did to the clients is what counts.
    const problem = this.#world.violation === null ? this.#history.findProblem() : null;
    if (problem !== null) {
      this.#world.violate(problem.check, problem.sentence);
    }
  }

  /** Every member must serve again after the faults, and must say so if it then cannot. */
  #checkServing(): void {
    const { availableWithinUs } = this.#liveness;
    const untilAllServe = (): void =>
      this.#await("serves-again", availableWithinUs, () => findNotServing(this.#simulation));
    untilAllServe();
    const failure = this.#world.violation === null ? GrayFailure.begin(this.#simulation) : null;
    if (failure !== null) {
      this.#await("says-it-cannot-serve", failure.noticedWithinUs, () => failure.findUnnoticed());
      this.#await("clients-move-on", availableWithinUs, () => failure.findUnavoided());
      failure.end();
      untilAllServe();
    }
  }

  /** Steps until nothing is lacking; past the bound what is lacking is a violation. */
  #await(check: string, withinUs: number, findLack: () => string | null): void {
    if (this.#world.violation !== null) {
      return;
    }
    const endUs = this.#world.nowUs + withinUs;
    const stepsMax = this.#world.steps + HEALING_STEPS_MAX;
    let lack = findLack();
    while (lack !== null) {
      for (let count = 0; count < LOOK_EVERY_STEPS; count++) {
        if (!this.#step()) {
          return;
        }
      }
      lack = findLack();
      if (lack !== null && (this.#world.nowUs > endUs || this.#world.steps > stepsMax)) {
        this.#world.violate(check, `without new faults for ${withinUs / 1e6} s and still: ${lack}`);
        return;
      }
    }
  }

  #step(): boolean {
    const isDone = this.#world.step();
    this.#simulation.checkTouched();
    return isDone && this.#world.violation === null;
  }
}

function createMembership(simulation: Simulation): MembershipDriver {
  return simulation.options.operator
    ? createOperatorDriver(simulation)
    : new Administrator({ simulation });
}
