import { valueAt } from "../../utils/json.ts";
import { errorCode } from "../../utils/thrown.ts";
import {
  type Answer,
  conflict,
  type Explanation,
  forbidden,
  garbled,
  interrupted,
  locked,
  missing,
  noBucket,
  otherProblem,
  overloaded,
  type Problem,
  refused,
  temporary,
  unreadable,
  uploadGone,
  wrongClock,
  wrongCredentials,
} from "../buckets/bucket-problems.ts";
import { RestError } from "./azure-client.ts";
import { withoutCredentialsOf } from "./azure-redaction.ts";

const notPermitted = forbidden(
  ({ location }) =>
    `access to ${location} is denied: grant the role Storage Blob Data Contributor, which can take several minutes to apply, or use a SAS for the container with the permissions rwdl`,
);
const leased = forbidden(
  ({ location }) => `another program holds a lease on ${location}: release or break the lease`,
);
const wrongToken = wrongCredentials(
  "the token is not valid there, so check that the identity belongs to the tenant of the storage account",
);

/** The known problems by Azure's error code. */
const PROBLEMS: ReadonlyMap<unknown, Problem> = new Map(
  Object.entries({
    BlobNotFound: missing,
    ContainerNotFound: noBucket,
    ContainerBeingDeleted: noBucket,
    BlobAlreadyExists: conflict,
    ConditionNotMet: conflict,
    InvalidBlockList: uploadGone,
    InvalidBlobOrBlock: refused(
      ({ location }) =>
        `another program has left uncommitted blocks at ${location}: give another name`,
    ),
    // A range is only requested to resume a download, so the blob has become shorter since.
    InvalidRange: interrupted(
      ({ location }) => `${location} was replaced while it was read: try again`,
    ),
    Md5Mismatch: garbled,
    BlobArchived: forbidden(
      ({ location }) => `${location} is in the archive tier: rehydrate the blob first`,
    ),
    BlobBeingRehydrated: forbidden(
      ({ location }) =>
        `${location} is still being rehydrated from the archive tier: wait, which can take 15 hours`,
    ),
    BlobImmutableDueToPolicy: locked("an immutability policy"),
    BlobImmutableDueToLegalHold: locked("a legal hold", "that is cleared"),
    LeaseIdMissing: leased,
    InvalidAuthenticationInfo: wrongToken,
    KeyBasedAuthenticationNotPermitted: wrongCredentials(
      "the storage account does not allow its keys or a SAS made with them, so use workload identity or a client secret",
    ),
    AuthorizationFailure: refused(
      ({ location }) =>
        `access to ${location} is denied: check that the firewall of the storage account admits this network, and then check the credentials`,
    ),
    AuthorizationPermissionMismatch: notPermitted,
    AuthorizationResourceTypeMismatch: notPermitted,
    AuthorizationServiceMismatch: notPermitted,
    InsufficientAccountPermissions: notPermitted,
    AuthorizationSourceIPMismatch: wrongCredentials("the SAS does not allow this IP address"),
    AuthorizationProtocolMismatch: wrongCredentials("the SAS allows only HTTPS"),
    AccountRequiresHttps: refused(
      ({ server }) => `${server} accepts only HTTPS: correct the endpoint`,
    ),
    AccountIsDisabled: refused(
      ({ name }) => `the storage account of ${name} is disabled: check its subscription`,
    ),
    ServerBusy: overloaded,
    OperationTimedOut: temporary(
      ({ server, location }) => `${server} took too long for ${location}: try again`,
    ),
  }),
);

/** The statuses whose usual meaning, a taken key, needs a known error code. */
const AMBIGUOUS_STATUSES: ReadonlySet<number> = new Set([409, 412]);

export function explainAzureError(error: Error): Explanation {
  const response = error instanceof RestError ? (error.response ?? null) : null;
  if (response === null || response.status < 300) {
    const isUnreadable = response !== null || errorCode(error) === "PARSE_ERROR";
    return { answer: null, problem: isUnreadable ? unreadable : null };
  }
  const { status, headers, request } = response;
  const field = (name: string): string => {
    const value = valueAt(response, "parsedBody", name);
    return typeof value === "string" ? withoutCredentialsOf(request, value) : "";
  };
  // The response to a HEAD request has no body, and names the error only in this header.
  const code = withoutCredentialsOf(request, headers.get("x-ms-error-code") ?? field("code"));
  const answer = { status, code: /^\w{1,80}$/.test(code) ? code : null, message: field("message") };
  // The detail is never quoted, because it has signatures and the text that they sign.
  const problem =
    code === "AuthenticationFailed"
      ? authenticationProblem(field("authenticationErrorDetail"))
      : problemOf(answer);
  return { answer, problem };
}

function authenticationProblem(detail: string): Problem {
  if (/date header too/i.test(detail)) {
    return wrongClock;
  }
  return wrongCredentials(
    /time frame|expiry time/i.test(detail)
      ? "AZURE_STORAGE_SAS_TOKEN has expired or is not valid yet, so create a new SAS"
      : "the account key or the SAS is wrong, has expired or belongs to another account",
  );
}

function problemOf(answer: Answer): Problem | null {
  return (
    PROBLEMS.get(answer.code) ??
    (AMBIGUOUS_STATUSES.has(answer.status) ? otherProblem(answer) : null)
  );
}
