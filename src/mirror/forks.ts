/**
 * A source that is restored from older data reuses its revisions for other writes. Following it
 * would mix two histories, and copying it again would destroy what may be the only newer data. So
 * the mirror stops for good, and its copy can still be promoted.
 */
import { Buffer } from "node:buffer";
import { createHash } from "node:crypto";
import type { CopiedChange, CopyContents } from "../model/keyspaces.ts";
import type { MirrorNote } from "./plans.ts";
import { hasReason, MirrorProblem } from "./problems.ts";
import type { Run } from "./run.ts";

/** A longer key would make the note of every entry too large. */
const KEY_BYTES_MAX = 300;

/** Returns the part of a note by which the last of these puts can be found at the source again. */
export function landmarkOf({
  changes,
  part,
}: Pick<CopyContents, "changes" | "part">): Pick<MirrorNote, "landmark"> {
  const put = changes.findLast(({ key, record }) => record !== null && key.length <= KEY_BYTES_MAX);
  if (put === undefined || part !== "whole") {
    return {};
  }
  const key = Buffer.from(put.key).toString("base64");
  return { landmark: { key, revision: put.revision, digest: digestOf(put) } };
}

/** Stores that the source has been set back. @throws MirrorProblem */
export async function stopAtFork({ log }: Run, evidence: string): Promise<never> {
  await log.write({}, { fork: evidence });
  throw forked(evidence);
}

export function forked(evidence: string): MirrorProblem {
  return new MirrorProblem(
    "SourceChanged",
    `the source has been set back: ${evidence}. To keep the newer data of the copy, promote it with --source-is-gone`,
  );
}

/**
 * Checks that the source's history still has the last copied put, unless that has been compacted.
 * The source must have reached the mirror's position.
 */
export async function checkLandmark(run: Run): Promise<void> {
  const { landmark } = run.log.note;
  if (landmark === undefined) {
    return;
  }
  const { key, revision, digest } = landmark;
  try {
    const found = await run.source.record(Buffer.from(key, "base64"), revision);
    if (found?.revision !== revision || digestOf(found) !== digest) {
      await stopAtFork(run, `its revision ${revision} is not the one that was copied`);
    }
  } catch (error) {
    if (!hasReason(error, "SourceCompacted")) {
      throw error;
    }
  }
}

function digestOf({ record }: CopiedChange): string {
  return createHash("sha256")
    .update(record?.value ?? "")
    .digest("base64")
    .slice(0, 16);
}
