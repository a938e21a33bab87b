import type { NodeStatus } from "../../node.ts";
import type { Clock } from "../../utils/clock.ts";
import { shortMembers } from "../maintenance/alarms.ts";
import type { NodeAccess } from "../node-access.ts";
import type { ProcessStatus, ReadinessResult } from "../process-control.ts";
import { toEtcdStatus } from "../status.ts";

/** What the health checks need from the process. */
export interface HealthAccess extends NodeAccess {
  readonly control: {
    status(): Pick<ProcessStatus, "spaceShortage" | "divergence"> & {
      readonly node: Pick<NodeStatus, "nodeId" | "confState"> | null;
    };
  };
  readonly clock: Clock;
  readonly requestTimeoutMs: number;
}

/** The names of the health checks, which are the same as in etcd. */
export type CheckName =
  "data_corruption" | "serializable_read" | "linearizable_read" | "non_learner";

/**
 * The health checks by name. Each returns null if it passes, and returns or throws the reason if it
 * fails.
 */
export type Checks = Readonly<Record<CheckName, () => string | null | Promise<string | null>>>;

/** The health checks that each HTTP page runs. */
export const PAGE_CHECKS: Readonly<Record<string, readonly CheckName[]>> = {
  "/livez": ["serializable_read"],
  "/readyz": ["data_corruption", "serializable_read", "linearizable_read", "non_learner"],
};

/**
 * Returns the health checks that the client port serves. Unlike the checks for Kubernetes probes,
 * they perform a real linearizable read.
 */
export function clientChecks(access: HealthAccess): Checks {
  const { control, clock, requestTimeoutMs } = access;
  return {
    data_corruption: () =>
      control.status().divergence === null ? null : "alarm activated: CORRUPT",
    serializable_read: () => {
      access.running();
      return null;
    },
    linearizable_read: async () => {
      const deadlineMs = clock.now() + requestTimeoutMs;
      await access.running().node.read({ deadlineMs });
      return null;
    },
    non_learner: () => {
      const { node } = control.status();
      return node?.confState.learners.includes(node.nodeId) === true
        ? "not supported for learner"
        : null;
    },
  };
}

/**
 * Returns the health checks for Kubernetes probes, which time out after seconds and restart a
 * container that is not alive. These checks respond at once from the node's own state, and a node
 * without a cluster or a leader counts as alive.
 */
export function probeChecks(access: HealthAccess, readiness: () => ReadinessResult): Checks {
  return {
    ...clientChecks(access),
    serializable_read: () => null,
    linearizable_read: () => {
      const result = readiness();
      return result.ready ? null : result.reason;
    },
  };
}

/** Runs the named health checks. The returned `text` has one line for each check. */
export async function runChecks(
  names: readonly CheckName[],
  checks: Checks,
): Promise<{ readonly isHealthy: boolean; readonly text: string }> {
  let text = "";
  let isHealthy = true;
  for (const name of names) {
    const reason = await whyNot(checks[name]);
    isHealthy &&= reason === null;
    text += reason === null ? `[+]${name} ok\n` : `[-]${name} failed: ${reason}\n`;
  }
  return { isHealthy, text };
}

/** Why `/health` calls this node unhealthy, in etcd's words; null if it does not. */
export async function whyUnhealthy(
  query: { readonly excludedAlarms: readonly string[]; readonly isSerializable: boolean },
  access: HealthAccess,
): Promise<string | null> {
  const checks = clientChecks(access);
  const local = await whyNot(checks.serializable_read);
  const { spaceShortage, divergence } = access.control.status();
  const isShort = spaceShortage !== null || (local === null && isAnyMemberShort(access));
  const alarms = [...(isShort ? ["NOSPACE"] : []), ...(divergence === null ? [] : ["CORRUPT"])];
  const alarm = alarms.find((name) => !query.excludedAlarms.includes(name));
  if (alarm !== undefined) {
    return `ALARM ${alarm}`;
  }
  if (local === null && !query.isSerializable && access.running().node.status().leader === null) {
    return "RAFT NO LEADER";
  }
  const reason = local ?? (query.isSerializable ? null : await whyNot(checks.linearizable_read));
  return reason === null ? null : `RANGE ERROR:${reason}`;
}

/**
 * Returns true if any member is short of disk space. One full volume stops the writes of all
 * members, so every member reports the alarm.
 */
function isAnyMemberShort(access: HealthAccess): boolean {
  const short = shortMembers({
    status: access.running().node.status(),
    spaceShortage: null,
    volumeReports: access.transport().volumeReports(),
  });
  return short.length > 0;
}

async function whyNot(check: Checks[CheckName]): Promise<string | null> {
  try {
    return await check();
  } catch (error) {
    return toEtcdStatus(error).message;
  }
}
