import { createHash } from "node:crypto";
import { conflict, ProblemError, unconfirmed } from "../buckets/bucket-problems.ts";
import type { Part, PartChecksum, ServerSideEncryption, Upload } from "../buckets/bucket-store.ts";
import {
  AbortMultipartUploadCommand,
  CompleteMultipartUploadCommand,
  CreateMultipartUploadCommand,
  PutObjectCommand,
  type S3Client,
  UploadPartCommand,
} from "./s3-client.ts";
import { isNotImplemented } from "./s3-errors.ts";

/** The name of the metadata field that holds the id of an object's upload. */
export const WRITE_ID = "raft-write-id";

interface Target {
  readonly client: S3Client;
  readonly object: { readonly Bucket: string; readonly Key: string };
  readonly writeId: string;
  readonly checksum: PartChecksum;
  readonly encryption: ServerSideEncryption | null;
}

/** Writes an object of one part with a single request, and a larger one as a multipart upload. */
export class S3Upload implements Upload {
  readonly #target: Target;
  readonly #parts: { PartNumber: number; ETag: string; ChecksumSHA256?: string }[] = [];
  #uploadId: string | undefined;
  #isConditional = true;

  constructor(target: Target) {
    this.#target = target;
  }

  async add({ number: PartNumber, body }: Part): Promise<void> {
    const { client, object } = this.#target;
    const UploadId = (this.#uploadId ??= await this.#begin());
    const { ETag, ChecksumSHA256 } = await client.send(
      new UploadPartCommand({ ...object, ...this.#content(body), UploadId, PartNumber }),
    );
    if (ETag === undefined) {
      throw new ProblemError(unconfirmed);
    }
    this.#parts[PartNumber - 1] = {
      PartNumber,
      ETag,
      ...(ChecksumSHA256 === undefined ? {} : { ChecksumSHA256 }),
    };
  }

  async commit(last: Part): Promise<void> {
    if (last.number > 1 && this.#parts.length < last.number) {
      await this.add(last);
    }
    let response: { readonly ETag?: string | undefined };
    try {
      response = await this.#create(last);
    } catch (error) {
      if (!(this.#isConditional && isNotImplemented(error))) {
        throw error;
      }
      // This server refuses the condition. After a conflict, the next attempt is only made if a
      // lookup shows that the key is free, so that attempt can do without the condition.
      this.#isConditional = false;
      throw new ProblemError(conflict);
    }
    if (response.ETag === undefined) {
      throw new ProblemError(unconfirmed);
    }
  }

  async abort(): Promise<void> {
    const { client, object } = this.#target;
    if (this.#uploadId !== undefined) {
      const request = new AbortMultipartUploadCommand({ ...object, UploadId: this.#uploadId });
      await client.send(request);
    }
  }

  async #create(last: Part): Promise<{ readonly ETag?: string | undefined }> {
    const { client, object } = this.#target;
    const condition = this.#isConditional ? { IfNoneMatch: "*" } : {};
    if (last.number === 1) {
      const content = this.#content(last.body);
      return await client.send(
        new PutObjectCommand({ ...this.#labels(), ...content, ...condition }),
      );
    }
    const upload = { ...object, UploadId: this.#uploadId, MultipartUpload: { Parts: this.#parts } };
    return await client.send(new CompleteMultipartUploadCommand({ ...upload, ...condition }));
  }

  async #begin(): Promise<string> {
    const { client, checksum } = this.#target;
    const algorithm = checksum === "MD5" ? {} : { ChecksumAlgorithm: checksum };
    const request = new CreateMultipartUploadCommand({ ...this.#labels(), ...algorithm });
    const { UploadId } = await client.send(request);
    if (UploadId === undefined) {
      throw new ProblemError(unconfirmed);
    }
    return UploadId;
  }

  /**
   * The fields for server-side encryption and the object's metadata go only into the request that
   * creates the object (PutObject or CreateMultipartUpload). S3 refuses them in the others.
   */
  #labels(): Target["object"] & {
    readonly Metadata: Record<string, string>;
    readonly ServerSideEncryption?: ServerSideEncryption["kind"];
    readonly SSEKMSKeyId?: string;
  } {
    const { object, writeId, encryption } = this.#target;
    const { kind = null, kmsKeyId = null } = encryption ?? {};
    return {
      ...object,
      ...(kind === null ? {} : { ServerSideEncryption: kind }),
      ...(kmsKeyId === null ? {} : { SSEKMSKeyId: kmsKeyId }),
      Metadata: { [WRITE_ID]: writeId },
    };
  }

  #content(
    Body: Buffer,
  ): { readonly Body: Buffer } & ({ ContentMD5: string } | { ChecksumSHA256: string }) {
    return this.#target.checksum === "MD5"
      ? { Body, ContentMD5: createHash("md5").update(Body).digest("base64") }
      : { Body, ChecksumSHA256: createHash("sha256").update(Body).digest("base64") };
  }
}
