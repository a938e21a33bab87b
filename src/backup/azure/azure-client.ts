/**
 * The parts of Azure's libraries that are used. No other module imports them: the build bundles
 * this module with its imports into one file, which is loaded only when a backup is at Azure.
 */
export {
  AzureCliCredential,
  ClientSecretCredential,
  type TokenCredentialOptions,
  WorkloadIdentityCredential,
} from "@azure/identity";
export {
  AnonymousCredential,
  BlockBlobClient,
  ContainerClient,
  RestError,
  StorageSharedKeyCredential,
} from "@azure/storage-blob";
