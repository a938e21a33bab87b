/**
 * The parts of the S3 client that are used. No other module imports it: the build bundles this
 * module with its imports into one file, which is loaded only when a backup is in S3.
 */
export {
  AbortMultipartUploadCommand,
  CompleteMultipartUploadCommand,
  CreateMultipartUploadCommand,
  DeleteObjectCommand,
  GetObjectCommand,
  HeadObjectCommand,
  ListObjectsV2Command,
  type ListObjectsV2CommandInput,
  type ListObjectsV2CommandOutput,
  PutObjectCommand,
  S3Client,
  UploadPartCommand,
} from "@aws-sdk/client-s3";
export { fromIni } from "@aws-sdk/credential-provider-ini";
export { parseKnownFiles } from "@smithy/core/config";
