import { randomUUID } from "node:crypto";
import { type Credential, isSuspended, type RaftCluster } from "../../../operator/crd/api-types.ts";
import {
  activeRotation,
  CREDENTIALS,
  currentRequest,
  newRequest,
  type RotationRequest,
  whyNotRotatable,
} from "../../../operator/crd/rotation.ts";
import { EXIT_CODE } from "../../exit-codes.ts";
import { CliError } from "../shell/cli-error.ts";
import { type Command, usage } from "../shell/command-line.ts";
import { reportedMissing, secretsOf } from "../../../operator/crd/credential-secrets.ts";

/** What the command line of `raftctl rotate` asks for. */
export interface Wish {
  readonly names: readonly string[];
  readonly action: (typeof ACTIONS)[number] | null;
}

const ACTIONS = ["continue", "skip-client-wait", "cancel"] as const;

export function wishOf({ arguments: names, flags }: Pick<Command, "arguments" | "flags">): Wish {
  const allowed: readonly string[] = [...CREDENTIALS, "all"];
  const unknown = names.find((name) => !allowed.includes(name));
  if (unknown !== undefined) {
    throw usage(
      `CREDENTIAL must be one of ${allowed.join(", ")}, found ${JSON.stringify(unknown)}; name the cluster with --cluster`,
    );
  }
  const [action = null, other] = ACTIONS.filter((flag) => flags.has(flag));
  if (other !== undefined) {
    throw usage(`give either --${action} or --${other}`);
  }
  return { names, action };
}

/** Returns the request of the unfinished rotation, even if the operator has not begun it yet. */
export function openRequest(cluster: RaftCluster): RotationRequest | null {
  const rotation = activeRotation(cluster);
  const next = newRequest(cluster);
  if (rotation === null || (next !== null && reportedMissing(cluster).length > 0)) {
    return next;
  }
  const { id, credentials } = rotation;
  return currentRequest(cluster) ?? { id, credentials, after: "" };
}

/**
 * Returns the request to write, or null if the command only follows the progress.
 *
 * @throws CliError if the wish does not fit the state of the cluster.
 */
export function nextRequest(cluster: RaftCluster, { names, action }: Wish): RotationRequest | null {
  if (names.length === 0 && action === null) {
    return null;
  }
  const { metadata, spec, status } = cluster;
  if (
    spec.paused ||
    isSuspended(spec) ||
    status?.clusterID === undefined ||
    metadata.deletionTimestamp !== undefined
  ) {
    throw refusal(`${metadata.name} must be running, and neither paused nor suspended`);
  }
  const credentials = credentialsOf(cluster, names);
  const isReplacing = replacesMissing(cluster, { credentials, action });
  const open = isReplacing ? null : openRequest(cluster);
  if (open === null) {
    if (names.length === 0 || action === "continue" || action === "cancel") {
      const last = status.rotation;
      const outcome =
        last === undefined ? "" : `; the last one ended as ${last.phase}: ${last.message}`;
      throw refusal(`no rotation of ${metadata.name} is in progress${outcome}`);
    }
    const skipsWait = action === "skip-client-wait";
    return { id: randomUUID(), after: status.rotation?.id ?? "", credentials, skipsWait };
  }
  if (names.length > 0 && credentials.join() !== open.credentials.join()) {
    const advice =
      status.rotation?.phase === "Revoking"
        ? "wait until it is complete"
        : "finish it, or end it with --cancel and rotate everything together";
    throw refusal(`the rotation of ${open.credentials.join(", ")} is in progress: ${advice}`);
  }
  return action === null ? null : answerOf(cluster, open, action);
}

/**
 * Whether the wish replaces missing Secrets. It then takes the place of an unfinished rotation.
 *
 * @throws CliError if it asks for a rotation that could only wait for those Secrets.
 */
function replacesMissing(
  cluster: RaftCluster,
  { credentials, action }: Pick<RotationRequest, "credentials"> & Pick<Wish, "action">,
): boolean {
  const missing = reportedMissing(cluster);
  if (missing.length === 0 || action === "cancel") {
    return false;
  }
  if (action === "skip-client-wait" && missing.every((one) => credentials.includes(one))) {
    return true;
  }
  throw refusal(
    `${secretsOf(cluster, missing).join(", ")} must be put back first; without a copy, run rotate all --skip-client-wait, which locks out all clients until they have the new credentials`,
  );
}

function answerOf(
  cluster: RaftCluster,
  open: RotationRequest,
  action: NonNullable<Wish["action"]>,
): RotationRequest | null {
  const rotation = activeRotation(cluster);
  if (rotation?.phase === "Revoking") {
    if (action === "cancel") {
      throw refusal("it is too late to cancel, because the old credentials are being dropped");
    }
    return null;
  }
  if (action !== "continue") {
    return action === "cancel" ? { ...open, isCancelled: true } : { ...open, skipsWait: true };
  }
  if (rotation?.phase !== "WaitingForClients") {
    throw refusal(
      "the new credentials are not in all Secrets yet: run rotate without --continue, and prepare the clients when it says so",
    );
  }
  return { ...open, confirmed: rotation.since };
}

function credentialsOf(cluster: RaftCluster, names: readonly string[]): readonly Credential[] {
  return CREDENTIALS.filter((credential) => {
    const obstacle = whyNotRotatable(cluster, credential);
    if (obstacle !== null && names.includes(credential)) {
      throw refusal(obstacle);
    }
    return obstacle === null && (names.includes("all") || names.includes(credential));
  });
}

function refusal(message: string): CliError {
  return new CliError(message, EXIT_CODE.failure);
}
