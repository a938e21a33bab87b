import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { poll } from "../../../support/poll.ts";
import type { SecretTexts } from "../../../support/secret-client.ts";
import { whyNotConverged } from "./convergence.ts";
import { DirectWriter } from "./direct-writer.ts";
import { check } from "../scenario.ts";
import {
  BAD_VARIABLE,
  beginEvent,
  continueRollout,
  type End,
  noTrouble,
  type Stage,
  type Trouble,
} from "./events.ts";
import { excuseOf, hasAbleMajority, settledVoters } from "./excuses.ts";
import { has, type Round } from "./plan.ts";
import {
  containerOf,
  isServing,
  membersOf,
  podAt,
  readWorld,
  schedulerMessage,
  type World,
} from "./world.ts";

/** This exceeds the five minutes for which a kubelet may delay the restart of a container. */
const PATIENCE_MS = 360_000;
const LOOK_MS = 1500;
/** A round lasts at least this long after its last event, so that the operator reacts to it. */
const TROUBLE_MIN_MS = 4000;
/** An outage that has an excuse lasts this long, because the cluster has to recover from it too. */
const OUTAGE_MS = 10_000;
const WRITES_MIN = 5;

/** Plays rounds of trouble on a cluster under a writer, and checks what README.md lists. */
export class TroubledCluster implements AsyncDisposable {
  readonly #stage: Stage;
  readonly #writer: DirectWriter;
  #world: World;
  /** Whether the API server is stopped, so that the last look has to do. */
  #isBlind = false;

  constructor(stage: Stage, world: World, login: SecretTexts) {
    this.#stage = stage;
    this.#world = world;
    this.#writer = new DirectWriter(
      () =>
        this.#world.pods
          .filter((pod) => this.#isBlind || isServing(pod))
          .flatMap((pod) => pod.status?.podIP ?? []),
      login,
    );
  }

  get world(): World {
    return this.#world;
  }

  get acknowledged(): number {
    return this.#writer.acknowledgedSince(0);
  }

  async untilHealthy(trouble = noTrouble(this.#world)): Promise<void> {
    const sinceMs = Date.now();
    await this.#until("the cluster becomes what its spec says", async () => {
      await continueRollout(this.#stage, this.#world, trouble);
      return whyNotConverged(this.#world, trouble) ?? this.#whyNoWrites(sinceMs);
    });
    await this.#writer.checkNothingLost();
  }

  /** Returns null if the cluster has served during the trouble, and otherwise its excuses. */
  async play(round: Round): Promise<string | null> {
    const trouble = noTrouble(this.#world);
    const ends: End[] = [];
    const endEvents = async (): Promise<void> => {
      for (let end = ends.pop(); end !== undefined; end = ends.pop()) {
        await end();
      }
      this.#isBlind = false;
    };
    try {
      for (const event of round) {
        await this.#look();
        await beginEvent(this.#stage, event, {
          trouble,
          world: this.#world,
          atEnd: (end) => ends.push(end),
        });
        this.#isBlind = has(trouble.events, "stopApiServer");
        await pause(event.pauseMs ?? 0);
      }
      await pause(TROUBLE_MIN_MS);
      const excuses = await this.#untilServing(trouble);
      await endEvents();
      await this.untilHealthy(trouble);
      return excuses;
    } catch (error) {
      await this.#keepLogs();
      throw error;
    } finally {
      await endEvents();
    }
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#writer[Symbol.asyncDispose]();
  }

  /**
   * Waits until each voter without an excuse has served, and writes are acknowledged after that.
   * Writes alone would prove too little, because a deleted pod keeps serving for some seconds.
   */
  async #untilServing(trouble: Trouble): Promise<string | null> {
    const served = new Set<string>();
    let sinceMs = Date.now();
    let ableAtMs = Date.now();
    await this.#until("the cluster serves while the trouble lasts", () => {
      const world = this.#world;
      if (!hasAbleMajority(world, trouble)) {
        sinceMs = Date.now();
        return Date.now() - ableAtMs < OUTAGE_MS ? "the outage has only just begun" : null;
      }
      ableAtMs = Date.now();
      const missing = settledVoters(world).filter((voter) => {
        const pod = podAt(world, voter.ordinal);
        if (isServing(pod) && !trouble.killedContainers.has(containerOf(pod)?.containerID)) {
          served.add(voter.nodeID);
        }
        return !served.has(voter.nodeID) && excuseOf(voter, world, trouble) === null;
      });
      if (missing.length === 0 || this.#isBlind) {
        return this.#whyNoWrites(sinceMs);
      }
      sinceMs = Date.now();
      return missing
        .map(
          ({ podName, ordinal }) =>
            `${podName} does not serve. ${schedulerMessage(podAt(world, ordinal))}`,
        )
        .join(" ");
    });
    const excuses = membersOf(this.#world).flatMap(
      (member) => excuseOf(member, this.#world, trouble) ?? [],
    );
    return hasAbleMajority(this.#world, trouble) ? null : [...new Set(excuses)].join("; ");
  }

  #whyNoWrites(sinceMs: number): string | null {
    return this.#writer.acknowledgedSince(sinceMs) < WRITES_MIN
      ? "writes are not acknowledged"
      : null;
  }

  async #until(what: string, whyNot: () => string | null | Promise<string | null>): Promise<void> {
    let reason: string | null = null;
    const isThere = async (): Promise<boolean> => {
      await this.#look();
      reason = await whyNot();
      return reason === null;
    };
    await poll(what, isThere, {
      waitMs: PATIENCE_MS,
      everyMs: LOOK_MS,
      explain: () => `; ${reason}`,
    });
  }

  async #look(): Promise<void> {
    const { kubernetes, cluster, exits } = this.#stage;
    if (!this.#isBlind) {
      this.#world = await readWorld(kubernetes, cluster);
    }
    exits.check();
    const proven = this.#world.cluster.status?.rollout?.proven?.fields ?? "";
    check(!proven.includes(BAD_VARIABLE.name), "the bad template counts as proven");
  }

  async #keepLogs(): Promise<void> {
    const { root, cluster, testCluster } = this.#stage;
    const folder = join(root, ".e2e", cluster.namespace);
    await testCluster.copyLogs(folder);
    await writeFile(join(folder, "objects.json"), JSON.stringify(this.#world, null, 2));
    console.log(`             the logs are in ${folder}`);
  }
}
