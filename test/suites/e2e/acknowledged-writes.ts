import { setTimeout as sleep } from "node:timers/promises";
import type { SecretClient } from "../../support/secret-client.ts";
import { waitFor } from "./kubernetes.ts";
import { check } from "./scenario.ts";

const PAUSE_MS = 20;

/** Writes new names one after another, and remembers those whose write was acknowledged. */
export class AcknowledgedWrites implements AsyncDisposable {
  readonly #names: string[] = [];
  readonly #ended: Promise<readonly PromiseSettledResult<void>[]>;
  #failed = 0;
  #longestPauseMs = 0;
  #isStopped = false;

  /** `write` returns whether the store has acknowledged the write. */
  constructor(write: (name: string) => Promise<boolean>) {
    this.#ended = Promise.allSettled([this.#run(write)]);
  }

  /** Waits until twenty more writes have been acknowledged. */
  async continued(): Promise<void> {
    const wanted = this.#names.length + 20;
    await waitFor(
      "more acknowledged writes",
      180_000,
      async () => this.#names.length >= wanted || null,
    );
  }

  /** Stops writing, checks that `read` finds every acknowledged name, and prints the figures. */
  async verify(read: () => Promise<readonly string[]>): Promise<void> {
    await this[Symbol.asyncDispose]();
    const [result] = await this.#ended;
    if (result?.status === "rejected") {
      throw result.reason;
    }
    const found = new Set(await read());
    const lost = this.#names.filter((name) => !found.has(name));
    check(lost.length === 0, `acknowledged writes are lost: ${lost.join(", ")}`);
    console.log(
      `             ${this.#names.length} writes acknowledged, none lost, ${this.#failed} failed; the longest pause was ${Math.round(this.#longestPauseMs)} ms`,
    );
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#isStopped = true;
    await this.#ended;
  }

  async #run(write: (name: string) => Promise<boolean>): Promise<void> {
    let lastMs = performance.now();
    for (let number = 0; !this.#isStopped; number += 1) {
      const name = `load-${number}`;
      if (await write(name)) {
        this.#names.push(name);
        this.#longestPauseMs = Math.max(this.#longestPauseMs, performance.now() - lastMs);
        lastMs = performance.now();
      } else {
        this.#failed += 1;
      }
      await sleep(PAUSE_MS);
    }
  }
}

/**
 * Writes each name to the source and to the target of a mirror. It fails if the source accepts a
 * write after the target has accepted one.
 */
export function writeToBoth(source: SecretClient, target: SecretClient): AcknowledgedWrites {
  let hasMoved = false;
  return new AcknowledgedWrites(async (name) => {
    const isInTarget = (await target.put(name)) === "OK";
    hasMoved ||= isInTarget;
    const isInSource = (await source.put(name)) === "OK";
    check(!(hasMoved && isInSource), `the source accepted ${name} after the target had opened`);
    return isInTarget || isInSource;
  });
}
