import { expectValue } from "../clients.ts";
import { PAGES } from "../manual-pages.ts";
import { asReader, GREETING } from "../manual-reader.ts";
import { commandsOf, inManualFolder, unableToFollow } from "../manual-shell.ts";
import { checkHealthyRestore } from "../restores.ts";
import { check, type Scenario } from "../scenario.ts";

/** Runs the manual's commands for a backup, a snapshot and its restore in Kubernetes. */
export const SNAPSHOTS: Scenario = {
  name: "a snapshot saved, and a new cluster made of it, by the manual's commands",
  unable: unableToFollow,
  run: (context) =>
    inManualFolder(context, (folder) =>
      asReader(context, { folder, suffix: "snapshots" }, async ({ demo, run }) => {
        await run("kubectl annotate serviceaccount demo-node eks.amazonaws.com/role-arn=backups");
        // The second page uploads a file to the volume that the first one has created.
        for (const page of PAGES.restore) {
          await context.step(page, () => run(commandsOf(context, page, demo.namespace).join("")));
        }
        await context.step("the new cluster has the value, and the account its role", async () => {
          await expectValue(context, { ...demo, name: "back" }, GREETING);
          await checkHealthyRestore(context, { ...demo, name: "back" });
          const account = await run("kubectl get serviceaccount demo-node --output=yaml");
          check(account.includes("role-arn"), "the operator has removed the annotation");
        });
      }),
    ),
};
