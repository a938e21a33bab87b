/** The things that can go wrong with a bucket, in words that fit every provider. */
import { MIB } from "../../utils/byte-units.ts";
import type { BackupErrorCode } from "../backup-error.ts";
import { PART_BYTES } from "./part-size.ts";

/** The names that a message about a request needs. */
export interface BucketRequest {
  /** Such as `AWS` or `the S3 server https://minio:9000`. */
  readonly server: string;
  /** Such as `bucket backups`. */
  readonly name: string;
  /** The object that the request is about, such as `s3://BUCKET/KEY`. */
  readonly location: string;
}

export interface Problem {
  readonly code: BackupErrorCode;
  /** True if the same request may succeed a moment later, so that it is retried. */
  readonly isTemporary: boolean;
  readonly text: (request: BucketRequest) => string;
}

/** A response that reports an error. */
export interface Answer {
  readonly status: number;
  /** The provider's name for the error, or null if the response has none. */
  readonly code: string | null;
  /** The server's own explanation, which is quoted. It may be empty. */
  readonly message: string;
}

export interface Explanation {
  /** Null if the error does not come from a response of the bucket's server. */
  readonly answer: Answer | null;
  /** Null to let the response's HTTP status or the network's error code decide. */
  readonly problem: Problem | null;
}

/** Thrown for a problem that our own code has found, such as missing credentials. */
export class ProblemError extends Error {
  override readonly name = "ProblemError";
  readonly problem: Problem;

  constructor(problem: Problem, options?: ErrorOptions) {
    super(problem.text({ server: "the server", name: "the bucket", location: "it" }), options);
    this.problem = problem;
  }
}

/** A setting or a permission must change first. */
export function refused(text: Problem["text"]): Problem {
  return { code: "REFUSED", isTemporary: false, text };
}

/**
 * The provider itself has said that this operation is not allowed on this object. Checks are
 * skipped after that, so it must never be concluded from an HTTP status alone.
 */
export function forbidden(text: Problem["text"]): Problem {
  return { code: "DENIED", isTemporary: false, text };
}

/** The request is retried. */
export function temporary(text: Problem["text"]): Problem {
  return { code: "UNAVAILABLE", isTemporary: true, text };
}

/** Repeating the request cannot help, but running the whole command again may. */
export function interrupted(text: Problem["text"]): Problem {
  return { code: "UNAVAILABLE", isTemporary: false, text };
}

export function wrongCredentials(why: string): Problem {
  return refused(({ server }) => `${server} does not accept the credentials: ${why}`);
}

/** No source of credentials is configured. Waiting cannot help, but a new pod may be given one. */
export function noCredentials(advice: string): Problem {
  return interrupted(({ location }) => `there are no credentials for ${location}: ${advice}`);
}

/** The source gives no credentials. That is retried, because a new pod may get them only later. */
export function sourceFailed(source: string, why: string): Problem {
  return temporary(
    ({ location }) => `there are no credentials for ${location} at ${source}: ${why}`,
  );
}

export function locked(protection: string, end = "its retention period ends"): Problem {
  return forbidden(({ location }) => `${location} is protected by ${protection} until ${end}`);
}

export const missing: Problem = {
  code: "MISSING",
  isTemporary: false,
  text: ({ location }) => `no object ${location}`,
};

export const noBucket: Problem = refused(
  ({ name, server }) => `${name} does not exist at ${server}: create it`,
);

export const denied: Problem = forbidden(
  ({ location }) => `access to ${location} is denied: grant these credentials permission for it`,
);

export const full: Problem = {
  code: "FULL",
  isTemporary: false,
  text: ({ name }) => `${name} is full: free some space in it, or raise its quota`,
};

export const wrongClock: Problem = refused(
  ({ server }) => `the clock of this machine differs too much from that of ${server}: correct it`,
);

export const overloaded: Problem = temporary(
  ({ server }) => `${server} has too many requests now: try again later`,
);

/**
 * The server says that the key of an upload is taken. That is never reported as EXISTS, because
 * servers also say so while another write to the key is still in progress, and after an earlier
 * attempt of the same upload has succeeded. Only looking the object up decides.
 */
export const conflict: Problem = temporary(
  ({ server, location }) =>
    `${server} reports a conflict for ${location}, which was not stored: try again`,
);

/** The server no longer has the parts of an upload, perhaps because an attempt has completed it. */
export const uploadGone: Problem = interrupted(
  ({ location }) => `the upload of ${location} was ended by somebody else: try again`,
);

/** A successful response lacks what every real server sends, so it may come from a proxy. */
export const unconfirmed: Problem = temporary(
  ({ location }) =>
    `the upload of ${location} was acknowledged, but the server does not have it: try again`,
);

/** The bytes that arrived at the server do not match their checksum. */
export const garbled: Problem = temporary(
  ({ location }) => `a part of ${location} was damaged on its way to the server: try again`,
);

/** A response is empty, cut off or not in the provider's format, so a proxy may have sent it. */
export const unreadable: Problem = temporary(
  ({ server, location }) =>
    `the response of ${server} for ${location} broke off or cannot be read: try again, and check the endpoint`,
);

const tooLarge: Problem = refused(
  ({ server, location }) =>
    `${server}, or a gateway in front of it, refuses the upload of ${location} as too large (status 413): allow request bodies of ${PART_BYTES / MIB + 1} MiB there, as with proxy-body-size in ingress-nginx`,
);

/** Classifies a response whose error code is unknown, or that has none, such as a proxy's. */
export function problemByStatus(answer: Answer): Problem {
  const { status } = answer;
  switch (status) {
    case 401:
      return wrongCredentials("they may have expired or been revoked");
    case 403:
      return refused(denied.text);
    case 407:
      return refused(() => "the proxy asks for a login: put its user and password into its URL");
    case 408:
      return temporary(({ server }) => `${server} has waited too long for a request: try again`);
    case 409:
    case 412:
      return conflict;
    case 413:
      return tooLarge;
    case 429:
    case 503:
      return overloaded;
    case 507:
      return full;
    default:
      return otherProblem(answer);
  }
}

/**
 * Describes a response that has no known meaning. It is final only if it has an error code of the
 * provider. A gateway whose server is restarting may send any status, even 404.
 */
export function otherProblem({ status, code }: Answer): Problem {
  const what = code === null ? `status ${status}` : `${code} (${status})`;
  if (code !== null && ((status >= 400 && status < 500) || status === 501)) {
    const advice = status === 404 ? "; check the endpoint and the location" : "";
    return refused(
      ({ server, location }) => `${server} refuses the request for ${location}: ${what}${advice}`,
    );
  }
  const advice = status < 500 ? "check the endpoint" : "see its log";
  const hint = status === 500 ? "; its storage may be full" : "";
  return temporary(
    ({ server, location }) => `${server} failed with ${what} for ${location}: ${advice}${hint}`,
  );
}
