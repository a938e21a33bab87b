import { isDeepStrictEqual } from "node:util";
import { RECORD_ANNOTATION, recordOf, type ResourceRecord } from "../crd/record.ts";
import type { KubeClient } from "./kube-client.ts";
import type { KubeObject, ResourceKind } from "./kube-object.ts";

/**
 * Writes a resource's record unless it has it already, and returns the resource as it is
 * afterwards. The record gets the resource's name, and its uid unless `fields` has another.
 *
 * @throws HostError CONFLICT if the resource has changed since it was read, unless the write is
 * unconditional.
 */
export async function keepRecord(
  client: KubeClient,
  {
    kind,
    object,
    fields,
    isUnconditional = false,
  }: {
    readonly kind: ResourceKind;
    readonly object: KubeObject;
    readonly fields: ResourceRecord;
    readonly isUnconditional?: boolean;
  },
  signal: AbortSignal,
): Promise<KubeObject> {
  const { name, namespace = "", uid } = object.metadata;
  const resourceVersion = isUnconditional ? undefined : object.metadata.resourceVersion;
  const text = JSON.stringify({ name, uid, ...fields });
  if (isDeepStrictEqual(recordOf(object), JSON.parse(text))) {
    return object;
  }
  const patch = { metadata: { uid, resourceVersion, annotations: { [RECORD_ANNOTATION]: text } } };
  return await client.mergePatch({ kind, namespace, name }, patch, signal);
}
