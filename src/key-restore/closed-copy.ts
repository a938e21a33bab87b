import { bytesOf, entriesOf, groupsOf } from "../mirror/entries.ts";
import { LOSS_MARK, NEW_LOSS_MARK, NO_LOSS_MARK } from "../model/after-loss.ts";
import type { CopiedChange } from "../model/keyspaces.ts";
import { LeaseJournal, type LeaseTimes } from "./lease-journal.ts";
import type { RestoreWrites } from "./restore-writes.ts";
import type { TenantCapacity } from "./tenant-capacity.ts";
import type { Difference, TenantChange } from "./tenant-difference.ts";
import type { TenantGate } from "./tenant-gate.ts";

const NOTE_LENGTH_MAX = 16_000;

interface ClosedCopy {
  readonly gate: TenantGate;
  readonly difference: Difference;
  readonly capacity: TenantCapacity;
  readonly writes: RestoreWrites;
  /** The cluster's revision rises to at least this one before any key is written. */
  readonly revision: number;
  /** True if the tenant's clients must learn that their leases have ended. */
  readonly endsLeases: boolean;
}

/**
 * Writes the difference into a closed tenant and opens it. `LeaseJournal` explains the order of the
 * steps. Returns the revision at which the tenant is open again.
 *
 * @throws KeyRestoreError
 */
export async function copyAndOpen(copy: ClosedCopy): Promise<number> {
  const { gate, difference, capacity, writes, revision, endsLeases } = copy;
  const { presentLeases, wantedLeases } = difference;
  const bytesMax = capacity.own.commandBytesMax;
  const copyLeases = async (times: LeaseTimes, { note }: LeaseJournal): Promise<void> => {
    const leases = Array.from(times, ([id, ttl]) => ({ id, ttl, owner: 0 }));
    const limit = { requestBytesMax: bytesMax - note.length, sizeOf: () => 0 };
    for (const group of groupsOf(leases, limit)) {
      await gate.copy({ leases: group }, note);
    }
  };
  const journal = LeaseJournal.of(gate.found.progress.note, presentLeases);
  const { note, provisionalTtl } = journal;
  await gate.copy({ through: revision }, note);
  const missing = [...wantedLeases.keys()].filter((id) => !presentLeases.has(id));
  await copyLeases(new Map(missing.map((id) => [id, provisionalTtl])), journal);
  await writes.send(difference, { capacity, bytesMax }, async (changes) => {
    const copied = changes.map((change) => toCopiedChange(change, revision));
    // Each entry carries the journal's note too. A change that is so large that the note would not
    // fit beside it must still be restored, so the room is never smaller than the largest change.
    const room = Math.max(bytesMax - note.length, ...copied.map(bytesOf));
    for (const contents of entriesOf(copied, room)) {
      await gate.copy(contents, note);
    }
  });
  const changed = new Map(
    [...presentLeases.keys(), ...missing]
      .map((id) => [id, wantedLeases.get(id) ?? 0] as const)
      .filter(([id, ttl]) => presentLeases.get(id) !== ttl),
  );
  const noteLengthMax = Math.min(NOTE_LENGTH_MAX, bytesMax / 4);
  const noted = endsLeases ? new Map([...changed, [LOSS_MARK.id, LOSS_MARK.ttl]]) : changed;
  const last = journal.with(noted, presentLeases, noteLengthMax);
  await copyLeases(changed, last);
  // A cancellation takes back the mark of the restore that it undoes.
  if (endsLeases || journal.hasChanged(LOSS_MARK.id)) {
    await gate.copy({ leases: endsLeases ? NEW_LOSS_MARK : [NO_LOSS_MARK] }, last.note);
  }
  return await gate.open();
}

/**
 * The change gets the cluster's next revision, because the cluster has already reached `revision`.
 * A leased key keeps its creation revision, which is its place in the queue of a lock or election,
 * and by which its client recognizes it. Other keys get theirs as in an ordinary write.
 */
function toCopiedChange(change: TenantChange, revision: number): CopiedChange {
  if (change.kind === "delete") {
    return { revision, key: change.key, record: null };
  }
  const { key, value, lease } = change;
  const { createRevision, version } = lease === null ? { createRevision: 0, version: 0 } : change;
  return { revision, key, record: { createRevision, version, lease: lease?.id ?? 0, value } };
}
