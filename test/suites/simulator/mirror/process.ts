import type { MirrorClock } from "../../../../src/mirror/ports.ts";
import { MirrorProblem } from "../../../../src/mirror/problems.ts";
import type { SimCluster } from "./cluster.ts";
import type { World } from "./world.ts";

const DEADLINE_MS = 3000;
export const DELAY_MAX_MS = 25_000;

/** The percentage of calls that meet a fault. Calls that change a fence or gate are few. */
const FAULT_PERCENT = { read: 0.3, copy: 1.5, inspect: 3, alarms: 10, change: 12, open: 40 };
const FAULTS = [
  "lost request",
  "lost response",
  "late request",
  "partition",
  "slow",
  "pause",
  "crash",
] as const;

export interface Call {
  readonly cluster: SimCluster;
  readonly side: "Source" | "Target";
  readonly kind: keyof typeof FAULT_PERCENT;
  readonly signal: AbortSignal;
}

/** A program's clock and network, through which it can be paused, killed or cut off. */
export class SimProcess implements MirrorClock {
  readonly name: string;
  readonly world: World;
  isDead = false;
  /** A test may set this to act at an exact point. It is awaited before each call is sent. */
  beforeCall: (call: Call) => unknown = () => undefined;
  readonly #mayHalt: boolean;
  readonly #cutOffUntilMs = { Source: 0, Target: 0 };
  #pausedUntilMs = 0;
  #clockOffsetMs = 0;

  constructor(world: World, { name, mayHalt }: { name: string; mayHalt: boolean }) {
    this.world = world;
    this.name = name;
    this.#mayHalt = mayHalt;
  }

  now(): number {
    return this.world.time.now() + (this.world.faultRate === 0 ? 0 : this.#clockOffsetMs);
  }

  async sleep(ms: number, signal: AbortSignal): Promise<void> {
    await this.world.time.sleep(ms, signal);
    await this.#whenRunning();
  }

  pause(ms: number): void {
    this.#pausedUntilMs = this.world.time.now() + ms;
  }

  /** Runs work at a cluster. A request that was sent arrives even if its sender has given up. */
  async call<Result>(call: Call, work: () => Result | Promise<Result>): Promise<Result> {
    const { cluster, side, signal } = call;
    const { random, time } = this.world;
    await this.beforeCall(call);
    const { clockErrorMs } = this.world;
    if (clockErrorMs > 0 && this.#mayHalt && this.world.hasFault(1)) {
      this.#clockOffsetMs = random.pick([-clockErrorMs, 0, 0, clockErrorMs]);
      this.world.note(`${this.name}: the clock is off by ${this.#clockOffsetMs} ms`);
    }
    const fault = this.#drawFault(call);
    if (fault === "pause" && this.#mayHalt) {
      this.pause(random.below(DELAY_MAX_MS));
    }
    await this.#whenRunning();
    signal.throwIfAborted();
    const reachableFromMs = Math.max(cluster.downUntilMs, this.#cutOffUntilMs[side]);
    const isSent = fault !== "lost request" && this.world.time.now() >= reachableFromMs;
    const isLate = fault === "late request" || fault === "partition";
    const delayMaxMs = isLate ? DELAY_MAX_MS : fault === "slow" ? DEADLINE_MS : 15;
    const requestMs = random.between(1, delayMaxMs);
    if (fault === "partition") {
      // The request is held up for as long as the partition lasts, so no retry can overtake it.
      this.#cutOffUntilMs[side] = this.world.time.now() + requestMs;
    }
    const arrival = isSent ? time.sleep(requestMs).then(() => cluster.serially(work)) : null;
    arrival?.catch((error: unknown) => {
      if (!(error instanceof MirrorProblem)) {
        this.world.spawn(arrival);
      }
    });
    this.isDead ||= fault === "crash" && this.#mayHalt;
    await this.sleep(Math.min(requestMs + random.between(1, 15), DEADLINE_MS), signal);
    signal.throwIfAborted();
    if (arrival === null || fault === "lost response" || requestMs >= DEADLINE_MS) {
      throw new MirrorProblem(`${side}Unreachable`, fault ?? "outage");
    }
    return await arrival;
  }

  #drawFault({ kind, side }: Call): (typeof FAULTS)[number] | null {
    const { world } = this;
    if (!world.hasFault(FAULT_PERCENT[kind])) {
      return null;
    }
    // Only a partition leaves it unknown for long whether a keyspace has been opened.
    const fault =
      kind === "open" && world.random.chance(40) ? "partition" : world.random.pick(FAULTS);
    world.note(`${this.name}: ${fault} (${kind} at the ${side})`);
    return fault;
  }

  async #whenRunning(): Promise<void> {
    while (this.world.time.now() < this.#pausedUntilMs) {
      await this.world.time.sleep(this.#pausedUntilMs - this.world.time.now());
    }
    if (this.isDead) {
      await new Promise(() => undefined);
    }
  }
}
