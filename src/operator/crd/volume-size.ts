import type { RaftCluster } from "./api-types.ts";
import { quantityValue } from "./schema.ts";

/** Returns the size of a new volume, which exceeds `spec.storage.size` once volumes have grown. */
export function volumeSizeOf({ spec, status }: Pick<RaftCluster, "spec" | "status">): string {
  const { size } = spec.storage;
  const grownTo = status?.storage?.grownTo ?? size;
  return bytesOf(grownTo) > bytesOf(size) ? grownTo : size;
}

export function bytesOf(quantity: string | undefined): number {
  return quantityValue(quantity) ?? 0;
}
