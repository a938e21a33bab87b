import { valueAt } from "../../utils/json.ts";
import type { BucketStore, Page, PageRequest, StoreSettings } from "../buckets/bucket-store.ts";
import { blobPath, containerAddress } from "./azure-addresses.ts";
import type { BlobItem, ContainerClient } from "./azure-client.ts";
import { AzureConnection, type BlockBlob } from "./azure-connection.ts";
import { explainAzureError } from "./azure-errors.ts";
import { AzureUpload, BLOCKS_MAX, WRITE_ID } from "./azure-upload.ts";

/**
 * Opens a container of Azure Blob Storage.
 *
 * @throws BackupError
 */
export function openStore(settings: StoreSettings): BucketStore {
  const address = containerAddress(settings.bucket, settings.endpoint);
  const connection = new AzureConnection(address, settings);
  const blob = (key: string): Promise<BlockBlob> => connection.blob(blobPath(key));
  return {
    server: settings.endpoint === null ? "Azure" : `the Azure server ${address.service}`,
    name: `container ${address.container}`,
    partsMax: BLOCKS_MAX,
    mayIgnoreConditions: false,
    async find(key) {
      const { contentLength, metadata } = await (await blob(key)).getProperties();
      return { bytes: contentLength ?? null, writeId: metadata?.[WRITE_ID] ?? null };
    },
    download: async (key, offset) => await (await blob(key)).downloadFrom(offset),
    list: async (request) => await listPage(await connection.container(), request),
    async delete(key) {
      // Without this option, Azure refuses to delete a blob that has snapshots.
      await (await blob(key)).delete({ deleteSnapshots: "include" });
    },
    upload(key, writeId) {
      const path = blobPath(key);
      return new AzureUpload(() => connection.blob(path), writeId);
    },
    explain: explainAzureError,
  };
}

async function listPage(
  container: ContainerClient,
  { prefix, after, token }: PageRequest,
): Promise<Page> {
  const pages = container
    .listBlobsFlat({ prefix, includeMetadata: true, ...(after === "" ? {} : { startFrom: after }) })
    .byPage(token === null ? {} : { continuationToken: token });
  const first = await pages.next();
  if (first.done === true) {
    throw new TypeError(`the listing of ${prefix} comes without a page`);
  }
  const { segment, continuationToken } = first.value;
  return {
    objects: segment.blobItems
      .filter((item) => !isDirectory(item))
      .map(({ name, properties }) => ({
        key: name,
        storedMs: properties.lastModified.getTime(),
        // A blob stays in this tier while it is rehydrated. The tier named Cold can be read.
        isCold: properties.accessTier === "Archive" || Boolean(properties.archiveStatus),
      })),
    next: continuationToken || null,
  };
}

/** An account with a hierarchical namespace lists each directory as an empty blob. */
function isDirectory({ properties, metadata }: BlobItem): boolean {
  return (
    valueAt(properties, "ResourceType") === "directory" ||
    Object.entries(metadata ?? {}).some(
      ([name, value]) => name.toLowerCase() === "hdi_isfolder" && value === "true",
    )
  );
}
