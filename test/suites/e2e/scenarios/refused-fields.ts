import { raftCluster } from "../clients.ts";
import { ACCEPTED, REFUSED, REFUSED_CHANGES } from "../field-table.ts";
import { check, type Scenario, type ScenarioContext } from "../scenario.ts";

const DRY_RUN = ["--dry-run=server", "--validate=strict"];

/** Each field of the resource is given a wrong value, and each is refused with a sentence. */
export const REFUSED_FIELDS: Scenario = {
  name: "wrong fields are refused with a sentence",
  run: async (context) => {
    const namespace = await context.createNamespace("fields");

    await context.step(`${REFUSED.length} refused`, async () => {
      for (const { what, name = "t", spec, says } of REFUSED) {
        const manifest = JSON.stringify(raftCluster({ namespace, name }, spec));
        const { code, stderr } = await context.kubernetes.try(
          ["create", ...DRY_RUN, "-f", "-"],
          manifest,
        );
        check(code !== 0, `${what} was accepted`);
        check(stderr.includes(says), `${what}: expected "${says}" in: ${stderr.trim()}`);
      }
    });

    await context.step(`${ACCEPTED.length} unusual ones accepted`, async () => {
      for (const { what, name = "t", spec } of ACCEPTED) {
        const manifest = JSON.stringify(raftCluster({ namespace, name }, spec));
        const { code, stderr } = await context.kubernetes.try(
          ["create", ...DRY_RUN, "-f", "-"],
          manifest,
        );
        check(code === 0, `${what} was refused: ${stderr.trim()}`);
      }
    });

    await context.step(`${REFUSED_CHANGES.length} changes refused`, () =>
      refuseChanges(context, namespace),
    );
  },
};

async function refuseChanges({ kubernetes }: ScenarioContext, namespace: string): Promise<void> {
  for (const [index, { what, from, to, says }] of REFUSED_CHANGES.entries()) {
    const name = `change-${index}`;
    // Paused, because this only tests the rules and needs no pods.
    await kubernetes.apply(raftCluster({ namespace, name }, { ...from, paused: true }));
    // Some fields are only fixed once the cluster is made.
    await kubernetes.kubectl([
      "patch",
      "raftcluster",
      name,
      "--namespace",
      namespace,
      "--subresource=status",
      "--type=merge",
      "--patch",
      JSON.stringify({ status: { clusterID: "made" } }),
    ]);
    const { code, stderr } = await kubernetes.try([
      "patch",
      "raftcluster",
      name,
      "--namespace",
      namespace,
      "--type=merge",
      "--dry-run=server",
      "--patch",
      JSON.stringify({ spec: to }),
    ]);
    check(code !== 0, `${what} was accepted`);
    check(stderr.includes(says), `${what}: expected "${says}" in: ${stderr.trim()}`);
  }
}
