import type { Message } from "../../../../src/raft/index.ts";
import type { PersistOperations } from "../../../../src/storage/types.ts";
import type { Life } from "../node.ts";
import type { World } from "../world.ts";
import type { Check } from "./check.ts";

/**
 * `durable-before-send`: nothing of a term is sent before the term is durable, no vote before the
 * vote is, no acknowledgement before the entries are, and no request for votes before the log that
 * it describes is.
 *
 * `one-change-beyond-commit`: a stored log has at most one change of membership above the stored
 * commit index. Otherwise a restarted member could campaign in a configuration that is two changes
 * old, whose majority need not overlap with the present one.
 */
export class Durability implements Check {
  readonly #world: World;

  constructor(dependencies: { readonly world: World }) {
    this.#world = dependencies.world;
  }

  sending(life: Life, message: Message): void {
    const durable = life.volume.durable;
    if (durable === null || message.type === "requestPreVoteResponse") {
      return;
    }
    const { hardState, log } = durable.state;
    // A request for pre-votes speaks of the term that would follow.
    const term = message.type === "requestPreVote" ? message.term - 1 : message.term;
    if (term > hardState.term) {
      this.#report(life, message, `its durable term is ${hardState.term}`);
      return;
    }
    if (term < hardState.term) {
      return;
    }
    if (
      message.type === "requestVoteResponse" &&
      !message.reject &&
      hardState.vote !== message.to
    ) {
      this.#report(life, message, `its durable vote is for ${hardState.vote}`);
    }
    if (message.type === "appendResponse" && !message.reject && message.index > log.lastIndex) {
      this.#report(
        life,
        message,
        `it acknowledges index ${message.index}, its durable log ends at ${log.lastIndex}`,
      );
    }
    if (
      message.type === "requestVote" &&
      message.index > log.lastIndex &&
      life.parts?.node.status().role === "candidate"
    ) {
      this.#report(
        life,
        message,
        `it boasts of index ${message.index}, its durable log ends at ${log.lastIndex}`,
      );
    }
  }

  persisted(life: Life, { entries }: PersistOperations): void {
    const { nodeId, storage } = life;
    if (entries.every(({ type }) => type === "normal")) {
      return;
    }
    const { commit } = storage.initialState().hardState;
    const read = storage.inner.entries(commit + 1, storage.lastIndex() + 1, Infinity);
    const changes =
      read.kind === "entries" ? read.entries.filter(({ type }) => type !== "normal") : [];
    if (changes.length > 1) {
      const indexes = changes.map(({ index }) => index).join(" and ");
      const sentence = `node ${nodeId} has stored changes at ${indexes}, with the commit index ${commit}`;
      this.#world.violate("one-change-beyond-commit", sentence);
    }
  }

  #report(life: Life, message: Message, facts: string): void {
    this.#world.violate(
      "durable-before-send",
      `node ${life.nodeId} sent ${message.type} of term ${message.term} to node ${message.to}, but ${facts}`,
    );
  }
}
