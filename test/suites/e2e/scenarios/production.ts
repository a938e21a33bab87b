import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { GetObjectCommand } from "@aws-sdk/client-s3";
import { selectorText } from "../../../../src/operator/crd/names.ts";
import type { S3Server } from "../../../support/s3-server.ts";
import { backUp, BUCKET, withS3Server } from "../backups.ts";
import { type ClusterRef, patchSpec, scale } from "../clients.ts";
import { checkSpread, ZONE } from "../placement.ts";
import { type PodObject, waitFor } from "../kubernetes.ts";
import { inManualFolder, runManual } from "../manual-shell.ts";
import { goToProduction, unableToGoToProduction } from "../production-page.ts";
import { check, type Scenario, type ScenarioContext } from "../scenario.ts";
import { checkConfined } from "../user-secrets.ts";

const WAIT_MAX_MS = 180_000;

export const PRODUCTION: Scenario = {
  name: "going to production: the page's commands and its manifest",
  unable: unableToGoToProduction,
  run: async (context) => {
    try {
      await withS3Server(context, (server) =>
        inManualFolder(context, (folder) => followPage(context, server, folder)),
      );
    } finally {
      await setZones(context, ["a", "b", "c"]);
    }
  },
};

async function followPage(
  context: ScenarioContext,
  server: S3Server,
  folder: string,
): Promise<void> {
  const { step } = context;
  const namespace = await context.createNamespace("production");
  const cluster = { namespace, name: "prod" };
  const run = (script: string): Promise<string> =>
    runManual(context, { script, folder, namespace, cwd: folder });

  await goToProduction(context, server, { folder, namespace });
  await step("the cluster cannot be deleted", async () => {
    const { stderr } = await context.kubernetes.try(["delete", "raft/prod", "-n", namespace]);
    check(stderr.includes("spec.deletionProtection"), `kubectl printed ${stderr}`);
  });
  await step("each zone has one member", () => checkSpread(context, cluster, "1+1+1"));
  await step("other keys and anonymous clients are refused", () =>
    checkConfined(context, cluster, "app"),
  );
  await step("age decrypts the backup, which contains the user's write", async () => {
    const { location = "" } = await backUp(context, cluster, { name: "now" });
    const object = { Bucket: BUCKET, Key: location.replace(`s3://${BUCKET}/`, "") };
    const { Body } = await server.client.send(new GetObjectCommand(object));
    check(Body !== undefined, `${location} is empty`);
    await writeFile(join(folder, "stored"), await Body.transformToByteArray());
    await run("age --decrypt -i backup.key -o plain stored\ngrep --quiet app/greeting plain");
  });
  await step("with only two zones, a new member stays Pending instead of sharing a zone", () =>
    checkTwoZonesRefused(context, cluster),
  );
}

/** The default anti-affinity also spreads the members, so only this check tests the constraint. */
async function checkTwoZonesRefused(context: ScenarioContext, cluster: ClusterRef): Promise<void> {
  // The scheduler names the constraint only for a Kubernetes node that has a whole core left. The
  // operator's two pods leave such a node, unless the pod of the continuous backup runs there.
  await patchSpec(context, cluster, { backup: { continuous: null } });
  await setZones(context, ["a", "b", "b"]);
  await scale(context, cluster, 4);
  await waitFor("the scheduler to refuse the member", WAIT_MAX_MS, async () => {
    const statuses = (await membersOf(context, cluster)).map(({ status }) => status);
    return JSON.stringify(statuses).includes("topology spread constraints") ? true : null;
  });
}

function membersOf(
  { kubernetes }: ScenarioContext,
  { namespace, name }: ClusterRef,
): Promise<readonly PodObject[]> {
  return kubernetes.list<PodObject>("pods", { namespace, selector: selectorText(name) });
}

async function setZones({ kubernetes }: ScenarioContext, zones: readonly string[]): Promise<void> {
  const machines = await kubernetes.list("nodes", {});
  check(machines.length === zones.length, `there are ${machines.length} Kubernetes nodes`);
  for (const [at, { metadata }] of machines.entries()) {
    await kubernetes.kubectl([
      "label",
      "node",
      metadata.name,
      `${ZONE}=${zones[at]}`,
      "--overwrite",
    ]);
  }
}
