import { CONFIRMATION_MAX_MS } from "../../../../src/mirror/confirmation.ts";
import { failOver, failoverOf } from "../../../../src/mirror/failover.ts";
import {
  type MirrorPlan,
  mirrorPlanOf,
  noteOf,
  type PromotionRequest,
} from "../../../../src/mirror/plans.ts";
import { MirrorProblem, Overtaken } from "../../../../src/mirror/problems.ts";
import {
  cancelPromotion,
  confirmIfAsked,
  type FoundMirror,
  pauseMirror,
  requestPromotion,
} from "../../../../src/mirror/requests.ts";
import type { KeyspaceWriterDependencies } from "../../../../src/mirror/keyspace-writer.ts";
import { Connection } from "./connection.ts";
import { newSpool, type Route } from "./pods.ts";
import { SimProcess } from "./process.ts";
import type { World } from "./world.ts";

const POLL_MS = 40;

/**
 * How a `promote` command behaves. A "released" command never confirms, and its requests do not ask
 * for that. A "dead" command ends right after its request. With faults, a "current" command may be
 * paused, be cut off or die at any of its calls.
 */
export type CommandKind = "current" | "released" | "dead";

/** Sends the requests of `promote`. They meet faults too, so any of them may have no effect. */
export class Administrator {
  readonly #world: World;
  readonly #route: Route;
  readonly #link: KeyspaceWriterDependencies & {
    readonly port: Connection;
    readonly clock: SimProcess;
  };
  #requests = 0;
  #failovers = 0;

  constructor(world: World, route: Route) {
    const clock = new SimProcess(world, { name: "promote", mayHalt: false });
    const { signal } = new AbortController();
    const port = new Connection(clock, route.target, { side: "Target", signal });
    this.#world = world;
    this.#route = route;
    this.#link = { port, clock, signal };
  }

  /** The process that sends all entries but the confirmations. */
  get process(): SimProcess {
    return this.#link.clock;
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

  async request(
    mode: PromotionRequest["mode"],
    isDryRun = false,
    kind: CommandKind = this.#drawKind(),
  ): Promise<void> {
    this.#requests += 1;
    const request = {
      id: `request ${this.#requests}`,
      mode,
      isDryRun,
      atMs: this.#world.time.now(),
      ...(kind === "released" ? {} : ({ needsConfirmation: true } as const)),
    };
    await this.#send((found) => requestPromotion(found, request, this.#link));
    if (kind !== "released") {
      this.#checkConfirmed(
        request.id,
        kind === "current" ? this.#startWaiting(request.id) : () => false,
      );
    }
    if (kind === "dead") {
      // Nobody is there to cancel the request, so it has to expire.
      await this.#world.waitFor(() => !this.hasOpenRequest, 2 * CONFIRMATION_MAX_MS);
    }
  }

  #drawKind(): CommandKind {
    const world = this.#world;
    return world.hasFault(10) ? "dead" : world.random.chance(20) ? "released" : "current";
  }

  /** Starts the waiting command. The result says whether it has sent a confirmation. */
  #startWaiting(id: string): () => boolean {
    const world = this.#world;
    const { target } = this.#route;
    const clock = new SimProcess(world, { name: `promote of ${id}`, mayHalt: true });
    const { signal } = new AbortController();
    const link = { port: new Connection(clock, target, { side: "Target", signal }), clock, signal };
    let hasConfirmed = false;
    clock.beforeCall = ({ kind }) => {
      clock.isDead ||= world.hasFault(0.5);
      hasConfirmed ||= kind === "change" && !clock.isDead;
    };
    const wait = async (): Promise<void> => {
      while (requestOf(target.plan)?.id === id) {
        await this.#send((found) => confirmIfAsked(found, id, link), link);
        await clock.sleep(POLL_MS, signal);
      }
    };
    world.spawn(wait());
    return () => hasConfirmed;
  }

  /** Checks that the request leads to no fence and no open target before it is confirmed. */
  #checkConfirmed(id: string, hasConfirmed: () => boolean): void {
    const { target } = this.#route;
    const check = (): void => {
      const { plan } = target;
      const stage = plan?.stage;
      const hasGoneOn =
        (stage?.kind === "fencing" && stage.request.id === id) ||
        (stage?.kind === "promoted" && stage.mode !== "sourceIsGone");
      this.#world.expect(!hasGoneOn || hasConfirmed(), "confirmed", `nobody has confirmed ${id}`);
      if (requestOf(plan)?.id !== id) {
        target.cluster.observers.delete(check);
      }
    };
    if (requestOf(target.plan)?.id === id) {
      target.cluster.observers.add(check);
    }
  }

  async cancel(): Promise<void> {
    await this.#send((found) => cancelPromotion(found, this.#link));
  }

  async pause(): Promise<void> {
    await this.#send((found) => pauseMirror(found, this.#link));
  }

  async giveUpSource(): Promise<void> {
    if (this.#world.hasFault(20)) {
      await this.pause();
    }
    await this.#send(async (found) => {
      const failover = failoverOf(found);
      this.#failovers += 1;
      if (failover !== null) {
        const id = `failover ${this.#failovers}`;
        await failOver(found, failover, { ...this.#link, id, newSpool, progress: () => undefined });
      }
    });
  }

  async #send(send: (found: FoundMirror) => Promise<void>, link = this.#link): Promise<void> {
    try {
      const facts = await link.port.describe();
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

function requestOf(plan: MirrorPlan | null): PromotionRequest | null {
  return plan !== null && "request" in plan.stage ? plan.stage.request : null;
}
