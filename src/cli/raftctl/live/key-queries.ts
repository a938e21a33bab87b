import { HostError } from "../../../operator/crd/host-error.ts";
import { CliError } from "../shell/cli-error.ts";
import type { At, KeyBrowser } from "./key-browser.ts";
import type { KeyProblem } from "./key-views.ts";
import type { KeyQueries } from "./live-server.ts";

/**
 * Returns the handler for the URL paths at which the web page of `raftctl ui` reads keys: `keys`,
 * `value` and `history`.
 */
export function keyQueries(browser: KeyBrowser): KeyQueries {
  return async (path, query, signal) => {
    const revision = query.get("revision") ?? "0";
    if (!/^\d{1,15}$/.test(revision)) {
      return refusal(400, "the revision must be a whole number");
    }
    const ask = questionOf(browser, path, query);
    if (ask === null) {
      return null;
    }
    try {
      return { status: 200, body: await ask({ revision: Number(revision), signal }) };
    } catch (error) {
      if (error instanceof CliError || error instanceof HostError || signal.aborted) {
        return refusal(502, error instanceof Error ? error.message : "stopped");
      }
      throw error;
    }
  };
}

/** Returns the function that answers the request for a URL path, or null if the path is unknown. */
function questionOf(
  browser: KeyBrowser,
  path: string,
  query: URLSearchParams,
): ((at: At) => Promise<unknown>) | null {
  const key = Buffer.from(query.get("key") ?? "", "base64url");
  switch (path) {
    case "keys": {
      const after = query.get("after");
      const range = {
        prefix: Buffer.from(query.get("prefix") ?? ""),
        after: after === null ? null : Buffer.from(after, "base64url"),
      };
      return (at) => browser.list(range, at);
    }
    case "value":
      return (at) => browser.value(key, query.has("whole"), at);
    case "history":
      return (at) => browser.history(key, at);
    default:
      return null;
  }
}

function refusal(
  status: number,
  problem: string,
): { readonly status: number; readonly body: KeyProblem } {
  return { status, body: { problem } };
}
