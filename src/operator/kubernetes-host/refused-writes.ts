import { HostError } from "../crd/host-error.ts";

/**
 * When several writes are refused, the combined error gets whichever of their codes comes first in
 * this list. Codes that need human action come first, and transient ones last.
 */
const CODES: readonly HostError["code"][] = ["INVALID", "FORBIDDEN", "NOT_FOUND", "UNAVAILABLE"];

/**
 * Executes all writes in order, even if the API server refuses some: an unreachable webhook for
 * Services must not stop the repair of pods.
 *
 * @throws HostError with all refusals. A conflict is thrown at once, because then the remaining
 * writes are based on an outdated read of the cluster.
 */
export async function writeAll(writes: readonly (() => Promise<void>)[]): Promise<void> {
  const refused: HostError[] = [];
  for (const write of writes) {
    try {
      await write();
    } catch (error) {
      if (!(error instanceof HostError) || error.code === "CONFLICT") {
        throw error;
      }
      refused.push(error);
    }
  }
  const [worst] = refused.toSorted(
    (one, other) => CODES.indexOf(one.code) - CODES.indexOf(other.code),
  );
  if (worst !== undefined) {
    throw refused.length === 1
      ? worst
      : new HostError(refused.map(({ message }) => message).join("; "), worst.detail, {
          cause: worst,
          budgetTooLoose: refused.some(({ budgetTooLoose }) => budgetTooLoose),
        });
  }
}
