import { type Loss, NEW_LOSS_MARK } from "../model/after-loss.ts";
import {
  type Closure,
  closureOf,
  type EntryOptions,
  entriesFor,
  isOwnersReason,
  storedClosure,
  withReason,
} from "../model/closure.ts";
import {
  type CloseKeyspace,
  type CopyContents,
  type Gate,
  NO_CONTENTS,
  type OpenKeyspace,
  type KeyspaceCommand,
  type KeyspaceFacts,
} from "../model/keyspaces.ts";
import { raisedRevision } from "../model/raised-revision.ts";
import type { MirrorClock, KeyspacePort } from "./ports.ts";
import { hasReason, Overtaken } from "./problems.ts";

/** These retries outlast an election. */
const TRIES_MAX = 8;
const RETRY_MS = 250;

export interface KeyspaceWriterDependencies {
  readonly port: KeyspacePort;
  readonly clock: Pick<MirrorClock, "sleep">;
  readonly signal: AbortSignal;
}

/**
 * Sends entries to one keyspace, one at a time, and repeats an entry whose response is lost. It
 * recognizes its own entry by the plan or note, so those must differ from another writer's.
 *
 * Each method returns the cluster's revision, and throws `Overtaken` if somebody else has changed
 * the keyspace since it was described. The writer must not be used after an error.
 */
export class KeyspaceWriter {
  readonly #dependencies: KeyspaceWriterDependencies;
  readonly #keyspace: string;
  readonly #identity: string | undefined;
  #stored: Pick<Gate, "state" | "plan">;
  #attempt: number;
  #step: number;
  #note: string;
  #isTolerated: ((gate: Gate) => boolean) | null = null;

  constructor(
    { space, identity, gate, progress }: KeyspaceFacts,
    dependencies: KeyspaceWriterDependencies,
  ) {
    this.#dependencies = dependencies;
    this.#keyspace = space;
    this.#identity = identity;
    this.#stored = { state: gate.state, plan: gate.plan };
    this.#attempt = gate.attempt;
    this.#step = progress.step;
    this.#note = progress.note;
  }

  get attempt(): number {
    return this.#attempt;
  }

  /** The state and the plan of the gate after this writer's last entry. */
  get stored(): Pick<Gate, "state" | "plan"> {
    return this.#stored;
  }

  /** Lets the writer continue in the next attempt if somebody else writes the expected plan. */
  tolerate(isExpected: (gate: Gate) => boolean): void {
    const reasonsOf = (gate: Pick<Gate, "state" | "plan">): string =>
      closureOf(gate).reasons.join();
    // A suspension leaves the mirror's plan as it is, and the writer's next entry would undo it.
    this.#isTolerated = (gate) => reasonsOf(gate) === reasonsOf(this.#stored) && isExpected(gate);
  }

  /** Closes the keyspace for a copy, or changes its plan. The owner's reasons stay. */
  async close(fields: Pick<CloseKeyspace, "state" | "copiesUsers" | "plan">): Promise<number> {
    return await this.change(this.#withOwnersReasons(fields), fields);
  }

  async copy(contents: Partial<CopyContents>, note: string): Promise<number> {
    const fields = { ...NO_CONTENTS, ...contents, note };
    const revision = await this.#send({ type: "copyToSpace", ...this.#place(), ...fields });
    this.#step += 1;
    this.#note = note;
    return revision;
  }

  /** Ends a copy. The keyspace opens unless the owner keeps it closed. */
  async open(fields: Pick<OpenKeyspace, "revision" | "hidesHistory" | "plan">): Promise<number> {
    return await this.change(this.#withOwnersReasons({ state: "open", plan: fields.plan }), fields);
  }

  /** Like `open`, for a copy that may lack acknowledged writes. */
  async openAfterLoss({ plan, ...loss }: Loss & Pick<OpenKeyspace, "plan">): Promise<number> {
    return await this.changeAfterLoss(this.#withOwnersReasons({ state: "open", plan }), loss);
  }

  /** Like `change`, but also ends the leases, raises the revision and hides the history. */
  async changeAfterLoss(closure: Closure, loss: Loss): Promise<number> {
    if (this.#stored.state !== "target") {
      // Only a copy entry can grant a lease while the clients are kept out.
      await this.change(withReason(closureOf(this.#stored), "copying", true), {});
    }
    const revision = raisedRevision(loss);
    // If the keyspace stays a target, no entry opens it, so the copy entry raises the revision.
    const through = storedClosure(closure).state === "target" ? revision : 0;
    // The note stays, so that an interrupted failover still finds the state of the copy.
    await this.copy({ leases: NEW_LOSS_MARK, through }, this.#note);
    return await this.change(closure, { revision, hidesHistory: true });
  }

  /** Gives the keyspace exactly this closure. */
  async change(closure: Closure, options: EntryOptions): Promise<number> {
    const [first, second] = entriesFor({ ...this.#place(), ...this.#stored }, closure, options);
    const revision = await this.#send(first);
    this.#attempt += 1;
    this.#stored = storedClosure(closure);
    if (second !== undefined) {
      await this.#dependencies.port.apply({
        ...second,
        attempt: this.#attempt,
        identity: this.#identity,
      });
      this.#attempt += 1;
    }
    return revision;
  }

  #withOwnersReasons(next: Pick<Gate, "state" | "plan">): Closure {
    const { reasons, identity } = closureOf(this.#stored);
    return reasons
      .filter(isOwnersReason)
      .reduce<Closure>((all, one) => withReason(all, one, true), { ...closureOf(next), identity });
  }

  #place(): Pick<OpenKeyspace, "space" | "attempt" | "step"> {
    return { space: this.#keyspace, attempt: this.#attempt, step: this.#step };
  }

  async #send(command: KeyspaceCommand): Promise<number> {
    const { port, clock, signal } = this.#dependencies;
    for (let tries = 1; ; tries += 1) {
      signal.throwIfAborted();
      try {
        const revision = await port.apply({ ...command, identity: this.#identity });
        if (revision !== null) {
          return revision;
        }
        const facts = tries === 1 && this.#isTolerated === null ? null : await port.describe();
        if (facts?.gate.attempt === this.#attempt + 1 && this.#isTolerated?.(facts.gate) === true) {
          this.#attempt += 1;
          const next = { ...command, attempt: this.#attempt };
          return isLastApplied(next, facts) ? facts.revision : await this.#send(next);
        }
        if (facts !== null && isLastApplied(command, facts)) {
          return facts.revision;
        }
        throw new Overtaken();
      } catch (error) {
        if (!hasReason(error, "TargetUnreachable") || tries === TRIES_MAX) {
          throw error;
        }
      }
      await clock.sleep(RETRY_MS, signal);
    }
  }
}

function isLastApplied(command: KeyspaceCommand, { gate, progress }: KeyspaceFacts): boolean {
  return command.type === "copyToSpace"
    ? gate.attempt === command.attempt &&
        progress.step === command.step + 1 &&
        progress.note === command.note
    : gate.attempt === command.attempt + 1 && gate.plan === command.plan;
}
