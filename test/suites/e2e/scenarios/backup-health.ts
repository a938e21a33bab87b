import { EXIT_CODE } from "../../../../src/cli/exit-codes.ts";
import { ARCHIVE_LABEL } from "../../../../src/operator/crd/names.ts";
import { conditionOf } from "../../../../src/operator/verdicts/verdict.ts";
import { STOPPED_WITHOUT_BUCKET } from "../archives.ts";
import { BUCKET, createKeys, unableToReachS3, withS3Server } from "../backups.ts";
import { expectValue, patchSpec, put, raftCluster, waitReady } from "../clients.ts";
import { ConditionWatch } from "../condition-watch.ts";
import { waitFor } from "../kubernetes.ts";
import { inManualFolder, runManual } from "../manual-shell.ts";
import { check, type Scenario } from "../scenario.ts";

/** This outlasts the five minutes by which a continuous backup may be behind. */
const WAIT_MAX_MS = 600_000;
const PAIR = { key: "saved", value: "yes" };

export const BACKUP_HEALTH: Scenario = {
  name: "BackupsHealthy: wrong credentials, a restore and a stopped archiver give their reasons",
  unable: unableToReachS3,
  run: (context) =>
    withS3Server(context, async (server) => {
      const { kubernetes, step } = context;
      const namespace = await context.createNamespace("backup-health");
      const cluster = { namespace, name: "demo" };
      const run = (script: string): Promise<string> =>
        inManualFolder(context, (folder) => runManual(context, { script, folder, namespace }));
      /** Waits for a reason and a text, and returns the time that can be restored. */
      const untilReason = (reason: string, text = ""): Promise<string> =>
        waitFor(`BackupsHealthy to have the reason ${reason}`, WAIT_MAX_MS, async () => {
          const seen = await kubernetes.raftCluster(cluster);
          const found = seen === null ? undefined : conditionOf(seen, "BackupsHealthy");
          check(found?.reason === reason && found.message.includes(text), JSON.stringify(found));
          return seen?.status?.backup?.recoverableUntil ?? "";
        });
      const restoreTo = async (time: string): Promise<void> => {
        const conditions = new ConditionWatch(context, cluster);
        try {
          await run(`kubectl raft restore demo --to-time ${time} --yes`);
          await waitFor(
            "NoBackup to be reported",
            WAIT_MAX_MS,
            async () =>
              conditions.of("BackupsHealthy").find(({ reason }) => reason === "NoBackup") ?? null,
          );
        } finally {
          conditions.stop();
        }
        await expectValue(context, cluster, PAIR);
        check((await untilReason("Scheduled")) > time, "the restored cluster has no newer backup");
      };

      await step(
        "wrong credentials fail the first backup, and the cluster stays Ready",
        async () => {
          await kubernetes.apply(raftCluster(cluster));
          await waitReady(context, cluster);
          await put(context, cluster, PAIR);
          context.exits.expect({ program: "raftctl", code: EXIT_CODE.configuration });
          await createKeys(context, server, { namespace, name: "keys", secretKey: "wrong" });
          const s3 = { bucket: BUCKET, endpoint: server.endpoint, credentialsSecretName: "keys" };
          await patchSpec(context, cluster, {
            backup: { schedule: "0 3 1 1 *", destination: { s3 } },
          });
          check(
            (await untilReason("NoBackup", "key")) === "",
            "a time is reported without a backup",
          );
          await waitReady(context, cluster);
        },
      );
      await step("the retry succeeds, and its time can be restored", async () => {
        await createKeys(context, server, { namespace, name: "keys" });
        await restoreTo(await untilReason("Scheduled"));
      });
      await step("a stopped archiver is reported, and its last time can be restored", async () => {
        await patchSpec(context, cluster, { backup: { continuous: {} } });
        await run(
          "kubectl wait --for=jsonpath='{.status.archive.recoverableUntil}' raft/demo --timeout=5m",
        );
        context.exits.expect(STOPPED_WITHOUT_BUCKET);
        // The operator would undo a change of the Deployment, so a quota keeps its next pod out.
        await run(`kubectl create quota no-pods --hard=pods=1
kubectl wait --for=jsonpath='{.status.hard.pods}'=1 quota/no-pods
kubectl delete pod --selector ${ARCHIVE_LABEL}`);
        const time = await untilReason("ArchiveBehind");
        await waitReady(context, cluster);
        await run("kubectl delete quota no-pods");
        await restoreTo(time);
      });
    }),
};
