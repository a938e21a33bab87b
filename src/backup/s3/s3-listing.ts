import { Readable } from "node:stream";
import { buffer } from "node:stream/consumers";
import { isRecord } from "../../utils/json.ts";
import { ProblemError, unreadable } from "../buckets/bucket-problems.ts";
import type { Page, PageRequest } from "../buckets/bucket-store.ts";
import {
  ListObjectsV2Command,
  type ListObjectsV2CommandInput,
  type ListObjectsV2CommandOutput,
  type S3Client,
} from "./s3-client.ts";

/** Objects of these storage classes can only be read while S3 keeps a restored copy of them. */
const COLD_CLASSES: ReadonlySet<unknown> = new Set(["GLACIER", "DEEP_ARCHIVE"]);
/** Matches the end of a complete listing, which is the end of its root element. */
const LISTING_END = /<\/ListBucketResult\s*>\s*$|<ListBucketResult(?:\s[^<>]*)?\/>\s*$/;
/** These prefixes tell which parameter of the next request a page's `next` is for. */
const [BY_TOKEN, BY_KEY] = ["token:", "key:"];

export async function listPage(
  client: S3Client,
  Bucket: string,
  { prefix: Prefix, after, token, wantsCold }: PageRequest,
): Promise<Page> {
  const request = { Bucket, Prefix, ...positionOf(token, after) };
  let page = await send(client, request);
  if (wantsCold && page.Contents?.some((one) => COLD_CLASSES.has(one.StorageClass)) === true) {
    // Not every S3 server knows the `RestoreStatus` attribute, so it is only requested if some
    // objects are in cold storage.
    page = await send(client, { ...request, OptionalObjectAttributes: ["RestoreStatus"] });
  }
  return {
    objects: (page.Contents ?? []).map(({ Key, LastModified, StorageClass, RestoreStatus }) => {
      if (Key === undefined) {
        throw new ProblemError(unreadable);
      }
      return {
        key: Key,
        storedMs: LastModified?.getTime() ?? null,
        isCold: COLD_CLASSES.has(StorageClass) && RestoreStatus?.IsRestoreInProgress !== false,
      };
    }),
    next: nextOf(page),
  };
}

function positionOf(token: string | null, after: string): Partial<ListObjectsV2CommandInput> {
  if (token === null) {
    return after === "" ? {} : { StartAfter: after };
  }
  return token.startsWith(BY_KEY)
    ? { StartAfter: token.slice(BY_KEY.length) }
    : { ContinuationToken: token.slice(BY_TOKEN.length) };
}

/** Some servers say that a page is truncated, but give no token for the next one. */
function nextOf(page: ListObjectsV2CommandOutput): string | null {
  if (page.NextContinuationToken) {
    return `${BY_TOKEN}${page.NextContinuationToken}`;
  }
  if (page.IsTruncated !== true) {
    return null;
  }
  const last = page.Contents?.at(-1)?.Key;
  if (last === undefined) {
    throw new ProblemError(unreadable);
  }
  return `${BY_KEY}${last}`;
}

/** The client takes an empty body, or any other XML, for the last page of a listing. */
function send(
  client: S3Client,
  request: ListObjectsV2CommandInput,
): Promise<ListObjectsV2CommandOutput> {
  const command = new ListObjectsV2Command(request);
  command.middlewareStack.add(
    (next) => async (call) => {
      const result = await next(call);
      const { response } = result;
      const { statusCode, body } = isRecord(response) ? response : {};
      if (isRecord(response) && Number(statusCode) < 300) {
        const bytes = body instanceof Readable ? await buffer(body) : Buffer.alloc(0);
        if (!LISTING_END.test(bytes.subarray(-1024).toString())) {
          throw new ProblemError(unreadable);
        }
        Object.assign(response, { body: Readable.from([bytes]) });
      }
      return result;
    },
    { step: "deserialize", priority: "low" },
  );
  return client.send(command);
}
