import { setFlagsFromString } from "node:v8";
import { type Context, createContext, Script } from "node:vm";
import { errorCode } from "../../utils/thrown.ts";

const FIRST_UNROLLING_NODE = 23;
/** A call that reads rows ends itself at its limit, so it is interrupted a little later. */
export const INTERRUPTED_AFTER = 1.1;

let caller: { readonly script: Script; readonly context: Context } | null = null;

/**
 * When V8 unrolls a short inner loop, as that of `new Array(200).fill(0)`, it drops the check for
 * interruptions from the endless loop around it. This turns unrolling off for the whole process.
 */
export function keepLoopsInterruptible(): void {
  if (Number.parseInt(process.versions.node, 10) >= FIRST_UNROLLING_NODE) {
    setFlagsFromString("--no-turboshaft-loop-unrolling");
  }
}

/**
 * Runs synchronous code, and returns false if it had to be interrupted after `timeoutMs`, where 0
 * means never. An interruption can come at any point and skips `finally` blocks, so the code must
 * not change anything that lasts. Each call starts a thread, which takes about 0.1 ms.
 */
export function runInterruptibly(call: () => void, timeoutMs: number): boolean {
  if (timeoutMs === 0) {
    call();
    return true;
  }
  if (caller === null) {
    keepLoopsInterruptible();
    caller = { script: new Script("call()"), context: createContext({}) };
  }
  const { script, context } = caller;
  context["call"] = call;
  try {
    script.runInContext(context, { timeout: Math.ceil(timeoutMs), displayErrors: false });
    return true;
  } catch (error) {
    if (errorCode(error) === "ERR_SCRIPT_EXECUTION_TIMEOUT") {
      return false;
    }
    throw error;
  } finally {
    context["call"] = null;
  }
}

/** Returns the CPU time of this thread. Before Node.js 22.19, it is that of the whole process. */
export function threadCpuMs(): number {
  const newer: NodeJS.Process & { readonly threadCpuUsage?: () => NodeJS.CpuUsage } = process;
  const { user, system } = newer.threadCpuUsage?.() ?? process.cpuUsage();
  return (user + system) / 1000;
}

/** Blocks this thread until the time limit of `runInterruptibly` interrupts it. */
export function waitForInterruption(): void {
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);
}
