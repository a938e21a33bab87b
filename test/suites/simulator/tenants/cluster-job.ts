/** Runs the operator's real admission of clients, and stands in for the rest of its reconcile. */
import { ask, type ClusterObservation } from "../../../../src/operator/facts/ask.ts";
import type { AdminApi } from "../../../../src/operator/admin/admin-client.ts";
import { activeRestore } from "../../../../src/operator/crd/restore.ts";
import { assess } from "../../../../src/operator/members/assess.ts";
import { continueSwitch } from "../../../../src/operator/plan/restore-switch.ts";
import {
  type AdmissionDependencies,
  barBeforeStart,
  keepAdmission,
} from "../../../../src/operator/reconcile/keep-admission.ts";
import type { Site } from "./site.ts";
import type { Checkpoint } from "./world.ts";

const STEPS_MAX = 10;

export interface ClusterJobDependencies extends AdmissionDependencies {
  readonly checkpoint: Checkpoint;
}

/** Changes the cluster step by step, until it has to wait for the RaftUsers or is complete. */
export async function reconcileCluster(
  site: Site,
  dependencies: ClusterJobDependencies,
): Promise<void> {
  const { checkpoint, signal } = dependencies;
  const status: AdminApi["status"] = async (_target, { admission, admittedClusterId }) => {
    site.tell({ admission, admittedClusterId });
    return site.nodeStatus;
  };
  for (let step = 0; step < STEPS_MAX && site.stage !== "deleted"; step += 1) {
    const observation = await ask(site.look, { admin: { status }, deadlineMs: 1000 }, signal);
    if (site.stage === "without pods") {
      await barBeforeStart(observation, dependencies);
      await checkpoint();
      site.startPod();
    } else if ((await keepAdmission(observation, dependencies)).kind === "changed") {
      continue;
    } else if (site.stage === "without status") {
      await checkpoint();
      site.recordCluster();
    } else if (completesRestore(observation, dependencies.now())) {
      await checkpoint();
      site.restore = { ...site.restore!, phase: "Complete" };
    } else {
      return;
    }
  }
}

function completesRestore(observation: ClusterObservation, nowMs: number): boolean {
  const restore = activeRestore(observation.cluster);
  const seen = { filling: { kind: "absent" }, volumeUid: null, users: [] } as const;
  const facts = { observation, assessment: assess(observation), nowMs, request: null, seen };
  const unused = { image: "", newClusterId: "", refusal: null, view: null };
  const decision = restore && continueSwitch({ ...facts, ...unused, restore });
  return decision?.kind === "record" && decision.fields.restore.phase === "Complete";
}
