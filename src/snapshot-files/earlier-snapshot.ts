import {
  EarlierRevisionStage,
  StateOutline,
} from "../state-machine/kv/snapshots/earlier-revision.ts";
import { ConfigurationError } from "../process/process-outcome.ts";
import type { SnapshotContent } from "./snapshot.ts";

/**
 * Returns a snapshot of the state as it was at an earlier revision, with the history until then.
 *
 * @throws ConfigurationError if the snapshot does not have that revision.
 */
export async function earlierSnapshot<S extends SnapshotContent>(
  snapshot: S,
  { revision }: { readonly revision: number },
): Promise<S> {
  const outline = new StateOutline(revision);
  await snapshot.stageTo(outline);
  const first = Math.max(1, outline.compactedRevision);
  if (revision < first || revision > snapshot.revision) {
    const why =
      revision < first
        ? "its older history was compacted before it was taken"
        : "it was taken before that revision";
    throw new ConfigurationError(
      `the snapshot has the revisions ${first} to ${snapshot.revision}, not ${revision}: ${why}`,
    );
  }
  return {
    ...snapshot,
    revision,
    fileRevision: snapshot.fileRevision ?? snapshot.revision,
    stageTo: (stage) => snapshot.stageTo(new EarlierRevisionStage(stage, { revision, outline })),
  };
}
