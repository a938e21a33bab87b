import { type Member, RaftError } from "../../../src/index.ts";
import { WAIT_MAX_MS } from "../../support/patience.ts";
import { poll } from "../../support/poll.ts";

/** Replaces the default timeout of 10 seconds, which a busy machine may exceed. */
export const PATIENT_CALL: { readonly timeoutMs: number } = { timeoutMs: WAIT_MAX_MS };

/**
 * Node options for a member that founds its cluster alone, and so needs no election timeout to
 * become the leader. It stays the leader on a busy machine. The short grace period keeps it from
 * waiting for a successor when all members close together.
 */
export const STEADY_NODE: Readonly<Record<string, string>> = {
  "tick-ms": "20",
  "election-ticks": "1000",
  "shutdown-grace-ms": "200",
};

const LEADER_CHANGES: readonly string[] = ["overwritten", "transferring"];

/**
 * Proposes a command, and repeats it only if the member reports that a change of leader has dropped
 * it. Members that found a cluster together need a short election timeout, so a busy machine may
 * change their leader at any time.
 */
export async function propose(member: Member | undefined, command: unknown): Promise<unknown> {
  const { result } = await poll("a leader keeps the command", async () => {
    try {
      return { result: await member?.propose(command, PATIENT_CALL) };
    } catch (error) {
      const detail = error instanceof RaftError ? error.detail : null;
      if (detail?.code === "PROPOSAL_DROPPED" && LEADER_CHANGES.includes(detail.reason)) {
        return null;
      }
      throw error;
    }
  });
  return result;
}
