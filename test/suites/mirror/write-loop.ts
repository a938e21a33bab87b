import { setTimeout as sleep } from "node:timers/promises";
import { poll } from "../../support/poll.ts";
import type { Scene } from "./scene.ts";

const PAUSE_MS = 25;

export interface Acknowledged {
  readonly key: string;
  readonly sentMs: number;
  readonly atMs: number;
}

/** Writes one new key after the other, and records which writes were acknowledged and when. */
export class WriteLoop {
  readonly acknowledged: Acknowledged[] = [];
  failures = 0;
  readonly #running: Promise<void>;
  #isStopped = false;

  /** `write` returns false if the write has failed or its outcome is unknown. */
  constructor(scene: Scene, prefix: string, write: (key: string) => Promise<boolean>) {
    this.#running = this.#run(prefix, write);
    scene.defer(() => this.stop());
  }

  async untilMore(count = 20): Promise<void> {
    const wanted = this.acknowledged.length + count;
    await poll("writes are acknowledged", () => this.acknowledged.length >= wanted);
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    await this.#running;
  }

  async #run(prefix: string, write: (key: string) => Promise<boolean>): Promise<void> {
    for (let number = 0; !this.#isStopped; number += 1) {
      const [key, sentMs] = [`${prefix}-${number}`, Date.now()];
      if (await write(key)) {
        this.acknowledged.push({ key, sentMs, atMs: Date.now() });
      } else {
        this.failures += 1;
      }
      await sleep(PAUSE_MS);
    }
  }
}

/** Describes the longest time in which no write at all was acknowledged. */
export function pauseText(writes: readonly Pick<Acknowledged, "atMs">[]): string {
  const times = writes.map(({ atMs }) => atMs).toSorted((a, b) => a - b);
  const longest = times.reduce(
    (most, time, at) => Math.max(most, time - (times[at - 1] ?? time)),
    0,
  );
  return `longest pause of writes: ${longest} ms (${times.length} writes)`;
}
