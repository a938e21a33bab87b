import type { RaftCluster } from "../crd/api-types.ts";
import { activeRotation, unfinishedCredentials } from "../crd/rotation.ts";
import { no, type VerdictOf, yes } from "./verdict.ts";

/** Computes the condition CredentialsRotated, which a cluster has from its first rotation on. */
export function credentialsRotatedVerdict(
  cluster: RaftCluster,
): VerdictOf<"CredentialsRotated"> | null {
  const { status } = cluster;
  if (status?.rotation === undefined) {
    return null;
  }
  const { phase, credentials, message } = status.rotation;
  const text = `rotation of ${credentials.join(", ")}: ${message}`;
  const { cause, continuesAt } = status.rotation;
  if (cause !== undefined && activeRotation(cluster) !== null && phase !== "Revoking") {
    const deadline = continuesAt === undefined ? "" : `, and continues by itself at ${continuesAt}`;
    return no(
      "CaReplaced",
      `${cause}, so a rotation is in its phase ${phase}${deadline}: ${message}`,
    );
  }
  if (phase !== "Complete") {
    return no(phase, text);
  }
  const unfinished = unfinishedCredentials(cluster);
  return unfinished.length === 0
    ? yes(phase, text)
    : no(
        "EarlierRotationUnfinished",
        `an earlier rotation did not revoke the old ${unfinished.join(" and ")}: run rotate ${unfinished.join(" ")}`,
      );
}
