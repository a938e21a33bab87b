import { Buffer } from "node:buffer";
import type { LogIndex } from "../../raft/types.ts";
import type { KeyValue, KeyValueView, ScanRange } from "../../model/key-value.ts";
import type { Logger } from "../../utils/logger.ts";
import { asBuffer } from "../bytes.ts";
import { corruptSnapshot, StateMachineError } from "../errors.ts";
import { HeldChunks } from "../held-chunks.ts";
import { type ChunkFormat, rowChunks, stageRowChunks } from "../row-chunks.ts";
import type { LiveQuery, QueryOrigin, RowInspection, WriteDigest } from "../row-inspection.ts";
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
import { type MissingParts, missingParts } from "./command-context.ts";
import { DraftRows } from "./draft-rows.ts";
import { decodeJson, encodeJson } from "./json.ts";
import { type Ledger, readLedger } from "./ledger.ts";
import { LiveQueries } from "./live-queries.ts";
import { ReadRanges } from "./read-ranges.ts";
import { RecentDigests } from "./recent-digests.ts";
import { type BatchEffects, COMMAND_BYTES_MAX, NOT_JSON, RowBatch } from "./row-batch.ts";
import { decodeRowEntry, encodeSwitch } from "./row-entry.ts";
import {
  checkVersion,
  isOwnKey,
  keyAfter,
  keyOfRow,
  rangeOf,
  readVersion,
  RULES_VERSION_FIRST,
  VERSION_KEY,
} from "./row-layout.ts";
import { refusalOf } from "./row-refusal.ts";
import { withoutStrayPromises } from "./stray-promises.ts";
import { readTimer, TimerSchedule } from "./timer-rows.ts";
import type { ReadableRows, StampedRowRules } from "./types.ts";
import { checkReturned, ValueEncoder } from "./value-encoder.ts";
import { MIB } from "../../utils/byte-units.ts";

const PAGE_ROWS = 256;
const PAGE_BYTES_MAX: number = MIB;
const FORMAT: ChunkFormat = { mark: "row", version: 1, owner: "state machine's rows" };
/** The size of the largest row that a command can write, including its key. */
const ROW_BYTES_MAX: number = COMMAND_BYTES_MAX + 64;
const ignore = (): void => undefined;
/** Importing `SILENT_LOGGER` would load the logging library with every state machine. */
const NO_LOG: Logger = {
  debug: ignore,
  info: ignore,
  warn: ignore,
  error: ignore,
  child: () => NO_LOG,
};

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
  const { version = RULES_VERSION_FIRST } = rules;
  if (!Number.isSafeInteger(version) || version < RULES_VERSION_FIRST) {
    throw new RangeError(
      `the version of a state machine's rules must be an integer from 1, found ${String(version)}`,
    );
  }
  return (_options, dependencies) => new RowStateMachine({ rules, version }, dependencies);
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
  readonly #live = new LiveQueries();
  #appliedIndex: LogIndex;
  #ledger: Ledger | null = null;
  /** The batch that has been applied, but may not be stored yet. */
  #pending: BatchEffects | null = null;
  #failedTimers = 0;
  /**
   * The version of the user's state machine code that this member, as the leader, last proposed
   * switching to, having found that all members know it; 0 if none. A proposal to switch to any
   * other version is refused.
   */
  #offered = 0;

  constructor(
    { rules, version }: { readonly rules: StampedRowRules; readonly version: number },
    { store, logger }: { readonly store: StateStore; readonly logger?: Logger },
  ) {
    this.#rules = rules;
    this.#known = version;
    this.#store = store;
    this.#logger = logger ?? NO_LOG;
    this.#values = new ValueEncoder({ logger: this.#logger });
    this.#appliedIndex = this.#read((view) => {
      checkOwner(view);
      checkVersion(readVersion(view), version);
      return view.appliedIndex;
    });
    this.#load();
    this.rowInspection = this.#inspection();
    const isRefused = this.rowInspection.needsStamps;
    this.#missing = missingParts({ isRefused }, { logger: this.#logger });
    this.rulesVersions = {
      known: version,
      used: () => this.#read(readVersion),
      switchTo: (next) => {
        this.#offered = next;
        return encodeSwitch(next);
      },
    };
  }

  checkProposal(data: Uint8Array): ProposalRefusal | null {
    const entry = decodeRowEntry(data);
    // Anybody may ask for a timer, because only one that is due can fire.
    const isAllowed =
      entry.kind === "command" ||
      (entry.kind === "switch" && entry.version === this.#offered) ||
      (entry.kind === "timer" && this.#ledger !== null);
    return isAllowed ? null : NOT_JSON;
  }

  freesSpace(data: Uint8Array): boolean {
    const entry = decodeRowEntry(data);
    const frees = (command: unknown): boolean =>
      withoutStrayPromises(() => this.#rules.freesSpace?.(command) === true, this.#logger);
    if (entry.kind === "timer") {
      const timer = this.#read((view) => readTimer(view, entry.name));
      return timer !== null && frees(timer.command());
    }
    return entry.kind === "command" && frees(entry.command);
  }

  async apply(commands: readonly Command[], batch: StateBatch): Promise<readonly CommandResult[]> {
    const results: CommandResult[] = [];
    using rows = new RowBatch(
      { view: this.#store.view(), ledger: this.#ledger },
      {
        rules: this.#rules,
        known: this.#known,
        values: this.#values,
        missing: this.#missing,
        logger: this.#logger,
      },
    );
    for (const command of commands) {
      results.push(rows.apply(command));
      if (rows.isFull) {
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
    return this.#answer(request, options, (rows) => rows).result;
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
    try {
      await stageRowChunks(iterator, {
        format: FORMAT,
        stage,
        rowBytesMax: ROW_BYTES_MAX,
        checkRow: (row, chunk) => this.#checkReceived(row, chunk),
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
    this.#live.allChanged();
  }

  async close(): Promise<void> {}

  #load(): void {
    this.#pending = null;
    this.#ledger = this.#read(readLedger);
    this.#digests.reset(this.#latestDigest());
    this.#schedule.reset();
  }

  #latestDigest(): WriteDigest | null {
    return this.#ledger && { index: this.#ledger.digestIndex, digest: this.#ledger.digest };
  }

  #inspection(): RowInspection {
    const scan = (range: ScanRange): readonly KeyValue[] => this.#read((view) => view.scan(range));
    return {
      needsStamps: this.#rules.needsStamps === true,
      timeMs: () => this.#ledger?.timeMs ?? null,
      isEmpty: () => scan({ start: new Uint8Array(0), end: null, limit: 1 }).length === 0,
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
    };
  }

  #follow(request: Uint8Array, options: QueryOrigin & { readonly changed: () => void }): LiveQuery {
    const follower = this.#live.add(options.changed);
    return {
      run: () => {
        const reads = new ReadRanges();
        const answer = this.#answer(request, options, (rows) => reads.record(rows));
        this.#live.ran(follower, reads);
        return answer;
      },
      [Symbol.dispose]: () => this.#live.delete(follower),
    };
  }

  #answer(
    request: Uint8Array,
    { caller = null }: QueryOrigin,
    wrap: (rows: ReadableRows) => ReadableRows,
  ): { readonly index: LogIndex; readonly result: Uint8Array } {
    const decoded = request.length === 0 ? { value: null } : decodeJson(request);
    if (decoded === null) {
      throw rejected({ code: "INVALID_ARGUMENT", message: "a query must be JSON, or empty" });
    }
    const view = this.#store.view();
    const draft = new DraftRows({ commandBytesMax: 0 }, { view });
    const rows = wrap({ get: (key) => draft.get(key), entries: (bounds) => draft.entries(bounds) });
    const context = {
      caller,
      get version() {
        return readVersion({ get: (key) => draft.getRaw(key) });
      },
    };
    try {
      const result = withoutStrayPromises(() => {
        const answer = this.#rules.query(decoded.value, rows, context);
        checkReturned(answer, "query");
        return encodeJson(answer);
      }, this.#logger);
      return { index: view.appliedIndex, result };
    } catch (error) {
      throw draft.failure === null ? rejected(refusalOf(error, this.#logger)) : error;
    } finally {
      draft.close();
    }
  }

  #checkReceived({ key, value }: KeyValue, chunk: number): void {
    if (!isOwnKey(key)) {
      throw corruptSnapshot(chunk, "it contains a row of another state machine");
    }
    if (Buffer.compare(key, VERSION_KEY) === 0) {
      checkVersion(readVersion({ get: () => value }), this.#known);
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

function rejected(rejection: ProposalRefusal): StateMachineError {
  return new StateMachineError(rejection.message, {
    code: "REJECTED",
    rejection: rejection.code,
  });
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
