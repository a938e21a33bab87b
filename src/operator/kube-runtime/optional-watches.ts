import type { JsonRecord } from "../../utils/json.ts";
import type { ClusterKey } from "../crd/names.ts";
import { isOfKind, type KubeObject, type ResourceKind } from "./kube-object.ts";
import type { WatchedKind } from "./main-loop.ts";

/**
 * Describes a kind that a controller watches. The watch is optional, so that the operator still
 * manages clusters if the kind's CRD, or the permissions for it, are missing.
 */
export function optionalWatch(
  kind: ResourceKind,
  rest: Pick<WatchedKind, "primary"> & Partial<WatchedKind>,
): WatchedKind {
  return { kind, optional: true, toKey: keyOf, ...rest };
}

/** Returns a `keeps` that reads the objects with the type of their kind. */
export function keeping<Stored extends KubeObject>(
  kind: ResourceKind<Stored>,
  select: (object: Stored) => JsonRecord,
): (object: KubeObject) => JsonRecord {
  return (object) => (isOfKind(object, kind) ? select(object) : {});
}

export function keyOf({ metadata }: KubeObject): ClusterKey {
  return { namespace: metadata.namespace ?? "", name: metadata.name };
}

/** Watches the objects whose `label` holds the name of the resource that they belong to. */
export function watchByLabel(kind: ResourceKind, label: string): WatchedKind {
  return optionalWatch(kind, {
    primary: false,
    labelSelector: label,
    toKey: ({ metadata }) => {
      const name = metadata.labels?.[label];
      return name === undefined ? null : { namespace: metadata.namespace ?? "", name };
    },
  });
}

/**
 * A `versionOf` that ignores the status, for resources whose status only the operator writes. It
 * includes the annotations of our API group, because they hold requests such as that for a restore.
 */
export function versionWithoutStatus({ metadata }: KubeObject): string {
  const { generation, deletionTimestamp, finalizers, annotations = {} } = metadata;
  const ours = Object.entries(annotations).filter(([key]) => key.startsWith("raft.crabmq.io/"));
  return JSON.stringify([generation, deletionTimestamp, finalizers, ours]);
}
