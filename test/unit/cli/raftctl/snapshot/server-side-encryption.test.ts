import { expect, it } from "vitest";
import { serverSideEncryptionOf } from "../../../../../src/cli/raftctl/snapshot/server-side-encryption.ts";

function read(options: Partial<Record<"s3-sse" | "s3-kms-key-id", string>>): unknown {
  const names = ["s3-sse", "s3-kms-key-id"] as const;
  const given = names.flatMap((name) => {
    const value = options[name];
    return value === undefined ? [] : [[name, value] as const];
  });
  return serverSideEncryptionOf({ values: new Map(given) });
}

it.each([
  [{}, null],
  [{ "s3-sse": "AES256" }, { kind: "AES256", kmsKeyId: null }],
  [{ "s3-kms-key-id": "alias/a" }, { kind: "aws:kms", kmsKeyId: "alias/a" }],
])("reads %o as %o", (options, wanted) => {
  expect(read(options)).toEqual(wanted);
});

it.each([
  [{ "s3-sse": "kms" }, 'must be one of AES256, aws:kms, aws:kms:dsse, found "kms"'],
  [{ "s3-kms-key-id": "" }, "must be the ID, ARN or alias of a KMS key"],
  [{ "s3-sse": "AES256", "s3-kms-key-id": "a" }, "needs --s3-sse aws:kms"],
])("refuses %o", (options, message) => {
  expect(() => read(options)).toThrow(message);
});
