import { retainedSecretNames } from "../../../src/operator/crd/names.ts";
import { retainsVolumes } from "../../../src/operator/crd/retention.ts";
import { textAt, listAt } from "../../../src/utils/json.ts";
import { type ClusterRef, waitReady } from "./clients.ts";
import { check, type ScenarioContext } from "./scenario.ts";

/**
 * Checks that a restore was reported as progress, and that the cluster owns its Secrets, except for
 * the retained ones, which must have no owner.
 */
export async function checkHealthyRestore(
  context: ScenarioContext,
  cluster: ClusterRef,
): Promise<void> {
  const ready = await waitReady(context, cluster);
  const { uid } = ready.metadata;
  const retained = retainsVolumes(ready) ? retainedSecretNames(cluster.name) : [];
  const list = async (kind: string, selector: string): Promise<readonly unknown[]> => {
    const args = ["get", kind, selector, "--namespace", cluster.namespace, "--output=json"];
    return listAt(JSON.parse(await context.kubernetes.kubectl(args)), "items");
  };
  const events = (await list("events", `--field-selector=involvedObject.uid=${uid}`)).map(
    (event) => `${textAt(event, "reason")}: ${textAt(event, "message")}`,
  );
  check(
    events.some((line) => line.startsWith("Restoring:")) &&
      !events.some((line) => /^StepFailed:|Degraded is True/.test(line)),
    `the restore had these events:\n${events.join("\n")}`,
  );
  const secrets = await list("secrets", `--selector=raft.crabmq.io/cluster=${cluster.name}`);
  check(secrets.length > 0, `${cluster.name} has no Secrets`);
  for (const secret of secrets) {
    const [owner] = listAt(secret, "metadata", "ownerReferences");
    const name = textAt(secret, "metadata", "name") ?? "";
    const [found, expected] = [textAt(owner, "uid"), retained.includes(name) ? null : uid];
    check(found === expected, `the Secret ${name} has the owner ${found} instead of ${expected}`);
  }
}
