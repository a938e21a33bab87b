import type { Message } from "../../../../src/raft/index.ts";
import type { ApplyOperations } from "../../../../src/storage/types.ts";
import type { Life } from "../node.ts";
import type { World } from "../world.ts";
import type { Check } from "./check.ts";

/** The product's limit is three ticks of a clock that may be slow. */
const SPEAKING_TICKS_MAX = 4;

/**
 * A history would hardly ever show that one of these rules was broken, so they are checked
 * directly.
 * - `no-change-during-a-sync`: no change of membership is applied while the log is being written.
 * - `silent-in-a-long-sync`: a member whose write has lasted some ticks sends no sign of life.
 */
export class SyncRules implements Check {
  readonly #world: World;
  readonly #tickUs: number;
  readonly #writingSinceUs = new WeakMap<Life, number>();

  constructor({ tickMs }: { readonly tickMs: number }, { world }: { readonly world: World }) {
    this.#world = world;
    this.#tickUs = tickMs * 1000;
  }

  persisting(life: Life): void {
    this.#writingSinceUs.set(life, this.#world.nowUs);
  }

  persisted(life: Life): void {
    this.#writingSinceUs.delete(life);
  }

  applying(life: Life, { confState, appliedIndex }: ApplyOperations): void {
    if (confState !== null && this.#writingSinceUs.has(life)) {
      const sentence = `node ${life.nodeId} applies a change up to ${appliedIndex} during a write to its log`;
      this.#world.violate("no-change-during-a-sync", sentence);
    }
  }

  sending(life: Life, message: Message): void {
    const { nowUs } = this.#world;
    const ticks = (nowUs - (this.#writingSinceUs.get(life) ?? nowUs)) / this.#tickUs;
    // A spare heartbeat is sent by a timer, which a pause can delay.
    const isSignOfLife =
      message.type === "heartbeatResponse" ||
      (message.type === "heartbeat" && message.isSpare !== true);
    if (isSignOfLife && ticks > SPEAKING_TICKS_MAX) {
      const sentence = `node ${life.nodeId} sends a ${message.type} after ${ticks.toFixed(1)} ticks in one write`;
      this.#world.violate("silent-in-a-long-sync", sentence);
    }
  }
}
