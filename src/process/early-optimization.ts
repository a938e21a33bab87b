import { setFlagsFromString } from "node:v8";

/**
 * V8 fully optimizes a function after about this many calls, instead of 3,000. It counts executed
 * bytecode, so a function that skips most of its branches needs several times as many. With the
 * default, a member that serves a few calls a second would run half-optimized code for hours.
 */
const CALLS_UNTIL_OPTIMIZED = 600;
/** The first major version of Node.js on which the flag below has been measured. */
const HAS_FLAG = 24;

/** Makes V8 optimize the code that serves requests sooner, for the rest of this process. */
export function optimizeEarly(): void {
  if (Number.parseInt(process.versions.node, 10) >= HAS_FLAG) {
    setFlagsFromString(`--invocation-count-for-turbofan=${CALLS_UNTIL_OPTIMIZED}`);
  }
}
