import { mvccpb } from "../../gen/proto.js";
import { compareBytes } from "../../state-machine/bytes.ts";
import { toKeyValue } from "../kv/range-response.ts";
import type { LeaseQueue, QueueCall } from "./lease-queue.ts";
import type { QueueReader } from "./queue-reader.ts";

type Observer = Pick<QueueCall, "signal" | "party"> & { readonly name: Uint8Array };

interface ObservedValuesDependencies {
  readonly queue: Pick<LeaseQueue, "untilPut" | "nextValue">;
  readonly reader: Pick<QueueReader, "first" | "check">;
}

type Leader =
  | { readonly kind: "unknown" }
  | { readonly kind: "none" }
  | { readonly kind: "known"; readonly key: Uint8Array };

/** An observer's position among the values that the leaders of an election proclaim. */
export class ObservedValues {
  readonly #observer: Observer;
  readonly #dependencies: ObservedValuesDependencies;
  #leader: Leader = { kind: "unknown" };
  #revision = 0;
  #taken: Pick<mvccpb.KeyValue, "key" | "modRevision"> | null = null;

  constructor(observer: Observer, dependencies: ObservedValuesDependencies) {
    this.#observer = observer;
    this.#dependencies = dependencies;
  }

  /**
   * Waits for the next value, or returns null if it must be called again. After it has returned a
   * value that is not taken, the next call does not wait for a change.
   */
  async peek(): Promise<mvccpb.KeyValue | null> {
    const kv = await this.#read();
    // If a compaction interrupts the watch for the leader's next value, the leader's key is read
    // afresh, which may return the value that was already taken.
    const taken = this.#taken;
    if (
      kv !== null &&
      kv.modRevision === taken?.modRevision &&
      compareBytes(kv.key, taken.key) === 0
    ) {
      this.take(kv);
      return null;
    }
    return kv;
  }

  /** Moves past the value that `peek` has returned, and returns the revision of its read. */
  take({ key, modRevision }: mvccpb.KeyValue): number {
    // The key is copied, because it may share its memory with the value.
    this.#taken = { key: Uint8Array.from(key), modRevision };
    this.#leader = { kind: "known", key: this.#taken.key };
    this.#revision = Math.max(this.#revision, modRevision);
    return this.#revision;
  }

  async #read(): Promise<mvccpb.KeyValue | null> {
    const { queue, reader } = this.#dependencies;
    const leader = this.#leader;
    if (leader.kind === "unknown") {
      const { record, revision } = await reader.first();
      this.#revision = revision;
      this.#leader = record === null ? { kind: "none" } : leader;
      return record && new mvccpb.KeyValue(toKeyValue(record));
    }
    const { name, ...watcher } = this.#observer;
    // The check also ends the wait after a restore, which may put another key ahead of the leader.
    const since = { ...watcher, revision: this.#revision, check: () => reader.check() };
    const kv = await (leader.kind === "none"
      ? queue.untilPut(name, since)
      : queue.nextValue(leader.key, since));
    this.#leader = kv === null ? { kind: "unknown" } : leader;
    return kv;
  }
}
