/**
 * The kinds of buckets, and their locations. A provider is one row here and one folder beside this
 * file. This module loads no library, so the operator and every command may import it.
 */
import type { BucketDestination, BucketOptions } from "./buckets/bucket-destination.ts";
import type { OpenStore } from "./buckets/bucket-store.ts";

/** Each is also the provider's field in a destination, and the start of its options' names. */
export const PROVIDER_NAMES = ["s3", "azure", "gcs"] as const;
export type ProviderName = (typeof PROVIDER_NAMES)[number];

interface Provider {
  readonly scheme: string;
  /** The fields of a destination that a location has before the key, in their order. */
  readonly parts: readonly ("account" | "container" | "bucket")[];
  /** The environment variables that name the server if `--NAME-endpoint` is not given. */
  readonly endpointVariables: readonly string[];
  /** True if requests carry tokens, which only certain hosts may receive. */
  readonly sendsTokens: boolean;
  /** What the provider calls the permission to list a bucket. */
  readonly listPermission: string;
  /** What a pod without a Secret needs in order to log in with its workload identity. */
  readonly identity: {
    readonly labels?: Readonly<Record<string, string>>;
    readonly variables?: Readonly<Record<string, string>>;
  };
  /** Loads the provider's code, which is larger than the rest of raftctl. */
  readonly load: () => Promise<{ readonly openStore: OpenStore }>;
}

export const PROVIDERS: Readonly<Record<ProviderName, Provider>> = {
  s3: {
    scheme: "s3",
    parts: ["bucket"],
    endpointVariables: ["AWS_ENDPOINT_URL_S3", "AWS_ENDPOINT_URL"],
    sendsTokens: false,
    listPermission: "s3:ListBucket",
    identity: {},
    load: () => import("./s3/s3-store.ts"),
  },
  azure: {
    scheme: "az",
    parts: ["account", "container"],
    endpointVariables: [],
    sendsTokens: true,
    listPermission: "to list blobs, which the role Storage Blob Data Reader includes",
    identity: { labels: { "azure.workload.identity/use": "true" } },
    load: () => import("./azure/azure-store.ts"),
  },
  gcs: {
    scheme: "gs",
    parts: ["bucket"],
    endpointVariables: [],
    sendsTokens: true,
    listPermission: "storage.objects.list",
    identity: { variables: { GCE_METADATA_HOST: "169.254.169.254" } },
    load: () => import("./gcs/gcs-store.ts"),
  },
};

export interface Bucket {
  readonly provider: ProviderName;
  /** The bucket's name, which at Azure is `ACCOUNT/CONTAINER`. */
  readonly bucket: string;
}

export interface BucketLocation extends Bucket {
  /** The rest of the location as it was written. It is empty for the root of the bucket. */
  readonly key: string;
}

/** Returns the provider whose scheme a text begins with, or null. */
export function providerOf(text: string): ProviderName | null {
  const scheme = /^(\w+):\//.exec(text)?.[1]?.toLowerCase();
  return PROVIDER_NAMES.find((name) => PROVIDERS[name].scheme === scheme) ?? null;
}

/** Parses a location such as `s3://BUCKET/KEY`. Returns null for any other text. */
export function parseLocation(text: string): BucketLocation | null {
  const provider = providerOf(text);
  const rest = /^\w+:\/\/(.*)$/s.exec(text)?.[1]?.split("/");
  if (provider === null || rest === undefined) {
    return null;
  }
  const { length } = PROVIDERS[provider].parts;
  const names = rest.slice(0, length);
  return names.length < length || names.includes("")
    ? null
    : { provider, bucket: names.join("/"), key: rest.slice(length).join("/") };
}

export function locationText({ provider, bucket }: Bucket, key: string): string {
  return `${PROVIDERS[provider].scheme}://${bucket}/${key}`;
}

/** Returns the form of a provider's locations for messages, such as `s3://BUCKET/KEY`. */
export function locationForm(provider: ProviderName): string {
  const bucket = PROVIDERS[provider].parts.join("/").toUpperCase();
  return locationText({ provider, bucket }, "KEY");
}

/** The environment variable that names the folder with a provider's credentials. */
export function credentialsVariable(provider: ProviderName): string {
  return `RAFT_${provider.toUpperCase()}_CREDENTIALS_DIR`;
}

/** Opens a bucket without sending a request. @throws BackupError if a setting is wrong. */
export async function openBucket(
  provider: ProviderName,
  options: BucketOptions,
): Promise<BucketDestination> {
  const { scheme, load } = PROVIDERS[provider];
  const [{ openStore }, shared] = await Promise.all([
    load(),
    import("./buckets/bucket-destination.ts"),
  ]);
  return await shared.BucketDestination.open({ scheme, open: openStore }, options);
}
