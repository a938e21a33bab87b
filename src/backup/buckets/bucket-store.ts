import type { Agent } from "node:http";
import type { Readable } from "node:stream";
import type { ListedObject } from "../backup-destination.ts";
import type { Explanation } from "./bucket-problems.ts";

export type Environment = Readonly<Record<string, string | undefined>>;

/**
 * The requests of one provider's API. Each method makes one attempt, and throws the errors of the
 * provider's library as they are. `BucketDestination` retries, resumes and words the errors.
 */
export interface BucketStore extends Partial<Disposable> {
  /** What messages call the server, such as `AWS` or `the S3 server https://minio:9000`. */
  readonly server: string;
  /** What messages call the bucket, such as `bucket backups` or `container backups`. */
  readonly name: string;
  /** The most parts that one object can have. */
  readonly partsMax: number;
  /** True if the server might replace an object although the upload's condition forbids that. */
  readonly mayIgnoreConditions: boolean;
  /** Looks an object up. If it does not exist, this throws an error that is `missing`. */
  find(key: string): Promise<StoredObject>;
  /** Begins to download an object, and asks the server to leave out the first `offset` bytes. */
  download(key: string, offset: number): Promise<Download>;
  /** Fetches one page. It throws unless the response is a complete page of a listing. */
  list(request: PageRequest): Promise<Page>;
  delete(key: string): Promise<void>;
  /** Prepares an upload without sending a request. The object gets `writeId` as metadata. */
  upload(key: string, writeId: string): Upload;
  /** Tells what an error of the other methods means, as far as the provider knows. */
  explain(error: Error): Explanation;
}

export interface StoredObject {
  readonly bytes: number | null;
  /** The id of the upload that has created the object, or null if another program did. */
  readonly writeId: string | null;
}

export interface Download {
  /** Differs between two objects that had the same key, such as an ETag. Null if unknown. */
  readonly version: string | null;
  /** The response's header Content-Range. It is null if the server sends the whole object. */
  readonly contentRange: string | null;
  /** The response's header Content-Length. */
  readonly contentLength: number | null;
  readonly contentType: string | null;
  readonly body: Readable;
}

export interface PageRequest {
  readonly prefix: string;
  /** The server may leave out the keys up to this one. It is empty if all keys are wanted. */
  readonly after: string;
  /** The `next` of the page before, or null for the first page. */
  readonly token: string | null;
  /** False if the caller ignores `isCold`, so that no further request needs to determine it. */
  readonly wantsCold: boolean;
}

export interface Page {
  readonly objects: readonly ListedObject[];
  /** Null on the last page. An earlier page may be empty. */
  readonly next: string | null;
}

/** All parts of an object but the last have 16 MiB. Only an empty object has an empty part. */
export interface Part {
  /** Counts from 1. */
  readonly number: number;
  /** The position of the part in the object. */
  readonly offset: number;
  /** The memory is used for the next part as soon as this one has been stored. */
  readonly body: Buffer;
}

/**
 * An object that is being written. After a failure, `add` or `commit` is called again with the same
 * part, and the failed attempt may have taken effect.
 */
export interface Upload {
  /** Stores a part other than the last. The object does not exist yet. */
  add(part: Part): Promise<void>;
  /** Stores the last part, and creates the object on the condition that its key is free. */
  commit(last: Part): Promise<void>;
  /** Discards the stored parts. It must never delete an object. */
  abort(): Promise<void>;
}

/** The agents through which all requests must go, also those for credentials. */
export interface BucketAgents {
  readonly http: Agent;
  readonly https: Agent;
}

/** What a provider needs to open a bucket. */
export interface StoreSettings {
  /** The part of a location between the scheme and the key. */
  readonly bucket: string;
  /** The URL of the server, or null for the provider's own. */
  readonly endpoint: string | null;
  /** A folder with credentials, such as a mounted Secret. It is read again for every request. */
  readonly credentialsFolder: string | null;
  /** The hosts beside the provider's own that may receive tokens. */
  readonly tokenHosts: readonly string[];
  readonly environment: Environment;
  readonly agents: BucketAgents & {
    /** Trusts the CAs of a file instead of the usual ones. @throws BackupError REFUSED */
    trustOnly(bundle: { readonly path: string; readonly setting: string }): void;
  };
  readonly s3?: S3Options;
}

export type OpenStore = (settings: StoreSettings) => BucketStore | Promise<BucketStore>;

export interface S3Options {
  /** True to address objects as `BUCKET.ENDPOINT/KEY` instead of `ENDPOINT/BUCKET/KEY`. */
  readonly isVirtualHost?: boolean;
  /** The server-side encryption of new objects. By default, the bucket's own setting applies. */
  readonly encryption?: ServerSideEncryption | null;
  /** The checksum that is sent with uploads. The default is MD5, or SHA-256 in FIPS mode. */
  readonly checksum?: PartChecksum;
}

export const SERVER_SIDE_KINDS = ["AES256", "aws:kms", "aws:kms:dsse"] as const;

/** How the S3 server is asked to encrypt new objects. */
export interface ServerSideEncryption {
  readonly kind: (typeof SERVER_SIDE_KINDS)[number];
  /** The id of the KMS key to encrypt with, or null to let the server choose the key. */
  readonly kmsKeyId: string | null;
}

/**
 * The checksum algorithm for uploaded parts. Buckets with Object Lock refuse parts without a
 * checksum. Some servers support only MD5, which Node.js does not have in FIPS mode.
 */
export type PartChecksum = "MD5" | "SHA256";
