import { Buffer } from "node:buffer";
import type { LogIndex } from "../../raft/types.ts";
import { assertNever } from "../../utils/assert.ts";
import type { KeyValue, KeyValueView } from "../../model/key-value.ts";
import type { Logger } from "../../utils/logger.ts";
import { asBuffer } from "../bytes.ts";
import { corruptSnapshot, StateMachineError } from "../errors.ts";
import { HeldChunks } from "../held-chunks.ts";
import { type ChunkFormat, rowChunks, stageRowChunks } from "../row-chunks.ts";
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
import { DraftRows } from "./draft-rows.ts";
import { decodeJson, encodeJson } from "./json.ts";
import {
  checkVersion,
  encodeVersion,
  isOwnKey,
  keyAfter,
  readVersion,
  RULES_VERSION_FIRST,
  VERSION_KEY,
} from "./row-layout.ts";
import { explainFailure } from "./row-refusal.ts";
import type { RowRules } from "./types.ts";
import { MIB } from "../../utils/byte-units.ts";

/** A batch of commands ends once their writes together reach this size. */
const BATCH_BYTES_MAX: number = 8 * MIB;
/**
 * The most bytes that one command may write. It is not configurable, because all members must
 * refuse the same commands.
 */
const COMMAND_BYTES_MAX: number = 64 * MIB;
const PAGE_ROWS = 256;
const PAGE_BYTES_MAX: number = MIB;
const FORMAT: ChunkFormat = { mark: "row", version: 1, owner: "state machine's rows" };
/** The size of the largest row that a command can write, including its key. */
const ROW_BYTES_MAX: number = COMMAND_BYTES_MAX + 64;
/**
 * The prefix of the command that switches the cluster to another version of the user's state
 * machine code. It is not valid JSON, so no application command can look like it.
 */
const SWITCH_MARK: Buffer = Buffer.from("\0rules ");
const NOT_JSON: ProposalRefusal = {
  code: "INVALID_ARGUMENT",
  message: "a command must be JSON with at most 100 levels",
};
const TOO_LARGE: ProposalRefusal = {
  code: "RESOURCE_EXHAUSTED",
  message: `a command may write at most ${COMMAND_BYTES_MAX} bytes`,
};

/**
 * Builds a state machine from the user's `apply` and `query` functions, which read and write rows.
 * Use the result as the `createStateMachine` export of a state machine module.
 */
export function rowStateMachine(
  rules: RowRules,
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
  readonly rulesVersions: RulesVersions;
  readonly #rules: RowRules;
  readonly #known: number;
  readonly #store: StateStore;
  readonly #logger: Logger | null;
  #appliedIndex: LogIndex;
  /**
   * The version of the user's state machine code that this member, as the leader, last proposed
   * switching to, having found that all members know it; 0 if none. A proposal to switch to any
   * other version is refused.
   */
  #offered = 0;

  constructor(
    { rules, version }: { readonly rules: RowRules; readonly version: number },
    { store, logger }: { readonly store: StateStore; readonly logger?: Logger },
  ) {
    this.#rules = rules;
    this.#known = version;
    this.#store = store;
    this.#logger = logger ?? null;
    this.#appliedIndex = this.#read((view) => {
      checkOwner(view);
      checkVersion(readVersion(view), version);
      return view.appliedIndex;
    });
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
    const next = decodeSwitch(data);
    const isAllowed = next === null ? decodeJson(data) !== null : next === this.#offered;
    return isAllowed ? null : NOT_JSON;
  }

  freesSpace(data: Uint8Array): boolean {
    const command = decodeJson(data);
    return command !== null && this.#rules.freesSpace?.(command.value) === true;
  }

  async apply(commands: readonly Command[], batch: StateBatch): Promise<readonly CommandResult[]> {
    const results: CommandResult[] = [];
    const rows = new DraftRows(
      { commandBytesMax: COMMAND_BYTES_MAX },
      { view: this.#store.view() },
    );
    try {
      for (const command of commands) {
        results.push(this.#applyOne(command, rows));
        if (rows.bytes >= BATCH_BYTES_MAX) {
          break;
        }
      }
      rows.writeTo(batch);
    } finally {
      rows.close();
    }
    return results;
  }

  applied(index: LogIndex): void {
    this.#appliedIndex = index;
  }

  appliedIndex(): LogIndex {
    return this.#appliedIndex;
  }

  async query(
    request: Uint8Array,
    { signal }: { readonly signal: AbortSignal },
  ): Promise<Uint8Array> {
    signal.throwIfAborted();
    const decoded = request.length === 0 ? { value: null } : decodeJson(request);
    if (decoded === null) {
      throw rejected({ code: "INVALID_ARGUMENT", message: "a query must be JSON, or empty" });
    }
    const rows = new DraftRows({ commandBytesMax: 0 }, { view: this.#store.view() });
    try {
      const answer = this.#rules.query(decoded.value, {
        get: (key) => rows.get(key),
        entries: (bounds) => rows.entries(bounds),
      });
      return encodeJson(answer);
    } catch (error) {
      throw rows.failure === null ? rejected(this.#refusalOf(error)) : error;
    } finally {
      rows.close();
    }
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
  }

  async close(): Promise<void> {}

  #applyOne({ data, index }: Command, rows: DraftRows): CommandResult {
    rows.beginCommand();
    const next = decodeSwitch(data);
    if (next !== null) {
      return this.#switch(next, rows);
    }
    const command = decodeJson(data);
    if (command === null) {
      return { kind: "rejected", ...NOT_JSON };
    }
    let result: CommandResult;
    try {
      const version = readVersion({ get: (key) => rows.getRaw(key) });
      const answer = this.#rules.apply(command.value, rows, { index, version });
      result = { kind: "applied", result: encodeJson(answer) };
    } catch (error) {
      result = { kind: "rejected", ...this.#refusalOf(error) };
    }
    const { failure } = rows;
    if (failure?.kind === "store") {
      throw failure.error;
    }
    if (failure?.kind === "tooLarge") {
      result = { kind: "rejected", ...TOO_LARGE };
    }
    if (result.kind === "rejected") {
      rows.undoCommand();
    }
    return result;
  }

  /**
   * Converts an error that the user's state machine code has thrown into a refusal of the command
   * or query.
   *
   * @throws The error itself if this member must stop.
   */
  #refusalOf(error: unknown): ProposalRefusal {
    const failure = explainFailure(error);
    switch (failure.kind) {
      case "refused":
        return failure.refusal;
      case "unexpected":
        this.#logger?.warn("the state machine failed", { err: error });
        return failure.refusal;
      case "outOfResources":
        throw error;
      default:
        return assertNever(failure);
    }
  }

  #switch(next: number, rows: DraftRows): CommandResult {
    checkVersion(next, this.#known);
    if (next > readVersion({ get: (key) => rows.getRaw(key) })) {
      rows.putRaw(VERSION_KEY, encodeVersion(next));
    }
    return { kind: "applied", result: encodeVersion(next) };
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

function encodeSwitch(version: number): Buffer {
  return Buffer.concat([SWITCH_MARK, encodeVersion(version)]);
}

/**
 * Returns the version in a command that switches the cluster to another version of the user's state
 * machine code; null for any other command.
 */
function decodeSwitch(data: Uint8Array): number | null {
  const text = data[0] === SWITCH_MARK[0] ? asBuffer(data).toString("latin1") : "";
  const digits = /^\0rules ([1-9]\d{0,8})$/.exec(text)?.[1];
  return digits === undefined ? null : Number(digits);
}
