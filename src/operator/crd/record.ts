/**
 * A tool that restores a namespace, such as Velero, creates each resource again with a new uid and
 * without its status. Whatever must happen only once is therefore also recorded in an annotation,
 * which such a copy keeps.
 */
import { isRecord, parseJson } from "../../utils/json.ts";

export const RECORD_ANNOTATION = "raft.crabmq.io/record";

/** How long a copy waits for the Secrets and volume claims that are restored along with it. */
const COPY_WAIT_MS = 300_000;

export interface Recorded {
  readonly metadata: {
    readonly name: string;
    readonly uid: string;
    readonly creationTimestamp?: string;
    readonly annotations?: Readonly<Record<string, string>>;
  };
}

export type ResourceRecord = Readonly<Record<string, unknown>>;

/** Returns null without a record. A resource with another name than its record is a new one. */
export function recordOf({ metadata }: Recorded): ResourceRecord | null {
  const found = parseJson(metadata.annotations?.[RECORD_ANNOTATION] ?? "null");
  return isRecord(found) && found["name"] === metadata.name ? found : null;
}

/** Returns the record of the resource that this one is a copy of, or null for an original. */
export function originalOf(resource: Recorded): ResourceRecord | null {
  const record = recordOf(resource);
  return typeof record?.["uid"] === "string" && record["uid"] !== resource.metadata.uid
    ? record
    : null;
}

/** Whether the rest of a copy's namespace may still be on its way. */
export function mayBeIncomplete({ metadata }: Recorded, nowMs: number): boolean {
  return nowMs - Date.parse(metadata.creationTimestamp ?? "") < COPY_WAIT_MS;
}

export const COPY_WAIT_TEXT: string = `this resource is a copy, so the operator waits up to ${COPY_WAIT_MS / 60_000} minutes for the rest of its namespace`;
