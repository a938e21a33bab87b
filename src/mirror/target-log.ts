import type { Loss } from "../model/after-loss.ts";
import type { CopyContents, Gate, OpenKeyspace, KeyspaceFacts } from "../model/keyspaces.ts";
import { type MirrorNote, type MirrorPlan, textOf } from "./plans.ts";
import type { MirrorClock } from "./ports.ts";
import { KeyspaceWriter, type KeyspaceWriterDependencies } from "./keyspace-writer.ts";
import { hasReason } from "./problems.ts";

/**
 * How often an idle mirror writes its note. This tells a second pod that the first is alive, stores
 * the time at which the mirror last caught up, and reveals a request for a promotion.
 */
export const HEARTBEAT_MS = 1000;

interface TargetLogDependencies extends KeyspaceWriterDependencies {
  readonly clock: MirrorClock;
  readonly noted: (note: MirrorNote) => void;
}

/**
 * Writes the entries of one run in order, each with a note that fits the data after it. Once a
 * write has failed for another reason than disk space, all later ones fail in the same way.
 */
export class TargetLog {
  readonly #dependencies: TargetLogDependencies;
  readonly #writer: KeyspaceWriter;
  readonly #copiesUsers: boolean;
  #note: MirrorNote;
  /** The target's revision after the last entry. */
  #revision: number;
  #last: Promise<unknown> = Promise.resolve();
  #isIdle = true;

  constructor(facts: KeyspaceFacts, note: MirrorNote, dependencies: TargetLogDependencies) {
    this.#dependencies = dependencies;
    this.#writer = new KeyspaceWriter(facts, dependencies);
    this.#copiesUsers = facts.gate.copiesUsers;
    this.#note = note;
    this.#revision = facts.revision;
  }

  get note(): MirrorNote {
    return this.#note;
  }

  get attempt(): number {
    return this.#writer.attempt;
  }

  /** Lets the run continue if somebody else writes the expected plan. */
  tolerate(isExpected: (gate: Gate) => boolean): void {
    this.#writer.tolerate(isExpected);
  }

  /** Changes the note without writing it. The next entry stores it. */
  update(change: Partial<MirrorNote>): void {
    this.#dependencies.signal.throwIfAborted();
    this.#note = changed(this.#note, change);
    this.#dependencies.noted(this.#note);
  }

  async write(contents: Partial<CopyContents>, change: Partial<MirrorNote> = {}): Promise<void> {
    await this.#inOrder(async () => {
      const all = { ...change, ...this.#wayBackAfter(change) };
      this.#revision = await this.#writer.copy(contents, textOf(changed(this.#note, all)));
      this.#isIdle = false;
      this.update(all);
    });
  }

  async replan(plan: MirrorPlan): Promise<void> {
    const fields = { state: "target", copiesUsers: this.#copiesUsers, plan: textOf(plan) } as const;
    await this.#inOrder(() => this.#writer.close(fields));
  }

  async open(
    plan: MirrorPlan,
    how: Pick<OpenKeyspace, "revision" | "hidesHistory">,
  ): Promise<void> {
    await this.#inOrder(() => this.#writer.open({ ...how, plan: textOf(plan) }));
  }

  async openAfterLoss(plan: MirrorPlan, loss: Loss): Promise<void> {
    await this.#inOrder(() => this.#writer.openAfterLoss({ ...loss, plan: textOf(plan) }));
  }

  /** Writes the note whenever nothing else is written, until a write fails or the run ends. */
  async beat(): Promise<never> {
    const { clock, signal } = this.#dependencies;
    for (;;) {
      this.#isIdle = true;
      await clock.sleep(HEARTBEAT_MS, signal);
      if (this.#isIdle) {
        await this.write({});
      }
    }
  }

  /** The entry that makes a complete copy incomplete records the state before it. */
  #wayBackAfter(change: Partial<MirrorNote>): Pick<MirrorNote, "lastComplete"> {
    const { isComplete, position } = this.#note;
    if (change.isComplete ?? isComplete) {
      return { lastComplete: undefined };
    }
    return isComplete && position !== null
      ? { lastComplete: { revision: this.#revision, position } }
      : {};
  }

  async #inOrder(send: () => Promise<unknown>): Promise<void> {
    this.#last = this.#last.then(send, (error: unknown) => {
      // A full target still takes the entry that tells `promote` why its request has failed.
      if (!hasReason(error, "TargetTooSmall")) {
        throw error;
      }
      return send();
    });
    await this.#last;
  }
}

/** A source that was set back has a lower revision in `lastRead`, so the higher one is kept. */
function changed(note: MirrorNote, change: Partial<MirrorNote>): MirrorNote {
  const next = { ...note, ...change };
  const before = note.lastRead?.revision ?? 0;
  return before > Math.max(next.lastRead?.revision ?? 0, next.highestRead ?? 0)
    ? { ...next, highestRead: before }
    : next;
}
