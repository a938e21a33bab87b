import { join } from "node:path";
import type { RaftCluster, RaftClusterSpec } from "../../../operator/crd/api-types.ts";
import { LocalVolumes } from "../../../operator/local-host/local-volumes.ts";
import type { CommandContext } from "../shell/context.ts";

/**
 * Prints in advance which members will leave a cluster that becomes smaller, and what happens to
 * their volumes.
 */
export async function announceShrinking(
  { terminal }: Pick<CommandContext, "terminal">,
  change: {
    readonly folder: string;
    readonly name: string;
    readonly before: RaftCluster | null;
    readonly after: Pick<RaftClusterSpec, "replicas" | "storage">;
  },
): Promise<void> {
  const { folder, name, before, after } = change;
  if (before === null || before.spec.replicas <= after.replicas) {
    return;
  }
  const volumes = join(folder, "volumes");
  const leaving = (await new LocalVolumes({ folder: volumes }).list(name)).filter(
    ({ ordinal }) => ordinal >= after.replicas,
  );
  const paths = leaving.map(({ ordinal }) => join(volumes, String(ordinal))).join(", ");
  const fate =
    after.storage.retentionPolicy.whenScaled === "Delete"
      ? "deleted, as whenScaled: Delete says"
      : "kept";
  terminal.note(
    `${name} shrinks from ${before.spec.replicas} members to ${after.replicas}${
      leaving.length === 0 ? "" : `; volumes that are ${fate}: ${paths}`
    }`,
  );
}
