import type { RaftCluster } from "./api-types.ts";
import { bytesOf, volumeSizeOf } from "./volume-size.ts";

/** The claims that the operator has asked a StatefulSet to create for new pods. */
export interface ClaimTemplateFacts {
  readonly storageClassName: string | null;
  readonly bytes: number | null;
  /** The StorageClass that admission has put in the place of the requested one, if it has. */
  readonly admittedClassName?: string | null;
}

/** Whether a StatefulSet with this claim template has to be recreated for the spec. */
export function isTemplateOutdated(template: ClaimTemplateFacts, cluster: RaftCluster): boolean {
  const { storage } = cluster.spec;
  return (
    template.storageClassName !== (storage.storageClassName ?? null) ||
    (storage.resizePolicy === "Replace" && template.bytes !== bytesOf(volumeSizeOf(cluster)))
  );
}
