import { killOwnProcess } from "./kill-own-process.ts";

/**
 * A hook for crash tests, called with the name of each crash point (a place in the code where a
 * test may kill the process) that the program passes. At the point where the process is to be
 * killed, it does not return.
 */
export type CrashPointHook<Name extends string = string> = (name: Name) => void;

export const NO_CRASH_POINTS: CrashPointHook = () => undefined;

/**
 * Tells a process to kill itself, for a crash test, the `occurrence`th time (counted from 1) that
 * it passes the place in the code called `name`.
 */
export interface CrashPoint {
  readonly name: string;
  readonly occurrence: number;
}

export type CrashPointResult =
  | { readonly kind: "point"; readonly point: CrashPoint | null }
  | { readonly kind: "invalid"; readonly problem: string };

/**
 * Parses the environment variable RAFT_CRASH_AT, which names the place in the code where a crash
 * test kills the process: `point`, `point@n` for its nth pass, or nothing. `names` are the places
 * that the program has.
 */
export function parseCrashPoint(
  text: string | undefined,
  names: readonly string[],
): CrashPointResult {
  if (text === undefined || text === "") {
    return { kind: "point", point: null };
  }
  const [name = "", occurrence = "1", ...rest] = text.split("@");
  if (rest.length > 0 || !/^[1-9]\d{0,8}$/.test(occurrence)) {
    return {
      kind: "invalid",
      problem: `RAFT_CRASH_AT must be POINT or POINT@N with N from 1 to 999999999, found ${JSON.stringify(text)}`,
    };
  }
  if (!names.includes(name)) {
    return {
      kind: "invalid",
      problem: `RAFT_CRASH_AT names no crash point of this program: ${JSON.stringify(name)}; there is ${names.join(", ")}`,
    };
  }
  return { kind: "point", point: { name, occurrence: Number(occurrence) } };
}

/**
 * Returns a hook that calls `kill` when the program passes the place in the code that `point` names
 * for the nth time. In production that is SIGKILL to this process: as in a crash, nothing is
 * flushed, closed or answered.
 */
export function createCrashPointHook(
  point: CrashPoint | null,
  kill: () => void = killOwnProcess,
): CrashPointHook {
  if (point === null) {
    return NO_CRASH_POINTS;
  }
  let passed = 0;
  return (name) => {
    if (name === point.name) {
      passed += 1;
      if (passed === point.occurrence) {
        kill();
      }
    }
  };
}
