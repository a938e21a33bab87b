import { errorCode, errorText } from "../../utils/thrown.ts";
import { BackupError } from "../backup-error.ts";
import {
  type Answer,
  type BucketRequest,
  conflict,
  type Explanation,
  missing,
  otherProblem,
  type Problem,
  problemByStatus,
  ProblemError,
  refused,
  sourceFailed,
  temporary,
} from "./bucket-problems.ts";
import { withoutSecrets } from "./without-secrets.ts";

/**
 * The most characters of a server's error message that are quoted. AWS needs about 400 to name the
 * caller, the action and the resource.
 */
const REASON_LENGTH_MAX = 800;
/** Libraries wrap the network's errors in their own, but only a few times. */
const CAUSES_MAX = 8;

/** The error code for a connection that took too long to open, or that a proxy could not open. */
export const NOT_CONNECTED = "ERR_NOT_CONNECTED";
const NO_ADDRESS_CODES: ReadonlySet<unknown> = new Set(["ENOTFOUND", "EAI_AGAIN"]);
const NO_ANSWER_CODES: ReadonlySet<unknown> = new Set([
  NOT_CONNECTED,
  "EADDRNOTAVAIL",
  "ECONNREFUSED",
  "EHOSTUNREACH",
  "ENETUNREACH",
  "ECONNABORTED",
  "ECONNRESET",
  "EPIPE",
  "ERR_STREAM_PREMATURE_CLOSE",
  "ETIMEDOUT",
]);
/** Matches the codes of a failed certificate check, by OpenSSL or by Node.js's host name check. */
const CERTIFICATE_CODE = /CERT|^UNABLE_TO_|^ERR_TLS_/;
/** Matches the error codes that occur when one side speaks TLS and the other does not. */
const PROTOCOL_CODE = /^(?:EPROTO|ERR_SSL_|HPE_)/;

interface Diagnosis {
  readonly problem: Problem;
  readonly answer: Answer | null;
}

/** A request to a bucket has failed, for a known reason. */
export class BucketFailure extends BackupError {
  readonly diagnosis: Diagnosis;

  constructor(diagnosis: Diagnosis, message: string, options?: ErrorOptions) {
    super(diagnosis.problem.code, message, options);
    this.diagnosis = diagnosis;
  }
}

export interface FailedRequest extends BucketRequest {
  readonly explain: (error: Error) => Explanation;
  /** Describes the proxy through which the request went, or is null. */
  readonly proxy: string | null;
  /** True for an upload. Other requests have no condition, so they cannot have a conflict. */
  readonly isConditional: boolean;
}

/**
 * Converts the error of a request to a BackupError with advice for the user. An error that is not
 * understood counts as temporary.
 */
export function asBucketFailure(error: unknown, request: FailedRequest): unknown {
  if (!(error instanceof Error) || error instanceof BucketFailure) {
    return error;
  }
  const chain = causesOf(error);
  const own = chain.find((one) => one instanceof BackupError || one instanceof ProblemError);
  if (own instanceof BackupError) {
    return own;
  }
  const network = networkProblem(chain);
  const explained = request.explain(error);
  // A response that breaks off has a status too, which says nothing about the failure.
  const answer = own === undefined && network === null ? explained.answer : null;
  const known = answer === null ? null : explained.problem;
  const found =
    own?.problem ??
    network ??
    explained.problem ??
    (answer === null ? unexplained(error) : problemByStatus(answer));
  const isFalseConflict = found === conflict && !request.isConditional && answer?.status === 412;
  const problem = isFalseConflict ? otherProblem(answer) : found;
  // An error code that the provider knows shows that the request got through the proxy.
  const proxy = request.proxy === null || known !== null ? "" : `; ${request.proxy}`;
  const text = `${problem.text(request)}${problem === missing ? "" : `${quoted(answer)}${proxy}`}`;
  // The cause is left out, because the errors of libraries hold the request with its credentials.
  return new BucketFailure({ problem, answer }, withoutSecrets(text));
}

function unexplained(error: Error): Problem {
  const why = errorText(error).slice(0, REASON_LENGTH_MAX);
  return temporary(
    ({ server, location }) => `the request to ${server} for ${location} has failed: ${why}`,
  );
}

function causesOf(error: Error): readonly Error[] {
  const chain = [error];
  for (let one = error.cause; one instanceof Error && chain.length < CAUSES_MAX; one = one.cause) {
    chain.push(one);
  }
  return chain;
}

/** Classifies a failure of DNS, of a connection or of TLS. */
function networkProblem(chain: readonly Error[]): Problem | null {
  for (const error of chain) {
    const code = errorCode(error);
    if (NO_ADDRESS_CODES.has(code)) {
      const host = chain.map((one) => Reflect.get(one, "hostname") as unknown).find(Boolean);
      const why = typeof host === "string" ? `DNS has no address for ${host}` : errorText(error);
      return temporary(({ server }) => `${server} is not found: ${why}`);
    }
    if (NO_ANSWER_CODES.has(code) || error.name === "TimeoutError") {
      return temporary(({ server }) => `${server} does not answer: ${errorText(error)}`);
    }
    if (isUntrusted(error)) {
      return untrusted(error);
    }
    if (typeof code === "string" && PROTOCOL_CODE.test(code)) {
      // A response that is damaged on its way has the same codes.
      return temporary(
        ({ server }) =>
          `${server} does not speak the protocol of its URL: check http or https, and the port`,
      );
    }
  }
  return null;
}

function isUntrusted(error: Error): boolean {
  return CERTIFICATE_CODE.test(String(errorCode(error)));
}

function untrusted(error: Error, source?: string): Problem {
  return refused(
    ({ server }) =>
      `the certificate of ${source ?? server} is not trusted: ${errorText(error)}; if a private CA has signed it, name the file with the CA in NODE_EXTRA_CA_CERTS`,
  );
}

/** Classifies a request for credentials that has got no response from their `source`. */
export function sourceError(source: string, error: unknown): ProblemError {
  const cause = error instanceof Error ? causesOf(error).find(isUntrusted) : undefined;
  return new ProblemError(
    cause === undefined ? sourceFailed(source, errorText(error)) : untrusted(cause, source),
  );
}

/** Quotes the server's own explanation. Responses to HEAD requests have none. */
function quoted(answer: Answer | null): string {
  const text = withoutSecrets(answer?.message ?? "").slice(0, REASON_LENGTH_MAX);
  return answer === null || text === ""
    ? ""
    : ` (the server says ${answer.code ?? answer.status}: "${text}")`;
}
