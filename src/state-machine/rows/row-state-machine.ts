import { Buffer } from "node:buffer";
import type { LogIndex } from "../../raft/types.ts";
import type { KeyValue, KeyValueView, ScanRange } from "../../model/key-value.ts";
import type { Logger } from "../../utils/logger.ts";
import { asBuffer } from "../bytes.ts";
import { corruptSnapshot, StateMachineError } from "../errors.ts";
import { HeldChunks } from "../held-chunks.ts";
import { type ChunkFormat, rowChunks, stageRowChunks } from "../row-chunks.ts";
import type {
  LiveQuery,
  PendingQuery,
  QueryAnswer,
  QueryLimits,
  QueryOrigin,
  RowAdministration,
  RowInspection,
  WriteDigest,
} from "../row-inspection.ts";
import type {
  Command,
  CommandResult,
  ProposalRefusal,
  RulesVersions,
  StateBatch,
  StateMachine,
  StateStage,
  StateStore,
} from "../types.ts";
import { assert } from "../../utils/assert.ts";
import { callNamesOf, type ReportDependencies } from "./call-reports.ts";
import { type CheckMode, COMMAND_BYTES_MAX } from "./checks.ts";
import { type MissingParts, missingParts } from "./command-context.ts";
import { checkTrialOption, CommandTrials } from "./command-trials.ts";
import { listFailedTimers } from "./failed-timers.ts";
import { type Catalog, checkIndexes, inForce, readCatalog, reportOf } from "./index-catalog.ts";
import {
  describeIndex,
  indexesOf,
  type IndexSpec,
  isSameIndex,
  RESOLVES_INDEXES,
} from "./index-spec.ts";
import { decodeStored } from "./json.ts";
import { type Ledger, readLedger } from "./ledger.ts";
import { type Follower, LiveQueries } from "./live-queries.ts";
import { NO_LOG } from "./no-log.ts";
import { type QueryMemory, queryMemoryOfHeap } from "./query-memory.ts";
import { QueryRun, type QueryRunDependencies } from "./query-run.ts";
import { ReadRanges } from "./read-ranges.ts";
import { RecentDigests } from "./recent-digests.ts";
import { checkReleases, neededRelease, rangesOf, termsAt, versionOf } from "./releases.ts";
import { type BatchEffects, NOT_JSON, RowBatch } from "./row-batch.ts";
import { decodeRowEntry, encodeSwitch, INDEX_STEP } from "./row-entry.ts";
import { isOwnKey, keyAfter, keyOfRow, rangeOf, readVersion, VERSION_KEY } from "./row-layout.ts";
import { withoutStrayPromises } from "./stray-promises.ts";
import { TimedQueries } from "./timed-queries.ts";
import { readTimer, TimerSchedule } from "./timer-rows.ts";
import type { StampedRowRules } from "./types.ts";
import { ValueEncoder } from "./value-encoder.ts";
import { MIB } from "../../utils/byte-units.ts";

const PAGE_ROWS = 256;
const PAGE_BYTES_MAX: number = MIB;
const FORMAT: ChunkFormat = { mark: "row", version: 1, owner: "state machine's rows" };
/** The size of the largest row that a command of any release can write, including its key. */
const ROW_BYTES_MAX: number = COMMAND_BYTES_MAX + 64;
export const UNLISTED_INDEX =
  "an index has no effect, because its table is missing from the tables of defineStateMachine";
const NO_LIMITS: QueryLimits = { timeoutMs: 0, roundMs: 0, clock: { now: () => 0 } };

/**
 * Builds a state machine from the user's `apply` and `query` functions, which read and write rows.
 * Use the result as the `createStateMachine` export of a state machine module.
 */
export function rowStateMachine(
  rules: StampedRowRules,
): (
  options: Readonly<Record<string, string>>,
  dependencies: { readonly store: StateStore; readonly logger?: Logger },
) => StateMachine {
  return rowMachineWith(rules, {});
}

/**
 * Does the same with the `memory` of a test, whose own heap says nothing about that of a member, or
 * with another copy of the rules `forTrials`.
 */
export function rowMachineWith(
  rules: StampedRowRules,
  {
    memory,
    forTrials = rules,
  }: { readonly memory?: QueryMemory | undefined; readonly forTrials?: StampedRowRules },
): ReturnType<typeof rowStateMachine> {
  checkReleases(rules);
  const version = versionOf(rules);
  checkTrialOption(rules.trialRuns);
  return (_options, dependencies) =>
    new RowStateMachine({ rules, forTrials, version, memory }, dependencies);
}

class RowStateMachine implements StateMachine {
  readonly readsFromViews = true;
  readonly rulesVersions: RulesVersions;
  readonly rowInspection: RowInspection;
  readonly #rules: StampedRowRules;
  readonly #known: number;
  readonly #store: StateStore;
  readonly #logger: Logger;
  readonly #values: ValueEncoder;
  readonly #missing: MissingParts;
  readonly #schedule = new TimerSchedule();
  readonly #digests = new RecentDigests();
  readonly #live: LiveQueries;
  readonly #followed = new WeakMap<PendingQuery, Query>();
  readonly #timed: TimedQueries;
  readonly #ofQueries: QueryRunDependencies;
  readonly #reports: ReportDependencies;
  /** The indexes that have been reported as not listed in the definition. */
  readonly #unlisted = new Set<string>();
  #appliedIndex: LogIndex;
  #catalog: Catalog = [];
  #ledger: Ledger | null = null;
  /** The batch that has been applied, but may not be stored yet. */
  #pending: BatchEffects | null = null;
  #failedTimers = 0;
  /**
   * The switch of the version that this member last proposed, having found that all members know
   * it. A proposal of any other switch is refused.
   */
  #offered: Buffer | null = null;

  constructor(
    options: {
      readonly rules: StampedRowRules;
      readonly forTrials: StampedRowRules;
      readonly version: number;
      readonly memory: QueryMemory | undefined;
    },
    { store, logger }: { readonly store: StateStore; readonly logger?: Logger },
  ) {
    const { rules, version, memory = queryMemoryOfHeap() } = options;
    this.#rules = rules;
    this.#known = version;
    this.#store = store;
    this.#logger = logger ?? NO_LOG;
    this.#values = new ValueEncoder({ logger: this.#logger });
    this.#timed = new TimedQueries({ logger: this.#logger });
    const reports = { names: callNamesOf(rules), logger: this.#logger, watch: null };
    this.#reports = reports;
    this.#live = new LiveQueries({ bytesMax: memory.liveRangesBytesMax });
    this.#ofQueries = { rules, values: this.#values, memory, reports, logger: this.#logger };
    this.#appliedIndex = this.#read((view) => {
      checkOwner(view);
      return view.appliedIndex;
    });
    this.#load();
    // The host checks an earlier version, because it first switches the state of a restored backup.
    if (this.#read(readVersion) >= version) {
      this.#checkRelease();
    }
    this.rowInspection = this.#inspection(options.forTrials);
    const isRefused = this.rowInspection.needsStamps;
    this.#missing = missingParts({ isRefused }, { logger: this.#logger });
    this.rulesVersions = {
      known: version,
      used: () => this.#read(readVersion),
      ranges: rangesOf(rules),
      check: () => this.#checkRelease(),
      switchTo: (next, { hasChecks = false } = {}) => {
        this.#offered = encodeSwitch(next, hasChecks ? termsAt(rules, next) : undefined);
        return this.#offered;
      },
    };
  }

  get #mode(): CheckMode {
    return this.#ledger?.checks ?? "off";
  }

  checkProposal(data: Uint8Array): ProposalRefusal | null {
    const entry = decodeRowEntry(data, this.#mode);
    // Anybody may ask for a timer or a step of a build, because only what is due can happen. The
    // right to fail or resolve a timer is checked when the entry is applied.
    const isOfChecks = ["indexStep", "fail", "retry", "discard"].includes(entry.kind);
    const isAllowed =
      entry.kind === "command" ||
      // Only a refusal from the log tells a client that no earlier attempt has taken effect.
      entry.kind === "tooLarge" ||
      (entry.kind === "switch" && this.#offered?.equals(data) === true) ||
      (entry.kind === "timer" && this.#ledger !== null) ||
      (isOfChecks && this.#mode !== "off");
    return isAllowed ? null : NOT_JSON;
  }

  freesSpace(data: Uint8Array): boolean {
    const entry = decodeRowEntry(data, this.#mode);
    const frees = (command: unknown): boolean =>
      withoutStrayPromises(() => this.#rules.freesSpace?.(command) === true, this.#logger);
    if (entry.kind === "timer") {
      const timer = this.#read((view) => readTimer(view, entry.name));
      return timer !== null && frees(decodeStored(timer.json));
    }
    if (entry.kind === "indexStep") {
      return inForce(this.#catalog).every(({ next }) => next === null);
    }
    return (
      entry.kind === "discard" ||
      entry.kind === "fail" ||
      (entry.kind === "command" && frees(entry.command))
    );
  }

  async apply(commands: readonly Command[], batch: StateBatch): Promise<readonly CommandResult[]> {
    const results: CommandResult[] = [];
    using rows = new RowBatch(
      { view: this.#store.view(), ledger: this.#ledger, catalog: this.#catalog },
      {
        rules: this.#rules,
        known: this.#known,
        values: this.#values,
        missing: this.#missing,
        reports: this.#reports,
        expectIndexes: (specs) => this.#expectIndexes(specs),
        logger: this.#logger,
      },
    );
    for (const command of commands) {
      results.push(rows.apply(command));
      if (rows.isFull || batch.isTimeUp?.() === true) {
        break;
      }
    }
    this.#pending = rows.writeTo(batch);
    return results;
  }

  applied(index: LogIndex): void {
    this.#appliedIndex = index;
    const effects = this.#pending;
    this.#pending = null;
    if (effects !== null) {
      this.#ledger = effects.ledger;
      this.#takeCatalog(effects.catalog);
      this.#failedTimers += effects.failedTimers;
      this.#digests.add(effects.digests);
      this.#schedule.written(effects.changes);
      this.#live.written(effects.changes);
    }
  }

  appliedIndex(): LogIndex {
    return this.#appliedIndex;
  }

  async query(
    request: Uint8Array,
    options: QueryOrigin & { readonly signal: AbortSignal },
  ): Promise<Uint8Array> {
    options.signal.throwIfAborted();
    return this.#answer({ request, caller: options.caller }).result;
  }

  createSnapshot(options: {
    readonly chunkBytesMax: number;
    readonly signal: AbortSignal;
  }): AsyncIterableIterator<Uint8Array> {
    options.signal.throwIfAborted();
    const view = this.#store.view();
    return new HeldChunks({
      chunks: rowChunks(allRows(view), { ...options, format: FORMAT }),
      release: () => view.close(),
    });
  }

  async applySnapshot(chunks: AsyncIterable<Uint8Array>, stage: StateStage): Promise<void> {
    const iterator = chunks[Symbol.asyncIterator]();
    let rows = 0;
    try {
      await stageRowChunks(iterator, {
        format: FORMAT,
        stage,
        rowBytesMax: ROW_BYTES_MAX,
        checkRow: (row, chunk) => this.#checkReceived(row, chunk, (rows += 1) === 1),
      });
      if ((await iterator.next()).done !== true) {
        throw corruptSnapshot(0, "there are chunks after the last one");
      }
    } catch (error) {
      await iterator.return?.();
      throw error;
    }
  }

  installed(index: LogIndex): void {
    this.#appliedIndex = index;
    this.#load();
    this.#checkRelease();
    this.#live.allChanged();
  }

  async close(): Promise<void> {}

  #load(): void {
    this.#pending = null;
    this.#ledger = this.#read(readLedger);
    this.#digests.reset(this.#latestDigest());
    this.#schedule.reset();
    this.#takeCatalog(this.#read(readCatalog));
  }

  #checkRelease(): void {
    // A cluster that has not begun gets its version and its indexes with its first entry.
    if (this.#isEmpty()) {
      return;
    }
    const version = this.#read(readVersion);
    const release = neededRelease(this.#rules, version);
    if (version === versionOf(release)) {
      checkIndexes(this.#catalog, { declared: indexesOf(release), version });
    }
  }

  #isEmpty(): boolean {
    const first = { start: new Uint8Array(0), end: null, limit: 1 };
    return this.#read((view) => view.scan(first)).length === 0;
  }

  #takeCatalog(catalog: Catalog): void {
    const before = this.#catalog;
    this.#catalog = catalog;
    for (const index of catalog === before ? [] : inForce(catalog)) {
      if (index.next === null && !before.includes(index)) {
        const { name, state, rows, problem } = reportOf(index);
        if (state === "failed") {
          this.#logger.error("an index cannot be built", { index: name, problem });
        } else if (before.some(({ id, next }) => id === index.id && next !== null)) {
          this.#logger.info("an index is built", { index: name, rows });
        }
      }
    }
  }

  /** The write is not refused, because members with the corrected module would accept it. */
  #expectIndexes(specs: readonly IndexSpec[]): void {
    const declared = indexesOf(this.#rules);
    for (const spec of specs) {
      const isListed = declared.includes(spec) || declared.some((one) => isSameIndex(one, spec));
      if (!isListed && !this.#unlisted.has(describeIndex(spec))) {
        this.#unlisted.add(describeIndex(spec));
        this.#logger.error(UNLISTED_INDEX, { index: describeIndex(spec) });
      }
    }
  }

  #administration(): RowAdministration {
    const declared = indexesOf(this.#rules);
    return {
      names: this.#reports.names,
      declaredIndexes: declared.map(describeIndex),
      resolvesIndexes: RESOLVES_INDEXES in this.#rules,
      indexes: () => inForce(this.#catalog).map(reportOf),
      indexStep: () => (this.#catalog.some(({ next }) => next !== null) ? INDEX_STEP : null),
      keptTimers: () => this.#ledger?.failedTimers ?? 0,
      failedTimers: (after) => this.#read((view) => listFailedTimers(view, after)),
      observe: (watch) => {
        this.#reports.watch = watch;
      },
    };
  }

  #latestDigest(): WriteDigest | null {
    return this.#ledger && { index: this.#ledger.digestIndex, digest: this.#ledger.digest };
  }

  #inspection(forTrials: StampedRowRules): RowInspection {
    const scan = (range: ScanRange): readonly KeyValue[] => this.#read((view) => view.scan(range));
    return {
      needsStamps: this.#rules.needsStamps === true,
      timeMs: () => this.#ledger?.timeMs ?? null,
      hasLimits: () => this.#ledger?.checks === "refuse",
      isEmpty: () => this.#isEmpty(),
      dueTimers: (bounds) =>
        (this.#ledger?.timerCount ?? 0) > 0 && this.#schedule.mayBeDue(bounds.nowMs)
          ? this.#read((view) => this.#schedule.due(view, bounds))
          : [],
      timers: () => ({ pending: this.#ledger?.timerCount ?? 0, failed: this.#failedTimers }),
      latestDigest: () => this.#latestDigest(),
      digestAt: (index) => (index <= this.#appliedIndex ? this.#digests.at(index) : null),
      browse: ({ limit, ...bounds }) => {
        const range = rangeOf(bounds);
        const isEmpty = Buffer.compare(range.start, range.end) >= 0;
        return (isEmpty ? [] : scan({ ...range, limit, bytesMax: PAGE_BYTES_MAX })).map((row) => ({
          key: keyOfRow(row.key),
          value: asBuffer(row.value).toString(),
        }));
      },
      follow: (request, options) => this.#follow(request, options),
      answerSome: (queries, limits) => this.#answerSome(queries, limits),
      administration: this.#administration(),
      trials:
        this.#rules.trialRuns !== false
          ? new CommandTrials({
              rules: forTrials,
              known: this.#known,
              names: this.#reports.names,
              isGuarded: () => this.#ledger?.isGuarded === true,
              state: () => ({
                view: this.#store.view(),
                ledger: this.#ledger,
                catalog: this.#catalog,
              }),
            })
          : undefined,
    };
  }

  #follow(request: Uint8Array, options: QueryOrigin & { readonly changed: () => void }): LiveQuery {
    const follower = this.#live.add(options.changed);
    const query: LiveQuery = {
      run: () => this.#answer(query),
      [Symbol.dispose]: () => this.#live.delete(follower),
    };
    this.#followed.set(query, { request, caller: options.caller, follower });
    return query;
  }

  #answer(query: PendingQuery): QueryAnswer {
    const [answer] = this.#answerSome([query], NO_LIMITS);
    assert(answer !== undefined, "a query without a time limit has an answer");
    return answer();
  }

  #answerSome(
    pending: readonly PendingQuery[],
    limits: QueryLimits,
  ): readonly (() => QueryAnswer)[] {
    const mode = this.#mode;
    const opened: (readonly [Follower, ReadRanges] | null)[] = [];
    const runs: QueryRun[] = [];
    return this.#read((view) => {
      const open = (one: PendingQuery): QueryRun => {
        const query: Query | undefined = "request" in one ? one : this.#followed.get(one);
        assert(query !== undefined, "a live query is run by the machine that has created it");
        const { request, caller, follower } = query;
        const live = follower === undefined ? null : ([follower, new ReadRanges()] as const);
        opened.push(live);
        const call = { request, caller, mode, view, reads: live?.[1] ?? null };
        const run = new QueryRun(call, this.#ofQueries);
        runs.push(run);
        return run;
      };
      const index = view.appliedIndex;
      return this.#timed.runSome(pending, { open, limits }).map((resultOf, at) => () => {
        const result = runs[at]?.reported(resultOf) ?? resultOf();
        const live = opened[at];
        if (live) {
          this.#live.ran(...live);
        }
        return { index, result };
      });
    });
  }

  /** The row of the version has the lowest key, and a snapshot of the first version lacks it. */
  #checkReceived({ key, value }: KeyValue, chunk: number, isFirst: boolean): void {
    if (!isOwnKey(key)) {
      throw corruptSnapshot(chunk, "it contains a row of another state machine");
    }
    if (isFirst) {
      const row = Buffer.compare(key, VERSION_KEY) === 0 ? value : null;
      neededRelease(this.#rules, readVersion({ get: () => row }));
    }
  }

  #read<T>(read: (view: ReturnType<StateStore["view"]>) => T): T {
    const view = this.#store.view();
    try {
      return read(view);
    } finally {
      view.close();
    }
  }
}

interface Query extends QueryOrigin {
  readonly request: Uint8Array;
  readonly follower?: Follower;
}

/**
 * Throws if the store holds the rows of another kind of state machine, which would otherwise be
 * lost silently.
 */
function checkOwner(view: KeyValueView): void {
  const [first] = view.scan({ start: new Uint8Array(0), end: null, limit: 1 });
  const [last] = view.scan({ start: new Uint8Array(0), end: null, limit: 1, reverse: true });
  if ([first, last].some((row) => row !== undefined && !isOwnKey(row.key))) {
    throw new StateMachineError(
      "the volume has rows of another state machine: start it with that one, or use an empty volume",
      { code: "CORRUPT_ROW" },
    );
  }
}

/** All rows in pages, so that a state of any size is read with little memory. */
function* allRows(view: KeyValueView): Generator<readonly KeyValue[], void, void> {
  let start: Uint8Array = new Uint8Array(0);
  for (;;) {
    const page = view.scan({ start, end: null, limit: PAGE_ROWS, bytesMax: PAGE_BYTES_MAX });
    const last = page.at(-1);
    if (last === undefined) {
      return;
    }
    yield page;
    start = keyAfter(last.key);
  }
}
