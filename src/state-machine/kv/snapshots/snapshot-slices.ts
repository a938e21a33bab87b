import type { SnapshotOptions } from "../../types.ts";
import type { StoreView, StoreViews } from "../reading/store-views.ts";
import { storedRevision } from "../rows/stored-state.ts";
import { snapshotChunks } from "./snapshot-writer.ts";

/** Yields the chunks of a snapshot of `view`, and lets other requests run between them. */
export async function* snapshotInSlices(
  view: StoreView,
  options: SnapshotOptions,
  views: StoreViews,
): AsyncGenerator<Uint8Array, void, void> {
  const { signal } = options;
  views.assertOpen();
  const { appliedIndex } = view;
  const revision = storedRevision(view);
  for (const chunk of snapshotChunks(view, { ...options, revision, appliedIndex })) {
    if (chunk instanceof Promise) {
      await chunk;
      views.assertOpen();
      continue;
    }
    signal.throwIfAborted();
    if (chunk !== null) {
      yield chunk;
    }
    await views.pause(signal);
  }
}
