import { COPY_ITEMS_MAX, type CopiedChange, type CopyContents } from "../../../model/spaces.ts";
import { LeaseJournal, type LeaseTimes } from "./lease-journal.ts";
import type { RestoreWrites } from "./restore-writes.ts";
import type { TenantCapacity } from "./tenant-capacity.ts";
import type { Difference, TenantChange } from "./tenant-difference.ts";
import type { TenantGate } from "./tenant-gate.ts";

const NOTE_LENGTH_MAX = 16_000;
/** An upper bound for the size of one lease in a request. */
const LEASE_BYTES_MAX = 32;

interface ClosedCopy {
  readonly gate: TenantGate;
  readonly difference: Difference;
  readonly capacity: TenantCapacity;
  readonly writes: RestoreWrites;
  /** The cluster's revision rises to at least this one before any key is written. */
  readonly revision: number;
}

/**
 * Writes the difference into a closed tenant and opens it. `LeaseJournal` explains the order of the
 * steps. Returns the revision at which the tenant is open again.
 *
 * @throws CliError
 */
export async function copyAndOpen(copy: ClosedCopy): Promise<number> {
  const { gate, difference, capacity, writes, revision } = copy;
  const { presentLeases, wantedLeases } = difference;
  // The contents get half of a request, and the note gets a quarter.
  const bytesMax = capacity.own.commandBytesMax / 2;
  const copyLeases = async (times: LeaseTimes, { note }: LeaseJournal): Promise<void> => {
    const leases = Array.from(times, ([id, ttl]) => ({ id, ttl, owner: 0 }));
    const count = Math.min(COPY_ITEMS_MAX, Math.ceil(bytesMax / LEASE_BYTES_MAX));
    for (let at = 0; at < leases.length; at += count) {
      await gate.copy({ leases: leases.slice(at, at + count) }, note);
    }
  };
  const journal = LeaseJournal.of(gate.found.progress.note, presentLeases);
  const { note, provisionalTtl } = journal;
  await gate.copy({ through: revision }, note);
  const missing = [...wantedLeases.keys()].filter((id) => !presentLeases.has(id));
  await copyLeases(new Map(missing.map((id) => [id, provisionalTtl])), journal);
  await writes.send(difference, { capacity, bytesMax }, async (changes) => {
    for (const contents of entriesOf(changes.map(toCopiedChange), bytesMax)) {
      await gate.copy(contents, note);
    }
  });
  const changed = new Map(
    [...presentLeases.keys(), ...missing]
      .map((id) => [id, wantedLeases.get(id) ?? 0] as const)
      .filter(([id, ttl]) => presentLeases.get(id) !== ttl),
  );
  const noteLengthMax = Math.min(NOTE_LENGTH_MAX, bytesMax / 2);
  await copyLeases(changed, journal.with(changed, presentLeases, noteLengthMax));
  return await gate.open();
}

/** The change gets the cluster's next revision and its version as an ordinary write does. */
function toCopiedChange(change: TenantChange): CopiedChange {
  const record =
    change.kind === "put"
      ? { createRevision: 0, version: 0, lease: change.lease?.id ?? 0, value: change.value }
      : null;
  return { revision: 0, key: change.key, record };
}

/** Divides a large change, which is alone in its group, because a copy is larger than a put. */
function entriesOf(
  changes: readonly CopiedChange[],
  bytesMax: number,
): readonly Partial<CopyContents>[] {
  const [first] = changes;
  if (first === undefined || first.key.length + (first.record?.value.length ?? 0) <= bytesMax) {
    return [{ changes }];
  }
  return (["head", "tail"] as const).map((part) => {
    const half = (bytes: Uint8Array): Uint8Array => {
      const middle = Math.ceil(bytes.length / 2);
      return part === "head" ? bytes.subarray(0, middle) : bytes.subarray(middle);
    };
    const record = first.record && { ...first.record, value: half(first.record.value) };
    return { part, changes: [{ ...first, key: half(first.key), record }] };
  });
}
