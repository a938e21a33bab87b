import type { RaftCluster } from "../crd/api-types.ts";
import { currentRollout, ROLLOUT_NOW } from "../crd/rollout.ts";
import { assertNever } from "../../utils/assert.ts";
import type { Verdict } from "./transients.ts";
import { no } from "./verdict.ts";

/** Says why a rollout keeps the cluster from being up to date, or returns null if none does. */
export function rolloutVerdict(
  cluster: RaftCluster,
): Verdict<"False", "RolloutQueued" | "RollingUpdate" | "CanaryFailed"> | null {
  const rollout = currentRollout(cluster);
  if (rollout === null) {
    return null;
  }
  const { name, namespace, generation } = cluster.metadata;
  const command = `kubectl annotate raft ${name} --namespace ${namespace} --overwrite ${ROLLOUT_NOW}=${generation}`;
  const failed = (outcome: string): Verdict<"False", "CanaryFailed"> =>
    no(
      "CanaryFailed",
      `the new pod template has failed, and ${outcome}: ${rollout.message}; correct the spec, or give it to all members anyway with ${command}`,
    );
  switch (rollout.phase) {
    case "Queued":
      return no("RolloutQueued", `${rollout.message}; to begin without a canary, run ${command}`);
    case "Canary":
    case "Rolling":
    case "Immediate":
      return no("RollingUpdate", rollout.message);
    case "TakenBack":
      return failed("the proven one was put back");
    case "Held":
      return failed("is not taken back, because no voter has the proven one or TLS has changed");
    case "Repairing":
    case "Complete":
      return null;
    default:
      return assertNever(rollout.phase);
  }
}
