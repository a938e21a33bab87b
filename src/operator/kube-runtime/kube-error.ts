import { errorText } from "../../utils/thrown.ts";
import { HostError, type HostErrorDetail } from "../crd/host-error.ts";
import { listAt, textAt } from "../../utils/json.ts";

/** An unsuccessful response of the API server. */
export interface ApiFailure {
  /** Describes the request for messages, such as `PATCH statefulsets.apps default/demo`. */
  readonly call: string;
  /**
   * Names the Kubernetes object or kind that the failed request was about. It is copied into the
   * details of the resulting HostError.
   */
  readonly what: string;
  readonly status: number;
  /**
   * The body of the API server's error response, parsed if it is JSON. It is usually a Kubernetes
   * `Status` object.
   */
  readonly body: unknown;
  readonly retryAfterMs: number | null;
}

function detailOf(failure: ApiFailure, sentence: string): HostErrorDetail {
  switch (failure.status) {
    case 401:
    case 403:
      return { code: "FORBIDDEN", what: failure.what };
    case 404:
      return { code: "NOT_FOUND", what: failure.what };
    case 409:
    case 410:
    case 412:
      return { code: "CONFLICT" };
    case 429:
      return { code: "UNAVAILABLE", retryAfterMs: failure.retryAfterMs };
    default:
      return failure.status >= 500
        ? { code: "UNAVAILABLE", retryAfterMs: failure.retryAfterMs }
        : { code: "INVALID", what: sentence };
  }
}

/** The only place that converts responses of the API server to errors. */
export function errorOfAnswer(failure: ApiFailure): HostError {
  const message = textAt(failure.body, "message");
  const causes = listAt(failure.body, "details", "causes")
    .map((cause) => `${textAt(cause, "field") ?? "?"}: ${textAt(cause, "message") ?? "?"}`)
    .slice(0, 5);
  const reason = message ?? (causes.length > 0 ? causes.join("; ") : null);
  const sentence = `${failure.call}: the API server answered ${failure.status}${reason === null ? "" : `: ${reason}`}${hintOf(failure)}`;
  return new HostError(sentence, detailOf(failure, reason ?? sentence));
}

function hintOf(failure: ApiFailure): string {
  if (failure.status === 404 && textAt(failure.body, "details", "name") === null) {
    return `: it does not serve ${failure.what}; for the operator's own kind apply the CRD that comes with it (crds/, or the chart)`;
  }
  return failure.status === 403 ? hintOfForbidden(textAt(failure.body, "message") ?? "") : "";
}

/**
 * Returns advice for a 403 response, based on its message. Missing permissions are only one
 * possible cause: quotas, policies and webhooks forbid requests too.
 */
function hintOfForbidden(message: string): string {
  if (message.includes("exceeded quota") || message.includes("failed quota")) {
    return ": a ResourceQuota of the namespace does not allow it; raise it, or ask for less";
  }
  if (message.includes("because it is being terminated")) {
    return ": the namespace is being deleted, and nothing more can be created in it";
  }
  return message === "" || /\bcannot \w+ (?:resource|path)\b/.test(message)
    ? ": grant this permission to the operator's ServiceAccount (the chart and manifests/install.yaml contain the roles; helm upgrade creates missing ones)"
    : "";
}

/**
 * Builds the error for a request that could not reach the API server, or whose connection broke
 * before the response was complete.
 */
export function errorOfConnection(call: string, cause: unknown): HostError {
  const reason = cause instanceof Error ? rootMessage(cause) : String(cause);
  return new HostError(
    `${call}: no answer from the API server: ${reason}`,
    { code: "UNAVAILABLE", retryAfterMs: null },
    { cause },
  );
}

/**
 * Returns the message of the innermost cause of an error. The outermost error of a failed fetch
 * only says that it failed, while the innermost one says why.
 */
function rootMessage(error: Error): string {
  let root = error;
  while (root.cause instanceof Error) {
    root = root.cause;
  }
  return errorText(root) || root.name;
}
