import { rm } from "node:fs/promises";
import { join } from "node:path";
import { startRaftctl } from "../../../../support/raftctl-child.ts";
import { pause } from "../../faults.ts";
import { ChaosViolation } from "../../violation.ts";
import type { Feature } from "../feature.ts";
import { checkEncrypted, checkRestore } from "../restores.ts";
import type { Stage } from "../stage.ts";

/**
 * Saves encrypted backups with `raftctl`, and restores each one. A backup may fail during faults,
 * but one that succeeds must have every write that was acknowledged before it began.
 */
export function backups(stage: Stage): Feature {
  const random = stage.random("backups");
  const source = join(stage.options.folder, "backup.snapshot");
  const restored = stage.tally.required("backups restored");
  const saveAndRestore = async (): Promise<boolean> => {
    const { lastRevision } = stage.acknowledged;
    const args = ["snapshot", "save", source, stage.endpoints(random), "--json"];
    const { code, stdout, stderr } = await startRaftctl(args, stage.raftctl).finished;
    if (code !== 0) {
      stage.tally.optional(`backups failed with exit code ${code}`).add();
      stage.say(`a backup failed: ${stderr.trim().split("\n").at(-1)}`);
      return false;
    }
    const { revision } = JSON.parse(stdout) as { readonly revision: number };
    if (revision < lastRevision) {
      throw new ChaosViolation(
        `a backup has revision ${revision}, although ${lastRevision} was acknowledged before it`,
      );
    }
    await checkEncrypted(source);
    await checkRestore(stage, { source }, revision);
    await rm(source);
    restored.add();
    stage.say(`a backup of revision ${revision} was restored`);
    return true;
  };
  return {
    run: async (signal) => {
      await pause(random.between(2000, 10_000), signal);
      while (!signal.aborted) {
        const isSaved = await saveAndRestore();
        await pause(isSaved ? random.between(10_000, 30_000) : 2000, signal);
      }
    },
    finish: async () => {
      await stage.until("a backup succeeds", saveAndRestore);
    },
  };
}
