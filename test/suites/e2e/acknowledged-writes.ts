import { LedgerWriter, longestPauseMs } from "../../support/ledger-writer.ts";
import type { SecretClient } from "../../support/secret-client.ts";
import { check } from "./scenario.ts";

/** Writes new names one after another, and remembers those whose write was acknowledged. */
export class AcknowledgedWrites extends LedgerWriter {
  /** `write` returns whether the store has acknowledged the write. */
  constructor(write: (name: string) => Promise<boolean>) {
    super(async ({ key }) => ((await write(key)) ? "acknowledged" : "unknown"), { prefix: "load" });
  }

  /** Waits until twenty more writes have been acknowledged. */
  async continued(): Promise<void> {
    await this.untilMore(20, { waitMs: 180_000 });
  }

  /** Stops writing, checks that `read` finds every acknowledged name, and prints the figures. */
  async verify(read: () => Promise<readonly string[]>): Promise<void> {
    await this.stop();
    const found = new Set(await read());
    const lost = await this.findLost(({ key }) => found.has(key));
    check(lost.length === 0, `acknowledged writes are lost: ${lost.join(", ")}`);
    console.log(
      `             ${this.acknowledged.length} writes acknowledged, none lost, ${this.failures} failed; the longest pause was ${longestPauseMs(this.acknowledged)} ms`,
    );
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
