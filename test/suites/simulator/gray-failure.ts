import { RaftError } from "../../../src/core/errors.ts";
import type { Random } from "../../support/random.ts";
import type { Life } from "./node.ts";
import type { Simulation } from "./simulation.ts";

/** The election timeouts after which a member with the fault must not claim that it can serve. */
const NOTICED_TIMEOUTS_MAX = 6;
/** Waiting for the verdict takes many steps, so only some runs end with a gray failure. */
const RUNS_PERCENT = 40;

const KINDS = ["cannot send", "cannot receive", "has a hung disk"] as const;

/** Describes a member of the present configuration that cannot serve, or returns null. */
export function findNotServing(simulation: Simulation, except: Life | null = null): string | null {
  for (const life of membersOf(simulation)) {
    const serving = life.parts?.node.status().serving;
    if (life !== except && serving !== undefined && serving.kind !== "serving") {
      return `node ${life.nodeId} cannot serve: ${serving.reason}`;
    }
  }
  return null;
}

function membersOf(simulation: Simulation): readonly Life[] {
  const { voters, learners } = simulation.configurations.latest.confState;
  return simulation.lives.filter(
    ({ nodeId, isDiverged }) => !isDiverged && [...voters, ...learners].includes(nodeId ?? 0),
  );
}

/**
 * One member of a healthy cluster is cut off in one direction, or its disk hangs. Because nothing
 * else is wrong, that member must soon refuse its clients, and all others must serve.
 */
export class GrayFailure {
  readonly #simulation: Simulation;
  readonly #victim: Life;
  readonly #kind: (typeof KINDS)[number];
  #isOver = false;

  private constructor(simulation: Simulation, random: Random) {
    const { leader } = simulation;
    this.#simulation = simulation;
    this.#victim =
      leader !== null && random.chance(35) ? leader : random.pick(membersOf(simulation));
    this.#kind = random.pick(KINDS);
  }

  /** Returns null if this run has no gray failure, or if the others could not do without one. */
  static begin(simulation: Simulation): GrayFailure | null {
    const { world, options, configurations } = simulation;
    const random = world.random("gray-failure");
    const { voters } = configurations.latest.confState;
    const intact = membersOf(simulation).filter(({ nodeId }) => voters.includes(nodeId ?? 0));
    // Without these two options, a one-way link lets a member disrupt or block the elections.
    const isProtected = options.raft.preVote !== false && options.raft.checkQuorum !== false;
    // The operator would repair the member in the middle of the check.
    const isPossible = isProtected && !options.operator && 2 * (intact.length - 1) > voters.length;
    if (!isPossible || !random.chance(RUNS_PERCENT)) {
      return null;
    }
    const failure = new GrayFailure(simulation, random);
    failure.#inject();
    return failure;
  }

  get noticedWithinUs(): number {
    return NOTICED_TIMEOUTS_MAX * this.#electionUs;
  }

  findUnnoticed(): string | null {
    return this.#verdict === "serving" ? `${this.#description}, but says that it can serve` : null;
  }

  findUnavoided(): string | null {
    return this.#verdict === "refusing"
      ? findNotServing(this.#simulation, this.#victim)
      : `${this.#description}, but does not refuse its clients`;
  }

  end(): void {
    this.#isOver = true;
    this.#simulation.world.trace.emit({ kind: "phase", name: "the gray failure is over" });
    this.#simulation.network.mendAll();
    this.#victim.volume.release();
  }

  get #verdict(): string | undefined {
    return this.#victim.parts?.node.status().serving.kind;
  }

  get #description(): string {
    return `node ${this.#victim.nodeId} ${this.#kind}`;
  }

  get #electionUs(): number {
    const { tickMs, raft } = this.#simulation.options;
    return tickMs * 1000 * (raft.electionTicks ?? 10);
  }

  #inject(): void {
    const { world, network, processes, coverage } = this.#simulation;
    const { place } = this.#victim.process;
    world.trace.emit({ kind: "phase", name: this.#description });
    coverage.add("grayFailures");
    if (this.#kind === "has a hung disk") {
      this.#victim.volume.hang();
      this.#keepWriting();
      return;
    }
    for (const other of processes.filter((process) => process.place !== place)) {
      if (this.#kind === "cannot send") {
        network.cut(place, other.place);
      } else {
        network.cut(other.place, place);
      }
    }
  }

  /** A hung disk does no harm until something is written to it. */
  #keepWriting(): void {
    const { world, leader, application } = this.#simulation;
    if (this.#isOver) {
      return;
    }
    leader?.schedule(0, () => {
      const deadlineMs = leader.clock.now() + this.#electionUs / 1000;
      leader.parts?.node.propose(application.probe, { deadlineMs }).catch((error: unknown) => {
        if (!(error instanceof RaftError)) {
          world.violate("client-understands", `a write failed: ${String(error)}`);
        }
      });
    });
    world.schedule(this.#electionUs, () => this.#keepWriting());
  }
}
