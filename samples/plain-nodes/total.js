/** @import { Command, CommandResult, StateBatch, StateMachine } from "raftcluster" */
/** @import { StateStage, StateStore } from "raftcluster" */

const KEY = Buffer.from("total");

/**
 * Adds up numbers. Its whole state is one row in the node's store, which has the total as text.
 *
 * @implements {StateMachine}
 */
export class Total {
  #store;
  #appliedIndex;

  /** @param {StateStore} store */
  constructor(store) {
    this.#store = store;
    const view = store.view();
    this.#appliedIndex = view.appliedIndex;
    view.close();
  }

  /**
   * @param {readonly Command[]} commands
   * @param {StateBatch} batch
   * @returns {Promise<readonly CommandResult[]>}
   */
  async apply(commands, batch) {
    let total = BigInt(this.#read().toString());
    return commands.map(({ data }) => {
      const amount = Buffer.from(data).toString();
      if (!/^-?\d{1,15}$/.test(amount)) {
        const message = "a command is an integer of up to 15 digits";
        return { kind: "rejected", code: "INVALID_ARGUMENT", message };
      }
      total += BigInt(amount);
      const value = Buffer.from(String(total));
      batch.write({ op: "put", key: KEY, value });
      return { kind: "applied", result: value };
    });
  }

  async query() {
    return this.#read();
  }

  /** A snapshot must have the state of this moment, so the row is read before the first chunk. */
  createSnapshot() {
    const total = this.#read();
    return (async function* () {
      yield total;
    })();
  }

  /**
   * @param {AsyncIterable<Uint8Array>} chunks
   * @param {StateStage} stage
   */
  async applySnapshot(chunks, stage) {
    for await (const value of chunks) {
      await stage.write([{ op: "put", key: KEY, value }]);
    }
  }

  /** @param {number} index */
  applied(index) {
    this.#appliedIndex = index;
  }

  /** @param {number} index */
  installed(index) {
    this.#appliedIndex = index;
  }

  appliedIndex() {
    return this.#appliedIndex;
  }

  async close() {}

  #read() {
    const view = this.#store.view();
    try {
      return Buffer.from(view.get(KEY) ?? Buffer.from("0"));
    } finally {
      view.close();
    }
  }
}
