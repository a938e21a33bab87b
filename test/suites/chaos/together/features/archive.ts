import { mkdir, readdir } from "node:fs/promises";
import { join } from "node:path";
import { startRaftctl } from "../../../../support/raftctl-child.ts";
import { restorablePeriods } from "../../../../support/restored-node.ts";
import { pause } from "../../faults.ts";
import { ChaosViolation } from "../../violation.ts";
import type { Feature } from "../feature.ts";
import { OwnerClient } from "../owner-client.ts";
import { checkEncrypted, checkRestore } from "../restores.ts";
import type { Stage } from "../stage.ts";

/**
 * Runs `raftctl archive`, and kills it now and then. Every revision that `raftctl backups` shows
 * must be restorable, and at the end the archive must have caught up with the cluster.
 */
export function archive(stage: Stage): Feature {
  const random = stage.random("archive");
  const { folder } = stage.options;
  const source = join(folder, "archive/");
  const restored = stage.tally.required("revisions restored from archived changes");
  const restoreAny = async (): Promise<boolean> => {
    const periods = (await restorablePeriods(source, stage.raftctl)).filter(
      ({ fromRevision, untilRevision }) => fromRevision < untilRevision,
    );
    if (periods.length === 0) {
      return false;
    }
    const { fromRevision, untilRevision } = random.pick(periods.slice(-2));
    const revision = random.between(fromRevision + 1, untilRevision);
    await checkRestore(stage, { source, revision }, revision);
    restored.add();
    stage.say(`revision ${revision} was restored from the archive`);
    return true;
  };
  return {
    prepare: async () => {
      await mkdir(source);
    },
    serve: async (signal) => {
      while (!signal.aborted) {
        const args = ["archive", source, `--buffer-dir=${join(folder, "archive-buffer")}`];
        const { child, finished: ended } = startRaftctl(
          [...args, stage.endpoints(random)],
          stage.raftctl,
        );
        const gone = new AbortController();
        child.once("close", () => gone.abort());
        await pause(random.between(40_000, 120_000), AbortSignal.any([signal, gone.signal]));
        child.kill("SIGKILL");
        const { code, stdout, stderr } = await ended;
        if (code !== null) {
          throw new ChaosViolation(`the archiver exited with ${code}:\n${stdout}${stderr}`);
        }
        stage.tally.optional("archivers killed").add();
      }
    },
    run: async (signal) => {
      await pause(15_000, signal);
      while (!signal.aborted) {
        await pause((await restoreAny()) ? random.between(20_000, 60_000) : 5000, signal);
      }
    },
    finish: async () => {
      using client = new OwnerClient(stage, random);
      const revision = await client.revision();
      await stage.until(`the archive has revision ${revision}`, async () => {
        const periods = await restorablePeriods(source, stage.raftctl);
        return periods.at(-1)?.untilRevision === revision;
      });
      await checkRestore(stage, { source }, revision);
      const names = await readdir(source, { recursive: true });
      for (const name of names.filter((one) => /\.(snapshot|hash|changes)$/.test(one))) {
        await checkEncrypted(join(source, name));
      }
    },
  };
}
