import { HostError } from "../crd/host-error.ts";
import { parseJson, textAt, valueAt } from "../../utils/json.ts";
import { errorOfAnswer } from "./kube-error.ts";
import { isOfKind, type KubeObject, type ResourceKind } from "./kube-object.ts";
import type { KubeResponse } from "./kube-transport.ts";

export type WatchEvent =
  /** The server has accepted the watch; events follow as they happen. */
  | { readonly type: "OPENED" }
  | { readonly type: "ADDED" | "MODIFIED" | "DELETED"; readonly object: KubeObject }
  /** There were no changes up to this resourceVersion. */
  | { readonly type: "BOOKMARK"; readonly resourceVersion: string };

/** A complete response of the API server. */
export interface Answer {
  readonly status: number;
  readonly body: unknown;
  readonly retryAfterMs: number | null;
}

/** Reads a response to its end, whether it is JSON or not. */
export async function readAnswer(response: KubeResponse): Promise<Answer> {
  const text = await response.text();
  return {
    status: response.status,
    body: parseJson(text),
    retryAfterMs: toRetryAfterMs(response.headers["retry-after"]),
  };
}

/**
 * Converts a Retry-After header to milliseconds. Only a number of seconds is understood, because
 * the API server sends no other form.
 */
function toRetryAfterMs(header: string | undefined): number | null {
  return header !== undefined && /^\d{1,6}$/.test(header) ? Number(header) * 1000 : null;
}

/** Returns the body of a successful response. @throws HostError for any other response. */
export function succeed(answer: Answer, call: string, what: string): unknown {
  if (answer.status >= 200 && answer.status < 300) {
    return answer.body;
  }
  throw errorOfAnswer({ call, what, ...answer });
}

/**
 * Whether the body of a 404 response means that the object does not exist, which is so if its
 * Status names an object. A 404 without a name, or in plain text, means that the kind does not
 * exist.
 */
export function isObjectNotFound(body: unknown): boolean {
  return textAt(body, "details", "name") !== null;
}

/** Returns `value` as a Kubernetes object. @throws HostError if it is not one. */
export function toObject<Stored extends KubeObject>(
  value: unknown,
  kind: ResourceKind<Stored>,
  call: string,
): Stored {
  if (!isOfKind(value, kind)) {
    throw new HostError(
      `${call}: the API server's answer is not an object with apiVersion, kind, name, uid and resourceVersion`,
      { code: "UNAVAILABLE", retryAfterMs: null },
    );
  }
  return value;
}

/**
 * Parses one line of a watch; "expired" if the server reports that the version is too old.
 *
 * @throws HostError for any other error from the server, and for an invalid line.
 */
export function toWatchEvent(
  line: string,
  context: { readonly kind: ResourceKind; readonly call: string; readonly what: string },
): WatchEvent | "expired" {
  const value = parseJson(line);
  const type = textAt(value, "type");
  const object = valueAt(value, "object");
  switch (type) {
    case "ADDED":
    case "MODIFIED":
    case "DELETED":
      return { type, object: toObject(object, context.kind, context.call) };
    case "BOOKMARK":
      return {
        type,
        resourceVersion: textAt(object, "metadata", "resourceVersion") ?? "",
      };
    case "ERROR": {
      const code = valueAt(object, "code");
      if (code === 410) {
        return "expired";
      }
      throw errorOfAnswer({
        ...context,
        status: typeof code === "number" ? code : 500,
        body: object,
        retryAfterMs: null,
      });
    }
    default:
      throw new HostError(`${context.call}: a line of the stream is not a watch event`, {
        code: "UNAVAILABLE",
        retryAfterMs: null,
      });
  }
}
