import type { Buffer } from "node:buffer";
import { types } from "node:util";
import type { KeyValue, KeyValueView } from "../../model/key-value.ts";
import { assertNever } from "../../utils/assert.ts";
import { MIB } from "../../utils/byte-units.ts";
import { crc32 } from "../../utils/crc32.ts";
import type { Logger } from "../../utils/logger.ts";
import { ADMINISTRATOR, type WriteDigest } from "../row-inspection.ts";
import type { Command, CommandResult, ProposalRefusal, Stamp, StateBatch } from "../types.ts";
import { callName } from "./call-name.ts";
import { CallReport, type ReportDependencies } from "./call-reports.ts";
import {
  type CallChecks,
  checkKey,
  type CheckMode,
  COMMAND_BYTES_DEFAULT,
  COMMAND_BYTES_MAX,
  READS_PER_WRITE,
} from "./checks.ts";
import { EntryContext, type MissingParts, needsStamps } from "./command-context.ts";
import { CommandRows } from "./command-rows.ts";
import { DraftIndexes } from "./draft-indexes.ts";
import { DraftRows } from "./draft-rows.ts";
import { libraryValues, withEntryGlobals } from "./entry-globals.ts";
import { FailedTimers } from "./failed-timers.ts";
import { type Catalog, checkIndexes } from "./index-catalog.ts";
import { indexReader } from "./index-reader.ts";
import { indexesOf, type IndexSpec } from "./index-spec.ts";
import { objectionToInput } from "./json-scan.ts";
import { decodeStored, encodeJson } from "./json.ts";
import { KeptResults, type KeyedCommand, keyedCommand } from "./kept-results.ts";
import { outsideCommand, withLastingGlobals } from "./lasting-globals.ts";
import { emptyLedger, encodeLedger, type Ledger, LEDGER_KEY } from "./ledger.ts";
import { drawnError, SourceGuard } from "./node-sources.ts";
import { waitsForIndex } from "./refusal-cause.ts";
import { neededRelease, releaseAt, versionOf } from "./releases.ts";
import { decodeRowEntry, type RowEntry } from "./row-entry.ts";
import { encodeVersion, readVersion, VERSION_KEY } from "./row-layout.ts";
import { isOutOfResources, refusalOf, withShortMessage } from "./row-refusal.ts";
import { withoutStrayPromises } from "./stray-promises.ts";
import { checkTimerName, DraftTimers, type Timer } from "./timer-rows.ts";
import type { Log, StampedRowRules, Rows, RowTimers } from "./types.ts";
import {
  checkReturned,
  type ValueEncoder,
  type ValuePlace,
  type ValueRules,
} from "./value-encoder.ts";

/** A batch of commands ends once their writes and results together reach this size. */
const BATCH_BYTES_MAX: number = 8 * MIB;
/** It also ends at this many writes, each of which takes several hundred bytes of the heap. */
const BATCH_WRITES_MAX = 5000;
/** A timer that needs an index runs again after this time, until the index is built. */
const INDEX_WAIT_MS = 5000;
const DIVIDE = "divide the work among several commands, or raise both commandBytesMax and version";
export const NOT_JSON: ProposalRefusal = {
  code: "INVALID_ARGUMENT",
  message: "a command must be JSON with at most 100 levels",
};
const INVALID: CommandResult = { kind: "rejected", ...NOT_JSON };
const NULL: Buffer = encodeJson(null);
const NOTHING: CommandResult = { kind: "applied", result: NULL };

/** What a batch has done. The machine takes note of it once the batch is stored. */
export interface BatchEffects {
  /** The changed rows in key order. A deleted row has an empty value. */
  readonly changes: readonly KeyValue[];
  readonly ledger: Ledger | null;
  readonly catalog: Catalog;
  readonly digests: readonly WriteDigest[];
  readonly failedTimers: number;
}

export interface RowBatchDependencies {
  /** The newest release, which may carry earlier ones. */
  readonly rules: StampedRowRules;
  /** The newest version of the rules that this member knows. */
  readonly known: number;
  readonly values: ValueEncoder;
  readonly missing: MissingParts;
  readonly reports: ReportDependencies;
  /** Is told of the indexes of a table that is written while the module's version is in force. */
  readonly expectIndexes: (specs: readonly IndexSpec[]) => void;
  /** Is called before each read of the application, and may throw to end a trial run. */
  readonly reading?: () => void;
  readonly logger: Logger;
}

/** The ledger, and the tables whose totals it has. */
interface Books {
  readonly ledger: Ledger;
  readonly timers: DraftTimers;
  readonly commandTimers: RowTimers;
  readonly failed: FailedTimers;
  readonly results: KeptResults;
}

/** Applies the commands of one batch to a draft of the rows. */
export class RowBatch implements Disposable {
  readonly #dependencies: RowBatchDependencies;
  readonly #draft: DraftRows;
  readonly #indexes: DraftIndexes;
  readonly #rows: Rows;
  readonly #checks: { -readonly [Name in keyof CallChecks]: CallChecks[Name] };
  readonly #digests: WriteDigest[] = [];
  readonly #isEmpty: () => boolean;
  /** This is null until the cluster's first stamped entry. */
  #books: Books | null;
  #version: number;
  #readsStoredIndexes = false;
  #hasGuards = false;
  /** The guard of the application's last run, if the cluster has guards. */
  #guard: SourceGuard | undefined;
  #failedTimers = 0;
  #writes = 0;
  #resultBytes = 0;
  /** What the current command has read, as `weightOf` counts it. */
  #readBytes = 0;

  constructor(
    state: {
      readonly view: KeyValueView;
      readonly ledger: Ledger | null;
      readonly catalog: Catalog;
      /** The version of the rules in `view`, if the caller has already read it. */
      readonly version?: number;
    },
    dependencies: RowBatchDependencies,
  ) {
    const { view, ledger, catalog } = state;
    const { objections } = dependencies.values;
    const checks: CallChecks = (this.#checks = {
      mode: "off",
      coversResult: false,
      raise: (objection) => objections.raise(objection, this.#mode),
      expectIndexes: (specs) => {
        if (this.#version === dependencies.known) {
          outsideCommand(() => dependencies.expectIndexes(specs));
        }
      },
    });
    const draft = new DraftRows(
      { commandBytesMax: COMMAND_BYTES_MAX },
      { view, checks, reading: (weight) => this.#reading(weight) },
    );
    this.#dependencies = dependencies;
    this.#draft = draft;
    this.#indexes = new DraftIndexes(draft, catalog);
    this.#checks.indexes = indexReader({
      raw: draft,
      rows: draft,
      fail: (error) => draft.fail(error),
      // The indexes of a release's own version are those that are stored.
      changed: () =>
        this.#readsStoredIndexes && this.#version < versionOf(this.#release) ? "ready" : "missing",
    });
    this.#books = ledger && this.#openBooks({ ...ledger });
    this.#version = state.version ?? readVersion(view);
    this.#isEmpty = () => draft.entries().next().done === true;
    const encode = (key: string, value: unknown): Buffer =>
      this.#encode(value, { kind: "row", key });
    this.#rows = new CommandRows(draft, { encode, checks, indexes: this.#indexes });
    this.#followLedger();
  }

  get isFull(): boolean {
    return (
      this.#draft.bytes + this.#resultBytes >= BATCH_BYTES_MAX || this.#writes >= BATCH_WRITES_MAX
    );
  }

  get #mode(): CheckMode {
    return this.#checks.mode;
  }

  /**
   * The code of the version in force. A member that lacks it has stopped at its start, at a switch
   * or at a snapshot, unless its cluster has had neither rows nor a first switch.
   */
  get #release(): StampedRowRules {
    const { rules } = this.#dependencies;
    return releaseAt(rules, this.#version) ?? rules;
  }

  apply({ data, index, term, stamp }: Command): CommandResult {
    this.#draft.beginCommand();
    this.#readBytes = 0;
    this.#readsStoredIndexes = stamp?.readsStoredIndexes === true;
    this.#hasGuards = stamp?.hasGuards === true;
    this.#checks.cutsMessages = this.#hasGuards;
    const isFirst = this.#books === null;
    if (stamp !== undefined) {
      this.#takeStamp(stamp, index);
    }
    const entry = decodeRowEntry(data, this.#mode);
    const caller = stamp?.caller ?? null;
    // Before the switch to format version 18, its entries were refused, and must be in a replay.
    const books = entry.kind === "timer" || this.#mode !== "off" ? this.#books : null;
    switch (entry.kind) {
      case "command":
        return this.#applyOnce(entry.command, { index, term, caller, data });
      case "switch":
        return this.#switch(entry, { isFirst });
      case "timer":
        return books === null ? INVALID : this.#fire(entry.name, { index, term }, books);
      case "fail":
        return books === null || caller !== ADMINISTRATOR || !this.#hasGuards
          ? INVALID
          : this.#fail(entry, index, books);
      case "retry":
      case "discard":
        // Only a member can write this name into a stamp, after it has checked the caller.
        return books === null || caller !== ADMINISTRATOR
          ? INVALID
          : this.#resolve(entry, { index, term }, books);
      case "indexStep":
        return books === null ? INVALID : this.#changeIndexes(() => this.#indexes.step());
      case "tooLarge":
        // The check of its input refuses it before the application is called.
        return this.#run(null, { index, term, caller, data, timer: null });
      case "invalid":
        return INVALID;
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
    const { catalog } = this.#indexes;
    return { changes, ledger, catalog, digests: this.#digests, failedTimers: this.#failedTimers };
  }

  [Symbol.dispose](): void {
    this.#draft.close();
  }

  #takeStamp({ timeMs, hasChecks = false }: Stamp, index: number): void {
    if (this.#books === null) {
      // A cluster without any rows has no earlier behaviour to preserve.
      const isNew = this.#isEmpty();
      const checks = {
        checks: "refuse",
        commandBytesMax: COMMAND_BYTES_DEFAULT,
        isGuarded: this.#hasGuards,
      } as const;
      const first = { ...emptyLedger(index), isStrict: isNew, ...(isNew && hasChecks && checks) };
      this.#books = this.#openBooks(first);
      this.#digests.push({ index, digest: 0 });
    }
    const { ledger } = this.#books;
    ledger.timeMs = Math.max(ledger.timeMs, timeMs);
    if (hasChecks && this.#mode === "off") {
      ledger.checks = ledger.checks === "off" ? "warn" : ledger.checks;
      this.#followLedger();
    }
  }

  #followLedger(): void {
    const { checks = "off", commandBytesMax = COMMAND_BYTES_MAX } = this.#books?.ledger ?? {};
    this.#checks.mode = checks;
    this.#checks.coversResult = checks !== "off";
    const advice = checks === "refuse" ? `, counting 64 more for each write: ${DIVIDE}` : "";
    this.#draft.limit = { bytes: commandBytesMax, advice };
  }

  /** Unlike a query's budget, this limit must be the same on all members. */
  #reading(weight: number): void {
    this.#dependencies.reading?.();
    this.#readBytes += weight;
    const bytesMax = READS_PER_WRITE * this.#draft.limit.bytes;
    if (this.#readBytes > bytesMax && this.#mode === "refuse") {
      this.#draft.refuse(`a command may read at most ${bytesMax} bytes: ${DIVIDE}`);
    }
  }

  #openBooks(ledger: Ledger): Books {
    const timers = new DraftTimers(this.#draft, ledger);
    const failed = new FailedTimers(this.#draft, ledger);
    const checkName = (name: string): void => {
      checkTimerName(name);
      checkKey(name, this.#checks);
    };
    const commandTimers: RowTimers = {
      set: (name, atMs, command) => {
        checkName(name);
        timers.set(name, atMs, this.#encode(command, { kind: "timer", key: name }));
        // A retry must not run a timer that the application has since moved or cancelled.
        failed.take(name);
      },
      cancel: (name) => {
        checkName(name);
        timers.cancel(name);
        failed.take(name);
      },
      dueAt: (name) => {
        checkName(name);
        return timers.get(name)?.atMs;
      },
    };
    const results = new KeptResults(this.#draft, ledger);
    return { ledger, timers, commandTimers, failed, results };
  }

  #encode(value: unknown, place: ValuePlace): Buffer {
    return this.#encodeWith(value, place, {
      lost: this.#books?.ledger.isStrict === true ? "refuse" : "warn",
      tooLarge: () => this.#draft.refuseWrites(),
    });
  }

  #encodeResult(answer: unknown, name: string): Buffer {
    const draft = this.#draft;
    // Until the switch, a definition refuses these values itself.
    const isRefused = this.#release.needsStamps === true && this.#checks.coversResult;
    const place = { kind: "result", name } as const;
    return this.#encodeWith(answer, place, {
      lost: isRefused ? "refuse" : "ignore",
      tooLarge: () =>
        draft.refuse(`a command may return at most ${draft.limit.bytes} bytes: ${DIVIDE}`),
    });
  }

  #encodeWith(
    value: unknown,
    place: ValuePlace,
    { lost, tooLarge }: Pick<ValueRules, "lost" | "tooLarge">,
  ): Buffer {
    const mode = this.#mode;
    const bytesMax = mode === "refuse" ? this.#draft.limit.bytes : Infinity;
    const rules = { mode, isPassive: mode === "off", lost, bytesMax, tooLarge };
    return this.#dependencies.values.encode(value, place, rules);
  }

  #switch(
    { version, terms }: RowEntry & { readonly kind: "switch" },
    { isFirst }: { readonly isFirst: boolean },
  ): CommandResult {
    if (terms !== undefined && this.#mode === "off") {
      return INVALID;
    }
    const release = neededRelease(this.#dependencies.rules, Math.max(version, this.#version));
    const isRaised = version > this.#version;
    if (isRaised) {
      this.#version = version;
      this.#draft.putRaw(VERSION_KEY, encodeVersion(version));
    }
    const ledger = this.#books?.ledger;
    if (ledger !== undefined) {
      ledger.isStrict ||= isRaised;
      if (terms !== undefined && (isRaised || (isFirst && this.#mode === "refuse"))) {
        ledger.checks = "refuse";
        ledger.isGuarded ||= this.#hasGuards;
        ledger.commandBytesMax = terms.commandBytesMax;
        this.#followLedger();
        this.#changeIndexes(() => this.#indexes.switchTo(terms.indexes));
      }
    }
    if (this.#version === versionOf(release)) {
      checkIndexes(this.#indexes.catalog, { declared: indexesOf(release), version: this.#version });
    }
    return { kind: "applied", result: encodeVersion(version) };
  }

  #changeIndexes(change: () => void): CommandResult {
    this.#draft.unlimited(change);
    this.#writes += this.#draft.commandWrites.length;
    return NOTHING;
  }

  /** Applies a client's command, unless its idempotency key is known. */
  #applyOnce(command: unknown, origin: Omit<Origin, "timer">): CommandResult {
    const { logger } = this.#dependencies;
    const [rules, books] = [this.#release, this.#books];
    let keyed: KeyedCommand | null = null;
    const keyOf = (): unknown => rules.idempotencyKeyOf?.(command, { version: this.#version });
    try {
      const key = keyOf();
      if (types.isPromise(key)) {
        // The command is refused below. An unhandled rejection would also end the process.
        key.catch((err: unknown) => logger.warn("idempotencyKeyOf must not be async", { err }));
      }
      if (key !== undefined && books === null) {
        throw needsStamps("an idempotency key");
      }
      keyed = key === undefined ? null : keyedCommand(key, origin.caller, command);
    } catch (error) {
      if (isOutOfResources(error, keyOf)) {
        throw error;
      }
      return this.#rejection(error);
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
    this.#writes += this.#draft.commandWrites.length;
    return result;
  }

  /**
   * Several leaders may ask for the same timer, and a command may move it after the leader has
   * looked. So only the state at this entry decides whether it fires.
   */
  #fire(name: string, place: Place, books: Books): CommandResult {
    const { ledger, timers } = books;
    const timer = timers.get(name);
    if (timer === null || timer.atMs > ledger.timeMs) {
      return NOTHING;
    }
    timers.cancel(name);
    return this.#runTimer({ name, timer }, place, books);
  }

  /** A command may have moved the timer since its trial runs, and it then gets new ones. */
  #fail(
    { name, atMs, message }: RowEntry & { readonly kind: "fail" },
    index: number,
    books: Books,
  ): CommandResult {
    const timer = books.timers.get(name);
    if (timer?.atMs === atMs) {
      books.timers.cancel(name);
      this.#keepFailed({ name, timer, index }, { code: "RESOURCE_EXHAUSTED", message }, books);
    }
    return NOTHING;
  }

  /** The result is false if no such timer is kept. A retry that fails is refused. */
  #resolve(
    { kind, name }: RowEntry & { readonly kind: "retry" | "discard" },
    place: Place,
    books: Books,
  ): CommandResult {
    const timer = books.failed.take(name);
    const result = timer && kind === "retry" ? this.#runTimer({ name, timer }, place, books) : null;
    return result?.kind === "rejected"
      ? result
      : { kind: "applied", result: encodeJson(timer !== null) };
  }

  #runTimer(
    { name, timer }: { readonly name: string; readonly timer: Timer },
    place: Place,
    books: Books,
  ): CommandResult {
    const { ledger, timers } = books;
    const draft = this.#draft;
    draft.beginCommand();
    const origin = { ...place, caller: null, timer: name, data: timer.json };
    const result = this.#run(decodeStored(timer.json), origin);
    if (result.kind === "applied") {
      return result;
    }
    if (this.#mode !== "off" && waitsForIndex(result)) {
      draft.unlimited(() => timers.set(name, ledger.timeMs + INDEX_WAIT_MS, timer.json));
      return result;
    }
    this.#keepFailed({ name, timer, index: place.index }, result, books);
    return result;
  }

  #keepFailed(
    {
      name,
      timer,
      index,
    }: { readonly name: string; readonly timer: Timer; readonly index: number },
    refusal: ProposalRefusal,
    { failed }: Books,
  ): void {
    const isKept =
      this.#mode !== "off" && this.#draft.unlimited(() => failed.keep(name, timer, refusal));
    this.#failedTimers += 1;
    this.#dependencies.logger.error(
      `a timer of the state machine has failed, and is ${isKept ? "kept for a retry" : "dropped"}`,
      { timer: name, index, reason: refusal.message },
    );
  }

  /** The leader that has appended an entry reports it, so no other member and no replay does. */
  #run(command: unknown, origin: Origin): CommandResult {
    const { reports } = this.#dependencies;
    const { index, term, caller, timer } = origin;
    const report = new CallReport(timer === null ? "command" : "timer", command, reports);
    const result = this.#attempt(command, origin, report);
    report.stop();
    if (reports.watch?.hasLed(term) === true) {
      report.publish(result.kind === "rejected" ? result : null, { index, caller });
    }
    return result;
  }

  /** Calls the application, and undoes its writes if it refuses the command. */
  #attempt(command: unknown, origin: Origin, report: CallReport): CommandResult {
    const [draft, books, { catalog }] = [this.#draft, this.#books, this.#indexes];
    const { timerCount = 0, failedTimers = 0, failedBytes = 0 } = books?.ledger ?? {};
    const undo = (): void => {
      draft.undoCommand();
      this.#indexes.catalog = catalog;
      if (books !== null) {
        Object.assign(books.ledger, { timerCount, failedTimers, failedBytes });
      }
    };
    // The application may have changed its input, so the command is parsed again.
    const runAgain = (): Buffer => {
      undo();
      report.stop();
      return this.#call(decodeStored(origin.data), origin, report.log);
    };
    const resultOf = (run: () => Buffer): CommandResult => {
      try {
        return { kind: "applied", result: run() };
      } catch (error) {
        if (isOutOfResources(error, runAgain)) {
          throw error;
        }
        return this.#rejection(error);
      }
    };
    let result = resultOf(() => this.#call(command, origin, report.log));
    // A library may draw a seed on its first use, which is at another command on each member. So
    // only a command that draws in two runs is refused.
    if (this.#guard?.drawnFrom) {
      result = resultOf(runAgain);
    }
    const { failure } = draft;
    if (failure?.kind === "store") {
      throw failure.error;
    }
    if (this.#guard?.drawnFrom) {
      const name = callName(origin.timer === null ? "command" : "timer", command);
      result = this.#rejection(drawnError(name, this.#guard.drawnFrom));
    } else if (failure?.kind === "tooLarge") {
      result = this.#rejection(failure.error);
    }
    if (result.kind === "rejected") {
      undo();
      this.#resultBytes += result.message.length;
      return result;
    }
    this.#warnAboutSize(result.result.length);
    this.#writes += draft.commandWrites.length;
    this.#resultBytes += result.result.length;
    if (books !== null) {
      this.#addToDigest(origin.index, books.ledger);
    }
    return result;
  }

  #call(command: unknown, { index, caller, timer, data }: Origin, log: Log): Buffer {
    const { logger, missing } = this.#dependencies;
    const [rules, books] = [this.#release, this.#books];
    this.#readBytes = 0;
    const guard = books?.ledger.isGuarded ? new SourceGuard(books.ledger.timeMs) : undefined;
    this.#guard = guard;
    const objection = timer === null ? objectionToInput(data) : null;
    if (objection !== null) {
      this.#checks.raise(objection);
    }
    const parts =
      books === null
        ? missing
        : { now: books.ledger.timeMs, caller, timer, timers: books.commandTimers };
    const context = new EntryContext({ index, version: this.#version, log }, parts);
    const name = callName(timer === null ? "command" : "timer", command);
    const call = (): Buffer => {
      const answer = rules.apply(command, this.#rows, context);
      // Client sessions store the text of a refusal, so it must not change for entries without
      // stamps.
      if (books !== null) {
        checkReturned(answer, "apply");
      }
      // Nobody gets the result of a timer.
      return timer !== null && this.#mode !== "off" ? NULL : this.#encodeResult(answer, name);
    };
    const stamped = books === null ? call : () => withEntryGlobals(context, call);
    return withoutStrayPromises(
      this.#mode === "off"
        ? stamped
        : () => withLastingGlobals({ ...libraryValues(context), guard }, stamped),
      logger,
    );
  }

  #rejection(error: unknown): CommandResult {
    const refusal = refusalOf(error, this.#dependencies.logger);
    return { kind: "rejected", ...(this.#hasGuards ? withShortMessage(refusal) : refusal) };
  }

  #warnAboutSize(resultBytes: number): void {
    if (this.#mode === "refuse") {
      return;
    }
    const { commandBytesMax = COMMAND_BYTES_DEFAULT } = this.#dependencies.rules;
    const [written, read] = [this.#draft.commandBytes, this.#readBytes];
    if (Math.max(written, resultBytes, read / READS_PER_WRITE) > commandBytesMax) {
      const sentence = `a command has written ${written} bytes, read ${read} and returned ${resultBytes}, which needs a commandBytesMax above ${commandBytesMax}`;
      this.#checks.raise({ about: "size", sentence });
    }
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

type Place = Pick<Command, "index" | "term">;

interface Origin extends Place {
  readonly caller: string | null;
  readonly timer: string | null;
  /** The JSON that a client has sent, or that the timer has stored. */
  readonly data: Uint8Array;
}
