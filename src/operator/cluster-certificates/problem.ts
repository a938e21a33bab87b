import { HostError } from "../crd/host-error.ts";

/** Says why one input of a cluster's certificates cannot be used. */
export interface Problem {
  readonly kind: "problem";
  readonly problem: string;
}

/** Turns a refusal by the host into a problem, so that the other inputs are still looked after. */
export async function orProblem<T>(reading: Promise<T>, signal: AbortSignal): Promise<T | Problem> {
  try {
    return await reading;
  } catch (error) {
    signal.throwIfAborted();
    if (error instanceof HostError) {
      return { kind: "problem", problem: error.message };
    }
    throw error;
  }
}

export function missingSecret(name: string): HostError {
  return new HostError(`the Secret ${name} is missing`, { code: "NOT_FOUND", what: name });
}
