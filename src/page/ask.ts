import type { Reply } from "../cli/raftctl/live/live-state.ts";
import { readToken } from "./token.ts";

/** raftctl replies at once even if the cluster does not, so a longer wait means that it hangs. */
const REPLY_MAX_MS = 5000;
const BODY_MAX_MS = 60_000;
const NO_ANSWER = "raftctl does not answer, so check that it and any tunnel to it still run";
const NO_TOKEN = "this browser must first open the address that raftctl ui has printed";

type Path = "state" | "usage" | "keys" | "deleted" | "value" | "history" | "rows";

/** Returns the relative URL of a question for raftctl. Fields that are null are left out. */
export function questionOf(
  path: Path,
  fields: Readonly<Record<string, string | null>> = {},
): string {
  return `${path}?${queryOf(fields)}`;
}

export function queryOf(fields: Readonly<Record<string, string | null>>): string {
  const given = Object.entries(fields).flatMap(([name, value]) =>
    value === null ? [] : [[name, value]],
  );
  return new URLSearchParams(given).toString();
}

/** Sends one question to raftctl. A failure to reach it is returned as a problem. */
export async function ask<T>(question: string): Promise<Reply<T>> {
  const token = readToken();
  if (token === null) {
    return { kind: "problem", sentence: NO_TOKEN };
  }
  const stop = new AbortController();
  let timer = setTimeout(() => stop.abort(), REPLY_MAX_MS);
  try {
    const response = await fetch(`/${token}/${question}`, {
      signal: stop.signal,
      cache: "no-store",
    });
    if (!response.ok) {
      return { kind: "problem", sentence: response.status === 404 ? NO_TOKEN : NO_ANSWER };
    }
    clearTimeout(timer);
    timer = setTimeout(() => stop.abort(), BODY_MAX_MS);
    // The JSON is not validated, because the server and the page come from the same build.
    const reply: Reply<T> = await response.json();
    return reply;
  } catch {
    // Browsers do not say why a request has failed.
    return { kind: "problem", sentence: NO_ANSWER };
  } finally {
    clearTimeout(timer);
  }
}
