import { isRecord, listAt, parseJson, textAt, valueAt } from "../../utils/json.ts";
import {
  type Answer,
  conflict,
  denied,
  type Explanation,
  forbidden,
  garbled,
  interrupted,
  locked,
  missing,
  noBucket,
  overloaded,
  type Problem,
  refused,
  temporary,
  uploadGone,
} from "../buckets/bucket-problems.ts";
import { hideSecrets, type HttpReply } from "./gcs-http.ts";

/** What a request addresses. Google reports each of them as `notFound` if it does not exist. */
export type Subject = "bucket" | "object" | "session";

export interface SentRequest {
  readonly subject: Subject;
  /** The token, or the id of the upload session. */
  readonly secret: string;
  /** True if the token was obtained for an earlier request, so that a new one may work. */
  readonly isTokenReused: boolean;
}

/** The statuses for an upload session that has expired, has failed or was cancelled. */
const SESSION_GONE: ReadonlySet<number> = new Set([404, 410, 499]);
const CHECKSUM_MISMATCH = /^provided (?:CRC32C|MD5 hash) .* match/i;

const staleToken = temporary(({ server }) => `${server} no longer accepts the token: try again`);
const garbledSession = interrupted(
  ({ location }) => `${location} was damaged on its way to the server: try again`,
);

interface Rule {
  readonly reason?: RegExp;
  /** Google often sends a general reason such as `forbidden`, and then only the message tells. */
  readonly message?: RegExp;
  readonly problem: Problem;
}

/** The meanings of the client errors (4xx). The first rule that matches decides. */
const RULES: readonly Rule[] = [
  {
    reason: /^objectUnderActiveHold$/,
    message: /' is under active [\w-]+ hold/,
    problem: locked("a hold", "that is released"),
  },
  {
    reason: /^retentionPolicyNotMet$/,
    message: /' is subject to .*retention/,
    problem: locked("a retention policy"),
  },
  { reason: /^(?:user)?rateLimitExceeded$/i, problem: overloaded },
  {
    reason: /^(?:accountDisabled|userProjectAccountProblem)$/i,
    message: /^The billing account for /,
    problem: refused(
      ({ name }) => `the project of ${name} is disabled: check the project's billing account`,
    ),
  },
  {
    reason: /^userProjectMissing$/i,
    message: /^Bucket is a requester pays bucket/i,
    problem: refused(
      ({ name }) =>
        `${name} has Requester Pays, which is not supported: turn it off, or use another bucket`,
    ),
  },
  {
    reason: /^cloudKms/,
    message: /\bCloud KMS\b/,
    problem: forbidden(
      ({ location }) =>
        `the KMS key for ${location} cannot be used: enable the key, and grant the project's Cloud Storage service agent the role roles/cloudkms.cryptoKeyEncrypterDecrypter for it`,
    ),
  },
  {
    reason: /^resourceIsEncryptedWithCustomerEncryptionKey$/,
    problem: forbidden(
      ({ location }) =>
        `${location} is encrypted with a customer-supplied key, which is not supported: copy it to an object without such a key`,
    ),
  },
  {
    reason: /^ACCESS_TOKEN_SCOPE_INSUFFICIENT$/,
    message: /^Provided scope\(s\) are not|insufficient authentication scopes|^Insufficient Perm/,
    problem: forbidden(
      ({ location }) =>
        `the access scopes of the token do not allow this request for ${location}: it is probably the token of the node's account, so enable workload identity for the node pool, or use a key`,
    ),
  },
  {
    reason: /^vpcServiceControls$/,
    message: /^Request is prohibited by organization's policy/,
    problem: refused(
      ({ location }) =>
        `VPC Service Controls block the access to ${location}: allow it in the service perimeter`,
    ),
  },
  {
    // This reason has status 412, which otherwise means that the key is taken.
    reason: /^orgPolicyConstraintFailed$/,
    message: /^Request violates constraint /,
    problem: refused(
      ({ location }) =>
        `an organization policy forbids the request for ${location}: make the bucket meet the constraint`,
    ),
  },
  {
    // Google sends this with the status and the reason of a taken key.
    message: /\buniform bucket[ -]level access\b/i,
    problem: refused(
      ({ name }) =>
        `${name} has fine-grained access control, which a federated token cannot use: enable uniform bucket-level access for it`,
    ),
  },
  { reason: /^conditionNotMet$/, problem: conflict },
  { reason: /^(?:forbidden|insufficientPermissions)$/, problem: denied },
];

/** A response of the storage server that reports an error. It holds no secret of its request. */
export class GcsError extends Error {
  override readonly name = "GcsError";
  readonly answer: Answer;
  readonly problem: Problem | null;

  constructor(reply: HttpReply, request: SentRequest) {
    super(`the server responded with status ${reply.status}`);
    this.answer = answerOf(reply, request.secret);
    this.problem = problemOf(this.answer, request, isFromGoogle(reply));
  }
}

export function explainGcsError(error: Error): Explanation {
  return error instanceof GcsError ? error : { answer: null, problem: null };
}

function answerOf({ status, text }: HttpReply, secret: string): Answer {
  const body = parseJson(text);
  const reason = textAt(listAt(body, "error", "errors")[0], "reason");
  // The errors of downloads are plain text. A web page of a proxy is not worth quoting.
  const plain = /^\s*[<{]/.test(text) ? "" : text.trim();
  return {
    status,
    code: reason !== null && /^[\w.]{1,80}$/.test(reason) ? hideSecrets(reason, [secret]) : null,
    message: hideSecrets(textAt(body, "error", "message") ?? plain, [secret]),
  };
}

/** Whether an error has the form of the JSON API, or the words of Google's downloads. */
function isFromGoogle({ text }: HttpReply): boolean {
  return isRecord(valueAt(parseJson(text), "error")) || text.startsWith("No such object: ");
}

function problemOf(
  answer: Answer,
  { subject, isTokenReused }: SentRequest,
  isGoogles: boolean,
): Problem | null {
  const { status, code, message } = answer;
  if (status === 404 && message.startsWith("The specified bucket does not exist")) {
    return noBucket;
  }
  if (subject === "session" && SESSION_GONE.has(status)) {
    return uploadGone;
  }
  if (status === 404 && isGoogles) {
    return subject === "bucket" ? noBucket : missing;
  }
  if (status === 401) {
    return isTokenReused ? staleToken : null;
  }
  if (status === 400 && CHECKSUM_MISMATCH.test(message)) {
    // The checksum of a session covers parts that are no longer in memory, so no retry can help.
    return subject === "session" ? garbledSession : garbled;
  }
  if (status === 429 && code !== null) {
    return overloaded;
  }
  const matches = (rule: Rule): boolean =>
    rule.reason?.test(code ?? "") === true || rule.message?.test(message) === true;
  return status >= 400 && status < 500 ? (RULES.find(matches)?.problem ?? null) : null;
}
