import type { RaftCluster } from "./api-types.ts";
import { quantityValue } from "./schema.ts";

/** The claims that the operator has asked a StatefulSet to create for new pods. */
export interface ClaimTemplateFacts {
  readonly storageClassName: string | null;
  readonly bytes: number | null;
  /** The StorageClass that admission has put in the place of the requested one, if it has. */
  readonly admittedClassName?: string | null;
}

/** Whether a StatefulSet with this claim template has to be recreated for the spec. */
export function isTemplateOutdated(
  template: ClaimTemplateFacts,
  { spec: { storage } }: RaftCluster,
): boolean {
  return (
    template.storageClassName !== (storage.storageClassName ?? null) ||
    (storage.resizePolicy === "Replace" && template.bytes !== quantityValue(storage.size))
  );
}
