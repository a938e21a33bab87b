import { Buffer } from "node:buffer";
import type { LogIndex, Message } from "../../../../src/raft/index.ts";
import type { Life } from "../node.ts";
import type { World } from "../world.ts";
import type { Check } from "./check.ts";
import type { Ledger } from "./ledger.ts";

interface Questions {
  /** Numbers the contexts of a life's heartbeats and read requests as they are first sent. */
  readonly numbers: Map<string, number>;
  newestAnswered: number;
}

/**
 * A history shows a stale read only if the read's key has changed meanwhile. These checks need no
 * such luck.
 * - `read-index-current`: a read's index includes all that was committed when the read began.
 * - `read-asked-afterwards`: another member has answered a question that was sent after then.
 */
export class ReadFreshness implements Check {
  readonly #world: World;
  readonly #ledger: Ledger;
  readonly #questions = new WeakMap<Life, Questions>();
  readonly #reads = new WeakMap<object, { committed: LogIndex; asked: number | null }>();

  constructor(dependencies: { readonly world: World; readonly ledger: Ledger }) {
    this.#world = dependencies.world;
    this.#ledger = dependencies.ledger;
  }

  sending(life: Life, message: Message): void {
    if (message.type === "heartbeat" || message.type === "readIndex") {
      const { numbers } = this.#questionsOf(life);
      const name = nameOf(message.context);
      numbers.set(name, numbers.get(name) ?? numbers.size + 1);
    }
  }

  receiving(life: Life, message: Message): void {
    if (message.type === "heartbeatResponse" || message.type === "readIndexResponse") {
      const questions = this.#questionsOf(life);
      const number = questions.numbers.get(nameOf(message.context)) ?? 0;
      questions.newestAnswered = Math.max(questions.newestAnswered, number);
    }
  }

  reading(life: Life, read: object): void {
    const asked = hasOneVoter(life) ? null : this.#questionsOf(life).numbers.size;
    this.#reads.set(read, { committed: this.#ledger.lastIndex, asked });
  }

  hasRead(life: Life, read: object, index: LogIndex): void {
    const { committed = 0, asked = null } = this.#reads.get(read) ?? {};
    if (index < committed) {
      const sentence = `node ${life.nodeId} has read at index ${index}, but ${committed} was committed before`;
      this.#world.violate("read-index-current", sentence);
    }
    if (asked !== null && this.#questionsOf(life).newestAnswered <= asked && !hasOneVoter(life)) {
      const sentence = `node ${life.nodeId} has read on the word of responses to earlier questions`;
      this.#world.violate("read-asked-afterwards", sentence);
    }
  }

  #questionsOf(life: Life): Questions {
    const questions = this.#questions.get(life) ?? {
      numbers: new Map(),
      newestAnswered: 0,
    };
    this.#questions.set(life, questions);
    return questions;
  }
}

function hasOneVoter(life: Life): boolean {
  return life.storage.initialState().confState.voters.length <= 1;
}

function nameOf(context: Uint8Array): string {
  return Buffer.from(context).toString("latin1");
}
