import {
  type CloseKeyspace,
  type CopyContents,
  type Gate,
  NO_CONTENTS,
  type OpenKeyspace,
  type KeyspaceCommand,
  type KeyspaceFacts,
} from "../model/keyspaces.ts";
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
  #attempt: number;
  #step: number;
  #isTolerated: ((gate: Gate) => boolean) | null = null;

  constructor({ space, gate, progress }: KeyspaceFacts, dependencies: KeyspaceWriterDependencies) {
    this.#dependencies = dependencies;
    this.#keyspace = space;
    this.#attempt = gate.attempt;
    this.#step = progress.step;
  }

  get attempt(): number {
    return this.#attempt;
  }

  /** Lets the writer continue in the next attempt if somebody else writes the expected plan. */
  tolerate(isExpected: (gate: Gate) => boolean): void {
    this.#isTolerated = isExpected;
  }

  async close(fields: Pick<CloseKeyspace, "state" | "copiesUsers" | "plan">): Promise<number> {
    const revision = await this.#send({ type: "closeSpace", ...this.#place(), ...fields });
    this.#attempt += 1;
    return revision;
  }

  async copy(contents: Partial<CopyContents>, note: string): Promise<number> {
    const fields = { ...NO_CONTENTS, ...contents, note };
    const revision = await this.#send({ type: "copyToSpace", ...this.#place(), ...fields });
    this.#step += 1;
    return revision;
  }

  async open(fields: Pick<OpenKeyspace, "revision" | "hidesHistory" | "plan">): Promise<number> {
    return await this.#send({ type: "openSpace", ...this.#place(), ...fields });
  }

  #place(): Pick<OpenKeyspace, "space" | "attempt" | "step"> {
    return { space: this.#keyspace, attempt: this.#attempt, step: this.#step };
  }

  async #send(command: KeyspaceCommand): Promise<number> {
    const { port, clock, signal } = this.#dependencies;
    for (let tries = 1; ; tries += 1) {
      signal.throwIfAborted();
      try {
        const revision = await port.apply(command);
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
