import { ListObjectsV2Command, PutObjectCommand } from "@aws-sdk/client-s3";
import type { ArchiveStatus } from "../../../src/operator/crd/api-types.ts";
import { archiveName } from "../../../src/operator/crd/names.ts";
import { valueAt } from "../../../src/utils/json.ts";
import { SteadyLoad } from "../e2e/steady-load.ts";
import { S3Server } from "../../support/s3-server.ts";
import { poll } from "../../support/poll.ts";
import { encoded } from "./cluster-faults.ts";
import type { Fault } from "./member-faults.ts";
import type { WatchedOperator } from "./watched-operator.ts";

const CHANGE_EVERY_MS = 3000;
const BUCKET = "backups";
const KEYS = "archive-keys";
/** Those that need an S3 server. */
export const ARCHIVE_ALERTS: readonly string[] = [
  "RaftArchiveBehind",
  "RaftArchiveGap",
  "RaftTrialRestoreFailed",
];

/** One cluster has all of them, one after another. */
export function faultsOfArchive(operator: WatchedOperator, s3Program: string): Fault {
  const { server, controllers } = operator;
  const name = "archived";
  /** Any change of the spec makes the operator look at once, instead of within a minute. */
  let keep = 1;
  let nextChangeMs = 0;
  const sustain = async (): Promise<void> => {
    if (performance.now() > nextChangeMs) {
      nextChangeMs = performance.now() + CHANGE_EVERY_MS;
      keep = 3 - keep;
      server.change("raftclusters", name, { spec: { backup: { keep } } });
    }
  };
  const until = (what: string, isThere: (archive: ArchiveStatus) => boolean): Promise<true> =>
    poll(what, async () => {
      await sustain();
      return isThere(valueAt(server.get("raftclusters", name), "status", "archive") ?? {});
    });
  return {
    name: "an archive loses its bucket, then its pod, then a snapshot",
    run: async (scene) => {
      const s3 = await S3Server.start(s3Program);
      await using _closing = { [Symbol.asyncDispose]: () => s3.close() };
      const { AWS_ACCESS_KEY_ID = "", AWS_SECRET_ACCESS_KEY = "" } = s3.environment;
      const wrong = { AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY: "wrong" };
      server.create("secrets", { metadata: { name: KEYS }, data: encoded(wrong) });
      const place = { bucket: BUCKET, endpoint: s3.endpoint, credentialsSecretName: KEYS };
      await using cluster = await operator.createCluster(name, {
        // A busy machine answers late.
        options: { "request-timeout-ms": 150_000 },
        backup: {
          schedule: "0 3 1 1 *",
          keep: 1,
          suspend: false,
          continuous: { days: 1 },
          destination: { s3: place },
        },
      });
      await until("the bucket refuses", ({ reason }) => reason === "DestinationUnavailable");
      await scene.expectAlerts(name, { ours: ["RaftArchiveBehind"] });
      server.change("secrets", KEYS, { data: encoded({ AWS_SECRET_ACCESS_KEY }) });
      server.remove("pods", archiveName(name));
      await operator.machine.settled();
      await until("the archive works", ({ recoverableUntil }) => recoverableUntil !== undefined);
      await scene.expectAlerts(name);

      controllers.refused.add(name);
      server.remove("pods", archiveName(name));
      await operator.machine.settled();
      using load = new SteadyLoad(cluster.connect("app"), cluster.connect("root"));
      await load.during(1000, () => Promise.resolve());
      await load.compact();
      controllers.refused.delete(name);
      await until("a snapshot ends the gap", ({ gaps }) => gaps?.[0]?.until !== undefined);
      await scene.expectAlerts(name, { ours: ["RaftArchiveGap"], sustain });

      const { Contents = [] } = await s3.client.send(new ListObjectsV2Command({ Bucket: BUCKET }));
      for (const { Key } of Contents.filter((one) => one.Key?.endsWith(".snapshot"))) {
        await s3.client.send(new PutObjectCommand({ Bucket: BUCKET, Key, Body: "damaged" }));
      }
      server.change("raftclusters", name, { spec: { backup: { trialRestore: "* * * * *" } } });
      await until("a trial is planned", ({ trialRestore }) => trialRestore !== undefined);
      const archive = { trialRestore: { nextTime: "2026-01-01T00:00:00Z" } };
      server.change("raftclusters", name, { status: { archive } }, "status");
      const ours = ["RaftArchiveGap", "RaftTrialRestoreFailed"];
      await scene.expectAlerts(name, { ours, sustain });
    },
  };
}
