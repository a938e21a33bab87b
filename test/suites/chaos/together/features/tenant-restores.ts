import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { startRaftctl } from "../../../../support/raftctl-child.ts";
import { pause } from "../../faults.ts";
import { ChaosViolation } from "../../violation.ts";
import type { Feature } from "../feature.ts";
import { OwnerClient } from "../owner-client.ts";
import type { Stage } from "../stage.ts";
import { declareTenant } from "./tenants.ts";

const NAME = "restored";
const PREFIX = `tenants/${NAME}/`;
const SIZES = [200, 2000, 20_000, 200_000];

/**
 * Saves a tenant, changes its keys, and restores it. Both commands may fail during faults, and are
 * then repeated. Afterwards the tenant must have exactly the values of the saved revision. The
 * histories of the other users show that their keys were not touched.
 */
export function tenantRestores(stage: Stage): Feature {
  const random = stage.random("tenant restores");
  const file = join(stage.options.folder, "tenant.snapshot");
  const restored = stage.tally.required("tenants restored");

  /** Repeats the command until it succeeds, and returns the tenant's values at its revision. */
  const valuesAfter = async (
    client: OwnerClient,
    verb: string,
    ...options: readonly string[]
  ): Promise<Values> => {
    const { revision } = await stage.until(`tenant ${verb} succeeds`, async () => {
      const args = ["tenant", verb, NAME, file, stage.endpoints(random), "--json", ...options];
      if (verb === "restore") {
        stage.chronicle.expectOpening();
      }
      const { code, stdout, stderr } = await startRaftctl(args, stage.raftctl).finished;
      if (code !== 0) {
        stage.tally.optional(`tenant ${verb} failed with exit code ${code}`).add();
        stage.say(`tenant ${verb} failed: ${stderr.trim().split("\n").slice(-2).join("; ")}`);
      }
      return code === 0 && (JSON.parse(stdout) as { readonly revision: number });
    });
    // A restore ends with a revision without an event, so a watch passes it only at the next write.
    // This write also shows that the tenant is open.
    await client.mustPut(`${PREFIX}0`, random.pick(SIZES));
    await stage.untilRecorded(revision);
    stage.chronicle.endRestore();
    const rows = [...stage.chronicle.rowsAt(revision)].filter(([key]) => key.startsWith(PREFIX));
    return Object.fromEntries(rows.map(([key, { value }]) => [key, value]));
  };

  const saveAndRestore = async (client: OwnerClient): Promise<void> => {
    for (const [number, bytes] of SIZES.entries()) {
      await client.mustPut(`${PREFIX}${number}`, bytes);
    }
    const saved = await valuesAfter(client, "save");
    await client.mustDelete(`${PREFIX}2`, `${PREFIX}9`);
    await client.mustPut(`${PREFIX}surplus`, random.pick(SIZES));
    stage.chronicle.expectRestore(Object.entries(saved));
    const found = await valuesAfter(client, "restore", "--yes");
    if (Object.keys(saved).length !== SIZES.length || !isDeepStrictEqual(found, saved)) {
      throw new ChaosViolation(
        `a tenant was saved with ${JSON.stringify(saved)}, and restored with ${JSON.stringify(found)}`,
      );
    }
    restored.add();
    stage.say("a tenant was saved and restored");
  };

  return {
    // With a storage limit, a restore that cannot close the tenant writes a key without a label.
    prepare: async () => await declareTenant(stage, { name: NAME, storageBytes: 0 }),
    run: async (signal) => {
      using client = new OwnerClient(stage, random);
      await pause(random.between(2000, 10_000), signal);
      while (!signal.aborted) {
        await saveAndRestore(client);
        await pause(random.between(10_000, 30_000), signal);
      }
    },
  };
}

/** The labels of a tenant's values, by key. */
type Values = Readonly<Record<string, string>>;
