import { readFile, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { initialClusterState } from "../../src/core/members/initial-cluster-state.ts";
import { decodeKvResult, encodeKvCommand } from "../../src/state-machine/kv/commands/command.ts";
import { KvStateMachine } from "../../src/state-machine/kv/kv-state-machine.ts";
import type { KvCommand, KvResult } from "../../src/state-machine/kv/commands/operations.ts";
import type { Command, CommandResult, SnapshotOptions } from "../../src/state-machine/types.ts";
import { DEFAULT_ROCKSDB_STORAGE_OPTIONS } from "../../src/storage/rocksdb-options.ts";
import { RocksDbStorage } from "../../src/storage/rocksdb-storage.ts";
import {
  FORMAT_VERSION_FIRST,
  FORMAT_VERSION_VALUE_FILES,
} from "../../src/model/format-versions.ts";
import type { KeyValueView, KeyValueWrite } from "../../src/model/key-value.ts";
import { fileSizes } from "./file-sizes.ts";
import { createTempFolder } from "./temp-folder.ts";

/** Applies as many of the commands as the machine takes in one batch. */
export async function applyBatch(
  commands: readonly Command[],
  { machine, storage }: { readonly machine: KvStateMachine; readonly storage: RocksDbStorage },
): Promise<readonly CommandResult[]> {
  const stateWrites: KeyValueWrite[] = [];
  const results = await machine.apply(commands, {
    write: (write) => void stateWrites.push(write),
  });
  const appliedIndex = storage.appliedIndex() + results.length;
  await storage.apply({
    appliedIndex,
    appliedTerm: 1,
    stateWrites,
    confState: null,
    memberBook: null,
  });
  machine.applied(appliedIndex);
  return results;
}

/** The key-value machine on a RocksDB of its own, driven as a node does. */
export class StoredKv {
  readonly machine: KvStateMachine;
  readonly #folder: string;
  readonly #storage: RocksDbStorage;
  #index: number;

  private constructor(folder: string, storage: RocksDbStorage, isNewest: boolean) {
    this.#folder = folder;
    this.#storage = storage;
    this.#index = storage.appliedIndex();
    this.machine = new KvStateMachine(
      { mayStoreOnce: () => isNewest },
      { store: { view: () => storage.stateView(), readRows: (keys) => storage.readRows(keys) } },
    );
  }

  /** `isNewest`: with the formats of a new cluster, not those of the first release. */
  static async create({ isNewest = false }: { isNewest?: boolean } = {}): Promise<StoredKv> {
    const folder = await createTempFolder("stored-kv-");
    const storage = await RocksDbStorage.open({
      ...DEFAULT_ROCKSDB_STORAGE_OPTIONS,
      path: join(folder, "data"),
      hasValueFiles: isNewest,
    });
    const { storeId } = storage.identity();
    const { metadata, memberBook } = initialClusterState({ nodeId: 1, address: "h:1", storeId });
    const formats = isNewest ? { formatVersion: FORMAT_VERSION_VALUE_FILES } : {};
    await storage.assign({
      clusterId: "c1",
      nodeId: 1,
      initial: { metadata, memberBook: { ...memberBook, ...formats } },
    });
    return new StoredKv(folder, storage, isNewest);
  }

  /** As one batch where the machine takes them so. */
  async apply(...commands: readonly KvCommand[]): Promise<readonly CommandResult[]> {
    return await this.applyBytes(...commands.map(encodeKvCommand));
  }

  /** The same for commands as they are proposed, with their caller. */
  async applyBytes(...commands: readonly Uint8Array[]): Promise<readonly CommandResult[]> {
    const results: CommandResult[] = [];
    let rest = commands.map((data, at) => ({ index: this.#index + at + 1, term: 1, data }));
    await this.#storage.writeBatch({
      entries: rest.map((entry) => ({ ...entry, type: "normal", context: new Uint8Array() })),
      hardState: null,
      snapshot: null,
      commitIndex: this.#index + rest.length,
      mustSync: false,
    });
    while (rest.length > 0) {
      const taken = await applyBatch(rest, { machine: this.machine, storage: this.#storage });
      this.#index += taken.length;
      results.push(...taken);
      rest = rest.slice(taken.length);
    }
    return results;
  }

  /** One command that must be applied. */
  async done(command: KvCommand): Promise<KvResult> {
    const [result] = await this.apply(command);
    if (result?.kind !== "applied") {
      throw new Error(`rejected: ${result?.message}`);
    }
    return decodeKvResult(result.result);
  }

  /** The stored rows as they are now. The caller must close the view. */
  view(): KeyValueView & { readonly appliedIndex: number } {
    return this.#storage.stateView();
  }

  /** Removes all that the last compaction has left behind. */
  async sweep(): Promise<void> {
    while (!this.machine.compaction().isSwept) {
      await this.done({ type: "sweep" });
    }
  }

  /** Replaces the state by that of `sender`, as a snapshot from the leader does. */
  async install(sender: StoredKv, reader?: SnapshotOptions["reader"]): Promise<void> {
    const { signal } = new AbortController();
    const { formatVersion = FORMAT_VERSION_FIRST } = this.#storage.memberBook();
    const stage = await this.#storage.stage({ formatVersion });
    const chunks = sender.machine.createSnapshot({
      chunkBytesMax: 1 << 20,
      signal,
      ...(reader === undefined ? {} : { reader }),
    });
    await this.machine.applySnapshot(chunks, { ...stage, formatVersion });
    const { confState } = this.#storage.initialState();
    this.#index = sender.#index;
    await this.#storage.writeBatch({
      entries: [],
      hardState: null,
      snapshot: {
        metadata: { confState, index: this.#index, term: 1 },
        memberBook: this.#storage.memberBook(),
        generation: stage.generation,
      },
      commitIndex: null,
      mustSync: true,
    });
    this.machine.installed(this.#index);
  }

  /** The sizes of the value files on disk, by their names. */
  valueFiles(): ReadonlyMap<string, number> {
    return fileSizes(join(this.#folder, "data"), /\.values$/);
  }

  /** Flips a bit in the copy of this large value that a value file has. */
  async damage(value: Uint8Array): Promise<void> {
    for (const name of this.valueFiles().keys()) {
      const file = join(this.#folder, "data", name);
      const bytes = await readFile(file);
      const at = bytes.indexOf(value);
      if (at >= 0) {
        bytes.writeUInt8(bytes.readUInt8(at) ^ 1, at);
        await writeFile(file, bytes, { flag: "r+" });
        return;
      }
    }
    throw new Error("no value file has the value that is to be damaged");
  }

  /** Frees some space, as a node does in each turn. */
  async reclaim(): Promise<void> {
    await this.#storage.reclaim();
  }

  async close(): Promise<void> {
    await this.machine.close();
    await this.#storage.close();
    await rm(this.#folder, { recursive: true, force: true });
  }
}
