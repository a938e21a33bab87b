import { errorCode, errorText } from "../../utils/thrown.ts";
import { BackupError, type BackupErrorCode } from "../backup-error.ts";

export interface S3Request {
  readonly bucket: string;
  readonly endpoint: string | null;
  /** The object that the request is about, as `s3://BUCKET/KEY`. */
  readonly location: string;
}

interface Problem {
  readonly code: BackupErrorCode;
  readonly text: (request: S3Request, error: Error) => string;
}

const refused = (text: Problem["text"]): Problem => ({ code: "REFUSED", text });
const unavailable = (text: Problem["text"]): Problem => ({ code: "UNAVAILABLE", text });
const wrongKey = (what: string): Problem =>
  refused((request) => `${serverOf(request)} does not accept the credentials: ${what}`);
const expired = wrongKey("AWS_SESSION_TOKEN has expired or is not valid, so get new credentials");
const full: Problem = {
  code: "FULL",
  text: ({ bucket }) => `bucket ${bucket} is full: free some space in it, or raise its quota`,
};
/**
 * The error for an S3 conflict response to an upload. It is reported as a temporary failure and
 * never as EXISTS, because servers also send a conflict while another write to the key is still in
 * progress. Only a HEAD request proves that the object exists.
 */
const conflict = unavailable(
  (request) =>
    `${serverOf(request)} reports a conflict for ${request.location}, which was not stored: try again`,
);
const missing: Problem = { code: "MISSING", text: ({ location }) => `no object ${location}` };
const elsewhere = refused(({ bucket }, error) => {
  const region = regionIn(error);
  return `bucket ${bucket} is in ${region === null ? "another region: set AWS_REGION" : `region ${region}: set AWS_REGION to that`}`;
});
const wrongClock = refused(
  (request) =>
    `the clock of this machine differs too much from that of ${serverOf(request)}: correct it`,
);
const locked = refused(
  ({ location }) =>
    `${location} is protected by the bucket's Object Lock until its retention period ends`,
);
const denied = refused(
  ({ location }) => `access to ${location} is denied: grant these credentials permission for it`,
);
const kmsRefusal = refused(
  ({ location }) =>
    `the KMS key for ${location} cannot be used: it must be enabled, and these credentials need kms:GenerateDataKey and kms:Decrypt for it`,
);
const overloaded = unavailable(
  (request) => `${serverOf(request)} has too many requests now: try again later`,
);

/**
 * The known problems by the name of the error, which is S3's error code or an error class of the
 * client.
 */
const PROBLEMS: Readonly<Record<string, Problem>> = {
  NoSuchKey: missing,
  NotFound: missing,
  NoSuchBucket: refused(
    (request) => `bucket ${request.bucket} does not exist at ${serverOf(request)}: create it`,
  ),
  InvalidBucketName: refused(({ bucket }) => `${bucket} is not a valid name of a bucket`),
  InvalidObjectState: refused(
    ({ location }) =>
      `${location} is in an archive storage class such as Glacier: restore the object in S3 first`,
  ),
  "KMS.ThrottlingException": overloaded,
  NoSuchUpload: unavailable(
    ({ location }) => `the upload of ${location} was ended by somebody else: try again`,
  ),
  InvalidAccessKeyId: wrongKey("AWS_ACCESS_KEY_ID is unknown there"),
  SignatureDoesNotMatch: wrongKey("AWS_SECRET_ACCESS_KEY does not belong to AWS_ACCESS_KEY_ID"),
  ExpiredToken: expired,
  InvalidToken: expired,
  TokenRefreshRequired: expired,
  RequestTimeTooSkewed: wrongClock,
  RequestExpired: wrongClock,
  AccessDenied: denied,
  Forbidden: denied,
  PermanentRedirect: elsewhere,
  TemporaryRedirect: elsewhere,
  AuthorizationHeaderMalformed: elsewhere,
  IllegalLocationConstraintException: elsewhere,
  // The S3 client reports this error when it cannot get credentials. Requests are only sent after
  // credentials were obtained once, so here it means that they have expired and could not be
  // renewed.
  CredentialsProviderError: unavailable(
    ({ location }, error) =>
      `the credentials for ${location} have expired, and there are no new ones: ${error.message}`,
  ),
  NotImplemented: refused((request) => `${serverOf(request)} lacks a function that is needed`),
  SlowDown: overloaded,
  ServiceUnavailable: overloaded,
  TooManyRequests: overloaded,
  // Ceph, MinIO and other servers report a full bucket with these codes.
  QuotaExceeded: full,
  XMinioAdminBucketQuotaExceeded: full,
  XMinioStorageFull: full,
  InsufficientStorage: full,
};

/** What servers say when they refuse to delete or replace an object that is to be kept. */
const LOCKED = /object lock|\bWORM\b|retention/i;

/**
 * The most characters of a server's error message that are quoted. AWS needs about 400 to name the
 * caller, the action and the resource.
 */
const REASON_LENGTH_MAX = 800;

const NETWORK_CODES: ReadonlySet<unknown> = new Set([
  "ECONNREFUSED",
  "ECONNRESET",
  "EHOSTUNREACH",
  "ENETUNREACH",
  "EPIPE",
  "ETIMEDOUT",
]);
/**
 * Matches the error codes of a failed certificate check, both OpenSSL's and those of Node.js's host
 * name check.
 */
const CERTIFICATE_CODE = /CERT|^UNABLE_TO_|^ERR_TLS_/;
/** Matches the error codes that occur when one side speaks TLS and the other does not. */
const PROTOCOL_CODE = /^(?:EPROTO|ERR_SSL_|HPE_)/;

/**
 * Converts an S3 error to a BackupError with advice for the user. Other errors, such as those of
 * the stream that is being written, are returned unchanged.
 */
export function asBackupError(error: unknown, request: S3Request): unknown {
  if (!(error instanceof Error) || error instanceof BackupError) {
    return error;
  }
  const problem = problemOf(error);
  if (problem === null) {
    return error;
  }
  const message = `${problem.text(request, error)}${problem === missing ? "" : serverReason(error)}`;
  return new BackupError(problem.code, message, { cause: error });
}

/** Quotes the server's own explanation on one line. Responses to HEAD requests have none. */
function serverReason(error: Error): string {
  const text = error.message.replaceAll(/[\s\p{Cc}]+/gu, " ").trim();
  return statusOf(error) === undefined || ["", "Unknown", "UnknownError"].includes(text)
    ? ""
    : ` (the server says ${error.name}: "${text.slice(0, REASON_LENGTH_MAX)}")`;
}

function problemOf(error: Error): Problem | null {
  const status = statusOf(error);
  if (status !== undefined && status < 500 && LOCKED.test(error.message)) {
    return locked;
  }
  if (isKmsRefusal(error)) {
    return kmsRefusal;
  }
  if (Object.hasOwn(PROBLEMS, error.name)) {
    return PROBLEMS[error.name] ?? null;
  }
  return status === undefined ? problemBefore(error) : problemByStatus(error, status);
}

function isKmsRefusal({ name, message }: Error): boolean {
  return name === "AccessDenied"
    ? /\bkms:[A-Z]/.test(message)
    : name.startsWith("KMS.") && !Object.hasOwn(PROBLEMS, name);
}

/** Classifies an error that occurred before any response arrived, such as a DNS or TLS failure. */
function problemBefore(error: Error): Problem | null {
  const code = errorCode(error);
  if (error.message === "Region is missing") {
    return refused(({ location }) => `the region of ${location} is missing: set AWS_REGION`);
  }
  if (code === "ENOTFOUND" || code === "EAI_AGAIN") {
    return unavailable((request) => {
      const host: unknown = Reflect.get(error, "hostname");
      return `${serverOf(request)} is not found: DNS has no address for ${String(host)}`;
    });
  }
  if (typeof code === "string" && CERTIFICATE_CODE.test(code)) {
    return refused(
      (request) =>
        `the certificate of ${serverOf(request)} is not trusted: ${errorText(error)}; if a private CA has signed it, name the file with the CA in NODE_EXTRA_CA_CERTS`,
    );
  }
  if (typeof code === "string" && PROTOCOL_CODE.test(code)) {
    return refused(
      (request) =>
        `${serverOf(request)} does not speak the protocol of its URL: check http or https, and the port`,
    );
  }
  return NETWORK_CODES.has(code) || error.name === "TimeoutError"
    ? unavailable((request) => `${serverOf(request)} does not answer: ${errorText(error)}`)
    : null;
}

/**
 * Classifies a response by its HTTP status if its S3 error code is unknown. Responses to HEAD
 * requests, and responses from proxies, have no such code.
 */
function problemByStatus(error: Error, status: number): Problem {
  const what = `${error.name} (${status})`;
  switch (status) {
    case 301:
    case 307:
      return elsewhere;
    case 403:
      return denied;
    case 404:
      return missing;
    case 409:
    case 412:
      return conflict;
    case 429:
    case 503:
      return overloaded;
    case 507:
      return full;
    case 500:
      return unavailable(
        (request) =>
          `${serverOf(request)} failed with ${what} for ${request.location}: see its log; its storage may be full`,
      );
    default:
      return status > 500
        ? unavailable(
            (request) =>
              `${serverOf(request)} failed with ${what} for ${request.location}: see its log`,
          )
        : refused(
            (request) =>
              `${serverOf(request)} refuses the request for ${request.location}: ${what}`,
          );
  }
}

/** Returns the HTTP status of an error response, or undefined for all other errors. */
export function statusOf(error: unknown): number | undefined {
  const status = fieldOf(fieldOf(error, "$metadata"), "httpStatusCode");
  return typeof status === "number" ? status : undefined;
}

/** Returns the bucket's region if the server's error response names it. */
function regionIn(error: Error): string | null {
  const headers = fieldOf(fieldOf(error, "$response"), "headers");
  const region = fieldOf(error, "Region") ?? fieldOf(headers, "x-amz-bucket-region");
  return typeof region === "string" && region !== "" ? region : null;
}

function fieldOf(value: unknown, name: string): unknown {
  return typeof value === "object" && value !== null ? Reflect.get(value, name) : undefined;
}

function serverOf({ endpoint }: S3Request): string {
  return endpoint === null ? "AWS" : `the S3 server ${endpoint}`;
}
