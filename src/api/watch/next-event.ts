import { etcdserverpb, mvccpb } from "../../gen/proto.js";
import { yieldToIo } from "../../utils/clock.ts";
import { InnerWatches, type InnerWatchesDependencies, type Since } from "./inner-watches.ts";
import type { KeyRange } from "../../utils/range-tree.ts";
import { isPending } from "./watch-hub.ts";

export interface KeyEvent {
  readonly kind: "put" | "delete";
  /** The event's record. For a deletion, only the key and the revision are set. */
  readonly kv: mvccpb.KeyValue;
}

/**
 * Waits for the first event in a range after `since.revision` and returns it. Returns null if a
 * compaction has removed that part of the history.
 *
 * @throws the signal's abort reason; what `check` throws; RaftError PROPOSAL_DROPPED (queueFull) if
 * watches take too much memory already.
 */
export async function nextEvent(
  range: KeyRange,
  since: Since,
  dependencies: InnerWatchesDependencies,
): Promise<KeyEvent | null> {
  using watches = new InnerWatches([range], since, dependencies);
  for (;;) {
    watches.throwIfOver();
    const [pending] = watches.all.filter(isPending);
    if (pending === undefined) {
      await watches.wait();
      continue;
    }
    const answer = dependencies.hub.read(pending, Number.POSITIVE_INFINITY);
    if (answer.kind === "compacted") {
      return null;
    }
    const [encoded] = answer.events;
    if (encoded !== undefined) {
      return decodeEvent(encoded);
    }
    await yieldToIo();
  }
}

/** Decodes an event from a WatchResponse that holds only that event. */
function decodeEvent(encoded: Uint8Array): KeyEvent {
  const [event] = etcdserverpb.WatchResponse.decode(encoded).events;
  return {
    kind: event?.type === mvccpb.Event.EventType.DELETE ? "delete" : "put",
    kv: new mvccpb.KeyValue(event?.kv ?? {}),
  };
}
