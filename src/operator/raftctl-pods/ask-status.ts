import { get } from "node:http";
import { textAt } from "../../utils/json.ts";
import { rfc3339 } from "../crd/rfc3339.ts";
import { CallDeadline } from "../../utils/call-deadline.ts";

const ANSWER_MAX_MS = 5000;
const ANSWER_BYTES_MAX = 64 * 1024;

/** Fetches `/status` from the pod at `host:port`. Returns null if it does not respond with JSON. */
export async function askStatus(address: string, signal: AbortSignal): Promise<unknown> {
  using deadline = new CallDeadline({ timeoutMs: ANSWER_MAX_MS }, { parent: signal });
  const text = await new Promise<string | null>((resolve) => {
    const options = { agent: false, signal: deadline.signal };
    const request = get(`http://${address}/status`, options, (response) => {
      let body = "";
      response.setEncoding("utf8").on("data", (piece: string) => {
        body += piece;
        if (body.length > ANSWER_BYTES_MAX) {
          request.destroy();
        }
      });
      response.once("error", () => resolve(null));
      response.once("end", () => resolve(response.statusCode === 200 ? body : null));
    });
    request.on("error", () => resolve(null));
  });
  signal.throwIfAborted();
  try {
    return text === null ? null : JSON.parse(text);
  } catch (error) {
    if (error instanceof SyntaxError) {
      return null;
    }
    throw error;
  }
}

/** Reads a time from a pod's response, in the form that a resource's status has. */
export function timeAt(value: unknown, field: string): string | null {
  const ms = Date.parse(textAt(value, field) ?? "");
  return Number.isNaN(ms) ? null : rfc3339(ms);
}
