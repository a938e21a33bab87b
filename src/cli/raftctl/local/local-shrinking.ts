import { join } from "node:path";
import type { MemberStatus } from "../../../operator/crd/api-types.ts";
import type { Terminal } from "../shell/terminal.ts";

/**
 * Prints in advance which members will leave a cluster that becomes smaller, and what happens to
 * their volumes.
 */
export function announceShrinking(
  { terminal }: { readonly terminal: Pick<Terminal, "note"> },
  change: {
    readonly folder: string;
    readonly name: string;
    readonly members: readonly Pick<MemberStatus, "role" | "ordinal">[];
    readonly after: {
      readonly replicas: number;
      readonly storage: { readonly retentionPolicy: { readonly whenScaled: "Delete" | "Retain" } };
    };
  },
): void {
  const { folder, name, members, after } = change;
  // A cancelled scale-up never keeps the new volumes of members that do not vote yet.
  const voters = members.filter(({ role }) => role === "Voter");
  if (voters.length <= after.replicas) {
    return;
  }
  const volumes = join(folder, "volumes");
  const leaving = voters.filter(({ ordinal }) => ordinal >= after.replicas);
  const paths = leaving.map(({ ordinal }) => join(volumes, String(ordinal))).join(", ");
  const fate =
    after.storage.retentionPolicy.whenScaled === "Delete"
      ? "deleted, as whenScaled: Delete says"
      : "kept";
  terminal.note(
    `${name} shrinks from ${voters.length} members to ${after.replicas}${
      leaving.length === 0 ? "" : `; volumes that are ${fate}: ${paths}`
    }`,
  );
}
