import { encodeKvCommand } from "../../../src/state-machine/kv/commands/command.ts";
import type { LeaseId } from "../../../src/state-machine/kv/commands/operations.ts";
import { encodePlainProposal } from "../../../src/state-machine/sessions/session-envelope.ts";
import type { Random } from "../../support/random.ts";
import { NodeCalls } from "./node-calls.ts";
import type { Simulation } from "./simulation.ts";

/** In seconds: the shortest that there is, since a run does not last long. */
const TTL = 1;
/** How much faster than the world a node's clock may run. */
const DRIFT_MAX = 0.05;

/**
 * What clients may rely on: `lease-lasts`, no lease ends before its full time since its last
 * renewal was asked for.
 */
export class LeaseWatch {
  readonly #simulation: Simulation;
  /** Until when each lease certainly lasts, by the time of the world. */
  readonly #lastsUntilUs = new Map<LeaseId, number>();

  constructor(dependencies: { readonly simulation: Simulation }) {
    this.#simulation = dependencies.simulation;
  }

  /** A grant or renewal that was asked for at `askedUs` is answered. */
  renewed(id: LeaseId, askedUs: number): void {
    const untilUs = askedUs + TTL * 1e6 * (1 - DRIFT_MAX);
    this.#lastsUntilUs.set(id, Math.max(untilUs, this.#lastsUntilUs.get(id) ?? 0));
  }

  /** Some member has applied the end of the lease. */
  ended(id: LeaseId): void {
    const { world, coverage, losses } = this.#simulation;
    coverage.add("leasesEnded");
    const untilUs = this.#lastsUntilUs.get(id) ?? 0;
    // Volumes that were set back forget who was the leader when; so may those of a new cluster.
    if (world.nowUs < untilUs && losses === 0) {
      world.violate(
        "lease-lasts",
        `lease ${id} has ended ${Math.round((untilUs - world.nowUs) / 1000)} ms before the time for which it was renewed`,
      );
    }
  }
}

/** Keeps a lease alive for a while, then forgets it and takes the next. */
export class LeaseClient {
  readonly #simulation: Simulation;
  readonly #random: Random;
  readonly #calls: NodeCalls;
  #held: LeaseId | null = null;
  #granted = 0;

  constructor(
    options: { readonly number: number },
    dependencies: { readonly simulation: Simulation; readonly random: Random },
  ) {
    this.#simulation = dependencies.simulation;
    this.#random = dependencies.random;
    this.#calls = new NodeCalls({ client: options.number }, dependencies);
  }

  async request(): Promise<void> {
    if (this.#held === null) {
      await this.#grant();
    } else if (this.#random.chance(5)) {
      this.#held = null;
    } else {
      await this.#renew(this.#held);
    }
  }

  async #grant(): Promise<void> {
    const { world, leases } = this.#simulation;
    const askedUs = world.nowUs;
    this.#granted += 1;
    const id = this.#granted;
    const data = encodePlainProposal(encodeKvCommand({ type: "leaseGrant", id, ttl: TTL }));
    const outcome = await this.#calls.ask(`grant lease ${id}`, async ({ node }, deadlineMs) => {
      return await node.propose(data, { deadlineMs });
    });
    if (outcome.kind === "answered" && outcome.value.result.kind === "applied") {
      leases.renewed(id, askedUs);
      this.#held = id;
    }
  }

  async #renew(id: LeaseId): Promise<void> {
    const { world, leases, coverage } = this.#simulation;
    const askedUs = world.nowUs;
    const outcome = await this.#calls.ask(
      `keep lease ${id} alive`,
      async ({ lessor }, deadlineMs) => {
        return await lessor?.answer([{ id, isRenewal: true }], { deadlineMs });
      },
    );
    const time = outcome.kind === "answered" ? outcome.value?.[0] : undefined;
    if (typeof time === "number") {
      coverage.add("leaseRenewals");
      leases.renewed(id, askedUs);
    } else if (time === "unknown") {
      this.#held = null;
    }
  }
}
