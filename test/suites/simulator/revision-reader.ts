import { encodeKvCommand } from "../../../src/state-machine/kv/commands/command.ts";
import { decodeKvRange, encodeKvQuery } from "../../../src/state-machine/kv/commands/query.ts";
import { COMPACTED_REVISION } from "../../../src/state-machine/kv/commands/etcd-errors.ts";
import { StateMachineError } from "../../../src/state-machine/errors.ts";
import { encodePlainProposal } from "../../../src/state-machine/sessions/session-envelope.ts";
import type { Random } from "../../support/random.ts";
import type { History } from "./history.ts";
import { describeAnswer, groupRange } from "./kv-model.ts";
import { NodeCalls, type Outcome } from "./node-calls.ts";
import type { Simulation } from "./simulation.ts";

const REMEMBERED_MAX = 40;
/** Of the newest groups, which are still written. */
const GROUPS_READ = 4;

/** A leader's clock may be fast. */
const CLOCK_RATE_LEAST = 0.9;

interface SeenRevision {
  readonly group: number;
  readonly revision: number;
  readonly shown: string;
  /** It was the latest then, or later. */
  readonly askedAtUs: number;
}

type Answer =
  | { readonly kind: "range"; readonly revision: number; readonly shown: string }
  | { readonly kind: "rejected"; readonly message: string };

/**
 * A client that reads groups of keys at past revisions, at any member, and compacts.
 * - `one-past`: at one revision all members always show the same.
 * - `compacted`: once a compaction is acknowledged, no member shows an older revision any more, and
 *   none refuses one that nobody has asked to compact and that the cluster must keep by itself.
 */
export class RevisionReader {
  readonly #simulation: Simulation;
  readonly #history: History;
  readonly #random: Random;
  readonly #calls: NodeCalls;
  readonly #seen: SeenRevision[] = [];
  /** The highest that was asked for, whatever its outcome; 0 before one. */
  #asked = 0;
  /** The highest that was acknowledged. */
  #compacted = 0;
  #losses = 0;

  constructor(
    options: { readonly number: number },
    dependencies: {
      readonly simulation: Simulation;
      readonly history: History;
      readonly random: Random;
    },
  ) {
    this.#simulation = dependencies.simulation;
    this.#history = dependencies.history;
    this.#random = dependencies.random;
    this.#calls = new NodeCalls({ client: options.number }, dependencies);
  }

  async request(): Promise<void> {
    const { losses } = this.#simulation;
    if (losses !== this.#losses) {
      // What was acknowledged before may be gone, and its revisions are used again.
      this.#losses = losses;
      this.#seen.length = 0;
      this.#compacted = 0;
    }
    const known = this.#seen.length === 0 ? null : this.#random.pick(this.#seen);
    const kind = this.#random.weighted([
      [4, "look" as const],
      [5, "lookBack" as const],
      [1, "compact" as const],
    ]);
    if (known === null || kind === "look") {
      await this.#look();
    } else if (kind === "lookBack") {
      await this.#lookBack(known);
    } else {
      await this.#compact(known.revision);
    }
  }

  async #look(): Promise<void> {
    const askedAtUs = this.#simulation.world.nowUs;
    const group = this.#random.pick(this.#history.groupNumbers.slice(-GROUPS_READ));
    const outcome = await this.#read(group, 0);
    if (outcome.kind === "answered" && outcome.value.kind === "range") {
      const { revision, shown } = outcome.value;
      this.#seen.push({ group, revision, shown, askedAtUs });
      if (this.#seen.length > REMEMBERED_MAX) {
        this.#seen.shift();
      }
    }
  }

  async #lookBack(seen: SeenRevision): Promise<void> {
    const { group, revision, shown } = seen;
    const compactedBefore = this.#compacted;
    const outcome = await this.#read(group, revision);
    if (outcome.kind !== "answered") {
      return;
    }
    const { world, coverage } = this.#simulation;
    const { value } = outcome;
    coverage.add("pastReads");
    if (value.kind === "rejected") {
      const mayBeGone = revision < this.#asked || this.#isOutOfBounds(seen);
      if (value.message !== COMPACTED_REVISION || !mayBeGone) {
        world.violate(
          "compacted",
          `revision ${revision} was read before, compactions were asked for up to ${this.#asked}, and it is within the history to keep, but a read of it is refused: ${value.message}`,
        );
      }
    } else if (revision < compactedBefore) {
      world.violate(
        "compacted",
        `revision ${compactedBefore} was compacted, and a later read at ${revision} shows ${value.shown}`,
      );
    } else if (value.shown !== shown) {
      world.violate(
        "one-past",
        `at revision ${revision} group ${group} was ${shown}, and a later read shows ${value.shown}`,
      );
    }
  }

  /** Whether a leader may have compacted the revision by itself. */
  #isOutOfBounds({ revision, askedAtUs }: SeenRevision): boolean {
    const { options, lives, world } = this.#simulation;
    const { maxAgeSeconds, maxRevisions } = options.historyBounds;
    const latest = Math.max(0, ...lives.map(({ parts }) => parts?.kv?.revision() ?? 0));
    const ageSeconds = (world.nowUs - askedAtUs) / 1e6;
    return (
      (maxRevisions > 0 && revision < latest - maxRevisions) ||
      (maxAgeSeconds > 0 && ageSeconds >= maxAgeSeconds * CLOCK_RATE_LEAST)
    );
  }

  /** Linearizable, so that the member that is asked knows the revision. */
  async #read(group: number, revision: number): Promise<Outcome<Answer>> {
    return await this.#calls.ask<Answer>(
      `group ${group} at revision ${revision}`,
      async ({ node, machine }, deadlineMs) => {
        await node.read({ deadlineMs });
        const request = { ...groupRange(group), revision };
        const { signal } = new AbortController();
        try {
          const answer = await machine.query(encodeKvQuery({ type: "range", request }), { signal });
          const range = decodeKvRange(answer);
          return { kind: "range", revision: range.revision, shown: describeAnswer(range) };
        } catch (error) {
          if (error instanceof StateMachineError && error.code === "REJECTED") {
            return { kind: "rejected", message: error.message };
          }
          throw error;
        }
      },
    );
  }

  async #compact(revision: number): Promise<void> {
    this.#asked = Math.max(this.#asked, revision);
    const data = encodePlainProposal(encodeKvCommand({ type: "compact", revision }));
    const outcome = await this.#calls.ask(
      `compact revision ${revision}`,
      async ({ node }, deadlineMs, life) => {
        const { index, term, result } = await node.propose(data, { deadlineMs });
        if (!life.isDead) {
          this.#simulation.checks.answered(life, { index, term, data });
        }
        return result;
      },
    );
    if (outcome.kind !== "answered") {
      return;
    }
    const { value } = outcome;
    if (value.kind === "applied") {
      this.#simulation.coverage.add("kvCompactions");
    } else if (value.message !== COMPACTED_REVISION) {
      this.#simulation.world.violate(
        "compacted",
        `revision ${revision} was read before, and its compaction is refused: ${value.message}`,
      );
    }
    // One that is refused was compacted already.
    this.#compacted = Math.max(this.#compacted, revision);
  }
}
