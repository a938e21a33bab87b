import { FINALIZER } from "../crd/api-types.ts";
import type { KubeClient } from "./kube-client.ts";
import type { KubeObject, ResourceKind } from "./kube-object.ts";

/**
 * Adds or removes the operator's finalizer, and returns the resource as it is afterwards.
 *
 * @throws HostError CONFLICT if the resource has changed since it was read.
 */
export async function setFinalizer(
  client: KubeClient,
  {
    kind,
    object,
    isHeld,
  }: { readonly kind: ResourceKind; readonly object: KubeObject; readonly isHeld: boolean },
  signal: AbortSignal,
): Promise<KubeObject> {
  const { name, namespace = "", uid, resourceVersion, finalizers: before = [] } = object.metadata;
  if (before.includes(FINALIZER) === isHeld) {
    return object;
  }
  const finalizers = isHeld ? [...before, FINALIZER] : before.filter((one) => one !== FINALIZER);
  const patch = { metadata: { uid, resourceVersion, finalizers } };
  return await client.mergePatch({ kind, namespace, name }, patch, signal);
}
