import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";

/** Before this version, Node.js takes any options of `gc` to ask for a minor collection. */
const HAS_OPTIONS = 22;

let collect: ((options?: object) => void) | null = null;

/**
 * Runs a full garbage collection. With `returnsMemory`, V8 also shrinks its young generation and
 * gives its unused pages back to the operating system, which takes several times as long.
 */
export function collectGarbage({ returnsMemory = false } = {}): void {
  if (collect === null) {
    setFlagsFromString("--expose-gc");
    collect = runInNewContext("gc");
  }
  if (returnsMemory && Number.parseInt(process.versions.node, 10) >= HAS_OPTIONS) {
    collect?.({ type: "major", execution: "sync", flavor: "last-resort" });
  } else {
    collect?.();
  }
}
