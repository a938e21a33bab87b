import { isEarlyContext } from "../../../../src/core/requests/reads.ts";
import type { Message } from "../../../../src/raft/index.ts";
import type { Life } from "../node.ts";
import type { World } from "../world.ts";
import type { Check } from "./check.ts";

/**
 * `early-reads-settled`: a member takes part in an early round only in its current term, and a
 * leader begins none during a transfer or a change of membership. Breaking these rules would rarely
 * or never show in a history, so they are checked where the messages leave.
 */
export class EarlyReadRules implements Check {
  readonly #world: World;

  constructor(dependencies: { readonly world: World }) {
    this.#world = dependencies.world;
  }

  sending(life: Life, message: Message): void {
    const reason =
      "context" in message && isEarlyContext(message.context) ? whyNotSend(life, message) : null;
    if (reason !== null) {
      const sentence = `node ${life.nodeId} sends an early ${message.type}, although ${reason}`;
      this.#world.violate("early-reads-settled", sentence);
    }
  }
}

function whyNotSend(life: Life, message: Message): string | null {
  // A spare heartbeat leaves some time after its round has begun.
  const beginsRound = message.type === "heartbeat" && message.isSpare !== true;
  const status =
    beginsRound || message.type === "heartbeatResponse" ? life.parts?.node.status() : undefined;
  if (status === undefined) {
    return null;
  }
  if (!beginsRound) {
    return life.hasEarlyReads && status.term !== message.term
      ? `it is in term ${status.term}, and not ${message.term}`
      : null;
  }
  if (status.leadTransferee !== null) {
    return `it is handing over to node ${status.leadTransferee}`;
  }
  const { storage } = life;
  const [first, last] = [storage.appliedIndex() + 1, storage.lastIndex()];
  const read = first > last ? null : storage.entries(first, last + 1, Number.MAX_SAFE_INTEGER);
  const change = read?.kind === "entries" && read.entries.find(({ type }) => type !== "normal");
  return change ? `the change of membership at index ${change.index} is not applied` : null;
}
