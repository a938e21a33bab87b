import type { LessorDependencies } from "../../../../src/api/lease/lessor.ts";
import { RaftError } from "../../../../src/core/errors.ts";
import type { LeaseId } from "../../../../src/state-machine/kv/commands/operations.ts";
import type { CommandResult } from "../../../../src/state-machine/types.ts";
import { SILENT_LOGGER } from "../../../../src/utils/logger.ts";
import { ManualClock } from "../../../support/manual-clock.ts";
import { FAKE_STATUS } from "../../../support/service-fakes.ts";
import { KvDriver, put } from "../../../support/kv-driver.ts";

/**
 * The real state machine, as the log of a cluster drives it, and one node that leads or not. Its
 * proposals become entries of the term that the cluster is in, which may be another one than the
 * node believes.
 */
export class LeaseCluster {
  readonly driver: KvDriver = new KvDriver();
  readonly clock: ManualClock = new ManualClock();
  /** What the node believes. */
  leads = true;
  term = 1;
  /** False: no majority answers, so the outcome of proposals is unknown until `deliver`. */
  hasMajority = true;
  /** When the run loop began to wait for the disk, or null if it does not wait. */
  turnSinceMs: number | null = null;
  #undelivered: Uint8Array[] = [];

  dependencies(): LessorDependencies {
    const status = (): typeof FAKE_STATUS => ({
      ...FAKE_STATUS,
      term: this.term,
      turnMs: this.clock.now() - (this.turnSinceMs ?? this.clock.now()),
      leader: this.leads ? FAKE_STATUS.nodeId : null,
    });
    return {
      clock: this.clock,
      logger: SILENT_LOGGER,
      machine: this.driver.machine,
      node: {
        isLeader: () => this.leads,
        position: status,
        leadership: status,
        status,
        read: async () => await Promise.resolve(this.driver.index),
        propose: async (data) => {
          if (!this.hasMajority) {
            this.#undelivered.push(data);
            throw new RaftError("no majority", { code: "OUTCOME_UNKNOWN", index: null });
          }
          const { results } = await this.driver.applyBytes([data]);
          return { index: this.driver.index, term: this.driver.term, result: results[0]! };
        },
      },
    };
  }

  /** The node, and the cluster with it, begins a new term. */
  elect(leads: boolean): void {
    this.term += 1;
    this.driver.term = this.term;
    this.leads = leads;
  }

  /** A majority is back, and with it the entries of before. */
  async deliver(): Promise<readonly CommandResult[]> {
    this.hasMajority = true;
    return (await this.driver.applyBytes(this.#undelivered.splice(0))).results;
  }

  async grant(id: LeaseId, ttl: number, ...keys: readonly string[]): Promise<void> {
    await this.driver.done({ type: "leaseGrant", id, ttl });
    for (const key of keys) {
      await this.driver.done(put(key, "", { lease: id }));
    }
  }

  /** Time passes as on a process that runs, and entries are applied. */
  async wait(seconds: number): Promise<void> {
    for (let step = 0; step < seconds * 2; step += 1) {
      this.clock.advance(500);
      await settled();
    }
  }

  get keys(): string {
    return this.driver
      .shown({ keysOnly: true })
      .map((text) => text.split("=")[0])
      .join(" ");
  }
}

/** Lets all that waits for nothing but microtasks run. */
export async function settled(): Promise<void> {
  await new Promise<void>((resolve) => {
    setImmediate(resolve);
  });
}
