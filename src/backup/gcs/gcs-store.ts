import { GIB } from "../../utils/byte-units.ts";
import { listAt, textAt } from "../../utils/json.ts";
import type { ListedObject } from "../backup-destination.ts";
import type {
  BucketStore,
  Download,
  Page,
  PageRequest,
  StoredObject,
  StoreSettings,
} from "../buckets/bucket-store.ts";
import { PART_BYTES } from "../buckets/part-size.ts";
import { GcsApi } from "./gcs-api.ts";
import { explainGcsError, GcsError } from "./gcs-errors.ts";
import { unexpectedReply } from "./gcs-http.ts";
import { GcsUpload, WRITE_ID } from "./gcs-upload.ts";

/** Google limits the size of an object, but not the number of its chunks. */
const OBJECT_BYTES_MAX = 5 * 1024 * GIB;
const PAGE_OBJECTS_MAX = 1000;

/**
 * Opens a bucket of Google Cloud Storage, or of another server that has its JSON API.
 *
 * @throws BackupError
 */
export function openStore(settings: StoreSettings): BucketStore {
  const { bucket, endpoint } = settings;
  const api = new GcsApi(settings);
  return {
    server: `Google Cloud Storage${endpoint === null ? "" : ` at ${api.addresses.endpoint}`}`,
    name: `bucket ${bucket}`,
    partsMax: OBJECT_BYTES_MAX / PART_BYTES,
    mayIgnoreConditions: false,
    find: (key) => find(api, key),
    download: (key, offset) => download(api, key, offset),
    list: (request) => listPage(api, request),
    async delete(key) {
      await api.call("object", { method: "DELETE", url: api.addresses.object(key) });
    },
    upload: (key, writeId) =>
      new GcsUpload({ api, key, location: `gs://${bucket}/${key}`, writeId }),
    explain: explainGcsError,
  };
}

async function find(api: GcsApi, key: string): Promise<StoredObject> {
  const url = api.addresses.object(key, { fields: "generation,size,metadata" });
  const resource = await api.get("object", url);
  if (textAt(resource, "generation") === null) {
    throw unexpectedReply("describes no object");
  }
  const size = textAt(resource, "size");
  return {
    bytes: size === null ? null : Number(size),
    writeId: textAt(resource, "metadata", WRITE_ID),
  };
}

async function download(api: GcsApi, key: string, offset: number): Promise<Download> {
  const request = {
    method: "GET",
    url: api.addresses.download(key),
    // Unless gzip is accepted, Google decompresses an object that has that Content-Encoding, and
    // ignores the range.
    headers: { "accept-encoding": "gzip", ...(offset === 0 ? {} : { range: `bytes=${offset}-` }) },
  } as const;
  const { response } = await api.open("object", request).catch(async (error: unknown) => {
    // The errors of downloads are plain text, like a proxy's. Those of a lookup show their sender.
    const isUnclear = error instanceof GcsError && error.problem === null;
    if (isUnclear && [403, 404].includes(error.answer.status)) {
      await find(api, key);
    }
    throw error;
  });
  const header = (name: string): string | null => response.headersDistinct[name]?.[0] ?? null;
  const encoding = header("content-encoding") ?? "identity";
  if (encoding !== (header("x-goog-stored-content-encoding") ?? encoding)) {
    response.destroy();
    throw unexpectedReply("was compressed or decompressed on its way");
  }
  const length = header("content-length");
  return {
    version: header("x-goog-generation"),
    contentRange: header("content-range"),
    contentLength: length === null ? null : Number(length),
    contentType: header("content-type"),
    body: response,
  };
}

async function listPage(api: GcsApi, { prefix, after, token }: PageRequest): Promise<Page> {
  const url = api.addresses.listing({
    prefix,
    maxResults: String(PAGE_OBJECTS_MAX),
    fields: "kind,nextPageToken,items(name,timeCreated)",
    ...(after === "" ? {} : { startOffset: after }),
    ...(token === null ? {} : { pageToken: token }),
  });
  const page = await api.get("bucket", url);
  // An empty page has no `items`, so only `kind` tells it from the JSON of some other server.
  if (textAt(page, "kind") !== "storage#objects") {
    throw unexpectedReply("is not a listing");
  }
  return {
    objects: listAt(page, "items").map(listed),
    next: textAt(page, "nextPageToken") || null,
  };
}

function listed(item: unknown): ListedObject {
  const key = textAt(item, "name");
  if (key === null) {
    throw unexpectedReply("lists an object without a name");
  }
  const storedMs = Date.parse(textAt(item, "timeCreated") ?? "");
  // Objects of every storage class can be read at once, even those of the class Archive.
  return { key, storedMs: Number.isNaN(storedMs) ? null : storedMs, isCold: false };
}
