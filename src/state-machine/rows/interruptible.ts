import { type Context, createContext, Script } from "node:vm";
import { errorCode } from "../../utils/thrown.ts";

let caller: { readonly script: Script; readonly context: Context } | null = null;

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
  caller ??= { script: new Script("call()"), context: createContext({}) };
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
