import type {
  BackupDestination,
  ListedObject,
  ListingOptions,
} from "../../src/backup/backup-destination.ts";

/** Collects a whole listing in its own order, with exact storage classes. */
export async function objectsIn(
  destination: BackupDestination,
  prefix: string,
  options: ListingOptions = {},
): Promise<readonly ListedObject[]> {
  const objects: ListedObject[] = [];
  for await (const object of destination.listing(prefix, { wantsCold: true, ...options })) {
    objects.push(object);
  }
  return objects;
}
