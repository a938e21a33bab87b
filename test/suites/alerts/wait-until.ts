import { setTimeout as pause } from "node:timers/promises";
import { WAIT_MAX_MS } from "../../support/patience.ts";

const LOOK_EVERY_MS = 250;

/** @throws Error if the condition never comes; `state` adds what was seen last. */
export async function waitUntil(
  what: string,
  condition: () => Promise<boolean>,
  state: () => string = () => "",
): Promise<void> {
  const endMs = performance.now() + WAIT_MAX_MS;
  while (!(await condition())) {
    if (performance.now() > endMs) {
      throw new Error(`still not so: ${what}${state()}`);
    }
    await pause(LOOK_EVERY_MS);
  }
}
