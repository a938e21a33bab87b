import type { ValueCopy, WantedValue } from "../../api/integrity/integrity-port.ts";
import type { KvStateMachine } from "../../state-machine/kv/kv-state-machine.ts";
import type { Storage } from "../../storage/types.ts";
import { StorageError } from "../../storage/types.ts";

/**
 * When a peer asks for good copies of its damaged values, no more copies are added to the response
 * once it has reached this size. The peer asks again for the remaining values.
 */
const RESPONSE_BYTES_MAX: number = 4 * 1024 * 1024;

interface CopySources {
  readonly storage: Pick<Storage, "entries" | "isStateMissing">;
  readonly kv: Pick<KvStateMachine, "findValue" | "revision">;
}

/** Reads this member's copies of values that are damaged on another member. */
export function readCopies(wanted: readonly WantedValue[], sources: CopySources): ValueCopy[] {
  let bytes = 0;
  return wanted.map((value) => {
    const copy = bytes < RESPONSE_BYTES_MAX ? readCopy(value, sources) : { kind: "later" as const };
    bytes += copy.kind === "found" ? copy.data.length : 0;
    return copy;
  });
}

function readCopy(wanted: WantedValue, { storage, kv }: CopySources): ValueCopy {
  try {
    if (wanted.kind === "entry") {
      const read = storage.entries(wanted.index, wanted.index + 1, 0);
      const data = read.kind === "entries" ? read.entries[0]?.data : undefined;
      const otherwise = read.kind === "damaged" ? "damaged" : "absent";
      return data === undefined ? { kind: otherwise } : { kind: "found", data };
    }
    if (storage.isStateMissing?.() === true || kv.revision() < wanted.modRevision) {
      return { kind: "later" };
    }
    const data = kv.findValue(wanted);
    return data === null ? { kind: "absent" } : { kind: "found", data };
  } catch (error) {
    if (error instanceof StorageError && ["VALUE_DAMAGED", "CORRUPTION"].includes(error.code)) {
      return { kind: "damaged" };
    }
    throw error;
  }
}
