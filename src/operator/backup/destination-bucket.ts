import {
  type Bucket,
  locationText,
  parseLocation,
  PROVIDER_NAMES,
  PROVIDERS,
} from "../../backup/bucket-providers.ts";
import { textAt } from "../../utils/json.ts";
import type { RaftBackupSpec } from "../../gen/raftbackup.d.ts";

export type Destination = NonNullable<RaftBackupSpec["destination"]>;

/** The bucket of a destination, with the settings that every provider has. */
export interface DestinationBucket extends Bucket {
  readonly prefix: string | undefined;
  readonly endpoint: string | undefined;
  readonly credentialsSecretName: string | undefined;
  readonly authoritySecretName: string | undefined;
}

/** Returns null if the destination is a volume. */
export function bucketOf(destination: Destination): DestinationBucket | null {
  for (const provider of PROVIDER_NAMES) {
    const settings = destination[provider];
    if (settings !== undefined) {
      const { prefix, endpoint, credentialsSecretName, authoritySecretName } = settings;
      const bucket = PROVIDERS[provider].parts.map((field) => textAt(settings, field)).join("/");
      return { provider, bucket, prefix, endpoint, credentialsSecretName, authoritySecretName };
    }
  }
  return null;
}

/** Returns a destination that names a bucket, and has no other settings. */
export function destinationFor({ provider, bucket }: Bucket): Destination {
  const names = bucket.split("/");
  const fields = PROVIDERS[provider].parts.map((field, at) => [field, names[at]]);
  return { [provider]: Object.fromEntries(fields) };
}

export function isInBucket(destination: Destination, wanted: Bucket): boolean {
  const found = bucketOf(destination);
  return found !== null && locationText(found, "") === locationText(wanted, "");
}

/** Returns the path within its bucket or volume of a location, such as `status.location`. */
export function pathOf(location: string): string {
  return parseLocation(location)?.key ?? location;
}

export function withoutPrefix(destination: Destination): Destination {
  const { provider } = bucketOf(destination) ?? {};
  const settings = provider && destination[provider];
  if (provider !== undefined && settings !== undefined) {
    const { prefix: _inPath, ...others } = settings;
    return { [provider]: others };
  }
  const { volume } = destination;
  return volume === undefined ? {} : { volume: { claimName: volume.claimName } };
}
