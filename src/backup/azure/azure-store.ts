import type { BucketStore, StoreSettings } from "../buckets/bucket-store.ts";
import { blobPath, containerAddress } from "./azure-addresses.ts";
import { AzureConnection, type BlockBlob } from "./azure-connection.ts";
import { explainAzureError } from "./azure-errors.ts";
import { listPage } from "./azure-listing.ts";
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
    list: (request) => listPage(connection, request),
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
