import { type CallChecks, checkKey } from "../rows/checks.ts";

/** A slash in a name could give the rows or timers of two kinds the same key. */
export function checkName(kind: "table" | "timer", name: unknown): void {
  if (typeof name !== "string" || !/^[^/]+$/.test(name)) {
    throw new TypeError(
      `the name of a ${kind} must be a string without a slash, found ${JSON.stringify(name)}`,
    );
  }
}

/** The key in a table and the id of a timer may also be a number, which stands for its text. */
export function checkId(id: unknown, checks: CallChecks | undefined): void {
  if (typeof id !== "string" && !Number.isFinite(id)) {
    checkKey(id, checks);
  }
}
