import { pathToFileURL } from "node:url";
import { loadAfresh } from "../../state-machine/rows/fresh-module.ts";
import type { StampedRowRules } from "../../state-machine/rows/types.ts";
import { pause } from "../../utils/pause.ts";
import { errorText } from "../../utils/thrown.ts";

/** A server that cannot listen says so within this time, once it has looked its host up. */
const SETTLE_MS = 2;
const SETTLE_STEPS_MAX = 1000;

export interface TrialCopy {
  /** This is missing if the module can be loaded only once. */
  readonly rules?: StampedRowRules;
  readonly warning?: string;
}

/** A member imports its module several times while it starts. */
const copies = new Map<string, Promise<TrialCopy>>();

/**
 * A trial run can be cut off anywhere, for example while a regular expression has a `lastIndex`. It
 * gets the module's variables to itself, so that real commands find them as on every other member.
 * A module need not survive a second import, because it may register a metric or open a port.
 */
export function copyForTrials(path: string): Promise<TrialCopy> {
  const copy = copies.get(path) ?? load(path);
  copies.set(path, copy);
  return copy;
}

async function load(path: string): Promise<TrialCopy> {
  const uncaught: unknown[] = [];
  // An error such as EADDRINUSE comes as an event, which would end the process.
  process.setUncaughtExceptionCaptureCallback((error) => uncaught.push(error));
  try {
    const rules = await loadAfresh(pathToFileURL(path)).finally(untilSettled);
    return uncaught.length === 0
      ? { rules }
      : {
          rules,
          warning: `the state machine was imported a second time for its trial runs, and an error of that copy is ignored: ${errorText(uncaught[0])}`,
        };
  } catch (error) {
    return {
      warning: `trial runs share the state machine's variables with real commands, because it cannot be imported a second time: ${errorText(error)}`,
    };
  } finally {
    process.setUncaughtExceptionCaptureCallback(null);
  }
}

async function untilSettled(): Promise<void> {
  for (let step = 0; step < SETTLE_STEPS_MAX; step += 1) {
    await pause(SETTLE_MS, null);
    if (!process.getActiveResourcesInfo().includes("GetAddrInfoReqWrap")) {
      return;
    }
  }
}
