import { hashModule } from "../../utils/module-hash.ts";
import { errorCode } from "../../utils/thrown.ts";
import type { LocalState, StartedModule } from "./local-store.ts";

/** Describes the module that a node gets if it starts now, or undefined for the key-value store. */
export async function moduleToStart(state: LocalState): Promise<StartedModule | undefined> {
  const { stateMachine: path, rollout } = state;
  return path === undefined
    ? undefined
    : { path, hash: await hashIfReadable(path), rollout: rollout?.number ?? 0 };
}

/** Returns null if the module cannot be read. Whatever then imports it explains why. */
export async function hashIfReadable(path: string): Promise<string | null> {
  try {
    return await hashModule(path);
  } catch (error) {
    if (errorCode(error) === undefined) {
      throw error;
    }
    return null;
  }
}

/**
 * Returns true if a node must restart to get the module that `local up` has last asked for. A node
 * that has started since then never must, because it would only load the same files again, even if
 * they have been edited meanwhile.
 */
export function runsOldModule(
  { stateMachine, rollout }: LocalState,
  started: StartedModule | undefined,
): boolean {
  return (
    rollout !== undefined &&
    started?.rollout !== rollout.number &&
    (started?.path !== stateMachine || started?.hash !== rollout.hash)
  );
}

/** Returns the state in which all nodes that run other code are restarted with this module. */
export function withModule(
  state: LocalState,
  { path, hash }: Pick<StartedModule, "path" | "hash">,
): LocalState {
  const number = (state.rollout?.number ?? 0) + 1;
  return { ...state, stateMachine: path, rollout: { number, hash } };
}

/** Returns true while a node has not been restarted for the last module. */
export function isRollingOutModule(state: LocalState): boolean {
  return state.pods.some(({ module }) => runsOldModule(state, module));
}
