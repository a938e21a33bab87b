import type { Buffer } from "node:buffer";
import { types } from "node:util";
import type { KeyValue, KeyValueView } from "../../model/key-value.ts";
import { assertNever } from "../../utils/assert.ts";
import { MIB } from "../../utils/byte-units.ts";
import { crc32 } from "../../utils/crc32.ts";
import type { Logger } from "../../utils/logger.ts";
import type { WriteDigest } from "../row-inspection.ts";
import type { Command, CommandResult, ProposalRefusal, StateBatch } from "../types.ts";
import { EntryContext, type MissingParts, needsStamps } from "./command-context.ts";
import { CommandRows } from "./command-rows.ts";
import { DraftRows } from "./draft-rows.ts";
import { withEntryGlobals } from "./entry-globals.ts";
import { encodeJson } from "./json.ts";
import { KeptResults, type KeyedCommand, keyedCommand } from "./kept-results.ts";
import { emptyLedger, encodeLedger, type Ledger, LEDGER_KEY } from "./ledger.ts";
import { decodeRowEntry } from "./row-entry.ts";
import { checkVersion, encodeVersion, readVersion, VERSION_KEY } from "./row-layout.ts";
import { refusalOf } from "./row-refusal.ts";
import { withoutStrayPromises } from "./stray-promises.ts";
import { checkTimerName, DraftTimers } from "./timer-rows.ts";
import type { StampedRowRules, Rows, RowTimers } from "./types.ts";
import { checkReturned, type ValueEncoder, type ValuePlace } from "./value-encoder.ts";

/**
 * The most bytes that one command may write. It is not configurable, because all members must
 * refuse the same commands.
 */
export const COMMAND_BYTES_MAX: number = 64 * MIB;
/** A batch of commands ends once their writes together reach this size. */
const BATCH_BYTES_MAX: number = 8 * MIB;
export const NOT_JSON: ProposalRefusal = {
  code: "INVALID_ARGUMENT",
  message: "a command must be JSON with at most 100 levels",
};
const TOO_LARGE: ProposalRefusal = {
  code: "RESOURCE_EXHAUSTED",
  message: `a command may write at most ${COMMAND_BYTES_MAX} bytes`,
};
const NOTHING: CommandResult = { kind: "applied", result: encodeJson(null) };

/** What a batch has done. The machine takes note of it once the batch is stored. */
export interface BatchEffects {
  /** The changed rows in key order. A deleted row has an empty value. */
  readonly changes: readonly KeyValue[];
  readonly ledger: Ledger | null;
  readonly digests: readonly WriteDigest[];
  readonly failedTimers: number;
}

export interface RowBatchDependencies {
  readonly rules: StampedRowRules;
  /** The newest version of the rules that this member knows. */
  readonly known: number;
  readonly values: ValueEncoder;
  readonly missing: MissingParts;
  readonly logger: Logger;
}

/** The ledger, and the tables whose totals it has. */
interface Books {
  readonly ledger: Ledger;
  readonly timers: DraftTimers;
  readonly commandTimers: RowTimers;
  readonly results: KeptResults;
}

/** Applies the commands of one batch to a draft of the rows. */
export class RowBatch implements Disposable {
  readonly #dependencies: RowBatchDependencies;
  readonly #draft: DraftRows;
  readonly #rows: Rows;
  readonly #digests: WriteDigest[] = [];
  readonly #isEmpty: () => boolean;
  /** This is null until the cluster's first stamped entry. */
  #books: Books | null;
  #version: number;
  #failedTimers = 0;

  constructor(
    { view, ledger }: { readonly view: KeyValueView; readonly ledger: Ledger | null },
    dependencies: RowBatchDependencies,
  ) {
    const draft = new DraftRows({ commandBytesMax: COMMAND_BYTES_MAX }, { view });
    this.#dependencies = dependencies;
    this.#draft = draft;
    this.#books = ledger && this.#openBooks({ ...ledger });
    this.#version = readVersion(view);
    this.#isEmpty = () => draft.entries().next().done === true;
    this.#rows = new CommandRows(draft, (key, value) => this.#encode(value, { kind: "row", key }));
  }

  get isFull(): boolean {
    return this.#draft.bytes >= BATCH_BYTES_MAX;
  }

  apply({ data, index, stamp }: Command): CommandResult {
    this.#draft.beginCommand();
    if (stamp !== undefined) {
      if (this.#books === null) {
        // A cluster without any rows has no earlier behaviour to preserve.
        this.#books = this.#openBooks({ ...emptyLedger(index), isStrict: this.#isEmpty() });
        this.#digests.push({ index, digest: 0 });
      }
      const { ledger } = this.#books;
      ledger.timeMs = Math.max(ledger.timeMs, stamp.timeMs);
    }
    const entry = decodeRowEntry(data);
    switch (entry.kind) {
      case "command":
        return this.#applyOnce(entry.command, { index, caller: stamp?.caller ?? null });
      case "switch":
        return this.#switch(entry.version);
      case "timer":
        return this.#books === null
          ? { kind: "rejected", ...NOT_JSON }
          : this.#fire(entry.name, index, this.#books);
      case "invalid":
        return { kind: "rejected", ...NOT_JSON };
      default:
        return assertNever(entry);
    }
  }

  writeTo(batch: StateBatch): BatchEffects {
    const ledger = this.#books?.ledger ?? null;
    const changes = this.#draft.writeTo(batch);
    if (ledger !== null) {
      batch.write({ op: "put", key: LEDGER_KEY, value: encodeLedger(ledger) });
    }
    return { changes, ledger, digests: this.#digests, failedTimers: this.#failedTimers };
  }

  [Symbol.dispose](): void {
    this.#draft.close();
  }

  #openBooks(ledger: Ledger): Books {
    const timers = new DraftTimers(this.#draft, ledger);
    const commandTimers: RowTimers = {
      set: (name, atMs, command) => {
        checkTimerName(name);
        timers.set(name, atMs, this.#encode(command, { kind: "timer", key: name }));
      },
      cancel: (name) => {
        checkTimerName(name);
        timers.cancel(name);
      },
      dueAt: (name) => {
        checkTimerName(name);
        return timers.get(name)?.atMs;
      },
    };
    return { ledger, timers, commandTimers, results: new KeptResults(this.#draft, ledger) };
  }

  #encode(value: unknown, place: ValuePlace): Buffer {
    return this.#dependencies.values.encode(value, place, this.#books?.ledger.isStrict === true);
  }

  #switch(next: number): CommandResult {
    checkVersion(next, this.#dependencies.known);
    if (next > this.#version) {
      this.#version = next;
      this.#draft.putRaw(VERSION_KEY, encodeVersion(next));
      if (this.#books !== null) {
        this.#books.ledger.isStrict = true;
      }
    }
    return { kind: "applied", result: encodeVersion(next) };
  }

  /** Applies a client's command, unless its idempotency key is known. */
  #applyOnce(command: unknown, origin: Omit<Origin, "timer">): CommandResult {
    const { rules, logger } = this.#dependencies;
    const books = this.#books;
    let keyed: KeyedCommand | null = null;
    try {
      const key = rules.idempotencyKeyOf?.(command, { version: this.#version });
      if (types.isPromise(key)) {
        // The command is refused below. An unhandled rejection would also end the process.
        key.catch((err: unknown) => logger.warn("idempotencyKeyOf must not be async", { err }));
      }
      if (key !== undefined && books === null) {
        throw needsStamps("an idempotency key");
      }
      keyed = key === undefined ? null : keyedCommand(key, origin.caller, command);
    } catch (error) {
      return { kind: "rejected", ...refusalOf(error, logger) };
    }
    if (keyed === null || books === null) {
      return this.#run(command, { ...origin, timer: null });
    }
    const kept = books.results.find(keyed);
    if (kept !== null) {
      return kept;
    }
    const result = this.#run(command, { ...origin, timer: null });
    // A command that does not exist yet must be able to succeed with its key after an upgrade.
    if (result.kind === "rejected" && result.code === "UNIMPLEMENTED") {
      return result;
    }
    this.#draft.beginCommand();
    books.results.keep(keyed, origin.index, result);
    return result;
  }

  /**
   * Several leaders may ask for the same timer, and a command may move it after the leader has
   * looked. So only the state at this entry decides whether it fires.
   */
  #fire(name: string, index: number, { ledger, timers }: Books): CommandResult {
    const timer = timers.get(name);
    if (timer === null || timer.atMs > ledger.timeMs) {
      return NOTHING;
    }
    timers.cancel(name);
    this.#draft.beginCommand();
    const result = this.#run(timer.command(), { index, caller: null, timer: name });
    if (result.kind === "rejected") {
      this.#failedTimers += 1;
      this.#dependencies.logger.error("a timer of the state machine has failed, and is dropped", {
        timer: name,
        index,
        reason: result.message,
      });
    }
    return result;
  }

  /** Calls the application, and undoes its writes if it refuses the command. */
  #run(command: unknown, { index, caller, timer }: Origin): CommandResult {
    const { rules, logger } = this.#dependencies;
    const [draft, books] = [this.#draft, this.#books];
    const timerCount = books?.ledger.timerCount ?? 0;
    const parts =
      books === null
        ? this.#dependencies.missing
        : { now: books.ledger.timeMs, caller, timer, timers: books.commandTimers };
    const context = new EntryContext(index, this.#version, parts);
    const call = (): Buffer => {
      const answer = rules.apply(command, this.#rows, context);
      // Client sessions store the text of a refusal, so older members must get the same one.
      if (books !== null) {
        checkReturned(answer, "apply");
      }
      return encodeJson(answer);
    };
    let result: CommandResult;
    try {
      const guarded = books === null ? call : () => withEntryGlobals(context, call);
      result = { kind: "applied", result: withoutStrayPromises(guarded, logger) };
    } catch (error) {
      result = { kind: "rejected", ...refusalOf(error, logger) };
    }
    const { failure } = draft;
    if (failure?.kind === "store") {
      throw failure.error;
    }
    if (failure?.kind === "tooLarge") {
      result = { kind: "rejected", ...TOO_LARGE };
    }
    if (result.kind === "rejected") {
      draft.undoCommand();
    }
    if (books !== null && result.kind === "rejected") {
      books.ledger.timerCount = timerCount;
    } else if (books !== null) {
      this.#addToDigest(index, books.ledger);
    }
    return result;
  }

  #addToDigest(index: number, ledger: Ledger): void {
    const writes = this.#draft.commandWrites;
    if (writes.length > 0) {
      for (const { key, value } of writes) {
        ledger.digest = crc32(value, crc32(key, ledger.digest));
      }
      ledger.digestIndex = index;
      this.#digests.push({ index, digest: ledger.digest });
    }
  }
}

interface Origin {
  readonly index: number;
  readonly caller: string | null;
  readonly timer: string | null;
}
