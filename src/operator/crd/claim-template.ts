import type { RaftCluster } from "./api-types.ts";
import { quantityValue } from "./schema.ts";

/** The claims that a StatefulSet creates for new pods. */
export interface ClaimTemplateFacts {
  readonly storageClassName: string | null;
  readonly bytes: number | null;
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
