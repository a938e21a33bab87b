import { planClusterRecovery, unappliedEntries } from "../../core/members/cluster-recovery.ts";
import { commandsAfterLoss, type Loss } from "../../model/after-loss.ts";
import { CLUSTER } from "../../model/caller.ts";
import { FORMAT_VERSION_KEYSPACES } from "../../model/format-versions.ts";
import { type Gate, type KeyspaceCommand, WHOLE_KEYSPACE } from "../../model/keyspaces.ts";
import type { Entry } from "../../raft/index.ts";
import { StateMachineError } from "../../state-machine/errors.ts";
import { storedGate } from "../../state-machine/kv/auth/auth-rows.ts";
import {
  decodeKvCommand,
  encodeCalled,
  encodeKvCommand,
} from "../../state-machine/kv/commands/command.ts";
import { storedRevision } from "../../state-machine/kv/rows/stored-state.ts";
import { decodeSessionEnvelope } from "../../state-machine/sessions/session-envelope.ts";
import type { ClusterRecovery, Storage } from "../../storage/types.ts";

/**
 * Plans a quorum recovery. With `raise`, which is only for the key-value store, the log of the new
 * cluster ends with entries that end the leases, raise the revision and tell old watches to start
 * over. They are written in the same batch as the new cluster id, so no crash can separate the two.
 * A cluster that a mirror has closed gets no such entries, which would open it.
 */
export function planRecovery(
  storage: Storage,
  { clusterId, raise }: { readonly clusterId: string; readonly raise: Loss | null },
): ClusterRecovery {
  const end = raise === null ? null : openEndOfLog(storage);
  if (raise === null || end === null) {
    return planClusterRecovery(storage, clusterId);
  }
  const highestKnown = Math.max(raise.highestKnown, end.revision);
  const commands = commandsAfterLoss(end, { ...raise, highestKnown }).map((command) =>
    encodeCalled(CLUSTER, encodeKvCommand(command)),
  );
  const formatVersion = FORMAT_VERSION_KEYSPACES;
  return planClusterRecovery(storage, clusterId, { commands, formatVersion });
}

/** Returns true if a mirror has closed the whole cluster, or may have by the end of the log. */
export function mayBeClosed(storage: Storage): boolean {
  return openEndOfLog(storage) === null;
}

/**
 * Predicts the gate of the whole cluster once all entries are applied, and an upper bound of the
 * revision. Returns null unless the gate is open then. An entry may still be refused when it is
 * applied, but the gate then has another attempt, so that the recovery's entry is refused too.
 */
function openEndOfLog(
  storage: Storage,
): (Pick<Gate, "attempt" | "plan"> & { readonly revision: number }) | null {
  let { revision, gate } = appliedFacts(storage);
  const closingAttempts = new Set<number>();
  for (const entry of unappliedEntries(storage)) {
    const command = keyspaceCommandIn(entry);
    revision = Math.max(revision + 1, command === null ? 0 : highestRevisionIn(command));
    if (command?.space !== WHOLE_KEYSPACE || command.type === "copyToSpace") {
      continue;
    }
    const state = command.type === "closeSpace" ? command.state : "open";
    if (state !== "open") {
      closingAttempts.add(command.attempt + 1);
    }
    if (command.attempt === gate.attempt) {
      gate = { ...gate, state, attempt: gate.attempt + 1, plan: command.plan };
    }
  }
  const isOpen = gate.state === "open" && !closingAttempts.has(gate.attempt);
  return isOpen ? { attempt: gate.attempt, plan: gate.plan, revision } : null;
}

function appliedFacts(storage: Storage): { readonly revision: number; readonly gate: Gate } {
  const view = storage.stateView();
  try {
    return { revision: storedRevision(view), gate: storedGate(view, WHOLE_KEYSPACE) };
  } finally {
    view.close();
  }
}

function keyspaceCommandIn({ type, data }: Entry): KeyspaceCommand | null {
  if (type !== "normal" || data.length === 0) {
    return null;
  }
  try {
    const envelope = decodeSessionEnvelope(data);
    const command = envelope.kind === "open" ? null : decodeKvCommand(envelope.data);
    return command !== null && "space" in command ? command : null;
  } catch (error) {
    // The state machine refuses such an entry, so it has no effect.
    if (error instanceof StateMachineError && error.code === "UNDECODABLE") {
      return null;
    }
    throw error;
  }
}

function highestRevisionIn(command: KeyspaceCommand): number {
  if (command.type === "copyToSpace") {
    return Math.max(command.through, command.changes.at(-1)?.revision ?? 0);
  }
  return command.type === "openSpace" ? command.revision : 0;
}
