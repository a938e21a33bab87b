import type { RaftCluster } from "../crd/api-types.ts";
import { HostError } from "../crd/host-error.ts";
import { DELETABLE_ANNOTATION, PROTECTION_PROBE_ANNOTATION } from "../crd/names.ts";
import type { ProtectionCheck, ProtectionQuestion } from "../facts/protection.ts";
import type { KubeClient } from "../kube-runtime/kube-client.ts";
import { RAFT_CLUSTERS } from "../kube-runtime/kube-kinds.ts";
import type { ObjectRef } from "../kube-runtime/kube-object.ts";

/** The message with which crd/deletion-protection.yaml refuses the operator's probe. */
const PROBE_REFUSAL = "deletion protection is enforced";
const ENFORCED_EVERY_MS = 300_000;
/** The API server needs up to half a minute to enforce a policy that was installed with its CRD. */
const OTHERWISE_EVERY_MS = 20_000;

/**
 * Finds out whether the API server enforces `spec.deletionProtection`, and returns null if that is
 * not set. It sends a dry run of a harmless change that only the policy refuses. This needs no
 * permission to read policies, and also finds a policy that is installed but does not work.
 */
export async function checkProtection(
  { cluster, memory }: ProtectionQuestion,
  { client, nowMs }: { readonly client: KubeClient; readonly nowMs: number },
  signal: AbortSignal,
): Promise<ProtectionCheck | null> {
  if (cluster.spec.deletionProtection !== true) {
    memory.protection = null;
    return null;
  }
  if (memory.protection === null || nowMs >= memory.protection.dueMs) {
    const check = await probe(cluster, client, signal);
    const pauseMs = check.kind === "enforced" ? ENFORCED_EVERY_MS : OTHERWISE_EVERY_MS;
    memory.protection = { check, dueMs: nowMs + pauseMs };
  }
  return memory.protection.check;
}

async function probe(
  { metadata: { namespace, name } }: RaftCluster,
  client: KubeClient,
  signal: AbortSignal,
): Promise<ProtectionCheck> {
  const patch = { metadata: { annotations: { [PROTECTION_PROBE_ANNOTATION]: "" } } };
  const ref = { kind: RAFT_CLUSTERS, namespace, name };
  try {
    await client.mergePatch(ref, patch, signal, { isDryRun: true });
    return { kind: "notEnforced" };
  } catch (error) {
    signal.throwIfAborted();
    if (!(error instanceof HostError)) {
      throw error;
    }
    return error.message.includes(PROBE_REFUSAL)
      ? { kind: "enforced" }
      : { kind: "unknown", why: error.message };
  }
}

/**
 * Exempts the object with this uid from the deletion protection. The policy goes by this mark and
 * not by who deletes, because it serves operators with any service account.
 */
export async function allowDeletion(
  client: KubeClient,
  { ref, uid }: { readonly ref: ObjectRef; readonly uid: string },
  signal: AbortSignal,
): Promise<void> {
  const patch = { metadata: { annotations: { [DELETABLE_ANNOTATION]: uid } } };
  try {
    await client.mergePatch(ref, patch, signal);
  } catch (error) {
    if (!(error instanceof HostError && error.code === "NOT_FOUND")) {
      throw error;
    }
  }
}
