import { mirrorPlanOf, noteOf, type PromotionRequest } from "../../../../src/mirror/plans.ts";
import { MirrorProblem, Overtaken } from "../../../../src/mirror/problems.ts";
import {
  cancelPromotion,
  type FoundMirror,
  promoteWithoutSource,
  requestPromotion,
  stateWithoutSource,
} from "../../../../src/mirror/requests.ts";
import type { KeyspaceWriterDependencies } from "../../../../src/mirror/keyspace-writer.ts";
import { Connection } from "./connection.ts";
import type { Route } from "./pods.ts";
import { SimProcess } from "./process.ts";
import type { World } from "./world.ts";

/** Sends the requests of `promote`. They meet faults too, so any of them may have no effect. */
export class Administrator {
  readonly #world: World;
  readonly #route: Route;
  readonly #link: KeyspaceWriterDependencies;
  #requests = 0;

  constructor(world: World, route: Route) {
    const clock = new SimProcess(world, { name: "promote", mayHalt: false });
    const { signal } = new AbortController();
    const port = new Connection(clock, route.target, { side: "Target", signal });
    this.#world = world;
    this.#route = route;
    this.#link = { port, clock, signal };
  }

  get hasOpenRequest(): boolean {
    return "request" in (this.#route.target.plan?.stage ?? {});
  }

  /** Returns true if the target has caught up since the given time, or has been promoted. */
  hasCaughtUp(sinceMs: number): boolean {
    const { name, target } = this.#route;
    const { plan } = target;
    const note = noteOf(target.facts());
    return (
      plan?.name === name &&
      (plan.stage.kind === "promoted" || (note?.caughtUpAtMs ?? -1) >= sinceMs)
    );
  }

  async request(mode: PromotionRequest["mode"], isDryRun = false): Promise<void> {
    this.#requests += 1;
    const request = {
      id: `request ${this.#requests}`,
      mode,
      isDryRun,
      atMs: this.#world.time.now(),
    };
    await this.#send((found) => requestPromotion(found, request, this.#link));
  }

  async cancel(): Promise<void> {
    await this.#send((found) => cancelPromotion(found, this.#link));
  }

  async giveUpSource(): Promise<void> {
    await this.#send(async (found) => {
      const stage = stateWithoutSource(found);
      if (stage !== null) {
        await promoteWithoutSource(found, stage, this.#link);
      }
    });
  }

  async #send(send: (found: FoundMirror) => Promise<void>): Promise<void> {
    try {
      const facts = await this.#link.port.describe();
      const plan = mirrorPlanOf(facts.gate);
      if (plan !== null && facts.gate.state === "target") {
        await send({ facts, plan });
      }
    } catch (error) {
      if (!(error instanceof MirrorProblem || error instanceof Overtaken)) {
        throw error;
      }
      this.#world.note(`promote: ${error.message}`);
    }
  }
}
