import { createReadStream } from "node:fs";
import { AGE_START_BYTES, isEncrypted } from "../../../../src/backup/encryption/age-format.ts";
import { readStart } from "../../../../src/utils/peek.ts";
import { type Restore, withRestoredNode } from "../../../support/restored-node.ts";
import { ChaosViolation } from "../violation.ts";
import { readState } from "./readers.ts";
import type { Stage } from "./stage.ts";

/**
 * Restores a backup to a new cluster, and reads all keys there.
 *
 * @throws ChaosViolation unless they are exactly what the cluster had at the expected revision.
 */
export async function checkRestore(
  stage: Stage,
  restore: Pick<Restore, "source" | "revision">,
  expectedRevision: number,
): Promise<void> {
  const state = await withRestoredNode(
    { ...restore, folder: stage.options.folder, encryptionKey: stage.raftctl.encryptionKey },
    async ({ addresses, token }) => await readState({ address: addresses.client, token }),
  );
  const name = `the restore of ${restore.source}`;
  if (state.revision !== expectedRevision) {
    throw new ChaosViolation(`${name} has revision ${state.revision}, not ${expectedRevision}`);
  }
  await stage.checkState(name, state);
}

/** @throws ChaosViolation if the file was written in plaintext. */
export async function checkEncrypted(path: string): Promise<void> {
  if (!isEncrypted(await readStart(createReadStream(path), AGE_START_BYTES))) {
    throw new ChaosViolation(`${path} is not encrypted`);
  }
}
