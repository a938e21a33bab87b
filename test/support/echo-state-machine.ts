import type {
  Command,
  CommandResult,
  ProposalRefusal,
  StateBatch,
  StateMachine,
  StateStage,
} from "../../src/state-machine/types.ts";
import type { LogIndex } from "../../src/raft/types.ts";
import type { KeyValueView } from "../../src/model/key-value.ts";

/**
 * Returns each command's own bytes as its result, and writes one row for it: key = index, value =
 * data. Each chunk of its snapshots is one row.
 */
export class EchoStateMachine implements StateMachine {
  /** All commands applied so far, in order, over all batches. */
  readonly commands: Command[] = [];
  batchCount = 0;
  /** The number of commands after which it stops early. */
  batchCommandsMax: number = Number.POSITIVE_INFINITY;
  /** The indexes passed to `applied`, in order. */
  readonly appliedIndexes: LogIndex[] = [];
  /** Called before each batch; may wait, or throw. */
  beforeApply: (commands: readonly Command[]) => Promise<void> | void = () => undefined;
  /** Lets time pass after each command. With it, a batch ends once its time is up. */
  work: ((command: string) => Promise<void> | void) | null = null;
  /** The index that it reports as durable; null: the store's own. */
  durableIndex: LogIndex | null = null;
  installedIndex: LogIndex | null = null;
  /** Its response to every proposal before it is appended. */
  refusal: ProposalRefusal | null = null;
  readonly #storeAppliedIndex: () => LogIndex;
  readonly #view: (() => KeyValueView) | null;

  /** With a view of its rows it creates snapshots of them; without one they are empty. */
  constructor(storeAppliedIndex: () => LogIndex, view: (() => KeyValueView) | null = null) {
    this.#storeAppliedIndex = storeAppliedIndex;
    this.#view = view;
  }

  checkProposal(): ProposalRefusal | null {
    return this.refusal;
  }

  async apply(commands: readonly Command[], batch: StateBatch): Promise<readonly CommandResult[]> {
    await this.beforeApply(commands);
    this.batchCount += 1;
    const results: CommandResult[] = [];
    for (const command of commands.slice(0, this.batchCommandsMax)) {
      this.commands.push(command);
      const text = new TextDecoder().decode(command.data);
      if (text === "reject") {
        results.push({ kind: "rejected", code: "FAILED_PRECONDITION", message: "asked to" });
      } else {
        batch.write({ op: "put", key: indexKey(command.index), value: command.data });
        results.push({ kind: "applied", result: command.data });
      }
      if (this.work !== null) {
        await this.work(text);
        if (batch.isTimeUp?.() === true) {
          break;
        }
      }
    }
    return results;
  }

  applied(index: LogIndex): void {
    this.appliedIndexes.push(index);
    if (this.durableIndex !== null) {
      this.durableIndex = index;
    }
  }

  appliedIndex(): LogIndex {
    return this.durableIndex ?? this.#storeAppliedIndex();
  }

  query(request: Uint8Array): Promise<Uint8Array> {
    return Promise.resolve(request);
  }

  createSnapshot(): AsyncIterable<Uint8Array> {
    const view = this.#view?.() ?? null;
    const rows = view?.scan({ start: new Uint8Array(0), end: null, limit: 100_000 });
    view?.close();
    return chunksOf(rows?.map(({ key, value }) => Uint8Array.from([...key, ...value])) ?? null);
  }

  async applySnapshot(chunks: AsyncIterable<Uint8Array>, stage: StateStage): Promise<void> {
    for await (const chunk of chunks) {
      const value = chunk.length > 8 ? chunk.subarray(8) : chunk;
      await stage.write([{ op: "put", key: chunk.subarray(0, 8), value }]);
    }
  }

  installed(index: LogIndex): void {
    this.installedIndex = index;
  }

  close(): Promise<void> {
    return Promise.resolve();
  }
}

async function* chunksOf(rows: readonly Uint8Array[] | null): AsyncIterable<Uint8Array> {
  await Promise.resolve();
  yield* rows ?? [new Uint8Array(0)];
}

/** Sorts like the index. */
export function indexKey(index: LogIndex): Uint8Array {
  const key = new Uint8Array(8);
  new DataView(key.buffer).setBigUint64(0, BigInt(index));
  return key;
}
