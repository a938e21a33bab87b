import { poll } from "../../support/poll.ts";

const LOOK_EVERY_MS = 250;

/** @throws Error if the condition never comes; `state` adds what was seen last. */
export async function waitUntil(
  what: string,
  condition: () => Promise<boolean>,
  state: () => string = () => "",
): Promise<void> {
  await poll(what, condition, { everyMs: LOOK_EVERY_MS, explain: state });
}
