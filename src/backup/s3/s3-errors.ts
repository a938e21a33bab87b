import { textAt, valueAt } from "../../utils/json.ts";
import {
  type Answer,
  denied,
  type Explanation,
  forbidden,
  full,
  garbled,
  locked,
  missing,
  noBucket,
  overloaded,
  type Problem,
  refused,
  sourceFailed,
  temporary,
  unreadable,
  uploadGone,
  wrongClock,
  wrongCredentials,
} from "../buckets/bucket-problems.ts";

const expired = wrongCredentials(
  "AWS_SESSION_TOKEN has expired or is not valid, so get new credentials",
);
const kmsRefusal = forbidden(
  ({ location }) =>
    `the KMS key for ${location} cannot be used: it must be enabled, and these credentials need kms:GenerateDataKey and kms:Decrypt for it`,
);

/** The known problems by S3's error code. */
const PROBLEMS: ReadonlyMap<unknown, Problem> = new Map(
  Object.entries({
    NoSuchKey: missing,
    NoSuchBucket: noBucket,
    InvalidBucketName: refused(({ name }) => `${name} does not have a valid name`),
    InvalidObjectState: forbidden(
      ({ location }) =>
        `${location} is in an archive storage class such as Glacier: restore the object in S3 first`,
    ),
    "KMS.ThrottlingException": overloaded,
    NoSuchUpload: uploadGone,
    BadDigest: garbled,
    IncompleteBody: garbled,
    RequestTimeout: temporary(({ server }) => `${server} has waited too long for an upload`),
    InvalidAccessKeyId: wrongCredentials("AWS_ACCESS_KEY_ID is unknown there"),
    SignatureDoesNotMatch: wrongCredentials(
      "AWS_SECRET_ACCESS_KEY does not belong to AWS_ACCESS_KEY_ID",
    ),
    ExpiredToken: expired,
    InvalidToken: expired,
    TokenRefreshRequired: expired,
    RequestTimeTooSkewed: wrongClock,
    RequestExpired: wrongClock,
    AccessDenied: denied,
    NotImplemented: refused(({ server }) => `${server} lacks a function that is needed`),
    SlowDown: overloaded,
    ServiceUnavailable: overloaded,
    TooManyRequests: overloaded,
    // Ceph, MinIO and other servers report a full bucket with these codes.
    QuotaExceeded: full,
    XMinioAdminBucketQuotaExceeded: full,
    XMinioStorageFull: full,
    InsufficientStorage: full,
  }),
);

/** The error codes that say that the bucket is in another region. */
const ELSEWHERE: ReadonlySet<unknown> = new Set([
  "PermanentRedirect",
  "TemporaryRedirect",
  "AuthorizationHeaderMalformed",
  "IllegalLocationConstraintException",
]);

/** What servers say when they refuse to delete or replace an object that is to be kept. */
const LOCKED = /object lock|\bWORM\b|retention/i;

/** What the client calls an error whose response has no message. */
const NO_MESSAGE = ["", "Error", "Unknown", "UnknownError"];

export function explainS3Error(error: Error): Explanation {
  const status = valueAt(error, "$metadata", "httpStatusCode");
  if (typeof status !== "number") {
    return { answer: null, problem: problemBefore(error) };
  }
  if (status < 300) {
    return { answer: null, problem: unreadable };
  }
  // Without a code in the response, the error's name and message are made up by the client.
  const code = textAt(error, "Code") || null;
  const message = code === null || NO_MESSAGE.includes(error.message) ? "" : error.message;
  const answer = { status, code, message };
  return { answer, problem: problemOf(answer, error) };
}

/** Whether the server lacks a function. Some say so with status 501, and others with 400. */
export function isNotImplemented(error: unknown): boolean {
  const answer = error instanceof Error ? explainS3Error(error).answer : null;
  return answer?.status === 501 || answer?.code === "NotImplemented";
}

function problemBefore({ name, message }: Error): Problem | null {
  if (message === "Region is missing") {
    return refused(({ location }) => `the region of ${location} is missing: set AWS_REGION`);
  }
  // Credentials were obtained just before the request, so they have expired since.
  return name === "CredentialsProviderError" ? sourceFailed("their source", message) : null;
}

function problemOf({ status, code, message }: Answer, error: Error): Problem | null {
  if (status < 500 && LOCKED.test(message)) {
    return locked("the bucket's Object Lock");
  }
  if (code === "AccessDenied" && /\bkms:[A-Z]/.test(message)) {
    return kmsRefusal;
  }
  if (ELSEWHERE.has(code)) {
    return elsewhere(error);
  }
  return PROBLEMS.get(code) ?? (code?.startsWith("KMS.") === true ? kmsRefusal : null);
}

function elsewhere(error: Error): Problem {
  const region =
    valueAt(error, "Region") ?? valueAt(error, "$response", "headers", "x-amz-bucket-region");
  const where =
    typeof region === "string" && region !== ""
      ? `region ${region}: set AWS_REGION to that`
      : "another region: set AWS_REGION";
  return refused(({ name }) => `${name} is in ${where}`);
}
