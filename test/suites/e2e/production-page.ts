import { spawnSync } from "node:child_process";
import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { parseAllDocuments } from "yaml";
import type { S3Server } from "../../support/s3-server.ts";
import { BUCKET, unableToReachS3 } from "./backups.ts";
import { PAGES } from "./manual-pages.ts";
import { commandsOf, runManual } from "./manual-shell.ts";
import { check, type Scenario, type ScenarioContext } from "./scenario.ts";

const [PAGE] = PAGES.production;

export const unableToGoToProduction: NonNullable<Scenario["unable"]> = (context) =>
  spawnSync("age-keygen", ["--version"]).status === 0
    ? unableToReachS3(context)
    : "the page needs age, which is not installed";

/** Runs the page's commands. They leave `production.yaml` and `backup.key` in the folder. */
export function goToProduction(
  context: ScenarioContext,
  server: S3Server,
  { folder, namespace }: { readonly folder: string; readonly namespace: string },
): Promise<void> {
  return context.step(PAGE, async () => {
    await writeFile(join(folder, "production.yaml"), await manifestFor(context, server));
    const variables = Object.entries(server.environment).map(
      ([name, value]) => `${name}=${value}\n`,
    );
    const script = [...variables, ...commandsOf(context, PAGE, namespace)].join("");
    const printed = await runManual(context, { script, folder, namespace, cwd: folder });
    check(
      /restore:.*backup-key/s.test(printed),
      `there is no manifest for a restore in ${printed}`,
    );
  });
}

/** Returns the sample with the test's bucket, and without any other change. */
async function manifestFor({ root }: ScenarioContext, server: S3Server): Promise<string> {
  const sample = await readFile(join(root, "manifests/samples/production.yaml"), "utf8");
  const [cluster, ...others] = parseAllDocuments(sample);
  check(cluster?.get("kind") === "RaftCluster", "the sample does not begin with its cluster");
  const s3 = {
    bucket: BUCKET,
    endpoint: server.endpoint,
    region: server.environment["AWS_REGION"],
  };
  for (const [field, value] of Object.entries(s3)) {
    cluster.setIn(["spec", "backup", "destination", "s3", field], value);
  }
  return [cluster, ...others].map(String).join("");
}
